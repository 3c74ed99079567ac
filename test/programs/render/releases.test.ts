import assert from 'node:assert/strict';
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { coverageText } from '../../../src/cli/text.ts';
import { chartRepository, helmRelease, helmRepository } from '../../support/chartRepository.ts';
import { chartFiles, helmFolder, inFolder } from '../../support/helm.ts';
import {
  assertFindings,
  changed,
  reportOf,
  temporaryFolder,
  useRealPrograms,
  type Files,
} from './support.ts';

// Checks the values of other people's charts, with the real Helm and a chart repository on loopback.

const helm3 = await helmFolder('3');
await useRealPrograms();
const strict = {
  ...chartFiles,
  'Chart.yaml': chartFiles['Chart.yaml'].replace('1.0.0', '2.0.0'),
  'values.schema.json': '{"properties": {"replicas": {"type": "integer"}}}',
  'templates/NOTES.txt': '{{ required "Set password" .Values.password }}',
};
const repository = await chartRepository(chartFiles, strict);
after(() => repository[Symbol.asyncDispose]());
const { url } = repository;

const WRONG = 'persistence:\n  size: 1GB ← quantity-invalid';
const indented = (text: string, width: number): string => text.replace(/^/gm, ' '.repeat(width));
const flux = (spec: string, more: Files = {}): Files => ({
  'sources/example.yaml': helmRepository(url),
  'app/release.yaml': helmRelease(spec),
  ...more,
});
const withValues = (values: string, more?: Files): Files => flux(`values:\n${indented(values, 2)}`, more);
const application = (spec: string, more: Files = {}): Files => ({
  'apps/shop.yaml': `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\nspec:\n${indented(spec, 2)}\n`,
  ...more,
});
const argo = (helm: string): Files =>
  application(
    `source:\n  repoURL: ${url}\n  chart: db\n  targetRevision: 1.0.0\n  helm:\n${indented(helm, 4)}`,
  );
const helmCharts = (fields: string): Files => ({
  'kustomization.yaml': `helmCharts:\n  - name: db\n    repo: ${url}\n    version: 1.0.0\n${indented(fields, 4)}\n`,
});
const built = { 'app/kustomization.yaml': 'namespace: shop\nresources: [release.yaml]\n' };
const overlay = (values: string): Files => ({
  ...built,
  'prod/kustomization.yaml':
    'resources: [../app]\npatches: [{path: patch.yaml, target: {kind: HelmRelease}}]',
  'prod/patch.yaml': `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop}\nspec:\n  values:\n${indented(values, 4)}`,
});
const fromConfigMap = 'valuesFrom: [{kind: ConfigMap, name: values}]';

async function check(t: TestContext, files: Files, ...flags: readonly string[]) {
  const root = await temporaryFolder(t, files);
  return assertFindings(root, files, [root, ...flags]);
}

