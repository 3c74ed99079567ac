import type { V1PodSpec } from '@kubernetes/client-node';
import { memo } from '../../base/memo.ts';
import { parsePodName } from '../../domain/names.ts';
import { parseQuantity } from '../../domain/quantity.ts';
import type { Json } from '../../kube/api/types.ts';
import { findExclusions } from '../../state/needs/placement.ts';
import { findNames } from '../../state/needs/references.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import { dataAt } from '../../systems/configMaps.ts';
import { type Fields, fieldsOf, type PodIdentity } from '../../systems/container.ts';
import { systemFacts } from '../../systems/images.ts';
import { isPersistent, type Mount, type Storage } from '../../systems/mounts.ts';
import { analyzeStorage, type ContainerStorage, dataMounts } from '../../systems/podStorage.ts';
import type { UnkeptDirectory } from '../dialog/dataRiskTypes.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { FieldChange } from '../model/changeText.ts';
import { isFailing } from '../model/failingPod.ts';
import { controllerOf, isPod, nameKey, type PodItem, type SimulatedObject, types } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { ObjectRef } from '../model/refs.ts';
import { revisionOf } from '../model/sets.ts';
import { type Workload, workloadKey, workloadOf } from '../model/workloads.ts';
import type { Future } from '../simulation/future.ts';
import type { Rollout } from '../simulation/rollout.ts';

// What a pod has, but doesn't pass on to its successor: files outside claims, and resources from a resize.

type PodSpec = Json<V1PodSpec>;

/** A deleted pod. */
interface DeletedPod {
  readonly pod: PodItem;
  /** From the template of the pod's own revision, if that is known. */
  readonly spec: PodSpec | undefined;
  /** From the template of its successor. Undefined if it has none. */
  readonly nextSpec: PodSpec | undefined;
}

export function leavingPods(rollout: Rollout): readonly DeletedPod[] {
  const { model } = rollout;
  const specOf = (pod: PodItem): PodSpec | undefined => rollout.templateOf(revisionOf(pod))?.spec;
  const created = rollout.pods.filter((pod) => model.changeOf(pod).isCreated);
  const successors = new Map(created.map((pod) => [rollout.memberOf(pod), pod]));
  return rollout.initialPods
    .filter((pod) => pod.node !== undefined && model.changeOf(pod).isDeleted)
    .map((pod) => {
      const successor = successors.get(rollout.memberOf(pod));
      return { pod, spec: specOf(pod), nextSpec: successor && (specOf(successor) ?? rollout.template.spec) };
    });
}

function statefulSetsOf({ rollouts }: Future): readonly Rollout[] {
  return rollouts.filter(({ set }) => set.kind === 'StatefulSet');
}

/** Groups the deleted pods that may have data by their workload. */
function podsWithState(
  future: Future,
): readonly (readonly [workload: Workload, pods: readonly DeletedPod[]])[] {
  const ofSets = new Set(future.rollouts.flatMap(({ initialPods }) => initialPods));
  const others = future.model
    .deleted({ exceptTerminating: true })
    .filter(isPod)
    .filter((pod) => !ofSets.has(pod) && pod.isScheduled && !pod.hasEnded)
    .map((pod) => ({ pod, spec: pod.spec, nextSpec: undefined }));
  return [
    ...statefulSetsOf(future).map((rollout) => [workloadOf(rollout.set), leavingPods(rollout)] as const),
    ...[...Map.groupBy(others, ({ pod }) => workloadKey(workloadOf(pod))).values()].flatMap((pods) =>
      pods[0] ? [[workloadOf(pods[0].pod), pods] as const] : [],
    ),
  ];
}

/** Returns the ConfigMaps that may say where the known systems in a change have their data. */
export function configMapsOfServers({
  model,
  rollouts,
}: Future): readonly Pick<ObjectRef, 'namespace' | 'name'>[] {
  const namespaces = new Map<PodSpec | undefined, string | undefined>();
  for (const rollout of rollouts) {
    const { set, initialPods, template } = rollout;
    for (const pod of initialPods) namespaces.set(rollout.templateOf(revisionOf(pod))?.spec, set.namespace);
    namespaces.set(model.original(set)?.raw.spec?.template?.spec, set.namespace);
    namespaces.set(template.spec, set.namespace);
  }
  for (const pod of model.deleted().filter(isPod)) namespaces.set(pod.spec, pod.namespace);
  return [...namespaces].flatMap(([spec = {}, namespace]) => {
    const { containers = [], initContainers = [] } = spec;
    const isKnown = ({ image = '' }: { image?: string }): boolean => systemFacts(image) !== undefined;
    const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
    if (![...containers, ...sidecars].some(isKnown)) return [];
    // An init container may copy a server's files.
    const servers = { ...spec, containers: containers.filter(isKnown) };
    return findNames('ConfigMap', servers).map((name) => ({ namespace, name }));
  });
}

