import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { fake, Uri } from '../../../support/fakeVscode.ts';
import { type ApplyRequest, applyRequests } from '../../../../src/operations/apply/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';
import { volumeRequests } from '../../../../src/operations/volumes/protocol.ts';

const { applyManifest } = await import('../../../../src/operations/apply/applyManifest.ui.ts');

beforeEach(() => fake.reset());

const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;

/** A fake worker that accepts everything, except objects for which `fails` returns true. `outcomeOf` can replace the outcome. */
function deps(
  fails: (name: string, time: number) => boolean = () => false,
  outcomeOf: (request: ApplyRequest) => object | undefined = () => undefined,
) {
  const applied: ApplyRequest[] = [];
  const found: [string, number][] = [];
  const revealed: unknown[] = [];
  const request = ({ method }: { method: string }, params: ApplyRequest): Promise<unknown> => {
    if (method === stateRequests.where.method) {
      return Promise.resolve({ context: 'test', server: 'https://test', namespace: 'shop' });
    }
    if (method === planRequests.checkChange.method) return Promise.resolve(false);
    if (method === volumeRequests.planReplace.method) return Promise.resolve(null);
    if (method === applyRequests.diff.method) return Promise.resolve([]);
    if (method === applyRequests.kustomize.method) {
      const { folder } = params as unknown as { folder: string };
      return Promise.resolve(configMap(`built-${folder.slice(1)}`));
    }
    applied.push(params);
    const failed = { is: 'failed', error: { code: 'forbidden', message: 'No quota' }, causes: [] };
    return Promise.resolve(
      params.objects.map(({ name }) =>
        fails(name, applied.length) ? failed : (outcomeOf(params) ?? { is: 'created', warnings: [] }),
      ),
    );
  };
  const all = {
    worker: { request },
    settings: { cluster: { protectedContexts: [], kubeconfig: [] } },
    views: { openSets: (sets: readonly unknown[]) => Promise.resolve(void revealed.push(...sets)) },
    showServerFindings: ({ document }: { document: { uri: Uri } }, outcomes: readonly unknown[]) =>
      found.push([document.uri.path, outcomes.length]),
  };
  return { applied, found, revealed, deps: all as never };
}

test('Apply Manifest applies all selected files after one confirmation that lists their objects', async () => {
  fake.files = {
    '/a.yaml': `${configMap('a')}---\n${configMap('b')}`,
    '/c.yml': configMap('c'),
    '/d.txt': '',
  };
  const files = Object.keys(fake.files).map((path) => new Uri(path));
  const { applied, found, deps: all } = deps();
  fake.reset('Apply');
  await applyManifest(all, files[0], files);
  const names = applied.map(({ dryRun, objects }) => [dryRun, objects.map(({ name }) => name).join()]);
  assert.deepEqual(names, [
    [true, 'a,b,c'],
    [true, 'a,b,c'],
    [false, 'a,b,c'],
  ]);
  assert.match(
    fake.texts('dialog').join(),
    /^Apply 3 objects to test\?\nConfigMap a — new\nConfigMap b — new\nConfigMap c/,
  );
  assert.deepEqual(found.slice(0, 2), [
    ['/a.yaml', 2],
    ['/c.yml', 1],
  ]);
});

test('applies nothing if a selected file is invalid, and reports that file', async () => {
  fake.files = { '/a.yaml': configMap('a'), '/b.yaml': 'just: notes\n' };
  const files = Object.keys(fake.files).map((path) => new Uri(path));
  const { applied, deps: all } = deps();
  await assert.rejects(applyManifest(all, files[0], files), {
    message: /^b\.yaml: No Kubernetes objects/,
  });
  assert.deepEqual(applied, []);
});

test("takes over another tool's fields only after showing them and asking", async () => {
  fake.files = { '/a.yaml': configMap('a') };
  const causes = [{ field: 'data.color', message: 'conflict with "helm"' }];
  const conflict = { is: 'conflict', error: { code: 'conflict', message: 'Conflict' }, causes };
  const { applied, deps: all } = deps(undefined, ({ force }) => (force[0] ? undefined : conflict));
  const changes = () => applied.filter(({ dryRun }) => !dryRun).map(({ force }) => force);
  await assert.rejects(applyManifest(all, new Uri('/a.yaml')), { code: 'cancelled' });
  assert.match(JSON.stringify(fake.shown), /data\.color.*helm/);
  assert.deepEqual(
    applied.map(({ dryRun, force }) => [dryRun, force]),
    [[true, []]],
  );
  fake.reset('Take Over These Fields', 'Apply');
  fake.files = { '/a.yaml': configMap('a') };
  await applyManifest(all, new Uri('/a.yaml'));
  assert.deepEqual(changes(), [[true]]);
});

