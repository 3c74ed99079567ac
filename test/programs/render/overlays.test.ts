import { modelOf } from '../../../src/manifests/workspace/repository/model.ts';
import assert from 'node:assert/strict';
import { dirname, join, relative } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { toYaml } from '../../../src/manifests/yaml/scalars.ts';
import { kustomize } from '../../../src/render/kustomize/kustomize.worker.ts';
import { readOverlaySets } from '../../../src/render/kustomize/overlaySets.worker.ts';
import { type Files, temporaryFolder } from './support.ts';

// Which overlays use a file, and what they make of its sets, with the real kubectl.

const env = { PATH: dirname(await ensureKubectl(console.error)) };
const set = (name: string): string => toYaml(workload('StatefulSet', name, { podSpec: { containers: [] } }));
const patch = (name: string, more = 'spec: {replicas: 2}'): string =>
  `apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: ${name}}\n${more}\n`;
const rename = (field: string, value: string): string =>
  `{target: {name: web}, patch: '- {op: add, path: /metadata/${field}, value: ${value}}'}`;
const component = 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n';

const base = {
  'base/kustomization.yaml': 'resources: [web.yaml, web-db.yaml]',
  'base/web.yaml': set('web'),
  'base/web-db.yaml': set('web-db'),
};

/** Returns the sets of `prod`, each with the files that it is made from. */
async function setsOf(t: TestContext, files: Files, programs = env): Promise<readonly string[]> {
  const root = await temporaryFolder(t, { ...base, ...files });
  const sets = await readOverlaySets({ folder: join(root, 'prod'), workspace: [root] }, programs);
  return sets.map(({ namespace = '', name, origins }) =>
    [`${namespace}/${name}`, ...origins.map(({ uri }) => relative(root, fileURLToPath(uri)))].join(' '),
  );
}

const cases: Readonly<Record<string, { files: Files; sets: readonly string[]; needsBuild?: true }>> = {
  'a namespace, a prefix and a suffix': {
    files: {
      'prod/kustomization.yaml':
        'namespace: prod\nnamePrefix: a-\nnameSuffix: -z\nresources: [../base/]\npatches: [{path: cpu+memory.yaml}]',
      'prod/cpu+memory.yaml': patch('web'),
    },
    sets: ['prod/a-web-z base/web.yaml prod/cpu+memory.yaml', 'prod/a-web-db-z base/web-db.yaml'],
  },
  'a patch with the name before the prefix of a middle layer': {
    files: {
      'eu/kustomization.yaml': 'namePrefix: eu-\nnamespace: eu\nresources: [../base]',
      'prod/kustomization.yaml': 'namePrefix: a-\nbases: [../eu]\npatchesStrategicMerge: [patch.yaml]',
      'prod/patch.yaml': patch('web'),
    },
    sets: ['eu/a-eu-web base/web.yaml prod/patch.yaml', 'eu/a-eu-web-db base/web-db.yaml'],
  },
  "a component's patch with a target, and its suffix": {
    files: {
      'big/kustomization.yaml': `${component}nameSuffix: -big\npatches: [{path: patch.yaml, target: {name: web-db}}]`,
      'big/patch.yaml': patch('web'),
      'prod/kustomization.yaml': 'resources: [../base]\ncomponents: [../big]',
    },
    sets: ['/web-big base/web.yaml', '/web-db-big base/web-db.yaml big/patch.yaml'],
  },
  'a patch whose target has a label selector': {
    files: {
      'prod/kustomization.yaml':
        'resources: [../base]\npatches: [{path: patch.yaml, target: {labelSelector: "!a"}}]',
      'prod/patch.yaml': patch('web'),
    },
    sets: ['/web base/web.yaml prod/patch.yaml', '/web-db base/web-db.yaml'],
  },
  'a base that is used twice': {
    files: {
      'a/kustomization.yaml': 'namespace: a\nresources: [../base]\npatches: [{path: patch.yaml}]',
      'a/patch.yaml': patch('web'),
      'b/kustomization.yaml': 'namespace: b\nresources: [../base]',
      'prod/kustomization.yaml': 'resources: [../a, ../b]',
    },
    sets: [
      'a/web base/web.yaml a/patch.yaml',
      'b/web base/web.yaml',
      'a/web-db base/web-db.yaml',
      'b/web-db base/web-db.yaml',
    ],
  },
  'a deleted set': {
    files: {
      'prod/kustomization.yaml': 'resources: [../base]\npatches: [{path: patch.yaml}]',
      'prod/patch.yaml': patch('web', '$patch: delete'),
    },
    sets: ['/web-db base/web-db.yaml'],
  },
  'a patch that renames': {
    files: { 'prod/kustomization.yaml': `resources: [../base]\npatches: [${rename('name', 'shop')}]` },
    sets: ['/shop base/web.yaml', '/web-db base/web-db.yaml'],
    needsBuild: true,
  },
  'a transformer that moves all sets': {
    files: {
      'prod/kustomization.yaml': 'resources: [../base]\ntransformers: [move.yaml]',
      'prod/move.yaml':
        'apiVersion: builtin\nkind: NamespaceTransformer\nmetadata: {name: move, namespace: prod}',
    },
    sets: ['prod/web base/web.yaml', 'prod/web-db base/web-db.yaml'],
    needsBuild: true,
  },
  'a transformer that renames several sets, which leaves them unknown': {
    files: {
      'prod/kustomization.yaml': 'resources: [../base]\ntransformers: [prefix.yaml]',
      'prod/prefix.yaml':
        'apiVersion: builtin\nkind: PrefixTransformer\nmetadata: {name: a}\nprefix: a-\nfieldSpecs: [{path: metadata/name}]',
    },
    sets: [],
    needsBuild: true,
  },
};

