import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { after, describe, test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import { lintPaths } from '../../../src/cli/lint.ts';
import { parseOptions } from '../../../src/cli/options.ts';
import { renderChart } from '../../../src/render/helm/helm.worker.ts';
import { kustomize } from '../../../src/render/kustomize/kustomize.worker.ts';
import { run } from '../../../src/render/run.worker.ts';
import { helmFolder, inFolder } from '../../support/helm.ts';
import { messagesOf, temporaryFolder, writeFiles, type Files } from './support.ts';
import { linux } from '../../support/skips.ts';

// Attacks the real Helm and kubectl through the files that they render.

const kubectl = await ensureKubectl(console.error);
const helm = join(await helmFolder(), 'helm');
const exec = promisify(execFile);
const systemEnv = { PATH: process.env['PATH'] };
/** Without `unshare`, as on Windows and macOS, only the checks of the files protect the user. */
const env = { PATH: [dirname(helm), dirname(kubectl)].join(delimiter) };
process.env['PATH'] = env.PATH;

const canUnshare = await exec('unshare', ['--user', '--net', 'true'], { env: systemEnv }).then(
  () => true,
  () => false,
);

let requests = 0;
const server = createServer((_request, response) => {
  requests++;
  response.end('{}');
}).listen(0, '127.0.0.1');
await once(server, 'listening');
after(() => server.close().closeAllConnections());
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/a`;

/** Returns the number of requests during a run, whether or not it succeeds. */
async function requestsOf(start: () => Promise<unknown>): Promise<number> {
  const before = requests;
  await Promise.allSettled([start()]);
  return requests - before;
}

const chart = { 'Chart.yaml': 'apiVersion: v2\nname: db\nversion: 1.0.0\n' };
const parent = { 'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' };
const configMap = (data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: ${data}}\n`;
const render = (folder: string, workspace = [folder], values: readonly string[] = []) =>
  renderChart({ folder, workspace, values, version: '1.34' }, { env, findDependency: () => assert.fail() });
const build = (folder: string, workspace = [folder]) => kustomize({ folder, workspace, approved: [] }, env);
const tar = (cwd: string, ...args: readonly string[]) => exec('tar', args, { cwd, env: systemEnv });

describe("a schema can't make Helm send a request", () => {
  async function assertOffline(folder: string): Promise<void> {
    assert.ok(await requestsOf(() => exec(helm, ['template', folder])), 'the attack works on Helm');
    const before = requests;
    assert.equal((await render(folder)).error, undefined);
    assert.equal(requests, before);
  }

  const escaped = `{"$dynamic\\u0052ef": "${url}"}`;
  const schemas = {
    'an escaped keyword': escaped,
    'a recursive reference': `{"$schema": "https://json-schema.org/draft/2019-09/schema", "$recursive\\u0052ef": "${url}"}`,
    'a meta-schema': `{"$schema": "${url}"}`,
    'a meta-schema with a user name': `{"$schema": "${url.replace('//', '//json-schema.org@')}"}`,
    'a reference relative to an ID': `{"$id": "${url}", "properties": {"a": {"$ref": "b"}}}`,
    'a duplicate key': `{"$ref": "#", "$ref": "${url}"}`,
    'a byte order mark': `\uFEFF${escaped}`,
  };
  for (const [name, schema] of Object.entries(schemas))
    test(name, async (t) =>
      assertOffline(await temporaryFolder(t, { ...chart, 'values.schema.json': schema })),
    );

  const dependency = { ...chart, 'values.schema.json': escaped };
  test('a dependency', async (t) =>
    assertOffline(await temporaryFolder(t, { ...parent, ...inFolder('charts/db', dependency) })));

  const archives = {
    'an archive': ['--format=ustar'],
    'an archive with extended headers': ['--format=pax'],
    'an archive with a long name': ['--format=gnu', `--transform=s,^db,${'x'.repeat(90)},`],
    'an archive with a path that Helm normalizes': ['--format=ustar', '--transform=s,json$,json/.,'],
  };
  for (const [name, flags] of Object.entries(archives)) {
    test(name, async (t) => {
      const root = await temporaryFolder(t, { ...inFolder('shop', parent), ...inFolder('db', dependency) });
      await mkdir(join(root, 'shop/charts'));
      await tar(root, '-czf', 'shop/charts/db.tgz', ...flags, 'db');
      await assertOffline(join(root, 'shop'));
    });
  }

  test('an archive whose extended header names the schema', async (t) => {
    const long = 'é'.repeat(60);
    const root = await temporaryFolder(t, { ...inFolder('shop', parent), ...inFolder(long, dependency) });
    await mkdir(join(root, 'shop/charts'));
    const onlyPaths = ['--format=pax', '--mtime=@0', '--pax-option=delete=?time,exthdr.name=header'];
    await tar(root, '-czf', 'shop/charts/db.tgz', ...onlyPaths, long);
    await assertOffline(join(root, 'shop'));
  });

  test('an archive in an archive', async (t) => {
    const root = await temporaryFolder(t, {
      ...inFolder('top', { 'Chart.yaml': parent['Chart.yaml'].replace('shop', 'top'), 'charts/.keep': '' }),
      ...inFolder('shop', { ...parent, 'charts/.keep': '' }),
      ...inFolder('db', dependency),
    });
    await tar(root, '-czf', 'shop/charts/db.tgz', 'db');
    await tar(root, '-czf', 'top/charts/shop.tgz', 'shop');
    await assertOffline(join(root, 'top'));
  });
});

test('applies a schema that refers only to itself, also in an archive', async (t) => {
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $id: 'https://example.com/values.schema.json',
    properties: { size: { $ref: '#/definitions/size' }, $ref: { type: 'string' } },
    definitions: { size: { type: 'string' } },
  };
  const root = await temporaryFolder(t, {
    // `helm package` writes an extended header for these names.
    ...inFolder('db', {
      ...chart,
      'values.schema.json': JSON.stringify(schema),
      é: '',
      ['x'.repeat(120)]: '',
    }),
    ...inFolder('shop', { ...parent, 'values.yaml': 'db: {size: 1}' }),
  });
  await exec(helm, ['package', 'db', '--destination=shop/charts'], { cwd: root });
  assert.match((await render(join(root, 'shop'))).error ?? '', /size.*want string/);
});

