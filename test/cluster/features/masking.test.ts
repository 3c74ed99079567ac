import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { untilRolesApply } from '../../../dev/cluster/roles.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { pageRequests } from '../../../src/features/page/protocol.ts';
import { toolRequests } from '../../../src/features/tools/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestPage } from '../../support/page.ts';
import { builtFile } from '../../support/built.ts';
import { TestWorker } from '../../support/worker.ts';
import { noClaims, onDelete, Scenario } from '../operations/scenarioSupport.ts';

// Every credential here contains "hunter". The status, events and logs of the kubelet are fakes.

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'masking');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

function cli(kubeconfig: string, ...args: readonly string[]): Promise<string> {
  const script = builtFile('cli.js');
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [script, ...args, '-n', namespace, '--kubeconfig', kubeconfig],
      (_, out, err) => resolve(out + err),
    );
  });
}

function assertMasked(text: string, ...readable: readonly RegExp[]): void {
  assert.doesNotMatch(text, /hunter/);
  for (const pattern of readable) assert.match(text, pattern);
}

/**
 * Creates a set whose container isn't ready, and has this state. After a restart, it gets no time to start.
 */
async function failing(name: string, state: object, pod?: object): Promise<void> {
  const env = [
    { name: 'DB_PASSWORD', value: 'hunter4' },
    { name: 'PIN', value: 'hunter5' },
  ];
  const containers = [{ name: 'main', image: 'db:1', args: ['hunter6'], env }];
  await here.create(name, { spec: noClaims, pod: pod ?? { containers } });
  await here.failProbe(`${name}-0`);
  const container = {
    name: 'main',
    image: 'db:1',
    imageID: '',
    ready: false,
    started: true,
    restartCount: 1,
  };
  const status = { containerStatuses: [{ ...container, ...state }] };
  const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })];
  await cluster.must(['-n', namespace, 'patch', 'pod', `${name}-0`, ...patch]);
}

const crashed = (message?: string): object => ({
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: { terminated: { exitCode: 1, reason: 'Error', message } },
});

test('credentials from a pod reach neither a model, the clipboard nor the command line', async () => {
  // The password crosses the length at which messages are cut.
  const long = `${'x'.repeat(939)} app:hunter${'3'.repeat(100)}@tcp(db)`;
  await Promise.all([
    failing('message', crashed(`no login with password: hunter2 or hunter4 ${long}`)),
    failing('log', crashed()),
    failing('probe', { state: { running: {} } }),
  ]);
  const file = join(cluster.dir, `${namespace}.log`);
  const line = JSON.stringify({ level: 'fatal', msg: 'bad config {"password":"hunter2"} near hunter4' });
  await writeFile(file, `${new Date().toISOString()} stdout F ${line}\n`);
  await cluster.mapLogs({ namespace, name: 'log-0', file });
  await cluster.create(
    namespace,
    here.object('v1', 'Event', 'probe', {
      type: 'Warning',
      reason: 'Unhealthy',
      involvedObject: { kind: 'Pod', namespace, name: 'probe-0', uid: await here.uid('pod', 'probe-0') },
      message: 'Readiness probe failed: check --password hunter2 failed for hunter4',
      lastTimestamp: new Date(Date.now() + 2_000).toISOString(),
    }),
  );
  const cases = [
    { name: 'message', shown: /no login with password: / },
    { name: 'log', shown: /bad config / },
    { name: 'probe', shown: /check --password / },
  ];

  await worker.client.show('pages', true);
  for (const { name, shown } of cases) {
    const explained = await eventually(
      `the cause of ${name}`,
      async () => {
        const text = JSON.stringify(await worker.client.request(toolRequests.explain, { name, namespace }));
        return shown.test(text) && text;
      },
      60_000,
    );
    assertMasked(explained);
    const set = (await worker.client.request(stateRequests.sets)).find((one) => one.name === name);
    assert.ok(set);
    const page = await new TestPage(worker, set).until(({ problem, events }) => {
      assert.match(JSON.stringify(problem ?? {}), shown);
      assert.ok(events);
    });
    assertMasked(JSON.stringify(page));
    assertMasked(
      (await worker.client.request(pageRequests.diagnosis, { subject: set })).text,
      shown,
      /Kubernetes v1\.\d+/,
    );
    const query = (await worker.client.request(pageRequests.searchQuery, { subject: set })).text;
    assertMasked(query, /no login|bad config|check --password/);
    assert.ok(!query.includes(namespace));
  }
  const all = cases.map(({ shown }) => shown);
  assertMasked(
    JSON.stringify(await worker.client.request(toolRequests.problems, { namespace })),
    /bad config/,
  );
  assertMasked(await cli(cluster.kubeconfig, 'status'), ...all);
  assertMasked(await cli(cluster.kubeconfig, 'status', '--format', 'json'), ...all);
});

/** Waits until the page of a set shows a text, and returns the diagnosis and the query. */
async function helpTexts(from: TestWorker, name: string, shown: RegExp) {
  await from.client.show('pages', true);
  const subject = await eventually('the set', async () =>
    (await from.client.request(stateRequests.sets)).find((set) => set.name === name),
  );
  await new TestPage(from, subject).until(
    ({ problem }) => assert.match(JSON.stringify(problem ?? {}), shown),
    60_000,
  );
  return Promise.all([
    from.client.request(pageRequests.diagnosis, { subject }),
    from.client.request(pageRequests.searchQuery, { subject }),
  ]);
}

