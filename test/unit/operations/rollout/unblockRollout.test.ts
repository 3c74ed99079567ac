import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { fakePlanner, planWith, risk } from '../support.ts';

const { unblockRollout } = await import('../../../../src/operations/rollout/unblockRollout.ui.ts');

test("Unblock Rollout doesn't offer a rollback that can't work", async () => {
  const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: '1' };
  const { deps } = fakePlanner({
    plan: () => planWith({ risks: [risk('refusal', 'forbidden')] }),
    other: () => ({ by: 'template', pods: [] }),
  });
  await assert.rejects(unblockRollout(deps, { row: { type: 'statefulset', set } }), { code: 'forbidden' });
  assert.deepEqual(fake.texts('dialog'), []);
});
