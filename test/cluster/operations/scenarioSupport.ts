import assert from 'node:assert/strict';
import { testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import type { Listed } from '../../../dev/cluster/objects.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { hasCode } from '../../../src/base/errors.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { fake, Uri, window } from '../../support/fakeVscode.ts';
import { isReady, untilReady, type LiveSet, type Pod } from '../controllers.ts';
import { targetOf } from '../support.ts';
import type { Manifest } from './deleteSupport.ts';
import type { Plan } from '../../../src/plans/plan.ts';

export { isReady, type LiveSet, type Pod };

export interface SetOptions {
  readonly replicas?: number;
  readonly image?: string;
  readonly whenScaled?: 'Delete' | 'Retain';
  readonly whenDeleted?: 'Delete' | 'Retain';
  /** More fields of the set's spec, of the pod's spec and of the container. */
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

export const claimSpec = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: 'expandable',
  resources: { requests: { storage: '1Mi' } },
};

export const ordered = { podManagementPolicy: 'OrderedReady' };
export const onDelete = { updateStrategy: { type: 'OnDelete' } };
export const noClaims = { volumeClaimTemplates: [] };

/** A namespace in which a test prepares a situation, and checks what a command has done. */
export class Scenario implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly context: string;

  constructor(cluster: Cluster, namespace: string, context: string) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.context = context;
  }

  static async start(cluster: Cluster, prefix: string): Promise<Scenario> {
    const { name } = await testNamespace(cluster, prefix);
    return new Scenario(cluster, name, (await targetOf(cluster.kubeconfig)).context.name);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster.removeNamespace(this.namespace);
  }

  object(apiVersion: string, kind: string, name: string, more: object = {}): Manifest {
    return { apiVersion, kind, metadata: { name, namespace: this.namespace }, ...more };
  }

  /** Returns a Parallel StatefulSet with the claim template `data`. */
  manifest(name: string, options: SetOptions = {}): Manifest {
    const { replicas = 1, image = 'db:1', whenScaled = 'Retain', whenDeleted = 'Retain' } = options;
    const spec = {
      replicas,
      serviceName: name,
      podManagementPolicy: 'Parallel',
      persistentVolumeClaimRetentionPolicy: { whenScaled, whenDeleted },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
      ...options.spec,
    };
    const podSpec = { containers: [{ name: 'main', image, ...options.container }], ...options.pod };
    return workload('StatefulSet', name, { namespace: this.namespace, spec, podSpec });
  }

  /** Creates a StatefulSet, and waits until its pods are ready. */
  async create(name: string, options: SetOptions = {}): Promise<SetRef> {
    await this.cluster.create(this.namespace, this.manifest(name, options));
    return this.ready(name);
  }

  /** Waits until the controller has seen the latest change, and all pods are ready. */
  async ready(name: string): Promise<SetRef> {
    const { uid } = (await untilReady(this.cluster, this.namespace, name)).metadata;
    return { kind: 'StatefulSet', context: this.context, namespace: this.namespace, name, uid };
  }

  get<T = Listed>(kind: string, name: string): Promise<T | undefined> {
    return this.cluster.get<T>(kind, name, this.namespace);
  }

  async set(name: string): Promise<LiveSet> {
    return (await this.get<LiveSet>('sts', name)) ?? assert.fail(`StatefulSet ${name} doesn't exist`);
  }

  async pods(app: string): Promise<readonly Pod[]> {
    const all = await this.cluster.list<Pod>('pods', this.namespace);
    return all.filter(({ metadata }) => metadata.labels?.['app'] === app);
  }

  /** Returns the UID of an object that exists and isn't being deleted. */
  async uid(kind: string, name: string): Promise<string> {
    const { metadata } = (await this.get(kind, name)) ?? assert.fail(`${kind} ${name} doesn't exist`);
    assert.equal(metadata.deletionTimestamp, undefined, `${kind} ${name} is being deleted`);
    return metadata.uid;
  }

  /** Waits until an object no longer exists. With `uid`, a successor doesn't count. */
  async gone(kind: string, name: string, uid?: string): Promise<void> {
    await eventually(`${kind} ${name} is gone`, async () => {
      const live = await this.get(kind, name);
      return !live || (uid !== undefined && live.metadata.uid !== uid);
    });
  }

  /** Waits until the pods of a workload are ready and have these images. */
  async runs(app: string, images: readonly string[]): Promise<void> {
    await eventually(`the pods of ${app} run ${images.join(', ')}`, async () => {
      const pods = await this.pods(app);
      return (
        pods.every(isReady) && pods.map((pod) => pod.spec?.containers?.[0]?.image).join() === images.join()
      );
    });
  }

  /**
   * Changes the spec of a StatefulSet as another user, and waits until the controller has seen the change.
   */
  async change(name: string, spec: object): Promise<void> {
    await this.cluster.patch('sts', name, this.namespace, { spec });
    await eventually(`the change of ${name} is observed`, async () => {
      const { metadata, status } = await this.set(name);
      return status?.observedGeneration === metadata.generation;
    });
  }

  /** Makes a pod unready, and waits until the controller of its StatefulSet has seen that. */
  async failProbe(pod: string): Promise<void> {
    await this.cluster.patch('pod', pod, this.namespace, {
      metadata: { labels: { [unreadyLabel]: 'true' } },
    });
    await eventually(`${pod} isn't ready`, async () => !isReady(await this.get<Pod>('pod', pod)));
    const [{ kind, name = '' } = {}] = (await this.get<Pod>('pod', pod))?.metadata.ownerReferences ?? [];
    if (kind !== 'StatefulSet') return;
    await eventually(`${name} counts only its ready pods`, async () => {
      const { readyReplicas = 0 } = (await this.set(name)).status ?? {};
      return readyReplicas === (await this.pods(name)).filter(isReady).length;
    });
  }

  /** Returns the argument of a command that runs on the row of a pod. */
  async podRow(name: string): Promise<object> {
    const ref = { context: this.context, namespace: this.namespace, name, uid: await this.uid('pod', name) };
    return { row: { type: 'ordinal', pod: { ref } } };
  }

  /**
   * Creates a ResourceQuota, and waits until it is enforced. Returns a function that removes it.
   *
   * Don't rely on its usage after a pod has been re-created. The quota controller counts after the deletion,
   * and can overwrite what admission has added for the successor. It counts again only after five minutes.
   */
  async quota(hard: Readonly<Record<string, string>>): Promise<() => Promise<void>> {
    const { cluster, namespace } = this;
    // Admission has its own cache of quotas. A kind that tests don't need shows when this one has arrived.
    const spec = { hard: { ...hard, 'count/podtemplates': '0' } };
    await cluster.create(namespace, this.object('v1', 'ResourceQuota', 'limit', { spec }));
    const probe = { metadata: { name: 'probe' }, ...withImage('db:1') };
    const path = `/api/v1/namespaces/${namespace}/podtemplates?dryRun=All`;
    await untilPasses(() => assert.rejects(cluster.api.create(path, probe), /exceeded quota/));
    return () => cluster.delete('quota', 'limit', namespace);
  }
}

