import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { loadAll } from 'js-yaml';
import { Cluster } from '../../../dev/cluster/cluster.ts';
import { realNodeName } from '../../../dev/cluster/nodes.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { previewObjects, scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import type { Answers } from '../../../src/manifests/scaffold/definition.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import type { ForwardRow, ForwardSetRow, NamesRow } from '../../../src/views/rows/rows.ts';
import { fake } from '../../support/fakeVscode.ts';
import { runSecretCommand } from '../../support/scaffoldSecret.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilInitiated } from '../realNodeSupport.ts';
import { output } from './clients.ts';

const { portForwardAll } = await import('../../../src/features/forward/portForward.ui.ts');
const { copyForwardConnection } = await import('../../../src/features/forward/copyForwardConnection.ui.ts');

/** The time for pods to start, in ms. It includes pulling their images. */
export const START_TIMEOUT_MS = 7 * 60_000;

/** A cluster that was started for the test, or one that can pull images. */
export type Target = Cluster | { readonly kubectlPath: string; readonly kubeconfig: string };

/**
 * A scaffold that was applied unchanged. Its port forwards and connection strings come from the extension's
 * commands.
 */
export class Deployment implements AsyncDisposable {
  readonly namespace: string;
  readonly worker: TestWorker;
  readonly #target: Target;
  readonly #text: string;
  /** The sets, such as `StatefulSet/kafka`. */
  readonly #sets: readonly string[];

  constructor(target: Target, id: string, answers: Answers) {
    const system = catalogue().find((one) => one.id === id);
    assert.ok(system, id);
    this.#target = target;
    this.#text = scaffold(system, answers, randomBytes).text;
    const sets = previewObjects(system, answers).filter(({ kind }) => kind === system.kind);
    this.#sets = sets.map(({ kind, name }) => `${kind}/${name}`);
    this.namespace = sets[0]?.namespace ?? '';
    this.worker = new TestWorker({ kubeconfig: [target.kubeconfig], namespaces: [this.namespace] });
  }

  /** Returns another scaffold for the same cluster. */
  beside(id: string, answers: Answers): Deployment {
    return new Deployment(this.#target, id, answers);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.#kubectl(['--namespace', this.namespace, ...args]);
  }

  #kubectl(args: readonly string[], input?: string): Promise<string> {
    const { kubectlPath, kubeconfig } = this.#target;
    return output(kubectlPath, ['--kubeconfig', kubeconfig, ...args], { input, timeout: START_TIMEOUT_MS });
  }

  /** Fails if the namespace exists, because disposing deletes it. */
  async inNewNamespace(): Promise<this> {
    const found = await this.kubectl('get', 'namespace', this.namespace, '--ignore-not-found');
    if (found === '') return this;
    this.worker.dispose();
    throw new Error(`Namespace ${this.namespace} already exists. Use an empty cluster.`);
  }

