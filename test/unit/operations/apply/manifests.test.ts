import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import type { Operation } from '../../../../src/operations/operation.ts';
import type { Step } from '../../../../src/plans/steps/table.worker.ts';
import { fake, TabInputText, Uri, window, workspace } from '../../../support/fakeVscode.ts';
import { applyRequests } from '../../../../src/operations/apply/protocol.ts';
import { Emitter } from '../../../../src/base/emitter.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { renderRequests } from '../../../../src/render/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { fakePlanTabs } from '../../../support/fakePlanTabs.ts';
import { fakePlanner, planWith } from '../support.ts';
import type { Plan } from '../../../../src/plans/plan.ts';

const { applyManifest } = await import('../../../../src/operations/apply/applyManifest.ui.ts');
const { openManifests } = await import('../../../../src/operations/apply/manifestDocument.ui.ts');
const { deleteManifest } = await import('../../../../src/operations/delete/delete.ui.ts');
const { Overlays } = await import('../../../../src/targets/overlays.ui.ts');

beforeEach(() => fake.reset());

const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;

const namesOf = (operation: Operation): string =>
  'objects' in operation ? operation.objects.map(({ name }) => name).join() : '';

/** A fake worker whose plans create all objects, unless `more` replaces their fields. */
function deps(more: Partial<Omit<Plan, 'steps'>> & { steps?: readonly Step[] } = {}) {
  const found: [string, number][] = [];
  const revealed: unknown[] = [];
  const planner = fakePlanner({
    plan(operation) {
      const objects = 'objects' in operation ? operation.objects : [];
      return planWith({
        steps: objects.map(
          (object) =>
            ({
              type: 'apply',
              object: { ...object, namespace: object.namespace ?? 'shop', resource: '' },
            }) as unknown as Step,
        ),
        outcomes: objects.map(() => ({ type: 'created', warnings: [] })),
        ...more,
      });
    },
    other(method, params: { folder: string; approved: readonly string[] }) {
      if (method === stateRequests.where.method)
        return { context: 'test', server: 'https://test', namespace: 'shop' };
      if (method !== renderRequests.kustomization.method) return { comparisons: [] };
      const files = Object.keys(fake.files).map((path) => `file://${path}`);
      const isBlocked = params.folder === '/remote' && params.approved.length === 0;
      return isBlocked
        ? { remote: ['github.com/a/b'], files }
        : { text: configMap(`built-${params.folder.slice(1)}`), remote: [], files };
    },
  });
  const chosen: string[] = [];
  const choices = {
    lastScaffold: new Uri('/new.yaml'),
    overlaysIn: () => chosen,
    preferOverlay: (_: unknown, id: string) => Promise.resolve(void chosen.unshift(id)),
    chartsWith: () => [],
  };
  const manifests = () =>
    Promise.resolve(
      Object.entries(fake.files).map(([path, text]) => ({ uri: `file://${path}`, manifest: parse(text) })),
    );
  const all = {
    ...planner.services,
    choices,
    overlays: new Overlays({
      choices,
      context: () => 'test',
      manifests,
      onDidChangeFiles: new Emitter<void>().event,
    }),
    savedSets: { unfinished: [] },
    runtimeErrors: () => Promise.resolve([]),
    views: { openSets: (sets: readonly unknown[]) => Promise.resolve(void revealed.push(...sets)) },
    showServerFindings: ({ document }: { document: { uri: Uri } }, outcomes: readonly unknown[]) =>
      found.push([document.uri.path, outcomes.length]),
  };
  return { ...planner, found, revealed, deps: all as never };
}

test('Apply Manifest applies all selected files after one confirmation', async () => {
  fake.files = {
    '/a.yaml': `${configMap('a')}---\n${configMap('b')}`,
    '/c.yml': configMap('c'),
    '/d.txt': '',
  };
  const files = Object.keys(fake.files).map((path) => new Uri(path));
  const { runs, found, deps: all } = deps();
  fake.reset('Apply');
  await applyManifest(all, files[0], files);
  assert.deepEqual(
    runs.map(({ operation }) => namesOf(operation)),
    ['a,b,c'],
  );
  assert.match(fake.texts('dialog').join(), /^Apply 3 objects to test\/shop\?$/);
  assert.deepEqual(found, [
    ['/a.yaml', 2],
    ['/c.yml', 1],
  ]);
});

test('skips the empty files of a folder, like kubectl', async () => {
  fake.files = { '/app/a.yaml': configMap('a'), '/app/b.yaml': '', '/app/c.yaml': '---\n# kind: Ingress\n' };
  const { runs, deps: all } = deps();
  fake.reset('Apply');
  await applyManifest(all, new Uri('/app'));
  assert.deepEqual(
    runs.map(({ operation }) => namesOf(operation)),
    ['a'],
  );
});

