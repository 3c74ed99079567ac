// The supervisor of one cluster. Starts the control plane, and executes commands that it receives through a
// socket. When the process that started the supervisor ends, the supervisor's standard input closes. The
// supervisor then stops all processes and removes the data folder.
//
//   node supervisor.ts <data folder> [--keep]      --keep: continues until the command `end`
import { appendFile, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Api } from './api.ts';
import { removeRun } from './cleanUp.ts';
import * as components from './components.ts';
import { growVolumes } from './fakeKubelet/growVolumes.ts';
import { serveKubelet } from './fakeKubelet/server.ts';
import { startPods } from './fakeKubelet/startPods.ts';
import { hostPolicies, noTemporaryPods } from './hostPolicies.ts';
import { prepareEgress, startRealNode } from './realNode/start.ts';
import { Keeper } from './keeper.ts';
import { kwokConfiguration, kwokDefinitions, kwokObject } from './kwok.ts';
import type { LocalDatabases } from './localDatabase.ts';
import { simulatedUsage } from './simulatedUsage.ts';
import { isSettled, nodeObjects, simulatedLabel, type LiveNode, smallMemory } from './nodes.ts';
import { Objects } from './objects.ts';
import {
  createAuthority,
  createServiceAccountKey,
  certificateFiles,
  issueCertificate,
  kubeconfigText,
} from './pki.ts';
import { freePorts } from './processes.ts';
import { followVolumes } from './volumes.ts';
import {
  failureFile,
  optionsFile,
  readJson,
  stateFile,
  writeWhole,
  type ClusterState,
  type SupervisorOptions,
} from './state.ts';
import { eventually } from '../lib/waiting.ts';

const [dir, mode] = process.argv.slice(2);
if (dir === undefined) throw new Error('usage: supervisor.ts <data folder> [--keep]');
const keeper = new Keeper(dir);
const pki = components.pkiFolder(dir);
const podLog = join(dir, 'pod.log');
const etcdData = components.etcdFolder(dir);
const etcdBackup = `${etcdData}-backup`;

async function makeCredentials(server: string): Promise<void> {
  await mkdir(pki, { recursive: true });
  await createAuthority(pki);
  await createServiceAccountKey(pki);
  await issueCertificate(pki, 'server', {
    name: 'kube-apiserver',
    dnsNames: ['localhost', 'kubernetes.default.svc'],
    addresses: ['127.0.0.1', '::1', '10.0.0.1'],
  });
  const users = {
    admin: { name: 'admin', groups: ['system:masters'] },
    kwok: { name: 'kwok', groups: ['system:masters'] },
    'controller-manager': { name: 'system:kube-controller-manager' },
    scheduler: { name: 'system:kube-scheduler' },
  };
  for (const [user, subject] of Object.entries(users)) {
    const client = await issueCertificate(pki, user, subject);
    const caFile = certificateFiles(pki, 'ca').cert;
    const text = kubeconfigText({ server, caFile, user, client, context: 'kube-sets' });
    await writeFile(components.kubeconfigFile(dir as string, user), text, { mode: 0o600 });
  }
}