/** Plays the kubelet, which is a fake: it reports a crash loop of a simulated pod that isn't ready. */
export async function crash(
  cluster: Cluster,
  namespace: string,
  pod: string,
  state: object = { waiting: { reason: 'CrashLoopBackOff' } },
): Promise<void> {
  const container = { name: 'main', image: 'db', imageID: '', ready: false, restartCount: 3, state };
  const containerStatuses = [{ ...container, lastState: { terminated: { exitCode: 1 } } }];
  await cluster.patch('pod', `${pod}/status`, namespace, { status: { containerStatuses } });
}

/** Returns the part of a set's spec that gives its pods another image. */
export function withImage(image: string, labels: object = {}): object {
  return { template: { metadata: { labels }, spec: { containers: [{ name: 'main', image }] } } };
}

/** Returns the argument of a command that runs on the row of a StatefulSet. */
export function setRow(set: SetRef): object {
  return { row: { type: 'statefulset', set } };
}

/** Makes the objects the content of a file, and returns its URI. */
export function file(...objects: readonly object[]): Uri {
  fake.files = { '/app/main.yaml': objects.map((object) => JSON.stringify(object)).join('\n---\n') };
  return new Uri('/app/main.yaml');
}

export function codesOf({ risks }: Plan): readonly string[] {
  return risks.map(({ code }) => code);
}