test('applies nothing if a selected file is invalid, and reports that file', async () => {
  fake.files = { '/a.yaml': configMap('a'), '/b.yaml': 'just: notes\n' };
  const files = Object.keys(fake.files).map((path) => new Uri(path));
  const { planned, deps: all } = deps();
  await assert.rejects(applyManifest(all, files[0], files), {
    message: /^b\.yaml: No Kubernetes objects/,
  });
  assert.deepEqual(planned, []);
});

test("explains why a file can't be applied, without a dialog", async () => {
  for (const [text, message, remedy] of [
    ['just: notes\nto: myself\n', /^No Kubernetes objects in this file\./, /^Each document needs/],
    [
      'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: half\n  labels: {app: \n',
      /^Invalid YAML on line 5: /,
      /^Correct it/,
    ],
    [
      `${configMap('a')}---\napiversion: v1\nkind: Secret\n`,
      /^The document on line \d+ lacks/,
      /^Correct it/,
    ],
    ['Dear diary,\n\ttoday: [I learned "YAML\n', /^Invalid YAML on line 2: /, /^Correct it/],
    [`${configMap('a')}#${'x'.repeat(32 << 20)}`, /^This file is larger than 32 MB\./, /kubectl/],
  ] as const) {
    fake.files = { '/a.yaml': text };
    await assert.rejects(applyManifest(deps().deps, new Uri('/a.yaml')), { message, remedy });
  }
  assert.deepEqual(fake.shown, []);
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
    '/plain/c.json': '{\n\t"apiVersion": "v1", "kind": "ConfigMap",\n\t"metadata": {"name": "c"}\n}',
    '/plain/notes.md': 'text',
    '/base/kustomization.yaml': 'resources: [a.yaml]\n',
    '/base/a.yaml': configMap('unbuilt'),
    '/part/kustomization.yaml': 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n',
  };
  const names = async (path: string): Promise<readonly string[]> => {
    const { planned, deps: all } = deps();
    fake.reset('Apply');
    await applyManifest(all, new Uri(path));
    return planned.flatMap((operation) => namesOf(operation).split(','));
  };
  assert.deepEqual(await names('/plain'), ['a', 'b', 'c']);
  assert.deepEqual(await names('/base'), ['built-base']);
  assert.deepEqual(await names('/base/kustomization.yaml'), ['built-base']);
  await assert.rejects(names('/part/kustomization.yaml'), { remedy: /"components" in a kustomization.yaml/ });
});

const overlays = {
  '/base/kustomization.yaml': 'resources: [a.yaml]',
  '/base/a.yaml': configMap('a'),
  '/base/unlisted.yaml': configMap('unlisted'),
  '/prod/kustomization.yaml': 'resources: [../base]\npatches: [{path: patches/cpu+memory.yaml}]',
  '/prod/patches/cpu+memory.yaml': configMap('a'),
  '/prod/kustomization-canary.yaml':
    'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\npatches: [{path: canary.yaml}]',
  '/prod/canary.yaml': configMap('a'),
  '/prod/without-kind.yaml': 'resources: [../base]',
  '/test/kustomization.yaml': 'resources: [../base]\ntransformers: [plugins/patch.yaml]',
  '/test/plugins/patch.yaml':
    'apiVersion: builtin\nkind: PatchTransformer\nmetadata: {name: a}\npath: a.yaml',
  '/test/a.yaml': configMap('a'),
};

test('applies the overlay of a patch or base, names it, and asks if there are several', async () => {
  fake.files = overlays;
  const questions = async (paths: readonly string[], ...answers: readonly string[]) => {
    fake.reset(...answers);
    const uris = paths.map((path) => new Uri(path));
    await assert.rejects(applyManifest(deps().deps, uris[0], uris), { code: 'cancelled' });
    return [...fake.texts('pick'), ...fake.texts('dialog')];
  };
  const [prod, test] = ['prod', 'test'].map((name) => `Apply kustomization ${name} to test/shop?`);
  assert.deepEqual(await questions(['/prod/patches/cpu+memory.yaml']), [prod]);
  assert.deepEqual(await questions(['/prod/patches']), [prod]);
  assert.deepEqual(await questions(['/test/a.yaml']), [test]);
  assert.deepEqual(await questions(['/base/a.yaml', '/prod/patches']), [prod]);
  assert.deepEqual(await questions(['/base/a.yaml'], 'test'), [
    'Select the overlay for base/a.yaml in test\nprod\ntest',
    test,
  ]);
  assert.deepEqual(await questions(['/base'], 'prod'), [
    'Select the overlay for base/kustomization.yaml in test\nbase\nprod\ntest',
    prod,
  ]);
  assert.deepEqual(await questions(['/base/unlisted.yaml']), ['Apply ConfigMap unlisted to test/shop?']);
});

