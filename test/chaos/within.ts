import { systemClock } from '../../src/base/timers.ts';
import { poll } from '../../src/base/waiting.ts';

/** The time limit in ms for recovering after the last fault, and for each request. */
export const limit = 30_000;
/** The same for a forwarded connection that was silently lost. It could still be a stall for a minute. */
export const lostConnectionLimit = 75_000;

/** Returns `undefined` if the system has recovered, otherwise the remaining problem. */
type Check = () => Promise<string | undefined> | string | undefined;

/** Repeats a check until it succeeds. Returns the remaining problem if the check still fails after `ms`. */
export async function within(ms: number, check: Check): Promise<string | undefined> {
  let problem: string | undefined;
  const hasRecovered = async (): Promise<boolean> => {
    problem = await check();
    return problem === undefined;
  };
  await poll(hasRecovered, { clock: systemClock, interval: 200, timeout: ms });
  return problem;
}
