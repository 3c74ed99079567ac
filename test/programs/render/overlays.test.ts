import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { mergedOverlays } from '../../../src/manifests/lint/sources.ts';
import { assertFindings, reportOf, temporaryFolder, useRealPrograms, type Files } from './support.ts';

// Judges the sources of kustomizations by their builds and by Flux's variables, with the real kubectl.

await useRealPrograms();

const check = async (t: TestContext, files: Files) => assertFindings(await temporaryFolder(t, files), files);
const claim = (size: string, name = 'data'): string => `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ${name}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: ${size}
`;
const base = (size: string): Files => ({
  'base/kustomization.yaml': 'resources: [claim.yaml]',
  'base/claim.yaml': claim(size),
});
const repairing: Files = {
  'overlays/prod/kustomization.yaml':
    'resources: [../../base]\npatches: [{path: size.yaml, target: {kind: PersistentVolumeClaim}}]',
  // A patch with a target needs no apiVersion.
  'overlays/prod/size.yaml':
    'kind: PersistentVolumeClaim\nmetadata: {name: any}\nspec: {resources: {requests: {storage: 1Gi}}}',
};

const valid: Readonly<Record<string, Files>> = {
  'a patched value': { ...base('none'), ...repairing },
  'a renamed Namespace': {
    'kustomization.yaml': 'namespace: shop\nresources: [a.yaml]',
    'a.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: _',
  },
  'a selector from labels': {
    'kustomization.yaml': 'labels: [{pairs: {app: a}, includeSelectors: true}]\nresources: [a.yaml]',
    'a.yaml':
      'apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: a}\nspec: {template: {spec: {containers: [{name: a, image: "a:1"}]}}}',
  },
  'a file that Git ignores': {
    'kustomization.yaml': 'secretGenerator: [{name: a, files: [tls.key]}]',
    '.gitignore': '*.key',
  },
  'a template of a kustomization': {
    'kustomization.yaml': 'namespace: {{ .name }}\nresources:\n{{- if .a }}\n  - a.yaml\n{{- end }}',
  },
};

for (const [name, files] of Object.entries(valid))
  test(`reports nothing about ${name}`, async (t) => void (await check(t, files)));

test('finds the overlays of a file that is given alone', async (t) => {
  const files = { ...base('none'), ...repairing, '.git': '' };
  const root = await temporaryFolder(t, files);
  for (const path of ['base', 'base/claim.yaml', 'overlays/prod/size.yaml'])
    await assertFindings(root, files, [join(root, path)]);
});

test('names the overlay that fails', async (t) => {
  const files = {
    ...base('1GB ← quantity-invalid'),
    ...repairing,
    'overlays/test/kustomization.yaml': 'resources: [../../base]',
  };
  assert.match(reportOf(await check(t, files)), /^error: .* Found in overlay overlays\/test\.$/);
});

test('without a build, only warns of what a kustomization could repair', async (t) => {
  const { PATH } = process.env;
  process.env['PATH'] = '';
  t.after(() => (process.env['PATH'] = PATH));
  const files = base('1GB ← quantity-invalid');
  const overlay = (fields: string): Files => ({
    ...files,
    'prod/kustomization.yaml': `resources: [../base]\n${fields}`,
  });
  assert.match(
    reportOf(await check(t, overlay('patches: [{path: a.yaml}]'))),
    /^warning: .* A kustomization may change this\.$/,
  );
  for (const fields of ['namespace: a', 'patches: [{path: a.yaml, target: {kind: Service}}]'])
    assert.match(reportOf(await check(t, overlay(fields))), /^error: /);
});

const unbuilt: Files = {
  'remote/kustomization.yaml':
    'resources: [../base, "https://example.com/a.yaml"]\npatches: [{path: a.yaml}]',
};

test("doesn't warn of what the only build repairs", async (t) => {
  await check(t, { ...base('none'), ...repairing, ...unbuilt });
});

test("doesn't warn of a missing field in the base of an overlay that can't be built", async (t) => {
  const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: a}]}';
  await check(t, { ...base(''), 'base/claim.yaml': pod, ...unbuilt });
});

test('names the overlay of an info', () => {
  const info = { code: 'a', message: 'A.', severity: 'info', range: 0, overlay: 'file:///prod/' } as const;
  assert.equal(mergedOverlays('file:///base/a.yaml', [info])[0]?.message, 'A. Found in overlay prod.');
});

const sync = (postBuild: string): string => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: notes}
spec: {path: ./app, postBuild: {${postBuild}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {SIZE: 3GB}
`;
const settings = 'substituteFrom: [{kind: ConfigMap, name: settings}]';
const substitutions: Readonly<Record<string, readonly [size: string, postBuild: string]>> = {
  'a valid default': ['${SIZE:=2Gi}', 'substitute: {NAME: notes}'],
  'an invalid default': [
    '${SIZE:=2GB} ← quantity-invalid',
    'substitute: {NAME: a-much-longer-name-than-its-variable}',
  ],
  'a default that a Secret may override': ['${SIZE:=none}', 'substituteFrom: [{kind: Secret, name: a}]'],
  'an invalid value': ['"${SIZE}" ← quantity-invalid', 'substitute: {NAME: a, SIZE: 1GB}'],
  'a value from a ConfigMap': ['${SIZE} ← quantity-invalid', settings],
  'a value that overrides a ConfigMap': ['${SIZE}', `substitute: {SIZE: 1Gi}, ${settings}`],
};

for (const [name, [size, postBuild]] of Object.entries(substitutions)) {
  test(`substitutes Flux's variables: ${name}`, async (t) => {
    const files = { 'app/claim.yaml': claim(size, '${NAME}'), 'sync.yaml': sync(postBuild) };
    await check(t, files);
    await check(t, { ...files, 'app/kustomization.yaml': 'resources: [claim.yaml]' });
  });
}

test('only warns of what Flux or Argo CD may patch', async (t) => {
  const patches = 'patches: [{patch: a}]';
  const flux = sync('').replace('postBuild: {}', patches);
  const argo = `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec: {source: {path: app, kustomize: {${patches}}}}`;
  const built = { 'app/kustomization.yaml': 'resources: [claim.yaml]' };
  for (const files of [
    { 'sync.yaml': flux },
    { 'sync.yaml': flux, ...built },
    { 'sync.yaml': argo, ...built },
  ]) {
    const result = await check(t, { ...files, 'app/claim.yaml': claim('none ← quantity-invalid') });
    assert.match(reportOf(result), /^warning: .* may patch this\.$/);
  }
});

test('reports the failed overlay of a file that is given alone', async (t) => {
  const files = {
    ...base('1Gi'),
    'prod/kustomization.yaml': 'resources: [../base, gone.yaml] ← render-failed',
    '.git': '',
  };
  const root = await temporaryFolder(t, files);
  assert.equal(
    reportOf(await assertFindings(root, files, [join(root, 'base/claim.yaml')])),
    'error: "gone.yaml" doesn\'t exist.',
  );
});
