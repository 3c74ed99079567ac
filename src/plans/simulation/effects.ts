import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { memo } from '../../base/memo.ts';
import type { Json } from '../../kube/api/types.ts';
import { lookUpCause } from '../../state/causes/cause.ts';
import { type Availability, deletedUids, type Effect } from '../model/consequences.ts';
import type { Change } from '../model/diff.ts';
import type { PodItem, SimulatedObject } from '../model/item.ts';
import { groupOf, hasType, isClaim, isOwnedBy, isPod, refOf, types } from '../model/item.ts';
import type { ClusterState, Model, ObjectChange, Unchecked } from '../model/model.ts';
import { isUnchecked, reclaimPolicyOf, volumeOf } from '../model/model.ts';
import { revisionOf } from '../model/sets.ts';
import { type BlockedPod, blockedPods } from './blockedPods.ts';
import { templateChanges } from './revisions.ts';
import type { Rollout } from './rollout.ts';
import type { Outcome } from './simulate.worker.ts';
import { isTooLarge } from './statefulSetController.ts';

/** Returns the effects. Of those that an obstacle delays, it includes only lost claims and data. */
export function computeEffects(outcome: Outcome): readonly Effect[] {
  const effects = differences(outcome);
  if (!outcome.unblocked) return effects;
  const [blocked] = outcome.rollouts.flatMap((rollout) => [...blockedPods(rollout).values()]);
  const deleted = deletedUids(effects);
  const later = differences(outcome.unblocked)
    .filter((effect) => deletesClaimOrData(effect) && !deleted.has(effect.uid))
    .map((effect): Effect => ({ ...effect, isDelayed: true, ...obstacleOf(blocked) }));
  return [...effects, ...later];
}

export function deletesClaimOrData(effect: Effect): boolean {
  return effect.action === 'delete' && (effect.losesData || isClaim(effect));
}

/** Compares the end of a simulation with its beginning. Objects that exist only in between have no effect. */
function differences({ model, rollouts }: Outcome): readonly Effect[] {
  const isLasting = (item: SimulatedObject): boolean =>
    !(model.changeOf(item).isCreated && model.changeOf(item).isDeleted);
  const newPods = new Map(model.newPods.filter(isLasting).map((pod) => [model.changeOf(pod).member, pod]));
  const rolloutOf = new Map(
    rollouts.flatMap((rollout) => rollout.initialPods.map((pod) => [pod, rollout] as const)),
  );
  const blocked = new Map(rollouts.flatMap((rollout) => [...blockedPods(rollout)]));
  const memberOf = (item: SimulatedObject): string =>
    (isPod(item) && rolloutOf.get(item)?.memberOf(item)) || '';
  const successorOf = (item: SimulatedObject): SimulatedObject | undefined =>
    model.changeOf(item).successor ?? newPods.get(memberOf(item));
  const successors = new Set(model.deleted().map(successorOf));
  const ages = new Map(rollouts.flatMap(podAges));
  const known = new Map<string, readonly Change[]>();
  return [...model.changed.keys()].filter(isLasting).flatMap((item): readonly Effect[] => {
    const change = model.changeOf(item);
    const base = { ...refOf(item), losesData: false, ...nodeOf(item), ...ages.get(item), ...delayOf(change) };
    if (change.isCreated) {
      if (successors.has(item)) return [];
      const obstacle = obstacleOf(blocked.get(change.member ?? ''));
      return [{ ...base, uid: undefined, action: 'create', revision: change.revision, ...obstacle }];
    }
    if (!change.isDeleted) {
      const { successor, changes = [] } = change;
      if (successor) return [{ ...base, action: 'recreate', changes }];
      return changes.length > 0 ? [{ ...base, action: 'update', changes }] : [];
    }
    const successor = successorOf(item);
    const blockedPod = blocked.get(memberOf(item));
    const deletion: Effect = { ...base, action: 'delete', cause: change.cause, ...obstacleOf(blockedPod) };
    if (!successor) return [{ ...deletion, losesData: holdsData(model, item) }];
    const next = model.changeOf(successor);
    const changes = revisionChanges(rolloutOf.get(item as PodItem), item, successor, known);
    if (blockedPod) return [{ ...deletion, revision: next.revision, changes }];
    const underWay = change.cause === 'terminating' && { cause: change.cause };
    return [{ ...base, ...delayOf(next), ...underWay, action: 'recreate', revision: next.revision, changes }];
  });
}

function obstacleOf(pod: BlockedPod | undefined): Pick<Effect, 'obstacle'> {
  if (!pod) return {};
  const { code, summary } = lookUpCause(pod.reason);
  return { obstacle: { code, summary } };
}

function nodeOf(item: SimulatedObject): Pick<Effect, 'node'> {
  return isPod(item) && item.owners.some(({ kind }) => kind === 'DaemonSet') ? { node: item.node } : {};
}

