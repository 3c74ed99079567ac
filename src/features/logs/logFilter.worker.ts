import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import type { Clock } from '../../base/timers.ts';
import { filterProblem, parseFilter, type ShownLine } from './logs.ts';
import { beginEntry, type Entry, withCertainLine, withProbableLine } from './stackTraces.ts';

/** The time limit (ms) for one search. */
const TIMEOUT = 3_000;

export interface StoredLine extends Pick<ShownLine, 'end'> {
  /** The pod's name and a space, or '' unless logs are merged. */
  readonly name: string;
  /** Empty for a notice, and for the rest of a long line. */
  readonly time: string;
  /** The text as the container wrote it. */
  readonly original: string;
  /** The text to show, in which JSON may be formatted. */
  readonly text: string;
  readonly isNotice: boolean;
}

/** Consecutive lines, and which of them have the filter's text. */
export interface Searched {
  readonly lines: readonly StoredLine[];
  readonly matches: readonly boolean[];
  readonly isExcluding: boolean;
}

export interface LineFilter extends Disposable {
  /**
   * Must not be called again before it resolves.
   * @throws UserError for a regular expression that takes too long
   */
  search(lines: readonly StoredLine[]): Promise<Searched>;
}

/**
 * Compiles a log filter. Returns undefined if the filter is empty.
 * @throws UserError for an invalid filter
 */
export function compileFilter(filter: string, clock: Clock): LineFilter | undefined {
  const { isExcluding, text, flags } = parseFilter(filter);
  if (text === '') return undefined;
  if (filterProblem(filter) !== undefined)
    throw new UserError({ code: 'invalid', message: l10n.t('Invalid regular expression.') });
  // Only a piece of JSON is also searched for in the original. Otherwise, `level` would match a hidden key.
  const isJson = text.includes('"');
  const matcher = flags === undefined ? textMatcher(text, isJson) : expressionMatcher(text, flags, clock);
  return {
    async search(lines) {
      const shown = await matcher.test(lines.map(({ name, text }) => name + text));
      const original = isJson ? await matcher.test(lines.map(({ name, original }) => name + original)) : [];
      return { lines, matches: shown.map((isMatch, i) => isMatch || original[i] === true), isExcluding };
    },
    dispose: () => matcher.dispose(),
  };
}

/**
 * Extends each match to the lines of its container that continue it, like a stack trace. A line that may or
 * may not be a continuation is shown, both by a filter and by an exclusion.
 */
export class Continuations {
  /** The match that the next line of each container can continue. */
  readonly #entries = new Map<string, Entry | undefined>();

  static after(earlier: Searched): Continuations {
    const continuations = new Continuations();
    continuations.select(earlier);
    return continuations;
  }

  /** Returns the notices, and the lines that pass the filter. Call it with the batches in their order. */
  select({ lines, matches, isExcluding }: Searched): readonly StoredLine[] {
    return lines.filter(
      (line, i) => line.isNotice || this.#isInMatch(line, matches[i] === true, isExcluding) !== isExcluding,
    );
  }

  #isInMatch({ name, time, original }: StoredLine, isMatch: boolean, isExcluding: boolean): boolean {
    const entry = this.#entries.get(name);
    const isRestOfLine = time === '';
    if (isRestOfLine && entry) return true;
    const continued = entry && (isExcluding ? withCertainLine : withProbableLine)(entry, original);
    const next = continued ?? (isMatch ? beginEntry(original) : undefined);
    this.#entries.set(name, next);
    return next !== undefined;
  }
}

interface Matcher extends Disposable {
  test(texts: readonly string[]): Promise<readonly boolean[]>;
}

/** Ignores case, and the spaces between the fields of JSON. */
function textMatcher(text: string, isJson: boolean): Matcher {
  const normalize = (one: string): string =>
    (isJson ? one.replaceAll('": ', '":').replaceAll(', "', ',"') : one).toLowerCase();
  const wanted = normalize(text);
  return {
    test: (texts) => Promise.resolve(texts.map((one) => normalize(one).includes(wanted))),
    dispose: () => undefined,
  };
}

const CODE = `
const { parentPort, workerData } = require('node:worker_threads');
const expression = new RegExp(workerData.text, workerData.flags);
parentPort.on('message', (texts) => parentPort.postMessage(texts.map((text) => expression.test(text))));
`;

/** A regular expression can take forever even on a short line, so it runs in a thread of its own. */
function expressionMatcher(text: string, flags: string, clock: Clock): Matcher {
  const thread = new Worker(CODE, { eval: true, workerData: { text, flags } });
  const ended = new AbortController();
  thread.on('error', () => undefined); // Out of memory. The thread then exits.
  thread.on('exit', () => ended.abort());
  return {
    async test(texts) {
      const timer = clock.after(TIMEOUT, () => void thread.terminate());
      try {
        thread.postMessage(texts);
        const [matches] = (await once(thread, 'message', { signal: ended.signal })) as [readonly boolean[]];
        return matches;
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
