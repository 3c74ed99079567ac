import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkoutAt } from '../../../../src/manifests/workspace/repository/checkout.ts';
import { modelOf } from '../../../../src/manifests/workspace/repository/model.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';

const checkout = checkoutAt(
  'file:///home/apps/fleet',
  '[remote "origin"]\n\turl = git@example.com:me/fleet.git\n',
);
const object = (apiVersion: string, kind: string, spec: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\nspec: {${spec}}\n---\n`;
const argo = (source: string, repository = 'fleet'): string =>
  object(
    'argoproj.io/v1alpha1',
    'Application',
    `source: {repoURL: 'https://example.com/team/${repository}/', ${source}}, destination: {namespace: shop}`,
  );
const flux = (more: string, repository = 'fleet', kind = 'GitRepository'): string =>
  object('source.toolkit.fluxcd.io/v1', kind, `url: 'https://example.com/team/${repository}.git'`) +
  object(
    'kustomize.toolkit.fluxcd.io/v1',
    'Kustomization',
    `targetNamespace: shop, sourceRef: {kind: ${kind}, name: a}, ${more}`,
  );

/** Returns the files that an applier takes to its namespace. */
function deployedBy(applier: string): string {
  const paths = ['top.yaml', 'apps/a.yaml', 'apps/b.yaml', 'apps/db/c.yaml', 'fleet/d.yaml'];
  const uriOf = (path: string): string => `${checkout.root}/${path}`;
  const model = modelOf([
    { uri: uriOf('clusters/sync.yaml'), manifest: parse(applier), checkout },
    // Dapr's kind has the name of Kustomize's.
    ...paths.map((path) => ({
      uri: uriOf(path),
      manifest: parse(object('dapr.io/v1alpha1', 'Component', '')),
    })),
  ]);
  return paths.filter((path) => model.namespaceOf(uriOf(path), undefined) === 'shop').join(' ');
}

test("a path starts in the applier's checkout, whatever the folders around that are called", () => {
  assert.equal(deployedBy(flux('path: ./apps')), 'apps/a.yaml apps/b.yaml apps/db/c.yaml');
  assert.equal(deployedBy(argo('path: fleet')), 'fleet/d.yaml');
  assert.equal(deployedBy(argo('path: .')), 'top.yaml');
});

test('an applier of another repository, or of the root of an artifact, deploys nothing here', () => {
  assert.equal(deployedBy(flux('path: ./apps', 'podinfo')), '');
  assert.equal(deployedBy(argo('path: apps', 'podinfo')), '');
  assert.equal(deployedBy(flux('path: ./', 'fleet', 'OCIRepository')), '');
});

test('an Application selects the files of its folder', () => {
  assert.equal(deployedBy(argo('path: apps')), 'apps/a.yaml apps/b.yaml');
  assert.equal(
    deployedBy(argo("path: apps, directory: {recurse: true, exclude: 'b.*'}")),
    'apps/a.yaml apps/db/c.yaml',
  );
  assert.equal(
    deployedBy(argo("path: apps, directory: {recurse: true, include: '{b.yaml,db/*}'}")),
    'apps/b.yaml apps/db/c.yaml',
  );
});

test("the star of an Application's pattern crosses folders", () => {
  const selected = (include: string): string =>
    deployedBy(argo(`path: ., directory: {recurse: true, include: '${include}'}`));
  assert.equal(selected('apps/*.yaml'), 'apps/a.yaml apps/b.yaml apps/db/c.yaml');
  assert.equal(selected('{apps,fleet}/*{c,d}.yaml'), 'apps/db/c.yaml fleet/d.yaml');
  assert.equal(selected('apps/**/?.yaml'), 'apps/db/c.yaml');
  assert.equal(selected('c.yaml'), '');
});

test('a Flux Kustomization without a path deploys the whole repository', () => {
  assert.equal(
    deployedBy(flux('prune: true')),
    'top.yaml apps/a.yaml apps/b.yaml apps/db/c.yaml fleet/d.yaml',
  );
});

const sync = (name: string, spec: string): string =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}}\nspec: {${spec}}\n`;
const overlay = (rest: string) => ({ 'prod/kustomization.yaml': `resources: [../base]\n${rest}` });
const patch = (target: string, text = '[]'): string => `patches: [{target: {${target}}, patch: '${text}'}]`;

/** The files beside a base that lists the Kustomization `jobs`, and the file whose patch may target that. */
const patched: Readonly<Record<string, readonly [Readonly<Record<string, string>>, string?]>> = {
  'an overlay that only lists it': [overlay('namespace: flux-system\nnamePrefix: prod-')],
  'a patch of its kind': [overlay(patch('kind: Kustomization')), 'prod/kustomization.yaml'],
  'a patch of another kind': [overlay(patch('kind: Deployment, name: "(a|b)"'))],
  'a patch of another name': [overlay(patch('kind: Kustomization, name: web'))],
  'a patch with a pattern': [overlay(patch('name: "j.*"')), 'prod/kustomization.yaml'],
  'a patch with a selector': [overlay(patch('labelSelector: a=b')), 'prod/kustomization.yaml'],
  'a patch of its name with a prefix': [
    {
      ...overlay('namePrefix: p-'),
      'top/kustomization.yaml': `resources: [../prod]\n${patch('name: p-jobs')}`,
    },
    'top/kustomization.yaml',
  ],
  'a file with its name': [
    { ...overlay('patchesStrategicMerge: [a.yaml]'), 'prod/a.yaml': sync('jobs', 'targetNamespace: prod') },
    'prod/a.yaml',
  ],
  'a file with a merge conflict': [
    {
      ...overlay('patches: [{path: a.yaml}]'),
      'prod/a.yaml': sync('jobs', 'force: true').replace('spec', '<<<<<<< HEAD\nspec'),
    },
    'prod/a.yaml',
  ],
  "a JSON file, which isn't read": [overlay('patches: [{path: a.json}]'), 'prod/a.json'],
  'a parent whose path is patched': [
    {
      'root/sync.yaml': sync('root', `path: nowhere, ${patch('name: jobs')}`),
      'root/kustomization.yaml': `resources: [sync.yaml]\n${patch('name: root', '[{op: add, path: /spec/path, value: base}]')}`,
    },
    'root/sync.yaml',
  ],
  'a file with another name': [
    { ...overlay('patches: [{path: a.yaml}]'), 'prod/a.yaml': sync('web', 'targetNamespace: prod') },
  ],
  'a JSON patch in a file': [
    overlay('patchesJson6902: [{target: {name: jobs}, path: a.json}]'),
    'prod/a.json',
  ],
  "a component's patch": [
    {
      ...overlay('components: [../part]'),
      'part/kustomization.yaml': `kind: Component\n${patch('name: jobs')}`,
    },
    'part/kustomization.yaml',
  ],
  'a remote component': [overlay('components: [https://example.com/part]'), 'prod/kustomization.yaml'],
  'a replacement': [
    overlay(
      'replacements: [{targets: [{select: {kind: Kustomization}, fieldPaths: [spec.targetNamespace]}]}]',
    ),
    'prod/kustomization.yaml',
  ],
  'a replacement in another kind': [
    overlay('replacements: [{targets: [{select: {kind: Ingress}, fieldPaths: [spec.host]}]}]'),
  ],
  'a plugin': [overlay('transformers: [plugin.yaml]'), 'prod/kustomization.yaml'],
  'further fields for the namespace': [overlay('configurations: [a.yaml]'), 'prod/kustomization.yaml'],
  'a parent that only deploys it': [
    { 'root.yaml': sync('root', `path: base, ${patch('kind: HelmRelease')}`) },
  ],
  "a parent's patch": [
    { 'root.yaml': sync('root', `path: base, ${patch('kind: Kustomization')}`) },
    'root.yaml',
  ],
  "a parent's component": [{ 'root.yaml': sync('root', 'path: base, components: [../part]') }, 'root.yaml'],
  'a parent that is given a key': [
    {
      'root/sync.yaml': sync('root', 'path: base'),
      'root/kustomization.yaml': `resources: [sync.yaml]\n${patch('name: root', '[{op: add, path: /spec/decryption}]')}`,
    },
  ],
  'a parent that is given patches': [
    {
      'root/sync.yaml': sync('root', 'path: base'),
      'root/kustomization.yaml': 'resources: [sync.yaml]\npatches: [{target: {name: root}, path: a.yaml}]',
      'root/a.yaml': '- {op: add, path: /spec/patches, value: []}',
    },
    'root/a.yaml',
  ],
};

function deploymentOf(path: string, more: Readonly<Record<string, string>>) {
  const texts = {
    'base/kustomization.yaml': 'resources: [jobs.yaml]',
    'base/jobs.yaml': sync('jobs', 'path: jobs, targetNamespace: staging'),
    [path]: object('apps/v1', 'StatefulSet', ''),
    ...more,
  };
  const files = Object.entries(texts).map(([one, text]) => ({
    uri: `file:///${one}`,
    manifest: parse(text),
  }));
  return modelOf(files)
    .deploymentsOf(`file:///${path}`)
    .map(({ naming, difference }) => (naming.isCertain ? naming.namespace : difference?.file));
}

for (const [name, [files, file]] of Object.entries(patched)) {
  test(`an applier is ${file ? 'unknown' : 'certain'} with ${name}`, () => {
    assert.deepEqual(deploymentOf('jobs/a.yaml', files), [file ? `file:///${file}` : 'staging']);
  });
}

test('a folder that a patch may make the path of an applier is unknown, too', () => {
  const operation = '[{op: replace, path: /spec/path, value: ./other}]';
  const inFile = overlay('patches: [{target: {name: jobs}, path: a.yaml}]');
  for (const [files, file] of [
    [overlay(patch('name: jobs', operation)), 'kustomization'],
    [{ ...inFile, 'prod/a.yaml': operation }, 'a'],
    [{ ...inFile, 'prod/a.yaml': sync('jobs', 'path: other, targetNamespace: prod') }, 'a'],
  ] as const)
    assert.deepEqual(deploymentOf('other/a.yaml', files), [`file:///prod/${file}.yaml`]);
});

test("Argo CD's override file in a folder is a patch of its Application", () => {
  const files = { 'app.yaml': argo('path: db'), 'db/.argocd-source-a.yaml': 'kustomize: {images: [db:2]}' };
  assert.deepEqual(deploymentOf('db/a.yaml', files), ['file:///db/.argocd-source-a.yaml']);
});

test('an Application that gets its source from a patch is unknown, also with a remote base', () => {
  const app = (spec: string): string => object('argoproj.io/v1alpha1', 'Application', spec);
  const operation = '[{op: add, path: /spec/source, value: {path: db}}]';
  for (const files of [
    {
      'argo/kustomization.yaml': `resources: [a.yaml]\n${patch('name: a', operation)}`,
      'argo/a.yaml': app(''),
    },
    {
      'argo/kustomization.yaml': 'resources: [https://example.com/app]\npatches: [{path: a.yaml}]',
      'argo/a.yaml': app('source: {path: db}'),
    },
  ] as const)
    assert.match(deploymentOf('db/a.yaml', files).join(), /^file:\/\/\/argo\//);
});

test("a path in a patch's values is no folder", () => {
  const text = '{spec: {source: {helm: {valuesObject: {ingress: {path: /db}}}}}}';
  assert.deepEqual(deploymentOf('db/a.yaml', overlay(patch('name: jobs', text))), []);
});