type NamedPod = Pick<PodItem, 'name' | 'namespace'>;

/** An object of which only the metadata was read has no kind. */
function dataOf(configMap: SimulatedObject | undefined): Fields | undefined {
  return configMap?.raw.kind === undefined ? undefined : fieldsOf(configMap.raw['data']);
}

function identityOf({ name, namespace = '' }: NamedPod): PodIdentity {
  return { name, namespace, ordinal: parsePodName(name)?.ordinal };
}

/** Describes the containers that a pod has after the change, with this spec and these claim templates. */
export function nextStorage(
  model: Model,
  pod: NamedPod,
  spec: PodSpec | undefined,
  claimTemplates: readonly string[],
): readonly ContainerStorage[] {
  const read = (name: string) => dataOf(model.named(types.ConfigMap, pod.namespace, name));
  return analyzeStorage(spec, claimTemplates, identityOf(pod), read);
}

const originalsByName = new WeakMap<Model, ReadonlyMap<string, SimulatedObject>>();

/** Returns a ConfigMap from before the change. */
function originalConfigMap(model: Model, { namespace }: NamedPod, name: string): SimulatedObject | undefined {
  const originals = () => new Map([...model.state.items.values()].map((item) => [nameKey(item), item]));
  return memo(originalsByName, model, originals).get(nameKey({ ...types.ConfigMap, namespace, name }));
}

/** Like {@link nextStorage}, with the ConfigMaps from before the change. */
export function currentStorage(
  model: Model,
  pod: NamedPod,
  spec: PodSpec | undefined,
  claimTemplates: readonly string[],
): readonly ContainerStorage[] {
  const read = (name: string) => dataOf(originalConfigMap(model, pod, name));
  return analyzeStorage(spec, claimTemplates, identityOf(pod), read);
}

/** A pod can be older than its set's claim templates, so only its own claims count. */
function claimTemplatesOfPod(pod: PodItem): readonly string[] {
  return (pod.spec.volumes ?? [])
    .filter(({ name, persistentVolumeClaim }) => persistentVolumeClaim?.claimName === `${name}-${pod.name}`)
    .map(({ name = '' }) => name);
}

export function storageOfPod(model: Model, pod: PodItem, spec = pod.spec): readonly ContainerStorage[] {
  return currentStorage(model, pod, spec, claimTemplatesOfPod(pod));
}

/** An unknown image is assumed to have data only in a StatefulSet, or if it has to move, as in kubectl. */
function dataIn(model: Model, storage: Storage, { pod, spec }: DeletedPod): readonly Mount[] {
  const isStateful =
    model.cordoned.has(pod.node ?? '') ||
    controllerOf(pod)?.kind === 'StatefulSet' ||
    pod.labels['statefulset.kubernetes.io/pod-name'];
  const containers = storageOfPod(model, pod, spec).filter(({ data }) => isStateful || data?.mount);
  return dataMounts(containers).filter((mount) => mount.storage === storage);
}

/** Finds pods that keep their data in `emptyDir` volumes, as many charts do if persistence is off. */
export function* emptyDirs(future: Future): Iterable<Risk> {
  for (const [workload, pods] of podsWithState(future)) {
    const mounts = pods.flatMap((leaving) => dataIn(future.model, 'emptyDir', leaving));
    const volumes = new Set(mounts.map(({ volume }) => volume));
    const hasClaims = pods.some(({ pod }) => pod.claims.length > 0);
    const isDatabase = pods.some(({ pod, spec }) =>
      storageOfPod(future.model, pod, spec).some(({ data }) => data?.mount?.storage === 'emptyDir'),
    );
    if (volumes.size > 0)
      yield { code: 'empty-dir', ...workload, volumes: [...volumes], hasClaims, isDatabase };
  }
}

/** Finds the data directories outside all volumes. */
export function* containerFiles(future: Future): Iterable<Risk> {
  const { model } = future;
  for (const [workload, pods] of podsWithState(future)) {
    const found = pods
      // A container that crashes or can't start has no files left to lose.
      .filter(({ pod }) => !pod.unsettled || !isFailing(pod.unsettled, model.state.date))
      .flatMap((leaving) => findUnkeptDirectory(model, leaving) ?? []);
    const directory = found.find(({ basis }) => basis.type !== 'changedVariable') ?? found[0];
    if (directory) yield { code: 'container-files', ...workload, ...directory };
  }
}

