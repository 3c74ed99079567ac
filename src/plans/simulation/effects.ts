import { type Availability, type Condition, deletedUids, type Effect } from '../model/consequences.ts';
import type { PodItem, SimulatedObject } from '../model/item.ts';
import { hasType, isClaim, isOwnedBy, isPod, nameKey, refOf, types } from '../model/item.ts';
import type { ClusterState, Model, Unchecked } from '../model/model.ts';
import { isUnchecked } from '../model/model.ts';
import { differences, type Future, obstacleOf } from './differences.ts';
import type { Outcome } from './simulate.worker.ts';
import { isTooLarge } from './statefulSetController.ts';

/**
 * Returns the effects of the expected future, and as delayed ones those that only the healed future has. Of
 * those that an obstacle delays, it includes only lost claims and data.
 */
export function computeEffects(outcome: Outcome): readonly Effect[] {
  const { expected, atObstacles } = outcome;
  const facts = differences(expected);
  if (expected.model === outcome.model) return facts;
  const all = differences(outcome);
  const healed = new Map((atObstacles?.effects ?? all).map((effect) => [keyOf(effect), effect]));
  const conditionOf = conditions(outcome);
  const delayed = (effect: Effect): Effect => ({
    ...effect,
    isDelayed: true,
    condition: conditionOf(effect),
  });
  const stated = new Set(facts.map(keyOf));
  const effects = [
    ...facts.map((fact) => completed(fact, healed.get(keyOf(fact)) ?? fact, delayed)),
    ...[...healed.values()]
      .filter((effect) => !stated.has(keyOf(effect)))
      .map(asRecreation)
      .map(delayed),
  ];
  const [blocked] = atObstacles?.blocked.flatMap(({ pods }) => [...pods.values()]) ?? [];
  const deleted = deletedUids(effects);
  const losses = all.filter((effect) => deletesClaimOrData(effect) && !deleted.has(effect.uid));
  return [...effects, ...losses.map((effect) => ({ ...delayed(effect), ...obstacleOf(blocked) }))];
}

/** Adds what only the healed future knows about a deleted pod: its successor. */
function completed(fact: Effect, end: Effect, delayed: (effect: Effect) => Effect): Effect {
  const { revision, changes, obstacle = fact.obstacle } = end;
  if (fact.obstacle?.code === 'waiting') return { ...fact, revision, changes, obstacle };
  // The pod can't terminate yet, or its node has failed.
  const isUnfinished = fact.action === 'delete' && !fact.obstacle && (end.action !== 'delete' || obstacle);
  return isUnfinished ? delayed(end) : fact;
}

function keyOf(effect: Effect): string {
  return effect.uid ?? `${nameKey(effect)} ${effect.node}`;
}

/** In the healed future, an obstacle is only one more condition for a successor that exists. */
function asRecreation(effect: Effect): Effect {
  return effect.action === 'delete' && effect.revision !== undefined
    ? { ...effect, action: 'recreate' }
    : effect;
}

/** Returns a function that tells on what a delayed effect depends. A finalizer only takes its time. */
function conditions({
  steps,
  model,
  atObstacles,
  withoutChange,
}: Outcome): (effect: Effect) => Condition | undefined {
  const isBroken = [...model.waitReasons.values()].some(({ type }) => type !== 'finalizer');
  if (!isBroken) return () => atObstacles && 'change';
  const named = new Set(steps.flatMap(({ object }) => object.uid ?? []));
  const anyway = new Map(differences(withoutChange()).map((effect) => [keyOf(effect), effect.action]));
  return (effect) => {
    const action = named.has(keyOf(effect)) ? undefined : anyway.get(keyOf(effect));
    // A scale-down deletes for good a pod that a rollout would only replace.
    return action === undefined || (action !== 'delete' && effect.action === 'delete') ? 'change' : 'rollout';
  };
}

export function deletesClaimOrData(effect: Effect): boolean {
  return effect.action === 'delete' && (effect.losesData || isClaim(effect));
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
export function computeAvailability({ model, rollouts }: Future): readonly Availability[] {
  return rollouts
    .filter(({ set }) => !set.isTerminating && !model.changeOf(set).isCreated)
    .filter((rollout) => !isTooLarge(rollout))
    .map(({ set }) => ({ set: refOf(set), ...readyPods(model, (pod) => isOwnedBy(pod, set)) }));
}

/** Returns the claims that stay, of the pods that the change deletes. */
export function keptClaims({ model }: Future, effects: readonly Effect[]): readonly SimulatedObject[] {
  const uids = new Set(effects.filter(({ condition }) => condition !== 'rollout').map(({ uid }) => uid));
  const pods = model
    .deleted()
    .filter(isPod)
    .filter(({ uid }) => uids.has(uid));
  const claims = new Set(pods.flatMap((pod) => model.claimsOf(pod)));
  return [...claims].filter((claim) => !claim.isTerminating && model.original(claim));
}
