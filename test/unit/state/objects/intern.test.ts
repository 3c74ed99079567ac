import assert from 'node:assert/strict';
import { test } from 'node:test';
import { internValue } from '../../../../src/state/objects/intern.ts';

test('shares equal values, even if another value comes between them', () => {
  const first = internValue('labels', { app: 'db' });
  assert.equal(internValue('labels', { app: 'db' }), first);
  internValue('labels', { app: 'web' });
  assert.equal(internValue('labels', { app: 'db' }), first);
});

test('never returns the previous value for a different one', () => {
  const values = [
    {},
    [],
    [1],
    [1, 2],
    { 0: 1 },
    { a: 1 },
    { a: 1, b: 2 },
    { b: 2, c: undefined },
    { a: { b: 1 } },
    { a: { b: 2 } },
  ];
  for (const previous of values) {
    for (const value of values) {
      internValue('any', previous);
      assert.deepEqual(internValue('any', value), value);
    }
  }
});
