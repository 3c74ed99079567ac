import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { Scope } from '../../../../src/manifests/workspace/scope.ts';
import { serviceExample, setExample } from '../../../support/examples.ts';
import { fileOf } from './support.ts';

const head = 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n';

function filesOf(texts: Readonly<Record<string, string>>) {
  return Object.entries(texts).map(([path, text]) => fileOf(text, `file:///w/${path}`));
}

/** Lints the file at `path`, and returns each piece of text that the rule `code` flags. */
function found(texts: Readonly<Record<string, string>>, path: string, code: string): string[] {
  const files = filesOf(texts);
  const file = files.find(({ uri }) => uri.endsWith(path));
  assert.ok(file);
  return lint(file, files)
    .filter((finding) => finding.code === code)
    .map(({ range }) => file.manifest.text.slice(range.start, range.end));
}

/** Resolves the Service `name` from the file at `path`. Returns the paths of the files that define it. */
function resolved(texts: Readonly<Record<string, string>>, path: string, name = 'web'): string[] {
  const files = filesOf(texts);
  const own = files.find(({ uri }) => uri === `file:///w/${path}`);
  assert.ok(own);
  const scope = new Scope(own, files);
  return scope
    .closest(scope.named('Service', undefined, name))
    .map(({ file }) => file.uri.slice('file:///w/'.length));
}

const set = setExample('StatefulSet', { spec: 'serviceName: web' });
const service = serviceExample('web');

test('prefers the resources of the same kustomization to other files', () => {
  const files = {
    'app/sets/set.yaml': set,
    'app/sets/old-service.yaml': service,
    'app/services/service.yaml': service,
    'other/service.yaml': service,
    'app/kustomization.yaml': `${head}resources:\n- sets/set.yaml\n- ./services/service.yaml\n`,
  };
  assert.deepEqual(resolved(files, 'app/sets/set.yaml'), ['app/services/service.yaml']);
  const { 'app/kustomization.yaml': _, ...without } = files;
  assert.deepEqual(resolved(without, 'app/sets/set.yaml'), ['app/sets/old-service.yaml']);
});

test('resolves references between a base and its overlay', () => {
  const files = {
    'base/set.yaml': set,
    'base/kustomization.yaml': 'resources: [set.yaml]\n', // the kind is optional
    'overlays/dev/service.yaml': service,
    'overlays/dev/kustomization.yaml': `${head}resources:\n- ../../base\n- service.yaml\n`,
    'elsewhere/a.yaml': service,
    'elsewhere/b.yaml': service,
  };
  assert.deepEqual(resolved(files, 'base/set.yaml'), ['overlays/dev/service.yaml']);
  const reversed = {
    'base/service.yaml': service,
    'base/kustomization.yaml': `${head}resources:\n- service.yaml\n`,
    'dev/patch.yaml': set,
    'dev/kustomization.yaml': `${head}bases:\n- ../base/\npatches:\n- path: patch.yaml\n`,
    'elsewhere/a.yaml': service,
    'elsewhere/b.yaml': service,
  };
  assert.deepEqual(resolved(reversed, 'dev/patch.yaml'), ['base/service.yaml']);
});

test('prefers the base to its overlay, and supports circular kustomizations', () => {
  const files = {
    'base/set.yaml': set,
    'base/service.yaml': service,
    'base/kustomization.yaml': `${head}resources:\n- set.yaml\n- service.yaml\n- ../dev\n`,
    'dev/service.yaml': service,
    'dev/kustomization.yaml': `${head}resources:\n- ../base\n- service.yaml\nnamespace: dev\n`,
  };
  assert.deepEqual(resolved(files, 'base/set.yaml'), ['base/service.yaml', 'dev/service.yaml']);
  const apart = { ...files, 'base/kustomization.yaml': `${head}resources: [set.yaml, service.yaml]\n` };
  assert.deepEqual(resolved(apart, 'base/set.yaml'), ['base/service.yaml']);
  const straight = { ...files, 'base/kustomization.yaml': `${head}resources: [set.yaml]\n` };
  assert.deepEqual(resolved(straight, 'base/set.yaml'), ['dev/service.yaml']);
});

test('applies the namespace of the outermost kustomization', () => {
  const files = (namespace: string) => ({
    'base/set.yaml': set,
    'base/kustomization.yaml': `${head}namespace: inner\nnamePrefix: x-\nresources:\n- set.yaml\n`,
    'prod/kustomization.yaml': `${head}namespace: prod\nresources:\n- ../base\n`,
    'service.yaml': service.replace('name: web\n', `name: web\n  namespace: ${namespace}\n`),
  });
  assert.deepEqual(resolved(files('prod'), 'base/set.yaml'), ['service.yaml']);
  assert.deepEqual(resolved(files('inner'), 'base/set.yaml'), []);
  assert.deepEqual(found(files('inner'), 'base/set.yaml', 'reference-missing'), ['web']);
  assert.deepEqual(found(files('prod'), 'base/set.yaml', 'reference-missing'), []);
  const two = {
    ...files('inner'),
    'dev/kustomization.yaml': `${head}namespace: inner\nresources: [../base]\n`,
  };
  assert.deepEqual(resolved(two, 'base/set.yaml'), ['service.yaml'], 'applied to both');
});

test('compares a Service with the set of the same kustomization', () => {
  const wrong = service.replace('app: web', 'app: wbe');
  const files = {
    'a/x/service.yaml': wrong,
    'a/y/set.yaml': set,
    'a/kustomization.yaml': `${head}resources: [x/service.yaml, y/set.yaml]\n`,
    'b/service.yaml': service,
    'b/set.yaml': set,
    'b/kustomization.yaml': `${head}resources: [service.yaml, set.yaml]\n`,
  };
  assert.deepEqual(found(files, 'a/x/service.yaml', 'service-selector-mismatch'), ['wbe']);
  assert.deepEqual(found(files, 'b/service.yaml', 'service-selector-mismatch'), []);
});

test("doesn't blame a Service that has its own pods for a StatefulSet that is applied separately", () => {
  const notes = setExample('StatefulSet', { name: 'notes', spec: 'serviceName: web\nreplicas: 3' });
  const files = {
    'first/service.yaml': serviceExample('web').replace(/ *clusterIP: None\n/, ''),
    'second/notes.yaml': notes,
  };
  const blamed = (texts: Readonly<Record<string, string>>): string[] =>
    ['service-selector-mismatch', 'service-not-headless'].filter(
      (code) => found(texts, 'first/service.yaml', code).length > 0,
    );
  assert.equal(blamed(files).length, 2);
  const withPods = { ...files, 'first/web.yaml': setExample('DaemonSet', { name: 'web' }) };
  assert.deepEqual(blamed(withPods), []);
  const together = {
    ...withPods,
    'first/kustomization.yaml': 'resources: [service.yaml, web.yaml]',
    'kustomization.yaml': 'resources: [first, second/notes.yaml]',
  };
  assert.equal(blamed(together).length, 2);
});
