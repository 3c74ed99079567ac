import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../src/base/errors.ts';
import { Api } from './api.ts';
import { ensureBinaries, type Log } from './binaries.ts';
import { cleanUp } from './cleanUp.ts';
import { checkServiceAccounts, kubeconfigFile, pkiFolder } from './components.ts';
import { condaForge } from './condaForge.ts';
import { callEtcd } from './etcd.ts';
import { flagForRefusals } from './fakeKubelet/refusals.ts';
import { runKubectl, type Answer, type KubectlOptions } from './kubectl.ts';
import { kwokObject, notReadyLabel } from './kwok.ts';
import { ensureMongo } from './mongo.ts';
import { isSettled, nodeObject, type LiveNode, type NodeOptions } from './nodes.ts';
import { Objects } from './objects.ts';
import { clusterSource, runPrefix, runsFolder } from './paths.ts';
import { untilRolesApply } from './roles.ts';
import { ensureImage, type Image } from './realNode/images/build.ts';
import { busybox } from './realNode/images/busybox/image.ts';
import { distroless } from './realNode/images/distroless/image.ts';
import { fakeFluentd } from './realNode/images/fluentd/image.ts';
import { mongo } from './realNode/images/mongo/image.ts';
import { pause } from './realNode/images/pause/image.ts';
import { postgres } from './realNode/images/postgres/image.ts';
import { redis } from './realNode/images/redis/image.ts';
import type { NodeFiles } from './realNode/layout.ts';
import { realNodeSupport } from './realNode/support.ts';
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

export interface ClusterOptions {
  /** The number of simulated nodes. The default is 4, one of each kind in `nodeObjects`. */
  readonly nodes?: number;
  /**
   * If true, each simulated pod with the image `mongo` gets a real server that uses the pod's volume (see
   * `LocalDatabases`).
   */
  readonly databases?: boolean;
  /**
   * Whether to add a node `real-1` that runs real containers. Requires root on Linux: see `realNodeSupport`.
   */
  readonly realNode?: boolean;
  /**
   * The images of the real node, apart from that of sandboxes. The default is those of the tutorial, Redis
   * and PostgreSQL.
   */
  readonly images?: readonly Image[];
  /**
   * If true, the commands and shells of simulated pods run on this machine, and can change its files. Only
   * for tests. Otherwise, `hostPolicies` protect the machine.
   */
  readonly hostAccess?: boolean;
  /**
   * If true, simulated pods behave more like real ones: they wait for their Secrets and ConfigMaps, each has
   * its own log, and volumes can grow. `mapLogs` and `mapPort` then have no effect.
   */
  readonly fakeKubelet?: boolean;
  /** The Kubernetes version, such as `1.34`. For the default, see `ensureBinaries`. */
  readonly kubernetes?: string;
  readonly apiServerFlags?: readonly string[];
  /**
   * If true, {@link Cluster.removeNamespace} deletes only workloads and claims. Deleting a namespace takes
   * about 100 requests.
   */
  readonly keepsNamespaces?: boolean;
  /**
   * If true, the control plane is tuned for few objects: it needs less processor time, and retries sooner.
   */
  readonly isLean?: boolean;
  /** Receives progress messages. By default, they are written to standard error. */
  readonly log?: Log;
  /** If true, the cluster keeps running after this process ends. */
  readonly keep?: boolean;
}

export interface PortMapping {
  readonly pod?: string;
  readonly namespace: string;
  readonly port: number;
  /** The port of a TCP server on 127.0.0.1. */
  readonly targetPort: number;
}

const toStandardError: Log = (line) => process.stderr.write(`${line}\n`);

const inUse = new Set<Cluster>();

/** Returns the clusters that this process has started or joined, and not yet stopped. */
export function clustersInUse(): readonly Cluster[] {
  return [...inUse];
}

/** A running control plane with simulated nodes. */
export class Cluster extends Objects {
  readonly dir: string;
  readonly kubeconfig: string;
  readonly kubectlPath: string;
  /** The API server's URL, in the form `https://127.0.0.1:port`. */
  readonly server: string;
  /**
   * The path of the state file. Another process can use this cluster if `KUBESETS_CLUSTER` is set to this
   * path.
   */
  readonly stateFile: string;

  readonly #state: ClusterState;
  readonly #release: () => Promise<void>;

  constructor(state: ClusterState, api: Api, release: () => Promise<void>) {
    super(api);
    this.dir = state.dir;
    this.kubeconfig = state.kubeconfig;
    this.kubectlPath = state.kubectl;
    this.server = state.server;
    this.stateFile = stateFile(state.dir);

    this.#state = state;
    this.#release = release;
    inUse.add(this);
  }

