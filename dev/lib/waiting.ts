import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '../../src/base/timers.ts';
import { poll } from '../../src/base/waiting.ts';

// Tests and tools wait in real time with these functions. Unit tests have no time limits, and use
// test/unit/waiting.ts instead.

/** The default time limit in ms, which must suffice on a busy machine. */
const TIMEOUT = 60_000;

/**
 * Runs `check` every `interval` ms, and returns its first result other than `undefined` or `false`. Rejects
 * immediately if `check` throws, and after `timeout` ms with an error that mentions `what`.
 */
export async function eventually<T>(
  what: string,
  check: () => T | undefined | false | Promise<T | undefined | false>,
  timeout = TIMEOUT,
  interval = 50,
): Promise<T> {
  const result = await poll<T>(check, { clock: systemClock, interval, timeout });
  if (result === undefined) throw new Error(`Timed out after ${timeout / 1000} s waiting for: ${what}`);
  return result;
}

/**
 * Repeats `assertion` until it no longer throws, and returns its result. Rejects with its last error after
 * `timeout` ms.
 */
export async function untilPasses<T>(assertion: () => Promise<T>, timeout = TIMEOUT): Promise<T> {
  const end = performance.now() + timeout;
  // Pauses grow, because many assertions start kubectl.
  for (let pause = 50; ; pause = Math.min(pause * 1.5, 500)) {
    try {
      return await assertion();
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(pause);
    }
  }
}
