import { memo } from '../../base/memo.ts';
import { compareNames } from '../../domain/names.ts';
import { detectRole } from '../../domain/podLabels.ts';
import { budgetsOf } from '../../plans/model/budgets.ts';
import type { Obstacle } from '../../plans/model/checks.ts';
import { controllerOf, type PodItem, type SetItem, stepObject } from '../../plans/model/item.ts';
import type { Model } from '../../plans/model/model.ts';
import type { StepObject } from '../../plans/model/refs.ts';
import { controllingSet, isAvailable, lastingClaims } from '../../plans/model/sets.ts';
import { votingPeers } from '../../plans/risks/availabilityRisks.ts';
import { readyPods } from '../../plans/simulation/availability.ts';
import type { Candidate } from '../../plans/simulation/neighbors.ts';
import { findNode } from '../../plans/simulation/scheduler.ts';
import { type EvictPodStep, successorOf } from '../../plans/steps/evictPod.worker.ts';
import type { Minimum } from '../../plans/steps/stepHandler.ts';

// In which order a drain evicts pods, and what each eviction waits for. `start` is the cluster before it.

/** The rank of a pod that can't return. */
const STRANDED = 3;

function statefulSetOf({ state }: Model, pod: PodItem): SetItem | undefined {
  const set = controllingSet(state.items, pod);
  return set?.kind === 'StatefulSet' ? set : undefined;
}

/** Returns the pod that will replace one on the node, if any. */
export function successorIn(start: Model, pod: PodItem): Candidate | undefined {
  const set = statefulSetOf(start, pod);
  return set
    ? { ...pod, claims: lastingClaims(pod), spec: set.raw.spec?.template?.spec ?? {} }
    : successorOf(start, pod);
}

/** Returns why no node would take the successor of a pod. */
export function findNodeObstacle(start: Model, pod: PodItem): Obstacle | undefined {
  const successor = successorIn(start, pod);
  const result = successor && findNode(start, successor, statefulSetOf(start, pod));
  return typeof result === 'string' ? undefined : result;
}

/** Returns a pod's StatefulSet, and the others of its quorum. */
function quorumOf(start: Model, pod: PodItem): readonly SetItem[] {
  const set = statefulSetOf(start, pod);
  return set ? [set, ...votingPeers(start, set)].sort((a, b) => compareNames(a.name, b.name)) : [];
}

/** Returns the evictions in groups. Within a group, one pod goes at a time. */
export function evictionSteps(
  start: Model,
  pods: readonly PodItem[],
  rejectionOf: (pod: PodItem) => string | undefined,
): readonly EvictPodStep[] {
  const ranked = pods.map((pod) => [pod, rankOf(start, pod)] as const);
  // The groups run at the same time, but are simulated in this order.
  const ranks = new Map(ranked.sort(([, a], [, b]) => a - b));
  return [...groupPods(start, ranks)].flatMap(([group, members]) => {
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
        minimums: quorumOf(start, pod).map((one) => ({ set: stepObject(one), ready: 0 })),
      };
    });
  });
}

/**
 * Each quorum or other StatefulSet has a group. It also takes the pods that share its budget, which would
 * race for that. So does a pod that can't return, because it never gives the budget back.
 */
function groupPods(
  start: Model,
  ranks: ReadonlyMap<PodItem, number>,
): ReadonlyMap<string, readonly PodItem[]> {
  const groupsByUid = new Map<string, string>();
  const hasTurns = (pod: PodItem): boolean =>
    statefulSetOf(start, pod) !== undefined || (ranks.get(pod) ?? 0) >= STRANDED;
  const keysOf = (pod: PodItem) =>
    [pod, ...quorumOf(start, pod), ...budgetsOf(start, pod)].map(({ uid }) => uid);
  for (const uids of [...ranks.keys()].filter(hasTurns).map(keysOf)) {
    const joined = new Set(uids.map((uid) => groupsByUid.get(uid) ?? uid));
    const [group = ''] = joined;
    for (const [uid, other] of groupsByUid) if (joined.has(other)) groupsByUid.set(uid, group);
    for (const uid of uids) groupsByUid.set(uid, group);
  }
  const groupOf = (pod: PodItem) =>
    keysOf(pod)
      .map((uid) => groupsByUid.get(uid))
      .find(Boolean) ?? pod.uid;
  return Map.groupBy(ranks.keys(), groupOf);
}

/**
 * Pods that aren't ready cost nothing, and go first. The primary goes last, except for the pods that can't
 * return: after one of those, each further eviction would leave the set with two pods less.
 */
function rankOf(start: Model, pod: PodItem): number {
  if (!start.wasServing(pod)) return 0;
  const templateLabels = statefulSetOf(start, pod)?.raw.spec?.template?.metadata?.labels;
  const isPrimary = detectRole(pod.labels, templateLabels) === 'primary';
  return (findNodeObstacle(start, pod) ? STRANDED : 1) + Number(isPrimary);
}

/**
 * Gives each eviction the numbers of ready pods that the `expected` future has right after it. A pod that
 * isn't ready or that stays may be evicted after all. It then gets its set's lowest number, or needs all
 * other pods.
 */
export function withMinimums(steps: readonly EvictPodStep[], expected: Model): readonly EvictPodStep[] {
  const counts = new Map<string | undefined, ReadonlyMap<string, number>>();
  const countsOf = (set: StepObject) => memo(counts, set.uid, () => readyAfterEvictions(expected, set));
  return steps.map((step) => {
    const { uid = '', name } = step.object;
    const isHeld = expected.find(step.object)?.isTerminating === false;
    const minimums = step.minimums.map(({ set }): Minimum => {
      const own = steps.filter((other) => other.set?.uid === set.uid);
      const planned = own.flatMap(({ object }) => countsOf(set).get(object.uid ?? '') ?? []);
      const replicas =
        (expected.original({ uid: set.uid ?? '' }) as SetItem | undefined)?.raw.spec?.replicas ?? 1;
      const otherwise = isHeld
        ? replicas - Number(set.uid === step.set?.uid)
        : Math.max(readyPods(expected, (pod) => isMember(pod, set)).now, readyInTheEnd(expected, set) - 1);
      const lowest = planned.length > 0 ? Math.min(...planned) : otherwise;
      return { set, ready: countsOf(set).get(uid) ?? lowest };
    });
    const isSuccessor = (pod: PodItem): boolean =>
      pod.name === name && isMember(pod, step.set) && pod.isReady;
    return { ...step, minimums, hasSuccessor: !isHeld && expected.newPods.some(isSuccessor) };
  });
}

function isMember(pod: PodItem, set: StepObject | undefined): boolean {
  return set !== undefined && controllerOf(pod)?.uid === set.uid;
}

function readyInTheEnd(model: Model, set: StepObject): number {
  return model.pods.filter((pod) => isMember(pod, set) && isAvailable(pod) && !model.hasFailed(pod.node))
    .length;
}

/** Returns how many pods of a set are ready after each pod that stops serving, by that pod's UID. */
function readyAfterEvictions(model: Model, set: StepObject): ReadonlyMap<string, number> {
  let ready = readyPods(model, (pod) => isMember(pod, set)).now;
  const counts = new Map<string, number>();
  for (const { pod, change } of model.timeline) {
    if (isMember(pod, set)) ready += change;
    if (change < 0) counts.set(pod.uid, ready);
  }
  return counts;
}
