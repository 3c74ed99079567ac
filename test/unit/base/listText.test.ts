import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listText, shortListText } from '../../../src/base/listText.ts';

test('counts hidden items only if there are some', () => {
  assert.equal(listText(['a', 'b'], 3), 'a, b and 3 more');
  assert.equal(listText(['a', 'b'], 0), 'a, b');
});

test('shortens a list to three names', () => {
  assert.equal(shortListText([]), '');
  assert.equal(shortListText(['a', 'b', 'c']), 'a, b, c');
  assert.equal(shortListText(['a', 'b', 'c', 'd']), 'a, b, c and 1 more');
});