test('asks again for an overlay if no CodeLens shows the choice, and lists the choice first', async () => {
  fake.files = overlays;
  const { deps: all } = deps();
  for (const expected of ['prod\ntest', 'test\nprod']) {
    fake.reset('test');
    await assert.rejects(applyManifest(all, new Uri('/base/a.yaml')), { code: 'cancelled' });
    assert.deepEqual(fake.texts('pick'), [`Select the overlay for base/a.yaml in test\n${expected}`]);
  }
});

test("refuses a kustomization that Kustomize wouldn't read, and its patches", async () => {
  fake.files = overlays;
  for (const command of [applyManifest, deleteManifest]) {
    for (const [path, message] of [
      ['/prod/kustomization-canary.yaml', /^Kustomize reads only files with one of these names/],
      ['/prod/without-kind.yaml', /^Kustomize reads only files with one of these names/],
      ['/prod/canary.yaml', /seems to be a patch, but no overlay uses it/],
    ] as const)
      await assert.rejects(command(deps().deps, new Uri(path)), { message });
  }
});

test('saves the edited files of an overlay only after asking, and notices later edits', async (t) => {
  fake.files = overlays;
  t.after(() => (workspace.textDocuments = []));
  const edited = (path: string) => {
    const save = () => Promise.resolve(!(document.isDirty = false));
    const document = { uri: new Uri(path), isDirty: true, getText: () => '', save };
    return document;
  };
  const [base, unrelated] = [edited('/base/a.yaml'), edited('/notes.yaml')];
  workspace.textDocuments = [base, unrelated];
  const { runs, planned, services, deps: all } = deps();
  await assert.rejects(applyManifest(all, new Uri('/prod')), { code: 'cancelled' });
  assert.deepEqual(fake.texts('dialog'), [
    'Save your changes to build prod?\nKustomize reads only saved files.\n\nbase/a.yaml',
  ]);
  assert.deepEqual([base.isDirty, planned], [true, []]);

  fake.reset('Save', 'Apply');
  await applyManifest(all, new Uri('/prod'));
  assert.deepEqual([base.isDirty, unrelated.isDirty, runs.length], [false, true, 1]);

  Object.assign(
    services.planTabs,
    fakePlanTabs(() => (base.isDirty = true)),
  );
  fake.reset('Show Plan', 'Apply');
  await assert.rejects(applyManifest(all, new Uri('/prod')), { code: 'conflict' });
  assert.equal(runs.length, 1);
});

test('asks before a kustomization downloads remote resources', async () => {
  fake.files = { '/remote/kustomization.yaml': 'resources: [github.com/a/b]\n' };
  const { planned, deps: all } = deps();
  fake.reset();
  await assert.rejects(applyManifest(all, new Uri('/remote')), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /^Download the remote resources of .*\ngithub\.com\/a\/b\n/);
  assert.equal(planned.length, 0);
  fake.reset('Download', 'Apply');
  await applyManifest(all, new Uri('/remote'));
  assert.deepEqual(planned.map(namesOf), ['built-remote']);
});

test('applies nothing if the manifest was edited while its plan was open', async () => {
  fake.files = { '/a.yaml': configMap('a') };
  const { runs, services, deps: all } = deps();
  Object.assign(
    services.planTabs,
    fakePlanTabs(() => (fake.files = { '/a.yaml': configMap('b') })),
  );
  fake.reset('Show Plan', 'Apply');
  await assert.rejects(applyManifest(all, new Uri('/a.yaml')), { code: 'conflict' });
  assert.deepEqual(runs, []);
});

test('Show Plan also opens the diff', async () => {
  fake.files = { '/a.yaml': configMap('a') };
  const { runs, methods, opened, deps: all } = deps();
  fake.reset('Show Plan');
  await assert.rejects(applyManifest(all, new Uri('/a.yaml')), { code: 'cancelled' });
  assert.deepEqual([runs, methods.at(-1), opened.length], [[], applyRequests.diff.method, 1]);
  assert.deepEqual([fake.texts('tab'), fake.texts('information')], [['Plan: Apply a'], []]);
});

test('a double click shows one dialog', async () => {
  fake.files = { '/a.yaml': configMap('a'), '/remote/kustomization.yaml': 'resources: [github.com/a/b]\n' };
  for (const path of ['/a.yaml', '/remote']) {
    const { deps: all } = deps();
    fake.reset();
    await Promise.allSettled([applyManifest(all, new Uri(path)), applyManifest(all, new Uri(path))]);
    assert.equal(fake.texts('dialog').length, 1, path);
  }
});

