import * as l10n from '@vscode/l10n';
import { memo } from '../../base/memo.ts';
import { found, lookUpCause, matchInnerReason, matchReason, objectOf } from '../../state/causes/cause.ts';
import { cachedMatch } from '../../state/causes/failures.ts';
import { isNodeFailure, isProblem, needsEvidence } from '../../state/causes/podReasons.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { reasonText } from '../../state/causes/reasonText.ts';
import { causeTypes } from '../../state/causes/table.ts';
import { SETTLED, WORST_FIRST } from '../../state/members/memberState.ts';
import type { MemberStatus } from '../../state/members/memberStatus.ts';
import type { NodeMember } from '../../state/members/nodeMembers.ts';
import { containerFailure, type StateFacts } from '../../state/members/podState.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import type { MemberProblem, UnreadyMember } from './rows.ts';

/** How many more members to investigate, apart from the first one. */
const MAX_OTHERS = 4;

const isVague = ({ reasons: [first] }: StateFacts): boolean =>
  first?.type === 'container' && first.reason === 'NotReady';

/**
 * Finds the unready pod to mention in a set's row. A restored image during a repair comes first, then failed
 * nodes, then other problems, then pods that are starting or terminating. In a tie, the first pod wins if
 * `isOrdered` is true. Otherwise, the pod in the worst state wins.
 */
export function unready<P extends MemberStatus>(
  all: readonly P[],
  nameOf: (member: P) => string,
  isOrdered: boolean,
  view: StoreView,
): { readonly unready?: UnreadyMember } {
  return describeFirst(sample(byUrgency(all, isOrdered)), nameOf, view);
}

function byUrgency<P extends MemberStatus>(all: readonly P[], isOrdered: boolean): readonly P[] {
  const rank = (member: P): number => {
    const urgency = member.pod?.hasRestoredImage ? -1 : urgencyRank(member);
    const vagueness = isVague(member) ? 0.5 : 0;
    const stateRank = isOrdered ? 0 : WORST_FIRST.indexOf(member.state) + vagueness;
    return urgency * WORST_FIRST.length + stateRank;
  };
  return all
    .filter((member) => !SETTLED.has(member.state) || (member.state === 'ready' && member.reasons.length > 0))
    .sort((a, b) => rank(a) - rank(b));
}

function describeFirst<P extends MemberStatus>(
  [first, ...rest]: readonly P[],
  nameOf: (member: P) => string,
  view: StoreView,
): ReturnType<typeof unready> {
  if (!first) return {};
  const { state, reasons, pod } = first;
  const reason = reasons.find(({ type }) => type !== 'startingUp') ?? reasons[0];
  const unexplained = rest.filter((member) => !isNodeFailure(member) && needsEvidence(member));
  const others = unexplained.flatMap((member) => member.pod?.meta.uid ?? []);
  // Until a pod is investigated, the same problem looks like another one.
  const uninvestigated = unexplained.filter(
    (member) => member.pod && !view.podEvidenceOf(member.pod.meta.uid),
  );
  const problems = rest
    .filter((member) => isProblem(member) && !uninvestigated.includes(member))
    .map((member) => ({ member: nameOf(member), reason: member.reasons[0], podUid: member.pod?.meta.uid }))
    .filter((problem): problem is typeof problem & MemberProblem => problem.reason !== undefined);
  const otherProblems = withNewCauses(problems, reason);
  return {
    unready: {
      member: nameOf(first),
      isProblem: isProblem(first),
      state,
      ...(reason && { reason }),
      ...(pod && { podUid: pod.meta.uid }),
      ...(others.length > 0 && { others }),
      ...(otherProblems.length > 0 && { otherProblems }),
    },
  };
}

/** Like {@link unready}, for a DaemonSet. Counts the nodes that have the cause. */
export function unreadyNodes(all: readonly NodeMember[], view: StoreView): ReturnType<typeof unready> {
  const unsettled = byUrgency(all, false);
  const sampled = sample(unsettled);
  const { unready: first } = describeFirst(sampled, ({ node }) => node, view);
  if (!first?.reason) return first ? { unready: first } : {};
  const { cause, values } = matchReason(first.reason);
  if (values['nodes'] === undefined) {
    // An incident counts the nodes that have failed themselves.
    const where =
      first.isProblem && !causeTypes[cause].ofNodes && whereText(first.reason, unsettled, sampled);
    return { unready: where ? { ...first, where } : first };
  }
  // The scheduler judges each pod on one node, so its message has the wrong count.
  const count = all.filter(({ state, reasons: [reason], pod }) => {
    const other = state === 'pending' && reason && cachedMatch(reason, pod);
    return other && other.cause === cause && other.values['resource'] === values['resource'];
  }).length;
  const nodes = count > 1 ? l10n.t('{0} nodes', count) : first.member;
  const counted = found(cause, { ...values, nodes }, reasonText(first.reason));
  const { situation } = first.reason;
  const reason = { ...counted, ...(situation && { situation }) };
  const where = count > 1 && { where: l10n.t('On {0} nodes', count) };
  return { unready: { ...first, reason, namesNodes: true, ...where } };
}

