import type { V1PodSpec } from '@kubernetes/client-node';
import { parsePodName } from '../../domain/names.ts';
import { parseQuantity } from '../../domain/quantity.ts';
import type { Json } from '../../kube/api/types.ts';
import { findExclusions } from '../../state/needs/placement.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import { analyzeStorage, type ContainerStorage, dataMounts } from '../../systems/dataLocation.ts';
import type { Mount, Storage } from '../../systems/mounts.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { FieldChange } from '../model/changeText.ts';
import { isFailing } from '../model/failingPod.ts';
import { controllerOf, isPod, type PodItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import { revisionOf } from '../model/sets.ts';
import type { Rollout } from '../simulation/rollout.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';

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

function statefulSetsOf({ rollouts }: Outcome): readonly Rollout[] {
  return rollouts.filter(({ set }) => set.kind === 'StatefulSet');
}

/** Groups the deleted pods that may have data by their controller's name, or else by their own. */
function podsWithState(outcome: Outcome): readonly (readonly [name: string, pods: readonly DeletedPod[]])[] {
  const ofSets = new Set(outcome.rollouts.flatMap(({ initialPods }) => initialPods));
  const others = outcome.model
    .deleted({ exceptTerminating: true })
    .filter(isPod)
    .filter((pod) => !ofSets.has(pod) && pod.isScheduled && !pod.hasEnded)
    .map((pod) => ({ pod, spec: pod.spec, nextSpec: undefined }));
  return [
    ...statefulSetsOf(outcome).map((rollout) => [rollout.set.name, leavingPods(rollout)] as const),
    ...Map.groupBy(others, ({ pod }) => controllerOf(pod)?.name ?? pod.name),
  ];
}

/** Describes the containers that a pod has with this spec and these claim templates. */
export function storageIn(
  { name, namespace = '' }: Pick<PodItem, 'name' | 'namespace'>,
  spec: PodSpec | undefined,
  claimTemplates: readonly string[],
): readonly ContainerStorage[] {
  return analyzeStorage(spec, claimTemplates, { name, namespace, ordinal: parsePodName(name)?.ordinal });
}

/** A pod can be older than its set's claim templates, so only its own claims count. */
export function currentStorage(pod: PodItem, spec = pod.spec): readonly ContainerStorage[] {
  const templates = (pod.spec.volumes ?? [])
    .filter(({ name, persistentVolumeClaim }) => persistentVolumeClaim?.claimName === `${name}-${pod.name}`)
    .map(({ name = '' }) => name);
  return storageIn(pod, spec, templates);
}

/** An unknown image is assumed to have data only in a StatefulSet. */
function dataIn(storage: Storage, { pod, spec }: DeletedPod): readonly Mount[] {
  const isStateful =
    controllerOf(pod)?.kind === 'StatefulSet' || pod.labels['statefulset.kubernetes.io/pod-name'];
  const containers = currentStorage(pod, spec).filter(({ data }) => isStateful || data?.mount);
  return dataMounts(containers).filter((mount) => mount.storage === storage);
}

/** Finds pods that keep their data in `emptyDir` volumes, as many charts do if persistence is off. */
export function* emptyDirs(outcome: Outcome): Iterable<Risk> {
  for (const [name, pods] of podsWithState(outcome)) {
    const mounts = pods.flatMap((leaving) => dataIn('emptyDir', leaving));
    const volumes = new Set(mounts.map(({ volume }) => volume));
    const hasClaims = pods.some(({ pod }) => pod.claims.length > 0);
    if (volumes.size > 0) yield { code: 'empty-dir', name, volumes: [...volumes], hasClaims };
  }
}

/** Finds the data directories outside all volumes. */
export function* containerFiles(outcome: Outcome): Iterable<Risk> {
  for (const [name, pods] of podsWithState(outcome)) {
    const data = pods
      // A container that crashes or can't start has no files left to lose.
      .filter(({ pod }) => !pod.unsettled || !isFailing(pod.unsettled, outcome.model.state.date))
      .flatMap(({ pod, spec }) => currentStorage(pod, spec).filter(({ name }) => !hasFailure(pod, name)))
      .flatMap(({ directories }) => directories)
      .find(({ storage }) => storage === 'container');
    if (data) yield { code: 'container-files', name, title: data.facts.title, isCertain: data.isCertain };
  }
}

function hasFailure({ failures }: PodItem, container: string): boolean {
  return failures.some((reason) => reason.type === 'container' && reason.name === container);
}

function findHostPaths(leaving: DeletedPod): readonly string[] {
  return dataIn('hostPath', leaving).flatMap(({ source }) => source ?? []);
}

/** Returns the re-created pods of StatefulSets whose data is in a `hostPath` volume. */
export function podsLeavingHostPaths(outcome: Outcome): readonly DeletedPod[] {
  return statefulSetsOf(outcome)
    .flatMap(leavingPods)
    .filter((leaving) => leaving.nextSpec !== undefined && findHostPaths(leaving).length > 0);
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
export function* hostPaths(outcome: Outcome): Iterable<Risk> {
  const { model } = outcome;
  const moving = podsLeavingHostPaths(outcome).filter((leaving) => canMove(model, leaving));
  for (const [isClosed, all] of Map.groupBy(moving, ({ pod }) => model.isClosed(pod.node))) {
    const objects = all.map(({ pod }) => pod);
    const nodes = [...new Set(objects.map(({ node = '' }) => node))];
    yield { code: 'host-path', objects, paths: [...new Set(all.flatMap(findHostPaths))], nodes, isClosed };
  }
}

/** Finds the pods that were resized in place. Their successors get the resources of the template. */
export function* lostResizes(outcome: Outcome): Iterable<Risk> {
  const resized = outcome.rollouts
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
