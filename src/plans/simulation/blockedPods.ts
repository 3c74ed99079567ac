import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { causeOf } from '../../state/causes/cause.ts';
import { namesText } from '../model/changeText.ts';
import type { Risk } from '../model/consequences.ts';
import type { Blockage } from '../model/inquiries.ts';
import { isPod, types, type PodItem } from '../model/item.ts';
import { isUnchecked, volumeOf } from '../model/model.ts';
import type { Rollout } from './rollout.ts';
import type { Outcome } from './simulate.worker.ts';

/** An ordinal or node whose new pod won't exist, or won't start. */
export interface BlockedPod extends Blockage, Pick<PodItem, 'name' | 'node'> {
  /** Whether the change deletes its current pod. */
  readonly isLost: boolean;
}

/** Returns the blocked pods at the end of a simulation, by their member. */
export function blockedPods(rollout: Rollout): ReadonlyMap<string, BlockedPod> {
  const { model, set } = rollout;
  const blocked = new Map<string, BlockedPod>();
  if (set.isTerminating) return blocked;
  const byMember = (pods: readonly PodItem[]) => new Map(pods.map((pod) => [rollout.memberOf(pod), pod]));
  const deleted = byMember(rollout.initialPods.filter((pod) => model.fates.get(pod)?.isDeleted));
  const created = byMember(rollout.pods.filter((pod) => model.fates.get(pod)?.isCreated));
  const isDelayed = (pod: PodItem): boolean => model.fates.get(pod)?.isDelayed === true;
  for (const [position, reason] of rollout.uncreated) {
    const pod = rollout.podAt(position);
    const member = rollout.memberOf(pod);
    const [old, next] = [deleted.get(member), created.get(member)];
    // Waiting is normal, unless a pod is gone at once and its successor waits for a repair.
    const isBlocked =
      reason.type === 'waitsForOrdinal' ? old && !isDelayed(old) && (!next || isDelayed(next)) : !next;
    if (isBlocked) blocked.set(member, { ...pod, reason, isLost: old !== undefined });
  }
  for (const [member, pod] of created) {
    const blockage = model.blockages.get(pod);
    if (blockage)
      blocked.set(member, { name: pod.name, node: pod.node, ...blockage, isLost: deleted.has(member) });
  }
  return blocked;
}

/** Says which pods won't come back or won't start, and why. */
export function* obstacleRisks({ rollouts }: Outcome): Iterable<Risk> {
  for (const rollout of rollouts) {
    const groups = Map.groupBy(blockedPods(rollout).values(), (pod) => consequenceText('', pod));
    const risks = [...groups.values()].map((pods) =>
      obstacleRisk(rollout, pods as [BlockedPod, ...BlockedPod[]]),
    );
    // A pod that only waits for another one isn't the cause.
    yield* risks.sort((a, b) => a.rank - b.rank).map(({ risk }) => risk);
  }
}

function obstacleRisk(
  { set }: Rollout,
  pods: readonly [BlockedPod, ...BlockedPod[]],
): { risk: Risk; rank: number } {
  const [first] = pods;
  const positions = namesText(
    pods.map(({ name, node }) => node ?? name),
    3,
  );
  const subject = set.kind === 'DaemonSet' ? l10n.t('{0} on {1}', set.name, positions) : positions;
  const consequence = consequenceText(subject, first);
  const isWaiting = first.reason.type === 'waitsForOrdinal';
  const remedy = isWaiting ? '' : causeOf(first.reason).remedy;
  const peer = first.peer === undefined ? '' : l10n.t('{0} already fails this way.', first.peer);
  const message = [consequence, peer, remedy].filter(Boolean).join(' ');
  const risk: Risk = {
    code: 'obstacle',
    level: 'availability',
    message,
    ...(first.isLost && { headline: consequence }),
  };
  return { risk, rank: Number(isWaiting) };
}

function consequenceText(subject: string, { reason, peer, lacksNode, isLost }: BlockedPod): string {
  if (reason.type === 'waitsForOrdinal')
    return l10n.t("{0} won't come back until {1} is ready.", subject, reason.pod);
  const cause = sentence(causeOf(reason).summary);
  if (peer !== undefined) {
    return isLost
      ? l10n.t("{0} probably won't come back: {1}", subject, cause)
      : l10n.t("{0} probably won't start: {1}", subject, cause);
  }
  if (lacksNode) {
    return isLost
      ? l10n.t("{0} won't come back on the current nodes: {1}", subject, cause)
      : l10n.t("{0} won't start on the current nodes: {1}", subject, cause);
  }
  return isLost
    ? l10n.t("{0} won't come back: {1}", subject, cause)
    : l10n.t("{0} won't start: {1}", subject, cause);
}

/** Says in one line if it is unknown whether the new pods can start. */
export function* uncheckedPods({ model }: Outcome): Iterable<Risk> {
  const { state } = model;
  const newPods = [...model.fates].flatMap(([item, { member }]) => (member && isPod(item) ? item : []));
  const verdicts = [...model.inquiries.keys()].flatMap((key) => state.verdicts.get(key) ?? []);
  const missing = new Set(verdicts.flatMap(({ missingPermission }) => missingPermission ?? []));
  const hasVolumes = newPods.some((pod) => model.claimsOf(pod).some(volumeOf));
  if (hasVolumes && isUnchecked(state, types.Volume)) missing.add(`get ${types.Volume.resource}`);
  if (missing.size === 0 && !verdicts.some(({ isUnchecked }) => isUnchecked)) return;
  const message =
    missing.size === 0
      ? l10n.t("Couldn't check whether new pods can start.")
      : l10n.t(
          "Couldn't check whether new pods can start: no permission to {0}.",
          namesText([...missing], 2),
        );
  yield { code: 'unchecked', level: 'other', message };
}
