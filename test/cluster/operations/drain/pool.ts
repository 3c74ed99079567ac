import { randomBytes } from 'node:crypto';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import { held, unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import { isReady, type Live, type Observer, View } from '../prediction/observer.ts';

const POOL = 'kubesets.test/drain-pool';
const HOSTNAME = 'kubernetes.io/hostname';
/**
 * If a pod is re-created before the disruption controller has seen its eviction, the budget counts its
 * successor as disrupted for two minutes (`DeletionTimeout` in pkg/controller/disruption).
 */
const PATIENCE = 180_000;

export interface Member {
  /** The index of its node. */
  readonly node: number;
  /** Ties its volume to that node. */
  readonly isTied?: boolean;
}

export interface SetOptions {
  readonly name: string;
  readonly members: readonly Member[];
  readonly isParallel?: boolean;
  readonly isOnePerNode?: boolean;
  readonly container?: object;
  /** Further fields of the pods' spec. */
  readonly rules?: object;
  /** True if a pod becomes ready only with {@link Pool.setReady}. */
  readonly isProbedByTest?: boolean;
}

export function onePerNode(app: string): object {
  const term = { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app } } };
  return { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
}

/** A namespace with simulated nodes of its own. The nodes are cordoned until {@link open}. */
export class Pool implements AsyncDisposable {
  readonly namespace: string;
  readonly nodes: readonly string[];
  readonly view = new View();
  readonly #cluster: Cluster;
  readonly #observer: Observer;
  readonly #volumes: string[] = [];

  constructor(cluster: Cluster, observer: Observer, namespace = `drain-${randomBytes(3).toString('hex')}`) {
    this.#cluster = cluster;
    this.#observer = observer;
    this.namespace = namespace;
    this.nodes = [1, 2, 3].map((number) => `${namespace}-${number}`);
    observer.views.set(namespace, this.view);
  }

  async start(): Promise<void> {
    const { namespace } = this;
    await this.#cluster.create('', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    const options = { labels: { [POOL]: namespace }, taints: [{ key: POOL, effect: 'NoSchedule' }] } as const;
    await Promise.all(this.nodes.map((node) => this.#cluster.addNode(node, options)));
    await Promise.all(this.nodes.map((node) => this.cordon(node, true)));
  }

  /** Returns the fields of a pod that runs in this pool. */
  podSpec(container: object = {}) {
    return {
      nodeSelector: { [POOL]: this.namespace },
      tolerations: [{ key: POOL, operator: 'Exists' }],
      containers: [{ name: 'main', image: 'app:1', ...container }],
    };
  }

  /** Creates a StatefulSet, and puts each pod on its node. */
  async addSet({
    name,
    members,
    isParallel,
    isOnePerNode,
    container,
    rules,
    isProbedByTest,
  }: SetOptions): Promise<void> {
    const { namespace } = this;
    const storage = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
    for (const [ordinal, { node, isTied }] of members.entries()) {
      const claim = `data-${name}-${ordinal}`;
      const matchExpressions = [{ key: HOSTNAME, operator: 'In', values: [this.nodes[node]] }];
      const spec = {
        ...storage,
        capacity: { storage: '1Mi' },
        claimRef: { namespace, name: claim },
        nfs: { server: 'files.example.com', path: '/' },
        ...(isTied && { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } }),
      };
      const metadata = { name: `${namespace}-${claim}` };
      this.#volumes.push(metadata.name);
      await this.#cluster.create('', { apiVersion: 'v1', kind: 'PersistentVolume', metadata, spec });
    }
    const claim = {
      metadata: { name: 'data' },
      spec: { ...storage, resources: { requests: { storage: '1Mi' } } },
    };
    const manifest = workload('StatefulSet', name, {
      namespace,
      spec: {
        replicas: members.length,
        podManagementPolicy: isParallel ? 'Parallel' : 'OrderedReady',
        volumeClaimTemplates: [claim],
      },
      podLabels: isProbedByTest ? { [unreadyLabel]: 'true' } : {},
      podSpec: {
        ...this.podSpec({ volumeMounts: [{ name: 'data', mountPath: '/data' }], ...container }),
        ...(isOnePerNode && { affinity: onePerNode(name) }),
        ...rules,
      },
    });
    await this.#cluster.create(namespace, manifest);
    for (const [ordinal, { node }] of members.entries()) await this.bind(`${name}-${ordinal}`, node);
  }

  /** Creates a Deployment or a Job that keeps running, and puts its pods on these nodes. */
  async addWorkload(
    kind: 'Deployment' | 'Job',
    name: string,
    nodes: readonly number[],
    spec: object = {},
  ): Promise<void> {
    const podSpec = { ...this.podSpec(), ...spec };
    const metadata = { labels: { app: name }, annotations: held };
    const template = { metadata, spec: { ...podSpec, restartPolicy: 'Never' } };
    await this.#cluster.create(
      this.namespace,
      kind === 'Job'
        ? { apiVersion: 'batch/v1', kind, metadata: { name }, spec: { parallelism: nodes.length, template } }
        : workload(kind, name, { spec: { replicas: nodes.length }, podSpec }),
    );
    const pods = () => this.view.all('Pod').filter((pod) => pod.metadata.labels?.['app'] === name);
    await this.until(`the pods of ${name}`, () => pods().length === nodes.length);
    for (const [at, pod] of pods().entries()) await this.bind(pod.metadata.name, nodes[at] ?? 0);
    if (kind !== 'Job') await this.until(name, () => this.readyPods(name) === nodes.length);
  }

