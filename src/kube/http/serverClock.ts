import type { Disposable } from '../../base/disposable.ts';
import type { Clock } from '../../base/timers.ts';

/** If the server's date goes back by more than this (ms), its clock was changed. */
const MAX_CLOCK_JUMP_MS = 5_000;

/**
 * A clock that follows the API server's time. Use it to interpret object timestamps, because the local clock
 * can be wrong. Returns the local time until the server has responded.
 */
export class ServerClock implements Clock {
  readonly #clock: Clock;
  /** How far the server's clock is ahead of the local monotonic clock, in ms. */
  #ahead: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Updates the clock from the `Date` header of a response that has just arrived. */
  update(header: string | undefined): void {
    const ahead = Date.parse(header ?? '') - this.#clock.now();
    if (Number.isNaN(ahead)) return;
    // The header is rounded down to seconds and delayed by the network. The largest difference is therefore
    // the most accurate.
    if (this.#ahead === undefined || ahead > this.#ahead || ahead < this.#ahead - MAX_CLOCK_JUMP_MS)
      this.#ahead = ahead;
  }

  now(): number {
    return this.#clock.now();
  }

  date(): number {
    return this.#ahead === undefined ? this.#clock.date() : this.#clock.now() + this.#ahead;
  }

  after(ms: number, run: () => void): Disposable {
    return this.#clock.after(ms, run);
  }
}
