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
import { latestLines, type LogPart, type LogView, SHOWN } from './logs.ts';

/**
 * The pause (ms) after a part. It grows with the part, so that a flood of lines leaves time to read the logs.
 * The editor adds its own pause: see logDocument.ui.ts.
 */
const PAUSE = { least: 40, perLine: 0.5, most: 500 };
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
  /** The matches that lines after `sent` can continue. */
  continuations?: Continuations;
  /** True if lines were skipped because too many arrived at once. */
  isBehind?: boolean;
  /** True if the view has stopped showing new lines, because it is paused or its filter has failed. */
  isStopped?: boolean;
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
      const continuations = new Continuations();
      for await (const records of this.#deps.file.forwards()) {
        if (!records) yield `[${l10n.t('Earlier lines are no longer stored.')}]\n`;
        const lines = this.#parse(records ?? [], view);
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
    const pause = shown.isBehind ? PAUSE.most : (part.text.split('\n').length - 1) * PAUSE.perLine;
    this.#pauseEndsAt = this.#deps.clock.now() + Math.min(PAUSE.most, Math.max(PAUSE.least, pause));
    // Another view may have been requested in the meantime.
    if (shown !== this.#shown || (part.text === '' && !isNewView)) return;
    const head = part.starts ? filterNotice(shown.view) : '';
    const foot = paused ? `[${l10n.t('Paused. Use Resume Log to show new lines.')}]\n` : '';
    await this.#deps.send({ ...part, text: head + part.text + foot, isNewView });
  }

  /**
   * Returns the next part for the editor. If too many lines arrive at once, the part contains only the latest
   * lines. Once the editor has caught up, the next part contains the whole text, including the skipped lines.
   */
  async #next(shown: Shown): Promise<LogPart> {
    const wasBehind = shown.isBehind;
    const { text, starts } = await this.#find(shown, shown.sent ?? 0, PART);
    shown.isBehind = starts === 'later';
    if (shown.isBehind) this.#sendSoon();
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
    for await (const selected of this.#selectBackwards(shown, begin, end)) {
      const found = format(selected, shown.view)
        .flatMap((line) => cutLine(line, LONGEST_LINE, mark))
        .concat(lines);
      lines = latestLines(found, limit);
      if (lines.length < found.length) return { text: joinLines(lines), starts: 'later' };
    }
    return { text: joinLines(lines), starts: begin === 0 && file.isCut ? 'later' : 'first' };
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
    for await (const records of this.#deps.file.backwards(begin, end)) {
      const lines = this.#parse(records, view);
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

  #parse(records: readonly string[], { raw }: LogView): readonly StoredLine[] {
    return records.map((record) => {
      const end = record.indexOf('\t');
      const name = this.#deps.isMerged && end > 0 ? `${record.slice(0, end)} ` : '';
      const { time, text } = parseLine(record.slice(end + 1));
      return { name, time, original: text, text: raw ? text : formatJsonLine(text), isNotice: end === 0 };
    });
  }
}

export function cannotStore({ message }: Error): UserError {
  return new UserError({ code: 'invalid', message: l10n.t("Can't store the log: {0}", message) });
}

function format(lines: readonly StoredLine[], { timestamps }: LogView): readonly string[] {
  return lines.map(({ name, time, text }) => (timestamps && time ? `${name}${time} ${text}` : name + text));
}

function filterNotice({ filter }: LogView): string {
  return filter === '' ? '' : `[${l10n.t('Filter: {0}', filter)}]\n`;
}

function joinLines(lines: readonly string[]): string {
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}
