import { randomUUID } from 'node:crypto';
import { sendOrder, startCluster, type Cluster } from '../cluster/cluster.ts';
import { callEtcd } from '../cluster/etcd.ts';
import { nodeObject } from '../cluster/nodes.ts';
import { readJson, type ClusterState } from '../cluster/state.ts';

export const NODES = 5_000;
const DAEMON_SETS = 20;
const STATEFUL_SETS = 500;
const REPLICAS = 100;
export const PODS = NODES * DAEMON_SETS + STATEFUL_SETS * REPLICAS;

/** Batch limits that keep each transaction within etcd's maximum size and number of operations. */
const MAX_BYTES = 1_000_000;
const MAX_OPERATIONS = 128;

type Entry = readonly [key: string, value: string];

/**
 * Starts an API server with as many nodes and pods as Kubernetes supports. Writes these objects directly to
 * etcd, because creating them through the API would take an hour. They never change afterwards. Needs 12 GB
 * of memory.
 */
export async function startBigCluster(): Promise<Cluster> {
  // With the GOGC value that other tests use, the API server would need twice the memory.
  process.env['GOGC'] = '100';
  const cluster = await startCluster({ nodes: 0 }).finally(() => delete process.env['GOGC']);
  const state = await readJson<ClusterState>(cluster.stateFile);
  if (!state) throw new Error('The cluster has ended');
  for (const name of ['kwok', 'kube-scheduler', 'kube-controller-manager']) {
    await sendOrder(state, `kill ${name}`);
  }
  let batch: Entry[] = [];
  let size = 0;
  for (const entry of entries()) {
    if (batch.length === MAX_OPERATIONS || size + entry[1].length > MAX_BYTES) {
      await write(state.dir, batch);
      [batch, size] = [[], 0];
    }
    batch.push(entry);
    size += entry[1].length;
  }
  await write(state.dir, batch);
  return cluster;
}

async function write(dir: string, batch: readonly Entry[]): Promise<void> {
  const success = batch.map(([key, value]) => ({ requestPut: { key: btoa(key), value: btoa(value) } }));
  await callEtcd(dir, 'txn', { success });
}

function* entries(): Generator<Entry> {
  const nodes = Array.from({ length: NODES }, (_, i) => `node-${i + 1}.example.com`);
  for (const name of nodes) yield [`/registry/minions/${name}`, JSON.stringify(node(name))];
  const teams = Array.from({ length: 50 }, (_, i) => `team-${i}`);
  for (const name of ['agents', ...teams]) {
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: metadata(name) };
    yield [`/registry/namespaces/${name}`, JSON.stringify({ ...namespace, status: { phase: 'Active' } })];
  }
  for (let i = 0; i < DAEMON_SETS; i++) yield* workload('DaemonSet', 'agents', `agent-${i}`, nodes);
  for (let i = 0; i < STATEFUL_SETS; i++) {
    const members = Array.from({ length: REPLICAS }, (_, n) => nodes[(i * REPLICAS + n) % NODES] ?? '');
    yield* workload('StatefulSet', teams[i % teams.length] ?? '', `database-${i}`, members);
  }
}

function metadata(name: string, namespace?: string): Readonly<Record<string, unknown>> {
  const created = new Date(Date.now() - Math.random() * 30 * 86_400_000).toISOString();
  return { name, namespace, uid: randomUUID(), creationTimestamp: created.replace(/\.\d+/, '') };
}

function node(name: string): object {
  const made = nodeObject(name) as { readonly metadata: object; readonly status: object };
  const images = Array.from({ length: 50 }, (_, i) => ({ names: [image(`image-${i}`)], sizeBytes: 1e8 }));
  const conditions = [{ type: 'Ready', status: 'True', reason: 'KubeletReady' }];
  return {
    ...made,
    metadata: { ...made.metadata, ...metadata(name) },
    status: { ...made.status, conditions, images },
  };
}

const image = (name: string): string =>
  `registry.example.com/team/${name}@sha256:${'0123456789abcdef'.repeat(4)}`;

