import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Variables } from '../../../src/features/forward/variables.worker.ts';
import { parseKubeconfigFile } from '../../../src/kube/auth/kubeconfigFile.ts';
import { GitIgnore } from '../../../src/manifests/workspace/gitIgnore.ts';
import { Scope } from '../../../src/manifests/workspace/scope.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { substituted } from '../../../src/render/gitops/substitution.ts';
import { chartsIn } from '../../../src/render/helm/dependencies.ts';
import { findPodReferences } from '../../../src/state/needs/references.ts';
import { readContainer } from '../../../src/systems/container.ts';
import { analyzeStorage } from '../../../src/systems/podStorage.ts';
import { mountAt } from '../../../src/systems/mounts.ts';
import { unmountedData } from '../../../src/systems/unmountedData.ts';
import { fileOf, find } from '../manifests/lint/support.ts';
import { codesOf, predicted, remove, restart, scale, statefulSet } from '../plans/support.ts';
import { ALIASES } from './manifests.ts';

test('a variable that grows too long is unknown, and the others keep their values', async () => {
  const env = [
    { name: 'A', value: 'a'.repeat(100) },
    { name: 'LONG', value: '$(A)'.repeat(100) },
    { name: 'PASSWORD', value: '$(LONG)' },
    { name: 'USER', value: '$(A)' },
  ];
  assert.equal(readContainer({ env }).env.get('LONG'), '$(A)'.repeat(100));
  assert.equal(readContainer({ env }).env.get('USER'), 'a'.repeat(100));
  const variables = new Variables({} as never, { name: 'db', env }, {});
  assert.equal(await variables.read('PASSWORD'), undefined);
  assert.equal(await variables.read('USER'), 'a'.repeat(100));
});

test('a path that variables repeat is kept once', () => {
  const containers = [{ env: [{ name: 'DIRS', value: '/a,/a,/b' }] }];
  assert.equal(analyzeStorage({ containers }, [], { name: 'db-0', namespace: 'shop' })[0]?.paths.length, 2);
});

test('a kubeconfig whose aliases repeat too much is invalid', () => {
  for (const aliases of ALIASES)
    assert.throws(() => parseKubeconfigFile('config', `extensions: [${aliases}]`), /aliases repeat too much/);
});

test("long keys count toward the limit for a manifest's aliases", () => {
  const [document] = parse(`a: &a {${'k'.repeat(1000)}: 1}\nb: [${'*a, '.repeat(1000)}]`).documents;
  assert.match(document?.error?.reason ?? '', /aliases repeat too much/);
});

test("Flux's variables stay unknown if they would multiply a manifest", () => {
  const file = fileOf(`apiVersion: v1\nkind: ConfigMap\ndata:\n  a: ${'${A}'.repeat(1000)}`);
  const lengthWith = (value: string): number =>
    substituted(file, { values: new Map([['A', value]]), isComplete: true }).file.manifest.text.length;
  assert.ok(lengthWith('a'.repeat(20)) > 20_000);
  assert.equal(lengthWith('a'.repeat(1000)), file.manifest.text.length);
});

test('the aliases of nested charts are followed only up to a limit', () => {
  const text = 'name: a\ndependencies: [{name: a, alias: b}, {name: a, alias: c}]';
  const uris = Array.from({ length: 12 }, (_, depth) => `file:///${'charts/a/'.repeat(depth)}Chart.yaml`);
  assert.equal(chartsIn('file:///', new Map(uris.map((uri) => [uri, fileOf(text, uri)]))).length, 1000);
});

test('a plan promises nothing about the pods of a huge set, which can still be scaled down and deleted', () => {
  const volumeClaimTemplates = Array.from({ length: 100 }, (_, i) => ({ metadata: { name: `v${i}` } }));
  const huge = statefulSet({ spec: { replicas: 2 ** 31 - 1 } });
  for (const items of [huge, statefulSet({ spec: { replicas: 1000, volumeClaimTemplates } })]) {
    const plan = predicted(items, restart);
    assert.ok(codesOf(plan).includes('unchecked'));
    assert.deepEqual(plan.availability, []);
  }
  assert.ok(!codesOf(predicted(huge, scale(2))).includes('unchecked'));
  for (const change of [scale(2), remove])
    assert.equal(predicted(huge, change).effects.find(({ name }) => name === 'db-2')?.action, 'delete');
});

