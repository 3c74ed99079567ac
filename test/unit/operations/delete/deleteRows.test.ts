import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import type { Plan } from '../../../../src/operations/plan/protocol.ts';
import { fakePlanner, planWith, risk } from '../support.ts';

const { deleteRows } = await import('../../../../src/operations/delete/delete.ui.ts');

const set = { context: 'ctx', namespace: 'shop', kind: 'StatefulSet', name: 'db', uid: 'db' };
const kept = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data-db-0' }];

/** Deletes a set, and returns the `keep` of each run. `keeping` is the plan that keeps data. */
async function run(keeping: Partial<Plan>, ...answers: readonly string[]): Promise<readonly unknown[]> {
  const { deps, runs } = fakePlanner({
    plan: (operation) =>
      planWith(
        'keep' in operation && operation.keep === 'nothing'
          ? { risks: [risk('data', 'data-loss')] }
          : keeping,
      ),
  });
  fake.reset(...answers);
  await deleteRows(deps, { row: { type: 'statefulset', set } });
  return runs.map(({ operation }) => 'keep' in operation && operation.keep);
}

test('keeps claims by default, and deletes them only after a second dialog', async () => {
  assert.deepEqual(await run({ kept }, 'Delete, Keep Claims'), ['data']);
  assert.deepEqual(await run({ kept }, 'Delete with Data…', 'Delete and Lose Data'), ['nothing']);
  assert.deepEqual(await run({ kept }, 'Delete Without Pods…', 'Delete, Keep Pods'), ['pods']);
});

test('offers a choice about data only if there is one', async () => {
  assert.deepEqual(await run({}, 'Delete'), ['data']);
  assert.ok(!fake.buttons.flat().includes('Delete with Data…'));
  assert.deepEqual(await run({ steps: [], kept }, 'Delete and Lose Data'), ['nothing']);
  await assert.rejects(run({ steps: [] }), { code: 'not-found' });
});