/**
 * Counts the nodes with the cause of `shown`. Every window investigates the `sampled` members, but only some
 * investigate the others, so those count only if their status shows the cause.
 */
function whereText(
  shown: Reason,
  unsettled: readonly NodeMember[],
  sampled: readonly NodeMember[],
): string | undefined {
  const wanted = exactKey(shown);
  const symptom = sampled[0] && symptomKey(sampled[0]);
  // Matching a message is slow, and thousands of pods can have the same one.
  const keys = new Map<string, string>();
  const nodes = new Set<string>();
  let mayBeMore = false;
  for (const member of unsettled) {
    const isKnown = !member.pod || sampled.includes(member) || !needsEvidence(member);
    const [reason] = isKnown ? member.reasons : (member.pod?.containers.flatMap(containerFailure) ?? []);
    // The message of a back-off names the pod, and the last exit has the cause.
    const text = JSON.stringify(reason && 'ended' in reason ? { ...reason, message: '' } : reason);
    if (reason && memo(keys, text, () => exactKey(reason)) === wanted) nodes.add(member.node);
    else mayBeMore ||= !isKnown && symptomKey(member) === symptom;
  }
  if (nodes.size < 2) return undefined;
  return mayBeMore ? l10n.t('On at least {0} nodes', nodes.size) : l10n.t('On {0} nodes', nodes.size);
}

/** These values differ between pods with the same cause. A runtime also spells an image in several ways. */
const VARYING = new Set(['time', 'count', 'node', 'image']);
const FREE_TEXT = new Set(['line', 'why', 'message', 'output']);

/** Identifies a cause by its code and values. Free text counts without numbers, such as addresses. */
function exactKey(reason: Reason): string {
  const { cause, values } = matchInnerReason(reason);
  const texts = Object.entries(values)
    .filter(([name, value]) => value && !VARYING.has(name))
    .map(([name, value = '']) => (FREE_TEXT.has(name) ? value.replace(/\d+/g, '') : value));
  return [cause, values['image'] && objectOf(reason)?.name, ...texts].join();
}

/** Returns 0 for a member on a failed node, 1 for other problems, and 2 for the rest. */
export function urgencyRank(member: StateFacts): number {
  if (!isProblem(member)) return 2;
  return isNodeFailure(member) ? 0 : 1;
}

/** Returns the first member and a few more. Prefers different symptoms, so that rare ones aren't hidden. */
function sample<P extends MemberStatus>(members: readonly P[]): readonly P[] {
  const different = [...Map.groupBy(members, symptomKey).values()].flatMap((group) => group.slice(0, 1));
  return [...new Set([...different, ...members.slice(0, MAX_OTHERS + 1)])].slice(0, MAX_OTHERS + 1);
}

function symptomKey(member: MemberStatus): string {
  if (isNodeFailure(member)) return 'node';
  const container = member.pod?.containers.find(({ ready }) => !ready);
  return [
    member.state,
    container?.name,
    container?.exitCode ?? container?.lastExitCode ?? container?.reason,
  ].join();
}

function withNewCauses(
  problems: readonly MemberProblem[],
  shown: Reason | undefined,
): readonly MemberProblem[] {
  if (problems.length === 0) return [];
  const byCause = Map.groupBy(problems, ({ reason }) => causeKey(reason));
  if (shown) byCause.delete(causeKey(shown));
  return [...byCause.values()].flatMap((group) => group.slice(0, 1));
}

/** Identifies a cause by its code, and a crash by its error without numbers, such as ordinals. */
function causeKey(reason: Reason): string {
  const { code, values } = lookUpCause(reason);
  return code === 'crash' ? (values['line'] ?? '').replace(/\d+/g, '') : code;
}
