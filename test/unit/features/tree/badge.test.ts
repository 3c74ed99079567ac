import assert from 'node:assert/strict';
import { test } from 'node:test';
import '../../../support/fakeVscode.ts';

const { badge } = await import('../../../../src/features/tree/views.ui.ts');

function badgeFor({ notReady = 0, errors = 0, atRisk = 0 }) {
  return badge([{ type: 'namespace', notReady, errors, atRisk } as never]);
}

test('has no badge without problems', () => {
  assert.equal(badgeFor({}), undefined);
});

test('counts a ready workload whose data is at risk', () => {
  assert.deepEqual(badgeFor({ atRisk: 1 }), { value: 1, tooltip: '1 workload has data at risk' });
});

test("doesn't count a workload with an error twice", () => {
  assert.equal(badgeFor({ notReady: 2, errors: 1, atRisk: 1 })?.value, 3);
});
