import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient, MongoServerError } from 'mongodb';
import type { Api } from './api.ts';
import { isProvisioned } from './cleanUp.ts';
import { ContainerLog } from './fakeKubelet/containerLog.ts';
import { followObjects } from './followObjects.ts';
import type { Keeper } from './keeper.ts';
import { configuredAnnotation, kwokObject, listensAnnotation, isDatabaseImage } from './kwok.ts';
import { realNodeName } from './nodes.ts';
import { freePorts } from './processes.ts';

interface EnvVar {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly secretKeyRef?: { readonly name: string; readonly key: string; readonly optional?: boolean };
  };
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly EnvVar[];
  readonly ports?: readonly { readonly containerPort: number }[];
  readonly volumeMounts?: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly subPath?: string;
  }[];
}

interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: {
    readonly nodeName?: string;
    readonly containers: readonly Container[];
    readonly volumes?: readonly {
      readonly name: string;
      readonly persistentVolumeClaim?: { readonly claimName: string };
    }[];
  };
  readonly status: { readonly phase: string };
}

const dataFolder = '/data/db';

const noReplicaSet =
  'This pod is simulated: its server ignores --replSet, and shares no data. For a real replica set, run npm start -- --real-node.';

/**
 * Runs a real server for each simulated pod with the image `mongo`. The server is a local process that can be
 * reached on the pod's port 27017. The pod becomes ready when the server is ready, and the server ends with
 * the pod. The data is stored in the folder of the pod's volume, so it still exists after the pod is
 * re-created.
 */
export class LocalDatabases {
  readonly #api: Api;
  readonly #keeper: Keeper;
  readonly #binary: string;
  readonly #dir: string;
  readonly #hasFakeKubelet: boolean;
  /** The log of the latest server, by `namespace/name`. */
  readonly #logs = new Map<string, { podUid: string; container: string; log: ContainerLog }>();
  /** The UID of each pod that has a server, keyed by `namespace/name`. */
  readonly #served = new Map<string, string>();
  /** The UIDs of the pods that aren't being deleted. */
  readonly #living = new Set<string>();
  /**
   * The last operation on each pod, by `namespace/name`. Operations on one pod must run one after the other.
   */
  readonly #queue = new Map<string, Promise<void>>();

  constructor(options: { api: Api; keeper: Keeper; binary: string; dir: string; hasFakeKubelet: boolean }) {
    this.#api = options.api;
    this.#keeper = options.keeper;
    this.#binary = options.binary;
    this.#dir = options.dir;
    this.#hasFakeKubelet = options.hasFakeKubelet;
  }

  /** Runs until the process ends. */
  run(): Promise<never> {
    return followObjects<Pod>(this.#api, '/api/v1/pods', (pod, isDeleted) => this.#see(pod, isDeleted));
  }

  /** Returns the output of a container's server, if the fake kubelet runs. */
  logOf(podUid: string, container: string): ContainerLog | undefined {
    return this.#logs.values().find((each) => each.podUid === podUid && each.container === container)?.log;
  }

  #see(pod: Pod, isDeleted: boolean): void {
    const container = pod.spec.containers.find(({ image }) => isDatabaseImage(image));
    if (!container || !pod.spec.nodeName || pod.spec.nodeName === realNodeName) return;
    if (this.#hasFakeKubelet && !pod.metadata.annotations?.[configuredAnnotation]) return;
    const key = keyOf(pod);
    const dying = isDeleted || pod.metadata.deletionTimestamp !== undefined;
    const served = this.#served.get(key);
    if (dying) this.#living.delete(pod.metadata.uid);
    else this.#living.add(pod.metadata.uid);
    if (dying) {
      if (served === pod.metadata.uid) this.#then(key, () => this.#end(key));
    } else if (served !== pod.metadata.uid) {
      this.#served.set(key, pod.metadata.uid);
      this.#then(key, () => this.#begin(key, pod, container));
    }
  }

  #then(key: string, work: () => Promise<void>): void {
    const before = this.#queue.get(key) ?? Promise.resolve();
    const next = before
      .then(work)
      .catch((error: unknown) => console.error(`database of ${key}: ${String(error)}`));
    this.#queue.set(key, next);
  }

