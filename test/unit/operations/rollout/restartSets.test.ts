import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { fakePlanner } from '../support.ts';

const { restartSet } = await import('../../../../src/operations/rollout/restart.ui.ts');

test('restarts all selected workloads after one confirmation', async () => {
  const sets = ['a', 'b', 'c'].map((name) => ({
    context: 'ctx',
    namespace: 'shop',
    kind: 'StatefulSet',
    name,
  }));
  const rows = sets.map((set) => ({ row: { type: 'statefulset', set } }));
  const { deps, runs } = fakePlanner();
  fake.reset('Restart');
  await restartSet(deps, rows[1], rows);
  assert.deepEqual(
    runs.map(({ operation }) => operation),
    [{ type: 'restart', sets }],
  );
  assert.match(fake.texts('dialog').join(), /^Restart 3 workloads in ctx\/shop\?\nSelected: a, b, c\.$/);
});

test('names the kinds of selected workloads that have the same name', async () => {
  const rows = ['StatefulSet', 'DaemonSet'].map((kind) => ({
    row: { type: kind.toLowerCase(), set: { context: 'ctx', namespace: 'shop', kind, name: 'agent' } },
  }));
  fake.reset('Restart');
  await restartSet(fakePlanner().deps, rows[0], rows);
  assert.match(fake.texts('dialog').join(), /\nSelected: DaemonSet agent, StatefulSet agent\.$/);
});
