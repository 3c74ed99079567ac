import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../base/json.ts';
import { compareNames } from '../../domain/names.ts';
import type { DrainBlocker } from '../../plans/dialog/drainRiskTypes.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import type { Draft } from '../../plans/draft.worker.ts';
import { blockingBudgets, isCovered, syncFailure } from '../../plans/model/budgets.ts';
import type { Obstacle } from '../../plans/model/checks.ts';
import {
  controllerOf,
  hasCustomGroup,
  isOwnedBy,
  isPod,
  nameKey,
  type PodItem,
  refOf,
  type SetItem,
  types,
} from '../../plans/model/item.ts';
import type { Model } from '../../plans/model/model.ts';
import type { ObjectRef } from '../../plans/model/refs.ts';
import { isAvailable } from '../../plans/model/sets.ts';
import type { Drain } from '../../plans/plan.ts';
import { readyPods } from '../../plans/simulation/availability.ts';
import { blockedPods } from '../../plans/simulation/blockedPods.ts';
import type { Future } from '../../plans/simulation/future.ts';
import type { EvictPodStep } from '../../plans/steps/evictPod.worker.ts';
import { hasLocalVolume } from '../../state/needs/usableNodes.ts';

// Reads from the expected future how a drain ends.

interface RemainingPod {
  readonly step: EvictPodStep;
  readonly pod: PodItem;
}

/** Returns the pods that are still on the node in the end, in the order of their steps. */
function remainingPods({ steps, model }: Future): readonly RemainingPod[] {
  return steps.flatMap((step) => {
    const pod = model.find(step.object) as PodItem | undefined;
    return step.type === 'evictPod' && pod ? { step, pod } : [];
  });
}

/**
 * `steps` have their minimums. `waitingAlready` are the pods that an earlier drain has left without a node.
 */
export function summarizeDrain(
  expected: Future,
  steps: readonly EvictPodStep[],
  waitingAlready: readonly PodItem[],
): Omit<Drain, 'node' | 'isCordoned' | 'doubt' | 'otherCordons'> {
  const { model, rollouts } = expected;
  const held = remainingPods(expected).filter(({ pod }) => !model.changeOf(pod).isDeleted);
  const members = rollouts.flatMap((rollout) =>
    [...blockedPods(rollout).values()].map((pod) => ({
      ...pod,
      ...types.Pod,
      namespace: rollout.set.namespace,
    })),
  );
  const blocked = [...members, ...strandedPods(model)].filter(({ awaitsUncordon }) => awaitsUncordon);
  const evicted = new Set(steps.map(({ object }) => nameKey(object)));
  const lastEviction = model.timeline.findLastIndex(
    ({ pod, change }) => change < 0 && evicted.has(nameKey(pod)),
  );
  const starting = model.timeline.filter(
    ({ pod, change }, at) => change > 0 && at < lastEviction && !evicted.has(nameKey(pod)),
  );
  const waiting = [...blocked.filter(({ lacksRoom }) => !lacksRoom), ...waitingAlready].map(refOf);
  return {
    held: held.map(({ pod }) => refOf(pod)),
    waiting,
    pinned: waiting.filter((pod) => isPinned(model, pod)),
    crowdedOut: blocked.filter(({ lacksRoom }) => lacksRoom).map(refOf),
    starting: starting.map(({ pod }) => refOf(pod)),
    sets: minimumsOf(model, steps),
  };
}

/** Replace Volume exists only for the pods of StatefulSets. */
export function isPinned(model: Model, { namespace, name }: ObjectRef): boolean {
  const pod = model.named(types.Pod, namespace, name) as PodItem | undefined;
  if (!pod || controllerOf(pod)?.kind !== 'StatefulSet') return false;
  return hasLocalVolume(model.claimsOf(pod).map((claim) => ({ terms: model.volumeTermsOf(claim) })));
}

function strandedPods(model: Model): readonly (ObjectRef & Obstacle)[] {
  return [...model.stranded].map(([uid, obstacle]) => ({
    ...refOf(model.state.items.get(uid) as PodItem),
    ...obstacle,
  }));
}

function minimumsOf(model: Model, steps: readonly EvictPodStep[]): Drain['sets'] {
  const ofReadyPods = steps.filter(({ object }) => model.wasServing(object as PodItem));
  const notServing = [...model.state.items.values()]
    .filter(isPod)
    .filter((pod) => !model.wasServing(pod))
    .sort((a, b) => compareNames(a.name, b.name));
  return [...Map.groupBy(ofReadyPods, ({ set }) => set?.uid)].flatMap(([uid, own]) => {
    const set = model.state.items.get(uid ?? '') as SetItem | undefined;
    if (!set) return [];
    const counts = own.flatMap(({ minimums }) => minimums.find((one) => one.set.uid === uid)?.ready ?? []);
    const { now } = readyPods(model, (pod) => isOwnedBy(pod, set));
    const unready = notServing.filter((pod) => isOwnedBy(pod, set)).map(refOf);
    return {
      set: refOf(set),
      now,
      fewest: Math.min(...counts),
      replicas: set.raw.spec?.replicas ?? 1,
      unready,
    };
  });
}

