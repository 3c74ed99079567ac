import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { readRuleDocs } from '../../../scripts/lib/ruleDocs.ts';
import { systemClock } from '../../../src/base/timers.ts';
import type { RenderInput } from '../../../src/features/editor/render/rendering.ui.ts';
import { lookups } from '../../../src/state/protocol.ts';
import { CancellationTokenSource, Uri } from '../../support/fakeVscode.ts';
import { chartFiles, helm, helmFolder } from '../../support/helm.ts';
import { RecordingProxy } from '../../support/recordingProxy.ts';
import { TestWorker } from '../../support/worker.ts';
import { Scenario } from '../operations/scenarioSupport.ts';
import { targetOf } from '../support.ts';
import { changed, temporaryFolder, writeFiles, type Files } from '../../programs/render/support.ts';

const { Rendering } = await import('../../../src/features/editor/render/rendering.ui.ts');

// Checks that the findings about the next upgrade agree with the real Helm.

const PATH = await helmFolder();
const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'upgrade');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] }, { PATH });
await worker.client.show('sets', true);
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

/** Without pods, the tests need no node. */
const original = changed(chartFiles, 'values.yaml', 'replicas: 1', 'replicas: 0');
const example = readRuleDocs().get('upgrade-fails');
const uriOf = (path: string) => new Uri(path) as RenderInput['uri'];
let releases = 0;

async function install(t: TestContext, files: Files, ...flags: readonly string[]) {
  const root = await temporaryFolder(t);
  const [folder, name] = [join(root, 'db'), `shop${++releases}`];
  const upgrade = (...more: readonly string[]) =>
    helm(cluster.kubeconfig, root, ['upgrade', name, folder, `--namespace=${namespace}`, ...flags, ...more]);
  await writeFiles(folder, files);
  await upgrade('--install');
  /** Opens the chart, and waits until it is compared with its release. */
  const open = async ({ client } = worker, values = ['values.yaml']) => {
    const errors: unknown[] = [];
    const rendering = new Rendering(
      {
        type: 'chart',
        uri: uriOf(folder),
        values: values.map((file) => uriOf(join(folder, file))),
        release: { name, namespace },
      },
      {
        worker: client,
        cluster: { live: { context: '', server: '', namespace } },
        clock: systemClock,
        facts: { current: undefined },
        linter: { options: () => ({}) },
        changed: () => undefined,
        failed: (error) => errors.push(error),
      },
    );
    rendering.update();
    await eventually(
      'the release',
      async () => {
        rendering.poll();
        await rendering.settled();
        return errors.length > 0 || rendering.release?.name === name;
      },
      120_000,
    );
    assert.deepEqual(errors, []);
    return rendering;
  };
  /** Returns the findings that appear without a command. */
  const compare = async (...args: Parameters<typeof open>) => findingsOf(await open(...args));
  /** Returns the findings after Check Upgrade with Cluster. */
  const check = async (...args: Parameters<typeof open>) => {
    const rendering = await open(...args);
    await rendering.checkUpgrade(new CancellationTokenSource().token);
    return findingsOf(rendering);
  };
  return { name, folder, upgrade, open, compare, check };
}

/** Returns the findings about the upgrade as `line text → message`. */
function findingsOf(rendering: InstanceType<typeof Rendering>): readonly string[] {
  return rendering.report.findings
    .filter(
      ({ code, severity }) =>
        code === 'upgrade-fails' && severity === (rendering.input.values.length > 0 ? 'error' : 'warning'),
    )
    .map(({ uri, range, message, remedy: { growth } = {} }) => {
      const line = readFileSync(new URL(uri), 'utf8').split('\n')[range.start.line]?.trim();
      return `${line} → ${message}${growth ? ` (${growth.template} ${growth.size})` : ''}`;
    });
}

const set = (from: string, to: string, files = original): Files =>
  changed(files, 'templates/statefulset.yaml', from, to);
const parallel = set('  replicas:', '  podManagementPolicy: Parallel\n  replicas:');

