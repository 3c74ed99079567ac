import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyEdits } from '../../../../src/base/text.ts';
import type { Finding } from '../../../../src/manifests/lint/rule.ts';
import * as constraintRules from '../../../../src/manifests/lint/rules/constraints.ts';
import { readConstraintCases } from './constraintCases.ts';
import { find, fixesOf } from './support.ts';

const errors = (text: string): readonly Finding[] =>
  find(text).filter((finding) => finding.severity === 'error');

const codes = new Set(['number-out-of-range', ...Object.values(constraintRules).map(({ code }) => code)]);

for (const { title, incorrect, correct } of readConstraintCases()) {
  test(`${title}: constraints report the incorrect example, and fixes correct it`, () => {
    const found = errors(incorrect);
    assert.ok(found.length > 0);
    for (const finding of found) {
      assert.ok(codes.has(finding.code), `${finding.code}: ${finding.message}`);
      for (const fix of fixesOf(finding)) {
        const fixed = applyEdits(incorrect, fix.edits);
        assert.ok(errors(fixed).length < found.length, `${fix.title}\n${fixed}`);
      }
    }
    assert.deepEqual(errors(correct), []);
  });
}