  /** Creates the objects. On the real node, each claim gets a new disk. */
  async create(): Promise<void> {
    if (this.#target instanceof Cluster && (await this.#target.get('node', realNodeName)))
      for (const claim of this.#claims()) await addDisk(this.#target, this.namespace, claim);
    await this.#kubectl(['apply', '--filename=-'], this.#text);
    await runSecretCommand(this.#target, this.#text);
    await this.#runComments();
  }

  *#claims(): Iterable<string> {
    for (const { metadata, spec } of loadAll(this.#text) as V1StatefulSet[]) {
      const { replicas = 1, ordinals, volumeClaimTemplates = [] } = spec ?? {};
      for (const template of volumeClaimTemplates) {
        for (let i = 0; i < replicas; i++)
          yield `${template.metadata?.name}-${metadata?.name}-${(ordinals?.start ?? 0) + i}`;
      }
    }
  }

  /** Runs the commands that the scaffold asks for, which are indented in its comments. */
  async #runComments(): Promise<void> {
    const commands = this.#text.match(/(?<=^# {3}).+/gm);
    if (!commands) return;
    const cwd = await mkdtemp(join(tmpdir(), 'kubesets-comments-'));
    const { kubectlPath, kubeconfig } = this.#target;
    const PATH = `${dirname(kubectlPath)}${delimiter}${process.env['PATH']}`;
    const env = { ...process.env, PATH, KUBECONFIG: resolve(kubeconfig) };
    await output('sh', ['-ec', commands.join('\n')], { cwd, env, timeout: START_TIMEOUT_MS }).finally(() =>
      rm(cwd, { recursive: true }),
    );
  }

  /** Creates the objects, and waits until they are ready. */
  async apply(): Promise<void> {
    await this.create();
    await this.untilReady();
  }

  async untilReady(): Promise<void> {
    await eventually(
      'all pods to be ready',
      async () => {
        const pods = (await this.pods()).filter(({ spec }) => spec?.restartPolicy === 'Always');
        for (const pod of pods) assert.ok(!keepsCrashing(pod), `${pod.metadata?.name} keeps crashing`);
        return pods.length > 0 && pods.every(isReady);
      },
      START_TIMEOUT_MS,
      2_000,
    );
    for (const set of this.#sets) await this.kubectl('rollout', 'status', set);
    if (this.#text.includes('- name: initiate\n'))
      await untilInitiated((...args) => this.kubectl(...args), 'mongodb');
  }

  /** Gives all keys of the scaffold's Secret another value. */
  async changeSecret(password: string): Promise<void> {
    const [name = ''] = /(?<= create secret generic )\S+/.exec(this.#text) ?? [];
    const keys = this.#text.match(/(?<=--from-literal=)[\w-]+/g) ?? assert.fail('No Secret');
    // A member of MongoDB with another key file can't join its peers.
    const passwords = keys.filter((key) => key !== 'keyfile');
    const stringData = Object.fromEntries(passwords.map((key) => [key, password]));
    await this.kubectl('patch', 'secret', name, `--patch=${JSON.stringify({ stringData })}`);
  }

  /** Restarts all sets, one after the other. */
  async restart(): Promise<void> {
    for (const set of this.#sets) {
      await this.kubectl('rollout', 'restart', set);
      await this.kubectl('rollout', 'status', set);
    }
  }

  async pods(): Promise<readonly V1Pod[]> {
    return (JSON.parse(await this.kubectl('get', 'pods', '--output=json')) as { items: V1Pod[] }).items;
  }

  /** Waits until a pod exists and fulfills a condition. */
  pod(name: string, what: string, condition: (pod: V1Pod) => boolean): Promise<V1Pod> {
    const find = async () => (await this.pods()).find((pod) => pod.metadata?.name === name && condition(pod));
    return eventually(`${name} ${what}`, find, START_TIMEOUT_MS, 2_000);
  }

  /** Deletes a pod, and waits until its successor is ready. */
  async recreate(name: string): Promise<void> {
    const { metadata } = await this.pod(name, 'to exist', () => true);
    await this.kubectl('delete', 'pod', name, '--wait=false');
    await this.pod(name, 'to be re-created', (pod) => pod.metadata?.uid !== metadata?.uid && isReady(pod));
  }

  set(name: string): Promise<SetRef> {
    return eventually(`the row of ${name}`, async () =>
      (await this.worker.client.request(stateRequests.sets)).find((set) => set.name === name),
    );
  }

  /**
   * Runs *Port Forward All*. If it asks for a port, selects `port`, which must be the first one unless
   * `isFirst` is false.
   */
  async forwardAll(name: string, port: number, isFirst = true): Promise<ForwardSetRow> {
    const set = await this.set(name);
    const { client, forwards } = this.worker;
    fake.reset(String(port));
    const log = { error: console.error } as never;
    const deps = { worker: client, forwards, log, views: { reveal: () => Promise.resolve() } };
    const started = await portForwardAll(deps, { row: { type: set.kind.toLowerCase(), set } });
    const [question] = fake.texts('pick');
    if (question !== undefined && isFirst) assert.equal(question.split('\n')[1], String(port));
    return this.forward(started?.id ?? '', 'to listen', (rows) =>
      rows.every(({ state }) => state.type === 'listening'),
    );
  }

  /** Waits until the forwards of a set fulfill a condition. */
  forward(
    id: string,
    what: string,
    condition: (rows: readonly ForwardRow[]) => boolean,
  ): Promise<ForwardSetRow> {
    return eventually(`the forwards ${what}`, async () => {
      const row = (await this.worker.client.request(forwardRequests.forwards)).find((one) => one.id === id);
      return row?.type === 'forwardSet' && row.forwards.length > 0 && condition(row.forwards) && row;
    });
  }

  async connectByName(): Promise<NamesRow> {
    const { context } = await this.worker.client.request(stateRequests.where);
    return this.worker.forwards.connectByName({
      context,
      namespaces: [this.namespace],
      namespace: this.namespace,
    });
  }

  /** Runs *Copy Connection String*. */
  async copy(row: ForwardSetRow | NamesRow): Promise<{ text: string; warnings: readonly string[] }> {
    fake.reset();
    await copyForwardConnection({ worker: this.worker.client }, { row });
    return { text: fake.clipboard, warnings: fake.texts('warning') };
  }

  /** Returns the state of the pods and the ends of their logs. */
  async report(): Promise<string> {
    const log = (pod: V1Pod, ...more: string[]): Promise<string> =>
      this.kubectl('logs', '--prefix', '--tail=30', pod.metadata?.name ?? '', ...more).catch(String);
    const logs = (await this.pods()).flatMap((pod) =>
      restartsOf(pod) > 0 ? [log(pod, '--previous'), log(pod)] : log(pod),
    );
    return (
      await Promise.all([this.kubectl('get', 'pods'), this.kubectl('events', '--types=Warning'), ...logs])
    ).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.worker.dispose();
    // Deleting can take minutes, and the test's own cluster ends anyway.
    if (!(this.#target instanceof Cluster))
      await this.#kubectl(['delete', '--ignore-not-found', '--filename=-'], this.#text);
  }
}

export function isReady({ status }: V1Pod): boolean {
  return status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true;
}

export function keepsCrashing({ status }: V1Pod): boolean {
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  return containers.some(({ restartCount }) => restartCount >= 3);
}

export function restartsOf({ status }: V1Pod): number {
  return status?.containerStatuses?.[0]?.restartCount ?? 0;
}
