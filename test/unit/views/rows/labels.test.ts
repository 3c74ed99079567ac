import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Node } from '../../../../src/state/objects/objects.ts';
import { Labels } from '../../../../src/views/rows/labels.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';

function shortNamesOf(rows: readonly object[], nodeNames?: readonly string[]) {
  const nodes = nodeNames?.map((name) => ({ meta: { name } }) as Node);
  return new Labels().addTo(rows as Row[], { nodes, sets: () => [] }).map(({ shortName }) => shortName);
}

test("a DaemonSet's node has the same label, whichever nodes share its state", () => {
  const nodes = ['aks-system-90317254-vmss000002', 'aks-userpool-28461937-vmss000002', 'worker-1'];
  const rows = nodes.map((node) => ({ type: 'nodeMember', node }));
  assert.deepEqual(shortNamesOf(rows, nodes), ['aks-system…000002', 'aks-userpool…000002', undefined]);
  assert.deepEqual(shortNamesOf(rows.slice(0, 1), nodes), ['aks-system…000002']);
});

test('namesakes get their namespace or their kind', () => {
  const pods = ['shop', 'test'].map((namespace) => ({
    type: 'nodePod',
    pod: { ref: { namespace, name: 'db-0' } },
  }));
  assert.deepEqual(shortNamesOf(pods), ['shop/db-0', 'test/db-0']);
  const sets = ['StatefulSet', 'DaemonSet'].map((kind) => ({
    type: kind.toLowerCase(),
    set: { kind, name: 'db' },
  }));
  assert.deepEqual(shortNamesOf(sets), ['StatefulSet/db', 'DaemonSet/db']);
});
