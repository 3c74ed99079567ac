import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { apiWithSet, db, deleting, editing, ownedBy, ref } from '../plans/fakeApi.ts';

describe('makes no plan', () => {
  const cases: readonly (readonly [string, 'Claim' | 'Pod', Operation])[] = [
    ["to grow claims that can't be read", 'Claim', { type: 'grow', set: db, template: 'data', size: '1Gi' }],
    ["to delete a StatefulSet whose claims can't be read", 'Claim', deleting('data', db)],
    [
      "to re-create a StatefulSet whose pods can't be read",
      'Pod',
      editing(apiWithSet(), { serviceName: 'other' }),
    ],
  ];
  for (const [title, type, operation] of cases) {
    test(title, async () => {
      const api = apiWithSet();
      api.failLists(type, 503);
      await assert.rejects(api.plan(operation), /Can't read (?:persistentvolumeclaims|pods)\./);
    });
  }
});

test("Delete Pod doesn't promise to keep a claim whose owner can't be read", async () => {
  const api = apiWithSet();
  api.put('ConfigMap', 'owner');
  api.put('Claim', 'data-db-1', ownedBy('ConfigMap', 'owner'));
  const operation: Operation = { type: 'deletePods', pods: [ref('Pod', 'db-1')] };
  assert.partialDeepStrictEqual((await api.plan(operation)).kept, [{ name: 'data-db-1' }]);
  api.failLists('ConfigMap', 503);
  assert.deepEqual((await api.plan(operation)).kept, []);
});
