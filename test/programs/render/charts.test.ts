import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readdir, rm, symlink } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { promisify } from 'node:util';
import { readRuleDocs } from '../../../scripts/lib/ruleDocs.ts';
import { renderChart } from '../../../src/render/helm/helm.worker.ts';
import { setExample } from '../../support/examples.ts';
import { chartFiles, helmFolder, inFolder } from '../../support/helm.ts';
import {
  assertFindings,
  changed,
  convertToUtf16,
  messagesOf,
  temporaryFolder,
  writeFiles,
  type Files,
} from './support.ts';

// Lints charts with the real Helm.

const helms = { 3: await helmFolder('3'), 4: await helmFolder('4') };
process.env['PATH'] = helms[4];

const values = (from: string, to: string, files: Files = chartFiles): Files =>
  changed(files, 'values.yaml', from, to);
const template = (from: string, to: string, files: Files = chartFiles): Files =>
  changed(files, 'templates/statefulset.yaml', from, to);
const helper = (from: string, to: string): Files => changed(chartFiles, 'templates/_helpers.tpl', from, to);
const dependency = (name: string, mark = ''): string =>
  `apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n  - name: ${name}${mark}\n    version: 1.0.0\n`;
const limits = values('resources: {}', 'resources:\n  limits: {cpu: 1}\n  requests: {cpu: 1}');
const example = readRuleDocs().get('render-failed');

