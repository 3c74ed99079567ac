// All random tests get their seed and their length here. `npm test` always makes the same choices.
// `npm run test:long` sets both variables and prints them, so that a failure can be repeated.

/** The seed of all random tests: `KUBESETS_SEED`, or a fixed number. */
export const seed = Number(process.env['KUBESETS_SEED'] ?? 20_261_123);

if (!Number.isSafeInteger(seed)) throw new Error('KUBESETS_SEED must be an integer.');

/** Returns the number of rounds of a random test: `usual`, or `long` if `KUBESETS_LONG` is set. */
export function rounds(usual: number, long = usual * 5): number {
  return process.env['KUBESETS_LONG'] ? long : usual;
}
