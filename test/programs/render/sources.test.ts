import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join, relative } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { workload } from '../../../dev/cluster/workload.ts';
import { applyEdits } from '../../../src/base/text.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import type { Proposal } from '../../../src/manifests/yaml/proposal.ts';
import { toYaml } from '../../../src/manifests/yaml/scalars.ts';
import { merged } from '../../../src/plans/model/mergePatch.ts';
import { ChartCache } from '../../../src/render/helm/chartCache.worker.ts';
import { findSources } from '../../../src/render/source/findSources.worker.ts';
import type { SourceSearch } from '../../../src/render/source/setSource.ts';
import { chartRepository, helmRelease, helmRepository } from '../../support/chartRepository.ts';
import { chartFiles, inFolder } from '../../support/helm.ts';
import { changed, temporaryFolder, useRealPrograms, type Files } from './support.ts';

// Finds the source of a set with the real Helm and Kustomize. Their own output stands in for the live set.

await useRealPrograms();
const repository = await chartRepository(chartFiles);
after(() => repository[Symbol.asyncDispose]());

const container = (name: string) => ['spec', 'template', 'spec', 'containers', { name }];
const image = (value?: string): Proposal => ({ path: [...container('main'), 'image'], value });
const memory = (name = 'main'): Proposal => ({
  path: [...container(name), 'resources', 'limits', 'memory'],
  value: '2Gi',
});
const toleration: Proposal = { path: ['spec', 'template', 'spec', 'tolerations'], value: [{ key: 'db' }] };

async function setFrom(cwd: string, program: string, ...args: string[]): Promise<RawObject> {
  const { stdout } = await promisify(execFile)(program, args, { cwd });
  const objects = parse(stdout).documents.flatMap((document) => document.objects);
  return objects.find(({ kind }) => kind === 'StatefulSet')?.toJs() as RawObject;
}

/** Describes each source as `file: new lines`, or as `file at marked text`. */
async function found(
  root: string,
  live: RawObject,
  proposal?: Proposal,
  more: Partial<SourceSearch> = {},
): Promise<string> {
  const search = {
    live,
    context: 'test',
    proposal,
    workspace: [root],
    openFiles: [],
    version: '1.34',
    selectedValues: [],
    ...more,
  };
  const sources = await findSources(search, process.env, new AbortController().signal);
  const lines = sources.map(({ uri, text, range, edits }) => {
    const file = relative(root, fileURLToPath(uri));
    if (edits.length === 0) return `${file} at ${text.slice(range.start, range.end)}`;
    const added = applyEdits(text, edits)
      .split('\n')
      .filter((line) => !text.split('\n').includes(line));
    return `${file}: ${added.map((line) => line.trim()).join(' ')}`;
  });
  return lines.join(' | ');
}

const set = workload('StatefulSet', 'db', { podSpec: { containers: [{ name: 'main', image: 'db:1' }] } });
const inNamespace = (namespace: string, object: object = set) =>
  merged(object, { metadata: { namespace } }) as RawObject;

test('finds a manifest, but not one for another namespace or with another selector', async (t) => {
  const root = await temporaryFolder(t, {
    'db.yaml': toYaml(set),
    'other.yaml': toYaml(inNamespace('other')),
    'old.yaml': toYaml(set).replaceAll('app: db', 'app: old'),
  });
  const live = inNamespace('shop');
  assert.equal(await found(root, live), 'db.yaml at apiVersion');
  assert.equal(await found(root, live, memory()), 'db.yaml: resources: limits: memory: 2Gi');
  assert.equal(await found(root, live, image()), 'db.yaml at db:1');
  assert.equal(await found(root, merged(live, { metadata: { name: 'db-2' } }) as RawObject), '');
});

test('finds a manifest only for the names that Flux or Argo CD give it', async (t) => {
  const application = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'db' },
    spec: { source: { path: 'plain' }, destination: { namespace: 'finance' } },
  };
  const kustomization = {
    apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
    kind: 'Kustomization',
    metadata: { name: 'db' },
    spec: { path: 'built', targetNamespace: 'shop', namePrefix: 'prod-' },
  };
  const root = await temporaryFolder(t, {
    'plain/db.yaml': toYaml(set),
    'built/db.yaml': toYaml(inNamespace('other')),
    'built/kustomization.yaml': 'resources: [db.yaml]',
    'argo.yaml': toYaml(application),
    'flux.yaml': toYaml(kustomization),
  });
  assert.equal(await found(root, inNamespace('finance')), 'plain/db.yaml at apiVersion');
  for (const namespace of ['staging', 'other', 'shop'])
    assert.equal(await found(root, inNamespace(namespace)), '');
  const renamed = merged(inNamespace('shop'), { metadata: { name: 'prod-db' } }) as RawObject;
  assert.equal(await found(root, renamed, image()), 'built/db.yaml at db:1');
});

