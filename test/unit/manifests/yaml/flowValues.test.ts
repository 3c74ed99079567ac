import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toJs } from '../../../../src/manifests/yaml/nodes.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';

function read(text: string): unknown {
  const [document] = parse(text).documents;
  assert.equal(document?.error, undefined);
  return document?.root && toJs(document.root);
}

const count = 20_000;

test('reads a quoted text with any number of unindented lines', () => {
  for (const quote of ['"', "'"]) {
    assert.deepEqual(read(`a: ${quote}x${'\nb: # ['.repeat(count)}${quote}\n`), {
      a: `x${' b: # ['.repeat(count)}`,
    });
  }
});

test('reads any number of texts and items with unindented lines', () => {
  const expected = Array.from({ length: count }, () => ({ a: "it's so" }));
  assert.deepEqual(read("- a: 'it''s\r\n  so'\r\n".repeat(count)), expected);
  assert.deepEqual(read(`a: &a [\n${"{a: it's so}, # isn't ]\n".repeat(count)}]\n`), { a: expected });
});

test('ignores quotes and brackets in other scalars and in comments', () => {
  const others = [
    'a: |\n  b: "x\n\n  [\nc: d',
    'a:\n- >\n  "x\n- b: |\n    [\n  c: d',
    "a: b\n  'c\nd: e",
    "a:\n  b\n  'c\nd: e",
    "# a: 'b\nc: # 'd\n  - e # f: 'g\n  - h",
    '"a: [": b\nc: d',
    'a: {"b":"]", c: d"e}\nf: g',
    '---\na: !!str |\n  [\nb: c',
  ];
  for (const other of others)
    assert.deepEqual(read(`${other}\nz: "x\\"\n\ny"\n`), { ...(read(other) as object), z: 'x"\ny' });
});
