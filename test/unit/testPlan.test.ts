import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../dev/lib/paths.ts';
import { isLong, planTests } from '../../scripts/lib/testPlan.ts';
import { usesBuild } from '../../scripts/lib/usesBuild.ts';

test('a file selects only itself and its layer', () => {
  for (const [file, layer] of [
    ['test/unit/expressions.long.test.ts', 'unit'],
    ['test/integration/desktop/forward.test.ts', 'desktop'],
    ['test/cluster/systems/systems.long.test.ts', 'systems'],
    ['test/cluster/systems/placements.long.test.ts', 'systems'],
    ['test/e2e/tree.journey.ts', 'e2e'],
  ] as const) {
    const { files, layers } = planTests([join(root, file)], root);
    assert.deepEqual({ files, layers }, { files: [file], layers: [layer] });
  }
});

test("a folder is relative to the user's folder, and omits long tests", () => {
  const { files, layers } = planTests(['./cluster/'], join(root, 'test'));
  assert.deepEqual(layers, ['cluster', 'real-node']);
  assert.deepEqual(files.filter(isLong), []);
});

test('an argument that selects nothing is an error', () => {
  assert.throws(() => planTests(['unit', 'test/unit/bas'], root), /test\/unit\/bas isn't a test file/);
});

test('only tests that run built code need a build', async () => {
  assert.equal(await usesBuild(['test/unit/base/timers.test.ts']), false);
  assert.equal(await usesBuild(['test/unit/localWorker.ts']), true);
});
