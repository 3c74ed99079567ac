import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { selects } from '../../state/needs/placement.ts';
import { controllerOf, hasType, isPod, type PodItem, type SimulatedObject, types } from './item.ts';
import type { ClusterState, Model } from './model.ts';
import { controllingSet, isAvailable, resolvePercentage } from './sets.ts';

// Follows pkg/controller/disruption, and pkg/registry/core/pod/storage/eviction.go.

export type Budget = SimulatedObject<Json<V1PodDisruptionBudget>>;

export function isCovered(pod: SimulatedObject, { namespace, raw }: Budget): boolean {
  return pod.namespace === namespace && selects(raw.spec?.selector, pod);
}

export function budgetsOf({ items }: Pick<ClusterState, 'items'>, pod: PodItem): readonly Budget[] {
  return [...items.values()].filter((item) => hasType(item, types.Budget) && isCovered(pod, item));
}

/** Returns how many of the `expected` pods have to stay ready. */
export function requiredPods({ raw }: Budget, expected: number): number {
  const { minAvailable = 0, maxUnavailable } = raw.spec ?? {};
  return maxUnavailable === undefined
    ? resolvePercentage(minAvailable, expected)
    : Math.max(0, expected - resolvePercentage(maxUnavailable, expected));
}

/** Returns the budgets that forbid the eviction of a pod now. The server evicts no pod that has several. */
export function blockingBudgets(model: Model, pod: PodItem): readonly Budget[] {
  if (pod.hasEnded || pod.isTerminating || (!pod.isReady && pod.unsettled?.status?.phase === 'Pending'))
    return [];
  const budgets = budgetsOf(model, pod);
  const [budget] = budgets;
  if (!budget || budgets.length > 1) return budgets;
  const { healthy, required, allowed } = standingOf(model, budget);
  const allowsUnready =
    budget.raw.spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow' || (required > 0 && healthy >= required);
  return allowed > 0 || (!pod.isReady && allowsUnready) ? [] : budgets;
}

/** Returns why the controller can't count the pods of a budget, which then allows no eviction. */
export function syncFailure({ raw }: Budget): string | undefined {
  return raw.status?.conditions?.find(({ reason }) => reason === 'SyncFailed')?.message;
}

interface Standing {
  readonly healthy: number;
  readonly required: number;
  /** The number of ready pods that may be evicted. */
  readonly allowed: number;
}

function standingOf(model: Model, budget: Budget): Standing {
  const { spec = {}, status = {} } = budget.raw;
  const initialPods = [...model.state.items.values()].filter(isPod).filter((pod) => isCovered(pod, budget));
  const healthy = model.pods.filter((pod) => isCovered(pod, budget) && isAvailable(pod)).length;
  // A Job has no scale, so the controller can count again once the finished pods of Jobs are gone.
  const isDone = (pod: PodItem): boolean =>
    controllerOf(pod)?.kind === 'Job' && pod.hasEnded && !model.find(pod);
  const counted = initialPods.filter((pod) => !isDone(pod));
  const isRepaired =
    counted.length < initialPods.length && !counted.some((pod) => controllerOf(pod)?.kind === 'Job');
  if (syncFailure(budget) !== undefined && !isRepaired) return { healthy, required: Infinity, allowed: 0 };
  const sets = [...new Set(counted.map((pod) => controllingSet(model.items, pod)))];
  if (sets.every((set) => set?.kind === 'StatefulSet')) {
    const replicas = sets.reduce((sum, set) => sum + (set?.raw.spec?.replicas ?? 1), 0);
    const required = requiredPods(budget, replicas);
    // A budget with neither field expects no pods, and allows nothing.
    const hasLimit = (spec.minAvailable ?? spec.maxUnavailable) !== undefined;
    return { healthy, required, allowed: hasLimit ? healthy - required : 0 };
  }
  // Other controllers aren't simulated. Each is assumed to replace its evicted pods, if a node takes them.
  const replaced = model
    .marked('successor')
    .filter(isPod)
    .filter((pod) => isCovered(pod, budget));
  const change =
    healthy +
    replaced.filter(
      (pod) => (model.wasServing(pod) || model.retried.has(pod)) && !model.stranded.has(pod.uid),
    ).length -
    initialPods.filter(isAvailable).length;
  const { currentHealthy = 0, desiredHealthy = 0, disruptionsAllowed = 0 } = status;
  const allowed = disruptionsAllowed || Math.min(0, currentHealthy - desiredHealthy);
  return { healthy: currentHealthy + change, required: desiredHealthy, allowed: allowed + change };
}