const refused: Readonly<Record<string, readonly [before: Files, after: Files, finding: RegExp]>> = {
  'a larger volume': [
    original,
    changed(original, 'values.yaml', '1Mi', '2Mi'),
    /^size: 2Mi → .*StatefulSet shop\d+-db has storage "1Mi".*Run More Actions > Grow Volumes first\. \(data 2Mi\)$/,
  ],
  'a smaller volume': [
    original,
    changed(original, 'values.yaml', '1Mi', '1Ki'),
    /^size: 1Ki → .*can't shrink\.$/,
  ],
  'another selector': [
    original,
    changed(original, 'templates/_helpers.tpl', 'tier: data', 'tier: storage'),
    /^tier: storage → .*has tier "data".*re-create the StatefulSet\.$/,
  ],
  'an added field': [
    original,
    parallel,
    /^podManagementPolicy: Parallel → .*"OrderedReady".*Delete Without Pods/,
  ],
  'a removed field': [parallel, original, /^spec: → .*podManagementPolicy "Parallel"/],
  'the documented example': [
    { ...original, 'templates/a.yaml': example?.before ?? '' },
    { ...original, 'templates/a.yaml': example?.incorrect ?? '' },
    /^clusterIP: None → The upgrade will fail: Service shop\d+ has clusterIP "[\d.]+"/,
  ],
};

for (const [title, [before, next, finding]] of Object.entries(refused)) {
  for (const flags of title.includes('removed') ? [[], ['--server-side=false']] : [[]]) {
    test(`reports ${title}, which Helm can't upgrade ${flags.join()}`, async (t) => {
      const { folder, upgrade, compare, check } = await install(t, before, ...flags);
      await writeFiles(folder, next);
      const findings = await compare();
      assert.deepEqual(await check(), findings);
      assert.equal(findings.length, 1, findings.join('\n'));
      assert.match(findings.join(), finding);
      await assert.rejects(upgrade(), /UPGRADE FAILED/);
    });
  }
}

test('reports nothing about a change that Helm can upgrade, and changes nothing', async (t) => {
  const { name, folder, upgrade, compare, check } = await install(t, original);
  await writeFiles(
    folder,
    changed(changed(original, 'values.yaml', '1Mi', '1024Ki'), 'values.yaml', '1.37', '1.38'),
  );
  await writeFiles(folder, { 'templates/new.yaml': example?.correct ?? '' });
  assert.deepEqual([await compare(), await check()], [[], []]);
  const state = await cluster.must(['-n', namespace, 'get', 'statefulsets,services', '-o', 'yaml']);
  assert.doesNotMatch(state, new RegExp(`1\\.38|${name}-headless`));
  await upgrade();
});

for (const isServerSide of [true, false]) {
  test(`reports a field that kubectl owns only with server-side apply (${isServerSide})`, async (t) => {
    const { name, upgrade, check } = await install(t, original, `--server-side=${isServerSide}`);
    await cluster.must(['-n', namespace, 'set', 'image', `statefulset/${name}-db`, 'main=busybox:1.36']);
    assert.match(
      (await check()).join(),
      isServerSide ? /conflict with "kubectl-set".*--force-conflicts/ : /^$/,
    );
    await (isServerSide ? assert.rejects(upgrade(), /conflict/) : upgrade());
  });
}

test('reports an object of another release', async (t) => {
  const shared = { 'templates/shared.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shared\n' };
  const owner = await install(t, { ...original, ...shared });
  const { folder, upgrade, compare } = await install(t, original);
  await writeFiles(folder, shared);
  assert.match((await compare()).join(), new RegExp(`^name: shared → .*belongs to release ${owner.name} `));
  await assert.rejects(upgrade(), /cannot be imported/);
});

