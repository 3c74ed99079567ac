import assert from 'node:assert/strict';
import { test } from 'node:test';
import { problemsText, summaryAction } from '../../../../src/features/tree/summary.ts';
import type { NamespaceRow } from '../../../../src/views/rows/rows.ts';

const namespace = (counts: Partial<NamespaceRow>) =>
  ({ type: 'namespace', sets: 20, notReady: 0, ...counts }) as NamespaceRow;

for (const [counts, label, icon] of [
  [{}, 'All 20 workloads ready', 'pass'],
  [{ notReady: 2 }, '18 of 20 workloads ready', 'clock'],
  [{ atRisk: 1 }, 'Show 1 problem', 'warning'],
  [{ notReady: 3, errors: 1, warnings: 1, fullVolumes: 1 }, 'Show 3 problems', 'error'],
] as const)
  test(`the first row of a long list reads "${label}"`, () => {
    const action = summaryAction([namespace(counts)], false);
    assert.deepEqual([action?.label, action?.icon], [label, icon]);
  });

test('a small cluster has its problems only in the title', () => {
  const rows = [namespace({ sets: 3, notReady: 1, errors: 1 })];
  assert.deepEqual([summaryAction(rows, false), problemsText(rows)], [undefined, '1 problem']);
});
