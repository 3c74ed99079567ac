import assert from 'node:assert/strict';
import { join, relative } from 'node:path';
import { test, type TestContext } from 'node:test';
import { builtCliParts } from '../../support/built.ts';
import { helmFolder } from '../../support/helm.ts';
import { assertFindings, messagesOf, temporaryFolder, useRealPrograms, type Files } from './support.ts';

// Repositories that work must not get findings above hints, with the real Helm and kubectl.

const helms = { 3: await helmFolder('3'), 4: await helmFolder('4') };
await useRealPrograms();

async function check(t: TestContext, files: Files) {
  const root = await temporaryFolder(t, files);
  return assertFindings(root, files, ['lint', '--severity=info', root]);
}

/** Returns the findings with a code, including hints, as `file:line severity: message`. */
async function findingsOf(t: TestContext, files: Files, code: string): Promise<string> {
  const root = await temporaryFolder(t, files);
  const { lintPaths, parseOptions } = await builtCliParts();
  const { results } = await lintPaths(parseOptions(['--severity=hint', root]));
  return results
    .flatMap(({ file, findings }) =>
      findings
        .filter((finding) => finding.code === code)
        .map(
          ({ start, severity, message }) =>
            `${relative(root, file.name)}:${start.line} ${severity}: ${message}`,
        ),
    )
    .join('\n');
}

const metadata = (version = '1.0.0'): string => `apiVersion: v2\nname: agent\nversion: ${version}\n`;
const settings = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {mode: fast}\n';
const chart = { 'Chart.yaml': metadata(), 'templates/a.yaml': settings };
const agent = (field: string): string => `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      containers:
        - name: agent
          image: example.com/agent:1.0
          ${field}
`;
const schema = (value: string, target: object): Files => ({
  'values.yaml': `other: a\ntarget: ${value}\n`,
  'values.schema.json': JSON.stringify({ required: ['target'], properties: { target } }),
});

const skipped: Readonly<Record<string, readonly Files[]>> = {
  'the chart requires more values (Set target); use --values': [
    { 'templates/b.yaml': '{{ fail "Set target" }}' },
  ],
  'the chart requires another Kubernetes version; set yours in the settings or with --kubernetes-version': [
    { 'Chart.yaml': `${metadata()}kubeVersion: <1.20.0` },
  ],
  'the chart requires more values (target); use --values': [
    { 'templates/b.yaml': '{{ required "Where to?" .Values.target }}' },
    { ...schema('', {}), 'values.yaml': 'other: a' },
    schema('', { type: 'string' }),
    schema('""', { minLength: 1 }),
    schema('""', { pattern: '^a' }),
    schema('""', { enum: ['a', 'b'] }),
    schema('[]', { minItems: 1 }),
    schema('{c: 1}', { anyOf: [{ required: ['a'] }, { required: ['b'] }] }),
  ],
  'the chart requires more values (target.a, target.b); use --values': [
    schema('{a: "", b: "", c: 1}', { properties: { a: { minLength: 1 }, b: { pattern: 'a' } } }),
  ],
  'a template of another tool': [
    ...['{{ .Release }}', '"{{ version }}"', 'v{{ .Release }}', '${VERSION}', '@VERSION@', '__VERSION__'].map(
      (version) => ({ 'Chart.yaml': metadata(version) }),
    ),
    { 'values.yaml': 'tag: {{ .Tag }}' },
    { 'values.yaml': '{% if a %}\ntag: a\n{% endif %}' },
  ],
};

for (const [version, folder] of Object.entries(helms)) {
  test(`skips charts that are incomplete on purpose, with Helm ${version}`, async (t) => {
    const { PATH } = process.env;
    process.env['PATH'] = folder;
    t.after(() => (process.env['PATH'] = PATH));
    for (const [reason, variants] of Object.entries(skipped))
      for (const files of variants)
        await t.test(JSON.stringify(files), async (inner) => {
          assert.deepEqual([...(await check(inner, { ...chart, ...files })).skipped.keys()], [reason]);
        });
  });
}

test('still reports mistakes in the default values', async (t) => {
  await check(t, { ...chart, 'values.yaml': 'name: {{ .Release.Name }} ← render-failed' });
  await check(t, { ...chart, ...schema('c ← render-failed', { enum: ['a', 'b'] }) });
  await check(t, { ...chart, ...schema('false ← render-failed', { type: 'string' }) });
});

test('tells a broken chart from one that asks for a value', async (t) => {
  const template = (text: string): Files => ({ 'values.yaml': 'mode: a', 'templates/b.yaml': text });
  const cases: readonly (readonly [Files, RegExp])[] = [
    [template('{{ fail "invalid mode" }}'), / info: /],
    [template('{{ fail "Invalid mode. Set it to b" }}'), / info: /],
    [
      template(
        '{{ if not (.Capabilities.APIVersions.Has "a/v1") }}\n{{ fail "A CRD is required" }}{{ end }}',
      ),
      / info: .*can't see the cluster/,
    ],
    [schema('0', { minimum: 1 }), / warning: /],
    [{ 'values.yaml': 'a: {{ template "a" . }}' }, / error: /],
    [{ 'values.yaml': 'a: {{ $labels.instance }} down' }, / error: /],
  ];
  for (const [files, expected] of cases)
    await t.test(JSON.stringify(files), async (inner) => {
      assert.match(await findingsOf(inner, { ...chart, ...files }, 'render-failed'), expected);
    });
});