  /**
   * Runs kubectl. Returns the result even if the command fails. Don't poll with it: a call costs as much as
   * dozens of requests.
   */
  kubectl(args: readonly string[], options?: KubectlOptions): Promise<Answer> {
    return runKubectl(this.#state, args, options);
  }

  /** Runs kubectl and returns its output. Throws if the command fails. */
  async must(args: readonly string[], options?: KubectlOptions): Promise<string> {
    const { stdout, stderr, code } = await this.kubectl(args, options);
    if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr.trim() || stdout.trim()}`);
    return stdout;
  }

  /** Deletes a namespace with its contents, without waiting. */
  async removeNamespace(name: string): Promise<void> {
    if (!this.#state.keepsNamespaces) return this.delete('namespace', name);
    for (const kind of ['statefulsets', 'daemonsets', 'deployments', 'jobs', 'pods', 'pvc'])
      await this.delete(kind, '', name);
  }

  /** Adds a simulated node and waits until it accepts pods. */
  async addNode(name: string, options: NodeOptions = {}): Promise<void> {
    await this.create('', nodeObject(name, options));
    await this.#untilSettled(name, true);
  }

  /**
   * Removes a simulated node and its pods. With `leavePods`, the pod garbage collector removes the pods after
   * about a minute. Until then, the status of a DaemonSet still counts them.
   */
  async removeNode(
    name: string,
    { leavePods = false }: { readonly leavePods?: boolean } = {},
  ): Promise<void> {
    await this.delete('node', name);
    if (leavePods) return;
    const pods = ['delete', 'pods', '--all-namespaces', `--field-selector=spec.nodeName=${name}`];
    await this.must([...pods, '--grace-period=0', '--force']);
  }

  /** Sets whether a simulated node is ready, and waits until its condition and its taints show it. */
  async setNodeReady(name: string, ready: boolean): Promise<void> {
    const labels = { [notReadyLabel]: ready ? null : 'true' };
    await this.patch('node', name, undefined, { metadata: { labels } });
    await this.#untilSettled(name, ready);
  }

  async #untilSettled(name: string, isReady: boolean): Promise<void> {
    await eventually(`the condition and taints of ${name}`, async () => {
      const node = await this.get<LiveNode>('node', name);
      return node && isSettled(node, isReady);
    });
  }

  killApiServer(): Promise<void> {
    return this.#order('kill kube-apiserver');
  }

  /** Restarts the API server at the same address, and waits until it is ready. */
  startApiServer(): Promise<void> {
    return this.#order('start kube-apiserver');
  }

  /** Kills the API server and restarts it after `downFor` ms. */
  async restartApiServer({ downFor }: { readonly downFor: number }): Promise<void> {
    await this.killApiServer();
    await sleep(downFor);
    await this.startApiServer();
  }

  /** Copies etcd's data for {@link replaceControlPlane}. */
  backUpEtcd(): Promise<void> {
    return this.#order('back-up');
  }

  /**
   * Replaces the control plane by one with the same address and certificates, and waits until its API server
   * is ready. It has only the initial simulated nodes, or the data of {@link backUpEtcd}.
   */
  replaceControlPlane(data: 'empty' | 'backup'): Promise<void> {
    return this.#order(`replace ${data}`);
  }

  /** Suspends a process. Its connections stay open but don't respond. */
  pause(name: 'kube-apiserver' | 'etcd' | 'kwok'): Promise<void> {
    return this.#order(`pause ${name}`);
  }

  resume(name: 'kube-apiserver' | 'etcd' | 'kwok'): Promise<void> {
    return this.#order(`resume ${name}`);
  }

  /**
   * Compacts etcd, as the API server does every five minutes. Watches that resume from an older version get
   * 410 Gone.
   */
  async compact(): Promise<void> {
    const range = await callEtcd(this.dir, 'range', { key: btoa('compact') });
    const { revision } = (range as { header: { revision: string } }).header;
    await callEtcd(this.dir, 'compaction', { revision, physical: true }).catch((error: unknown) => {
      // Compaction fails if nothing has been written since the last one.
      if (!String(error).includes('has been compacted')) throw error;
    });
  }

  /**
   * Creates a user with a client certificate, and returns the path of the user's kubeconfig. The user has
   * only the permissions that are granted to `name` or `groups`. Waits until the roles and bindings that
   * exist now are in effect.
   */
  async user(name: string, groups: readonly string[] = [], namespace?: string): Promise<string> {
    // The certificate library takes long to load, and few tests need it.
    const { certificateFiles, issueCertificate, kubeconfigText } = await import('./pki.ts');
    const pki = pkiFolder(this.dir);
    const file = `user-${name.replaceAll(/[^\w.-]/g, '_')}`;
    const client = await issueCertificate(pki, file, { name, groups });
    const caFile = certificateFiles(pki, 'ca').cert;
    const path = kubeconfigFile(this.dir, file);
    const text = kubeconfigText({
      server: this.server,
      caFile,
      user: name,
      client,
      context: `kube-sets-${name}`,
      ...(namespace === undefined ? {} : { namespace }),
    });
    await writeFile(path, text, { mode: 0o600 });
    await untilRolesApply(this);
    return path;
  }

  /**
   * Maps a port on one or all simulated pods in a namespace to a local server. Forwarding any other port
   * fails, as it would with a real kubelet.
   */
  async mapPort({ namespace, pod, port, targetPort }: PortMapping): Promise<void> {
    const forwards = [{ ports: [port], target: { address: '127.0.0.1', port: targetPort } }];
    const spec = {
      selector: { matchNamespaces: [namespace], ...(pod ? { matchNames: [pod] } : {}) },
      forwards,
    };
    await this.apply(
      kwokObject('ClusterPortForward', { name: [namespace, pod, port].filter(Boolean).join('-') }, spec),
    );
  }

  /**
   * Serves a file as the log of one simulated pod, or of all pods in a namespace. The file must be in the CRI
   * log format.
   */
  async mapLogs({
    namespace,
    name,
    file,
  }: {
    namespace: string;
    name?: string;
    file: string;
  }): Promise<void> {
    const logs = [{ logsFile: file, previousLogsFile: file, follow: true }];
    await (name === undefined
      ? this.apply(
          kwokObject(
            'ClusterLogs',
            { name: namespace },
            { selector: { matchNamespaces: [namespace] }, logs },
          ),
        )
      : this.apply(kwokObject('Logs', { name, namespace }, { logs })));
  }

  /** Ends all processes and removes the data folder. Does nothing if another process owns the cluster. */
  async stop(): Promise<void> {
    inUse.delete(this);
    await this.#release();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #order(order: string): Promise<void> {
    await sendOrder(this.#state, order);
  }
}

/** Sends a command to a cluster's supervisor and waits for its completion. */
export async function sendOrder(state: ClusterState, order: string): Promise<void> {
  const socket = connect(state.control);
  socket.write(`${order}\n`);
  let answer = '';
  for await (const text of socket.setEncoding('utf8')) answer += text as string;
  if (answer.trim() !== 'ok')
    throw new Error(`${order}: ${answer.trim() || "the supervisor didn't respond"}`);
}

/** Returns the real node's files. Throws an error with instructions if this machine can't run a real node. */
export async function prepareRealNode(log: Log, images?: readonly Image[]): Promise<NodeFiles> {
  const support = await realNodeSupport();
  if (support.ok) {
    const archives: string[] = [];
    for (const image of [pause, ...(images ?? [mongo, postgres, redis, fakeFluentd, busybox, distroless])])
      archives.push(await ensureImage(image, log));
    return { images: archives, coreDns: join(await condaForge('coredns', '1.8', log), 'bin/coredns') };
  }
  throw new UserError({
    code: 'invalid',
    message: `Can't start a real node: ${support.why}.`,
    remedy: support.remedy,
  });
}

