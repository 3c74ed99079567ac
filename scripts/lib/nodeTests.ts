import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { runNode } from './child.ts';
import type { Counted } from './countReporter.ts';
import { slowestFirst, tookSeconds } from './durations.ts';
import { type Counts, type Outcome, skip, sum } from './outcome.ts';
import type { Output } from './output.ts';
import { root } from './paths.ts';

/** The time limit for a test file, in ms. A file that exceeds it counts as failed. */
const limit = 8 * 60_000;

/** The default time limit for a test, in ms. */
const testLimit = 6 * 60_000;

export interface NodeTestOptions {
  readonly grep?: string | undefined;
  /**
   * One environment for each parallel process. Each process runs one file at a time. With `one process`, a single process runs all files,
   * which is faster for short tests.
   */
  readonly slots: readonly NodeJS.ProcessEnv[] | 'one process';
  readonly output: Output;
  /** Receives a line for each completed file. */
  readonly progress?: (line: string) => void;
}

/** Runs test files. Paths are relative to the repository root. */
export async function nodeTests(files: readonly string[], options: NodeTestOptions): Promise<Outcome> {
  if (files.length === 0) return skip('it has no tests.', 'Write one.');
  const { slots } = options;
  if (slots === 'one process') {
    return { is: 'ran', counts: await runFiles(['--test', '--test-isolation=none', ...files], {}, options) };
  }
  const waiting = slowestFirst(files);
  const counts: Counts[] = [];
  const work = async (env: NodeJS.ProcessEnv): Promise<void> => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift()) {
      const began = performance.now();
      const made = await runFiles([file], env, options);
      counts.push(made);
      const seconds = (performance.now() - began) / 1000;
      if (made.failed === 0 && !options.grep) tookSeconds(file, seconds);
      const result = made.failed > 0 ? `${made.failed} FAILED` : `${made.passed} passed`;
      options.progress?.(
        `${basename(file)}: ${result}, ${seconds.toFixed(1)} s (file ${counts.length} of ${files.length})`,
      );
    }
  };
  await Promise.all(slots.map(work));
  return { is: 'ran', counts: sum(counts) };
}

/** Runs test files in one process. Omit `--test` for a single file, so that the output is complete when the process exits. */
async function runFiles(
  what: readonly string[],
  env: NodeJS.ProcessEnv,
  options: NodeTestOptions,
): Promise<Counts> {
  const temp = await mkdtemp(join(tmpdir(), 'kube-sets-counts-'));
  const counts = join(temp, 'counts');
  const code = await runNode(
    [
      `--test-timeout=${testLimit}`,
      // A failed test may leave sockets or timers open.
      '--test-force-exit',
      ...['--test-reporter=spec', '--test-reporter-destination=stdout'],
      `--test-reporter=${new URL('countReporter.ts', import.meta.url).href}`,
      `--test-reporter-destination=${counts}`,
      ...(options.grep ? [`--test-name-pattern=${options.grep}`] : []),
      ...what,
    ],
    // A single process runs all unit tests, so it needs more time.
    { cwd: root, env, limit: options.slots === 'one process' ? 4 * limit : limit, output: options.output },
  );
  const text = await readFile(counts, 'utf8').catch(() => '');
  await rm(temp, { recursive: true, force: true });
  return judge(
    text
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as Counted),
    code,
    what.at(-1) ?? '',
    options.output,
  );
}

/** Returns the test counts. Adds a failure if results are missing, or if the process failed although all tests passed. */
function judge(lines: readonly Counted[], code: number | undefined, file: string, output: Output): Counts {
  const number = (is: Counted['is']): number => lines.filter((line) => line.is === is).length;
  const failed = lines.filter((line) => line.is === 'failed');
  const failures = failed.map(({ name, why }) => `${name}: ${why}`);
  const counts = {
    passed: number('passed'),
    failed: failures.length,
    skipped: number('skipped'),
    failures,
  };
  const wrong = (why: string): Counts => {
    output.write(`${file}: ${why}\n`);
    return { ...counts, failed: counts.failed + 1, failures: [...failures, `${file}: ${why}`] };
  };
  const ended = `the process ${code === undefined ? 'was stopped by a signal' : `exited with code ${code}`}`;
  const last = lines.find((line) => line.is === 'end');
  if (!last) return wrong(`${ended} before its tests completed.`);
  const passed = counts.passed + number('file');
  if (passed !== last.passed) return wrong(`${last.passed} tests passed, but ${passed} were counted.`);
  if (code !== 0 && counts.failed === 0) return wrong(`${ended}, but no test failed.`);
  return counts;
}
