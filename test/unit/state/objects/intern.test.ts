import assert from 'node:assert/strict';
import { test } from 'node:test';
import { internValue } from '../../../../src/state/objects/intern.ts';

test('shares equal values, even if another value comes between them', () => {
  const first = internValue({ app: 'db' });
  assert.equal(internValue({ app: 'db' }), first);
  internValue({ app: 'web' });
  assert.equal(internValue({ app: 'db' }), first);
});

test('keeps different values apart', () => {
  const values = [{}, [], [1], [1, 2], { 0: 1 }, { a: 1 }, { a: 1, b: 2 }, { a: { b: 1 } }, { a: { b: 2 } }];
  assert.deepEqual(values.map(internValue), values);
});
