import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runChaos } from '../../chaos/run.ts';

// The first run has a fixed seed, so it can't fail by chance. For more rounds, use `npm run chaos`.
const runs = [
  { name: 'fixed seed', seed: 1, rounds: 3 },
  { name: 'random seed', seed: Date.now() % 1_000_000, rounds: 2 },
];

for (const { name, seed, rounds } of runs) {
  test(`the worker recovers from a hostile network and a failing cluster: ${name}`, async () => {
    const failed = await runChaos(seed, rounds, (text) => process.stdout.write(text));
    assert.equal(failed, 0, 'rounds failed: see above');
  });
}
