import assert from 'node:assert/strict';
import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, test, type TestContext } from 'node:test';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { pkiFolder } from '../../dev/cluster/components.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { viewRequests } from '../../src/views/protocol.ts';
import { ask } from '../e2e/ask.ts';
import { statefulSet } from '../e2e/sets.ts';
import { echoServer } from '../support/echo.ts';
import { TestWorker } from '../support/worker.ts';
import { folderWith, nodeExe, runCli, startWindowsThread, windowsPath, type Variables } from './wine.ts';

const PORT = 8080;
const PATIENCE = 60_000;

const cluster = await sharedCluster();
const space = await testNamespace(cluster, 'windows');
const namespace = space.name;
const echo = await echoServer();
after(async () => {
  await echo.close();
  await space.remove();
  await cluster.stop();
});
await cluster.mapPort({ namespace, port: PORT, targetPort: echo.port });
await cluster.create(namespace, statefulSet('web', 1, { ports: [PORT] }));
await cluster.must(['rollout', 'status', 'statefulset/web', '-n', namespace, '--timeout=120s']);

const pki = (name: string): string => join(pkiFolder(cluster.dir), name);
const admin = {
  'client-certificate': windowsPath(pki('admin.crt')),
  'client-key': windowsPath(pki('admin.key')),
};

function kubeconfig(user: object = admin): string {
  const entry = { server: cluster.server, 'certificate-authority': windowsPath(pki('ca.crt')) };
  return JSON.stringify({
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace } }],
    clusters: [{ name: 'test', cluster: entry }],
    users: [{ name: 'test', user }],
  });
}

const apiVersion = 'client.authentication.k8s.io/v1';
const credential = JSON.stringify({
  apiVersion,
  kind: 'ExecCredential',
  status: {
    clientCertificateData: await readFile(pki('admin.crt'), 'utf8'),
    clientKeyData: await readFile(pki('admin.key'), 'utf8'),
  },
});

/**
 * A folder with the plugin `login.cmd`, which calls another program by its name, like the batch files of npm
 * and gcloud.
 */
const plugins = windowsPath(
  await folderWith({
    'login.cmd': '@echo off\r\nif not "%~1"=="get-token" exit 3\r\ncall helper\r\n',
    'helper.cmd': '@type "%~dp0credential.json"\r\n',
    'credential.json': credential,
  }),
);
const withPlugins = { Path: `C:\\windows\\system32;${plugins}` };

function pluginKubeconfig(exec: object = {}): string {
  const entry = { apiVersion, command: 'login', args: ['get-token'], interactiveMode: 'Never', ...exec };
  return kubeconfig({ exec: entry });
}

const configIn = (folder: string): string => windowsPath(join(folder, 'config'));
const KUBECONFIG = configIn(await folderWith({ config: kubeconfig() }));

function startWorker(t: TestContext, env: Variables): TestWorker {
  const settings = { kubeconfig: [], namespaces: [namespace] };
  const worker = new TestWorker(settings, {}, (script) => startWindowsThread(script, env));
  t.after(() => worker.dispose());
  return worker;
}

async function assertRows(t: TestContext, env: Variables): Promise<void> {
  const worker = startWorker(t, env);
  await worker.client.show('sets', true);
  const outcome = (): string | undefined => {
    const { watch, error } = worker.state ?? {};
    if (watch?.type === 'retrying') return watch.why.message;
    return error?.message ?? (watch?.type === 'live' ? 'live' : undefined);
  };
  assert.equal(await eventually('a connection or an error', outcome, PATIENCE), 'live');
  const sets = (await worker.all('sets')).flatMap((row) => (row.type === 'statefulset' ? row.set.name : []));
  assert.deepEqual(sets, ['web']);
}

async function assertStatus(env: Variables): Promise<void> {
  const { code, stdout, stderr } = await runCli(['status', '-n', namespace, '--format=json'], { env });
  assert.equal(code, 0, stderr);
  assert.partialDeepStrictEqual(JSON.parse(stdout), { name: 'web', ready: 1, severity: 'ok' });
}

describe('the command line', () => {
  test('prints the status', () => assertStatus({ KUBECONFIG: `C:\\missing;${KUBECONFIG}` }));

  test('prints a plan', async () => {
    const args = ['plan', 'scale', 'statefulset/web', '--replicas=2', '--format=json'];
    const { code, stdout, stderr } = await runCli([...args, '--kubeconfig', KUBECONFIG]);
    assert.equal(code, 0, stderr);
    assert.partialDeepStrictEqual(JSON.parse(stdout), { effects: [{ action: 'create', name: 'web-1' }] });
  });

  test('signs in with a .cmd plugin', async () => {
    const folder = await folderWith({ config: pluginKubeconfig() });
    await assertStatus({ ...withPlugins, KUBECONFIG: configIn(folder) });
  });

  test('finds the kubeconfig under HOME', async () => {
    await assertStatus({ HOME: windowsPath(await folderWith({ '.kube/config': kubeconfig() })) });
  });
});