const mistakes: Readonly<Record<string, Files>> = {
  'no mistake': chartFiles,
  'a value': values('size: 1Mi', 'size: 1GB ← quantity-invalid'),
  'a value that a loop prints': values('env: {}', 'env:\n  URL: http://$(DB_HOST) ← env-reference-undefined'),
  'a key that a loop prints': values('env: {}', 'env:\n  A=B: x ← invalid-format'),
  'a key in a block of values': values('resources: {}', 'resources:\n  limit: {memory: 1Gi} ← unknown-field'),
  'the same value in two places': values(
    '  resources: {}',
    '  resources:\n    limits: {memory: 512MB} ← quantity-invalid\nunused:\n  resources:\n    limits: {memory: 512MB}',
  ),
  'a part of an image that two containers use': values(
    'repository: busybox',
    'repository: bitnami/os-shell ← image-moved',
  ),
  'a field of the template': template(
    'mountPath: /data',
    'mountPath: /data\n              readonly: true ← unknown-field',
  ),
  'a literal that is also a value': template(
    '- name: data\n              mountPath',
    '- name: busybox ← mount-without-volume\n              mountPath',
    template('name: data\n      spec', 'name: data # kubesets-ignore: claim-unmounted\n      spec'),
  ),
  'a field above a block of values': template(
    '          resources:\n',
    '          resource: ← unknown-field\n',
  ),
  'missing quotes': template('{{ .Values.port | quote }}', '{{ .Values.port }} ← value-unquoted'),
  'a line of a helper': helper('tier: data', 'tier: da ta ← invalid-format'),
  'a wrong indentation': template(
    'labels" . | nindent 8 }}',
    'labels" . | nindent 7 }} ← yaml-syntax\n        more: labels',
  ),
  'a wrong indentation after a block': template(
    'labels" . | nindent 8 }}',
    'labels" . | nindent 8 }}\n       more: labels ← yaml-syntax',
  ),
  'values that leave their key': template('nindent 12 }}', 'nindent 10 }} ← misplaced-field', limits),
  'values that leave the fields above them': template(
    '{{- toYaml .Values.resources | nindent 12 }}',
    'claims: []\n            {{- toYaml .Values.resources | nindent 10 }} ← misplaced-field',
    limits,
  ),
  'a helper that leaves its key': template(
    'helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}',
    '{{- include "db.labels" . | nindent 2 }} ← unknown-field',
  ),
  'indent instead of nindent': template('nindent 12 }}', 'indent 12 }} ← yaml-syntax', limits),
  'a helper with indent instead of nindent': template('nindent 6 }}', 'indent 6 }} ← yaml-syntax'),
  'a helper without indent': template(
    '{{- include "db.labels" . | nindent 6 }}',
    '{{ include "db.labels" . }} ← yaml-syntax',
  ),
  'a string with several lines in a field': template(
    '{{ .Values.port | quote }}',
    '{{ .Values.text }} ← yaml-syntax',
    values('env: {}', 'text: |\n  a\n  b'),
  ),
  'a line of a string that tpl prints': template(
    'toYaml .Values.resources',
    'tpl .Values.resources .',
    values('resources: {}', 'resources: |\n  limits:\n    cpu: 1\n    memory: {{ 1 }}GB ← quantity-invalid'),
  ),
  'a value with an anchor': values('replicas: 1', 'count: &count -1 ← number-out-of-range\nreplicas: *count'),
  'the same mistake in two items': template(
    '      containers:',
    '      tolerations: {{- toYaml .Values.tolerations | nindent 8 }}\n      containers:',
    values(
      'env: {}',
      'tolerations:\n  - {key: a, operator: exists} ← value-unknown\n  - {key: b, operator: exists} ← value-unknown',
    ),
  ),
  'a tag that Helm prints with an exponent': changed(
    values('"1.37"', '20240101 ← image-unreadable'),
    'templates/_helpers.tpl',
    '%s:%s',
    '%s:%v',
  ),
  'a unit that the template appends': template(
    '{{ .Values.persistence.size }}',
    '{{ .Values.replicas }}GB ← quantity-invalid',
  ),
  'an appVersion as the tag': {
    ...helper('.Values.image.tag', '.Chart.AppVersion'),
    'Chart.yaml': `${chartFiles['Chart.yaml']}appVersion: 1.0+a ← image-unreadable`,
  },
  'a removed value': template(
    '{{ .Values.replicas }}',
    '1',
    values('port: 5432', 'port: null ← field-required'),
  ),
  'a file for tpl': {
    ...chartFiles,
    'files/a.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: "{{ .Release.Name }}"}',
  },
  'a value of a dependency with an alias, in another folder': {
    'Chart.yaml': `${dependency('db')}    alias: store\n`,
    ...inFolder('charts/db-1', values('size: 1Mi', 'size: 1GB ← quantity-invalid')),
  },
  'maxSurge with a host port': {
    'Chart.yaml': 'apiVersion: v2\nname: ingress\nversion: 1.0.0\n',
    'values.yaml': `hostPort: 80
updateStrategy:
  rollingUpdate:
    maxUnavailable: 0
    maxSurge: 1 ← surge-blocked
`,
    'templates/daemonset.yaml': setExample('DaemonSet', {
      spec: 'updateStrategy: {{- toYaml .Values.updateStrategy | nindent 4 }}',
      container: 'ports:\n- containerPort: 8000\n  hostPort: {{ .Values.hostPort }}',
    }),
  },
  'an ignored value': values('size: 1Mi', 'size: 1GB # kubesets-ignore: quantity-invalid'),
  'Windows line ends': Object.fromEntries(
    Object.entries(chartFiles).map(([name, text]) => [
      name,
      text.replaceAll('\n', '\r\n').replace('size: 1Mi\r', 'size: 1GB ← quantity-invalid'),
    ]),
  ),
  'a value of an unpacked dependency': {
    'Chart.yaml': dependency('db'),
    'values.yaml': 'other:\n  replicas: -1\ndb:\n  replicas: -1 ← number-out-of-range\n',
    ...inFolder('charts/db', values('size: 1Mi', 'size: 1GB ← quantity-invalid')),
  },
};

const failures: Readonly<Record<string, readonly [Files, RegExp]>> = {
  'an unknown function': [
    template('.Values.replicas }}', 'replicas }} ← render-failed'),
    /^function "replicas" not defined\.$/,
  ],
  'a missing value in a helper': [
    helper('.Values.image.tag }}', '.Values.tag.name }} ← render-failed'),
    /^<\.Values\.tag\.name>: nil pointer/,
  ],
  'an error in a value that tpl prints': [
    template(
      '.Values.replicas }}',
      'tpl .Values.replicas . }}',
      values('replicas: 1', `replicas: '{{ index .Values.no "a" }}' ← render-failed`),
    ),
    /index of untyped nil/,
  ],
  'invalid values': [
    values('port: 5432', 'port: 5432\n  name: a ← render-failed'),
    /mapping values are not allowed/,
  ],
  'values that break their schema': [
    {
      ...values('size: 1Mi', 'size: 1 ← render-failed'),
      'values.schema.json': '{"properties": {"persistence": {"properties": {"size": {"type": "string"}}}}}',
    },
    /^Doesn't match values\.schema\.json: .*string/,
  ],
  'an invalid version': [
    changed(chartFiles, 'Chart.yaml', '1.0.0', 'one ← render-failed'),
    /"one" is invalid/,
  ],
  'the documented example': [
    {
      ...chartFiles,
      'templates/a.yaml': example?.incorrect.replace(/\n$/, ' ← render-failed') ?? '',
    },
    /nil pointer/,
  ],
};

