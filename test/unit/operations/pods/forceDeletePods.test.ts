import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { fakePlanner, planWith, risk } from '../support.ts';

const { forceDeletePod } = await import('../../../../src/operations/pods/deletePod.ui.ts');

const pods = ['db-0', 'db-1'].map((name) => ({ context: 'ctx', namespace: 'shop', name, uid: name }));

/** Runs *Force Delete Pod* with a plan that has this risk. Returns the operations that ran. */
async function run(code: string, ...answers: readonly string[]): Promise<readonly unknown[]> {
  const { deps, runs } = fakePlanner({ plan: () => planWith({ risks: [risk('data', code)] }) });
  const rows = pods.map((ref) => ({ row: { type: 'ordinal', name: ref.name, pod: { ref } } }));
  fake.reset(...answers);
  await forceDeletePod(deps, rows[0], rows);
  return runs.map(({ operation }) => operation);
}

test('deletes all selected pods with one confirmation', async () => {
  assert.deepEqual(await run('node-not-ready', 'Force Delete'), [{ type: 'deletePods', pods, force: true }]);
  assert.deepEqual(fake.buttons, [['Show Plan', 'Force Delete']]);
});

test('suggests a normal deletion for pods whose nodes are ready', async () => {
  assert.deepEqual(await run('node-ready', 'Delete Normally', 'Delete'), [{ type: 'deletePods', pods }]);
  assert.deepEqual(await run('node-ready', 'Force Delete', 'Force Delete'), [
    { type: 'deletePods', pods, force: true },
  ]);
});
