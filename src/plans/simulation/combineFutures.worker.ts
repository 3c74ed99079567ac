import { type Condition, deletedUids, type Effect } from '../model/consequences.ts';
import { nameKey } from '../model/item.ts';
import { deletesClaimOrData } from './dataAtStake.ts';
import { effectsIn, obstacleOf } from './effectsInFuture.ts';
import type { Future, Outcome } from './future.ts';
import { simulateWithoutChange } from './simulate.worker.ts';

/**
 * Returns the effects of the expected future, and as delayed ones those that only the healed future has. Of
 * those that an obstacle delays, it includes only lost claims and data.
 *
 * For example, the update of db is stuck at db-2, which crashes, and the user deletes that pod:
 *
 * | Pod  | Expected future     | Healed future | Result                                             |
 * | ---- | ------------------- | ------------- | -------------------------------------------------- |
 * | db-2 | its successor fails | re-created    | the fact: deleted, with the crash as its obstacle  |
 * | db-1 | untouched           | re-created    | re-created, delayed, with the condition `rollout`  |
 *
 * The condition is `rollout`, because db-1 would also be updated without the deletion.
 */
export function combineEffects({ expected, healed }: Outcome): readonly Effect[] {
  const facts = effectsIn(expected);
  if (expected === healed) return facts;
  const { atObstacles } = healed;
  const finalEffects = effectsIn(healed);
  const healedEffects = new Map(
    (atObstacles?.effects ?? finalEffects).map((effect) => [keyOf(effect), effect]),
  );
  const conditionOf = conditionFinder(healed);
  const delayed = (effect: Effect): Effect => ({
    ...effect,
    isDelayed: true,
    condition: conditionOf(effect),
  });
  const stated = new Set(facts.map(keyOf));
  const effects = [
    ...facts.map((fact) => withSuccessor(fact, healedEffects.get(keyOf(fact)) ?? fact, delayed)),
    ...[...healedEffects.values()]
      .filter((effect) => !stated.has(keyOf(effect)))
      .map(asRecreation)
      .map(delayed),
  ];
  const [blocked] = atObstacles?.blocked.flatMap(({ pods }) => [...pods.values()]) ?? [];
  const deleted = deletedUids(effects);
  const losses = finalEffects.filter((effect) => deletesClaimOrData(effect) && !deleted.has(effect.uid));
  return [...effects, ...losses.map((effect) => ({ ...delayed(effect), ...obstacleOf(blocked) }))];
}

/** Adds what only the healed future knows about a deleted pod: its successor. */
function withSuccessor(fact: Effect, end: Effect, delayed: (effect: Effect) => Effect): Effect {
  const { revision, changes, obstacle = fact.obstacle } = end;
  if (fact.obstacle?.code === 'waiting') return { ...fact, revision, changes, obstacle };
  // The successor is rejected now, but may fit when a pod that can't end yet has left its quota.
  if (fact.obstacle && fact.revision === undefined && end.action === 'recreate') return { ...fact, revision };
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
function conditionFinder(healed: Future): (effect: Effect) => Condition | undefined {
  const { steps, model, atObstacles } = healed;
  const isBroken = [...model.waitReasons.values()].some(({ type }) => type !== 'finalizer');
  if (!isBroken) return () => atObstacles && 'change';
  const named = new Set(steps.flatMap(({ object }) => object.uid ?? []));
  const anyway = new Map(
    effectsIn(simulateWithoutChange(healed)).map((effect) => [keyOf(effect), effect.action]),
  );
  return (effect) => {
    const action = named.has(keyOf(effect)) ? undefined : anyway.get(keyOf(effect));
    // A scale-down deletes for good a pod that a rollout would only replace.
    return action === undefined || (action !== 'delete' && effect.action === 'delete') ? 'change' : 'rollout';
  };
}
