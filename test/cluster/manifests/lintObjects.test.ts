import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Agreement, judgeOf, shown } from '../../support/agreement.ts';
import { objectCases } from '../../support/objectCases.ts';

const judge = judgeOf('objects');

test('rejects the same objects as the API server', async (t) => {
  const agreement = new Agreement();
  for (const { text, what } of objectCases()) await agreement.add(judge(), text, what);
  t.diagnostic(String(agreement));
  assert.equal(agreement.falseAlarms.length, 0, `not rejected:${shown(agreement.falseAlarms)}`);
  assert.equal(agreement.missed.length, 0, `not found:${shown(agreement.missed)}`);
  assert.ok(agreement.rejected > 150 && agreement.accepted > 120, String(agreement));
  assert.ok(agreement.location >= 0.95, shown(agreement.elsewhere));
});
