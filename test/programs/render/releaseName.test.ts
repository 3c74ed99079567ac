import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { dump } from 'js-yaml';
import { workload } from '../../../dev/cluster/workload.ts';
import { builtCliParts } from '../../support/built.ts';
import { assertFindings, reportOf, temporaryFolder, useRealPrograms } from './support.ts';

// Lints names that depend on the name of the release, with the real Helm.

await useRealPrograms();

/** The helper from `helm create`, which doesn't repeat the chart's name. */
const FULL_NAME =
  '{{ if contains .Chart.Name .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}';
const PREFIXED = '{{ .Release.Name }}-{{ .Chart.Name }}';
const TRUNCATED = '{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 63 }}';

/** The length of the chart's name, the Service's name before its last 16 characters, and the severity. */
const cases: Readonly<Record<string, readonly [number, string, string]>> = {
  'a short release name fits': [45, PREFIXED, 'warning'],
  "only the chart's name fits": [47, FULL_NAME, 'warning'],
  "even the chart's name is too long": [48, FULL_NAME, 'error'],
  'even one letter is too long': [46, PREFIXED, 'error'],
  'truncation hides how long the name is': [60, TRUNCATED, 'error'],
  "the release's name plays no part": [48, '{{ .Chart.Name }}', 'error'],
};

const chart = (nameLength: number, start: string) => ({
  'chart/Chart.yaml': `apiVersion: v2\nname: ${'c'.repeat(nameLength)}\nversion: 1.0.0\n`,
  'chart/templates/service.yaml': `apiVersion: v1
kind: Service
metadata:
  name: ${start}-webhook-service ← name-invalid
spec:
  ports: [{port: 443}]
`,
});

async function severitiesOf(t: TestContext, name: string, portName: string): Promise<readonly string[]> {
  const podSpec = {
    containers: [{ name: 'main', image: 'app:1', ports: [{ name: portName, containerPort: 80 }] }],
  };
  const root = await temporaryFolder(t, {
    'Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\n',
    'templates/set.yaml': dump(workload('StatefulSet', name, { podSpec })),
  });
  const { lintPaths, parseOptions } = await builtCliParts();
  const { results } = await lintPaths(parseOptions([root]));
  const findings = results.flatMap((result) => result.findings);
  return findings
    .filter(({ message }) => message.startsWith('Invalid StatefulSet name') || message.includes('-http'))
    .map(({ severity }) => severity);
}

test("a StatefulSet's name stays an error if it is always too long for its pods", async (t) => {
  assert.deepEqual(await severitiesOf(t, `{{ .Release.Name }}-${'s'.repeat(55)}`, 'web'), ['error']);
});

test('an error stays if another release name only moves its object', async (t) => {
  const optional = `{{ if gt (len .Release.Name) 8 }}
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
{{ end }}`;
  const files = { ...chart(60, PREFIXED), 'chart/templates/optional.yaml': optional };
  assert.match(reportOf(await assertFindings(await temporaryFolder(t, files), files)), /^error: /);
});

test("a port's name that is too long only with the placeholder is a warning", async (t) => {
  assert.deepEqual(await severitiesOf(t, 'db', '{{ .Release.Name }}-http'), ['warning']);
});

for (const [title, [nameLength, start, severity]] of Object.entries(cases)) {
  test(`a name that is too long with the placeholder has the severity ${severity} if ${title}`, async (t) => {
    const files = chart(nameLength, start);
    const root = await temporaryFolder(t, files);
    const report = reportOf(await assertFindings(root, files));
    assert.ok(report.startsWith(`${severity}: Invalid Service name`), report);
    assert.equal(report.endsWith('another release name fits.'), severity === 'warning');
  });
}

test("two names that are equal only for a release with the chart's name are an error", async (t) => {
  const files = {
    'chart/Chart.yaml': 'apiVersion: v2\nname: ledger\nversion: 1.0.0\n',
    'chart/templates/set.yaml': `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: ledger}
spec:
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      containers:
        - name: main
          image: ledger:1
          volumeMounts:
            - name: ${FULL_NAME}-data
              mountPath: /data
      volumes:
        - name: {{ .Chart.Name }}-data
          emptyDir: {}
`,
  };
  const { lintPaths, parseOptions } = await builtCliParts();
  const { results } = await lintPaths(parseOptions([await temporaryFolder(t, files)]));
  const errors = results.flatMap(({ findings }) => findings).filter(({ severity }) => severity === 'error');
  assert.equal(errors.length, 1);
  assert.match(errors[0]?.message ?? '', /release-name-ledger-data/);
});

test('two names that only the placeholder cuts to the same text are a warning', async (t) => {
  const port = (suffix: string, port: number) =>
    `{name: {{ printf "%s-${suffix}" .Release.Name | trunc 15 }}, port: ${port}}`;
  const root = await temporaryFolder(t, {
    'Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\n',
    'templates/service.yaml': `apiVersion: v1
kind: Service
metadata: {name: app}
spec:
  ports: [${port('http', 80)}, ${port('https', 443)}]
`,
  });
  const { lintPaths, parseOptions } = await builtCliParts();
  const { results } = await lintPaths(parseOptions([root]));
  assert.deepEqual(
    results.flatMap(({ findings }) => findings).map(({ code, severity }) => `${severity} ${code}`),
    ['warning duplicate-item'],
  );
});

test("two names that differ only for a release with the chart's name are an error", async (t) => {
  const root = await temporaryFolder(t, {
    'Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\n',
    'templates/service.yaml': `apiVersion: v1
kind: Service
metadata: {name: app}
spec:
  ports: [{name: ${FULL_NAME}, port: 80}, {name: ${PREFIXED}, port: 443}]
`,
  });
  const { lintPaths, parseOptions } = await builtCliParts();
  const { results } = await lintPaths(parseOptions([root]));
  assert.deepEqual(
    results.flatMap(({ findings }) => findings).map(({ code, severity }) => `${severity} ${code}`),
    ['error duplicate-item'],
  );
});
