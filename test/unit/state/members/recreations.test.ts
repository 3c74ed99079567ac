import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Recreations } from '../../../../src/state/members/recreations.ts';

test('measures the time from the deletion of the old pod until the new one is ready', () => {
  const recreations = new Recreations();
  recreations.changed('k', 'a', 'ready', 0);
  assert.equal(recreations.duration('k'), undefined, 'no pod was deleted');
  recreations.changed('k', 'a', 'terminating', 1000);
  recreations.changed('k', 'a', 'terminating', 1500);
  recreations.removed('k', 'a', 2000);
  recreations.changed('k', 'b', 'pending', 2100);
  assert.equal(recreations.duration('k'), undefined);
  recreations.changed('k', 'b', 'ready', 4000);
  assert.equal(recreations.duration('k'), 3000);
  recreations.changed('k', 'b', 'notReady', 5000);
  recreations.changed('k', 'b', 'ready', 6000);
  assert.equal(recreations.duration('k'), 3000, 'the same pod became ready again');
});

test('measures from the removal of the old pod if it was never seen terminating', () => {
  const recreations = new Recreations();
  recreations.removed('k', 'a', 100);
  recreations.changed('k', 'a', 'ready', 150);
  assert.equal(recreations.duration('k'), undefined);
  recreations.changed('k', 'b', 'ready', 400);
  assert.equal(recreations.duration('k'), 300);
});

test('removes the duration of a pod that is deleted again, and keeps the durations of other pods', () => {
  const recreations = new Recreations();
  for (const key of ['set/1/0', 'set/1/1', 'set/2/0']) {
    recreations.removed(key, 'a', 0);
    recreations.changed(key, 'b', 'ready', 10);
  }
  recreations.changed('set/1/0', 'b', 'terminating', 20);
  assert.equal(recreations.duration('set/1/0'), undefined);
  assert.deepEqual(
    ['set/1/1', 'set/2/0'].map((key) => recreations.duration(key)),
    [10, 10],
  );
});

test('limits the number of remembered pods', () => {
  const recreations = new Recreations();
  for (let i = 0; i < 20_001; i++) {
    recreations.removed(`k${i}`, 'a', 0);
    recreations.changed(`k${i}`, 'b', 'ready', 5);
  }
  assert.equal(recreations.duration('k0'), undefined);
  assert.equal(recreations.duration('k20000'), 5);
});