test('reports only immutable fields to a user who may only read', async (t) => {
  const { folder, check } = await install(t, original);
  const resources = '--resource=pods,statefulsets,daemonsets';
  await cluster.must(['-n', namespace, 'create', 'role', 'reader', '--verb=get,list,watch', resources]);
  await cluster.must([
    '-n',
    namespace,
    'create',
    'rolebinding',
    'reader',
    '--role=reader',
    `--user=${namespace}`,
  ]);
  await eventually('the permission', () =>
    cluster
      .must(['-n', namespace, 'auth', 'can-i', '--list', `--as=${namespace}`])
      .then((list) => list.includes('daemonsets')),
  );
  const kubeconfig = [await cluster.user(namespace, [], namespace)];
  const reader = new TestWorker({ kubeconfig, namespaces: [namespace] }, { PATH });
  t.after(() => reader.dispose());
  await reader.client.show('sets', true);
  assert.deepEqual(await check(reader), []);
  await writeFiles(folder, parallel);
  assert.match((await check(reader)).join('\n'), /^podManagementPolicy: Parallel → [^\n]*$/);
  assert.match((await check(reader, [])).join(), /^podManagementPolicy.*run Select Values Files\.$/);
});

test('reports nothing about dropped fields that Helm removes without server-side apply', async (t) => {
  const named = changed(original, 'templates/service.yaml', '- port:', '- name: db\n      port:');
  const { folder, upgrade, check } = await install(t, named, '--server-side=false');
  const fromField = 'valueFrom: {fieldRef: {fieldPath: metadata.name}}';
  await writeFiles(
    folder,
    set('value: {{ .Values.port | quote }}', fromField, changed(named, 'values.yaml', '5432', '6543')),
  );
  assert.deepEqual(await check(), []);
  await upgrade();
});

const job = (name: string): string => `apiVersion: batch/v1
kind: Job
metadata:
  name: ${name}
spec:
  parallelism: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: {{ include "db.image" . | quote }}}]
`;