test("says that a schema isn't applied, and checks the output", async (t) => {
  const root = await temporaryFolder(t, {
    ...chart,
    'values.schema.json': `{"$ref": "${url}"}`,
    'templates/a.yaml': configMap('1'),
  });
  const { results } = await lintPaths(parseOptions(['--severity=hint', root]));
  const [note, ...others] = results.flatMap(({ findings }) => findings);
  assert.equal(note?.severity, 'hint');
  assert.match(note.message, /^The values aren't checked against a schema, because values\.schema\.json /);
  assert.deepEqual(
    others.map(({ severity }) => severity),
    ['error'],
  );
});

describe("a kustomization can't make kubectl send a request", () => {
  const plugin = (kind: string, fields: string): string =>
    `{apiVersion: builtin, kind: ${kind}, metadata: {name: p}, ${fields}}`;
  const patcher = plugin('PatchTransformer', `path: "${url}"`);
  const generator = (fields: string): string => `configMapGenerator: [{name: a, ${fields}}]`;
  const inFile = (field: string, text: string): Files => ({ 'kustomization.yaml': `${field}: [p]`, p: text });
  const computed = (fields: string): Files => ({
    'kustomization.yaml': 'transformers: [plugins]',
    'plugins/p.yaml': plugin('PatchTransformer', 'path: p.yaml'),
    'plugins/kustomization.yaml': `resources: [p.yaml]\n${fields}`,
  });
  const lists =
    'resources bases crds configurations generators transformers validators patchesStrategicMerge';
  const attacks: Readonly<Record<string, string | Files>> = {
    ...Object.fromEntries(lists.split(' ').map((field) => [field, `${field}: ["${url}"]`])),
    patches: `patches: [{path: "${url}"}]`,
    patchesJson6902: `patchesJson6902: [{target: {name: a}, path: "${url}"}]`,
    replacements: `replacements: [{path: "${url}"}]`,
    openapi: `openapi: {path: "${url}"}`,
    env: generator(`env: "${url}"`),
    envs: `secretGenerator: [{name: a, envs: ["${url}"]}]`,
    'a file with an unusual key': generator(`files: ["k+=${url}"]`),
    'a scheme in capitals': `resources: ["${url.toUpperCase()}"]`,
    escapes: `"re\\x73ources": ["\\x68${url.slice(1)}"]`,
    'a field with a long s': `reſources: ["${url}"]`,
    'a duplicate key': `resources: []\nresources: ["${url}"]`,
    'an alias': `namePrefix: &a "${url}"\nresources: [*a]`,
    'a merge key that overrides': `resources: []\n<<: {resources: ["${url}"]}`,
    'a binary value': `resources: [!!binary ${btoa(url)}]`,
    'a line break that only Go knows': `namePrefix: a # b\u2028resources: ["${url}"]`,
    'a question mark before a key': generator(`?files: ["${url}"]`),
    'missing indentation': `configMapGenerator:\n- name: a\n  files: [\n"${url}", it's, # a\nb\n]`,
    'a comment before missing indentation': `crds: [\n# it's\n"${url}"\n]`,
    'an invalid second document': `resources: ["${url}"]\n---\n]`,
    'an inline transformer with escapes': `transformers: ['${patcher.replace('builtin', '"\\x62uiltin"')}']`,
    'an inline generator': `generators: ['${plugin('ConfigMapGenerator', `files: ["k+=${url}"]`)}']`,
    'a transformer in a list': inFile('transformers', `{apiVersion: v1, kind: List, items: [${patcher}]}`),
    'a transformer with a merge key': inFile(
      'transformers',
      plugin('PatchTransformer', `<<: {path: "${url}"}`),
    ),
    'a validator with paths': inFile(
      'validators',
      plugin('PatchStrategicMergeTransformer', `paths: ["${url}"]`),
    ),
    'a transformer with targets': inFile(
      'transformers',
      plugin('ValueAddTransformer', `targetFilePath: "${url}"`),
    ),
    'a transformer in a base': { ...computed(''), 'plugins/p.yaml': patcher },
    'a transformer that a patch changes': computed(
      `patches: [{target: {name: p}, patch: '- {op: replace, path: /path, value: "${url}"}'}]`,
    ),
    'a component': {
      'kustomization.yaml': 'components: [a=b]',
      'a=b/kustomization.yaml': `kind: Component\n${generator(`files: ["k+=${url}"]`)}`,
    },
  };

  async function assertOffline(folder: string): Promise<void> {
    assert.ok(await requestsOf(() => exec(kubectl, ['kustomize', folder])), 'the attack works on kubectl');
    const before = requests;
    const { remote, error } = await build(folder);
    assert.equal(requests, before);
    assert.ok(remote.length > 0 || error, 'the user is told');
  }

  for (const [name, files] of Object.entries(attacks)) {
    test(name, async (t) =>
      assertOffline(
        await temporaryFolder(t, typeof files === 'string' ? { 'kustomization.yaml': files } : files),
      ),
    );
  }

  test('UTF-16', async (t) => {
    const root = await temporaryFolder(t);
    await writeFile(join(root, 'kustomization.yaml'), `\uFEFFresources: ["${url}"]`, 'utf16le');
    await assertOffline(root);
  });
});

test('builds a kustomization with merge keys, loose indentation, plugins and URLs as data', async (t) => {
  const root = await temporaryFolder(t, {
    'kustomization.yaml': `\uFEFFtransformers: [\nplugins, # it's local\n]
configMapGenerator:\n- &a {name: a, literals: ["a=${url}"]}\n- {<<: *a, name: b}`,
    'plugins/kustomization.yaml': 'resources: [p.yaml]',
    'plugins/p.yaml': `{apiVersion: builtin, kind: PrefixTransformer, metadata: {name: p}, prefix: x-, fieldSpecs: [{path: metadata/name}]}`,
  });
  const { text, error } = await build(root);
  assert.equal(error, undefined);
  assert.match(text, /name: x-a-.*name: x-b-/s);
});

test(
  'on Linux, the programs have no network at all',
  { skip: !canUnshare && 'needs user namespaces' },
  async (t) => {
    const root = await temporaryFolder(t, { 'kustomization.yaml': `resources: ["${url}"]` });
    const count = (isOffline: boolean) =>
      requestsOf(() => run(kubectl, ['kustomize', root], { env: systemEnv, timeout: 60_000, isOffline }));
    assert.deepEqual([await count(false), await count(true)], [1, 0]);
  },
);

const SECRET = 'correct-horse';
const reader = { 'templates/a.yaml': configMap('{{ (.Files.Glob "**").AsConfig | quote }}') };

/**
 * Creates a workspace with a chart and a kustomization, and private files beside it. `links` has the target
 * of each link.
 */
async function linked(t: TestContext, links: Files, more: Files = {}) {
  const root = await temporaryFolder(t, {
    ...inFolder('work/db', { ...chart, ...reader }),
    // The name starts like that of the workspace.
    ...inFolder('work-private', {
      ...chart,
      'key.yaml': configMap(SECRET),
      'kustomization.yaml': 'resources: [key.yaml]',
    }),
    ...inFolder('work', more),
  });
  const work = join(root, 'work');
  for (const [link, target] of Object.entries(links)) {
    await mkdir(dirname(join(work, link)), { recursive: true });
    await rm(join(work, link), { recursive: true, force: true });
    await symlink(target.replace('~', join(root, 'work-private')), join(work, link));
  }
  return work;
}

function assertRefused(result: { readonly error?: string }, link: string): void {
  assert.match(result.error ?? '', /^A symbolic link leaves the workspace: .* Replace the link/);
  assert.ok(result.error?.includes(`${link} leads to`), result.error);
  assert.ok(!JSON.stringify(result).includes(SECRET));
}

describe('refuses symbolic links that leave the workspace', () => {
  const ofCharts: Readonly<Record<string, Files>> = {
    'a file': { 'db/key': '~/key.yaml' },
    'a relative link': { 'db/key': '../../work-private/key.yaml' },
    'a folder': { 'db/files': '~' },
    'the parent of the workspace': { 'db/files': '../..' },
    'a chain': { 'db/key': '../next', next: '~/key.yaml' },
    'a hidden folder': { 'db/.hidden/key': '~/key.yaml' },
    node_modules: { 'db/node_modules/key': '~/key.yaml' },
    'a template': { 'db/templates/key.yaml': '~/key.yaml' },
    'values.yaml': { 'db/values.yaml': '~/key.yaml' },
    'Chart.yaml': { 'db/Chart.yaml': '~/key.yaml' },
    '.helmignore': { 'db/.helmignore': '~/key.yaml' },
    'a dependency': { 'db/charts/other': '~' },
    'a file of a dependency': { 'db/charts/other/key': '~/key.yaml' },
    'the chart': { db: '~' },
  };
  for (const [name, links] of Object.entries(ofCharts)) {
    test(`in a chart: ${name}`, async (t) => {
      const work = await linked(t, links);
      assertRefused(await render(join(work, 'db'), [work]), Object.keys(links)[0] ?? '');
    });
  }

  test('a link in a linked folder', async (t) => {
    const work = await linked(t, { 'db/files': '../shared', 'shared/key': '~/key.yaml' });
    assertRefused(await render(join(work, 'db'), [work]), 'db/files/key');
  });

  test('a values file', async (t) => {
    const work = await linked(t, { values: '~' });
    assertRefused(await render(join(work, 'db'), [work], [join(work, 'values/key.yaml')]), 'values');
  });

  test('a values file whose real path is too long to resolve', async (t) => {
    const work = await linked(t, {});
    const long = 'x'.repeat(250);
    let deep = work;
    for (let depth = 0; depth < 17; depth++) {
      await mkdir(join(deep, long));
      await symlink(long, join(deep, 's'));
      deep = join(deep, 's');
    }
    await symlink(`${work}-private/key.yaml`, join(deep, 'key.yaml'));
    const { error } = await render(join(work, 'db'), [work], [join(deep, 'key.yaml')]);
    // The paths are too long for the usual clean-up.
    for (; deep !== work; deep = dirname(deep)) await rm(join(dirname(deep), long), { recursive: true });
    assert.match(error ?? '', /^Can't follow the symbolic links/);
  });

  test('a chart outside the workspace', async (t) => {
    const work = await linked(t, { 'db/key': '~/key.yaml' });
    assertRefused(await render(join(work, 'db'), []), 'db/key');
  });

  test("a link whose name isn't UTF-8", linux, async (t) => {
    const work = await linked(t, {});
    await symlink('../../work-private/key.yaml', Buffer.concat([Buffer.from(`${work}/db/`), Buffer.of(255)]));
    assert.match((await render(join(work, 'db'), [work])).error ?? '', /isn't valid UTF-8/);
  });

  const ofKustomizations: Readonly<Record<string, readonly [text: string, links: Files]>> = {
    'a base': ['resources: [../base]', { base: '~' }],
    'a path through a link': ['resources: [up/work-private]', { 'app/up': '../..' }],
    'a resource': ['resources: [a.yaml]', { 'app/a.yaml': '~/key.yaml' }],
    'a file of a generator': ['secretGenerator: [{name: a, files: [k+=key]}]', { 'app/key': '~/key.yaml' }],
    'a folder of transformers': ['transformers: [plugins]', { 'app/plugins': '~' }],
    'kustomization.yaml': ['', { 'app/kustomization.yaml': '~/key.yaml' }],
    'the kustomization': ['', { app: '~' }],
  };
  for (const [name, [text, links]] of Object.entries(ofKustomizations)) {
    test(`in a kustomization: ${name}`, async (t) => {
      const work = await linked(t, links, { 'app/kustomization.yaml': text });
      assertRefused(await build(join(work, 'app'), [work]), Object.keys(links)[0] ?? '');
    });
  }

  test('on the command line', async (t) => {
    const links = { 'db/values.yaml': '~/key.yaml', base: '~' };
    const work = await linked(t, links, { 'app/kustomization.yaml': 'resources: [../base]' });
    const result = await lintPaths(parseOptions([work]));
    const refused = messagesOf(result).map((message) => /leaves the workspace: (\S+)/.exec(message)?.[1]);
    assert.deepEqual(refused.sort(), [join(work, 'base'), join(work, 'db/values.yaml')]);
    assert.match([...result.skipped.keys()].join(), /a symbolic link that leaves/);
    assert.ok(result.results.every(({ file }) => !file.manifest.text.includes(SECRET)));
    const both = await lintPaths(parseOptions([work, `${work}-private`]));
    assert.doesNotMatch(messagesOf(both).join(), /symbolic link/);
  });
});

test('follows symbolic links within the workspace, and skips those in .helmignore', async (t) => {
  const work = await linked(
    t,
    { 'db/files': '../shared', 'db/.venv/python': '~/key.yaml', 'app/base': '../shared', '../alias': 'work' },
    {
      'db/.helmignore': '# Tools\n.venv/\n',
      'shared/a.yaml': configMap('shared'),
      'shared/kustomization.yaml': 'resources: [a.yaml]',
      'app/kustomization.yaml': 'resources: [base]',
      'overlay/kustomization.yaml': 'resources: [../shared]',
    },
  );
  const alias = join(work, '../alias');
  const { text } = await render(join(alias, 'db'), [alias]);
  assert.match(text, /a: shared/);
  assert.ok(!text.includes(SECRET));
  assert.match((await build(join(alias, 'app'), [alias])).text, /a: shared/);
  // A path without links may leave the workspace.
  assert.match((await build(join(work, 'overlay'))).text, /a: shared/);
});

test("Helm doesn't follow the links in an archive", async (t) => {
  const work = await linked(t, { 'db/key': '~/key.yaml' });
  await writeFiles(work, inFolder('shop', { ...parent, 'charts/.keep': '' }));
  await tar(work, '-czf', 'shop/charts/db.tgz', 'db');
  const { text } = await render(join(work, 'shop'));
  assert.match(text, /key: /);
  assert.ok(!text.includes(SECRET));
});
