import type { Disposable } from '../../base/disposable.ts';
import type { Clock } from '../../base/timers.ts';
import type { LogLine } from './logLines.ts';

/** The maximum number of characters that a source can buffer while it waits for other sources. */
const ROOM = 256 << 10;
/** After a source sends lines, the other sources wait this long (ms) for it to send more. */
const MORE_LINES_WAIT_MS = 250;
/** A source whose last line is at most `age` ms old has no backlog, so the others wait only `wait` ms. */
const LIVE = { age: 1_000, wait: 20 };
/** Other sources wait this long (ms) for the first line of a new source. */
const FIRST_LINE_WAIT_MS = 2_000;
/** The maximum time (ms) to hold back a line, because a source may be slow or have a wrong clock. */
const MAX_DELAY_MS = 5_000;
/** The interval (ms) between deliveries. Deliveries are more frequent when a buffer is full. */
const INTERVAL = 50;

export interface MergeSource extends Disposable {
  /** Returns a promise if the source must wait before it sends more. */
  readonly write: (lines: readonly LogLine[]) => Promise<void> | undefined;
}

interface Source {
  /** The lines that haven't been delivered yet, in chronological order. */
  lines: LogLine[];
  size: number;
  latest: number;
  /** Until this time, other sources wait for this one, because it may still send older lines. */
  awaitedUntil: number;
  /** When the first line started to wait for other sources. */
  heldSince: number | undefined;
  /** True if this source has fallen so far behind that the others no longer wait for it. */
  isBehind: boolean;
  hasEnded: boolean;
  resume: (() => void)[];
}

/**
 * Merges logs by time. A line is delivered once each of the other logs has either sent a newer line or been
 * quiet for a moment. Keeps the order within each log, and buffers a limited number of lines.
 */
export class LogMerge implements Disposable {
  readonly #clock: Clock;
  readonly #deliver: (lines: readonly LogLine[]) => Promise<void>;
  readonly #sources = new Set<Source>();
  #timer: { readonly at: number; readonly own: Disposable } | undefined;
  #delivering: Promise<void> | undefined;
  /** The newest timestamp delivered so far. */
  #latest = 0;
  /** The value of `#latest` when the waiting times were last reset. */
  #checkpoint = 0;

  /** `deliver` must not reject. It is called again only after the previous call has resolved. */
  constructor(clock: Clock, deliver: (lines: readonly LogLine[]) => Promise<void>) {
    this.#clock = clock;
    this.#deliver = deliver;
  }

  add(): MergeSource {
    const source: Source = {
      lines: [],
      size: 0,
      latest: 0,
      awaitedUntil: this.#clock.now() + FIRST_LINE_WAIT_MS,
      heldSince: undefined,
      isBehind: false,
      hasEnded: false,
      resume: [],
    };
    this.#sources.add(source);
    return {
      write: (lines) => this.#write(source, lines),
      dispose: () => {
        source.hasEnded = true;
        this.#schedule(0);
      },
    };
  }