test('finds a manifest that Git ignores only while it is open', async (t) => {
  const root = await temporaryFolder(t, { '.gitignore': 'demo/\n', 'demo/db.yaml': toYaml(set) });
  const live = inNamespace('shop');
  assert.equal(await found(root, live, image()), '');
  const openFiles = [join(root, 'demo/db.yaml'), join(root, 'deleted.yaml')];
  assert.equal(await found(root, live, image(), { openFiles }), 'demo/db.yaml at db:1');
});

test('finds a manifest in an open folder that a repository around it ignores', async (t) => {
  const files = { '.git/HEAD': '', '.gitignore': '.cache\n', '.cache/demo/db.yaml': toYaml(set) };
  const folder = join(await temporaryFolder(t, files), '.cache/demo');
  assert.equal(await found(folder, inNamespace('shop'), image()), 'db.yaml at db:1');
});

test("doesn't replace a value that differs from the cluster", async (t) => {
  const root = await temporaryFolder(t, { 'db.yaml': toYaml(set).replace('db:1', 'db:3') });
  assert.equal(await found(root, inNamespace('shop'), image('db:2')), 'db.yaml at db:3');
});

const limits = { name: 'main', resources: { limits: { memory: '1Gi' } } };
const patch = toYaml({ ...set, spec: { template: { spec: { containers: [limits] } } } });
const overlays: readonly (readonly [string, object, Proposal, string])[] = [
  ['the base', {}, image('db:2'), 'base/db.yaml: image: db:2'],
  ['a patch', { patches: [{ path: 'patch.yaml' }] }, memory(), 'prod/patch.yaml: memory: 2Gi'],
  [
    'a patch that lacks the field',
    { patches: [{ path: 'patch.yaml' }] },
    toleration,
    'prod/patch.yaml: tolerations: - key: db',
  ],
  ['an inline patch', { patches: [{ patch }] }, memory(), 'prod/kustomization.yaml: memory: 2Gi'],
  [
    'a new tag',
    { images: [{ name: 'db', newTag: 'v1.O' }] },
    image('db:1.0'),
    "prod/kustomization.yaml: newTag: '1.0'",
  ],
];

for (const [title, fields, proposal, expected] of overlays) {
  test(`proposes a change in ${title} of the deployed overlay`, async (t) => {
    const overlay = (namespace: string) =>
      toYaml({ namespace, namePrefix: 'my-', resources: ['../base'], ...fields });
    const root = await temporaryFolder(t, {
      ...inFolder('base', { 'kustomization.yaml': 'resources: [db.yaml]', 'db.yaml': toYaml(set) }),
      ...inFolder('dev', { 'kustomization.yaml': overlay('dev'), 'patch.yaml': patch }),
      ...inFolder('prod', { 'kustomization.yaml': overlay('prod'), 'patch.yaml': patch }),
    });
    assert.equal(
      (await found(root, await setFrom(root, 'kubectl', 'kustomize', 'prod'), proposal)).replaceAll('"', "'"),
      expected,
    );
  });
}

async function installed(t: TestContext, chart: Files, ...flags: string[]) {
  const root = await temporaryFolder(t, inFolder('db', chart));
  const metadata = { namespace: 'shop', annotations: { 'meta.helm.sh/release-name': 'shop' } };
  const live = merged(await setFrom(root, 'helm', 'template', 'shop', './db', ...flags), {
    metadata,
  }) as RawObject;
  return { root, live };
}

test('finds the values key of a field, even if the chart prints nothing for it yet', async (t) => {
  const { root, live } = await installed(t, chartFiles);
  const storageClass = {
    path: ['spec', 'volumeClaimTemplates', { name: 'data' }, 'spec', 'storageClassName'],
    value: 'fast',
  };
  assert.equal(await found(root, live), 'db/values.yaml at replicas');
  assert.equal(await found(root, live, image('busybox:1.36')), 'db/values.yaml: tag: "1.36"');
  assert.equal(await found(root, live, image('other:1.37')), 'db/values.yaml: repository: other');
  assert.equal(await found(root, live, image()), 'db/values.yaml at busybox');
  assert.equal(await found(root, live, storageClass), 'db/values.yaml: storageClass: "fast"');
  assert.equal(await found(root, live, toleration), 'db/templates/statefulset.yaml at spec');
});

test('offers a chart beside a plain copy of its output', async (t) => {
  const { live } = await installed(t, chartFiles);
  const labels = { heritage: 'Helm', release: 'shop' };
  const applied = { ...live, metadata: { name: live.metadata?.name, namespace: 'shop', labels } };
  const root = await temporaryFolder(t, { ...inFolder('db', chartFiles), 'copy.yaml': toYaml(applied) });
  assert.equal(await found(root, applied), 'db/values.yaml at replicas | copy.yaml at apiVersion');
});

