import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cutLine } from '../../../../src/kube/api/lines.ts';

test('marks the continuations of a line, and keeps surrogate pairs together', () => {
  assert.deepEqual(cutLine('abcdef😀ghij', 4, '>'), ['abcd', '>ef', '>😀g', '>hij']);
});

test("the pieces of a line don't each keep a copy of its rest", () => {
  const before = process.memoryUsage().heapUsed;
  const pieces = cutLine('x'.repeat(1e6), 10_000, '>');
  // The copies would take 50 MB.
  assert.ok(process.memoryUsage().heapUsed - before < 10e6);
  assert.equal(pieces.length, 101);
});
