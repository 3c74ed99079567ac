import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { applyEdits } from '../../../../src/base/text.ts';
import { ignoreFixes } from '../../../../src/manifests/lint/ignore.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { find } from './support.ts';

const pod = (container: string): string => `apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
    - name: web
${container}`;

/**
 * Tries each way of suppressing the first finding that the rule `code` reports. Returns the resulting texts,
 * keyed by fix title.
 */
function ignoring(text: string, code: string): ReadonlyMap<string, string> {
  const finding = find(text).find((one) => one.code === code);
  assert.ok(
    finding,
    find(text)
      .map((one) => one.code)
      .join(' '),
  );
  const fixes = ignoreFixes(parse(text), finding);
  return new Map(
    fixes.map((fix) => {
      assert.equal(fix.safe, undefined);
      const changed = applyEdits(text, fix.edits);
      assert.ok(!find(changed).some((one) => one.code === code && one.message === finding.message), changed);
      return [fix.title, changed];
    }),
  );
}

const unknown = pod('      image: web:1\n      imagePullPolicy: Sometimes\n');

describe('ignoring a finding', () => {
  test('adds a comment to the line of the finding, or above the first field of the file', () => {
    assert.deepEqual(
      [...ignoring(unknown, 'value-unknown')],
      [
        [
          'Ignore value-unknown for this line',
          unknown.replace('Sometimes', 'Sometimes # kubesets-ignore: value-unknown'),
        ],
        ['Ignore value-unknown in this file', `# kubesets-ignore: value-unknown\n${unknown}`],
      ],
    );
  });

  test('adds the code to an existing comment that ignores other codes', () => {
    const text = `# kubesets-ignore: a\n${unknown.replace('Sometimes', 'Sometimes # kubesets-ignore: b, c # d')}`;
    assert.deepEqual(
      [...ignoring(text, 'value-unknown').values()],
      [
        text.replace('b, c', 'b, c, value-unknown'),
        text.replace('# kubesets-ignore: a', '# kubesets-ignore: a, value-unknown'),
      ],
    );
  });

  test('ignores a finding in one of several documents', () => {
    const changed = ignoring(`a: 1\n---\n${unknown}`, 'value-unknown').get(
      'Ignore value-unknown in this document',
    );
    assert.equal(changed, `a: 1\n---\n# kubesets-ignore: value-unknown\n${unknown}`);
  });

  test('keeps a byte order mark, and the indentation of the document', () => {
    const text = `\uFEFF${unknown}`;
    assert.ok(
      ignoring(text, 'value-unknown')
        .get('Ignore value-unknown in this file')
        ?.startsWith('\uFEFF# kubesets-ignore: value-unknown\napiVersion'),
    );
    const indented = unknown.replace(/^(?=.)/gm, '  ');
    assert.ok(
      ignoring(indented, 'value-unknown')
        .get('Ignore value-unknown in this file')
        ?.startsWith('  # kubesets-ignore: value-unknown\n  apiVersion'),
    );
  });

  test('adds no comment inside a multi-line string', () => {
    for (const value of ['"Some\n        times"', '>-\n        Sometimes', 'Some\n        times']) {
      const text = unknown.replace('Sometimes', value);
      assert.deepEqual([...ignoring(text, 'value-unknown').keys()], ['Ignore value-unknown in this file']);
    }
  });

  test('offers nothing for syntax errors', () => {
    const text = `${unknown}  }\n`;
    const [finding] = find(text);
    assert.equal(finding?.code, 'yaml-syntax');
    assert.deepEqual(ignoreFixes(parse(text), finding), []);
  });
});
