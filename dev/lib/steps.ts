/** Runs a step, and prints its name and duration to standard error. */
export async function step<T>(what: string, run: () => Promise<T>): Promise<T> {
  const began = performance.now();
  console.error(`… ${what}`);
  const result = await run();
  console.error(`✓ ${what} (${((performance.now() - began) / 1000).toFixed(1)} s)`);
  return result;
}