  /** Delivers everything without waiting for sources. */
  async flush(): Promise<void> {
    await this.#delivering;
    for (const source of this.#sources) source.hasEnded = true;
    await this.#run();
  }

  dispose(): void {
    this.#timer?.own.dispose();
    this.#timer = undefined;
    for (const { resume } of this.#sources) for (const go of resume) go();
    this.#sources.clear();
  }

  #write(source: Source, lines: readonly LogLine[]): Promise<void> | undefined {
    if (!this.#sources.has(source)) return undefined;
    for (const line of lines) {
      const isLater = line.at >= source.latest || (line.at > 0 && source.lines.length === 0);
      if (isLater) source.latest = line.at;
      source.lines.push(isLater ? line : { ...line, at: source.latest });
      source.size += line.raw.length;
    }
    const now = this.#clock.now();
    const isLive = Math.abs(this.#clock.date() - source.latest) <= LIVE.age;
    source.awaitedUntil = now + (isLive ? LIVE.wait : MORE_LINES_WAIT_MS);
    this.#awaitFullSources(now + MORE_LINES_WAIT_MS);
    source.isBehind &&= source.latest < this.#latest;
    const isFull = source.size >= ROOM;
    this.#schedule(isFull ? 0 : INTERVAL);
    return isFull ? new Promise((resolve) => source.resume.push(resolve)) : undefined;
  }

  /** A source with a full buffer isn't quiet: it continues as soon as its lines are delivered. */
  #awaitFullSources(until: number): void {
    for (const source of this.#sources) if (source.size >= ROOM) source.awaitedUntil = until;
  }

  #schedule(ms: number): void {
    const at = this.#clock.now() + ms;
    if (this.#delivering || (this.#timer && this.#timer.at <= at)) return;
    this.#timer?.own.dispose();
    const own = this.#clock.after(ms, () => {
      this.#timer = undefined;
      void this.#run();
    });
    this.#timer = { at, own };
  }

  async #run(): Promise<void> {
    if (this.#delivering) return;
    const lines = this.#take();
    if (lines.length > 0) {
      this.#delivering = this.#deliver(lines);
      await this.#delivering;
      this.#delivering = undefined;
    }
    this.#resume();
    if ([...this.#sources].some((source) => source.size > 0)) this.#schedule(lines.length > 0 ? 0 : INTERVAL);
  }

  /** Lets sources continue as soon as they have room again. */
  #resume(): void {
    for (const source of this.#sources) {
      if (source.resume.length === 0 || source.size >= ROOM) continue;
      source.awaitedUntil = this.#clock.now() + MORE_LINES_WAIT_MS;
      for (const go of source.resume.splice(0)) go();
    }
  }

  /** Removes and returns the lines that can be delivered. */
  #take(): readonly LogLine[] {
    const now = this.#clock.now();
    const slowest = this.#slowest(now);
    const end = slowest?.latest ?? Infinity;
    // The wait for a source's first line can outlast the wait for the others.
    if (end === 0) this.#awaitFullSources(now + MORE_LINES_WAIT_MS);
    const taken: LogLine[] = [];
    let isHeldLong = false;
    for (const source of this.#sources) {
      moveLines(source, end, taken);
      if (source.lines.length > 0) source.heldSince ??= now;
      else if (source.hasEnded) this.#sources.delete(source);
      isHeldLong ||= now - (source.heldSince ?? now) >= MAX_DELAY_MS;
    }
    if (slowest && isHeldLong) slowest.isBehind = true;
    taken.sort((a, b) => a.at - b.at);
    this.#latest = Math.max(this.#latest, taken.at(-1)?.at ?? 0);
    this.#waitWhileCatchingUp();
    return taken;
  }

  /** Resets the waiting times while old lines are read. Their timestamps advance faster than any clock. */
  #waitWhileCatchingUp(): void {
    if (this.#latest - this.#checkpoint < 4 * MAX_DELAY_MS) return;
    this.#checkpoint = this.#latest;
    for (const source of this.#sources) source.heldSince = undefined;
  }

  /** Of the sources that may still send older lines, returns the one that is furthest behind. */
  #slowest(now: number): Source | undefined {
    let slowest: Source | undefined;
    for (const source of this.#sources) {
      if (source.awaitedUntil <= now || source.hasEnded || source.isBehind) continue;
      if (source.latest < (slowest?.latest ?? Infinity)) slowest = source;
    }
    return slowest;
  }
}

/** Moves a source's lines up to the time `end` to `taken`. */
function moveLines(source: Source, end: number, taken: LogLine[]): void {
  const before = taken.length;
  for (const line of source.lines) {
    if (line.at > end) break;
    taken.push(line);
    source.size -= line.raw.length;
  }
  if (taken.length === before) return;
  source.lines = source.lines.slice(taken.length - before);
  source.heldSince = undefined;
}
