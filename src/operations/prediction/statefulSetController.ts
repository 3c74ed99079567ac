import { claimName, parseOrdinal } from '../../state/objects/names.ts';
import type { StatefulSet } from '../../state/objects/objects.ts';
import { trimStatefulSet } from '../../state/objects/trim.ts';
import { revisionOf, scaled, types, type Item, type PodItem } from './item.ts';
import { claimTemplatesOf, isAvailable, type Rollout } from './rollout.ts';

// Follows pkg/controller/statefulset in Kubernetes 1.33 to 1.37.

/** Larger sets aren't simulated. */
export const MAX_REPLICAS = 10_000;

interface Sync {
  readonly rollout: Rollout;
  readonly spec: StatefulSet;
  readonly isOrdered: boolean;
  /** The pods by their offset from the first ordinal. */
  readonly replicas: (PodItem | undefined)[];
}

/** Does what the controller does until it has to wait for a pod (`updateStatefulSet`). */
export function syncStatefulSet(rollout: Rollout): void {
  const spec = trimStatefulSet(rollout.set.raw);
  if (spec.replicas > MAX_REPLICAS) return;
  const pods = rollout.pods.map((pod) => ({ pod, offset: ordinalOf(rollout, pod) - spec.start }));
  const replicas = new Array<PodItem | undefined>(spec.replicas).fill(undefined);
  const isInRange = ({ offset }: { offset: number }): boolean => offset >= 0 && offset < spec.replicas;
  for (const { pod, offset } of pods.filter(isInRange)) replicas[offset] = pod;
  const condemned = pods
    .filter((one) => !isInRange(one))
    .sort((a, b) => b.offset - a.offset)
    .map(({ pod }) => pod);
  const sync = { rollout, spec, replicas, isOrdered: spec.podManagementPolicy !== 'Parallel' };
  const isUpdated = ({ pod }: { pod: PodItem }): boolean => revisionOf(pod) === rollout.update;
  if (pods.length === spec.replicas && pods.every((one) => isUpdated(one) && isAvailable(one.pod)))
    rollout.current = rollout.update;
  if (spec.updateStrategy === 'Recreate' && !pods.every(isUpdated)) {
    for (const { pod } of pods.filter((one) => !isUpdated(one))) rollout.model.delete(pod, 'controller');
    return;
  }
  if (!processReplicas(sync) || !processCondemned(sync, condemned)) return;
  if (spec.updateStrategy === 'RollingUpdate') updatePods(sync);
}

function ordinalOf({ set }: Rollout, { name }: PodItem): number {
  return parseOrdinal(set.name, name) ?? -1;
}

/** Creates the missing pods. Returns whether the controller continues. */
function processReplicas(sync: Sync): boolean {
  const { rollout, replicas, isOrdered } = sync;
  let hasFailed = false;
  for (const offset of replicas.keys()) {
    // With Parallel, the controller works in batches of 1, 2, 4… pods, and stops after a batch with an error.
    if (hasFailed && Number.isInteger(Math.log2(offset + 1))) return false;
    const pod = (replicas[offset] ??= createPod(sync, offset));
    if (pod?.hasEnded) rollout.model.delete(pod, 'controller');
    // Nothing else happens until this pod is ready.
    else if (pod && isOrdered && rollout.model.isStarting(pod)) rollout.model.startPods([pod]);
    if (isOrdered && !isAvailable(pod)) return false;
    if (pod && lacksClaims(rollout, pod)) createClaims(sync, ordinalOf(rollout, pod));
    // The server rejects adding a volume to a pod.
    if (pod && !lacksClaims(rollout, pod)) updateClaimOwners(sync, pod, false);
    else hasFailed = true;
    if (isOrdered && hasFailed) return false;
  }
  return !hasFailed;
}

/** Returns whether a pod is older than one of the set's claim templates (`storageMatches`). */
export function lacksClaims({ set }: Rollout, { name, claims }: PodItem): boolean {
  return claimTemplatesOf(set).some((template) => !claims.includes(`${template}-${name}`));
}

/** Creates the missing claims of an ordinal, and returns all. */
function createClaims({ rollout: { model, set }, spec }: Sync, ordinal: number): readonly Item[] {
  const { namespace } = set;
  return spec.claimTemplates
    .map((template) => claimName(template.name, set.name, ordinal))
    .map(
      (name) =>
        model.named(types.Claim, namespace, name) ??
        model.create(types.Claim, { metadata: { namespace, name } }),
    );
}

