import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareNames } from '../../../../src/state/objects/names.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

const names = fc.stringMatching(/^[ab019.-]{0,6}$/);

test('sorts names without leading zeros like a numeric collator', () => {
  const collator = new Intl.Collator('en', { numeric: true });
  const plain = names.filter((name) => !/(^|\D)0\d/.test(name));
  fc.assert(
    fc.property(plain, plain, plain, (prefix, a, b) => {
      const pair = [`${prefix}x${a}`, `${prefix}x${b}`] as const;
      assert.equal(Math.sign(compareNames(...pair)), collator.compare(...pair));
    }),
    { numRuns: rounds(2_000) },
  );
});

test('sorts all names in the same order, regardless of their initial order', () => {
  fc.assert(
    fc.property(fc.array(names, { size: 'large' }), (all) => {
      assert.deepEqual(all.toSorted(compareNames), all.toReversed().sort(compareNames));
    }),
  );
});
