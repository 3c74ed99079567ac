import { isSameJson } from '../../base/json.ts';
import type { DrainBlocker } from '../../plans/dialog/drainRiskTypes.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import { blockingBudgets, isCovered } from '../../plans/model/budgets.ts';
import { controllerOf, type PodItem, refOf, types } from '../../plans/model/item.ts';
import type { Model } from '../../plans/model/model.ts';
import { isAvailable } from '../../plans/model/sets.ts';
import type { Drain } from '../../plans/plan.ts';
import { computeAvailability } from '../../plans/simulation/availability.ts';
import { blockedPods } from '../../plans/simulation/blockedPods.ts';
import type { Future } from '../../plans/simulation/future.ts';
import type { EvictPodStep } from '../../plans/steps/evictPod.worker.ts';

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

export function summarizeDrain(
  expected: Future,
  waitingAlready: readonly PodItem[],
): Pick<Drain, 'held' | 'waiting' | 'sets'> {
  const { model, rollouts } = expected;
  const held = remainingPods(expected).filter(({ pod }) => !model.changeOf(pod).isDeleted);
  const waiting = rollouts.flatMap((rollout) =>
    [...blockedPods(rollout).values()]
      .filter(({ awaitsUncordon }) => awaitsUncordon)
      .map(({ name }) => ({ ...types.Pod, namespace: rollout.set.namespace, name })),
  );
  const replicas = new Map(rollouts.map(({ set }) => [set.uid, set.raw.spec?.replicas ?? 1]));
  const sets = computeAvailability(expected)
    .filter(({ set, now, fewest }) => set.kind === 'StatefulSet' && fewest < now)
    .map((entry) => ({ ...entry, replicas: replicas.get(entry.set.uid ?? '') ?? 1 }));
  return {
    held: held.map(({ pod }) => refOf(pod)),
    waiting: [...waiting, ...waitingAlready].map(refOf),
    sets,
  };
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
  const returning = model.newPods
    .filter(
      (pod) =>
        (pod.node ?? model.assumedNodes.get(pod)) === model.drainedNode &&
        controllerOf(pod)?.kind === 'StatefulSet',
    )
    .map((pod) => ({ pod, blocker: { type: 'return' } as const }));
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
  const unready = model.pods.filter((one) => isCovered(one, budget) && !isAvailable(one) && !one.hasEnded);
  const tied = unready.filter((one) => model.obstacles.get(one)?.awaitsUncordon);
  const awaited = (tied.length > 0 ? tied : unready).map(({ name }) => name);
  return { type: 'budget', budget: budget.name, awaited, isDeadlock: tied.length > 0 };
}
