import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { risksPage } from '../../../../scripts/risksPage.ts';
import { item } from '../support.ts';
import { confirmedValues, describeRisks } from '../../../../src/plans/dialog/riskTypes.ts';

test('docs/risks.md is up to date', () => {
  assert.equal(readFileSync(new URL('../../../../docs/risks.md', import.meta.url), 'utf8'), risksPage());
});

test('a confirmation covers the objects of a risk, even those that its text omits, in any order', () => {
  const claims = [...'abcdefghijk'].map((name) => item('Claim', name));
  const confirmed = (objects: typeof claims) =>
    confirmedValues({ code: 'data-loss', type: 'claims', objects });
  assert.deepEqual(confirmed(claims), confirmed(claims.toReversed()));
  assert.notDeepEqual(confirmed(claims), confirmed(claims.with(-1, item('Claim', 'z'))));
});

test('a described risk has no contents of its objects', () => {
  const objects = [item('Secret', 'login', {}, { data: { password: 'hunter2' } })];
  assert.doesNotMatch(
    JSON.stringify(describeRisks([{ code: 'finalizer', finalizer: 'a/b', objects }])),
    /hunter2/,
  );
});