  /** Schedules a pod in place of the scheduler. */
  async bind(name: string, node: number): Promise<void> {
    await this.until(`${name} exists`, () => this.view.named('Pod', name));
    const binding = {
      apiVersion: 'v1',
      kind: 'Binding',
      metadata: { name },
      target: { name: this.nodes[node] },
    };
    await this.#cluster.api.create(`/api/v1/namespaces/${this.namespace}/pods/${name}/binding`, binding);
  }

  async addBudget(name: string, apps: readonly string[], limits: object): Promise<void> {
    const spec = {
      selector: { matchExpressions: [{ key: 'app', operator: 'In', values: apps }] },
      ...limits,
    };
    await this.#cluster.create(this.namespace, {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name },
      spec,
    });
  }

  /** Uncordons the nodes, and waits until the statuses of claims and budgets are up to date. */
  async open(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.cordon(node, false)));
    await this.until('bound claims', () =>
      this.view.all('PersistentVolumeClaim').every(({ status }) => status?.phase === 'Bound'),
    );
    await this.untilBudgetsAreCurrent();
  }

  async untilBudgetsAreCurrent(): Promise<void> {
    const isCurrent = ({ spec, status }: Live): boolean => {
      const apps = spec?.selector?.matchExpressions?.[0]?.values ?? [];
      const healthy = apps.reduce((sum, app) => sum + this.readyPods(app), 0);
      return status?.observedGeneration !== undefined && status.currentHealthy === healthy;
    };
    await this.until('current budgets', () => this.view.all('PodDisruptionBudget').every(isCurrent));
  }

  async cordon(name: string, unschedulable: boolean): Promise<void> {
    await this.#cluster.patch('node', name, undefined, { spec: { unschedulable } });
    await this.until(`the taints of ${name}`, async () => {
      const node = await this.#cluster.get<{ spec: { taints: readonly { key: string }[] } }>('node', name);
      return node?.spec.taints.some(({ key }) => key.endsWith('/unschedulable')) === unschedulable;
    });
  }

  async setReady(name: string, isPodReady: boolean): Promise<void> {
    const labels = { [unreadyLabel]: isPodReady ? null : 'true' };
    await this.#cluster.patch('pod', name, this.namespace, { metadata: { labels } });
  }

  /**
   * Makes a pod fail. A simulated pod gets a new start time then, and would look like a starting one.
   */
  async breakPod(name: string): Promise<void> {
    await this.setReady(name, false);
    const pod = () => this.view.named('Pod', name) as Live;
    await this.until(`${name} fails`, () => pod().status?.phase === 'Running' && !isReady(pod()));
    const startTime = new Date(Date.now() - 60_000).toISOString();
    const state = { running: { startedAt: startTime } };
    const main = {
      name: 'main',
      image: 'app:1',
      imageID: '',
      ready: false,
      started: true,
      restartCount: 0,
      state,
    };
    await this.#cluster.patch('pod', `${name}/status`, this.namespace, {
      status: { startTime, containerStatuses: [main] },
    });
  }

  readyPods(app: string): number {
    return this.view.all('Pod').filter((pod) => pod.metadata.labels?.['app'] === app && isReady(pod)).length;
  }

  podsOn(node: number): readonly string[] {
    const pods = this.view.all('Pod').filter(({ spec }) => spec?.nodeName === this.nodes[node]);
    return pods.map(({ metadata }) => metadata.name);
  }

  /** Returns the fewest ready pods that each set has had since this call. It stays up to date. */
  countFewest(apps: readonly string[]): ReadonlyMap<string, number> {
    const fewest = new Map(apps.map((app) => [app, this.readyPods(app)]));
    this.view.onChange = () => {
      for (const [app, count] of fewest) fewest.set(app, Math.min(count, this.readyPods(app)));
    };
    return fewest;
  }

  until<T>(what: string, check: () => Promise<T | undefined | false> | T | undefined | false) {
    return eventually(what, check, PATIENCE);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#observer.views.delete(this.namespace);
    await this.#cluster.removeNamespace(this.namespace);
    await this.until(
      'the pods to end',
      async () => (await this.#cluster.list('pods', this.namespace)).length === 0,
    );
    for (const node of this.nodes) await this.#cluster.removeNode(node, { leavePods: true });
    for (const volume of this.#volumes) await this.#cluster.delete('pv', volume);
  }
}