const cases: Readonly<Record<string, Files>> = {
  'no mistake': withValues('replicas: 3'),
  'a HelmRelease': withValues(WRONG),
  'a misspelled key': withValues('persistence:\n  storageclass: fast ← value-misspelled', built),
  'a HelmRelease in a kustomization': withValues(WRONG, built),
  "a HelmRelease in a kustomization that isn't built": withValues(WRONG, {
    'app/kustomization.yaml': 'resources: [release.yaml, "https://example.com/a.yaml"]',
  }),
  'a patch of a HelmRelease': withValues('replicas: 3', overlay(WRONG)),
  'a value that a patch repairs': withValues('persistence: {size: 1GB}', overlay('persistence: {size: 1Gi}')),
  'an unknown variable beside a mistake': withValues(`replicas: \${COUNT}\n${WRONG}`),
  'a value that a Secret overrides': flux(
    'valuesFrom: [{kind: Secret, name: a, targetPath: persistence.size}]\nvalues: {persistence: {size: none}}',
  ),
  'no encoded value of a Secret': flux('valuesFrom: [{kind: Secret, name: a}]', {
    'app/secret.yaml': `apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {values.yaml: ${btoa('persistence: {size: hunter2}')}}`,
  }),
  'a parameter with a null character': argo('parameters: [{name: a, value: "a\\0b"}]'),
  'a ConfigMap': flux(fromConfigMap, {
    'app/map.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: values}\ndata:\n  values.yaml: |\n    ---\n${indented(WRONG, 4)}\n`,
  }),
  'a generated ConfigMap': flux(fromConfigMap, {
    'app/kustomization.yaml': `${built['app/kustomization.yaml']}configMapGenerator: [{name: values, files: [values.yaml=db.yaml], options: {disableNameSuffixHash: true}}]`,
    'app/db.yaml': `# Production\n\n${WRONG}\n`,
  }),
  "an Application's object": argo(`valuesObject:\n${indented(WRONG, 2)}`),
  "an Application's text": argo(`values: |\n${indented(WRONG, 2)}`),
  "an Application's text in a kustomization": {
    ...argo(`values: |\n${indented(WRONG, 2)}`),
    'apps/kustomization.yaml': 'resources: [shop.yaml]',
  },
  "an Application's parameter": argo(
    'parameters:\n  - name: persistence.size\n    value: 1GB ← quantity-invalid',
  ),
  "an Application's file": application(
    `sources:\n  - {repoURL: "${url}", chart: db, targetRevision: 1.0.0, helm: {valueFiles: [$git/shop/prod.yaml]}}\n  - {repoURL: "https://example.com/a.git", ref: git}`,
    { 'shop/prod.yaml': WRONG },
  ),
  'an Application with a local chart whose defaults are incomplete': application(
    'source: {path: db, helm: {valueFiles: [prod.yaml]}}',
    inFolder('db', { ...strict, 'prod.yaml': `password: a\n${WRONG}` }),
  ),
  'inline values in helmCharts': helmCharts(`valuesInline:\n${indented(WRONG, 2)}`),
  'a file in helmCharts': { ...helmCharts('valuesFile: values.yaml'), 'values.yaml': WRONG },
  "K3s's HelmChart": {
    'a.yaml': `apiVersion: helm.cattle.io/v1\nkind: HelmChart\nmetadata: {name: a}\nspec:\n  repo: ${url}\n  chart: db\n  version: 1.0.0\n  valuesContent: |-\n${indented(WRONG, 4)}`,
  },
  'a chart that wraps another': {
    'Chart.yaml': `apiVersion: v2\nname: db\nversion: 0.1.0\ndependencies: [{name: db, version: 1.0.0, repository: "${url}"}]`,
    'values.yaml': `db:\n  replica: 2 ← value-misspelled\n${indented(WRONG, 2)}`,
  },
};

for (const [name, files] of Object.entries(cases)) {
  test(`reports findings on the user's own lines: ${name}`, async (t) => {
    const result = await check(t, files, '--download-charts');
    assert.deepEqual([result.sets, [...result.charts.keys()]], [1, []]);
    assert.doesNotMatch(reportOf(result), /warning: Invalid/);
  });
}

test('checks a plain values file with the given chart', async (t) => {
  const files = { 'prod.yaml': WRONG };
  const root = await temporaryFolder(t, files);
  const file = join(root, 'prod.yaml');
  await assertFindings(root, files, [file, `--chart=${url}/db@1.0.0`, '--download-charts']);
  await assertFindings(root, files, ['--values', file, `--chart=${url}/db:1.0.0`]);
});

test("reports Helm's errors, unless the missing value may be among the unknown ones", async (t) => {
  const failing = (spec: string): Files =>
    changed(
      flux(spec),
      'app/release.yaml',
      'db\n      version: 1.x',
      'db ← render-failed\n      version: 2.0.0',
    );
  assert.equal(
    reportOf(await check(t, failing('values: {from: "Ops <ops@example.com>"}'), '--download-charts')),
    'error: Set password.',
  );
  const secret = await check(
    t,
    changed(flux('valuesFrom: [{kind: Secret, name: db}]'), 'app/release.yaml', '1.x', '2.0.0'),
  );
  assert.deepEqual([...secret.charts.keys()], ['the chart requires more values']);
  for (const replicas of ['two ← render-failed', '${COUNT}'])
    await check(
      t,
      changed(withValues(`password: a\nreplicas: ${replicas}`), 'app/release.yaml', '1.x', '2.0.0'),
    );
});

test('only warns if a post-renderer may repair the output', async (t) => {
  const files = flux(`postRenderers: [{kustomize: {}}]\nvalues:\n${indented(WRONG, 2)}`);
  assert.match(
    reportOf(await check(t, files, '--download-charts')),
    /^warning: .*A patch may change this\.$/,
  );
});

for (const version of [3, 4]) {
  test(`downloads a chart only when asked, and keeps it (Helm ${version})`, async (t) => {
    const { PATH } = process.env;
    if (version === 3) process.env['PATH'] = helm3;
    t.after(() => (process.env['PATH'] = PATH));
    await using own = await chartRepository(chartFiles);
    const files = withValues(WRONG, { 'sources/example.yaml': helmRepository(own.url) });
    const root = await temporaryFolder(t, files);
    const before = await assertFindings(root, {});
    assert.match(
      coverageText(before),
      /^Skipped 1 chart \(db\): the chart isn't downloaded; use --download-charts$/m,
    );
    assert.deepEqual([before.objects, own.requests.length], [0, 0]);
    for (const flags of [['--download-charts'], []]) await assertFindings(root, files, [root, ...flags]);
    assert.deepEqual(
      own.requests.map((path) => path.split('/').at(-1)),
      ['index.yaml', 'db-1.0.0.tgz'],
    );
  });
}

