import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import { rounds, seed } from './seed.ts';

// Tests import fast-check from here, because its own default seed is the current time.
fc.configureGlobal({ seed, numRuns: rounds(100) });

export { type Arbitrary, fc };
