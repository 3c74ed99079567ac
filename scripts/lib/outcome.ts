export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** The name and error of each failed test, repeated at the end of a run. */
  readonly failures?: readonly string[];
}

export function sum(all: readonly Counts[]): Counts {
  const add = (key: 'passed' | 'failed' | 'skipped'): number =>
    all.reduce((total, counts) => total + counts[key], 0);
  return {
    passed: add('passed'),
    failed: add('failed'),
    skipped: add('skipped'),
    failures: all.flatMap(({ failures }) => failures ?? []),
  };
}

const head = (text: string): string => (text.length > 1500 ? `${text.slice(0, 1500)} …` : text);

export type Outcome =
  | { readonly type: 'ran'; readonly counts: Counts }
  /** The layer can't run on this machine. `remedy` says how to change that. */
  | { readonly type: 'skipped'; readonly why: string; readonly remedy: string };

export interface LayerResult {
  readonly name: string;
  readonly outcome: Outcome;
  readonly seconds: number;
  /** The processor time that the whole machine used during the layer. */
  readonly processorSeconds: number;
}

/** Counts a check as one test. */
export function check(name: string, passed: boolean): Counts {
  return passed
    ? { passed: 1, failed: 0, skipped: 0 }
    : { passed: 0, failed: 1, skipped: 0, failures: [name] };
}

export const countsText = ({ passed, failed, skipped }: Counts): string =>
  `${passed} passed, ${failed} failed, ${skipped} skipped`;

function cells({ name, outcome, seconds, processorSeconds }: LayerResult): string[] {
  const times = [`${seconds.toFixed(0)} s`, `${processorSeconds.toFixed(0)} s`];
  if (outcome.type === 'skipped') return [name, '-', '-', 'SKIPPED', ...times];
  const { passed, failed, skipped } = outcome.counts;
  return [name, String(passed), String(failed), String(skipped), ...times];
}

/**
 * Returns the final report, which ends with the line `N passed, N failed, N skipped`. A skipped layer counts as one skipped test, or as one
 * failed test if `mandatory` is set. `code` is 1 if a test failed or no tests ran.
 */
export function summary(
  results: readonly LayerResult[],
  mandatory: boolean,
): { readonly text: string; readonly code: number } {
  const rows = [['layer', 'passed', 'failed', 'skipped', 'time', 'processor'], ...results.map(cells)];
  const widths = rows[0]?.map((_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0))) ?? [];
  const table = rows.map((row) =>
    row.map((cell, i) => (i === 0 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0))).join('  '),
  );
  const total = { passed: 0, failed: 0, skipped: 0 };
  const loud: string[] = [];
  const failures: string[] = [];
  for (const { name, outcome } of results) {
    if (outcome.type === 'skipped') {
      total[mandatory ? 'failed' : 'skipped']++;
      loud.push(`*** Skipped ${name}: ${outcome.why}`, `    ${outcome.remedy}`);
      if (mandatory) loud.push('    Skipped layers fail in CI.');
    } else {
      total.passed += outcome.counts.passed;
      total.failed += outcome.counts.failed;
      total.skipped += outcome.counts.skipped;
      for (const failure of outcome.counts.failures ?? [])
        failures.push(`✖ ${name}: ${head(failure).replaceAll('\n', '\n    ')}`, '');
    }
  }
  const nothing = total.passed + total.failed === 0 ? ['No tests ran.'] : [];
  return {
    text: [...failures, ...table, '', ...loud, ...nothing, countsText(total)].join('\n'),
    code: total.failed > 0 || nothing.length > 0 ? 1 : 0,
  };
}
