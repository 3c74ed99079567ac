import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourceText } from '../../../../src/operations/edit/editText.ts';

test("doesn't advise applying a file that may belong to another cluster", () => {
  const target = { set: { name: 'db', namespace: 'shop' }, contextLabel: 'prod' };
  assert.equal(
    sourceText({ type: 'manifest', differences: 0 } as never, target as never, false),
    'Possible source of db (matches the cluster). Save, then apply the manifest that you use for prod (namespace shop).',
  );
});