async function launch(
  options: SupervisorOptions,
  keep: boolean,
): Promise<{ state: ClusterState; stop: () => Promise<void> }> {
  const dir = await mkdtemp(join(runsFolder, runPrefix));
  writeWhole(optionsFile(dir), JSON.stringify(options));
  const logFile = join(dir, 'supervisor.log');
  const log = openSync(logFile, 'a');
  // Start the supervisor in a separate session, so that Ctrl-C in the owner's terminal doesn't end it first.
  const child = spawn(
    process.execPath,
    [join(clusterSource, 'supervisor.ts'), dir, ...(keep ? ['--keep'] : [])],
    {
      stdio: [keep ? 'ignore' : 'pipe', log, log],
      detached: true,
      env: { ...process.env, NODE_OPTIONS: '' },
    },
  );
  closeSync(log);
  const state = await eventually(
    'the control plane to be ready',
    async () => {
      const ready = await readJson<ClusterState>(stateFile(dir));
      if (ready) return ready;
      if (child.exitCode === null) return undefined;
      const why = await readFile(failureFile(dir), 'utf8').catch(() => readFile(logFile, 'utf8'));
      throw new Error(`The control plane didn't start (logs in ${dir}):\n${why}`);
    },
    240_000,
  );
  child.unref();
  (child.stdin as { unref?: () => void } | null)?.unref?.();
  const stop = async (): Promise<void> => {
    if (child.exitCode !== null) return;
    child.ref();
    const ended = once(child, 'exit');
    await sendOrder(state, 'end');
    await ended;
  };
  return { state, stop };
}

