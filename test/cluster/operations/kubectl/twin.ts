import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { V1DaemonSet, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { testNamespace, type Cluster } from '../../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import type { Listed } from '../../../../dev/cluster/objects.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import type { Json } from '../../../../src/kube/api/types.ts';
import { toYaml } from '../../../../src/manifests/yaml/scalars.ts';
import type { NamedSet } from '../../../../src/plans/model/refs.ts';
import type { KubectlCommand } from '../../../../src/plans/steps/helpers/kubectl.ts';
import type { SetKind } from '../../../../src/state/objects/refs.ts';
import { helm } from '../../../support/helm.ts';
import { isReady, type LiveSet, type Pod } from '../../controllers.ts';
import { claimSpec, onDelete } from '../scenarioSupport.ts';

export const deployers = [
  { tool: 'kubectl', isServerSide: false },
  { tool: 'kubectl', isServerSide: true },
  { tool: 'helm', isServerSide: false },
  { tool: 'helm', isServerSide: true },
] as const;

/**
 * `crashing`: the latest revision crashes, and its rollout is stuck. `unready`: all pods run, but fail their
 * probes.
 */
export const healths = ['healthy', 'crashing', 'unready'] as const;

/** How the controller orders pods. A DaemonSet has no `Parallel`. */
export const policies = ['rolling', 'Parallel', 'OnDelete'] as const;

export interface Values {
  readonly size?: string;
  readonly serviceName?: string;
  readonly whenScaled?: 'Delete' | 'Retain';
  readonly whenDeleted?: 'Delete' | 'Retain';
  readonly isBroken?: boolean;
}

export interface Setup {
  readonly kind: SetKind;
  readonly deployer: (typeof deployers)[number];
  readonly health: (typeof healths)[number];
  readonly policy: (typeof policies)[number];
  readonly values?: Values | undefined;
}

export interface State {
  readonly set: (LiveSet & Pick<Json<V1DaemonSet>, 'status'>) | undefined;
  readonly pods: readonly Pod[];
  readonly claims: readonly (Json<V1PersistentVolumeClaim> & Listed)[];
}

/** One of two namespaces with the same set `db`, and the same history. */
export class Twin implements AsyncDisposable {
  readonly namespace: string;
  readonly set: NamedSet;
  readonly #cluster: Cluster;
  readonly #setup: Setup;
  readonly #folder: string;

  constructor(cluster: Cluster, setup: Setup, namespace: string, folder: string) {
    this.namespace = namespace;
    this.set = { kind: setup.kind, namespace, name: 'db' };
    this.#cluster = cluster;
    this.#setup = setup;
    this.#folder = folder;
  }

  static async start(cluster: Cluster, setup: Setup): Promise<Twin> {
    const folder = await mkdtemp(join(tmpdir(), 'kubesets-twin-'));
    await mkdir(join(folder, 'chart/templates'), { recursive: true });
    await writeFile(join(folder, 'chart/Chart.yaml'), 'apiVersion: v2\nname: db\nversion: 1.0.0\n');
    return new Twin(cluster, setup, (await testNamespace(cluster, 'twin')).name, folder);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster.removeNamespace(this.namespace);
    await rm(this.#folder, { recursive: true });
  }

  /** Deploys version 2, brings the pods into their state of health, and then patches the spec. */
  async prepare(spec: object | undefined, needsHistory = false): Promise<State> {
    const { health, kind, policy } = this.#setup;
    const patchPod = (name: string, patch: object) => this.#cluster.patch('pod', name, this.namespace, patch);
    if (needsHistory || health === 'crashing') {
      await this.deploy(1);
      await this.settled();
    }
    await this.deploy(2, { isBroken: health === 'crashing' });
    let state = await this.settled();
    // With OnDelete, somebody has to give the last pod the new revision.
    if (policy === 'OnDelete' && health === 'crashing') {
      await this.#cluster.delete('pod', state.pods.at(-1)?.metadata.name ?? '', this.namespace);
      state = await this.settled();
    }
    for (const pod of state.pods) {
      const { name } = pod.metadata;
      if (health === 'unready') await patchPod(name, { metadata: { labels: { [unreadyLabel]: 'true' } } });
      else if (!isReady(pod)) await patchPod(`${name}/status`, { status: crashLoop(pod) });
    }
    if (health !== 'healthy') state = await this.settled();
    if (!spec) return state;
    await this.#cluster.patch(kind.toLowerCase(), 'db', this.namespace, { spec });
    return this.settled();
  }

  /** Each version has its own image and variable, so that it changes, adds and removes a field. */
  manifest(version: number, changes: Values = {}) {
    const { kind, values, policy } = this.#setup;
    const {
      size = '1Mi',
      serviceName = 'db',
      whenScaled = 'Delete',
      whenDeleted = 'Retain',
      isBroken,
    } = { ...values, ...changes };
    const container = { name: 'main', image: `db:${version}`, env: [{ name: `V${version}`, value: 'on' }] };
    const podLabels = isBroken ? { [unreadyLabel]: 'true' } : {};
    const strategy = policy === 'OnDelete' ? onDelete : {};
    if (kind === 'DaemonSet') {
      // With more nodes, the controller would choose at random where a rollout begins.
      const nodeSelector = { 'kubernetes.io/hostname': 'worker-1' };
      return workload(kind, 'db', {
        spec: strategy,
        podLabels,
        podSpec: { containers: [container], nodeSelector },
      });
    }
    const claim = { ...claimSpec, resources: { requests: { storage: size } } };
    const spec = {
      ...strategy,
      ...(policy === 'Parallel' && { podManagementPolicy: policy }),
      replicas: 2,
      serviceName,
      persistentVolumeClaimRetentionPolicy: { whenScaled, whenDeleted },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    };
    const containers = [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
    return workload(kind, 'db', { spec, podLabels, podSpec: { containers } });
  }

  /** Saves a manifest as the only template of the chart, and returns its path. */
  async save(manifest: object): Promise<string> {
    const file = join(this.#folder, 'chart/templates/db.yaml');
    await writeFile(file, toYaml(manifest));
    return file;
  }

  async deploy(version: number, changes: Values = {}, ...more: readonly string[]): Promise<void> {
    const { tool, isServerSide } = this.#setup.deployer;
    const file = await this.save(this.manifest(version, changes));
    const flags = ['-n', this.namespace, `--server-side=${isServerSide}`, ...more];
    // Both tools would spend most of their time on the OpenAPI schema.
    if (tool === 'kubectl')
      return this.run(['apply', '-f', file, ...flags, '--validate=false', '--openapi-patch=false']);
    const upgrade = ['upgrade', '--install', 'db', join(this.#folder, 'chart'), ...flags];
    await helm(this.#cluster.kubeconfig, this.#folder, [...upgrade, '--disable-openapi-validation']);
  }

  async run(command: KubectlCommand): Promise<void> {
    const args = command
      .filter((arg) => typeof arg === 'string')
      .map((arg) => (arg.endsWith('.yaml') ? resolve(this.#folder, arg) : arg));
    const output = await this.#cluster.must(args);
    const redirection = command.find((arg) => typeof arg === 'object');
    if (redirection) await writeFile(join(this.#folder, redirection.to), output);
  }

  /** Waits until another sync of the set's controller changes nothing. */
  settled(): Promise<State> {
    const check = async (): Promise<State | false> => {
      const before = await this.#read();
      if (!isAtRest(before)) return false;
      if (!before.set) return before;
      const status = { observedGeneration: 0 };
      await this.#cluster.patch(this.set.kind.toLowerCase(), 'db/status', this.namespace, { status });
      await eventually('the set is synced', async () =>
        Boolean((await this.#readSet())?.status?.observedGeneration),
      );
      const after = await this.#read();
      return (
        isAtRest(after) &&
        isDeepStrictEqual([before.pods, before.claims], [after.pods, after.claims]) &&
        after
      );
    };
    return eventually(`the controllers have settled in ${this.namespace}`, check, undefined, 200);
  }

  #readSet(): Promise<State['set']> {
    return this.#cluster.get(this.set.kind.toLowerCase(), 'db', this.namespace);
  }

  async #read(): Promise<State> {
    return {
      set: await this.#readSet(),
      pods: await this.#cluster.list('pods', this.namespace),
      claims: await this.#cluster.list('pvc', this.namespace),
    };
  }
}

function crashLoop({ status }: Pod): object {
  const crash = {
    started: false,
    restartCount: 5,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { exitCode: 1, reason: 'Error' } },
  };
  return { containerStatuses: status?.containerStatuses?.map((container) => ({ ...container, ...crash })) };
}

/**
 * Returns whether the nodes and the garbage collector have nothing to do, and the set's controller has seen
 * the pods.
 */
function isAtRest({ set, pods, claims }: State): boolean {
  const all: readonly Pick<Pod, 'metadata'>[] = [set ?? [], pods, claims].flat();
  const uids = new Set<string | undefined>(all.map(({ metadata }) => metadata.uid));
  const stays = all.every(
    ({ metadata: { deletionTimestamp, ownerReferences = [] } }) =>
      !deletionTimestamp && ownerReferences.every(({ uid }) => uids.has(uid)),
  );
  const hasStarted = (pod: Pod): boolean =>
    pod.status?.phase === 'Running' && isReady(pod) === !pod.metadata.labels?.[unreadyLabel];
  if (!stays || !pods.every(hasStarted) || claims.some(({ status }) => status?.phase !== 'Bound'))
    return false;
  if (!set) return true;
  const { status } = set;
  return (
    status?.observedGeneration === set.metadata.generation &&
    (status?.replicas ?? status?.currentNumberScheduled) === pods.length &&
    (status?.readyReplicas ?? status?.numberReady ?? 0) === pods.filter(isReady).length
  );
}
