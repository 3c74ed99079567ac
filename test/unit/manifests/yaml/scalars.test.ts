import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { at } from '../../../../src/manifests/yaml/nodes.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { toYaml } from '../../../../src/manifests/yaml/scalars.ts';

// Each row has a token and its value. The values are those that kubectl and the API server (1.36) parse from
// `value: <token>`.
const table = readFileSync(new URL('../../../fixtures/scalars.tsv', import.meta.url), 'utf8');
const vectors = table.trimEnd().split('\n').slice(1);

test('reads the table of scalars', () => assert.ok(vectors.length > 60));

for (const vector of vectors) {
  const [token = '', expected = ''] = vector.split('\t');
  test(`resolves ${token || '(empty)'} to ${expected}`, () => {
    const document = parse(`value: ${token}\n`).documents[0];
    const node = at(document?.root, 'value');
    assert.equal(node?.type, 'scalar');
    if (expected === 'refused') {
      assert.deepEqual(
        document?.problems.map((problem) => problem.code),
        ['not-a-number'],
      );
    } else assert.deepEqual(node.value, JSON.parse(expected));
  });
}

for (const [token, expected] of [
  ["'0644'", '0644'],
  ['"yes"', 'yes'],
  ['0xFFFFFFFFFFFFFFFF', 18446744073709551615],
  ['-0x1', -1],
  ['0B11', 3],
  ['-0b11', -3],
  ['1__0', 10],
  ['.5e1', 5],
  ['.', '.'],
  ['1e', '1e'],
  ['!!bool yes', true],
  ['!!float 3', 3],
  ['!!binary aGk=', 'hi'],
  ['!<tag:yaml.org,2002:int> "7"', 7],
] as const) {
  test(`resolves ${token}`, () => {
    const node = at(parse(`value: ${token}\n`).documents[0]?.root, 'value');
    assert.equal(node?.type === 'scalar' ? node.value : node?.type, expected);
  });
}

test('explains why an object is too deep or too large to print', () => {
  const nested = (depth: number): unknown => (depth === 0 ? 'leaf' : { a: nested(depth - 1) });
  assert.match(toYaml(nested(100)), /a: leaf\n$/);
  const error = { name: 'UserError', code: 'invalid', remedy: /kubectl/ };
  assert.throws(() => toYaml(nested(101)), { ...error, message: /more than 100 levels/ });
  assert.throws(() => toYaml('x'.repeat(30e6)), { ...error, message: /too large/ });
});
