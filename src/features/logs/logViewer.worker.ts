import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import { UserError } from '../../base/errors.ts';
import { formatJsonLine } from '../../base/jsonLine.ts';
import type { Clock } from '../../base/timers.ts';
import { cutLine } from '../../kube/api/lines.ts';
import type { LogFile } from './logFile.worker.ts';
import {
  compileFilter,
  Continuations,
  type LineFilter,
  type Searched,
  type StoredLine,
} from './logFilter.worker.ts';
import { CONTINUED, type LogLine, parseLine } from './logLines.ts';
import { latestLines, type LogPart, type LogView, SHOWN, type ShownLine } from './logs.ts';

/**
 * The pause (ms) after a part. It grows with the part, so that a flood of lines leaves time to read the logs.
 * The editor adds its own pause: see logDocument.ui.ts.
 */
const PAUSE = { least: 40, perLine: 0.5, most: 500 };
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
  /** The offset at which the first part ends, so that it has the lines of a reader. */
  readonly firstEnd?: number;
  /** The offset after the last line that the editor has received. */
  sent?: number;
  /** The matches that lines after `sent` can continue. */
  continuations?: Continuations;
  /** True if the view has stopped showing new lines, because it is paused or its filter has failed. */
  isStopped?: boolean;
}

/** `starts` says that the lines replace the editor's, as in a {@link LogPart}. */
interface Found extends Pick<LogPart, 'starts'> {
  readonly lines: readonly ShownLine[];
}

/** Stores the lines of a log, and sends the editor the latest lines that match the user's filter. */
export class LogViewer implements Disposable {
  readonly #deps: Deps;
  /** The current view. Undefined after `dispose`. */
  #shown: Shown | undefined;
  #sending = Promise.resolve();
  /** Set until the part that it starts has been sent. */
  #timer: Disposable | undefined;
  #pauseEndsAt = 0;
  #hasUnsent = false;

  constructor(deps: Deps, view: LogView) {
    this.#deps = deps;
    this.#shown = { view, filter: compileFilter(view.filter, deps.clock) };
  }

  /** Stores lines. @throws UserError if that fails */
  async write(lines: readonly LogLine[]): Promise<void> {
    try {
      await this.#deps.file.append(lines.map(({ name, raw }) => `${name}\t${raw}`));
    } catch (error) {
      throw cannotStore(error as Error);
    }
    this.#sendSoon();
  }