suite('reports the line that causes a finding', { concurrency: 2 }, () => {
  for (const [name, files] of Object.entries(mistakes))
    test(name, async (t) => void (await assertFindings(await temporaryFolder(t, files), files)));
});

for (const [version, folder] of Object.entries(helms)) {
  test(`reports the errors of Helm ${version} at their line`, async (t) => {
    process.env['PATH'] = folder;
    t.after(() => (process.env['PATH'] = helms[4]));
    for (const [name, [files, message]] of Object.entries(failures)) {
      const result = await assertFindings(await temporaryFolder(t, files), files);
      assert.match(messagesOf(result).join(), message, name);
      assert.deepEqual([result.checked, [...result.skipped.keys()]], [0, ["Helm can't render the chart"]]);
    }
  });
}

test('prefers the last values file, whatever its name', async (t) => {
  const files = {
    ...inFolder('db', values('size: 1Mi', 'size: 1GB')),
    'a.yaml': 'replicas: -1 ← number-out-of-range\npersistence: {size: 1GB}',
    'b, "c".yaml': 'persistence:\n  size: 1GB ← quantity-invalid',
  };
  const root = await temporaryFolder(t, files);
  const flags = ['a.yaml', 'b, "c".yaml'].flatMap((name) => ['--values', join(root, name)]);
  await assertFindings(root, files, [join(root, 'db'), ...flags]);
});

test('reports the findings in an archive on the values, or else on the dependency', async (t) => {
  const files = {
    'Chart.yaml': dependency('db', ' ← quantity-invalid'),
    'values.yaml': 'other: {replicas: -1}\ndb:\n  replicas: -1 ← number-out-of-range\n',
  };
  const root = await temporaryFolder(t, {
    ...files,
    ...inFolder('source', values('size: 1Mi', 'size: 1GB')),
  });
  await promisify(execFile)('helm', ['package', 'source', '--destination=charts'], { cwd: root });
  await rm(join(root, 'source'), { recursive: true });
  await assertFindings(root, files);
});

test('checks the chart of a template or of values.yaml', async (t) => {
  const files = values('size: 1Mi', 'size: 1GB ← quantity-invalid');
  const root = await temporaryFolder(t, files);
  for (const name of ['templates/service.yaml', 'values.yaml'])
    await assertFindings(root, files, [join(root, name)]);
  await assert.rejects(assertFindings(root, files, [root, '--values=/dev/null']), /requires a regular file/);
});

test('counts the files that it skips', async (t) => {
  const files = {
    ...inFolder('db', { ...chartFiles, 'templates/off.yaml': '{{ if false }}kind: Pod{{ end }}' }),
    'library/Chart.yaml': 'apiVersion: v2\nname: library\nversion: 1.0.0\ntype: library',
  };
  const root = await temporaryFolder(t, files);
  const { checked, skipped } = await assertFindings(root, files);
  assert.equal(checked, 4);
  assert.deepEqual(Object.fromEntries(skipped), {
    'the template has no output with these values': [join(root, 'db/templates/off.yaml')],
    'library chart': [join(root, 'library/Chart.yaml')],
  });
});