describe('the worker', () => {
  test('shows rows', (t) => assertRows(t, { KUBECONFIG }));

  test('forwards a port', async (t) => {
    const { client, forwards } = startWorker(t, { KUBECONFIG });
    const web = { kind: 'StatefulSet', namespace, name: 'web' } as const;
    const { context, clusterId = '' } = (await client.request(viewRequests.members, web)).set;
    const member = { type: 'ordinal', set: 'web', ordinal: 0 } as const;
    const identity = { context, clusterId, namespace, member, remotePort: PORT };
    const { localPort } = await forwards.start({ identity, localPort: 0 });
    assert.equal(await ask(localPort, 'ping'), 'ping');
  });

  test('signs in with a .cmd plugin', async (t) => {
    const folder = await folderWith({ config: pluginKubeconfig() });
    await assertRows(t, { ...withPlugins, KUBECONFIG: configIn(folder) });
  });

  test("doesn't run a cmd.exe beside the kubeconfig", async (t) => {
    const folder = await folderWith({ config: pluginKubeconfig() });
    // Node.js fails with the arguments that are meant for cmd.exe.
    await symlink(nodeExe, join(folder, 'cmd.exe'));
    await assertRows(t, { ...withPlugins, KUBECONFIG: configIn(folder) });
    await assertRows(t, { ...withPlugins, KUBECONFIG: configIn(folder), ComSpec: null });
  });

  test("doesn't let a .cmd plugin run a program beside the kubeconfig", async (t) => {
    const folder = await folderWith({ config: pluginKubeconfig(), 'helper.cmd': '@exit 4\r\n' });
    await assertRows(t, { ...withPlugins, KUBECONFIG: configIn(folder) });
  });

  test("doesn't run a neighboring file whose name is the start of the plugin's path", async (t) => {
    for (const name of ['My Tools', 'My,Tools', 'My;Tools', 'My=Tools']) {
      const folder = await folderWith({
        'My.cmd': '@exit 4\r\n',
        [`${name}/login.cmd`]: '@type "%~dp0credential.json"\r\n',
        [`${name}/credential.json`]: credential,
      });
      const config = pluginKubeconfig({ command: windowsPath(join(folder, name, 'login.cmd')) });
      await assertRows(t, { KUBECONFIG: configIn(await folderWith({ config })) });
    }
  });

  test('passes special characters to the program that a .cmd plugin starts', async (t) => {
    // Wine's cmd.exe expands percent signs twice, so only a unit test covers them.
    const args = ['two words', 'a&exit 4', 'a|b>c', '^!PATH!', 'C:\\folder\\', ''];
    const folder = await folderWith({
      'login.cmd': `@"${windowsPath(nodeExe)}" "%~dp0login.cjs" %*\r\n@type "%~dp0credential.json"\r\n`,
      'login.cjs': "require('fs').writeFileSync(`${__dirname}/args`, JSON.stringify(process.argv.slice(2)));",
      'credential.json': credential,
      config: pluginKubeconfig({ command: './login.cmd', args }),
    });
    await assertRows(t, { KUBECONFIG: configIn(folder) });
    assert.deepEqual(JSON.parse(await readFile(join(folder, 'args'), 'utf8')), args);
  });

  test('reads a variable that is spelled kubeconfig', (t) => assertRows(t, { kubeconfig: KUBECONFIG }));

  test("uses a plugin's own Path", async (t) => {
    const config = pluginKubeconfig({ env: [{ name: 'Path', value: plugins }] });
    await assertRows(t, {
      PATH: 'C:\\windows\\system32',
      KUBECONFIG: configIn(await folderWith({ config })),
    });
  });

  test('finds the kubeconfig under HOMEDRIVE and HOMEPATH if HOME has none, before USERPROFILE', async (t) => {
    const home = windowsPath(await folderWith({ '.kube/config': kubeconfig() }));
    await assertRows(t, {
      HOME: windowsPath(await folderWith({})),
      HOMEDRIVE: home.slice(0, 2),
      HOMEPATH: home.slice(2),
      USERPROFILE: windowsPath(await folderWith({ '.kube/config': 'current-context: other' })),
    });
  });
});
