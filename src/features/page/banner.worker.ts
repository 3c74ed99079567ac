// The banner of a page. It has the cause, the decisive evidence and the next step, each once.
import * as l10n from '@vscode/l10n';
import { formatDuration, timeText } from '../../base/duration.ts';
import { wholeWord } from '../../base/text.ts';
import { visible, visibleLine } from '../../base/visible.ts';
import { type Cause, found, lookUpCause } from '../../state/causes/cause.ts';
import { memberLabel, memberOf } from '../../state/members/member.ts';
import { failedAt, readySince, strandedSince } from '../../state/members/podState.ts';
import type { ContainerFacts, Node, Pod } from '../../state/objects/objects.ts';
import type { LogTail } from '../../state/objects/podEvidence.ts';
import type { Explanation, QuotedLog } from '../../views/rows/explanations.ts';
import { nodeRow } from '../../views/rows/nodeRows.ts';
import type { NodeRow } from '../../views/rows/rows.ts';
import { join, restartsText } from '../../views/text/rowText.ts';
import type { PageLog, PageProblem } from './page.ts';
import type { PageSources } from './readPage.worker.ts';

export function nodeCause({ meta, conditions }: Node, row: NodeRow): Cause | undefined {
  if (row.reason) return lookUpCause(row.reason);
  const { reason = '', message = reason } = conditions.find(({ type }) => type === 'Ready') ?? {};
  if (!row.ready) return lookUpCause(found('node-not-ready', { node: meta.name }, message));
  return row.unschedulable ? lookUpCause(found('node-cordoned', { node: meta.name })) : undefined;
}

/** Adds the further causes of a set to its first one. */
export function withOthers(first: PageProblem, others: readonly PageProblem[]): PageProblem {
  return {
    ...first,
    others: others.map((one) => (one.remedy === first.remedy ? { ...one, remedy: '' } : one)),
  };
}

export function explainedProblem(
  { cause, podUid = '', where, circumstances, logs, responsibleObject, related }: Explanation,
  { isOfPod }: { readonly isOfPod: boolean },
  from: PageSources,
): PageProblem {
  const pod = isOfPod ? from.sources.view.pod(podUid) : undefined;
  const { error, decisive } = endedLog(cause, pod, from) ?? {};
  const problem = describeProblem(cause, pod, from, where);
  const isQuoted = (line: string | undefined) =>
    line && `${problem.summary} ${problem.evidence}`.includes(line);
  const isSummarized = cause.code === 'crash' || [error, decisive].some(isQuoted);
  return {
    ...problem,
    circumstances: circumstances.map(visibleLine),
    logs: logs.map((log) =>
      pageLog(log, (isSummarized && log.decisive === decisive) || Boolean(isQuoted(log.decisive))),
    ),
    responsibleObject,
    related: related && {
      id: related.row.key,
      name: visible(related.row.set.name),
      text: visibleLine(related.text),
    },
  };
}

export function pageLog({ label, lines, decisive }: QuotedLog, isSummarized = false): PageLog {
  return {
    label: visibleLine(label),
    lines: lines.map(visibleLine),
    ...(decisive && { decisive: visibleLine(decisive), isSummarized }),
  };
}

/** Describes a cause. `pod` has it, unless it is about the whole set. `where` takes the place of its name. */
export function describeProblem(
  cause: Cause,
  pod: Pod | undefined,
  from: PageSources,
  where?: string,
): PageProblem {
  const { sources } = from;
  const { view, now } = sources;
  const own = view.node(pod?.targetNode ?? '');
  const since = pod && notReadySince(pod, own);
  const isOutage = cause.code === 'node-not-ready';
  // The causes of a DaemonSet's pods leave out their node, because their rows are named after it.
  const failedNode = isOutage ? own : undefined;
  const node = cause.object?.kind === 'Node' ? view.node(cause.object.name) : failedNode;
  if (node) {
    const shown = (isOutage && nodeCause(node, nodeRow(node, sources))) || cause;
    return { ...causeTexts(shown), ...describeSince(since, now), node: node.meta.name };
  }
  if (!pod || since === undefined)
    return where
      ? { ...causeTexts({ ...cause, evidence: withoutMember(cause, where) }), since: where }
      : causeTexts(cause);
  const exited = isExitKnown(cause, pod, from) ? blamedContainer(cause, pod) : undefined;
  const member = where ?? memberLabel(memberOf(pod));
  const evidence = exited ? '' : withoutMember(cause, member);
  const text = podText(cause, pod, member, exited);
  return { ...causeTexts({ ...cause, evidence }), ...describeSince(since, now, text) };
}

