import { visible } from '../base/visible.ts';
import type { Severity } from '../manifests/lint/rule.ts';
import type { CoverageReport } from './coverage.ts';
import type { FileResult, LocatedFinding } from './result.ts';

const colors = { error: 31, warning: 33, info: 36, hint: 90, bold: 1, dim: 2 } as const;

/** Colors a string, or returns it unchanged if colors are off. */
export type Paint = (text: string, color: keyof typeof colors) => string;

export const painted: Paint = (text, color) => `\u001b[${colors[color]}m${text}\u001b[0m`;
export const plain: Paint = (text) => text;

export function textReport({ file, findings }: FileResult, paint: Paint): string {
  return findings
    .map((finding) => {
      const { start, severity, message, code } = finding;
      const place = `${visible(file.name)}:${start.line}:${start.column}`;
      const title = `${paint(place, 'bold')}: ${paint(severity, severity)}: ${visible(message)} ${paint(`[${code}]`, 'dim')}`;
      const note = finding.note === undefined ? '' : `  ${paint(visible(finding.note), 'dim')}\n`;
      return `${title}\n${excerptText(finding, paint)}${note}\n`;
    })
    .join('');
}

/** The maximum number of characters to show per line. */
const longest = 100;

function excerptText({ start, severity, excerpt }: LocatedFinding, paint: Paint): string {
  const { text: line, start: first, end: last } = excerpt();
  const from = line.length > longest ? Math.max(0, first - 40) : 0;
  const shown = line.slice(from, from + longest);
  const width = Math.max(1, Math.min(last - from, shown.length) - (first - from));
  const marker = ' '.repeat(first - from) + paint('^'.repeat(width), severity);
  const margin = String(start.line);
  return [
    `${paint(`${margin} |`, 'dim')} ${oneToOne(shown)}`,
    `${paint(`${' '.repeat(margin.length)} |`, 'dim')} ${marker}`,
  ]
    .map((text) => `  ${text}\n`)
    .join('');
}

/** Replaces control characters and invisible characters with visible ones of the same width. */
function oneToOne(text: string): string {
  return text.replaceAll('\t', ' ').replace(/[^ ]/gu, (character) => visible(character) || ' ');
}

const nouns: Readonly<Record<Severity, string>> = {
  error: 'error',
  warning: 'warning',
  info: 'info message',
  hint: 'hint',
};

const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

/** Returns a summary such as `2 errors, 1 hint in 3 files`. */
export function summary(findings: readonly LocatedFinding[], files: number): string {
  const found = Object.entries(nouns).flatMap(([severity, noun]) => {
    const n = findings.filter((finding) => finding.severity === severity).length;
    return n > 0 ? [count(n, noun)] : [];
  });
  return `${found.length > 0 ? found.join(', ') : 'No problems'} in ${count(files, 'file')}\n`;
}

/** The number of charts or kinds that a line names. */
const MAX_NAMES = 5;

/** Says how many sets were checked, followed by a line for each reason why something wasn't. */
export function coverageText(report: CoverageReport): string {
  const { objects, sets, releases, skipped, skippedSets, charts, kinds } = report;
  const total = sets + sum(skippedSets.values());
  const share = total === sets ? String(sets) : `${sets} of ${total}`;
  const noun = total === 1 ? 'StatefulSet or DaemonSet' : 'StatefulSets and DaemonSets';
  const others = count(Math.max(0, objects - sets), 'other object');
  const lines = objects + total > 0 ? [`Checked ${share} ${noun}, and ${others}`] : [];
  if (releases > 0) lines.push(`Checked the values of ${count(releases, 'release')}`);
  for (const [address, reason] of report.failedUpdates)
    lines.push(`Used an earlier download of ${address}: ${reason}`);
  for (const [reason, gaps] of charts) {
    const names = listed([...new Set(gaps.map(({ chart = '' }) => chart))], MAX_NAMES);
    const remedy = gaps.some(({ download }) => download) ? '; use --download-charts' : '';
    lines.push(`Skipped ${count(gaps.length, 'chart')} (${names}): ${reason}${remedy}`);
  }
  for (const [reason, names] of skipped) {
    const paths = count(names.length, names.some((name) => name.endsWith('/')) ? 'path' : 'file');
    const inside = skippedSets.get(reason) ?? 0;
    const what = inside > 0 ? `${paths} with ${count(inside, 'workload')}` : paths;
    lines.push(`Skipped ${what} (${listed(names, 1)}): ${reason}`);
  }
  if (kinds.size > 0) {
    const counts = [...kinds].map(([kind, n]) => `${n} ${kind}`);
    const names = listed(counts, MAX_NAMES);
    lines.push(`Skipped ${count(sum(kinds.values()), 'object')} (${names}): their kinds aren't validated`);
  }
  return lines.map((line) => `${visible(line)}\n`).join('');
}

function sum(numbers: Iterable<number>): number {
  return [...numbers].reduce((a, b) => a + b, 0);
}

function listed(names: readonly string[], most: number): string {
  return (names.length > most ? [...names.slice(0, most), '…'] : names).join(', ');
}