/** Tells apart the old and the new pod of each node in an update with maxSurge. */
function podAges({
  model,
  set,
  initialPods,
  initial,
}: Rollout): readonly [SimulatedObject, Pick<Effect, 'age'>][] {
  if (set.kind !== 'DaemonSet') return [];
  const isNew = (pod: PodItem): boolean => revisionOf(pod) === initial;
  const running = initialPods.filter((pod) => !model.original(pod)?.isTerminating);
  return [...Map.groupBy(running, ({ node }) => node).values()]
    .filter((pods) => pods.some(isNew) && !pods.every(isNew))
    .flat()
    .map((pod) => [pod, { age: isNew(pod) ? 'new' : 'old' }]);
}

function delayOf({ isDelayed, isDeleted, isGone }: ObjectChange): Pick<Effect, 'isDelayed'> {
  return isDelayed || (isDeleted && !isGone) ? { isDelayed: true } : {};
}

function revisionChanges(
  rollout: Rollout | undefined,
  pod: SimulatedObject,
  successor: SimulatedObject,
  known: Map<string, readonly Change[]>,
): readonly Change[] {
  const [from, to] = [revisionOf(pod), revisionOf(successor)];
  if (!rollout || from === to) return [];
  return memo(known, `${rollout.set.uid} ${from} ${to}`, () => {
    const [old, next] = [rollout.templateOf(from), rollout.templateOf(to)];
    if (old && next) return templateChanges(old, next);
    return [{ type: 'value', path: ['spec', 'template'], before: old ?? {}, after: next ?? {} }];
  });
}

export function isSnapshot(item: Pick<SimulatedObject, 'apiVersion' | 'kind'>): boolean {
  return groupOf(item) === 'snapshot.storage.k8s.io' && /^VolumeSnapshot(Content)?$/.test(item.kind);
}

/** Returns whether deleting a cluster-scoped object can delete data that couldn't be read. */
export function hasUnknownContents(state: ClusterState, item: SimulatedObject): boolean {
  if (item.namespace !== undefined || hasType(item, types.Volume)) return false;
  // The pods of a deleted node are deleted, too (pkg/controller/podgc).
  if (hasType(item, types.Node)) return true;
  if (hasType(item, types.Namespace)) return isUnchecked(state, types.Claim, item.name);
  const isInstance = ({ resource }: Unchecked): boolean =>
    hasType(item, types.Definition) &&
    (item.name.startsWith(`${resource}.`) || item.name.endsWith(`.${resource.split('/')[0]}`));
  // It may own namespaces or claims.
  return (
    isUnchecked(state, types.Namespace) || isUnchecked(state, types.Claim) || state.unchecked.some(isInstance)
  );
}

/** Returns whether a claim's volume is known to be gone. Lost can also mean that it has another claim. */
export function hasLostVolume(state: ClusterState, claim: SimulatedObject | undefined): boolean {
  const name = volumeOf(claim);
  return (
    (claim?.raw as Json<V1PersistentVolumeClaim> | undefined)?.status?.phase === 'Lost' &&
    !isUnchecked(state, types.Volume) &&
    ![...state.items.values()].some((item) => item.name === name && hasType(item, types.Volume))
  );
}

/** Returns whether deleting an object loses data. An unread volume is assumed to go with its claim. */
function holdsData(model: Model, item: SimulatedObject): boolean {
  if (hasType(item, types.Volume)) return reclaimPolicyOf(item) !== 'Retain';
  if (!isClaim(item)) return isSnapshot(item) || model.changeOf(item).cause === 'definition';
  if (hasLostVolume(model.state, item)) return false;
  return volumeOf(item) !== undefined && reclaimPolicyOf(model.boundVolume(item)) !== 'Retain';
}

/** Counts the selected pods that are ready for clients: now, and at the worst moment of the change. */
export function readyPods(model: Model, isSelected: (pod: PodItem) => boolean): Omit<Availability, 'set'> {
  const all = [...model.state.items.values()].filter(isPod);
  const now = all.filter((pod) => model.wasServing(pod) && isSelected(pod)).length;
  let [count, fewest] = [now, now];
  for (const { pod, change } of model.timeline)
    if (isSelected(pod)) fewest = Math.min(fewest, (count += change));
  return { now, fewest };
}

/** Returns the availability of the sets that stay, if it is known. */
export function computeAvailability({ model, rollouts }: Outcome): readonly Availability[] {
  return rollouts
    .filter(({ set }) => !set.isTerminating && !model.changeOf(set).isCreated)
    .filter((rollout) => !isTooLarge(rollout))
    .map(({ set }) => ({ set: refOf(set), ...readyPods(model, (pod) => isOwnedBy(pod, set)) }));
}

/** Returns the claims of deleted pods that stay. */
export function keptClaims({ model }: Outcome): readonly SimulatedObject[] {
  const pods = model.marked('isDeleted').filter(isPod);
  const claims = new Set(pods.flatMap((pod) => model.claimsOf(pod)));
  return [...claims].filter((claim) => !claim.isTerminating && model.original(claim));
}