function endedLog({ object }: Cause, pod: Pod | undefined, { sources }: PageSources): LogTail | undefined {
  const { logs = [] } = sources.view.podEvidenceOf(pod?.meta.uid ?? '') ?? {};
  return logs.find(({ container, hasEnded }) => hasEnded && container === (object?.name ?? container));
}

/** Returns whether the summary and the log say all that the kubelet has reported about an exit. */
function isExitKnown(cause: Cause, pod: Pod, from: PageSources): boolean {
  if (!cause.hasExited || cause.inner) return false;
  const { message, lastMessage, state } = blamedContainer(cause, pod) ?? {};
  const lastWords = (state === 'terminated' ? message : lastMessage)?.trim();
  if (lastWords && !cause.summary.includes(lastWords)) return false;
  const isInSummary = ['out-of-memory', 'crash', 'crash-signal', 'exits-normally'].includes(cause.code);
  return isInSummary || endedLog(cause, pod, from)?.decisive !== undefined;
}

/** The line above the evidence names the member. */
function withoutMember({ evidence }: Cause, member: string): string {
  const prefix = `${member}: `;
  return evidence.startsWith(prefix) ? evidence.slice(prefix.length) : evidence;
}

function blamedContainer({ object }: Cause, pod: Pod): ContainerFacts | undefined {
  return object?.kind === 'Container' ? pod.containers.find(({ name }) => name === object.name) : undefined;
}

/** `exited` is the container whose exit has no line of evidence. */
function podText({ summary }: Cause, pod: Pod, member: string, exited: ContainerFacts | undefined): string {
  const restarts = pod.containers.reduce((sum, { restarts }) => sum + restarts, 0);
  const code = exited && l10n.t('exit code {0}', exited.exitCode ?? exited.lastExitCode ?? 0);
  return join(
    wholeWord(member.toLowerCase(), '.-').test(summary.toLowerCase()) ? '' : member,
    // The summary names an init container.
    exited && !exited.init && pod.containers.length > 1 ? l10n.t('container {0}', exited.name) : '',
    code && !summary.toLowerCase().includes(code) ? code : '',
    restartsText(restarts),
  );
}

function notReadySince(pod: Pod, node: Node | undefined): number | undefined {
  return strandedSince(pod, node) ?? (readySince(pod) === undefined ? failedAt(pod) : undefined);
}

export function causeTexts({ summary, evidence, remedy, facts }: Cause): PageProblem {
  // The scheduler appends why preemption doesn't help, which is longer than the cause.
  const message = evidence.replace(/ (?:no new claims to deallocate, )?preemption: \d.*/, '');
  const shown = message.toLowerCase().endsWith(summary.toLowerCase()) ? '' : message;
  return {
    summary: visibleLine(summary),
    evidence: visibleLine(shown),
    remedy: visibleLine(remedy),
    ...(facts && { circumstances: facts.map(visibleLine) }),
  };
}

export function describeSince(
  since: number | undefined,
  now: number,
  member = '',
): Pick<PageProblem, 'since'> {
  if (since === undefined) return {};
  const values = [timeText(since, 'short'), formatDuration(Math.max(0, now - since))];
  return { since: join(visible(member), l10n.t('Not ready since {0} ({1})', ...values)) };
}
