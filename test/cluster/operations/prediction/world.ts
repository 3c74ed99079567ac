import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import { delays, notReadyLabel, unreadyLabel } from '../../../../dev/cluster/kwok.ts';
import { nodeObject } from '../../../../dev/cluster/nodes.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import type { Operation } from '../../../../src/operations/operation.ts';
import type { RawObject } from '../../../../src/kube/api/types.ts';
import { merged } from '../../../../src/plans/model/mergePatch.ts';
import type { NamedSet } from '../../../../src/plans/model/refs.ts';
import { crash } from '../scenarioSupport.ts';
import { isReady, View, type Live, type Observer } from './observer.ts';
import { Obstacles, PATIENCE } from './obstacles.ts';
import type { Scenario } from './scenarios.ts';
import { FINALIZER, unfinishedWork } from './unfinishedWork.ts';
import type { Webhook } from './webhook.ts';

const POOL = 'kubesets.test/pool';

export const poolNodes = (pool: string): readonly string[] =>
  ['a', 'b', 'c'].map((suffix) => `${pool}-${suffix}`);

/** Adds three nodes that only the pods of worlds tolerate. */
export async function addPool(cluster: Cluster, pool: string): Promise<void> {
  const options = { labels: { [POOL]: pool }, taints: [{ key: POOL, effect: 'NoSchedule' }] } as const;
  for (const name of poolNodes(pool)) await cluster.create('', nodeObject(name, options));
  for (const name of poolNodes(pool)) await untilTaints(cluster, name, false);
}

async function untilTaints(cluster: Cluster, node: string, isFailed: boolean): Promise<void> {
  const hasOutage = async (): Promise<boolean> => {
    const live = await cluster.get<{ spec: { taints: { key: string; effect: string }[] } }>('node', node);
    const taints = live?.spec.taints ?? [];
    return taints.some(({ key, effect }) => key.startsWith('node.kubernetes.io/') && effect === 'NoSchedule');
  };
  await eventually(`the taints of ${node}`, async () => (await hasOutage()) === isFailed, PATIENCE);
}

const claimSpec = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: 'expandable',
  resources: { requests: { storage: '1Mi' } },
};
type Change = Scenario['changes'][number] & { type: 'apply' };

const dataMount = { name: 'data', mountPath: '/data' };
const changedMounts = {
  moved: [{ ...dataMount, mountPath: '/other' }],
  subPath: [{ ...dataMount, subPath: 'db' }],
  removed: [],
  added: [dataMount, { ...dataMount, mountPath: '/other' }],
};
const at = <T>(all: readonly T[], index: number): T | undefined => all[index % all.length];

/** The kinds whose controllers write `status.observedGeneration` at the end of each sync. */
const synced = ['StatefulSet', 'DaemonSet', 'PodDisruptionBudget'];

function ignoreReplaced(error: Error & { status?: number }): void {
  if (![404, 409, 422].includes(error.status ?? 0)) throw error;
}

/** A namespace with one set named `db`, and everything that happened to it. */
export class World implements AsyncDisposable {
  readonly namespace = `world-${crypto.randomUUID().slice(0, 8)}`;
  readonly view = new View();
  readonly scenario: Scenario;
  readonly obstacles: Obstacles;
  readonly #cluster: Cluster;
  readonly #observer: Observer;
  readonly #pool: string;
  /** The UIDs of the pods on the failed node. */
  readonly #stranded = new Set<string>();
  #failedNode: string | undefined;
  #images = 0;

