import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import { code } from '../../manifests/language/markdown.ts';
import { join, restartsText } from '../../views/text/rowText.ts';
import { lineCauses } from './lineCauses.ts';
import { topProblems, type EventLine, type MemberLine, type Page, type PageProblem } from './page.ts';

/** Chat messages are short. */
const MAX_WARNINGS = 5;

/** A word such as `db-0`, `2/3` or `14:02`, with punctuation. No dot inside: chats link host names. */
const HARMLESS_WORD = /^["(]?[\p{L}\p{N}·]+(?:(?:[-/']|(?<=\d):(?=\d))[\p{L}\p{N}]+)*[%")]*[.,:;]?$/u;

/**
 * Summarizes a page for a chat. Uses lists, because few chats show tables. Text from the cluster can't become
 * a link or mention somebody. Omits the log of the selected pod. `connection` says why the page is outdated,
 * if it is.
 */
export function pageMarkdown(page: Page, date: Date, connection = ''): string {
  const { kind, name, status, origin, fullContext, members, total, events = [] } = page;
  const warnings = events.filter(({ type }) => type === 'warning').slice(0, MAX_WARNINGS);
  const more = total > members.length ? [`- ${l10n.t('{0} more', total - members.length)}`] : [];
  // The reader has other contexts, and may not recognize the short name.
  const location = fullContext === undefined ? origin : [...origin, fullContext];
  const causes = lineCauses(page);
  const blocks = [
    [`**${kind}** ${inert(name)}: ${inert(status)}`, join(...location.map(inert), date.toISOString())],
    connection ? [`**${l10n.t('Outdated')}:** ${inert(connection)}`] : [],
    ...topProblems(page).flatMap((problem) => [problemLines(problem), ...evidenceBlocks(problem)]),
    [...members.map((member) => memberLine({ ...member, cause: causes.get(member.id) })), ...more],
    warnings.length > 0 ? [`**${l10n.t('Warnings')}**`, ...warnings.map(eventLine)] : [],
  ];
  const paragraphs = blocks.map((lines) => lines.join('\n')).filter(Boolean);
  return `${paragraphs.join('\n\n')}\n`;
}

function problemLines({ summary, since, evidence, remedy }: PageProblem): readonly string[] {
  const items = [since && inert(since), evidence && code(evidence), l10n.t('Next step: {0}', inert(remedy))];
  return [`**${l10n.t('Cause')}:** ${inert(summary)}`, ...items.filter(Boolean).map((item) => `- ${item}`)];
}

function evidenceBlocks({
  logs = [],
  related,
  responsibleObject,
}: PageProblem): readonly (readonly string[])[] {
  return [
    ...logs.map(({ label, lines }) => fenced([`# ${label}`, ...lines])),
    related ? [code(related.text)] : [],
    responsibleObject ? fenced([`# ${responsibleObject.object}`, responsibleObject.kubectl]) : [],
  ];
}

/** Returns a code block that no line can end. Some chats end even a longer fence at three backticks. */
function fenced(lines: readonly string[]): readonly string[] {
  return ['```', ...lines.map((line) => line.replaceAll('```', "'''")), '```'];
}

function memberLine(member: MemberLine): string {
  const { name, namespace, state, cause, role, node, version, restarts = 0, volume } = member;
  const full = volume?.isHigh ? volume.label : undefined;
  const texts = [cause, node === name ? undefined : node, version, full].map((text) => text && inert(text));
  return `- ${inert(namespace ? `${namespace}/${name}` : name)}: ${join(state, role, ...texts, restartsText(restarts))}`;
}

function eventLine({ reason, message, objects, count, age }: EventLine): string {
  const times = join(l10n.t('{0} ago', age), count > 1 ? `×${count}` : '');
  return `- ${inert(objects)}: ${code(`${reason}: ${message}`)} (${times})`;
}

/** Formats only those words of untrusted text as code that could be markup, a link or a mention. */
function inert(text: string): string {
  const words = visible(text).split(/\s/).filter(Boolean);
  return words.map((word) => (HARMLESS_WORD.test(word) ? word : code(word))).join(' ');
}
