import assert from 'node:assert/strict';
import { test } from 'node:test';
import { problemsText, summaryAction } from '../../../../src/features/tree/summary.ts';
import type { NamespaceRow } from '../../../../src/views/rows/rows.ts';

const namespace = (counts: Partial<NamespaceRow>) =>
  ({ type: 'namespace', sets: 20, notReady: 0, ...counts }) as NamespaceRow;

const live = { isFiltered: false, isLive: true };

for (const [counts, label, icon] of [
  [{}, 'All 20 workloads ready', 'pass'],
  [{ notReady: 2 }, '18 of 20 workloads ready', 'clock'],
  [{ fullVolumes: 3 }, 'Show 1 problem', 'warning'],
  [{ atRisk: 1 }, 'Show 1 problem', 'warning'],
  [{ notReady: 3, errors: 1, warnings: 1, fullVolumes: 3 }, 'Show 2 problems', 'error'],
] as const)
  test(`the first row of a long list reads "${label}" for ${JSON.stringify(counts)}`, () => {
    const action = summaryAction([namespace(counts)], live);
    assert.deepEqual([action?.label, action?.icon], [label, icon]);
  });

test('a small cluster has its problems only in the title', () => {
  const rows = [namespace({ sets: 3, notReady: 1, errors: 1 })];
  assert.deepEqual([summaryAction(rows, live), problemsText(rows)], [undefined, '1 problem']);
});

test('the first row says nothing about health if rows are outdated or missing', () => {
  assert.equal(summaryAction([namespace({})], { ...live, isLive: false })?.label, '20 workloads');
  assert.equal(summaryAction([{ type: 'problem' } as never, namespace({})], live)?.label, '20 workloads');
});
