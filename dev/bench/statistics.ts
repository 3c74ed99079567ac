/** Returns a percentile. `share` is between 0 and 1. The values don't have to be sorted. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  const at = Math.min(sorted.length - 1, Math.max(0, Math.ceil(share * sorted.length) - 1));
  const found = sorted[at];
  if (found === undefined) throw new Error('No values');
  return found;
}

export const median = (values: readonly number[]): number => percentile(values, 0.5);

/** Rounds to three significant digits. */
export const round = (value: number): number => Number(value.toPrecision(3));

/** Returns how long `action` takes, in ms. */
export async function duration(action: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await action();
  return performance.now() - start;
}