for (const [name, { files, sets, needsBuild }] of Object.entries(cases)) {
  test(`finds the sets of an overlay with ${name}`, async (t) => {
    const root = await temporaryFolder(t, { ...base, ...files });
    const { error } = await kustomize({ folder: join(root, 'prod'), workspace: [root], approved: [] }, env);
    assert.equal(error, undefined);
    assert.deepEqual(await setsOf(t, files), sets);
    if (!needsBuild) assert.deepEqual(await setsOf(t, files, { PATH: '' }), sets, 'without kubectl');
  });
}

test('finds the patched set of a remote base without a download', async (t) => {
  const files = {
    'prod/kustomization.yaml':
      'namespace: prod\nresources: [https://example.invalid/base]\npatches: [{path: patch.yaml}]',
    'prod/patch.yaml': patch('web'),
  };
  assert.deepEqual(await setsOf(t, files), ['prod/web prod/patch.yaml']);
});

test('finds the overlays that use a file', () => {
  const overlaysOf = (file: string, layers: Files): string => {
    const files = Object.entries({ base: 'resources: [a+b.yaml]', ...layers }).map(([folder, text]) => ({
      uri: pathToFileURL(`/${folder}/kustomization.yaml`).href,
      manifest: parse(text),
    }));
    const found = modelOf(files).deploymentsOf(`file:///${file}`);
    return found
      .map(({ folder }) => folder.split('/').at(-1))
      .sort()
      .join();
  };
  // VS Code's spelling.
  const resource = 'base/a%2Bb.yaml';
  const prod = 'resources: [../base]\npatches: [{path: patch.yaml}]';
  const test = 'resources: [../base]';
  assert.equal(overlaysOf(resource, {}), 'base');
  assert.equal(overlaysOf('base/unlisted.yaml', { prod }), '');
  assert.equal(overlaysOf(resource, { prod }), 'prod');
  assert.equal(overlaysOf(resource, { prod, test }), 'prod,test');
  assert.equal(overlaysOf('base/kustomization.yaml', { prod }), 'base,prod');
  assert.equal(overlaysOf('prod/kustomization.yaml', { prod, canary: 'resources: [../prod]' }), 'prod');
  // An overlay can be the base of another one.
  assert.equal(
    overlaysOf('prod/patch.yaml', { prod, canary: 'nameSuffix: -b\nresources: [../prod]' }),
    'canary,prod',
  );
  // A kustomization that only collects others would apply staging together with prod.
  assert.equal(overlaysOf('prod/patch.yaml', { prod, test, all: 'resources: [../prod, ../test]' }), 'prod');
  assert.equal(
    overlaysOf(resource, { prod, other: 'resources: []', all: 'resources: [../base, ../other]' }),
    'base,prod',
  );
  const apps = { base: 'namespace: a\nresources: [a+b.yaml]', other: 'namespace: b' };
  assert.equal(
    overlaysOf(resource, { ...apps, all: 'commonAnnotations: {}\nresources: [../base, ../other]' }),
    'all,base',
  );
  assert.equal(overlaysOf(resource, { ...apps, all: 'namespace: c\nresources: [../base, ../other]' }), 'all');
  assert.equal(
    overlaysOf('prod/app.env', { prod: 'configMapGenerator: [{name: a, envs: [app.env]}]' }),
    'prod',
  );
  const big = `${component}patches: [{path: patch.yaml}]`;
  assert.equal(overlaysOf('big/patch.yaml', { big, prod }), '');
  assert.equal(overlaysOf('big/patch.yaml', { big, prod: `${prod}\ncomponents: [../big]`, test }), 'prod');
  assert.equal(overlaysOf('prod/labels.yaml', { prod: `${prod}\ntransformers: [labels.yaml]` }), 'prod');
});
