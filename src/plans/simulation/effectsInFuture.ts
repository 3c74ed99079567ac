import { memo } from '../../base/memo.ts';
import { lookUpCause } from '../../state/causes/cause.ts';
import type { Effect } from '../model/consequences.ts';
import type { Change } from '../model/diff.ts';
import { isPod, type PodItem, refOf, type SimulatedObject } from '../model/item.ts';
import type { ObjectChange } from '../model/model.ts';
import { revisionOf } from '../model/sets.ts';
import { type BlockedPod, blockedPods } from './blockedPods.ts';
import { holdsData } from './dataAtStake.ts';
import type { Future } from './future.ts';
import { templateChanges } from './revisions.ts';
import type { Rollout } from './rollout.ts';

/** Compares the end of a simulation with its beginning. Objects that exist only in between have no effect. */
export function effectsIn({ model, rollouts }: Pick<Future, 'model' | 'rollouts'>): readonly Effect[] {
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
    return [{ ...base, ...underWay, action: 'recreate', revision: next.revision, changes }];
  });
}

export function obstacleOf(pod: BlockedPod | undefined): Pick<Effect, 'obstacle'> {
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

function delayOf({ isDeleted, isGone }: ObjectChange): Pick<Effect, 'isDelayed'> {
  return isDeleted && !isGone ? { isDelayed: true } : {};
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
