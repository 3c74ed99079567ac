import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { asNode } from '../../support/asNode.ts';
import { builtFile } from '../../support/built.ts';
import { chartFiles, inFolder } from '../../support/helm.ts';
import { type Files, temporaryFolder, useRealPrograms } from './support.ts';

await useRealPrograms();

const schema = {
  properties: {
    auth: {
      properties: {
        code: { pattern: '^[a-f]+$' },
        mail: { format: 'email' },
        url: { format: 'uri' },
        pin: { maximum: 9 },
        list: { items: { type: 'integer' } },
      },
    },
  },
};

const chart = inFolder('chart', {
  ...chartFiles,
  'values.yaml': `${chartFiles['values.yaml']}auth:\n  password: ""\n  banned: ""\n`,
  'values.schema.json': JSON.stringify({ $schema: 'http://json-schema.org/draft-07/schema#', ...schema }),
  'templates/secret.yaml': `apiVersion: v1
kind: Secret
metadata: {name: db}
stringData:
  password: {{ .Values.auth.password | quote }}
{{- if .Values.auth.banned }}{{ fail (printf "can't use %q" .Values.auth.banned) }}{{ end }}
`,
});

const release = (spec: string): string => `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: own}
spec: {url: "https://example.com/own.git"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: db}
spec:
  chart:
    spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: own}}
${spec}
`;

const application = (helm: string): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: db}
spec:
  source:
    repoURL: https://example.com/own.git
    path: chart
    helm:
${helm}
`;

const inValues = (text: string): Files => ({ 'given.yaml': `${text}\n` });
const inApps = (text: string): Files => ({ 'apps/db.yaml': text });

/** Each has the files, and a part of the text format. No format may have "planted" or 7654321. */
const cases: Record<string, readonly [Files, string]> = {
  'a misspelled key': [inValues('auth:\n  pasword: Planted-1'), '2 |   pasword: ***\n    |   ^^^^^^^\n'],
  'a comment': [inValues('auth:\n  pasword: "" # planted'), '|   pasword: "" ***\n'],
  'a flow map': [
    inValues('auth: {user: planted, pasword: "plan, ted: planted]", more: [planted, 7654321]}'),
    '| auth: {user: ***, pasword: ***, more: [***]}\n',
  ],
  'a comma in a flow map': [inValues('auth: {pasword: a,planted}'), '| auth: {pasword: ***}\n'],
  'a value with several lines': [inValues('auth:\n  pasword: "planted\n    planted"'), '|   pasword: ***\n'],
  'a neighbor of an invalid value': [
    inValues('persistence: {size: 1GB, pin: planted}'),
    '| persistence: {size: ***, pin: ***}\n    |                     ^^^\n',
  ],
  "the chart's own values": [
    { 'chart/values.yaml': `${chartFiles['values.yaml']}auth: {code: planted}\n`, ...inValues('{}') },
    '| auth: {code: ***}\n',
  ],
  'a pattern of the schema': [inValues('auth:\n  code: planted'), "does not match pattern '^[a-f]+$'"],
  'a block that the schema rejects': [inValues("auth:\n  code: |\n    it's\n    planted"), '|   code: '],
  'formats of the schema': [inValues('auth:\n  mail: planted\n  url: "planted %zz:"'), 'not valid email'],
  'a limit of the schema': [inValues('auth:\n  pin: 7654321'), 'maximum: want 9'],
  'an item that the schema rejects': [inValues('auth:\n  list:\n    - planted'), '|     - ***\n'],
  'a template that quotes a word': [inValues('auth:\n  banned: planted'), `use "***"`],
  'a syntax error': [inValues('auth:\n  code: planted: planted'), '|   code: ***\n'],
  'an unknown alias': [inValues('auth:\n  code: *planted'), 'unknown anchor'],
  'a map as a key': [inValues('code: {{planted}}'), '| code: '],
  'a wrong tag': [inValues('code: !!int planted'), '| code: ***\n'],
  'a HelmRelease': [
    inApps(release('  values:\n    auth: {pasword: planted}')),
    '|     auth: {pasword: ***}\n',
  ],
  'a HelmRelease in a kustomization': [
    {
      ...inApps(release('  values:\n    auth:\n      pasword: planted')),
      'apps/kustomization.yaml': 'resources: [db.yaml]\n',
    },
    '|       pasword: ***\n',
  ],
  'a HelmRelease with a syntax error': [
    inApps(release('  values:\n    code: planted: planted')),
    'code: ***\n',
  ],
  'a ConfigMap of a HelmRelease': [
    inApps(`${release('  valuesFrom: [{kind: ConfigMap, name: db}]')}---
apiVersion: v1
kind: ConfigMap
metadata: {name: db}
data:
  values.yaml: |
    auth:
      pasword: planted
`),
    '|       pasword: ***\n',
  ],
  'a generated ConfigMap of a HelmRelease': [
    {
      ...inApps(release('  valuesFrom: [{kind: ConfigMap, name: db}]')),
      'apps/prod.yaml': 'auth:\n  pasword: planted\n',
      'apps/kustomization.yaml': `resources: [db.yaml]
generatorOptions: {disableNameSuffixHash: true}
configMapGenerator: [{name: db, files: [values.yaml=prod.yaml]}]
`,
    },
    '|   pasword: ***\n',
  ],
  'a patch of a HelmRelease': [
    {
      ...inApps(release('  values: {}')),
      'apps/kustomization.yaml': `resources: [db.yaml]
patches:
  - target: {kind: HelmRelease}
    patch: |
      - {op: add, path: /spec/values/auth, value: {pasword: planted}}
`,
    },
    'ignores "pasword"',
  ],
  'a string in an Application': [
    inApps(application('      values: |\n        auth:\n          pasword: planted')),
    '|           pasword: ***\n',
  ],
  'parameters of an Application': [
    inApps(application('      parameters: [{name: auth.code, value: planted}, {name: replicas, value: x}]')),
    'does not match pattern',
  ],
  'a parameter beside an invalid one': [
    inApps(
      application('      parameters: [{name: a, value: planted}, {name: persistence.size, value: 1GB}]'),
    ),
    'value: ***}]\n',
  ],
  'a parameter that Helm splits': [
    inApps(application('      parameters: [{name: a, value: "{a},planted,{b}"}]')),
    '[render-failed]',
  ],
};

for (const [name, [files, expected]] of Object.entries(cases))
  test(`no format of the command line has a chart's value: ${name}`, async (t) => {
    const cwd = await temporaryFolder(t, { '.git/HEAD': '', ...chart, ...files });
    const paths = 'given.yaml' in files ? ['chart', '--values=given.yaml'] : ['apps'];
    const lint = (format: string): Promise<string> =>
      new Promise((resolve) => {
        const args = [builtFile('cli.js'), 'lint', ...paths, '--severity=warning', `--format=${format}`];
        const options = { cwd, env: { ...process.env, ...asNode } };
        execFile(process.execPath, args, options, (_, out, err) => resolve(out + err));
      });
    // SARIF has the same messages and paths as JSON, and no excerpts.
    const [text, json] = await Promise.all([lint('text'), lint('json')]);
    assert.doesNotMatch(text + json, /planted|7.?654.?321/i);
    assert.ok(text.includes(expected), text);
  });