test("reports a changed Job, but no objects that helm template can't predict", async (t) => {
  const files = {
    ...original,
    'templates/_job.tpl': '{{ define "job" }}{{ .Release.Name }}-{{ .Release.Revision }}{{ end }}',
    'templates/new.yaml': job('{{ include "job" . }}'),
    'templates/id.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\nimmutable: true
data:\n  id: {{ lookup "v1" "ConfigMap" .Release.Namespace .Release.Name | dig "data" "id" (randAlpha 9) }}\n`,
  };
  const { folder, upgrade, compare, check } = await install(t, files);
  await writeFiles(folder, changed(files, 'values.yaml', '1.37', '1.38'));
  assert.deepEqual(await check(), []);
  await writeFiles(folder, { 'templates/same.yaml': job('{{ .Release.Name }}-setup') });
  await upgrade();
  await writeFiles(folder, files);
  assert.match((await compare()).join('\n'), /^[^\n]*Job shop\d+-setup has image "busybox:1\.38"[^\n]*$/);
  await writeFiles(folder, {
    ...changed(files, 'values.yaml', '1.37', '1.38'),
    'templates/same.yaml': job('{{ .Release.Name }}-setup').replace('name: main,', 'name: main, args: [a],'),
  });
  assert.deepEqual(await compare(), []);
  assert.match(
    (await check()).join('\n'),
    /^template: → [^\n]*Job shop\d+-setup will fail: spec\.template: field is immutable\.$/,
  );
  await assert.rejects(upgrade(), /immutable/);
});

const PRIVATE = 'correct-horse';

/** Starts a worker whose requests are recorded. */
async function recorded(t: TestContext, settings: object = {}) {
  const proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  const kubeconfig = [await proxy.start(namespace)];
  const own = new TestWorker({ kubeconfig, namespaces: [namespace], ...settings }, { PATH });
  t.after(() => {
    own.dispose();
    return proxy[Symbol.asyncDispose]();
  });
  await own.client.show('sets', true);
  return { own, requests: proxy.requests };
}

test('opening or saving a chart sends none of its content, and the command sends no Secrets', async (t) => {
  const { folder, compare, check } = await install(t, original);
  const object = (apiVersion: string, kind: string, metadata: string, rest = ''): string =>
    `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\n${rest}\n---\n`;
  await writeFiles(folder, {
    ...set('echo start', `echo ${PRIVATE}`, parallel),
    'templates/more.yaml': [
      object('v1', 'ConfigMap', 'name: a', `data: {a: ${PRIVATE}}`),
      object('v1', 'ConfigMap', `name: ${PRIVATE}`),
      object('v1', 'ConfigMap', `name: a, namespace: ${PRIVATE}`),
      object(`${PRIVATE}.example/v1`, 'Thing', 'name: a'),
      object('v1', 'Secret', 'name: a', 'stringData: {a: battery-staple}'),
    ].join(''),
  });
  // Like Diff Manifest with Cluster, the command also works in these contexts.
  const { own, requests } = await recorded(t, { readOnlyContexts: ['*'], protectedContexts: ['*'] });
  const writes = () => requests.filter((one) => !/^GET |^POST \S+\/selfsubject\w*reviews/.test(one));
  assert.match((await compare(own)).join(), /^podManagementPolicy: Parallel → /);
  assert.deepEqual([requests.filter((one) => one.includes(PRIVATE)), writes()], [[], []]);

  await check(own);
  assert.ok(writes().some((one) => one.includes(`echo ${PRIVATE}`)));
  for (const one of writes()) assert.match(one, /^PATCH \S+dryRun=All/);
  assert.doesNotMatch(requests.join(), /battery-staple|\/secrets/);
});

test('lookups for an open file send only names that the cluster has listed', async (t) => {
  await cluster.create(namespace, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'known' },
    data: { a: '' },
  });
  const { own, requests } = await recorded(t);
  const keys = (where: string, name: string) =>
    own.client.request(lookups.keys, { kind: 'ConfigMap', namespace: where, name });
  const services = (where: string) =>
    own.client.request(lookups.names, { apiVersion: 'v1', kind: 'Service', namespace: where });
  assert.partialDeepStrictEqual(
    await eventually('the connection', async () => (await keys(namespace, 'known')) ?? undefined),
    {
      exists: true,
      keys: ['a'],
    },
  );
  assert.deepEqual(await keys(namespace, PRIVATE), { exists: false });
  const answers = [await keys(PRIVATE, 'known'), await services(PRIVATE)];
  // In a long run, the cluster has more namespaces than a lookup lists, so the answer is unknown.
  if (answers.includes(null)) assert.ok((await cluster.list('namespaces')).length > 1000);
  else assert.deepEqual(answers, [{ exists: false }, { items: [], complete: true }]);
  assert.ok((await services('default'))?.items.includes('kubernetes'));
  assert.deepEqual(
    requests.filter((one) => one.includes(PRIVATE)),
    [],
  );
});

/** Returns the findings about data after Check Upgrade with Cluster, for a release with a volume. */
async function dataFindings(t: TestContext, before: string, next: string): Promise<readonly string[]> {
  const files = (text: string): Files => ({
    'Chart.yaml': original['Chart.yaml'] ?? '',
    'values.yaml': '{}\n',
    'templates/set.yaml': text.replace('metadata:\n', '$&  labels: { chart: db-1.0.0 }\n'),
  });
  const { name, folder, open } = await install(t, files(before));
  await here.ready(`${name}-cache`);
  await writeFiles(folder, files(next));
  const rendering = await open();
  await rendering.checkUpgrade(new CancellationTokenSource().token);
  const findings = rendering.report.findings.filter(({ code }) => code === 'upgrade-data');
  return findings.map(({ message }) => message.replaceAll(name, 'shop'));
}

const { correct: cache = '', incorrect: renamed = '' } = readRuleDocs().get('upgrade-data') ?? {};
const redis = (tag: string): string => cache.replace('registry.example/cache:1.0', `redis:${tag}`);

test('warns of a renamed StatefulSet, whose release it still finds', async (t) => {
  assert.deepEqual(await dataFindings(t, cache, renamed), [
    'The upgrade deletes StatefulSet shop-cache, whose data is in data-shop-cache-0. shop-orders starts without that data.',
  ]);
});

test('warns of a downgrade, but not of a patch', async (t) => {
  assert.match((await dataFindings(t, redis('8.2.1'), redis('7.4.1'))).join(), / This downgrades shop-cache/);
  assert.deepEqual(await dataFindings(t, redis('8.2.1'), redis('8.2.2')), []);
});
