import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { after, describe, test } from 'node:test';
import { root } from '../../../../dev/lib/paths.ts';
import { posix } from '../../../unit/kube/auth/plugins.ts';
import { cases, type Case } from './cases.ts';
import { whoAmI, type Outcome } from './tasks.ts';
import { removeWorld, Stage } from './world.ts';

// Gives kubectl and Kube Sets the same kubeconfig, role or gateway, and requires the same outcome. The table
// is in cases.ts.

const page = await readFile(join(root, 'docs/connection-differences.md'), 'utf8');
after(removeWorld);

const textOf = (outcome: Outcome): string => ('error' in outcome ? outcome.error : outcome.result);

function assertOutcome(who: string, outcome: Outcome, expected: string | RegExp): void {
  const why = `${who}: ${JSON.stringify(outcome)}`;
  assert.equal('error' in outcome, expected instanceof RegExp, why);
  if (expected instanceof RegExp) return assert.match(textOf(outcome), expected, why);
  for (const line of expected.split('\n')) assert.ok(textOf(outcome).split('\n').includes(line), why);
}

async function play({ given, task = whoAmI, ...expected }: Case): Promise<void> {
  await using stage = await Stage.create();
  const setup = typeof given === 'function' ? await given(stage) : given;
  const files = await stage.kubeconfigs(setup);
  const { PATH = '' } = process.env;
  const env = { PATH, HOME: stage.folder, KUBECONFIG: files.join(delimiter), ...setup.env };
  const contents = (): Promise<Buffer[]> => Promise.all(files.map((file) => readFile(file)));

  const before = await contents();
  const ours = await task.ours(env);
  assert.deepEqual(await contents(), before);
  // kubectl runs last, so it also proves that the refresh token in the file is still valid.
  const theirs = await task.kubectl(env);

  assertOutcome('kubectl', theirs, 'both' in expected ? expected.both : expected.kubectl);
  assertOutcome('Kube Sets', ours, 'both' in expected ? expected.both : expected.ours);
  if ('both' in expected) assert.deepEqual(ours, theirs);
  if ('difference' in expected)
    assert.ok(page.includes(`| ${expected.difference} `), 'docs/connection-differences.md');
  else if ('kubectl' in expected) assert.equal('error' in ours, 'error' in theirs);
}

const { electron, node } = process.versions;
const runtime = electron ? `Electron ${electron}` : `Node.js ${node}`;

describe(`has the same outcome and identity as kubectl, on ${runtime}`, { ...posix, concurrency: 3 }, () => {
  for (const [topic, table] of Object.entries(cases)) {
    for (const [name, one] of Object.entries(table)) test(`${topic}: ${name}`, () => play(one));
  }
});
