import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyEdits, type TextEdit } from '../../../../../src/base/text.ts';
import { fixAll, safeEdits } from '../../../../../src/features/editor/diagnostics/fixAll.ts';
import type { Finding } from '../../../../../src/manifests/lint/rule.ts';
import { fc } from '../../../../support/fastCheck.ts';

/** A fake linter that replaces every `x` with a `y`, one at a time. */
function nextFix(text: string): readonly TextEdit[] | undefined {
  const start = text.indexOf('x');
  return start < 0 ? undefined : [{ range: { start, end: start + 1 }, text: 'y' }];
}

describe('fixAll', () => {
  it('returns a partial result when time runs out', () => {
    let left = 2;
    assert.deepEqual(
      fixAll('xxx', nextFix, () => left-- > 0),
      { edit: { range: { start: 0, end: 2 }, text: 'yy' }, unfinished: true },
    );
    const { edit, unfinished } = fixAll('x'.repeat(201), nextFix);
    assert.equal(edit?.text, 'y'.repeat(200));
    assert.ok(unfinished);
  });

  it('fixes everything in one edit', () => {
    assert.deepEqual(fixAll('axbxc', nextFix), {
      edit: { range: { start: 1, end: 4 }, text: 'yby' },
      unfinished: false,
    });
    assert.deepEqual(fixAll('abc', nextFix), { edit: undefined, unfinished: false });
  });

  it('checks again after each fix, because one fix can resolve several findings', () => {
    const declare = (text: string): readonly TextEdit[] | undefined =>
      text.includes('use') && !text.includes('let')
        ? [{ range: { start: 0, end: 0 }, text: 'let ' }]
        : undefined;
    assert.deepEqual(fixAll('use use', declare).edit, { range: { start: 0, end: 0 }, text: 'let ' });
  });

  it('stops if fixes undo each other', () => {
    const toggle = (text: string): readonly TextEdit[] => [
      { range: { start: 0, end: 1 }, text: text.startsWith('a') ? 'b' : 'a' },
    ];
    assert.equal(fixAll('a', toggle).edit, undefined);
  });

  it('has the same result as applying each fix separately', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom('x', 'y', 'a', '\n') }), (text) => {
        const { edit } = fixAll(text, nextFix);
        assert.equal(edit ? applyEdits(text, [edit]) : text, text.replaceAll('x', 'y'));
      }),
    );
  });
});

describe('safeEdits', () => {
  const edits = [{ range: { start: 0, end: 1 }, text: 'b' }];
  const finding = (severity: Finding['severity'], to: string, safe: boolean): Finding => ({
    code: 'x',
    basis: 'policy',
    document: 0,
    path: '',
    message: '',
    range: { start: 0, end: 1 },
    severity,
    fixes: () => [{ title: '', edits: [{ range: { start: 0, end: 1 }, text: to }], safe }],
  });

  it('returns the first safe fix', () => {
    assert.deepEqual(safeEdits('abc', [finding('error', 'x', false), finding('warning', 'b', true)]), edits);
    assert.equal(safeEdits('abc', [finding('error', 'b', false)]), undefined);
  });

  it('skips hints, notes and fixes without effect', () => {
    assert.equal(safeEdits('abc', [finding('hint', 'b', true), finding('info', 'b', true)]), undefined);
    assert.deepEqual(safeEdits('abc', [finding('error', 'a', true), finding('warning', 'b', true)]), edits);
  });
});