test('offers each values file that fits, starting with the one that matches the cluster', async (t) => {
  const chart = { ...chartFiles, 'values-dev.yaml': 'replicas: 2\n', 'values-prod.yaml': 'replicas: 3\n' };
  const { root, live } = await installed(t, chart, '-f', 'db/values-prod.yaml');
  assert.match(await found(root, live, memory()), /^db\/values-prod.yaml: resources: limits: memory: 2Gi \|/);
  assert.match(
    await found(root, live, memory('backup')),
    /^db\/values-prod.yaml: backup: resources: limits: memory: 2Gi \|/,
  );
  // After a manual scale-down, production looks like dev.
  const scaled = merged(live, { spec: { replicas: 2 } }) as RawObject;
  assert.match(await found(root, scaled), /^db\/values-dev.yaml .* db\/values-prod.yaml/);
});

test('changes a value that the template spells out', async (t) => {
  const chart = changed(
    chartFiles,
    'templates/statefulset.yaml',
    '{{ include "db.image" . | quote }}',
    'db:1',
  );
  const { root, live } = await installed(t, chart);
  assert.equal(await found(root, live, image('db:2')), 'db/templates/statefulset.yaml: image: db:2');
});

test('repeats the presets that a value would replace', async (t) => {
  const presets = '(.Values.resources | default (dict "limits" (dict "cpu" 1 "memory" "1Gi")))';
  const { root, live } = await installed(
    t,
    changed(chartFiles, 'templates/statefulset.yaml', '.Values.resources', presets),
  );
  assert.equal(await found(root, live, memory()), 'db/values.yaml: resources: limits: cpu: 1 memory: 2Gi');
});

test('goes to the values of a HelmRelease, and proposes a change once its chart is downloaded', async (t) => {
  const { live } = await installed(t, chartFiles, '--set=replicas=3');
  const files = {
    'source.yaml': helmRepository(repository.url),
    'app/release.yaml': helmRelease('values:\n  replicas: 3'),
  };
  const plain = await temporaryFolder(t, files);
  const built = await temporaryFolder(t, {
    ...files,
    'app/kustomization.yaml': 'namespace: shop\nresources: [release.yaml]',
  });
  assert.equal(await found(plain, live, memory(), { manager: 'shop' }), 'app/release.yaml at values');
  assert.equal(await found(plain, live, memory(), { manager: 'other' }), '');

  const chart = { repository: repository.url, name: 'db', version: '1.x' };
  await new ChartCache(process.env, { mayDownload: true }).findOrDownload(chart);
  for (const root of [plain, built])
    assert.equal(
      await found(root, live, memory(), { manager: 'shop' }),
      'app/release.yaml: resources: limits: memory: 2Gi',
    );

  const own = await temporaryFolder(t, { 'shop.yaml': 'replicas: 3\n' });
  const selectedValues = [{ chart, values: [join(own, 'shop.yaml')] }];
  assert.equal(
    await found(own, live, memory(), { selectedValues }),
    'shop.yaml: resources: limits: memory: 2Gi',
  );
});

test("doesn't take a bare overlay for the source of a set that has more fields", async (t) => {
  const root = await temporaryFolder(t, {
    ...inFolder('base', { 'kustomization.yaml': 'resources: [db.yaml]', 'db.yaml': toYaml(set) }),
    'dev/kustomization.yaml': 'resources: [../base]',
    ...inFolder('prod', {
      'kustomization.yaml': 'resources: [../base]\npatches: [{path: patch.yaml}]',
      'patch.yaml': patch,
    }),
  });
  const live = inNamespace('shop', await setFrom(root, 'kubectl', 'kustomize', 'prod'));
  assert.match(await found(root, live, memory()), /^prod\/patch.yaml: .* \| base\/db.yaml/);
});

test("overrides a chart's value in the environment's file, and ignores the files of other charts", async (t) => {
  const chart = {
    ...chartFiles,
    '../envs/prod/db.yaml': 'replicas: 3\n',
    '../envs/prod/web.yaml': 'other: 1\n',
  };
  const prod = await installed(t, chart, '-f', 'envs/prod/db.yaml');
  assert.equal(
    await found(prod.root, prod.live, image('other:1.37')),
    'envs/prod/db.yaml: image: repository: other | db/values.yaml: repository: other',
  );
  const bare = await installed(t, chart);
  assert.equal(
    await found(bare.root, bare.live),
    'db/values.yaml at replicas | envs/prod/db.yaml at replicas',
  );
});

test('changes nothing behind an alias', async (t) => {
  const values = 'shared: &shared {limits: {memory: 1Gi}}\nresources: *shared';
  const { root, live } = await installed(t, changed(chartFiles, 'values.yaml', 'resources: {}', values));
  assert.equal(await found(root, live, memory()), 'db/values.yaml at 1Gi');
});
