import assert from 'node:assert/strict';
import { test } from 'node:test';
import { threeWayPatch } from '../../../../src/plans/model/threeWayPatch.ts';

// test/cluster/operations/kubectl/apply.test.ts compares whole histories with kubectl.

test('in a custom resource, a new null in the manifest removes a field that is null already', () => {
  const [wanted, live] = [{ annotations: null }, { annotations: null }];
  assert.deepEqual(threeWayPatch({ last: {}, wanted, live }, undefined), { annotations: null });
  assert.deepEqual(threeWayPatch({ last: wanted, wanted, live }, undefined), {});
});
