import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runChaos } from '../../chaos/run.ts';
import { seed } from '../../support/seed.ts';

test('the worker recovers from a hostile network and a failing cluster', async () => {
  const failed = await runChaos(seed, 5, (text) => process.stdout.write(text));
  assert.equal(failed, 0, 'rounds failed: see above');
});