test("the diagnosis and the query mask the values of a pod's Secrets, or else ask for a check", async (t) => {
  const secrets = ['variable', 'all', 'file', 'projected'];
  for (const name of secrets) {
    const stringData = { password: `hunter-${name}\n`, username: 'accountant' };
    await cluster.create(namespace, here.object('v1', 'Secret', name, { stringData }));
  }
  const volumes = [
    { name: 'file', secret: { secretName: 'file' } },
    { name: 'projected', projected: { sources: [{ secret: { name: 'projected' } }] } },
  ];
  const container = {
    name: 'main',
    image: 'db:1',
    env: [{ name: 'PIN', valueFrom: { secretKeyRef: { name: 'variable', key: 'password' } } }],
    envFrom: [{ secretRef: { name: 'all' } }, { secretRef: { name: 'absent', optional: true } }],
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  const error = `FATAL: accountant can't use ${secrets.map((name) => `hunter-${name}`).join(' or ')}`;
  // The last password crosses the length at which lines are cut.
  const lines = [
    ">>> 'sentinel auth-pass primary hunter-variable'",
    'No such master.',
    `+ ${'x'.repeat(490)} hunter-variable`,
    'Starting',
    error,
  ];
  const file = join(cluster.dir, `${namespace}-secrets.log`);
  await writeFile(file, lines.map((line) => `${new Date().toISOString()} stdout F ${line}\n`).join(''));
  await cluster.mapLogs({ namespace, name: 'printer-0', file });
  await failing('printer', crashed(error), { containers: [container], volumes });

  for (const { text, mayHaveSecrets } of await helpTexts(worker, 'printer', /Starting/)) {
    assertMasked(text, /accountant/);
    assert.equal(mayHaveSecrets, false);
  }
  assertMasked(
    await worker.client.request(toolRequests.explain, { name: 'printer', namespace }),
    /accountant/,
  );

  const deniedKubeconfig = join(cluster.dir, `${namespace}-denied.kubeconfig`);
  await writeFile(deniedKubeconfig, await kubeconfigWithoutSecrets());
  for (const settings of [
    { kubeconfig: [cluster.kubeconfig], readSecrets: false },
    { kubeconfig: [deniedKubeconfig] },
  ]) {
    const other = new TestWorker({ ...settings, namespaces: [namespace] });
    t.after(() => other.dispose());
    const [diagnosis, query] = await helpTexts(other, 'printer', /Starting/);
    assert.match(diagnosis.text, /hunter-file/);
    assert.deepEqual([diagnosis.mayHaveSecrets, query.mayHaveSecrets], [true, true]);
  }
});

/** Returns the kubeconfig of a user who may read workloads and their logs, but no Secrets. */
async function kubeconfigWithoutSecrets(): Promise<string> {
  const kubectl = (line: string) => cluster.must(['-n', namespace, ...line.split(' ')]);
  await kubectl(
    'create role ann --verb=get,list,watch --resource=statefulsets,daemonsets,pods,pods/log,events',
  );
  await kubectl('create rolebinding ann --role=ann --user=ann');
  await untilRolesApply(cluster);
  const config = await kubectl('config view --flatten --minify -o json');
  return config.replace('"user": {', '"user": { "as": "ann",');
}

test('a plan names the variables that change, but never their values', async () => {
  const version = (n: number): object => ({
    template: {
      metadata: { labels: { app: 'db' }, annotations: { note: `hunter${n}` } },
      spec: {
        containers: [
          {
            name: 'main',
            image: `db:${n}`,
            args: ['--pin', `hunter${n}`],
            env: ['DB_PASSWORD', 'PIN'].map((name) => ({ name, value: `hunter${n}` })),
          },
        ],
      },
    },
  });
  // With OnDelete, the pod keeps the first version, so that its deletion reports the pending revision as a
  // risk.
  await here.create('db', { spec: { ...noClaims, ...onDelete, ...version(1) } });
  await here.change('db', version(2));
  const names = [/image db:\d → db:\d/, /env\[DB_PASSWORD\]/];
  for (const [verb, kind, name] of [
    ['rollback', 'StatefulSet', 'db'],
    ['delete', 'Pod', 'db-0'],
  ] as const) {
    const preview = await worker.client.request(toolRequests.preview, { verb, kind, name, namespace });
    assertMasked(JSON.stringify(preview), ...names);
    assertMasked(await cli(cluster.kubeconfig, 'plan', verb, `${kind}/${name}`), ...names);
  }
});

test("a password in the server's address is neither shown nor logged", async (t) => {
  const kubeconfig = join(cluster.dir, `${namespace}.kubeconfig`);
  const original = await readFile(cluster.kubeconfig, 'utf8');
  await writeFile(kubeconfig, original.replace(/https:\/\/[\w.]+:\d+/, 'https://me:hunter2@127.0.0.1:1'));
  const refused = /Connection refused by https:\/\/(?:\S+@)?127\.0\.0\.1:1/;
  assertMasked(await cli(kubeconfig, 'status'), refused);
  const other = new TestWorker({ kubeconfig: [kubeconfig] });
  t.after(() => other.dispose());
  await other.client.show('sets', true);
  await eventually('the error', () => refused.test(JSON.stringify(other.state ?? {})));
  assertMasked(JSON.stringify([other.state, other.log]));
});