test('passes on the arguments with which kubectl reads the same files', async () => {
  fake.files = {
    '/a.yaml': configMap('a'),
    '/b b.yaml': configMap('b'),
    '/base/kustomization.yaml': 'resources: []',
  };
  const { planned, deps: all } = deps();
  const uris = [new Uri('/a.yaml'), new Uri('/b b.yaml')];
  await assert.rejects(applyManifest(all, uris[0], uris), { code: 'cancelled' });
  await assert.rejects(applyManifest(all, new Uri('/base')), { code: 'cancelled' });
  assert.deepEqual(
    planned.map((operation) => 'files' in operation && operation.files),
    [
      ['-f', '/a.yaml', '-f', '/b b.yaml'],
      ['-k', '/base'],
    ],
  );
});

const target = (type: string, path: string) => ({ sources: [{ type, uri: new Uri(path) }] }) as never;
const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData:\n  a: ';
const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec:\n  containers:\n  - ';

test('refuses placeholders that the server would accept, but can delete their objects', async () => {
  for (const [text, message] of [
    [`${secret}ENC[AES256_GCM,data:AAAA]\nsops: {version: 3.9.0}`, /encrypted with SOPS/],
    [`${secret}\${PASSWORD}`, /^Secret "db" has a placeholder in stringData\.a\.$/],
    [`${configMap('a')}data:\n  a: <path:a#b>`, /placeholder in data\.a/],
    [`${secret}\${HOSTNAME}.\${DOMAIN}`, /stringData\.a/],
    [`${secret}postgres://a:\${PASSWORD}@db`, /stringData\.a/],
    [`${pod}env: [{name: PASSWORD, value: '\${PASSWORD}'}]`, /env\[0\]\.value/],
    [`${pod}image: \${IMAGE}`, /placeholder in spec\.containers\[0\]\.image/],
  ] as const) {
    fake.files = { '/a.yaml': text, '/app/kustomization.yaml': 'resources: []' };
    const worker = { request: () => Promise.resolve({ text, remote: [], files: [] }) } as never;
    await assert.rejects(applyManifest(deps().deps, new Uri('/a.yaml')), { message, remedy: /first/ });
    await assert.rejects(openManifests(target('overlay', '/app'), worker), { remedy: /first/ });
    await openManifests(target('file', '/a.yaml'), worker, 'names');
  }
  fake.files = { '/a.yaml': configMap('$NAME') };
  await assert.rejects(openManifests(target('file', '/a.yaml'), {} as never, 'names'), /metadata\.name/);
});

test('applies scripts with variables and alerts with templates', async () => {
  for (const text of [
    `${pod}args: ['echo \${HOME}']`,
    `${secret}|\n    set -e\n    echo \${HOME}`,
    `${pod}env: [{name: POD, value: a}, {name: node.name, value: '\${POD}'}]`,
    `${configMap('a')}data: {a: '{{ $value }}'}`,
    "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: a}\nspec: {a: '{{ $value }}'}",
  ]) {
    fake.files = { '/a.yaml': text };
    const { runs, deps: all } = deps();
    fake.reset('Apply');
    await applyManifest(all, new Uri('/a.yaml'));
    assert.equal(runs.length, 1);
  }
});

test('while another tab is active, Apply Manifest names the open manifest, or asks for one', async (t) => {
  t.after(() => (window.tabGroups.all = []));
  const applyWithTabs = async (files: Record<string, string>, ...answers: string[]): Promise<void> => {
    fake.reset(...answers);
    fake.files = { '/README.md': configMap('example'), '/ci.yaml': 'jobs: {}', ...files };
    const inputs = Object.keys(fake.files).map((path) =>
      Object.assign(new TabInputText(), { uri: new Uri(path) }),
    );
    window.tabGroups.all = [{ tabs: inputs.map((input) => ({ input })) }];
    await assert.rejects(applyManifest(deps().deps), { code: 'cancelled' });
  };
  await applyWithTabs({});
  assert.deepEqual(fake.texts('open'), ['Apply Manifest']);

  await applyWithTabs({ '/app/a.yaml': configMap('a') });
  assert.deepEqual(fake.texts('dialog'), ['Apply app/a.yaml to test/shop?']);

  await applyWithTabs({ '/a.yaml': configMap('a'), '/new.yaml': configMap('b') }, 'a.yaml');
  assert.deepEqual(fake.texts('pick'), ['Select a manifest\nnew.yaml\na.yaml']);
  assert.deepEqual(fake.texts('dialog'), ['Apply a.yaml to test/shop?']);
});
