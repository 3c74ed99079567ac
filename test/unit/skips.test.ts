import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { nodeTests } from '../../scripts/lib/nodeTests.ts';
import { type Counts, failSkips, summary } from '../../scripts/lib/outcome.ts';
import { notApplicable } from '../support/skips.ts';

const folder = mkdtempSync(join(tmpdir(), 'kube-sets-skips-'));
after(() => rmSync(folder, { recursive: true }));
const file = join(folder, 'example.mjs');
writeFileSync(
  file,
  `import { describe, test } from 'node:test';
  test('passes', { skip: false }, () => {});
  describe('suite', { skip: 'Needs BusyBox' }, () => test('inner', () => {}));
  test('late', (t) => t.skip('Needs root'));
  test.todo('unfinished');
  test('foreign', { skip: '${notApplicable('needs Windows')}' }, () => {});`,
);
const counted = await nodeTests([file], {
  // `node --test` sets this variable, which would replace the reporters.
  lanes: [() => Promise.resolve({ NODE_TEST_CONTEXT: undefined })],
  job: (run) => run(),
  progress: () => undefined,
});

const report = (counts: Counts) => summary([{ name: 'unit', counts, seconds: 0, processorSeconds: 0 }]);

test('reports skipped suites and tests with their reasons', () => {
  const { text, code } = report(counted);
  assert.match(text, /Skipped: Needs BusyBox\n +example.mjs: suite\n/);
  assert.match(text, /Skipped: Needs root\n +example.mjs: late\n/);
  assert.match(text, /\n1 passed, 0 failed, 4 skipped$/);
  assert.equal(code, 0);
});

test("in CI, skips fail unless they aren't applicable", () => {
  const { text, code } = report(failSkips(counted));
  assert.match(text, /✖ unit: example.mjs: suite: .*Needs BusyBox/);
  assert.match(text, /needs Windows\n +example.mjs: foreign\n1 passed, 3 failed, 1 skipped$/);
  assert.equal(code, 1);
});
