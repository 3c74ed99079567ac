import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addClaim,
  apiWithSet,
  db,
  deleting,
  FakeApi,
  ownedBy,
  ref,
  terminating,
} from '../../plans/fakeApi.ts';

test('Delete Without Pods tells the server to orphan them', async () => {
  const api = apiWithSet();
  const plan = await api.plan(deleting('pods', db));
  const options: unknown[] = [];
  api.onRequest = ({ method, body }) => void (method === 'DELETE' && options.push(body));
  assert.equal(await api.run(plan), '');
  assert.partialDeepStrictEqual(options, [{ propagationPolicy: 'Orphan' }]);
});

test("a deletion that keeps data skips a namespace whose claims can't be listed", async () => {
  const api = new FakeApi();
  api.put('Namespace', 'shop');
  addClaim(api, 'hidden');
  api.failLists('Claim', 403);
  const { steps, risks } = await api.plan(deleting('data', ref('Namespace', 'shop')));
  assert.deepEqual(steps, []);
  assert.match(risks[0]?.message ?? '', /shop stays, because its persistentvolumeclaims couldn't be checked/);
});

test('a deletion that keeps data skips a set that owns another set with claims', async () => {
  const api = apiWithSet({ persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } });
  api.put('StatefulSet', 'parent', { spec: { replicas: 0 } });
  api.put('StatefulSet', 'db', ownedBy('StatefulSet', 'parent'));
  for (const name of ['data-db-0', 'data-db-1']) api.put('Claim', name, ownedBy('StatefulSet', 'db'));
  const { steps } = await api.plan(deleting('data', ref('StatefulSet', 'parent')));
  assert.deepEqual(steps, []);
});

test('a set that is stuck in a foreground deletion can be deleted again', async () => {
  const isUnderWay = async (finalizer: string) => {
    const api = apiWithSet();
    api.put('StatefulSet', 'db', terminating, { metadata: { finalizers: [finalizer] } });
    const { steps } = await api.plan(deleting('data', db));
    return steps.map((step) => step.isUnderWay);
  };
  assert.deepEqual(await isUnderWay('example.com/wait'), [true]);
  assert.deepEqual(await isUnderWay('foregroundDeletion'), [false]);
  assert.deepEqual(await isUnderWay('orphan'), [false]);
});