test('downloads an exact version once, and says if a range keeps an earlier download', async (t) => {
  await using own = await chartRepository(chartFiles);
  const range = withValues(WRONG, { 'sources/example.yaml': helmRepository(own.url) });
  const exact = changed(range, 'app/release.yaml', '1.x', '1.0.0');
  for (const files of [range, exact, exact]) await check(t, files, '--download-charts');
  assert.equal(own.requests.length, 4);
  own.requireLogin('reader', 'example');
  assert.match(
    coverageText(await check(t, range, '--download-charts')),
    /^Used an earlier download of http:\S+\/db@1\.x: the download failed: .*401/m,
  );
});

test('finds the chart of an OCIRepository', async (t) => {
  const files = {
    'a.yaml': `apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: db}
spec: {url: "oci://example.com/charts/db", ref: {tag: 1.10}}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop}
spec: {chartRef: {kind: OCIRepository, name: db}}`,
  };
  const [gap] = [...(await check(t, files)).charts.values()].flat();
  assert.deepEqual(gap?.download, { repository: 'oci://example.com/charts', name: 'db', version: '1.10' });
});

test('says once that repositories are unreachable', async (t) => {
  const releases = ['a', 'b'].map((name) => helmRelease('values: {}').replace('chart: db', `chart: ${name}`));
  const files = {
    'sources.yaml': helmRepository('http://127.0.0.1:1'),
    'releases.yaml': releases.join('---\n'),
    ...application('source: {repoURL: "127.0.0.1:2/charts", chart: c, targetRevision: 1.0.0}'),
  };
  const lines = coverageText(await check(t, files, '--download-charts')).match(/^Skipped \d+ chart.*/gm);
  assert.deepEqual(lines, ["Skipped 3 charts (c, a, b): the chart's repository can't be reached"]);
});

test("names the version that a repository doesn't have", async (t) => {
  const files = changed(withValues('a: 1'), 'app/release.yaml', '1.x', '9.9.9');
  assert.match(
    coverageText(await check(t, files, '--download-charts')),
    /the download failed: .*9\.9\.9.* not found/,
  );
});

test("a release can't pass flags to Helm, or read files outside the repository", async (t) => {
  const root = await temporaryFolder(t, {
    'private.yaml': WRONG,
    ...inFolder('work', {
      ...changed(withValues('a: 1'), 'app/release.yaml', 'chart: db', 'chart: --untardir=..'),
      ...argo('valueFiles: [$git/../private.yaml, $git/link.yaml]'),
      '.git': '',
      ...inFolder('more', helmCharts('valuesFile: ../../private.yaml')),
    }),
  });
  await symlink('../private.yaml', join(root, 'work/link.yaml'));
  await assertFindings(root, {}, [join(root, 'work/apps'), '--download-charts']);
  const { sets, charts } = await assertFindings(root, {}, [join(root, 'work'), '--download-charts']);
  assert.deepEqual([sets, [...charts.keys()]], [2, ['the chart has no plain HTTP or OCI address']]);
});

test('checks the chart of a release that is given alone', async (t) => {
  const files = {
    ...application(
      'source: {path: db}',
      inFolder('db', changed(chartFiles, 'values.yaml', '1Mi', '1GB ← quantity-invalid')),
    ),
    'apps/kustomization.yaml': 'resources: [shop.yaml]',
    '.git': '',
  };
  const root = await temporaryFolder(t, files);
  await assertFindings(root, files, [join(root, 'apps/shop.yaml')]);
});

test("doesn't mistake a chart in another repository or revision for the local one", async (t) => {
  const local = {
    ...inFolder('db', chartFiles),
    '.git/config': '[remote "origin"]\n\turl = git@example.com:me/shop.git\n',
  };
  const sources = {
    'repoURL: "https://example.com/team/shop"': ' ← number-out-of-range',
    'repoURL: "https://example.com/me/other"': '',
    'repoURL: "https://example.com/me/shop", targetRevision: v1.0': '',
  };
  for (const [source, mark] of Object.entries(sources))
    await check(
      t,
      application(`source: {${source}, path: db, helm: {valuesObject: {replicas: -1}}}${mark}`, local),
    );
});