test('reveals applied sets in their context and namespace', async () => {
  const set = (metadata: string): string =>
    `apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {${metadata}}\n`;
  fake.files = {
    '/a.yaml': `${set('name: web')}---\n${set('name: web, namespace: other')}---\n${configMap('web')}`,
  };
  const { revealed, deps: all } = deps();
  fake.reset('Apply');
  await applyManifest(all, new Uri('/a.yaml'));
  assert.deepEqual(revealed, [
    { context: 'test', kind: 'StatefulSet', namespace: 'shop', name: 'web' },
    { context: 'test', kind: 'StatefulSet', namespace: 'other', name: 'web' },
  ]);
});

test('applies the files in a folder, or the Kustomize output if the folder has a kustomization', async () => {
  fake.files = {
    '/plain/a.yaml': configMap('a'),
    '/plain/b.yml': configMap('b'),
    '/plain/notes.md': 'text',
    '/base/kustomization.yaml': 'resources: [a.yaml]\n',
    '/base/a.yaml': configMap('unbuilt'),
    '/part/kustomization.yaml': 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n',
  };
  const names = async (path: string): Promise<readonly string[]> => {
    const { applied, deps: all } = deps();
    fake.reset('Apply');
    await applyManifest(all, new Uri(path));
    return applied[0]?.objects.map(({ name }) => name) ?? [];
  };
  assert.deepEqual(await names('/plain'), ['a', 'b']);
  assert.deepEqual(await names('/base'), ['built-base']);
  assert.deepEqual(await names('/base/kustomization.yaml'), ['built-base']);
  await assert.rejects(names('/part/kustomization.yaml'), { remedy: /"components" in a kustomization.yaml/ });
});

test('reports applied objects after a failure, and retries only the others', async () => {
  fake.files = { '/a.yaml': `${configMap('a')}---\n${configMap('b')}` };
  const { applied, deps: all } = deps((name, time) => name === 'b' && time === 3);
  fake.reset('Apply', 'Try Again');
  await applyManifest(all, new Uri('/a.yaml'));
  assert.deepEqual(
    applied.map(({ objects }) => objects.map(({ name }) => name)),
    [['a', 'b'], ['a', 'b'], ['a', 'b'], ['b']],
  );
  assert.match(
    fake.texts('dialog')[1] ?? '',
    /^1 of 2 objects were applied to test\.\nConfigMap b: No quota\n+ConfigMap a: applied/,
  );
});

test('shows the diff on request instead of applying', async () => {
  fake.files = { '/a.yaml': configMap('a') };
  const { applied, deps: all } = deps();
  fake.reset('Show Diff');
  await assert.rejects(applyManifest(all, new Uri('/a.yaml')), { code: 'cancelled' });
  assert.deepEqual(
    applied.map(({ dryRun }) => dryRun),
    [true],
  );
  assert.deepEqual(fake.texts('information'), ['Apply 1 object to test?']);
});

test('copies a kubectl command for files instead of applying them', async () => {
  fake.files = { '/a.yaml': configMap('a'), '/b b.yaml': configMap('b') };
  const { applied, deps: all } = deps();
  fake.reset('Copy as kubectl');
  const uris = [new Uri('/a.yaml'), new Uri('/b b.yaml')];
  await assert.rejects(applyManifest(all, uris[0], uris), { code: 'cancelled' });
  assert.equal(
    fake.clipboard,
    "kubectl --context test -n shop apply --server-side --field-manager=kube-sets -f /a.yaml -f '/b b.yaml'",
  );
  assert.equal(applied.length, 1, 'only a dry run');
  fake.files = { '/base/kustomization.yaml': 'resources: []' };
  fake.reset('Copy as kubectl');
  await assert.rejects(applyManifest(all, new Uri('/base')), { code: 'cancelled' });
  assert.match(fake.clipboard, / -k \/base$/);
});
