import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { spawnSync } from 'cross-spawn';
import { commandLinePackagePath, root } from '../../dev/lib/paths.ts';

const folder = mkdtempSync(join(tmpdir(), 'kube-sets-installed-'));
after(() => rmSync(folder, { recursive: true, force: true }));

const run = (command: string, args: readonly string[]) =>
  spawnSync(command, args, { cwd: folder, encoding: 'utf8' });
const kubeSets = (args: readonly string[]) => run(join(folder, 'node_modules/.bin/kube-sets'), args);

before(() => {
  writeFileSync(join(folder, 'package.json'), '{}');
  const { status, stderr } = run('npm', ['install', '--offline', '--prefix', folder, commandLinePackagePath]);
  assert.equal(status, 0, stderr);
  mkdirSync(join(folder, 'k8s'));
  writeFileSync(
    join(folder, 'k8s/set.yaml'),
    `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: other}}
    spec:
      containers: [{name: main, image: "agent:1"}]
`,
  );
});

test('the npm package installs nothing else', () => {
  const installed = readdirSync(join(folder, 'node_modules')).filter((name) => !name.startsWith('.'));
  assert.deepEqual(installed, ['kube-sets']);
});

test('the examples for GitHub Actions, GitLab and pre-commit find an error', () => {
  const docs = readFileSync(join(root, 'docs/command-line.md'), 'utf8');
  const examples = [
    [/- run: kube-sets (.+) > /, /"ruleId": "selector-mismatch"/],
    [/^ {4}- kube-sets (.+)/m, /\[selector-mismatch\]/],
    [/entry: kube-sets (.+)/, /\[selector-mismatch\]/],
  ] as const;
  for (const [example, finding] of examples) {
    const args = example.exec(docs)?.[1];
    assert.ok(args, String(example));
    const { status, stdout, stderr } = kubeSets(args.split(' '));
    assert.equal(status, 1, stderr);
    assert.match(stdout, finding);
  }
});

test('the npm package has the code for clusters', () => {
  const { status, stderr } = kubeSets(['status', '--kubeconfig', 'missing']);
  assert.equal(status, 2, stderr);
  assert.match(stderr, /kubeconfig/);
});
