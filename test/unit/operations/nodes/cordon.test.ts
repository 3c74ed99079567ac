import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { fakePlanner } from '../support.ts';

const { uncordonNode } = await import('../../../../src/operations/nodes/cordon.ui.ts');

test('Uncordon changes all selected nodes, or asks for a cordoned node', async () => {
  const nodes = ['n1', 'n2', 'n3'].map((name, i) => ({
    type: 'node',
    context: 'ctx',
    name,
    unschedulable: i > 0,
  }));
  const { deps, runs } = fakePlanner({ other: () => nodes });
  const rows = nodes.slice(1).map((row) => ({ row }));
  fake.reset('Uncordon', 'n3', 'Uncordon');
  await uncordonNode(deps, rows[0], rows);
  await uncordonNode(deps);
  assert.deepEqual(
    runs.map(
      ({ operation }) =>
        operation.type === 'cordon' && !operation.unschedulable && operation.nodes.map(({ name }) => name),
    ),
    [['n2', 'n3'], ['n3']],
  );
  assert.doesNotMatch(fake.texts('pick').join(), /n1/);
});

test('the dialog for several nodes names them in full', async () => {
  const names = ['3fa81c07-h2lx', '3fa81c07-r8wq', 'b65d90e4-k7pz'].map(
    (id) => `gke-shop-default-pool-${id}`,
  );
  const rows = names.map((name) => ({ row: { type: 'node', context: 'ctx', name } }));
  fake.reset('Uncordon');
  await uncordonNode(fakePlanner().deps, rows[0], rows);
  assert.ok(
    fake
      .texts('dialog')
      .join()
      .includes(`Selected: ${names.join(', ')}.`),
  );
});

test('from the palette, Uncordon offers the highlighted node first', async () => {
  const nodes = ['n1', 'n2'].map((name) => ({ type: 'node', context: 'ctx', name, unschedulable: true }));
  fake.reset('n2', 'Uncordon');
  await uncordonNode(fakePlanner({ other: () => nodes }).deps, { highlighted: nodes[1] });
  assert.match(fake.texts('pick').join(), /n2.*n1/s);
});