test('warns of a misspelled key that the schema requires', async (t) => {
  const values = schema('{repositry: a} ← value-misspelled', { required: ['repository'] });
  await check(t, { ...chart, ...values, 'templates/b.yaml': '# {{ .Values.target.repository }}' });
});

test("warns if a chart doesn't support the given version", async (t) => {
  const files = { ...chart, 'Chart.yaml': `${metadata()}kubeVersion: <1.20.0 ← render-failed` };
  const root = await temporaryFolder(t, files);
  await assertFindings(root, files, ['--kubernetes-version=1.33', root]);
});

test('shows a hint on the entry that prevents a build', async (t) => {
  for (const entry of [
    '  - ../tools/extra/a.yaml',
    '  - https://example.com/tools/a.yaml',
    'configMapGenerator: [{name: a, files: [a=../tools/extra/a.yaml]}]',
  ]) {
    const files = {
      'live/kustomization.yaml': `resources:\n  - ../tools\n${entry}`,
      'tools/kustomization.yaml': 'namespace: tools\nresources: [a.yaml]',
      'tools/a.yaml': agent(''),
      'tools/extra/a.yaml': settings,
    };
    assert.match(await findingsOf(t, files, 'render-failed'), /^live.kustomization\.yaml:3 hint: .*$/);
  }
});

test("reports only those findings of a patch that its base doesn't answer", async (t) => {
  const files = (resources: string, mark: string): Files => ({
    'kustomization.yaml': `resources: [${resources}]\npatches: [{path: patch.yaml}]`,
    'set.yaml': agent('env: [{name: GREETING, value: hello}]'),
    'patch.yaml': agent(`args: [$(GREETING)-$(MISSING)]${mark}`),
  });
  assert.match(messagesOf(await check(t, files('set.yaml', ' ← env-reference-undefined'))).join(), /MISSING/);
  await check(t, files('set.yaml, "https://example.com/a.yaml"', ''));
});

const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: agent}
spec: {source: {path: charts/agent}}
`;

test('an Application in a kustomization at the root finds its chart', async (t) => {
  const { releases } = await check(t, {
    'kustomization.yaml': 'resources: [a.yaml]',
    'a.yaml': application,
    'charts/agent/Chart.yaml': metadata(),
    'charts/agent/templates/a.yaml': settings,
  });
  assert.equal(releases, 1);
});

const neighbors: Readonly<Record<string, Files>> = {
  'a resource': {
    'kustomization.yaml': 'resources: [a.yaml]\nhelmCharts: [{name: agent}]',
    'a.yaml': settings,
  },
  'a namespace': {
    'kustomization.yaml': 'namespace: shop\nresources: [a.yaml]\nhelmCharts: [{name: agent}]',
    'a.yaml': settings,
  },
  'a generator': {
    'kustomization.yaml': 'configMapGenerator: [{name: settings}]\nhelmCharts: [{name: agent}]',
  },
  'another release': {
    'kustomization.yaml': 'helmCharts: [{name: agent}, {name: other}]',
    'charts/other/Chart.yaml': metadata(),
    'charts/other/templates/a.yaml': settings,
  },
  'the same build': {
    'app/kustomization.yaml': 'resources: [a.yaml, b.yaml]',
    'app/a.yaml': settings,
    'app/b.yaml': application,
  },
  'the same folder': { 'a.yaml': settings, 'b.yaml': application },
};

for (const [name, files] of Object.entries(neighbors))
  test(`a release finds the objects of ${name}`, async (t) => {
    const template = agent('envFrom: [{configMapRef: {name: settings}}]').replace(
      '{name: agent}',
      '{name: agent, namespace: "{{ .Release.Namespace }}"}',
    );
    const all = {
      ...files,
      'charts/agent/Chart.yaml': metadata(),
      'charts/agent/templates/a.yaml': template,
    };
    assert.equal(await findingsOf(t, all, 'reference-missing'), '');
  });

test('skips test snapshots unless they are named', async (t) => {
  const wrong = (names: readonly string[]): Files =>
    Object.fromEntries(names.map((name) => [name, `${settings}dta: {} ← unknown-field`]));
  const real = wrong([
    'test/a.yaml',
    'overlays/test/baseline/a.yaml',
    'clusters/golden/a.yaml',
    'k8s/test/goldengate/a.yaml',
    'k8s/test/golden-signals.yaml',
    'alerts/replicas-lower-than-expected.yaml',
    'apps/golden/a.yaml',
    'storage/snapshots/a.yaml',
  ]);
  const root = await temporaryFolder(t, {
    ...real,
    ...wrong(['.snapshots/a.yaml', 'test/db/baseline/a.yaml', 'pkg/testdata/a.yaml', 'a.golden.yaml']),
    ...wrong(['test/golden/a.yaml', 'test/a-expected.yaml', 'db/expected.yaml']),
    '.git': '',
    'base/kustomization.yaml': 'resources: [a.yaml]',
    'base/a.yaml': settings,
    'testdata/kustomization.yaml': 'resources: [../base, gone.yaml]',
  });
  const result = await assertFindings(root, real);
  assert.equal(result.skipped.get('test snapshots; name them to check them')?.length, 8);
  await assertFindings(root, wrong(['test/a.yaml']), [join(root, 'test')]);
  await assertFindings(root, wrong(['pkg/testdata/a.yaml', 'a.golden.yaml']), [
    join(root, 'pkg/testdata'),
    join(root, 'a.golden.yaml'),
  ]);
});
