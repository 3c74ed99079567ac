import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import type { Clock } from '../../base/timers.ts';
import { parseFilter } from './logs.ts';

/** The time limit (ms) for one call to `select`. */
const TIMEOUT = 3_000;

export interface LineFilter extends Disposable {
  /**
   * Checks which lines to show. Must not be called again before it resolves.
   * @throws UserError for a regular expression that takes too long
   */
  select(lines: readonly string[]): Promise<readonly boolean[]>;
}

/**
 * Compiles a log filter. Returns undefined if the filter is empty.
 * @throws UserError for an invalid filter
 */
export function compileFilter(filter: string, clock: Clock): LineFilter | undefined {
  const { isExcluding, text, flags } = parseFilter(filter);
  if (text === '') return undefined;
  if (flags !== undefined) return expressionFilter(text, flags, isExcluding, clock);
  const wanted = text.toLowerCase();
  return {
    select: (lines) =>
      Promise.resolve(lines.map((line) => line.toLowerCase().includes(wanted) !== isExcluding)),
    dispose: () => undefined,
  };
}

const CODE = `
const { parentPort, workerData } = require('node:worker_threads');
const expression = new RegExp(workerData.text, workerData.flags);
parentPort.on('message', (lines) =>
  parentPort.postMessage(lines.map((line) => expression.test(line) !== workerData.isExcluding)));
`;

/** A regular expression can take forever even on a short line, so it runs in a thread of its own. */
function expressionFilter(text: string, flags: string, isExcluding: boolean, clock: Clock): LineFilter {
  assertValid(text, flags);
  const thread = new Worker(CODE, { eval: true, workerData: { text, flags, isExcluding } });
  const ended = new AbortController();
  thread.on('error', () => undefined); // Out of memory. The thread then exits.
  thread.on('exit', () => ended.abort());
  return {
    async select(lines) {
      const timer = clock.after(TIMEOUT, () => void thread.terminate());
      try {
        thread.postMessage(lines);
        const [selected] = (await once(thread, 'message', { signal: ended.signal })) as [readonly boolean[]];
        return selected;
      } catch {
        throw new UserError({
          code: 'invalid',
          message: l10n.t('The regular expression takes too long.'),
          remedy: l10n.t('Simplify it: nested repetitions such as (a+)+ are slow.'),
        });
      } finally {
        timer.dispose();
      }
    },
    dispose: () => void thread.terminate(),
  };
}

function assertValid(text: string, flags: string): void {
  try {
    // eslint-disable-next-line no-restricted-globals -- Only checks the syntax.
    new RegExp(text, flags);
  } catch {
    throw new UserError({ code: 'invalid', message: l10n.t('Invalid regular expression.') });
  }
}
