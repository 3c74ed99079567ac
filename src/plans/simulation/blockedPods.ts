import type { Reason } from '../../state/causes/reason.ts';
import type { Obstacle } from '../model/checks.ts';
import type { PodItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import { offsetIn } from '../model/sets.ts';
import { failingPeer } from './failingPeers.ts';
import type { Rollout } from './rollout.ts';
import { findNode } from './scheduler.ts';

/** An ordinal or node whose new pod won't exist, or won't start. */
export interface BlockedPod extends Obstacle, Pick<PodItem, 'name' | 'node'> {
  /** Whether the change deletes its current pod. */
  readonly isLost: boolean;
  /** Set if the deleted pod is the new one of an update with maxSurge, and the old one keeps running. */
  readonly keepsOldPod?: true;
}

/** Returns the blocked pods at the end of a simulation, by their member. */
export function blockedPods(rollout: Rollout): ReadonlyMap<string, BlockedPod> {
  const { model, set } = rollout;
  const blocked = new Map<string, BlockedPod>();
  if (set.isTerminating) return blocked;
  const byMember = (pods: readonly PodItem[]) => new Map(pods.map((pod) => [rollout.memberOf(pod), pod]));
  const deleted = byMember(rollout.initialPods.filter((pod) => model.changeOf(pod).isDeleted));
  const created = byMember(rollout.pods.filter((pod) => model.changeOf(pod).isCreated));
  const mayStart = new Set(
    [...created.values()].filter((pod) => !model.obstacles.has(pod)).map(({ name }) => name),
  );
  for (const [position, reason] of rollout.uncreated) {
    const pod = rollout.podAt(position);
    const member = rollout.memberOf(pod);
    const [old, next] = [deleted.get(member), created.get(member)];
    // Waiting is normal, unless a pod is gone and its successor waits for a repair.
    const isBlocked = !next && (reason.type !== 'waitsForOrdinal' || (old && !mayStart.has(reason.pod)));
    const obstacle = isBlocked
      ? waitObstacle(model, reason, created)
      : !next && obstacleAfterWait(rollout, pod);
    if (obstacle) blocked.set(member, { ...pod, ...obstacle, isLost: old !== undefined });
  }
  for (const [member, pod] of created) {
    const obstacle = model.obstacles.get(pod);
    if (obstacle)
      blocked.set(member, { name: pod.name, node: pod.node, ...obstacle, isLost: deleted.has(member) });
  }
  for (const pod of rollout.initialPods) {
    const member = rollout.memberOf(pod);
    const lost = deleted.get(member);
    if (!lost || model.changeOf(pod).isDeleted) continue;
    const blockedPod = besideKeptPod(rollout, pod, lost, blocked.get(member));
    if (blockedPod) blocked.set(member, blockedPod);
  }
  return blocked;
}

/** A pod waits for a cordoned node if the lower ordinal that it waits for does. */
function waitObstacle(model: Model, reason: Reason, created: ReadonlyMap<string, PodItem>): Obstacle {
  const isAwaited = (pod: PodItem): boolean => reason.type === 'waitsForOrdinal' && pod.name === reason.pod;
  const awaited = model.cordoned.size > 0 && [...created.values()].find(isAwaited);
  return awaited && model.obstacles.get(awaited)?.awaitsUncordon
    ? { reason, awaitsUncordon: true }
    : { reason };
}

/** Returns why no node would take a pod that a scale-up adds, even if it didn't have to wait for its turn. */
function obstacleAfterWait(
  { model, set, template }: Rollout,
  pod: Pick<PodItem, 'name' | 'node'>,
): Obstacle | undefined {
  const before = model.original(set);
  if (model.healed !== 'nothing' || !before || offsetIn(before, pod) >= 0) return undefined;
  const { metadata: { labels = {} } = {}, spec = {} } = template;
  const candidate = { name: pod.name, namespace: set.namespace, labels, spec, claims: [] };
  const result = findNode(model, candidate, set);
  return typeof result === 'string' ? undefined : result;
}

/** Returns the blocked pod of a node that loses one of its two pods in an update with maxSurge. */
function besideKeptPod(
  rollout: Rollout,
  kept: PodItem,
  lost: PodItem,
  successor: BlockedPod | undefined,
): BlockedPod | undefined {
  const { model } = rollout;
  if (model.wasServing(kept)) return successor && { ...successor, keepsOldPod: true };
  if (!model.wasServing(lost) || kept.isReady || kept.failures.length === 0) return successor;
  // The controller creates no successor for the old pod, because the new one is already there.
  const obstacle = failingPeer(rollout, kept);
  return obstacle && { name: kept.name, node: kept.node, ...obstacle, isLost: true };
}
