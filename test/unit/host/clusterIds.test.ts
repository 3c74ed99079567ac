import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClusterIds } from '../../../src/host/clusterIds.ts';
import { FakeMemento } from '../../support/fakeMemento.ts';

test('keeps the latest ID of each credential for the next window', async () => {
  const state = new FakeMemento();
  const ids = new ClusterIds(state);
  assert.deepEqual(ids.all, {});
  await Promise.all([ids.add('a', 'first'), ids.add('b', 'first'), ids.add('a', 'second')]);
  assert.deepEqual(new ClusterIds(state).all, { a: 'second', b: 'first' });
});

test('forgets the least recently assigned of more than 100 IDs', async () => {
  const ids = new ClusterIds(new FakeMemento());
  for (let i = 0; i < 100; i++) await ids.add(`token-${i}`, 'ann');
  await ids.add('token-1', 'ann');
  await ids.add('token-100', 'ann');
  const kept = Object.keys(ids.all);
  assert.deepEqual([kept.length, kept[0], ...kept.slice(-2)], [100, 'token-2', 'token-1', 'token-100']);
});