function findUnkeptDirectory(
  model: Model,
  { pod, spec = pod.spec }: DeletedPod,
): UnkeptDirectory | undefined {
  const containers = storageOfPod(model, pod, spec).filter(({ name }) => !hasFailure(pod, name));
  const outside = containers
    .flatMap(({ directories }) => directories)
    .find(({ storage }) => storage === 'container');
  if (outside) {
    const { facts, path, basis, hidingVolume, certainty } = outside;
    return {
      title: facts.title,
      path,
      basis: { type: basis.type },
      hidingVolume,
      isCertain: certainty === 'certain',
    };
  }
  const kept = containers.filter(({ data, directories }) => data && directories.every(isPersistent));
  const { startedAt } = pod;
  if (kept.length === 0 || startedAt === undefined) return undefined;

  // A container gets its variables when it starts, so a later one says nothing about its present data.
  // Files are taken as they are now: most of their edits are about other settings.
  const changedConfigMaps = new Set<string>();
  const readFiles = (name: string) => dataOf(originalConfigMap(model, pod, name));
  const readVariables = (name: string) => {
    const configMap = originalConfigMap(model, pod, name);
    const data = configMap && dataOf(configMap) && dataAt(configMap.raw, startedAt);
    if (Object.values(data ?? {}).includes(undefined)) changedConfigMaps.add(name);
    return data;
  };
  const earlier = analyzeStorage(spec, claimTemplatesOfPod(pod), identityOf(pod), readFiles, readVariables)
    .filter(({ name }) => kept.some((container) => container.name === name))
    .flatMap(({ directories }) => directories)
    .find((directory) => !isPersistent(directory));
  const basis = { type: 'changedVariable', configMaps: [...changedConfigMaps] } as const;
  return earlier && { title: earlier.facts.title, path: earlier.path, basis, isCertain: false };
}

function hasFailure({ failures }: PodItem, container: string): boolean {
  return failures.some((reason) => reason.type === 'container' && reason.name === container);
}

function findHostPaths(model: Model, leaving: DeletedPod): readonly string[] {
  return dataIn(model, 'hostPath', leaving).flatMap(({ source }) => source ?? []);
}

/** Returns the re-created pods of StatefulSets whose data is in a `hostPath` volume. */
export function podsLeavingHostPaths(future: Future): readonly DeletedPod[] {
  return statefulSetsOf(future)
    .flatMap(leavingPods)
    .filter((leaving) => leaving.nextSpec !== undefined && findHostPaths(future.model, leaving).length > 0);
}

/** Without a list of all nodes, only a template that names the node rules out the others. */
function canMove(model: Model, { pod, nextSpec }: DeletedPod): boolean {
  const placement = placementSpec(nextSpec);
  const { nodes, hasAllNodes } = model.state;
  if (!hasAllNodes)
    return (placement.nodeName ?? placement.nodeSelector?.['kubernetes.io/hostname']) !== pod.node;
  return [...nodes].some(
    ([name, node]) =>
      node && name !== pod.node && !model.isClosed(name) && findExclusions(placement, node).length === 0,
  );
}

/** Unlike a local PersistentVolume, a `hostPath` volume doesn't tie a pod to its node. */
export function* hostPaths(future: Future): Iterable<Risk> {
  const { model } = future;
  const moving = podsLeavingHostPaths(future).filter((leaving) => canMove(model, leaving));
  for (const [isClosed, all] of Map.groupBy(moving, ({ pod }) => model.isClosed(pod.node))) {
    const objects = all.map(({ pod }) => pod);
    const paths = new Set(all.flatMap((leaving) => findHostPaths(model, leaving)));
    yield { code: 'host-path', objects, paths: [...paths], isClosed };
  }
}

/** Finds the pods that were resized in place. Their successors get the resources of the template. */
export function* lostResizes(future: Future): Iterable<Risk> {
  const resized = future.rollouts
    .flatMap(leavingPods)
    // Only a resize increases the generation. Changes by admission apply to the successor, too.
    .filter(({ pod }) => pod.generation > 1);
  for (const all of Map.groupBy(resized, (leaving) => JSON.stringify(revertedAmounts(leaving))).values()) {
    const changes = revertedAmounts(all[0] as DeletedPod);
    if (changes.length > 0) yield { code: 'resize-lost', objects: all.map(({ pod }) => pod), changes };
  }
}

function revertedAmounts({ pod, spec, nextSpec }: DeletedPod): readonly FieldChange[] {
  const [old, next] = [listResources(spec ?? nextSpec ?? {}), listResources(nextSpec ?? {})];
  return [...listResources(pod.spec)].flatMap(([field, amount]) => {
    const differs = (other: string | undefined): boolean =>
      other !== undefined && parseQuantity(other) !== parseQuantity(amount);
    const isLost = differs(old.get(field)) && differs(next.get(field));
    return isLost ? { path: field, from: amount, to: next.get(field) } : [];
  });
}

function listResources({ containers = [], initContainers = [] }: PodSpec): ReadonlyMap<string, string> {
  const amounts = new Map<string, string>();
  for (const { name, resources = {} } of [...containers, ...initContainers]) {
    for (const type of ['requests', 'limits'] as const) {
      for (const [resource, amount] of Object.entries(resources[type] ?? {}))
        amounts.set(`${name}: ${type}.${resource}`, String(amount));
    }
  }
  return amounts;
}
