import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toJs } from '../../../src/manifests/yaml/nodes.ts';
import { unambiguousYaml } from '../../../src/render/kustomize/unambiguousYaml.ts';

test('reads quoted texts with any number of unindented lines', () => {
  const document = `a: 'x${'\ny'.repeat(5000)}'\nb: |\n  'c\nd: e'\n`;
  const expected = { a: `x${' y'.repeat(5000)}`, b: "'c\n", d: "e'" };
  assert.deepEqual(
    unambiguousYaml(`${document}---\n${document}`)?.map((root) => toJs(root)),
    [expected, expected],
  );
});
