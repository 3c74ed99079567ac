import type { EvictionWatches } from '../../src/plans/steps/stepHandler.ts';

/** Watches for which everything has already happened. */
export const fakeWatches: EvictionWatches = {
  untilPeersAreReady: () => Promise.resolve(),
  expectBudget: () => () => Promise.resolve(),
  untilGone: () => Promise.resolve(),
};
