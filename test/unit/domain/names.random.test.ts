import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareNames } from '../../../src/domain/names.ts';
import { fc } from '../../support/fastCheck.ts';

const names = fc.stringMatching(/^[ab019.-]{0,6}$/);

test('sorts numbers in names by their value', () => {
  const sorted = ['db', 'db-2', 'db-10', 'node-01', 'node-1', 'node-2.example.com', 'node-10'];
  assert.deepEqual(sorted.toReversed().sort(compareNames), sorted);
});

test('sorts all names in the same order, regardless of their initial order', async () => {
  await fc.assert(
    fc.property(fc.array(names, { size: 'large' }), (all) => {
      assert.deepEqual(all.toSorted(compareNames), all.toReversed().sort(compareNames));
    }),
  );
});
