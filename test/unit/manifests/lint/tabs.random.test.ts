import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyEdits } from '../../../../src/base/text.ts';
import { spacesForTabs } from '../../../../src/manifests/lint/syntax.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { find, fixed, fixesOf } from './support.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

function converted(text: string): string | undefined {
  const edits = spacesForTabs(text, { start: 0, end: text.length });
  return edits && applyEdits(text, edits);
}

const clean = `apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  labels:
    app: web
data:
  a: "1"
`;

describe('spacesForTabs', () => {
  it('chooses the tab width that aligns all lines', () => {
    assert.equal(converted('a:\n  b: 1\n\tc: 2\n'), 'a:\n  b: 1\n  c: 2\n');
    assert.equal(converted('a:\n    b: 1\n\tc: 2\n'), 'a:\n    b: 1\n    c: 2\n');
    assert.equal(converted('a:\n        b: 1\n\tc: 2\n'), 'a:\n        b: 1\n        c: 2\n');
    assert.equal(converted('a:\n  - b: 1\n\t\tc: 2\n'), 'a:\n  - b: 1\n    c: 2\n');
    assert.equal(converted('a:\n  - b: 1\n  \tc: 2\n'), 'a:\n  - b: 1\n    c: 2\n');
  });

  it('uses two spaces if all lines are indented with tabs', () => {
    assert.equal(converted(clean.replaceAll('  ', '\t')), clean);
    assert.equal(
      converted(clean.replaceAll('  ', '\t').replaceAll('\n', '\r\n')),
      clean.replaceAll('\n', '\r\n'),
    );
  });

  it("keeps tabs inside lines, and doesn't change documents with other errors", () => {
    assert.equal(converted('a:\n\tb: x\ty # \tz\n'), 'a:\n  b: x\ty # \tz\n');
    assert.equal(converted('a:\tb\n'), undefined);
    assert.equal(converted('a:\n\tb: "\n'), undefined);
    assert.equal(converted(clean), undefined);
  });

  it('restores any indentation that was replaced by tabs', async () => {
    const nested = fc.letrec((tie) => ({
      map: fc.dictionary(fc.stringMatching(/^[a-c]{1,3}$/), tie('value'), {
        minKeys: 1,
        maxKeys: 3,
        noNullPrototype: true,
      }),
      value: fc.oneof({ maxDepth: 3 }, fc.constant('x'), tie('map')),
    })).map;
    await fc.assert(
      fc.property(nested, fc.constantFrom(2, 4, 8), (map, width) => {
        const text = `r: ${yaml(map, width, 1)}\n`;
        const tabs = text.replaceAll(' '.repeat(width), '\t');
        fc.pre(tabs.includes('\n\t'));
        const after = converted(tabs);
        assert.ok(after !== undefined);
        assert.deepEqual(parse(after).documents[0]?.root && js(after), js(text));
      }),
      { numRuns: rounds(200) },
    );
  });
});

function yaml(value: unknown, width: number, depth: number): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const lines = Object.entries(value).map(
    ([key, one]) => `\n${' '.repeat(width * depth)}${key}: ${yaml(one, width, depth + 1)}`,
  );
  return lines.join('');
}

function js(text: string): unknown {
  const [document] = parse(`apiVersion: v1\nkind: X\n${text}`).documents;
  return document?.objects[0]?.toJs();
}

describe('the fix of a document with tabs', () => {
  it('changes only the document with tabs', () => {
    const broken = clean.replace('  a: "1"', '\ta: "1"');
    const text = `${clean}---\n${broken}---\n${clean}`;
    assert.equal(fixed(text, /spaces/), `${clean}---\n${clean}---\n${clean}`);
  });

  it('offers no fix for other errors', () => {
    const [finding] = find(clean.replace('"1"', '"1'));
    assert.equal(finding?.code, 'yaml-syntax');
    assert.deepEqual(finding && fixesOf(finding), []);
  });
});