/** Yields a ready workload and its pods, one on each of the given nodes. */
function* workload(
  kind: string,
  namespace: string,
  name: string,
  nodes: readonly string[],
): Generator<Entry> {
  const count = nodes.length;
  const labels = { app: name };
  const set = {
    apiVersion: 'apps/v1',
    kind,
    metadata: metadata(name, namespace),
    spec: {
      replicas: count,
      serviceName: name,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
    // The status has the fields of both kinds. The API server ignores unknown fields.
    status: {
      replicas: count,
      readyReplicas: count,
      currentReplicas: count,
      updatedReplicas: count,
      desiredNumberScheduled: count,
      currentNumberScheduled: count,
      updatedNumberScheduled: count,
      numberReady: count,
      numberAvailable: count,
      numberMisscheduled: 0,
    },
  };
  yield [`/registry/${kind.toLowerCase()}s/${namespace}/${name}`, JSON.stringify(set)];
  const template = JSON.stringify(pod(kind, name, set.metadata['uid']));
  for (const [i, node] of nodes.entries()) {
    const own = metadata(
      kind === 'DaemonSet' ? `${name}-${(i + 1e8).toString(36).slice(1)}` : `${name}-${i}`,
      namespace,
    );
    const values: Readonly<Record<string, unknown>> = {
      ...own,
      node,
      hash: randomUUID().replaceAll('-', '').repeat(2),
    };
    const text = template.replaceAll(/<(\w+)>/g, (_, key: string) => String(values[key]));
    yield [`/registry/pods/${namespace}/${String(own['name'])}`, text];
  }
}

const probe = {
  httpGet: { path: '/healthz', port: 'http' },
  timeoutSeconds: 1,
  periodSeconds: 10,
  failureThreshold: 3,
};

const spec = {
  volumes: [{ name: 'config', configMap: { name: 'config', defaultMode: 420 } }],
  containers: [
    {
      name: 'main',
      image: image('main'),
      args: ['--config=/etc/agent/config.yaml', '--log-level=info', '--listen=0.0.0.0:8080'],
      ports: [{ name: 'http', containerPort: 8080, protocol: 'TCP' }],
      env: ['name', 'namespace', 'uid'].map((field) => ({
        name: `POD_${field.toUpperCase()}`,
        valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: `metadata.${field}` } },
      })),
      resources: { limits: { memory: '256Mi' }, requests: { cpu: '100m', memory: '256Mi' } },
      volumeMounts: [{ name: 'config', mountPath: '/etc/agent', readOnly: true }],
      livenessProbe: probe,
      readinessProbe: probe,
      imagePullPolicy: 'IfNotPresent',
      securityContext: { runAsNonRoot: true, capabilities: { drop: ['ALL'] } },
    },
  ],
  restartPolicy: 'Always',
  terminationGracePeriodSeconds: 30,
  dnsPolicy: 'ClusterFirst',
  serviceAccountName: 'default',
  schedulerName: 'default-scheduler',
};

/**
 * Returns a running pod with the placeholders `<name>`, `<namespace>`, `<uid>`, `<creationTimestamp>`,
 * `<node>` and `<hash>`.
 */
function pod(kind: string, set: string, setUid: unknown): object {
  const since = '<creationTimestamp>';
  const selector = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['<node>'] }] };
  const affinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [selector] } };
  const tolerations = [
    'not-ready',
    'unreachable',
    'disk-pressure',
    'memory-pressure',
    'pid-pressure',
    'unschedulable',
  ];
  const podSpec = {
    ...spec,
    nodeName: '<node>',
    affinity: { nodeAffinity: kind === 'DaemonSet' ? affinity : {} },
    tolerations: tolerations.map((key) => ({ key: `node.kubernetes.io/${key}`, operator: 'Exists' })),
  };
  const conditions = ['PodReadyToStartContainers', 'Initialized', 'Ready', 'ContainersReady', 'PodScheduled'];
  const status = {
    phase: 'Running',
    conditions: conditions.map((type) => ({ type, status: 'True', lastTransitionTime: since })),
    hostIP: '10.1.2.3',
    podIP: '10.4.5.6',
    startTime: since,
    containerStatuses: [
      {
        name: 'main',
        state: { running: { startedAt: since } },
        ready: true,
        started: true,
        restartCount: 0,
        image: image('main'),
        imageID: image('main'),
        containerID: 'containerd://<hash>',
      },
    ],
    qosClass: 'Burstable',
  };
  const managed = { operation: 'Update', apiVersion: 'v1', time: since, fieldsType: 'FieldsV1' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: '<name>',
      namespace: '<namespace>',
      uid: '<uid>',
      creationTimestamp: since,
      labels: { app: set, 'controller-revision-hash': '6c9f4d8b7d', 'pod-template-generation': '1' },
      ownerReferences: [{ apiVersion: 'apps/v1', kind, name: set, uid: setUid, controller: true }],
      managedFields: [
        { ...managed, manager: 'kube-controller-manager', fieldsV1: fieldsOf({ spec }) },
        { ...managed, manager: 'kubelet', fieldsV1: fieldsOf({ status }), subresource: 'status' },
      ],
    },
    spec: podSpec,
    status,
  };
}

/** Returns the fields of an object in the format of `managedFields`. */
function fieldsOf(value: object): object {
  const entries = Object.entries(value) as [string, unknown][];
  return Object.fromEntries(
    entries.map(([key, below]) => [`f:${key}`, typeof below === 'object' && below ? fieldsOf(below) : {}]),
  );
}