/** A lower minimum needs a new confirmation. The loss of one member is what any drain costs. */
export function minimumTerms({ sets }: Pick<Drain, 'sets'>): Draft['terms'] {
  return sets
    .filter(({ fewest, replicas }) => fewest < replicas - 1)
    .map(({ set, fewest, replicas }) => {
      const [key = '', ...covers] = Array.from(
        { length: replicas - fewest },
        (_, more) => `minimum ${set.uid} ${fewest + more}`,
      );
      return {
        key,
        covers,
        news: l10n.t('Only {0} of {1} pods of {2} stay ready.', fewest, replicas, set.name),
      };
    });
}

/** The engine has these risks only for the pods of sets. */
export function strandedRisks({ model }: Future): readonly Risk[] {
  return strandedPods(model).map(({ name, namespace, reason, awaitsUncordon, lacksRoom }) => ({
    code: 'obstacle',
    reason,
    lacksNode: true,
    awaitsUncordon,
    lacksRoom,
    set: name,
    namespace,
    daemonSet: undefined,
    positions: [name],
    isLost: true,
  }));
}

/** Returns a risk for each thing that keeps pods on the node. A group's first pod holds up the others. */
export function blockerRisks(expected: Future): readonly Risk[] {
  const { model } = expected;
  const groups = [...Map.groupBy(remainingPods(expected), ({ step }) => step.group).values()];
  const held = groups.flatMap((group) => {
    const all = group.map((one) => ({ pod: one.pod, blocker: findBlocker(model, one) }));
    return all.filter(
      ({ pod, blocker }) =>
        isSameJson(blocker, all[0]?.blocker) && (blocker.type !== 'termination' || pod.isTerminating),
    );
  });
  const pinned = model.newPods.filter((pod) => controllerOf(pod)?.kind === 'StatefulSet');
  const returning = [...model.assumedNodes, ...pinned.map((pod) => [pod, pod.node ?? ''] as const)]
    .filter(([, node]) => model.cordoned.has(node))
    .map(([pod]) => ({ pod, blocker: { type: 'return' } as const }));
  const byBlocker = Map.groupBy([...held, ...returning], ({ blocker, pod }) =>
    JSON.stringify([blocker, pod.namespace]),
  );
  return [...byBlocker.values()].flatMap((same) =>
    same[0] ? { code: 'drain-blocked', ...same[0].blocker, objects: same.map(({ pod }) => pod) } : [],
  );
}

function findBlocker(model: Model, { step, pod }: RemainingPod): DrainBlocker {
  if (step.rejection !== undefined) return { type: 'rejection', problem: step.rejection };
  const budgets = blockingBudgets(model, pod);
  const [budget] = budgets;
  if (budgets.length > 1) return { type: 'budgets', budgets: budgets.map(({ name }) => name) };
  if (!budget) return { type: 'termination', isNodeDown: model.isStuck(pod) };
  const covered = model.pods.filter((one) => isCovered(one, budget));
  const problem = syncFailure(budget);
  if (problem !== undefined) {
    const owners = covered.flatMap((one) => controllerOf(one) ?? []).filter(({ kind }) => kind === 'Job');
    return {
      type: 'syncFailed',
      budget: budget.name,
      problem,
      jobs: [...new Set(owners.map(({ name = '' }) => name))],
    };
  }
  const unready = covered.filter((one) => !isAvailable(one) && !one.hasEnded);
  const gone = [...model.stranded.keys()].map((uid) => model.state.items.get(uid) as PodItem);
  const obstacleOf = (one: PodItem) => model.obstacles.get(one) ?? model.stranded.get(one.uid);
  const tied = [...unready, ...gone.filter((one) => isCovered(one, budget))].filter(
    (one) => obstacleOf(one)?.awaitsUncordon,
  );
  const awaited = (tied.length > 0 ? tied : unready).map(({ name }) => name);
  const isLocal = (one: PodItem): boolean => model.claimsOf(one).some((claim) => model.volumeTermsOf(claim));
  const hasOperator = [budget, pod].some(({ owners }) =>
    owners.some(({ apiVersion = '' }) => hasCustomGroup({ apiVersion })),
  );
  const mayGetNode = tied.length > 0 && !tied.some(isLocal);
  const mayRelax = awaited.length === 0 && hasOperator ? 'operator' : undefined;
  const unless = mayGetNode ? 'node' : mayRelax;
  const isUnhealthy = !pod.isReady && !model.hasFailed(pod.node);
  return { type: 'budget', budget: budget.name, awaited, isDeadlock: tied.length > 0, unless, isUnhealthy };
}
