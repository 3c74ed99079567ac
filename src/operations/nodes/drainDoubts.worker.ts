import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import { memo } from '../../base/memo.ts';
import type { Json } from '../../kube/api/types.ts';
import { budgetsOf } from '../../plans/model/budgets.ts';
import { nameKey, type PodItem, type SimulatedObject, types } from '../../plans/model/item.ts';
import type { Model } from '../../plans/model/model.ts';
import type { Doubt } from '../../plans/plan.ts';
import { runCheck } from '../../plans/preflight/runCheck.worker.ts';
import { inParallel, type Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import {
  type Candidate,
  follows,
  hasUnknownRule,
  keysApart,
  Neighbors,
  requestsOf,
} from '../../plans/simulation/neighbors.ts';
import { nodesFor } from '../../plans/simulation/scheduler.ts';
import type { EvictPodStep } from '../../plans/steps/evictPod.worker.ts';
import { sharedHostPort } from '../../state/needs/hostPorts.ts';
import type { Node } from '../../state/objects/objects.ts';
import { successorIn } from './drainSteps.worker.ts';

// Whether it is certain that a drain finishes. The simulation finds one placement, but the scheduler may
// choose another.

/** The successor of an evicted pod. */
interface Move {
  readonly step: EvictPodStep;
  readonly position: number;
  readonly pod: Candidate;
  readonly budgets: readonly string[];
  /** The nodes that it may use, whatever other pods are there. */
  readonly nodes: ReadonlySet<Node>;
}

const NEEDED_LISTS = [types.Node, types.Budget, types.Claim, types.Volume].map(({ resource }) => resource);

/** Returns the first reason for doubt. `start` is the cluster before the drain. May read further nodes. */
export async function findDoubt(
  snapshot: Snapshot,
  start: Model,
  steps: readonly EvictPodStep[],
  expected: Model,
): Promise<Doubt | undefined> {
  const newPods = new Map(expected.newPods.map((pod) => [nameKey(pod), pod]));
  const moves = steps.flatMap((step, position): Move | [] => {
    const old = start.find(step.object) as PodItem;
    // Admission can add requests and rules.
    const admitted = newPods.get(nameKey(old));
    const pod = admitted ?? successorIn(start, old);
    const budgets = budgetsOf(start, old).map(({ uid }) => uid);
    return pod ? { step, position, pod, budgets, nodes: new Set(nodesFor(start, pod)) } : [];
  });
  const awaited = moves.filter((move) => isAwaited(move, moves) && isExpected(expected, move));
  const among = (
    type: Doubt['type'],
    some: readonly Move[],
    has: (move: Move) => unknown,
  ): Doubt | undefined => {
    const names = some.filter(has).map(({ pod }) => pod.name);
    return names.length > 0 ? { type, names } : undefined;
  };
  const unread = NEEDED_LISTS.filter((name) => snapshot.unchecked.some(({ resource }) => resource === name));
  const doubt =
    among('return', moves, ({ nodes }) => [...nodes].some(({ meta }) => start.cordoned.has(meta.name))) ??
    (unread.length > 0 && moves.length > 0 ? { type: 'lists', names: unread } : undefined) ??
    among(
      'scheduler',
      awaited,
      ({ pod }) => (pod.spec.schedulerName ?? 'default-scheduler') !== 'default-scheduler',
    ) ??
    among('rule', awaited, (move) => hasUnknownRule(move.pod) || sharesDisk(start, move, moves));
  if (doubt) return doubt;
  for (let unsure = awaited; ;) {
    unsure = unsure.filter((move) => !hasCertainNode(start, move, moves));
    const names = new Set(unsure.flatMap(({ nodes }) => [...nodes].map(({ meta }) => meta.name)));
    const { podsByNode } = snapshot;
    const others = [...names].filter((name) => !podsByNode.get(name));
    const { size } = podsByNode;
    const next = others.filter((name) => !podsByNode.has(name)).slice(0, size);
    await inParallel(next, (name) => runCheck(snapshot, { type: 'podsOfNode', name }, steps));
    if (podsByNode.size === size) return among(others.length > 0 ? 'limit' : 'rivals', unsure, Boolean);
  }
}

/** Returns whether a later eviction or a budget may wait for a successor. */
function isAwaited(move: Move, moves: readonly Move[]): boolean {
  return moves.some((other) => {
    const isInGroup = other.step.group === move.step.group;
    if (isInGroup ? other.position <= move.position : other === move) return false;
    return waitsFor(other, move) || other.budgets.some((uid) => move.budgets.includes(uid));
  });
}

function waitsFor(later: Move, { step, position }: Move): boolean {
  return later.position > position && later.step.minimums.some(({ set }) => set.uid === step.set?.uid);
}

/** A disk attaches to the next node only when all of its pods have left this one. */
function sharesDisk(start: Model, move: Move, moves: readonly Move[]): boolean {
  const isDisk = ({ raw }: SimulatedObject): boolean =>
    (raw as Json<V1PersistentVolumeClaim>).spec?.accessModes?.every((mode) => !mode.endsWith('Many')) ===
    true;
  const disks = start.claimsOf(move.pod).filter(isDisk);
  return moves.some(
    (other) => other !== move && start.claimsOf(other.pod).some((claim) => disks.includes(claim)),
  );
}

function isExpected({ stranded }: Model, { step }: Move): boolean {
  return step.set ? step.hasSuccessor === true : !stranded.has(step.object.uid ?? '');
}

/**
 * Returns whether a pod has more nodes than the other evicted pods could take from it, wherever they go. Each
 * of these can take a share of one node, or with an anti-affinity all nodes of one domain.
 */
function hasCertainNode(start: Model, move: Move, moves: readonly Move[]): boolean {
  const { pod } = move;
  const neighbors = new Neighbors(start, pod);
  const nodes = [...move.nodes].filter(
    (node) => start.state.podsByNode.get(node.meta.name) && !neighbors.conflictOn(node),
  );
  const rivals = moves.filter((other) => other !== move && !waitsFor(other, move));
  if (rivals.some((rival) => follows(pod, rival.pod))) return false;
  const free = new Map<string, number>();
  const shareOf = (rival: Candidate, node: Node): number => {
    if (sharedHostPort(pod.spec, rival.spec)) return 1;
    const shares = [...requestsOf(pod)].map(([resource, own]) => {
      const rest = memo(free, `${node.meta.name} ${resource}`, () => neighbors.free(node, resource));
      const amount = requestsOf(rival).get(resource) ?? 0;
      return amount === 0 ? 0 : amount / (rest - own + 1);
    });
    return Math.min(1, Math.max(...shares));
  };
  const takenBy = (rival: Move): number => {
    const domains = keysApart(pod, rival.pod).flatMap((key) => [
      ...Map.groupBy(nodes, ({ meta }) => meta.labels[key]).values(),
    ]);
    const shares = nodes.filter((node) => rival.nodes.has(node)).map((node) => shareOf(rival.pod, node));
    return Math.max(0, ...shares, ...domains.map(({ length }) => length));
  };
  return rivals.reduce((sum, rival) => sum + takenBy(rival), 0) < nodes.length - ROUNDING;
}

const ROUNDING = 1e-9;
