import type { Disposable } from './disposable.ts';

/** A clock that tests can replace. All times are in milliseconds. */
export interface Clock {
  /** A monotonic time for intervals and deadlines. */
  now(): number;
  /** Milliseconds since 1970. Can jump, so use it only to compare with external timestamps. */
  date(): number;
  /** Calls `run` after `ms` unless the result is disposed. */
  after(ms: number, run: () => void): Disposable;
}

export const systemClock: Clock = {
  now: () => performance.timeOrigin + performance.now(),
  date: () => Date.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return { dispose: () => clearTimeout(timer) };
  },
};

/** Calls `run` right after the first `request()`, then at most once every `interval` ms. */
export class Throttle implements Disposable {
  readonly #clock: Clock;
  readonly #interval: number;
  readonly #run: () => void;
  #last = -Infinity;
  #pending: Disposable | undefined;
  #isDisposed = false;

  constructor(clock: Clock, interval: number, run: () => void) {
    this.#clock = clock;
    this.#interval = interval;
    this.#run = run;
  }

  request(): void {
    if (this.#pending || this.#isDisposed) return;
    const wait = Math.max(0, this.#last + this.#interval - this.#clock.now());
    this.#pending = this.#clock.after(wait, () => {
      this.#pending = undefined;
      this.#last = this.#clock.now();
      this.#run();
    });
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#pending?.dispose();
  }
}

/** Retry delays that double from `first` up to `most` ms. Each is randomly shortened by up to half. */
export class Backoff {
  readonly #first: number;
  readonly #most: number;
  readonly #random: () => number;
  #next: number;

  constructor(first: number, most: number, random: () => number = Math.random) {
    this.#first = first;
    this.#most = most;
    this.#random = random;
    this.#next = first;
  }

  next(): number {
    const base = this.#next;
    this.#next = Math.min(this.#most, base * 2);
    return Math.round(base / 2 + (this.#random() * base) / 2);
  }

  reset(): void {
    this.#next = this.#first;
  }
}

/** The longest delay that `setTimeout` supports. With a longer delay, the timer fires immediately. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Calls `run` at the earliest requested time, but waits no longer than 24 days. */
export class DeadlineTimer implements Disposable {
  readonly #clock: Clock;
  readonly #run: () => void;
  #at = Infinity;
  #timer: Disposable | undefined;

  constructor(clock: Clock, run: () => void) {
    this.#clock = clock;
    this.#run = run;
  }

  /** `at` is in ms since 1970. `Infinity` is ignored. */
  request(at: number): void {
    if (at >= this.#at) return;
    this.#timer?.dispose();
    this.#at = at;
    const wait = Math.min(MAX_TIMEOUT_MS, Math.max(0, at - this.#clock.date()));
    this.#timer = this.#clock.after(wait, () => {
      this.#at = Infinity;
      this.#run();
    });
  }

  dispose(): void {
    this.#timer?.dispose();
  }
}
