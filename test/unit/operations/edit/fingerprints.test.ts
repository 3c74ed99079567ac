import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fingerprintsOf, fromFingerprints } from '../../../../src/operations/edit/fingerprints.ts';
import { mergeChanges } from '../../../../src/operations/edit/mergeChanges.ts';

const base = {
  replicas: 1,
  paused: null,
  args: ['1'],
  env: [
    { name: 'A', value: 'hunter2' },
    { name: 'B', value: 'b' },
  ],
};

test('fingerprints have no value, and differ between edits', async () => {
  const fingerprints = await fingerprintsOf(base, 'one');
  assert.doesNotMatch(JSON.stringify(fingerprints), /hunter2/);
  assert.notDeepEqual(fingerprints, await fingerprintsOf(base, 'two'));
});

test('a merge has the same result with the rebuilt base as with the real one', async () => {
  const changes = [
    {},
    { replicas: 2 },
    { replicas: 3, paused: true },
    { args: [1] },
    { args: undefined },
    { env: [] },
    { env: base.env.slice(1) },
    { env: base.env.toReversed() },
    { env: base.env.with(0, { name: 'A', value: 'b' }) },
    { env: [...base.env, { name: 'C', value: 'c' }] },
  ];
  const fingerprints = await fingerprintsOf(base, 'salt');
  const versions = changes.map((change) => ({ ...base, ...change }));
  for (const edited of versions) {
    for (const live of versions) {
      const rebuilt = await fromFingerprints(fingerprints, 'salt', [edited, live]);
      assert.deepEqual(mergeChanges({ base: rebuilt, edited, live }), mergeChanges({ base, edited, live }));
    }
  }
});