/** Returns undefined if a claim is being deleted, or if another pod has the name. */
function createPod(sync: Sync, offset: number): PodItem | undefined {
  const { rollout, spec, replicas } = sync;
  const { model, set } = rollout;
  const { namespace } = set;
  const ordinal = spec.start + offset;
  if (createClaims(sync, ordinal).some(({ isTerminating }) => isTerminating)) return undefined;
  if (model.named(types.Pod, namespace, `${set.name}-${ordinal}`)) return undefined;
  // `newVersionedStatefulSetPod`. Without `rollingUpdate`, which has no default if `type` is set, the pods that aren't updated act as the partition.
  const hasPartition = set.raw.spec?.updateStrategy?.rollingUpdate || spec.updateStrategy !== 'RollingUpdate';
  const partition =
    hasPartition || rollout.current === rollout.update
      ? spec.partition
      : replicas.filter((pod) => pod && !pod.isTerminating && revisionOf(pod) === rollout.current).length;
  const pod = rollout.createPod(ordinal, offset < partition ? rollout.current : rollout.update);
  updateClaimOwners(sync, pod, false);
  return pod;
}

/** Applies the retention policy (`updateClaimOwnerRefForSetAndPod`). The policy doesn't apply to a claim that has another controller. */
function updateClaimOwners({ rollout, spec }: Sync, pod: PodItem, isCondemned: boolean): void {
  const { model, set } = rollout;
  let owner: Item | undefined = spec.whenDeleted === 'Delete' ? set : undefined;
  if (isCondemned && spec.whenScaled === 'Delete') owner = pod;
  for (const { name } of spec.claimTemplates) {
    const claim = model.named(types.Claim, set.namespace, claimName(name, set.name, ordinalOf(rollout, pod)));
    if (!claim) continue;
    const others = claim.owners.filter(({ uid }) => uid !== set.uid && uid !== pod.uid);
    const own = owner && !others.some(({ controller }) => controller) ? [owner] : [];
    model.setOwners(claim, [...others, ...own.map(({ uid, kind }) => ({ uid, kind, controller: true }))]);
  }
}

/** Deletes the pods outside the range, the highest ordinal first. Returns whether the controller continues. */
function processCondemned(sync: Sync, condemned: readonly PodItem[]): boolean {
  const { model } = sync.rollout;
  for (const pod of condemned) updateClaimOwners(sync, pod, true);
  const [first] = condemned;
  if (!sync.isOrdered || !first) {
    for (const pod of condemned) model.delete(pod, 'controller');
    return true;
  }
  if (first.isReady || first === condemned.findLast((pod) => !isAvailable(pod)))
    model.delete(first, 'controller');
  return false;
}

/** Deletes outdated pods at or above the partition, the highest ordinal first. */
function updatePods({ rollout, spec, replicas, isOrdered }: Sync): void {
  const { model, update } = rollout;
  const candidates = replicas.slice(spec.partition).reverse();
  const isOutdated = (pod: PodItem | undefined): pod is PodItem =>
    pod !== undefined && !pod.isTerminating && revisionOf(pod) !== update;
  // The field has a value only with the feature gate MaxUnavailableStatefulSet, which 1.37 turns on.
  const isFixed = model.state.minorVersion >= 37;
  const most =
    spec.maxUnavailable ?? (isFixed && !rollout.set.raw.spec?.updateStrategy?.rollingUpdate ? 1 : undefined);
  if (most === undefined) {
    // Without the gate, unavailable pods with lower ordinals don't count.
    const next = candidates.find((pod) => isOutdated(pod) || !isAvailable(pod));
    if (isOutdated(next)) model.delete(next, 'controller');
    return;
  }
  const unavailable = replicas.filter((pod) => !isAvailable(pod)).length;
  const budget = Math.max(1, scaled(most, spec.replicas, Math.floor)) - unavailable;
  // Before 1.37, outdated pods that aren't ready use up the budget and stay (kubernetes/kubernetes#137409).
  const broken = isFixed && !isOrdered ? candidates.filter(isOutdated).filter((pod) => !pod.isReady) : [];
  for (const pod of broken) model.delete(pod, 'controller');
  for (const pod of candidates.filter(isOutdated).slice(0, Math.max(0, budget)))
    model.delete(pod, 'controller');
}