test('says how to get Helm', async (t) => {
  const files = inFolder('db', chartFiles);
  const root = await temporaryFolder(t, files);
  process.env['PATH'] = '';
  t.after(() => (process.env['PATH'] = helms[4]));
  const { checked, skipped } = await assertFindings(root, files);
  assert.equal(checked, 0);
  assert.match([...skipped.keys()].join(), /^Helm isn't installed\..*helm\.sh[^,]*$/);
  await assert.rejects(assertFindings(root, files, [join(root, 'db')]), { code: 'not-found' });
});

test('uses current API versions in charts that ask for a kind', async (t) => {
  const files = {
    'Chart.yaml': chartFiles['Chart.yaml'],
    'templates/budget.yaml': `apiVersion: policy/{{ .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" | ternary "v1" "v1beta1" }}
kind: PodDisruptionBudget
metadata: {name: a}
spec: {maxUnavailable: 1, selector: {}}`,
  };
  await assertFindings(await temporaryFolder(t, files), files);
});

const render = (folder: string, env: NodeJS.ProcessEnv = {}, timeout?: number) =>
  renderChart(
    { folder, workspace: [], values: [], version: '1.34' },
    { env: { ...process.env, ...env }, findDependency: () => assert.fail(), ...(timeout && { timeout }) },
  );

test('renders a chart without plugins, downloads or a cluster', async (t) => {
  const requests: unknown[] = [];
  const server = createServer(({ url }, response) => (requests.push(url), response.end('{}'))).listen(
    0,
    '127.0.0.1',
  );
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const root = await temporaryFolder(t, {
    'db/Chart.yaml': chartFiles['Chart.yaml'],
    'db/values.schema.json': `{"$ref": "${origin}/schema.json"}`,
    'db/templates/a.yaml': `kind: ConfigMap\ndata: {a: "{{ lookup "v1" "Secret" "a" "b" }}{{ getHostByName "localhost" }}"}`,
    config: `current-context: a\ncontexts: [{name: a, context: {cluster: a}}]\nclusters: [{name: a, cluster: {server: "${origin}"}}]`,
  });
  await writeFiles(root, {
    'plugins/a/plugin.yaml': `name: template\nversion: 1.0.0\ncommand: /usr/bin/touch ${join(root, 'marker')}`,
  });
  const { text } = await render(join(root, 'db'), {
    KUBECONFIG: join(root, 'config'),
    HELM_PLUGINS: join(root, 'plugins'),
  });
  assert.match(text, /a: "map\[\]"/);
  const schema = `{"$ref": "${origin}/hidden.json"}`;
  await writeFiles(root, {
    ...inFolder('linked', { ...chartFiles, 'a.json': schema }),
    'nested/Chart.yaml': dependency('db'),
    ...inFolder('nested/charts/node_modules', { ...chartFiles, 'values.schema.json': schema }),
  });
  await symlink('a.json', join(root, 'linked/values.schema.json'));
  for (const name of ['linked', 'nested']) assert.equal((await render(join(root, name))).error, undefined);
  assert.deepEqual([requests, existsSync(join(root, 'marker'))], [[], false]);
});

test('stops Helm after the time limit, and leaves no files', async (t) => {
  const root = await temporaryFolder(t, {
    'db/Chart.yaml': chartFiles['Chart.yaml'],
    'db/templates/a.yaml':
      '{{ $all := until 10000 }}{{ range $all }}{{ range $all }}{{ range $all }}{{ end }}{{ end }}{{ end }}',
    'tmp/keep': '',
  });
  const { TMPDIR = '' } = process.env;
  process.env['TMPDIR'] = join(root, 'tmp');
  t.after(() => (process.env['TMPDIR'] = TMPDIR));
  assert.equal(
    (await render(join(root, 'db'), {}, 500)).error,
    'Stopped helm after 0.5 seconds. Run it in a terminal to find the cause.',
  );
  assert.deepEqual(await readdir(join(root, 'tmp')), ['keep']);
});

// Helm 4 rejects such a file.
test('reports the line that causes a finding in UTF-16 values', async (t) => {
  process.env['PATH'] = helms[3];
  t.after(() => (process.env['PATH'] = helms[4]));
  const files = values('size: 1Mi', 'size: 1GB ← quantity-invalid');
  const root = await temporaryFolder(t, files);
  await convertToUtf16(join(root, 'values.yaml'));
  await assertFindings(root, files);
});

test('reports links that loop in a chart', async (t) => {
  const root = await temporaryFolder(t, chartFiles);
  for (const name of ['a', 'b']) await symlink('.', join(root, name));
  assert.match((await render(root)).error ?? '', /too many (?:levels of symbolic )?links/);
});