const storageOf = (container: object) =>
  analyzeStorage({ containers: [container] }, ['data'], { name: 'db-0', namespace: 'shop' });

test('a small container expands only a little, because aliases can repeat it', () => {
  const env = [
    { name: 'A', value: 'a'.repeat(100) },
    { name: 'B', value: '$(A)'.repeat(50) },
  ];
  assert.equal(readContainer({ env }).env.get('B'), '$(A)'.repeat(50));
});

test('a mount that aliases repeat is kept once', () => {
  const mount = { name: 'data', mountPath: '/data' };
  assert.equal(storageOf({ volumeMounts: [mount, mount] })[0]?.mounts.length, 1);
});

test('a change to variables that are too long to expand may move the data', () => {
  const path = `${'$(SLASHES)'.repeat(100)}$(DIR)`;
  const mount = { name: 'data', mountPath: '/data' };
  for (const { env = [], ...fields } of [
    { image: 'postgres:17', env: [{ name: 'PGDATA', value: `/data${path}` }] },
    { image: 'app:1', args: [`--data-dir=/data${path}`] },
    { image: 'redis:8', volumeMounts: [{ ...mount, subPathExpr: `db${path}` }] },
  ]) {
    const storageAt = (value: string) => {
      const variables = [{ name: 'SLASHES', value: '/'.repeat(100) }, { name: 'DIR', value }, ...env];
      return storageOf({ volumeMounts: [mount], env: variables, ...fields });
    };
    assert.deepEqual(unmountedData(storageAt('a'), storageAt('a')), []);
    assert.equal(unmountedData(storageAt('a'), storageAt('b'))[0]?.isCertain, false, fields.image);
  }
});

test('the mounts are searched once for each path', (t) => {
  const mounts = storageOf({ volumeMounts: [{ name: 'data', mountPath: '/data' }] })[0]?.mounts ?? [];
  const get = t.mock.fn(Reflect.get);
  const watched = new Proxy<typeof mounts>(mounts, { get });
  assert.equal(mountAt(watched, '/data/a'), mounts[0]);
  get.mock.resetCalls();
  assert.equal(mountAt(watched, '/data/a'), mounts[0]);
  assert.equal(get.mock.callCount(), 0);
});

test('a volume is visited once, however often it is mounted', () => {
  const volumeMounts = [{ name: 'v' }, { name: 'v', subPath: 'a' }];
  const volumes = ['v', 'unmounted'].map((name) => ({ name, configMap: { name } }));
  assert.deepEqual(findPodReferences({ containers: [{ volumeMounts }, { volumeMounts }], volumes }), [
    { kind: 'ConfigMap', name: 'v', key: undefined, isOptional: false, isReadOnce: true },
  ]);
});

test("a container's envFrom is resolved once, and only up to a limit", (t) => {
  const named = t.mock.method(Scope.prototype, 'named');
  const lintWith = (references: number, sources: number) => {
    const data = Object.fromEntries(Array.from({ length: 400 }, (_, i) => [`K${i}`, 'x']));
    const value = Array.from({ length: references }, (_, i) => `$(A${i})`).join();
    const envFrom = Array.from({ length: sources }, () => ({ configMapRef: { name: 'c' } }));
    const containers = [{ name: 'db', image: 'app:1', env: [{ name: 'ALL', value }], envFrom }];
    const objects = [
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'c' }, data },
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec: { containers } },
    ];
    named.mock.resetCalls();
    const findings = find(objects.map((object) => JSON.stringify(object)).join('\n---\n'));
    const undefinedCount = findings.filter(({ code }) => code === 'env-reference-undefined').length;
    return { undefinedCount, lookups: named.mock.callCount() };
  };
  assert.deepEqual(lintWith(5, 2), { undefinedCount: 5, lookups: lintWith(1, 2).lookups });
  assert.equal(lintWith(5, 4).undefinedCount, 0);
});

test('a pattern of .gitignore with many wildcards is skipped', async () => {
  const patterns = `${'**/a/'.repeat(6)}b\r\n${'*a'.repeat(6)}\r\n**/build/**/*.out.*\r\n`;
  const gitIgnore = new GitIgnore((path) => Promise.resolve(path === '.gitignore' ? patterns : undefined));
  assert.equal(await gitIgnore.ignores(`${'a/'.repeat(6)}b`), false);
  assert.equal(await gitIgnore.ignores('aaaaaa'), false);
  assert.equal(await gitIgnore.ignores('a/build/b/c.out.yaml'), true);
});