async function isReady(server: string): Promise<boolean> {
  const ca = await readFile(certificateFiles(pki, 'ca').cert);
  const admin = certificateFiles(pki, 'admin');
  const [cert, key] = await Promise.all([readFile(admin.cert), readFile(admin.key)]);
  return new Promise((resolve) => {
    const request = get(`${server}/readyz`, { ca, cert, key, agent: false, timeout: 2000 }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.once('timeout', () => request.destroy());
    request.once('error', () => resolve(false));
  });
}

async function serverReady(server: string): Promise<void> {
  await eventually(
    'the API server to be ready',
    async () => {
      for (const name of ['etcd', 'kube-apiserver']) {
        if (!keeper.runs(name)) throw new Error(`${name} exited while starting:\n${keeper.tail(name)}`);
      }
      return isReady(server);
    },
    120_000,
    200,
  );
}

/**
 * Adds a line to the file every second, in the log format of container runtimes. `kubectl logs` shows this
 * file for simulated pods.
 */
async function growLog(file: string): Promise<void> {
  let line = 0;
  const write = (): Promise<void> =>
    appendFile(file, `${new Date().toISOString()} stdout F simulated container, line ${++line}\n`);
  await write();
  setInterval(() => void write(), 1000).unref();
}

async function fill(cluster: Objects, folder: string, options: SupervisorOptions): Promise<void> {
  const apply = (objects: readonly object[]): Promise<void> => cluster.create('default', ...objects);
  const demoPolicies = options.fakeKubelet ? [noTemporaryPods(options.realNode !== undefined)] : [];
  await apply([
    ...kwokDefinitions(options.hostAccess),
    ...(options.hostAccess ? [] : hostPolicies(options.kubeletRefuses, demoPolicies)),
    ...nodeObjects(options.nodes, {
      ...(options.realNode && { capacity: { memory: smallMemory } }),
      ...(options.fakeKubelet && { labels: simulatedLabel }),
    }),
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: 'kubernetes.io/host-path',
      reclaimPolicy: 'Delete',
      ...(options.fakeKubelet && { allowVolumeExpansion: true }),
    },
  ]);
  if (options.fakeKubelet) return;
  await apply([
    kwokObject('ClusterLogs', { name: 'every-pod' }, { logs: [{ logsFile: podLog, follow: true }] }),
  ]);
  if (!options.hostAccess) return;
  const workDir = join(folder, 'exec');
  await mkdir(workDir, { recursive: true });
  const local = { workDir, envs: [{ name: 'HOME', value: workDir }] };
  await apply([kwokObject('ClusterExec', { name: 'every-pod' }, { execs: [{ local }] })]);
}

/** Starts what simulated pods have besides KWOK: real databases, and the fake kubelet. */
async function extendKwok(api: Api, options: SupervisorOptions & components.ComponentOptions): Promise<void> {
  const { mongo, fakeKubelet, ports } = options;
  let databases: LocalDatabases | undefined;
  if (mongo !== undefined) {
    // MongoDB's client takes long to load.
    const module = await import('./localDatabase.ts');
    databases = new module.LocalDatabases({
      api,
      keeper,
      binary: mongo,
      dir: options.dir,
      hasFakeKubelet: fakeKubelet,
    });
    void databases.run();
  }
  if (!fakeKubelet) return;
  void startPods(api);
  void growVolumes(api);
  await serveKubelet({
    api,
    pki,
    port: ports.kubelet,
    kwokPort: ports.kwok,
    realLogOf: (podUid, container) => databases?.logOf(podUid, container),
  });
}

async function startAll(options: SupervisorOptions): Promise<ClusterState> {
  const folder = dir as string;
  const [server = 0, controllerManager = 0, scheduler = 0, kwok = 0] = await freePorts(4);
  const [kubelet = kwok] = await freePorts(options.fakeKubelet ? 1 : 0);
  const url = `https://127.0.0.1:${server}`;
  const state: ClusterState = {
    dir: folder,
    server: url,
    kubeconfig: components.kubeconfigFile(folder, 'admin'),
    kubectl: options.binaries.kubectl,
    control:
      process.platform === 'win32'
        ? `\\\\.\\pipe\\${folder.replaceAll(/\W/g, '-')}`
        : join(folder, 'control'),
    supervisor: process.pid,
    keepsNamespaces: options.keepsNamespaces,
  };
  await mkdir(join(folder, 'log'), { recursive: true });
  const egress = options.realNode === undefined ? [] : await prepareEgress(folder);
  const made = {
    ...options,
    apiServerFlags: [...egress, ...options.apiServerFlags],
    dir: folder,
    ports: { server, controllerManager, scheduler, kwok, kubelet },
  };
  keeper.start(components.etcd(made));
  await makeCredentials(url);
  await writeFile(
    join(folder, 'kwok.yaml'),
    kwokConfiguration(
      { databases: options.mongo !== undefined, fakeKubelet: options.fakeKubelet },
      simulatedUsage(),
    ),
  );
  keeper.start(components.apiServer(made));
  await serverReady(url);
  keeper.start({ ...components.controllerManager(made), again: true });
  keeper.start({ ...components.scheduler(made), again: true });
  const api = await Api.open(url, pki);
  const cluster = new Objects(api);
  if (!options.fakeKubelet) await growLog(podLog);
  await fill(cluster, folder, options);
  keeper.start({ ...components.kwok(made), again: true });
  void followVolumes(api, folder);
  if (options.realNode !== undefined) {
    const node = { dir: folder, serverPort: server, kubelet: options.binaries.kubelet };
    await startRealNode(keeper, { ...node, ...options.realNode });
  }
  await extendKwok(api, made);
  // A real node first imports its images.
  await eventually(
    'the nodes to be ready',
    async () => {
      if (options.realNode !== undefined && !keeper.runs('real-node')) {
        throw new Error(`The real node didn't start:\n${keeper.tail('real-node')}`);
      }
      const nodes = await cluster.list<LiveNode>('nodes');
      return (
        nodes.filter((node) => isSettled(node)).length ===
        options.nodes + (options.realNode === undefined ? 0 : 1)
      );
    },
    180_000,
    200,
  ).catch((error: unknown) => {
    const logs = ['kube-controller-manager', 'kwok'].map((name) => `${name}:\n${keeper.tail(name)}`);
    throw new Error([String(error), ...logs].join('\n'));
  });
  return state;
}

