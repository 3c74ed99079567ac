import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameJson } from '../../../src/base/json.ts';

test('ignores the order of keys at any depth, and keys without a value', () => {
  assert.ok(isSameJson({ a: [{ b: 1, c: null }], d: undefined }, { a: [{ c: null, b: 1 }] }));
  assert.ok(isSameJson(new Date(0), new Date(0)));
});

test('finds all other differences, in both directions', () => {
  for (const [a, b] of [
    [
      ['x', 'y'],
      ['y', 'x'],
    ],
    [['x'], ['x', 'y']],
    [{ a: 1 }, { a: 1, b: 2 }],
    [{ a: null }, {}],
    [{ a: 1 }, { a: '1' }],
    [[], {}],
    [null, {}],
    [new Date(0), new Date(1)],
  ])
    assert.deepEqual([isSameJson(a, b), isSameJson(b, a)], [false, false], JSON.stringify([a, b]));
});
