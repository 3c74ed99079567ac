import * as l10n from '@vscode/l10n';
import { found } from '../causes/cause.ts';
import { MAX_EVENT_INTERVAL } from '../causes/containerReasons.ts';
import type { Reason } from '../causes/reason.ts';
import { latestReason, type PodSources } from '../causes/sources.ts';
import type { Pod, SetObject } from '../objects/objects.ts';
import type { Vacancy } from '../objects/podEvidence.ts';
import { isTrue } from '../objects/podStatus.ts';
import { isSettling, podFailure, type StateFacts } from './podState.ts';

export interface MemberStatus extends StateFacts {
  readonly pod?: Pod;
}

/**
 * Like kubectl, counts a Ready pod also if it terminates or won't become available, unless its node has
 * failed or is excluded.
 */
export function countsAsReady(member: MemberStatus): boolean {
  const { state, pod, reasons } = member;
  if (state === 'ready') return true;
  if (!pod || !isTrue(pod, 'Ready') || (state !== 'terminating' && !isSettling(member))) return false;
  return reasons.every(({ type }) => type === 'found' || type === 'event' || type === 'settling');
}

export interface MemberSources extends PodSources {
  /** The pods that the set owns. Like its controller, rows count a pod only after the set has adopted it. */
  readonly pods: readonly Pod[];
  readonly vacancy?: Vacancy | undefined;
  /** The reason why `pods` is incomplete, if it is. In that case, no pod is reported as missing. */
  readonly unlisted?: 'loading' | 'unknown' | undefined;
}

/** Explains a pod that its controller should create. `member` names the pod, or a DaemonSet's node. */
export function missingPod(
  set: SetObject,
  member: string,
  sources: MemberSources,
  known: readonly Reason[] = [],
): StateFacts {
  const last = sources.rejectedPod?.(set.meta.uid, member);
  const rejected = last && last.meta.created >= (set.templateWrite?.at ?? 0) ? last : undefined;
  const reasons = [...known, ...creationFailure(set, member, sources, rejected !== undefined)];
  if (reasons.length === 0) reasons.push(...vacancyReasons(member, sources));
  if (rejected) reasons.push(podFailure(rejected));
  if (set.generation > set.status.observedGeneration) reasons.push({ type: 'notObserved' });
  return { state: 'missing', reasons };
}

/**
 * Prefers an event about this member. An event about another one also counts, because the controller stops at
 * the first failure. Such an event is ignored if a pod has been created since.
 */
function creationFailure(
  set: SetObject,
  member: string,
  sources: MemberSources,
  isRejected: boolean,
): readonly Reason[] {
  // FailedDaemonPod says less than the rejected pod itself.
  const warnings = sources
    .warningsOf(set.meta.uid)
    .filter(({ reason }) => !isRejected || reason === 'FailedCreate');
  // The message of FailedDaemonPod contains the node's name.
  const mention = set.kind === 'DaemonSet' ? ` on node ${member},` : ` Pod ${member} in StatefulSet `;
  const own = latestReason(warnings, ({ message }) => message.includes(mention));
  if (own.length > 0 || warnings.length === 0) return own;
  const created = sources.pods.reduce((latest, pod) => Math.max(latest, pod.meta.created), 0);
  return latestReason(
    warnings,
    ({ reason, last }) => reason === 'FailedCreate' && created <= last + MAX_EVENT_INTERVAL,
  );
}

/** Returns why a member has no pod although its controller has reported no failure. */
function vacancyReasons(member: string, { vacancy }: MemberSources): readonly Reason[] {
  if (vacancy?.member !== member) return [];
  const { otherPod, eventsError: error } = vacancy;
  if (otherPod?.isTerminating) return [found('predecessor-terminating', { pod: member })];
  if (otherPod) {
    const { labels } = otherPod;
    const evidence = l10n.t("Pod {0} doesn't belong to the StatefulSet. Its labels: {1}", member, labels);
    return [found('name-taken', { pod: member }, evidence)];
  }
  const inner = found('unknown', { message: l10n.t('No pod') });
  return [
    error ? { ...found('read-failed', { what: 'events', error }, error), inner } : found('not-created', {}),
  ];
}