  /**
   * Applies a view to stored and future lines. Unless it is paused, those after `end` follow later.
   * @throws UserError for an invalid filter
   */
  async show(view: LogView, end = this.#deps.file.end): Promise<void> {
    const filter = compileFilter(view.filter, this.#deps.clock);
    this.#shown?.filter?.dispose();
    const pausedAt = this.#shown?.pausedAt ?? end;
    this.#shown = { view, filter, ...(view.paused ? { pausedAt } : { firstEnd: end }) };
    await this.flush();
    if (end < this.#deps.file.end) this.#sendSoon();
  }

  /** Yields the stored lines that match the filter. @throws UserError if the filter takes too long */
  async *all(): AsyncGenerator<string> {
    if (!this.#shown) return;
    const { view } = this.#shown;
    const filter = compileFilter(view.filter, this.#deps.clock);
    try {
      yield joinLines(filterNotice(view));
      const continuations = new Continuations();
      for await (const records of this.#deps.file.forwards()) {
        if (!records) yield `[${l10n.t('Earlier lines are no longer stored.')}]\n`;
        const lines = this.#parse(records ?? [], view, 0);
        yield joinLines(format(filter ? continuations.select(await filter.search(lines)) : lines, view));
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

  get isRaw(): boolean {
    return this.#shown?.view.raw === true;
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#shown?.filter?.dispose();
    this.#shown = undefined;
    this.#deps.file.dispose();
  }

  #sendSoon(): void {
    const { clock } = this.#deps;
    this.#hasUnsent = true;
    if (this.#timer || !this.#shown) return;
    const sendUnlessPaused = async (): Promise<void> => {
      // Another part may have begun a pause in the meantime.
      if (clock.now() >= this.#pauseEndsAt) await this.flush();
      this.#timer = undefined;
      if (this.#hasUnsent) this.#sendSoon();
    };
    this.#timer = clock.after(Math.max(0, this.#pauseEndsAt - clock.now()), () => void sendUnlessPaused());
  }

  async #send(): Promise<void> {
    this.#hasUnsent = false;
    const shown = this.#shown;
    if (!shown || shown.isStopped) return;
    const { paused } = shown.view;
    const isNewView = shown.sent === undefined;
    let found: Found;
    try {
      found = await this.#find(shown, paused ? PAUSED : SHOWN);
      shown.isStopped = paused;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      found = {
        lines: [notice(`${error.message} ${error.remedy}`)],
        starts: isNewView ? 'first' : undefined,
      };
      shown.isStopped = true;
    }
    const { starts } = found;
    const pause = found.lines.length * PAUSE.perLine;
    this.#pauseEndsAt = this.#deps.clock.now() + Math.min(PAUSE.most, Math.max(PAUSE.least, pause));
    // Another view may have been requested in the meantime.
    if (shown !== this.#shown || (found.lines.length === 0 && !isNewView)) return;
    const lines = (starts ? filterNotice(shown.view) : []).concat(
      found.lines,
      paused ? [notice(l10n.t('Paused. Use Resume Log to show new lines.'))] : [],
    );
    const ends = lines.map(({ end }) => end).filter(Number.isFinite);
    await this.#deps.send({ text: joinLines(lines), ends, starts, isNewView });
  }

  /** Returns the latest matching lines that the editor hasn't received. */
  async #find(shown: Shown, limit: typeof SHOWN): Promise<Found> {
    const { file, isMerged } = this.#deps;
    const mark = isMerged ? CONTINUED : '';
    const begin = shown.sent;
    shown.sent = shown.pausedAt ?? (begin === undefined ? shown.firstEnd : undefined) ?? file.end;
    let lines: readonly ShownLine[] = [];
    for await (const selected of this.#selectBackwards(shown, begin ?? 0, shown.sent)) {
      const found = format(selected, shown.view)
        .flatMap(({ text, end }) => cutLine(text, LONGEST_LINE, mark).map((piece) => ({ text: piece, end })))
        .concat(lines);
      lines = latestLines(found, limit);
      if (lines.length < found.length) return { lines, starts: 'later' };
    }
    if (begin !== undefined) return { lines };
    return { lines, starts: file.isCut ? 'later' : 'first' };
  }

  /** Yields the lines that pass the filter in batches, newest first. */
  async *#selectBackwards(shown: Shown, begin: number, end: number): AsyncGenerator<readonly StoredLine[]> {
    const { view, filter } = shown;
    const atBegin = (begin > 0 && shown.continuations) || new Continuations();
    // A batch can begin with the continuation of a line, so it waits for the batch before it.
    let waiting: Searched | undefined;
    let atEnd: Continuations | undefined;
    const selectAfter = (earlier: Continuations, batch: Searched): readonly StoredLine[] => {
      shown.continuations = atEnd ??= earlier;
      return earlier.select(batch);
    };
    let batchBegin = end;
    for await (const records of this.#deps.file.backwards(begin, end)) {
      batchBegin -= records.reduce((sum, record) => sum + storedSize(record), 0);
      const lines = this.#parse(records, view, batchBegin);
      if (!filter) {
        yield lines;
        continue;
      }
      const batch = await filter.search(lines);
      if (waiting) yield selectAfter(Continuations.after(batch), waiting);
      waiting = batch;
    }
    if (waiting) yield selectAfter(atBegin, waiting);
  }

  #parse(records: readonly string[], { raw }: LogView, begin: number): readonly StoredLine[] {
    let end = begin;
    return records.map((record) => {
      end += storedSize(record);
      const tab = record.indexOf('\t');
      const name = this.#deps.isMerged && tab > 0 ? `${record.slice(0, tab)} ` : '';
      const { time, text } = parseLine(record.slice(tab + 1));
      return {
        name,
        time,
        original: text,
        text: raw ? text : formatJsonLine(text),
        isNotice: tab === 0,
        end,
      };
    });
  }
}

export function cannotStore({ message }: Error): UserError {
  return new UserError({ code: 'invalid', message: l10n.t("Can't store the log: {0}", message) });
}

function format(lines: readonly StoredLine[], { timestamps }: LogView): readonly ShownLine[] {
  return lines.map(({ name, time, text, end }) => ({
    text: timestamps && time ? `${name}${time} ${text}` : name + text,
    end,
  }));
}

function storedSize(record: string): number {
  return Buffer.byteLength(record) + 1;
}

function filterNotice({ filter }: LogView): readonly ShownLine[] {
  return filter === '' ? [] : [notice(l10n.t('Filter: {0}', filter), 0)];
}

function notice(text: string, end = Infinity): ShownLine {
  return { text: `[${text}]`, end };
}

function joinLines(lines: readonly ShownLine[]): string {
  return lines.map(({ text }) => `${text}\n`).join('');
}
