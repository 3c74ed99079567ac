import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { onlyProblems } from '../../../../src/features/tree/problems.ts';

const node = (row: object): { readonly row: Row } => ({ row: row as Row });

function shown(...rows: readonly object[]): readonly string[] {
  return onlyProblems(rows.map(node)).map(({ row }) => row.key);
}

test("shows only pods that aren't ready, with the worst first", () => {
  const states = ['ready', 'notReady', 'waiting', 'failing', 'excluded', 'missing'];
  assert.deepEqual(shown(...states.map((state) => ({ type: 'ordinal', key: state, state, reasons: [] }))), [
    'failing',
    'missing',
    'notReady',
  ]);
});

test("shows only workloads and namespaces with pods that aren't ready", () => {
  const set = { type: 'statefulset', ready: 3, replicas: 3 };
  const unready = { state: 'starting' };
  assert.deepEqual(
    shown(
      { ...set, key: 'healthy' },
      { ...set, key: 'starting', ready: 2, unready },
      { ...set, key: 'failing', ready: 2, unready: { state: 'failing' } },
      { type: 'daemonset', key: 'agent', ready: 4, desired: 5, eligible: 4 },
    ),
    ['failing', 'starting'],
  );
  const namespace = { type: 'namespace', sets: 2 };
  const namespaces = ['a', 'b', 'c'].map((key, notReady) => ({ ...namespace, key, notReady }));
  assert.deepEqual(shown(...namespaces), ['c', 'b']);
});
