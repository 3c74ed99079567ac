import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import { formatJsonLine } from '../../base/jsonLine.ts';
import { type Clock, Throttle } from '../../base/timers.ts';
import { cutLine } from '../../kube/api/lines.ts';
import type { LogFile } from './logFile.worker.ts';
import { CONTINUED, type LogLine, parseLine } from './logLines.ts';
import { filterProblem, latestLines, type LogPart, type LogView, parseFilter, SHOWN } from './logs.ts';

/** The time limit (ms) for one call to `select`. */
const TIMEOUT = 3_000;

interface LineFilter extends Disposable {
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
function compileFilter(filter: string, clock: Clock): LineFilter | undefined {
  const { isExcluding, text, flags } = parseFilter(filter);
  if (text === '') return undefined;
  if (filterProblem(filter) !== undefined)
    throw new UserError({ code: 'invalid', message: l10n.t('Invalid regular expression.') });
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

/** The interval (ms) between updates of the editor. */
const INTERVAL = 500;
/** The maximum size of one update. Nobody can read more, and it would slow down the editor. */
const PART = { lines: 1_000, characters: 1 << 20 };
const PAUSED = { lines: 50_000, characters: 8 << 20 };

/** The maximum number of characters in a line. VS Code doesn't render the rest. */
const LONGEST_LINE = 10_000;

interface Deps {
  readonly file: LogFile;
  readonly clock: Clock;
  /** Whether the pod's name precedes each line. */
  readonly isMerged: boolean;
  /** Sends a part to the editor. Resolves once the part has been processed, and must not reject. */
  readonly send: (part: LogPart) => Promise<void>;
}

/** A view of the log, and how much of it the editor has received. */
interface Shown {
  readonly view: LogView;
  readonly filter: LineFilter | undefined;
  /** The offset of the log's end when it was paused. */
  readonly pausedAt?: number;
  /** The offset after the last line that the editor has received. */
  sent?: number;
  /** True if lines were skipped because too many arrived at once. */
  isBehind?: boolean;
  /** True if the view has stopped showing new lines, because it is paused or its filter has failed. */
  isStopped?: boolean;
}

/** Stores the lines of a log, and sends the editor the latest lines that match the user's filter. */
export class LogViewer implements Disposable {
  readonly #deps: Deps;
  readonly #soon: Throttle;
  /** The current view. Undefined after `dispose`. */
  #shown: Shown | undefined;
  #sending = Promise.resolve();

  constructor(deps: Deps, view: LogView) {
    this.#deps = deps;
    this.#soon = new Throttle(deps.clock, INTERVAL, () => void this.flush());
    this.#shown = { view, filter: compileFilter(view.filter, deps.clock) };
  }

  /** Stores lines. @throws UserError if that fails */
  async write(lines: readonly LogLine[]): Promise<void> {
    try {
      await this.#deps.file.append(lines.map(({ name, raw }) => `${name}\t${raw}`));
    } catch (error) {
      throw cannotStore(error as Error);
    }
    this.#soon.request();
  }

  /** Applies a view to stored and future lines. @throws UserError for an invalid filter */
  async show(view: LogView): Promise<void> {
    const filter = compileFilter(view.filter, this.#deps.clock);
    this.#shown?.filter?.dispose();
    const pausedAt = this.#shown?.pausedAt ?? this.#deps.file.end;
    this.#shown = { view, filter, ...(view.paused ? { pausedAt } : {}) };
    await this.flush();
  }

  /** Yields the stored lines that match the filter. @throws UserError if the filter takes too long */
  async *all(): AsyncGenerator<string> {
    if (!this.#shown) return;
    const { view } = this.#shown;
    const filter = compileFilter(view.filter, this.#deps.clock);
    try {
      yield filterNotice(view);
      for await (const records of this.#deps.file.forwards()) {
        if (records) yield joinLines(await this.#select(records, { view, filter }));
        else yield `[${l10n.t('Earlier lines are no longer stored.')}]\n`;
      }
    } finally {
      filter?.dispose();
    }
  }

  /** Sends any lines that the editor hasn't received yet. */
  flush(): Promise<void> {
    this.#sending = this.#sending.then(() => this.#send());
    return this.#sending;
  }

  dispose(): void {
    this.#soon.dispose();
    this.#shown?.filter?.dispose();
    this.#shown = undefined;
    this.#deps.file.dispose();
  }

  async #send(): Promise<void> {
    const shown = this.#shown;
    if (!shown || shown.isStopped) return;
    const { paused } = shown.view;
    const isNewView = shown.sent === undefined;
    const limit = paused ? PAUSED : SHOWN;
    let part: LogPart;
    try {
      part = await (isNewView ? this.#find(shown, 0, limit) : this.#next(shown));
      shown.isStopped = paused;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      part = { text: `[${error.message} ${error.remedy}]\n`, ...(isNewView ? { starts: 'first' } : {}) };
      shown.isStopped = true;
    }
    // Another view may have been requested in the meantime.
    if (shown !== this.#shown || (part.text === '' && !isNewView)) return;
    const head = part.starts ? filterNotice(shown.view) : '';
    await this.#deps.send({ ...part, text: head + part.text, isNewView });
  }

  /**
   * Returns the next part for the editor. If too many lines arrive at once, the part contains only the latest
   * lines. Once the editor has caught up, the next part contains the whole text, including the skipped lines.
   */
  async #next(shown: Shown): Promise<LogPart> {
    const wasBehind = shown.isBehind;
    const { text, starts } = await this.#find(shown, shown.sent ?? 0, PART);
    shown.isBehind = starts === 'later';
    if (shown.isBehind) this.#soon.request();
    else if (wasBehind) return this.#find(shown, 0, SHOWN);
    return shown.isBehind ? { text, starts: 'later' } : { text };
  }

  /** Returns the latest matching lines after an offset. */
  async #find(shown: Shown, begin: number, limit: typeof SHOWN): Promise<LogPart> {
    const { file, isMerged } = this.#deps;
    const mark = isMerged ? CONTINUED : '';
    const end = shown.pausedAt ?? file.end;
    shown.sent = end;
    let lines: readonly string[] = [];
    for await (const records of file.backwards(begin, end)) {
      const selected = await this.#select(records, shown);
      const found = selected.flatMap((line) => cutLine(line, LONGEST_LINE, mark)).concat(lines);
      lines = latestLines(found, limit);
      if (lines.length < found.length) return { text: joinLines(lines), starts: 'later' };
    }
    return { text: joinLines(lines), starts: begin === 0 && file.isCut ? 'later' : 'first' };
  }

  /** Returns the lines that match the filter, and all notices. */
  async #select(records: readonly string[], { view, filter }: Shown): Promise<string[]> {
    const lines = records.map((record) => this.#parse(record, view));
    const text = (line: StoredLine): string => `${line.name}${view.timestamps ? line.time : ''}${line.text}`;
    if (!filter) return lines.map(text);
    const selected = await filter.select(lines.map((line) => line.name + line.text));
    return lines.filter((line, i) => line.isNotice || selected[i]).map(text);
  }

  #parse(record: string, { raw }: LogView): StoredLine {
    const end = record.indexOf('\t');
    const name = this.#deps.isMerged && end > 0 ? `${record.slice(0, end)} ` : '';
    const { time, text } = parseLine(record.slice(end + 1));
    return {
      name,
      time: time === '' ? '' : `${time} `,
      text: raw ? text : formatJsonLine(text),
      isNotice: end === 0,
    };
  }
}

export function cannotStore({ message }: Error): UserError {
  return new UserError({ code: 'invalid', message: l10n.t("Can't store the log: {0}", message) });
}

/** The parts of a line. `name` and `time` end with a space unless they are empty. */
interface StoredLine {
  readonly name: string;
  readonly time: string;
  readonly text: string;
  readonly isNotice: boolean;
}

function filterNotice({ filter }: LogView): string {
  return filter === '' ? '' : `[${l10n.t('Filter: {0}', filter)}]\n`;
}

function joinLines(lines: readonly string[]): string {
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}