  /** A world that taints a node or lets one fail has its own nodes. The others use those of `sharedPool`. */
  constructor(
    cluster: Cluster,
    observer: Observer,
    webhook: Webhook,
    scenario: Scenario,
    sharedPool: string,
  ) {
    this.#cluster = cluster;
    this.#observer = observer;
    this.scenario = scenario;
    const { namespace, view } = this;
    const changesNodes = scenario.history.failedNode !== undefined || scenario.obstacles.taint !== undefined;
    this.#pool = changesNodes ? namespace : sharedPool;
    this.obstacles = new Obstacles(
      { cluster, webhook, namespace, view, nodes: poolNodes(this.#pool) },
      scenario,
    );
    this.view.onPod = (pod) => this.#end(pod);
    this.view.onClaimGone = () => this.#wakeAfterStaleClaim();
    // The controller doesn't watch quotas, and its pause after a rejected pod grows with each sync.
    this.view.onQuotaUsage = () => this.#wakeController();
    observer.views.set(this.namespace, this.view);
  }

  get set(): Live | undefined {
    return this.view.named(this.scenario.set.kind, 'db');
  }

  /** The pods of the set, even if it was deleted without them. */
  get pods(): readonly Live[] {
    return this.view.all('Pod').filter(({ metadata }) => metadata.labels?.['app'] === 'db');
  }

  get #isStateful(): boolean {
    return this.scenario.set.kind === 'StatefulSet';
  }

  async build(): Promise<void> {
    const { history, set } = this.scenario;
    if (this.#pool === this.namespace) await addPool(this.#cluster, this.#pool);
    await this.#create('v1', 'Namespace', this.namespace, {}, { labels: this.obstacles.namespaceLabels });
    await this.#create('v1', 'ServiceAccount', 'pods');
    await this.obstacles.prepare();
    await this.#create('v1', 'Service', 'db', { spec: { clusterIP: 'None', selector: { app: 'db' } } });
    if (set.hasShared) await this.#create('v1', 'PersistentVolumeClaim', 'shared', { spec: claimSpec });
    await this.#cluster.apply(this.#manifest());
    const count = this.#isStateful ? set.replicas : 3;
    await this.#until('the set is ready', () => this.pods.filter(isReady).length === count);
    if (history.wasUpdated) await this.#update();
    if (history.partition && this.#isStateful && ['rolling', 'bare'].includes(set.strategy))
      await this.#patchSet({ updateStrategy: { rollingUpdate: { partition: history.partition } } });
    await this.#addNeighbors();
    await this.#breakPods();
    if (history.wasScaledDown && this.#isStateful) await this.#patchSet({ replicas: set.replicas - 1 });
    if (history.hasPendingRevision) await this.#update();
    await this.settle();
    if (history.terminatingClaim !== undefined) await this.#deleteClaim(history.terminatingClaim);
    if (!this.scenario.colleague) await this.#addObstacles();
  }

  async #addObstacles(): Promise<void> {
    if (!Object.values(this.scenario.obstacles).some(Boolean)) return;
    await this.obstacles.add();
    await this.settle();
  }

  /**
   * Waits until the controllers have nothing left to do: no work is unfinished, and another sync of each
   * changes nothing.
   */
  async settle(): Promise<void> {
    const unfinished = () => unfinishedWork(this.view, this.#stranded, this.obstacles.isPoolTainted);
    const isSettled = async () =>
      unfinished().length === 0 && (await this.#isStable()) && unfinished().length === 0;
    await eventually('the controllers have settled', isSettled, PATIENCE).catch((error: Error) => {
      throw new Error(`${error.message}: ${unfinished().join(', ')}`, { cause: error });
    });
  }

  /**
   * Makes the controllers sync again. Returns whether they have changed nothing else, and the view has missed
   * nothing.
   */
  async #isStable(): Promise<boolean> {
    // A controller can't complete a sync for an object that is being deleted, or in a namespace that is.
    const isClosing = this.view.named('Namespace', this.namespace)?.metadata.deletionTimestamp !== undefined;
    if (!isClosing) await this.obstacles.recount();
    const expected = new Map(this.view.objects);
    for (const [uid, object] of expected) {
      if (!isClosing && synced.includes(object.kind) && !object.metadata.deletionTimestamp)
        expected.set(uid, await this.#sync(object));
    }
    const actual = await this.#observer.read(this.namespace);
    return (
      actual.length === expected.size &&
      actual.every(
        ({ metadata }) => expected.get(metadata.uid)?.metadata.resourceVersion === metadata.resourceVersion,
      )
    );
  }

  /**
   * Resets `status.observedGeneration`, and returns the object when its controller has restored it. Unlike a
   * change of the spec, this affects no plan.
   */
  async #sync(object: Live): Promise<Live> {
    const { name, uid } = object.metadata;
    const kind = object.kind.toLowerCase();
    const reset = { metadata: { uid }, status: { observedGeneration: 0 } };
    await this.#cluster.patch(kind, `${name}/status`, this.namespace, reset).catch(ignoreReplaced);
    const probe = async (): Promise<Live | false> => {
      const live = await this.#cluster.get<Live>(kind, name, this.namespace);
      if (live?.metadata.uid !== uid || live.metadata.deletionTimestamp) return object;
      const isInView = this.view.objects.get(uid)?.metadata.resourceVersion === live.metadata.resourceVersion;
      // The sync of a budget fails if it needs the scale of a DaemonSet.
      const hasFailed = live.status?.conditions?.some(({ reason }) => reason === 'SyncFailed') === true;
      const isObserved = live.status?.observedGeneration === live.metadata.generation;
      return (isObserved || hasFailed) && isInView && live;
    };
    return eventually(`the controller has synced ${object.kind} ${name}`, probe, PATIENCE);
  }

  /** Does what the second user does before the operation is confirmed. */
  async interfere(): Promise<void> {
    const { does, index = 0 } = this.scenario.colleague ?? {};
    if (does === 'scaleUp' && this.#isStateful)
      await this.#patchSet({ replicas: (this.set?.spec?.replicas ?? 0) + 1 });
    if (does === 'setPolicy' && this.#isStateful)
      await this.#patchSet({
        persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
      });
    if (does === 'deleteClaim') await this.#deleteClaim(index);
    if (does === 'breakPod') await this.#makeUnready(at(this.pods, index));
    if (does === 'useClaim') await this.#addForeignPod('restore', index);
    if (does === 'update') await this.#update();
    if (!does) return;
    await this.settle();
    await this.#addObstacles();
  }

  /**
   * Plays the kubelet, which is a fake: it ends a terminating pod. KWOK would delete it by name, which can
   * hit its successor.
   */
  #end({ metadata: { name, uid, deletionGracePeriodSeconds, finalizers = [] } }: Live): void {
    if (!deletionGracePeriodSeconds || this.#stranded.has(uid)) return;
    const end = async (): Promise<void> => {
      await sleep(100);
      const options = { gracePeriodSeconds: 0, preconditions: { uid } };
      await this.#cluster.api.delete(`/api/v1/namespaces/${this.namespace}/pods/${name}`, options);
      if (!finalizers.includes('foregroundDeletion')) return;
      // The pod waits for its ephemeral claims, and their protection ends only when it reports that it has
      // ended.
      const ended = { metadata: { uid }, status: { phase: 'Succeeded' } };
      await this.#cluster.patch('pod', `${name}/status`, this.namespace, ended);
    };
    void end().catch(ignoreReplaced);
  }

  /**
   * The controller doesn't watch claims. If it waits for a stale one, only another change of the set wakes it
   * (see docs/plan-reference.md).
   */
  #wakeAfterStaleClaim(): void {
    const { set, history } = this.scenario;
    // A claim becomes stale if its ordinal returns while the removed pod is still terminating.
    const isPodHeld = history.finalizer !== undefined || history.failedNode !== undefined;
    if (!this.#isStateful || set.whenScaled !== 'Delete' || !history.wasScaledDown || !isPodHeld) return;
    this.#wakeController();
  }

  /** Changes the status, because admission would see any other change. */
  #wakeController(): void {
    const kind = this.scenario.set.kind.toLowerCase();
    const status = { observedGeneration: 0 };
    void this.#cluster.patch(kind, 'db/status', this.namespace, { status }).catch(ignoreReplaced);
  }

  /** Repairs everything that controllers can wait for. Returns whether anything was broken. */
  async repair(): Promise<boolean> {
    const node = this.#failedNode;
    if (node !== undefined) {
      await this.#cluster.patch('node', node, undefined, { metadata: { labels: { [notReadyLabel]: null } } });
      await untilTaints(this.#cluster, node, false);
    }
    this.#stranded.clear();
    for (const pod of this.pods) this.#end(pod);
    const broken = this.pods.filter((pod) => this.#isBroken(pod));
    const metadata = {
      labels: { [unreadyLabel]: null },
      finalizers: null,
    };
    await Promise.all(broken.map((pod) => this.#patchPod(pod, metadata)));
    return node !== undefined || broken.length > 0;
  }

  /** Returns the operation that adds the scenario's debug container, if it has one. */
  debugging(): Operation | undefined {
    const { debugged } = this.scenario;
    const pod = debugged === undefined ? undefined : at(this.pods, debugged)?.metadata;
    return pod && { type: 'debug', pod, container: 'main', image: 'tools:1' };
  }

  /** Returns the operation for a change, or undefined if it doesn't apply to this world. */
  operationFor(change: Scenario['changes'][number]): Operation | undefined {
    const { namespace } = this;
    const set = { kind: this.scenario.set.kind, namespace, name: 'db', uid: this.set?.metadata.uid };
    const pod = (index: number) => at(this.pods, index)?.metadata ?? [];
    switch (change.type) {
      case 'restart':
        return { type: 'restart', sets: [set] };
      case 'rollBack':
        return { ...change, set };
      case 'drill':
        return {
          type: 'drill',
          set,
          pod: change.pod === undefined ? undefined : at(this.pods, change.pod)?.metadata,
        };
      case 'deletePods':
        return { ...change, pods: [...new Set(change.pods.flatMap(pod))] };
      case 'apply':
        if (change.isEdit) return this.#editing(set, change);
        return { type: 'apply', namespace, objects: [this.#written(this.#changedManifest(change))] };
      case 'delete':
        return { type: 'delete', namespace, keep: change.keep, objects: this.#toDelete(change) };
      case 'grow':
        return this.#isStateful && this.scenario.set.hasTemplate
          ? { type: 'grow', set, template: 'data', size: '2Mi' }
          : undefined;
      case 'replaceVolume':
        return this.#replacing(set, at(this.pods, change.pod)?.metadata.name ?? '');
      default:
        return this.#isStateful ? { ...change, set } : undefined;
    }
  }

  #editing(set: NamedSet, change: Change): Operation {
    const base = this.set as RawObject;
    const { spec } = this.#changedManifest(change);
    return { type: 'edit', set, base, edited: merged(base, { spec }) as RawObject };
  }

  #replacing(set: NamedSet, pod: string): Operation | undefined {
    const claim = this.view.named('PersistentVolumeClaim', `data-${pod}`)?.metadata;
    const ordinal = Number(pod.slice('db-'.length));
    return claim && { type: 'replaceVolume', set, ordinal, claims: [claim] };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const cluster = this.#cluster;
    await this.obstacles[Symbol.asyncDispose]();
    await this.repair();
    for (const { metadata, spec } of this.view.all('PersistentVolume')) {
      if (spec?.persistentVolumeReclaimPolicy === 'Retain')
        await cluster.patch('pv', metadata.name, undefined, {
          spec: { persistentVolumeReclaimPolicy: 'Delete' },
        });
    }
    for (const kind of ['statefulsets', 'daemonsets', 'pods', 'pvc', 'pdb'])
      await cluster.delete(kind, '', this.namespace);
    await this.#until('the pods are gone', () => this.view.all('Pod').length === 0);
    if (this.#pool === this.namespace)
      for (const name of poolNodes(this.#pool)) await cluster.delete('node', name);
    this.#observer.views.delete(this.namespace);
  }

  #manifest(change?: Change) {
    const { kind, replicas, start, podManagementPolicy, whenDeleted, whenScaled, ...set } = this.scenario.set;
    const rollingUpdate =
      set.surges && !this.#isStateful
        ? { maxSurge: 1, maxUnavailable: 0 }
        : { maxUnavailable: set.maxUnavailable };
    const volumes = [
      ...(set.hasShared ? [{ name: 'shared', persistentVolumeClaim: { claimName: 'shared' } }] : []),
      ...(set.hasEphemeral
        ? [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }]
        : []),
    ];
    const stateful = {
      replicas,
      podManagementPolicy,
      serviceName: 'db',
      ordinals: { start },
      persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled },
      volumeClaimTemplates: set.hasTemplate ? [{ metadata: { name: 'data' }, spec: claimSpec }] : [],
    };
    return {
      apiVersion: 'apps/v1',
      kind,
      metadata: { name: 'db', namespace: this.namespace },
      spec: {
        ...(this.#isStateful ? stateful : {}),
        updateStrategy: {
          OnDelete: { type: 'OnDelete' },
          Recreate: { type: 'Recreate' },
          // With Parallel, Kubernetes 1.37 would race to delete each pod that it creates from the old
          // revision.
          bare: { type: 'RollingUpdate', ...(podManagementPolicy === 'Parallel' && { rollingUpdate }) },
          rolling: { rollingUpdate },
        }[set.strategy],
        selector: { matchLabels: { app: 'db' } },
        template: {
          metadata: this.#podMetadata('db'),
          spec: { ...this.#podSpec(change), terminationGracePeriodSeconds: set.gracePeriod, volumes },
        },
      },
    };
  }

  #podMetadata(app: string): object {
    return { labels: { app }, annotations: { [delays.terminate]: '1h' } };
  }

  #podSpec({ reversed, mount }: Partial<Change> = {}): object {
    const lists = {
      env: ['A', 'B'].map((name) => ({ name, value: '1' })),
      initContainers: ['a', 'b'].map((name) => ({
        name,
        image: 'init:1',
        ...this.obstacles.containerFields,
      })),
      tolerations: [POOL, 'unused'].map((key) => ({ key, operator: 'Exists' })),
    };
    if (reversed) lists[reversed].reverse();
    const { env, ...podLists } = lists;
    const mounts = mount ? changedMounts[mount] : [dataMount];
    const volumeMounts = this.#isStateful && this.scenario.set.hasTemplate ? mounts : [];
    return {
      ...podLists,
      serviceAccountName: 'pods',
      nodeSelector: { [POOL]: this.#pool },
      containers: [
        { name: 'main', image: `db:${this.#images}`, env, volumeMounts, ...this.obstacles.containerFields },
      ],
    };
  }

  #changedManifest(change: Change) {
    const { replicas, start, hasNewImage, policy, isImmutable } = change;
    if (hasNewImage) this.#images++;
    const manifest = this.#manifest(change);
    if (!this.#isStateful) return manifest;
    const spec = {
      ...manifest.spec,
      replicas: replicas ?? manifest.spec.replicas,
      ordinals: { start: this.scenario.set.start + (start ?? 0) },
      ...(policy && { persistentVolumeClaimRetentionPolicy: { whenDeleted: policy, whenScaled: policy } }),
      ...(isImmutable && { serviceName: 'other' }),
    };
    return { ...manifest, spec };
  }

  #toDelete({ keep, hasSet, others, container }: Scenario['changes'][number] & { type: 'delete' }) {
    const set = this.#written(this.#manifest());
    if (keep === 'pods') return [set];
    const names: Record<string, string> = {
      Secret: 'password',
      ConfigMap: 'settings',
      Service: 'db',
      PersistentVolumeClaim: 'shared',
      Pod: 'backup',
    };
    const apiVersion = container === 'ClusterRole' ? 'rbac.authorization.k8s.io/v1' : 'v1';
    return [
      ...(hasSet ? [set] : []),
      ...others.map((kind) =>
        this.#written({ apiVersion: 'v1', kind, metadata: { name: names[kind] ?? '' } }),
      ),
      ...(container
        ? [this.#written({ apiVersion, kind: container, metadata: { name: this.namespace } })]
        : []),
    ];
  }

  #written(object: { apiVersion: string; kind: string; metadata: { name: string } }) {
    const { apiVersion, kind, metadata } = object;
    return { apiVersion, kind, name: metadata.name, namespace: undefined, text: JSON.stringify(object) };
  }

  /**
   * Adds a budget, another user of a claim, and chains of owners: set → Secret → ConfigMap → claim, pod →
   * Secret, ClusterRole → Namespace.
   */
  async #addNeighbors(): Promise<void> {
    const { budget, foreignPod, hasOwners, retainedVolume } = this.scenario.history;
    if (budget)
      await this.#create('policy/v1', 'PodDisruptionBudget', 'db', {
        spec: { ...budget, selector: { matchLabels: { app: 'db' } } },
      });
    if (foreignPod !== undefined) await this.#addForeignPod('backup', foreignPod);
    const volume =
      retainedVolume === undefined ? undefined : at(this.view.all('PersistentVolume'), retainedVolume);
    if (volume)
      await this.#cluster.patch('pv', volume.metadata.name, undefined, {
        spec: { persistentVolumeReclaimPolicy: 'Retain' },
      });
    if (!hasOwners) return;
    const ownedBy = (...owners: readonly (Live | undefined)[]) => ({
      ownerReferences: owners.map((owner) => ({
        apiVersion:
          { ClusterRole: 'rbac.authorization.k8s.io/v1', StatefulSet: 'apps/v1', DaemonSet: 'apps/v1' }[
            owner?.kind ?? ''
          ] ?? 'v1',
        kind: owner?.kind,
        name: owner?.metadata.name,
        uid: owner?.metadata.uid,
      })),
    });
    const secret = await this.#create('v1', 'Secret', 'password', {}, ownedBy(this.set));
    const settings = await this.#create('v1', 'ConfigMap', 'settings', {}, ownedBy(secret));
    await this.#create('v1', 'PersistentVolumeClaim', 'archive', { spec: claimSpec }, ownedBy(settings));
    await this.#create('v1', 'Secret', 'certificate', {}, ownedBy(this.pods.at(-1)));
    await this.#create('v1', 'ConfigMap', 'both', {}, ownedBy(secret, this.view.named('Service', 'db')));
    const role = await this.#create('rbac.authorization.k8s.io/v1', 'ClusterRole', this.namespace);
    await this.#cluster.patch('namespace', this.namespace, undefined, { metadata: ownedBy(role) });
  }

  async #addForeignPod(name: string, index: number): Promise<void> {
    const claim = at(this.#ordinaryClaims(), index)?.metadata.name;
    if (claim === undefined) return;
    const spec = {
      ...this.#podSpec(),
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: claim } }],
    };
    await this.#create('v1', 'Pod', name, { spec }, this.#podMetadata(name));
    await this.#until(`${name} is ready`, () =>
      this.view.all('Pod').some((pod) => pod.metadata.name === name && isReady(pod)),
    );
  }

  #ordinaryClaims(): readonly Live[] {
    return this.view
      .all('PersistentVolumeClaim')
      .filter(({ metadata }) => !metadata.deletionTimestamp && !metadata.name.endsWith('-scratch'));
  }

  /** A failed node has no working kubelet: its pods aren't ready, and can't terminate. */
  async #breakPods(): Promise<void> {
    const { unready = [], crashing, failedNode, finalizer } = this.scenario.history;
    for (const index of unready) await this.#makeUnready(at(this.pods, index));
    for (const { metadata } of unready.slice(0, crashing).flatMap((index) => at(this.pods, index) ?? []))
      await crash(this.#cluster, this.namespace, metadata.name);
    if (finalizer !== undefined) await this.#patchPod(at(this.pods, finalizer), { finalizers: [FINALIZER] });
    const node = failedNode === undefined ? undefined : at(this.pods, failedNode)?.spec?.nodeName;
    const hasForeignPod = this.view
      .all('Pod')
      .some((pod) => pod.spec?.nodeName === node && !this.pods.includes(pod));
    if (node === undefined || hasForeignPod) return;
    for (const pod of this.pods.filter(({ spec }) => spec?.nodeName === node)) {
      this.#stranded.add(pod.metadata.uid);
      await this.#makeUnready(pod);
    }
    await this.#cluster.patch('node', node, undefined, { metadata: { labels: { [notReadyLabel]: 'true' } } });
    await untilTaints(this.#cluster, node, true);
    this.#failedNode = node;
  }

  async #makeUnready(pod: Live | undefined): Promise<void> {
    await this.#patchPod(pod, { labels: { [unreadyLabel]: 'true' } });
    await this.#until(
      'a pod is not ready',
      () => !this.pods.some((one) => one.metadata.uid === pod?.metadata.uid && isReady(one)),
    );
  }

  async #deleteClaim(index: number): Promise<void> {
    const claim = at(this.#ordinaryClaims(), index);
    if (claim) await this.#cluster.delete('pvc', claim.metadata.name, this.namespace);
    await this.settle();
  }

  async #update(): Promise<void> {
    this.#images++;
    await this.#patchSet({ template: { spec: this.#podSpec() } });
    await this.settle();
  }

  async #patchSet(spec: object): Promise<void> {
    const kind = this.scenario.set.kind.toLowerCase();
    await this.#cluster.patch(kind, 'db', this.namespace, { spec });
    // Until the watch reports the change, the controller would seem to be done with it.
    const generation = (await this.#cluster.get<Live>(kind, 'db', this.namespace))?.metadata.generation ?? 0;
    await this.#until('the change is observed', () => (this.set?.metadata.generation ?? 0) >= generation);
  }

  /** Ignores a pod that is gone or was replaced. */
  async #patchPod(pod: Live | undefined, metadata: object): Promise<void> {
    if (!pod) return;
    const { name, uid } = pod.metadata;
    await this.#cluster
      .patch('pod', name, this.namespace, { metadata: { ...metadata, uid } })
      .catch(ignoreReplaced);
  }

  async #create(
    apiVersion: string,
    kind: string,
    name: string,
    rest: object = {},
    metadata: object = {},
  ): Promise<Live | undefined> {
    await this.#cluster.create(this.namespace, {
      apiVersion,
      kind,
      metadata: { name, ...metadata },
      ...rest,
    });
    return kind === 'ServiceAccount'
      ? undefined
      : eventually(`${kind} ${name} exists`, () => this.view.named(kind, name), PATIENCE);
  }

  #isBroken({ metadata }: Live): boolean {
    return Boolean(metadata.labels?.[unreadyLabel] ?? metadata.finalizers?.includes(FINALIZER));
  }

  async #until(what: string, test: () => boolean): Promise<void> {
    await eventually(what, test, PATIENCE);
  }
}
