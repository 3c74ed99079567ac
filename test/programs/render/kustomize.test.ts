import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import { buildToApply } from '../../../src/render/kustomize/buildToApply.worker.ts';
import { kustomize } from '../../../src/render/kustomize/kustomize.worker.ts';
import { temporaryFolder, writeFiles, type Files } from './support.ts';

// Builds kustomizations with the real kubectl and the real Git.

const kubectl = await ensureKubectl(console.error);
const env = { PATH: `${dirname(kubectl)}${delimiter}${process.env['PATH']}` };
const run = promisify(execFile);
const configMap = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';

const transformer = (path: string): string =>
  `{apiVersion: builtin, kind: PatchTransformer, metadata: {name: p}, path: "${path}"}`;

/**
 * Creates a temporary folder. `attack` is a reference that creates the file `marker` if Kustomize loads it.
 */
async function workspace(t: TestContext) {
  const root = await temporaryFolder(t);
  const write = (files: Files): Promise<void> => writeFiles(root, files);
  const marker = join(root, 'marker');
  const attack = `file:///base?ref=${encodeURIComponent(`--upload-pack=touch ${marker};`)}`;
  const build = (approved: readonly string[] = []) =>
    kustomize({ folder: join(root, 'app'), workspace: [root], approved }, env);
  return { root, write, marker, attack, build };
}

/** Serves `/a.yaml`, and the repository in `root/base.git` with Git's own HTTP protocol. */
async function serve(t: TestContext, root: string) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    const { url = '', headers } = request;
    requests.push(url);
    if (url === '/a.yaml') return void response.end(configMap);
    if (!url.includes('git-upload-pack')) return void response.writeHead(404).end();
    const isList = url.includes('/info/refs');
    response.setHeader(
      'content-type',
      `application/x-git-upload-pack-${isList ? 'advertisement' : 'result'}`,
    );
    const args = [
      'upload-pack',
      '--stateless-rpc',
      ...(isList ? ['--advertise-refs'] : []),
      join(root, 'base.git'),
    ];
    const git = spawn('git', args, { env: { ...env, GIT_PROTOCOL: String(headers['git-protocol']) } });
    if (!isList) request.pipe(git.stdin);
    git.stdout.pipe(response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return { requests, origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function commit(folder: string): Promise<void> {
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  for (const args of [['init'], ['add', '.'], [...identity, 'commit', '-m', 'Change']])
    await run('git', args, { cwd: folder, env });
}

test("builds a kustomization with the user's kubectl", async (t) => {
  const { root, write, build } = await workspace(t);
  const other = 'commonAnnotations: {docs: "https://example.com"}\nnamePrefix: shop-';
  await write({ 'app/kustomization.yaml': `resources: [me@a.yaml]\n${other}`, 'app/me@a.yaml': configMap });
  assert.match((await build()).text, /name: shop-a/);
  await assert.rejects(kustomize({ folder: root, workspace: [], approved: [] }, { PATH: '' }), {
    code: 'not-found',
  });
  await symlink('.', join(root, 'app/self'));
  await write({ 'app/kustomization.yaml': 'resources: [missing.yaml, self]' });
  assert.match((await build()).error ?? '', /missing\.yaml/);
});

test('rejects Git references that run a command', async (t) => {
  const { write, marker, attack, build } = await workspace(t);
  for (const text of [
    `resources: ['${attack}']`,
    `Components: ['git::${attack.replace('ref=', 'version=')}']`,
    `commonLabels: &a {}\nbases: [../base]`,
    `transformers: ['ssh://git@example.com/a/b?ref=--upload-pack=id']`,
  ]) {
    await write({ 'app/kustomization.yaml': text, 'base/Kustomization': `generators: ['${attack}']` });
    await assert.rejects(build([attack]), { code: 'forbidden', message: /can run a command/ }, text);
  }
  assert.ok(!existsSync(marker));
});

test('downloads only approved resources', async (t) => {
  const { root, write, build } = await workspace(t);
  const { origin, requests } = await serve(t, root);
  const remote = [`${origin}/base.git`, `${origin}/a.yaml`];
  await write({
    'base.git/kustomization.yaml': 'resources: [a.yaml]',
    'base.git/a.yaml': configMap,
    'app/kustomization.yaml': `resources: ['${remote[0]}']\nconfigMapGenerator: [{name: b, files: ['key=${remote[1]}']}]`,
  });
  await commit(join(root, 'base.git'));
  const blocked = [await build(), await build(remote.slice(1))].map((built) => built.remote);
  assert.deepEqual([blocked, requests], [[remote, remote], []]);
  assert.match((await build(remote)).text, /name: a\n.*name: b-/s);
});

test("names the remote resource that can't be built, and blames no local file", async (t) => {
  const { root, write } = await workspace(t);
  const base = `${(await serve(t, root)).origin}/base.git`;
  await write({
    'base.git/kustomization.yaml': 'resources: [a.yaml]',
    'app/kustomization.yaml': `resources: [a.yaml, '${base}']`,
    'app/a.yaml': configMap,
  });
  await commit(join(root, 'base.git'));
  const { error } = await buildToApply(
    { folder: join(root, 'app'), workspace: [root], approved: [base] },
    env,
  );
  assert.match(error ?? '', /^http:\S+base\.git: (?!.*accumulat).*a\.yaml/);
});

test('asks before a transformer downloads a file', async (t) => {
  const { root, write, build } = await workspace(t);
  const { origin, requests } = await serve(t, root);
  const remote = [`${origin}/a.yaml`, `${origin}/b.yaml`] as const;
  await write({
    'app/kustomization.yaml': `transformers: [config, '${transformer(remote[1])}']`,
    'app/config': transformer(remote[0]),
  });
  assert.deepEqual([(await build()).remote, requests], [remote, []]);
});

test("doesn't read a device", async (t) => {
  const { root, write, build } = await workspace(t);
  await write({ 'app/kustomization.yaml': 'resources: [a.yaml]' });
  await symlink('/dev/zero', join(root, 'app/a.yaml'));
  assert.match((await build()).error ?? '', /leaves the workspace/);
});

test('refuses a resource over the limit without building', async (t) => {
  const { write, build } = await workspace(t);
  await write({ 'app/kustomization.yaml': 'resources: [a.yaml]', 'app/a.yaml': `#${'x'.repeat(32 << 20)}` });
  assert.match((await build()).error ?? '', /a\.yaml is larger than 32 MB/);
});

test("a downloaded repository can't run a command", async (t) => {
  const { root, write, marker, attack, build } = await workspace(t);
  const base = `${(await serve(t, root)).origin}/base.git`;
  await write({
    'base.git/kustomization.yaml': `resources: ['${attack}']`,
    'app/kustomization.yaml': `resources: ['${base}']`,
  });
  await commit(join(root, 'base.git'));
  assert.match((await build([base])).error ?? '', /transport 'file' not allowed.*kubectl kustomize/s);
  assert.ok(!existsSync(marker));
});

test("doesn't build a kustomization that computes what a transformer loads", async (t) => {
  const { write, build } = await workspace(t);
  await write({
    'app/kustomization.yaml': 'transformers: [../plugins]',
    'plugins/p.yaml': transformer('p.yaml'),
    'plugins/kustomization.yaml': `resources: [p.yaml]
patches:
  - target: {name: p}
    patch: '- {op: replace, path: /path, value: "https://example.com/p.yaml"}'`,
  });
  assert.match(
    (await build()).error ?? '',
    /can change what a generator or transformer loads.*kubectl kustomize/s,
  );
});
