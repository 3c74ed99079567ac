import { toDisposable, type Disposable } from '../../src/base/disposable.ts';
import type { Clock } from '../../src/base/timers.ts';
import { until, type Check } from './waiting.ts';

export class FakeClock implements Clock {
  #now = 0;
  readonly #timers = new Map<{ readonly at: number }, () => void>();

  now(): number {
    return this.#now;
  }

  date(): number {
    return this.#now;
  }

  after(ms: number, run: () => void): Disposable {
    const timer = { at: this.#now + ms };
    this.#timers.set(timer, run);
    return toDisposable(() => this.#timers.delete(timer));
  }

  get pending(): number {
    return this.#timers.size;
  }

  /**
   * Advances the clock, and runs each timer when it is due. This includes timers that are started by other
   * timers.
   */
  advance(ms: number): void {
    const end = this.#now + ms;
    for (;;) {
      const due = [...this.#timers.keys()].filter((t) => t.at <= end).sort((a, b) => a.at - b.at)[0];
      if (!due) break;
      this.#now = Math.max(this.#now, due.at);
      const run = this.#timers.get(due);
      this.#timers.delete(due);
      run?.();
    }
    this.#now = end;
  }

  /**
   * Waits for a condition that needs both time and I/O. Advances the clock by `step` ms between checks, but
   * only while a timer is pending. Time limits can expire in the meantime, so use `until` for results that
   * must arrive in time.
   */
  advanceUntil<T>(what: string, check: Check<T>, step = 100): Promise<T> {
    return until(what, async () => {
      const result = await check();
      if ((result === undefined || result === false) && this.pending > 0) this.advance(step);
      return result;
    });
  }

  /** Like {@link advanceUntil}, but waits for a promise. */
  async advanceDuring<T>(work: Promise<T>, step?: number): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => (isSettled = true));
    await this.advanceUntil('the promise settles', () => isSettled, step);
    return work;
  }
}
