import type { Availability } from '../model/consequences.ts';
import { isOwnedBy, isPod, type PodItem, refOf } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { Future } from './future.ts';
import { isTooLarge } from './statefulSetController.ts';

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