  async #begin(key: string, pod: Pod, container: Container): Promise<void> {
    const { namespace, name, uid } = pod.metadata;
    if (this.#served.get(key) !== uid) return;
    const folder = await this.#volume(pod, container);
    const env = await this.#untilEnvironment(pod, container);
    if (!env) return;
    await mkdir(folder, { recursive: true });
    const [port = 0] = await freePorts(1);
    await this.#keeper.kill(processName(key));
    const user = env['MONGO_INITDB_ROOT_USERNAME'];
    const log = new ContainerLog();
    const { command = [], args = [] } = container;
    if ([...command, ...args].some((word) => word.includes('--replSet'))) log.write(noReplicaSet);
    this.#logs.get(key)?.log.end();
    this.#logs.set(key, { podUid: uid, container: container.name, log });
    this.#keeper.start({
      name: processName(key),
      command: this.#binary,
      args: [
        '--dbpath',
        folder,
        '--port',
        String(port),
        '--bind_ip',
        '127.0.0.1',
        '--nounixsocket',
        '--wiredTigerCacheSizeGB',
        '0.25',
        '--setParameter',
        'diagnosticDataCollectionEnabled=false',
        // The clean-up recognizes our processes by looking for the run's folder in their arguments.
        '--pidfilepath',
        join(this.#dir, `${processName(key)}.pid`),
        ...(user === undefined ? [] : ['--auth']),
      ],
      again: true,
      ...(this.#hasFakeKubelet && { onLine: (line) => log.write(line) }),
    });
    await initialize(port, user, env['MONGO_INITDB_ROOT_PASSWORD']);
    const forwards = [
      { ports: [container.ports?.[0]?.containerPort ?? 27017], target: { address: '127.0.0.1', port } },
    ];
    // An object in the pod's namespace would appear in the plan for deleting that namespace.
    const selector = { matchNamespaces: [namespace], matchNames: [name] };
    await this.#api.apply(
      forwardPath(namespace, name),
      kwokObject('ClusterPortForward', { name: `${namespace}.${name}` }, { selector, forwards }),
    );
    const annotations = { [listensAnnotation]: String(port) };
    await this.#api.mergePatch(`/api/v1/namespaces/${namespace}/pods/${name}`, {
      metadata: { uid, annotations },
    });
  }

  async #end(key: string): Promise<void> {
    this.#served.delete(key);
    // With SIGKILL, MongoDB could lose its latest writes.
    await this.#keeper.kill(processName(key), 'SIGTERM');
    this.#logs.get(key)?.log.end();
    const [namespace = '', name = ''] = key.split('/');
    await this.#api.delete(forwardPath(namespace, name));
  }

  /** Returns the folder of the claim that is mounted at the image's data path, or a temporary folder. */
  async #volume(pod: Pod, container: Container): Promise<string> {
    const { namespace, uid } = pod.metadata;
    const mount = container.volumeMounts?.find(({ mountPath }) => mountPath === dataFolder);
    const volume = pod.spec.volumes?.find(({ name }) => name === mount?.name);
    const claimName = volume?.persistentVolumeClaim?.claimName;
    if (claimName === undefined) return join(this.#dir, 'volumes', uid);
    interface Claim {
      readonly spec: { readonly volumeName: string };
    }
    interface Volume {
      readonly metadata: { readonly uid: string };
      readonly spec: { readonly hostPath?: { readonly path: string } };
    }
    const claim = await this.#api.get<Claim>(
      `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${claimName}`,
    );
    const { metadata, spec } = await this.#api.get<Volume>(
      `/api/v1/persistentvolumes/${claim.spec.volumeName}`,
    );
    const path = spec.hostPath?.path ?? '';
    // Any other hostPath is a folder of the user.
    const folder = isProvisioned(path) ? path : join(this.#dir, 'volumes', metadata.uid);
    return join(folder, mount?.subPath ?? '');
  }

  /** Like a kubelet, waits for the Secrets and their keys. Returns undefined if the pod ends first. */
  async #untilEnvironment(pod: Pod, container: Container): Promise<Record<string, string> | undefined> {
    while (this.#living.has(pod.metadata.uid)) {
      const env = await this.#environment(pod.metadata.namespace, container.env ?? []);
      if (env) return env;
      await sleep(500);
    }
    return undefined;
  }

  /** Returns undefined if a Secret or a key is missing. */
  async #environment(
    namespace: string,
    variables: readonly EnvVar[],
  ): Promise<Record<string, string> | undefined> {
    const env: Record<string, string> = {};
    for (const { name, value, valueFrom } of variables) {
      const from = valueFrom?.secretKeyRef;
      if (value !== undefined) env[name] = value;
      else if (from) {
        const path = `/api/v1/namespaces/${namespace}/secrets?fieldSelector=metadata.name=${from.name}`;
        const { items } = await this.#api.get<{ items: { data?: Record<string, string> }[] }>(path);
        const encoded = items[0]?.data?.[from.key];
        if (encoded !== undefined) env[name] = Buffer.from(encoded, 'base64').toString();
        else if (!from.optional) return undefined;
      }
    }
    return env;
  }
}

function keyOf(pod: Pod): string {
  return `${pod.metadata.namespace}/${pod.metadata.name}`;
}

function processName(key: string): string {
  return `database-${key.replace('/', '-')}`;
}

function forwardPath(namespace: string, name: string): string {
  return `/apis/kwok.x-k8s.io/v1alpha1/clusterportforwards/${namespace}.${name}`;
}

/**
 * Waits until the server is ready, and creates the user if needed. MongoDB allows creating the first user
 * without authentication.
 */
async function initialize(port: number, user?: string, password?: string): Promise<void> {
  await using client = new MongoClient(`mongodb://127.0.0.1:${port}/?directConnection=true`);
  await client.connect();
  if (user === undefined) return;
  const command = { createUser: user, pwd: password, roles: ['root'] };
  await client
    .db('admin')
    .command(command)
    .catch((error: unknown) => {
      if (!(error instanceof MongoServerError) || error.codeName !== 'Unauthorized') throw error;
    });
}
