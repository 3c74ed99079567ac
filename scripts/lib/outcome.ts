import { isNotApplicable } from '../../test/support/skips.ts';

/** A test, suite or layer that didn't run. */
interface Skip {
  readonly name: string;
  readonly why: string;
}

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skips: readonly Skip[];
  /** The name and error of each failed test, repeated at the end of a run. */
  readonly failures?: readonly string[];
}

export function sum(all: readonly Counts[]): Counts {
  const add = (key: 'passed' | 'failed'): number => all.reduce((total, counts) => total + counts[key], 0);
  return {
    passed: add('passed'),
    failed: add('failed'),
    skips: all.flatMap(({ skips }) => skips),
    failures: all.flatMap(({ failures }) => failures ?? []),
  };
}

const head = (text: string): string => (text.length > 1500 ? `${text.slice(0, 1500)} …` : text);

export interface LayerResult {
  readonly name: string;
  readonly counts: Counts;
  readonly seconds: number;
  /** The processor time that the whole machine used during the layer. */
  readonly processorSeconds: number;
}

/** Counts a check as one test. */
export function check(name: string, passed: boolean): Counts {
  return passed ? { passed: 1, failed: 0, skips: [] } : { passed: 0, failed: 1, skips: [], failures: [name] };
}

export const countsText = ({ passed, failed, skips }: Counts): string =>
  `${passed} passed, ${failed} failed, ${skips.length} skipped`;

/** Turns skips into failures, except those that aren't applicable. */
export function failSkips(counts: Counts): Counts {
  const failures = counts.skips
    .filter(({ why }) => !isNotApplicable(why))
    .map(({ name, why }) => check(`${name}: Skipped, which fails in CI. ${why}`, false));
  return sum([{ ...counts, skips: counts.skips.filter(({ why }) => isNotApplicable(why)) }, ...failures]);
}

function cells({ name, counts, seconds, processorSeconds }: LayerResult): string[] {
  const times = [`${seconds.toFixed(0)} s`, `${processorSeconds.toFixed(0)} s`];
  return [name, String(counts.passed), String(counts.failed), String(counts.skips.length), ...times];
}

/**
 * Returns the final report, which ends with the line `N passed, N failed, N skipped`. `code` is 1 if a test
 * failed or no tests ran.
 */
export function summary(results: readonly LayerResult[]): { readonly text: string; readonly code: number } {
  const rows = [['layer', 'passed', 'failed', 'skipped', 'time', 'processor'], ...results.map(cells)];
  const widths = rows[0]?.map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0))) ?? [];
  const table = rows.map((row) =>
    row.map((cell, i) => (i === 0 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0))).join('  '),
  );
  const total = sum(results.map(({ counts }) => counts));
  const failures = results.flatMap(({ name, counts }) =>
    (counts.failures ?? []).map((failure) => `✖ ${name}: ${head(failure).replaceAll('\n', '\n    ')}\n`),
  );
  const skips = [...Map.groupBy(total.skips, ({ why }) => why)].flatMap(([why, group]) => [
    `*** Skipped: ${why}`,
    ...group.map(({ name }) => `    ${name}`),
  ]);
  const nothing = total.passed + total.failed === 0 ? ['No tests ran.'] : [];
  return {
    text: [...failures, ...table, '', ...skips, ...nothing, countsText(total)].join('\n'),
    code: total.failed > 0 || nothing.length > 0 ? 1 : 0,
  };
}
