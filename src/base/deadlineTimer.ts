import type { Disposable } from '../base/disposable.ts';
import type { Clock } from '../base/timers.ts';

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
