import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Agreement, judgeOf, shown } from '../../support/agreement.ts';
import { shapeBases, shapeCases } from '../../support/shapeCases.ts';
import { rounds, seed } from '../../support/seed.ts';

const judge = judgeOf('shape');

test('the objects are valid before they are changed', async () => {
  for (const text of shapeBases) assert.equal((await judge().verdict(text))?.message, '');
});

test('checks required fields, types, ranges and enums like the API server', async (t) => {
  const agreement = new Agreement();
  // The short run tests every fifth case.
  const every = rounds(5, 1);
  const first = seed % every;
  const cases = [...shapeCases()].filter((_, i) => i % every === first);
  while (cases.length > 0) {
    await Promise.all(cases.splice(0, 8).map(({ text, what }) => agreement.add(judge(), text, what)));
  }
  t.diagnostic(`${every === 1 ? 'all' : `every ${every}th from ${first}`}: ${String(agreement)}`);
  const { falseAlarms, missed } = agreement;
  assert.ok(
    falseAlarms.length + missed.length === 0,
    `not rejected:${shown(falseAlarms)}\nnot found:${shown(missed)}`,
  );
  assert.ok(agreement.rejected > 500 / every && agreement.accepted > 500 / every, String(agreement));
  assert.ok(agreement.location >= 0.95, `${String(agreement)}${shown(agreement.elsewhere)}`);
});
