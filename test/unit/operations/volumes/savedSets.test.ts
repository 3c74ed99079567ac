import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SavedSets } from '../../../../src/operations/volumes/savedSets.ui.ts';

test('keeps the cluster identity of an unfinished re-creation, even if an earlier version has saved it', () => {
  const set = { context: 'ctx', kind: 'StatefulSet', namespace: 'shop', name: 'db', uid: 'set' };
  for (const field of ['targetId', 'clusterId']) {
    const fakeMemento = { get: () => [{ set: { ...set, [field]: 'me' }, manifest: '{}' }] };
    assert.deepEqual(new SavedSets(fakeMemento as never).unfinished, [
      { set: { ...set, clusterId: 'me' }, manifest: '{}' },
    ]);
  }
});
