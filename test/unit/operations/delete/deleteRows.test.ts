import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { fakePlanner, planWith, podObject, risk } from '../support.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import type { Step } from '../../../../src/plans/steps/table.worker.ts';

const { deleteRows } = await import('../../../../src/operations/delete/delete.ui.ts');

const set = { context: 'ctx', namespace: 'shop', kind: 'StatefulSet', name: 'db', uid: 'db' };
const kept = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data-db-0' }];
const effects = [{ ...podObject('db-0'), action: 'delete', losesData: false }] as const;

/** Deletes a set, and returns the `keep` of each run. `keeping` is the plan that keeps data. */
async function run(
  keeping: Partial<Omit<Plan, 'steps'>> & { steps?: readonly Step[] },
  ...answers: readonly string[]
): Promise<readonly unknown[]> {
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

test('asks for the kind of deletion before the dialog, and keeps claims by default', async () => {
  const plan = { kept, effects };
  assert.deepEqual(await run(plan, 'Delete, Keep Claims', 'Delete, Keep Claims'), ['data']);
  assert.deepEqual(fake.texts('pick'), [
    'Select what to delete\nDelete, Keep Claims\nDelete with Data\nDelete Without Pods',
  ]);
  assert.deepEqual(fake.buttons, [['Show Plan', 'Delete, Keep Claims']]);
  assert.deepEqual(await run(plan, 'Delete with Data', 'Delete with Data'), ['nothing']);
  assert.deepEqual(await run(plan, 'Delete Without Pods', 'Delete Without Pods'), ['pods']);
});

test("doesn't promise to keep claims that others may delete", async () => {
  for (const code of ['claims-at-risk', 'unknown-controller']) {
    const risks = [{ ...risk('data', code), objects: kept, areVolumesRetained: false, canRetain: true }];
    for (const plan of [
      { kept, risks },
      { skipped: kept, risks },
    ]) {
      assert.deepEqual(await run(plan, 'Delete', 'Retain Volumes First', 'Delete'), ['data']);
      assert.deepEqual(fake.buttons, [['Show Plan', 'Delete']]);
    }
  }
});

test('offers a choice only if there is one', async () => {
  assert.deepEqual(await run({}, 'Delete'), ['data']);
  assert.deepEqual(fake.texts('pick'), []);
  assert.deepEqual(await run({ effects }, 'Delete', 'Delete'), ['data']);
  assert.deepEqual(fake.texts('pick'), ['Select what to delete\nDelete\nDelete Without Pods']);
  assert.deepEqual(await run({ steps: [], kept }, 'Delete with Data'), ['nothing']);
  await assert.rejects(run({ steps: [] }), { code: 'not-found' });
});

test('names the selected set and claim by UID, so that their successors stay', async () => {
  const { deps, planned } = fakePlanner();
  const claim = { type: 'claim', context: 'ctx', namespace: 'shop', name: 'old', retained: 'claim-uid' };
  const rows = [{ row: { type: 'statefulset', set } }, { row: claim }];
  fake.reset('Delete');
  await deleteRows(deps, rows[0], rows);
  assert.partialDeepStrictEqual(planned, [{ objects: [{ uid: 'db' }, { uid: 'claim-uid' }] }]);
});

test('each kind of deletion names the port forwards that it stops', async () => {
  for (const kind of ['Delete, Keep Claims', 'Delete with Data', 'Delete Without Pods']) {
    for (const [forwardedPorts, expected] of [
      [[], /^(?![^]*forward)/],
      [[8080], /Your port forward on local port 8080 stops\./],
      [[8080, 8081], /Your port forwards on local ports 8080, 8081 stop\./],
    ] as const) {
      const { deps } = fakePlanner({ plan: () => planWith({ kept, effects }), forwardedPorts });
      fake.reset(kind);
      await assert.rejects(deleteRows(deps, { row: { type: 'statefulset', set } }), { code: 'cancelled' });
      assert.match(fake.texts('dialog').join(), expected);
    }
  }
});
