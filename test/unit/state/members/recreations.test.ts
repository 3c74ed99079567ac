import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Recreations } from '../../../../src/state/members/recreations.ts';
import { NOW, pod, statefulSet } from '../support.ts';

const web = statefulSet();
const old = pod('web-0', web, { uid: 'a' });
const terminating = { ...old, meta: { ...old.meta, deleting: NOW } };
/** A pod that was created and became ready this many seconds after {@link NOW}. */
const successor = (created: number, ready: number) =>
  pod('web-0', web, { uid: 'b', created: -created, readyFor: -ready });

test('measures the time from the deletion of the old pod until the new one is ready', () => {
  const recreations = new Recreations();
  recreations.changed('k', old, NOW);
  assert.equal(recreations.duration('k'), undefined, 'no pod was deleted');
  recreations.changed('k', terminating, NOW + 200);
  recreations.changed('k', terminating, NOW + 1500);
  recreations.removed('k', terminating, NOW + 2000);
  recreations.changed('k', pod('web-0', web, { uid: 'b', node: '', created: -2 }), NOW + 2100);
  assert.equal(recreations.duration('k'), undefined);
  recreations.changed('k', successor(2, 4), NOW + 4500);
  assert.equal(recreations.duration('k'), 4300);
  recreations.changed('k', successor(2, 6), NOW + 6000);
  assert.equal(recreations.duration('k'), 4300, 'the same pod became ready again');
});

test('measures from the removal of the old pod if it was never seen terminating', () => {
  const recreations = new Recreations();
  recreations.removed('k', old, NOW + 100);
  recreations.changed('k', old, NOW + 150);
  assert.equal(recreations.duration('k'), undefined);
  recreations.changed('k', successor(0, 0), NOW + 400);
  assert.equal(recreations.duration('k'), 300);
});

test("uses the pods' own times for what was noticed late", () => {
  const recreations = new Recreations();
  recreations.changed('k', terminating, NOW + 20_000);
  recreations.removed('k', terminating, NOW + 30_000);
  recreations.changed('k', successor(30, 35), NOW + 600_000);
  assert.equal(recreations.duration('k'), 35_000);
});

test('has no duration if no pod was created for a while, as on a node that was excluded', () => {
  const recreations = new Recreations();
  recreations.removed('k', terminating, NOW);
  recreations.changed('k', successor(60, 64), NOW + 64_000);
  assert.equal(recreations.duration('k'), undefined);
});

test('has no duration if a watch catches up after an outage', () => {
  const recreations = new Recreations();
  recreations.removed('k', terminating, NOW + 600_000);
  recreations.changed('k', successor(1, 4), NOW + 600_010);
  assert.equal(recreations.duration('k'), undefined);
  recreations.removed('missed', old, NOW + 8_000);
  recreations.changed('missed', successor(1, 12), NOW + 12_000);
  assert.equal(recreations.duration('missed'), undefined);
});

test('removes the duration of a pod that is deleted again, and keeps the durations of other pods', () => {
  const recreations = new Recreations();
  const next = successor(0, 0);
  for (const key of ['set/1/0', 'set/1/1', 'set/2/0']) {
    recreations.removed(key, old, NOW);
    recreations.changed(key, next, NOW + 10);
  }
  recreations.changed('set/1/0', { ...next, meta: { ...next.meta, deleting: NOW } }, NOW + 20);
  assert.deepEqual(
    ['set/1/0', 'set/1/1', 'set/2/0'].map((key) => recreations.duration(key)),
    [undefined, 10, 10],
  );
});

test('limits the number of remembered pods', () => {
  const recreations = new Recreations();
  const next = successor(0, 0);
  for (let i = 0; i < 20_001; i++) {
    recreations.removed(`k${i}`, old, NOW);
    recreations.changed(`k${i}`, next, NOW + 5);
  }
  assert.equal(recreations.duration('k0'), undefined);
  assert.equal(recreations.duration('k20000'), 5);
});
