import { compareNames } from '../../domain/names.ts';
import { detectRole } from '../../domain/podLabels.ts';
import { budgetsOf } from '../../plans/model/budgets.ts';
import type { Obstacle } from '../../plans/model/checks.ts';
import { isOwnedBy, type PodItem, type SetItem, stepObject } from '../../plans/model/item.ts';
import type { Model } from '../../plans/model/model.ts';
import { controllingSet } from '../../plans/model/sets.ts';
import { readyPods } from '../../plans/simulation/availability.ts';
import { findNode } from '../../plans/simulation/scheduler.ts';
import type { EvictPodStep } from '../../plans/steps/evictPod.worker.ts';

// In which order a drain evicts pods, and what each eviction waits for. `start` is the cluster before it.

function statefulSetOf({ state }: Model, pod: PodItem): SetItem | undefined {
  const set = controllingSet(state.items, pod);
  return set?.kind === 'StatefulSet' ? set : undefined;
}

/** Returns why no node would take the successor of a StatefulSet's pod. */
export function findNodeObstacle(start: Model, pod: PodItem): Obstacle | undefined {
  const set = statefulSetOf(start, pod);
  const result = set && findNode(start, set, { ...pod, template: set.raw.spec?.template ?? {} });
  return typeof result === 'string' ? undefined : result;
}

/** Returns the evictions in groups. Within a group, one pod goes at a time. */
export function evictionSteps(
  start: Model,
  pods: readonly PodItem[],
  rejectionOf: (pod: PodItem) => string | undefined,
): readonly EvictPodStep[] {
  return [...groupPods(start, pods)].flatMap(([group, members]) => {
    const ranks = new Map(members.map((pod) => [pod, rankOf(start, pod)]));
    // With OrderedReady, a successor waits for all lower ordinals, so the highest one goes first.
    const sorted = members.toSorted(
      (a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0) || compareNames(b.name, a.name),
    );
    return sorted.map((pod, at) => {
      const [set, previous] = [statefulSetOf(start, pod), sorted[at - 1]];
      return {
        type: 'evictPod',
        extra: false,
        object: stepObject(pod),
        group,
        node: pod.node ?? '',
        previous: previous && stepObject(previous),
        hasClaims: pod.claims.length > 0,
        rejection: rejectionOf(pod),
        set: set && stepObject(set),
      };
    });
  });
}

/** Each StatefulSet has a group. It also takes the pods that share its budget, which would race for that. */
function groupPods(start: Model, pods: readonly PodItem[]): ReadonlyMap<string, readonly PodItem[]> {
  const groupsByUid = new Map<string, string>();
  const setsFirst = pods.toSorted(
    (a, b) => Number(!statefulSetOf(start, a)) - Number(!statefulSetOf(start, b)),
  );
  return Map.groupBy(setsFirst, (pod) => {
    const set = statefulSetOf(start, pod);
    const uids = [set ?? [], budgetsOf(start, pod)].flat().map(({ uid }) => uid);
    const group = uids.map((uid) => groupsByUid.get(uid)).find(Boolean) ?? (set ?? pod).uid;
    if (set) for (const uid of uids) groupsByUid.set(uid, groupsByUid.get(uid) ?? group);
    return group;
  });
}

/**
 * Pods that aren't ready cost nothing, and go first. The primary goes last, except for the pods that can't
 * return: after one of those, each further eviction would leave the set with two pods less.
 */
function rankOf(start: Model, pod: PodItem): number {
  if (!start.wasServing(pod)) return 0;
  const templateLabels = statefulSetOf(start, pod)?.raw.spec?.template?.metadata?.labels;
  const isPrimary = detectRole(pod.labels, templateLabels) === 'primary';
  return (findNodeObstacle(start, pod) ? 3 : 1) + Number(isPrimary);
}

/** Makes an eviction wait for as many ready pods as the `expected` future has before and after it. */
export function withWaits(step: EvictPodStep, start: Model, expected: Model): EvictPodStep {
  const pod = start.find(step.object) as PodItem;
  const set = statefulSetOf(start, pod);
  const isHeld = !expected.deleted().some(({ uid }) => uid === pod.uid);
  if (!set) return { ...step, isHeld };
  if (isHeld) {
    // If its budget is relaxed later, the user has confirmed no price for it.
    const isReady = start.wasServing(pod);
    const readyPeers = isReady ? (set.raw.spec?.replicas ?? 1) - 1 : 0;
    return { ...step, isHeld, readyPeers, awaitsSuccessor: isReady && !findNodeObstacle(start, pod) };
  }
  const awaitsSuccessor = expected.newPods.some(
    (next) => next.name === pod.name && isOwnedBy(next, set) && next.isReady,
  );
  return { ...step, readyPeers: readyAfterEviction(expected, set, pod), awaitsSuccessor };
}

/** Returns 0 for a pod that isn't ready, because its eviction changes nothing. */
function readyAfterEviction(model: Model, set: SetItem, pod: PodItem): number {
  let ready = readyPods(model, (one) => isOwnedBy(one, set)).now;
  for (const entry of model.timeline) {
    if (isOwnedBy(entry.pod, set)) ready += entry.change;
    if (entry.pod.uid === pod.uid) return ready;
  }
  return 0;
}
