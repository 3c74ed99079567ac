import assert from 'node:assert/strict';

/** Returns the processor time of `work` in ms. Other processes don't affect it. */
async function timeOf(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

/** Times below this limit, in ms, are mostly noise. */
const noise = 4;

/**
 * Fails if quadrupling the input makes `work` take more than ten times as long. Quadratic algorithms take
 * sixteen times as long. Uses the best of up to four measurements, because garbage collection affects single
 * runs.
 */
export async function growsLinearly(title: string, work: (times: 1 | 4) => unknown): Promise<void> {
  let small = Infinity;
  let large = Infinity;
  for (let attempt = 0; attempt < 4; attempt++) {
    large = Math.min(large, await timeOf(() => work(4)));
    if (large <= noise * 10) return;
    small = Math.min(small, await timeOf(() => work(1)));
    if (large <= Math.max(small, noise) * 10) return;
  }
  assert.fail(`${title}: ${small.toFixed(1)} ms, and ${large.toFixed(1)} ms for four times the input`);
}