/** Starts all components again, with the same ports and certificates, on no data or on the backup. */
async function replaceControlPlane(
  state: ClusterState,
  options: SupervisorOptions,
  data: 'empty' | 'backup',
): Promise<void> {
  const clients = ['kube-controller-manager', 'kube-scheduler', 'kwok'];
  await Promise.all([...clients, 'kube-apiserver', 'etcd'].map((name) => keeper.kill(name)));
  await rm(etcdData, { recursive: true });
  if (data === 'backup') await cp(etcdBackup, etcdData, { recursive: true });
  keeper.restart('etcd');
  keeper.restart('kube-apiserver');
  await serverReady(state.server);
  if (data === 'empty') await fill(new Objects(await Api.open(state.server, pki)), state.dir, options);
  for (const name of clients) keeper.restart(name);
}

async function execute(state: ClusterState, options: SupervisorOptions, order: string): Promise<string> {
  const [verb, name = ''] = order.split(' ');
  switch (verb) {
    case 'kill':
      await keeper.kill(name);
      return 'ok';
    case 'start':
      keeper.restart(name);
      if (name === 'kube-apiserver') await serverReady(state.server);
      return 'ok';
    case 'pause':
      keeper.signal(name, 'SIGSTOP');
      return 'ok';
    case 'resume':
      keeper.signal(name, 'SIGCONT');
      return 'ok';
    case 'back-up':
      keeper.signal('etcd', 'SIGSTOP');
      await cp(etcdData, etcdBackup, { recursive: true });
      keeper.signal('etcd', 'SIGCONT');
      return 'ok';
    case 'replace':
      await replaceControlPlane(state, options, name === 'backup' ? 'backup' : 'empty');
      return 'ok';
    case 'end':
      setImmediate(() => void end(0));
      return 'ok';
    default:
      return `error unknown order ${order}`;
  }
}

function listen(state: ClusterState, options: SupervisorOptions): Promise<void> {
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    createInterface({ input: socket }).on('line', (order) => {
      void execute(state, options, order)
        .catch((error: unknown) => `error ${String(error).replaceAll('\n', ' ')}`)
        .then((answer) => socket.end(`${answer}\n`));
    });
  });
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(state.control, resolve);
  });
}

let ending = false;
async function end(code: number): Promise<void> {
  if (ending) return;
  ending = true;
  await keeper.end();
  if (code === 0) await removeRun(dir as string);
  process.exit(code);
}

if (mode !== '--keep') process.stdin.resume().once('close', () => void end(0));
// Ignore Ctrl-C. The supervisor must keep running until its owner exits.
process.on('SIGINT', () => undefined);
process.on('SIGTERM', () => void end(0));
process.on('uncaughtException', (error) => {
  console.error(error);
  void end(1);
});

try {
  const options = await readJson<SupervisorOptions>(optionsFile(dir));
  if (!options) throw new Error(`${optionsFile(dir)} is missing`);
  const state = await startAll(options);
  await listen(state, options);
  writeWhole(stateFile(dir), JSON.stringify(state));
} catch (error) {
  writeWhole(failureFile(dir), error instanceof Error ? error.message : String(error));
  await end(1);
}