export interface Dialog {
  readonly text: string;
  readonly buttons: readonly string[];
}

/** A function runs while the next dialog is open, like a change that a colleague makes in the meantime. */
type Answer = string | (() => Promise<unknown>);

const MEANWHILE = '\0';

/**
 * Runs a command, and returns its dialogs. Quick picks and input boxes take answers, too. A dialog for which
 * no answer is left is canceled. Fails if an answer isn't used, or if a dialog doesn't have its button.
 */
export async function answering(
  answers: readonly Answer[],
  command: () => Promise<unknown>,
): Promise<readonly [Dialog, ...Dialog[]]> {
  const dialogs: Dialog[] = [];
  const changes = answers.filter((answer) => typeof answer === 'function');
  const { showInformationMessage, showWarningMessage } = window;
  fake.reset(...answers.map((answer) => (typeof answer === 'string' ? answer : MEANWHILE)));
  let isCanceled = false;
  type Show = typeof showWarningMessage;
  const record = async (show: Show, ...[message, ...rest]: Parameters<Show>) => {
    const options = rest.find((part) => typeof part === 'object');
    if (!options?.modal) return show(message, ...rest);
    const dialog = {
      text: `${message}\n${options.detail}`,
      buttons: rest.filter((part) => typeof part === 'string'),
    };
    dialogs.push(dialog);
    if (fake.answers[0] === MEANWHILE) {
      fake.answers.shift();
      await changes.shift()?.();
    }
    const [answer] = fake.answers;
    isCanceled = answer === undefined || answer === 'Show Plan';
    assert.ok(
      answer === undefined || dialog.buttons.includes(answer),
      `No button "${answer}": ${JSON.stringify(dialog)}`,
    );
    return show(message, ...rest);
  };
  window.showInformationMessage = (...args) => record(showInformationMessage, ...args);
  window.showWarningMessage = (...args) => record(showWarningMessage, ...args);
  try {
    await command();
  } catch (error) {
    if (!isCanceled || !hasCode(error, 'cancelled')) throw error;
  } finally {
    Object.assign(window, { showInformationMessage, showWarningMessage });
  }
  assert.deepEqual(fake.answers, [], `Unused answers after ${JSON.stringify(fake.shown)}`);
  const [first = assert.fail('No dialog was shown'), ...more] = dialogs;
  return [first, ...more];
}

/** Asserts that the title of a dialog starts with a consequence, and that Enter doesn't confirm it. */
export function assertDangerous(dialog: Dialog | undefined, headline: RegExp): asserts dialog {
  const { text, buttons } = dialog ?? assert.fail('No dialog was shown');
  const [title = ''] = text.split('\n');
  assert.match(/^.*\.(?= [A-Z])/.exec(title)?.[0] ?? '', headline, title);
  assert.deepEqual([buttons[0], buttons.length], ['Show Plan', 2]);
}

/** Asserts that a dialog names the loss of data, and that Enter doesn't confirm it. */
export function assertWarnsOfLoss(dialog: Dialog | undefined, loss: RegExp): void {
  assertDangerous(dialog, /^(?:Data will be lost|.+ will lose data)\.$/);
  const { text, buttons } = dialog;
  assert.match(text.slice(text.indexOf('\n') + 1), loss);
  assert.match(buttons[1] ?? '', /^Delete (?:Data|with Data|Everything)$/);
}
