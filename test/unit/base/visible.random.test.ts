import assert from 'node:assert/strict';
import { test } from 'node:test';
import { escapeLinks, unescapeLinks, withoutLinks } from '../../../src/base/visible.ts';
import { fc } from '../../support/fastCheck.ts';

test('an escaped path has no link, and still names the same file', async () => {
  const parts = fc.constantFrom(
    '[a]',
    '(command:b)',
    '<command:b>',
    '(',
    ':',
    '%',
    '3A',
    '25',
    '/',
    '$(icon)',
    '\n',
  );
  const check = (path: string): void => {
    const escaped = escapeLinks(path);
    assert.doesNotMatch(escaped.replace(/\$\(icon\)|\n/g, ''), /(?:\]\(|<)command:/);
    assert.doesNotMatch(withoutLinks(path).replaceAll('$(icon)', ''), /(?:\]\(|<)command:/);
    assert.equal(unescapeLinks(escaped), path);
  };
  await fc.assert(fc.property(fc.string({ unit: parts }), check), { numRuns: 5000 });
});

test("ordinary names aren't escaped", () => {
  const names = [
    'report [final].txt',
    'a[1](2).csv',
    '[db] (12:30).log',
    '[a] (50%)',
    'a%3Ab:c',
    '[a]/(b:c)',
  ];
  assert.deepEqual(names.map(escapeLinks), names);
});
