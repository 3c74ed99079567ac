import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Outputs } from '../../../src/features/editor/render/outputs.worker.ts';
import { mergedOverlays } from '../../../src/manifests/lint/sources.ts';
import { assertFindings, type Files, messagesOf, temporaryFolder, useRealPrograms } from './support.ts';

await useRealPrograms();

const chart = (line: string, values = 'region: ""\n'): Files => ({
  '.git/HEAD': '',
  'charts/app/Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\n',
  'charts/app/values.yaml': values,
  'charts/app/templates/all.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\n${line}\n`,
});
const failing = chart('data: {region: {{ required "region is required" .Values.region }} } ← render-failed');

const application = (name: string, helm = '{}'): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ${name}}
spec:
  source: {repoURL: "https://example.com/own.git", path: charts/app, helm: ${helm}}
---
`;
const helmRelease = `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: own}
spec: {url: "https://example.com/own.git"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: db}
spec:
  chart:
    spec: {chart: ./charts/app, sourceRef: {kind: GitRepository, name: own}}
`;
const several = application('a') + application('good', '{valuesObject: {region: eu}}') + application('b');
const spaces = 'Invalid YAML: no-break spaces (U+00A0) in place of spaces.';

const cases: Readonly<Record<string, readonly [Files, string]>> = {
  'one release': [
    { ...failing, 'apps/a.yaml': application('a') },
    'region is required. Found in Application a (apps/a.yaml).',
  ],
  'only the releases that fail': [
    { ...failing, 'apps/a.yaml': several, 'apps/c.yaml': application('c') },
    'region is required. Found in Application a (apps/a.yaml), Application b (apps/a.yaml), Application c (apps/c.yaml).',
  ],
  'a finding in the output': [
    { ...chart('imutable: true ← unknown-field'), 'apps/db.yaml': helmRelease },
    'Unknown field "imutable". Did you mean "immutable"? Found in HelmRelease db (apps/db.yaml).',
  ],
  'a release of an overlay': [
    {
      ...failing,
      'base/db.yaml': helmRelease,
      'base/kustomization.yaml': 'resources: [db.yaml]\n',
      'prod/kustomization.yaml': 'resources: [../base]\n',
    },
    'region is required. Found in HelmRelease db (base/db.yaml, overlay prod).',
  ],
  'a chart of a kustomization': [
    {
      ...failing,
      'apps/kustomization.yaml':
        'helmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: app, releaseName: db}]\n',
    },
    'region is required. Found in release db (apps/kustomization.yaml).',
  ],
  "a release that is named like a Secret's value": [
    {
      ...failing,
      'production/a.yaml': application('production-eu'),
      'secret.yaml': 'apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: production-eu-7}\n',
    },
    'region is required. Found in Application production-eu (production/a.yaml).',
  ],
};

for (const [name, [files, message]] of Object.entries(cases))
  test(`a finding in a shared chart names its release: ${name}`, async (t) => {
    assert.deepEqual(messagesOf(await assertFindings(await temporaryFolder(t, files), files)), [message]);
  });

test("the editor names the releases, and doesn't hide their error behind the chart's hint", async (t) => {
  const root = await temporaryFolder(t, { ...failing, 'apps/a.yaml': several });
  const outputs = new Outputs(process.env);
  const inputs = [
    ['chart', 'charts/app'],
    ['file', 'apps/a.yaml'],
  ] as const;
  for (const [id, [type, path]] of inputs.entries())
    await outputs.render(
      { id, type, path: join(root, path), values: [], workspace: [root], version: '1.34' },
      t.signal,
    );
  const findings = [...outputs.open].flatMap(([id, open]) => open.lint({ id, hasRelease: false }).findings);
  assert.deepEqual(
    mergedOverlays(findings[0]?.uri ?? '', findings).map(
      ({ severity, message }) => `${severity}: ${message}`,
    ),
    [
      'hint: region is required.',
      'error: region is required. Found in Application a (apps/a.yaml), Application b (apps/a.yaml).',
    ],
  );
});

const pasted: Readonly<Record<string, readonly [string, string]>> = {
  'no-break spaces that Helm rejects': ['a:\n\u00a0\u00a0- b ← yaml-syntax\nc: d\n', spaces],
  'no-break spaces that Helm misreads': ['a:\n\u00a0\u00a0b: c ← yaml-syntax\n', spaces],
  'a no-break space after a colon': ['a: b\nc:\u00a0d ← yaml-syntax\n', spaces],
  'a fence': [
    '```yaml ← yaml-syntax\na: b\n```\n',
    "Invalid YAML: a Markdown fence (```) isn't part of the manifest.",
  ],
};

for (const [name, [text, message]] of Object.entries(pasted))
  test(`names what a web page has added to a values file: ${name}`, async (t) => {
    for (const files of [chart('', text), { ...chart(''), 'given.yaml': text }]) {
      const root = await temporaryFolder(t, files);
      const values = 'given.yaml' in files ? [`--values=${join(root, 'given.yaml')}`] : [];
      const result = await assertFindings(root, files, [join(root, 'charts/app'), ...values]);
      assert.deepEqual(messagesOf(result), [message]);
    }
  });

test('accepts no-break spaces and fences within values', async (t) => {
  const files = chart('', 'a: b\u00a0c\nd: |\n  ```\n  \u00a0e\n  ```\n');
  await assertFindings(await temporaryFolder(t, files), files);
});