/**
 * Starts a control plane on 127.0.0.1: etcd, kube-apiserver, kube-controller-manager, kube-scheduler, and
 * KWOK with simulated nodes. It ends with this process, even after a crash. Takes about 6 s if the binaries
 * exist.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const log = options.log ?? toStandardError;
  const binaries = await ensureBinaries(log, options.realNode, options.kubernetes);
  const realNode = options.realNode ? { realNode: await prepareRealNode(log, options.images) } : {};
  const databases = options.databases ? { mongo: await ensureMongo(log) } : {};
  for (const dir of await cleanUp()) log(`Removed files of an earlier run: ${dir}`);
  const {
    nodes = 4,
    apiServerFlags = [],
    keepsNamespaces = false,
    isLean = false,
    hostAccess = false,
    fakeKubelet = false,
  } = options;
  // A real kubelet needs the feature that this flag turns off.
  const flag = fakeKubelet && !options.realNode ? await flagForRefusals(binaries.apiServer) : undefined;
  const refusals = { kubeletRefuses: flag !== undefined, apiServerFlags: apiServerFlags.concat(flag ?? []) };
  const { state, stop } = await launch(
    {
      binaries,
      ...databases,
      ...realNode,
      ...refusals,
      nodes,
      keepsNamespaces,
      isLean,
      hostAccess,
      fakeKubelet,
    },
    options.keep ?? false,
  );
  return new Cluster(state, await Api.open(state.server, pkiFolder(state.dir)), stop);
}

/**
 * Returns the cluster with this state file, or undefined if it isn't running. Stopping the returned cluster
 * does nothing.
 */
export async function joinCluster(file: string): Promise<Cluster | undefined> {
  const state = await readJson<ClusterState>(file);
  if (!state) return undefined;
  return new Cluster(state, await Api.open(state.server, pkiFolder(state.dir)), () => Promise.resolve());
}

/** The options of the cluster that test files use at the same time. */
export const sharedOptions: ClusterOptions = { keepsNamespaces: true, isLean: true, hostAccess: true };

let shared: Promise<Cluster> | undefined;

/**
 * Returns the test run's cluster if `KUBESETS_CLUSTER` is set to the path of its state file. Otherwise,
 * starts a cluster for this process. Later calls return the same cluster.
 */
export function sharedCluster(options = sharedOptions): Promise<Cluster> {
  shared ??= (async () => {
    const file = process.env['KUBESETS_CLUSTER'];
    if (!file) return startCluster(options);
    const joined = await joinCluster(file);
    if (!joined) throw new Error(`No cluster is running for KUBESETS_CLUSTER=${file}`);
    return joined;
  })();
  return shared;
}

/** The options of the cluster that all tests of the real node share. */
export const realNodeOptions: ClusterOptions = { ...sharedOptions, realNode: true };

/** The options of the cluster that test files use one after the other. */
export const exclusiveOptions: ClusterOptions = { ...sharedOptions, apiServerFlags: [checkServiceAccounts] };

/**
 * Returns a cluster that no other test file uses at the same time. The file may change nodes or restart the
 * API server, but must restore the cluster. Its name must contain `.exclusive.`.
 */
export function exclusiveCluster(options: Pick<ClusterOptions, 'databases'> = {}): Promise<Cluster> {
  return sharedCluster({ ...exclusiveOptions, ...options });
}

export interface TestNamespace extends AsyncDisposable {
  readonly name: string;
  /** Deletes the namespace with its contents, without waiting. */
  remove(): Promise<void>;
}

/**
 * Creates a namespace `<prefix>-<random>`. Remove it at the end of the test, or declare it with
 * `await using`.
 */
export async function testNamespace(
  cluster: Cluster,
  prefix: string,
  labels: Readonly<Record<string, string>> = {},
): Promise<TestNamespace> {
  const name = `${prefix}-${crypto.randomUUID().slice(0, 6)}`;
  await cluster.create('', { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
  await eventually('the ServiceAccount', () => cluster.get('serviceaccount', 'default', name));
  const remove = (): Promise<void> => cluster.removeNamespace(name);
  return { name, remove, [Symbol.asyncDispose]: remove };
}
