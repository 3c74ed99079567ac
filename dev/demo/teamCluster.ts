import { eventually } from '../lib/waiting.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { unreadyLabel } from '../cluster/kwok.ts';
import { nodeObject } from '../cluster/nodes.ts';
import { workload } from '../cluster/workload.ts';

// A cluster with the names and numbers of a team: 8 namespaces, 27 sets, and nodes as four clouds name them.

const NODES_PER_CLOUD = 9;
const zoneOf = (i: number): string => `eu-central-1${'abc'[i % 3]}`;
const suffixOf = (i: number, length: number): string => (7_919 * (i + 11) ** 3).toString(36).slice(-length);

const nodeNames: Readonly<Record<string, (i: number) => string>> = {
  eks: (i) => `ip-10-42-${16 * (i % 3)}-${37 * (i % 6) + 11 + i}.eu-central-1.compute.internal`,
  gke: (i) => `gke-shop-staging-${i < 6 ? 'default-pool-3f2a1b4c' : 'highmem-9d07e6aa'}-${suffixOf(i, 4)}`,
  aks: (i) => `aks-${i < 3 ? 'system-90317254' : 'userpool-28461937'}-vmss00000${i < 3 ? i : i - 3}`,
  openShift: (i) => `shop-staging-7xk2p-${i < 3 ? `master-${i}` : `worker-${zoneOf(i)}-${suffixOf(i, 5)}`}`,
};

/** Two hosts that differ only in their domain. */
const workers = ['fra1', 'ams3'].map((site) => `k8s-worker-01.${site}.example.internal`);
const pools = [
  'default-pool-3fa81c07-h2lx',
  'default-pool-b65d90e4-r8wq',
  'highmem-pool-0c94d3b1-k7pz',
  'highmem-pool-7ab2e658-x4mc',
].map((name) => `gke-shop-${name}`);

function cloudNodes(): readonly object[] {
  return Object.entries(nodeNames).flatMap(([cloud, nameOf]) =>
    Array.from({ length: NODES_PER_CLOUD }, (_, i) => {
      const hasGpu = cloud === 'eks' && i < 2;
      return nodeObject(nameOf(i), {
        labels: { 'topology.kubernetes.io/zone': zoneOf(i), pool: hasGpu ? 'gpu' : 'general' },
        ...(hasGpu && { taints: [{ key: 'nvidia.com/gpu', effect: 'NoSchedule' }] }),
      });
    }),
  );
}

function container(name: string): object {
  const resources = { requests: { cpu: '50m', memory: '64Mi' } };
  return { name: 'main', image: `example.test/${name}:1`, ports: [{ containerPort: 8080 }], resources };
}

function daemonSet(namespace: string, name: string, podSpec: object = {}) {
  return workload('DaemonSet', name, { namespace, podSpec: { containers: [container(name)], ...podSpec } });
}

/** Returns a StatefulSet with a claim template. */
export function statefulSet(
  namespace: string,
  name: string,
  replicas: number,
  storageClassName = 'standard',
  podSpec: object = {},
) {
  const resources = { requests: { storage: '1Gi' } };
  const claim = { accessModes: ['ReadWriteOnce'], storageClassName, resources };
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  return workload('StatefulSet', name, {
    namespace,
    spec: {
      serviceName: name,
      replicas,
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
    podSpec: { containers: [{ ...container(name), volumeMounts }], ...podSpec },
  });
}

const everywhere = { tolerations: [{ operator: 'Exists' }] };
const on = (nodeSelector: object) => ({ ...everywhere, nodeSelector });

export const alertmanager = 'alertmanager-kube-prometheus-stack-alertmanager';
export const prometheus = 'prometheus-kube-prometheus-stack-prometheus';

const sets = [
  daemonSet('kube-system', 'aws-node', everywhere),
  daemonSet('kube-system', 'kube-proxy', everywhere),
  daemonSet('kube-system', 'ebs-csi-node', everywhere),
  daemonSet('kube-system', 'ebs-csi-node-windows', on({ 'kubernetes.io/os': 'windows' })),
  daemonSet('kube-system', 'nvidia-device-plugin', on({ pool: 'gpu' })),
  daemonSet('monitoring', 'kube-prometheus-stack-prometheus-node-exporter', everywhere),
  daemonSet('logging', 'fluent-bit'),
  statefulSet('monitoring', prometheus, 2),
  statefulSet('monitoring', alertmanager, 3),
  statefulSet('monitoring', 'thanos-storegateway', 2),
  statefulSet('logging', 'loki-write', 3),
  statefulSet('logging', 'loki-backend', 2),
  statefulSet('logging', 'loki-chunks-cache', 1),
  statefulSet('argocd', 'argocd-application-controller', 1),
  statefulSet('analytics', 'clickhouse-shard0', 2),
  statefulSet('analytics', 'airflow-worker', 0),
  statefulSet('analytics', 'airflow-triggerer', 1),
  statefulSet('checkout', 'checkout-postgresql-primary', 1),
  statefulSet('checkout', 'checkout-postgresql-read', 2),
  statefulSet('checkout', 'checkout-redis-node', 3),
  ...['prod', 'staging'].map((stage, i) =>
    statefulSet(
      'checkout',
      `orders-${stage}-postgresql-primary`,
      1,
      'standard',
      on({ 'kubernetes.io/hostname': workers[i] }),
    ),
  ),
  statefulSet('messaging', 'kafka-controller', 3),
  statefulSet('messaging', 'kafka-broker', 3),
  statefulSet('messaging', 'rabbitmq', 3),
  statefulSet('search', 'opensearch-cluster-master', 3),
  statefulSet('search', 'opensearch-cluster-data', 2, 'gp3-fast'),
];

export function headlessService({ metadata }: ReturnType<typeof workload>): object {
  const spec = { clusterIP: 'None', selector: { app: metadata.name } };
  return { apiVersion: 'v1', kind: 'Service', metadata, spec };
}

/** Adds the nodes and sets. All become ready but opensearch-cluster-data, whose storage class is missing. */
export async function addTeam(cluster: Cluster): Promise<void> {
  const names = new Set(
    sets.map(({ metadata }) => metadata.namespace).filter((name) => name !== 'kube-system'),
  );
  const namespaces = [...names].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  await cluster.apply(
    ...namespaces,
    ...cloudNodes(),
    ...[...workers, ...pools].map((name) => nodeObject(name)),
  );
  const services = sets.filter(({ kind }) => kind === 'StatefulSet').map(headlessService);
  await cluster.apply(...services, ...sets);
  await eventually('the sets are ready', async () => (await countUnready(cluster)) === 1, 180_000);
}

interface LiveSet {
  readonly spec: { readonly replicas?: number };
  readonly status: Partial<Record<'readyReplicas' | 'numberReady' | 'desiredNumberScheduled', number>>;
}

async function countUnready({ api }: Cluster): Promise<number> {
  const paths = ['statefulsets', 'daemonsets'].map((resource) => `/apis/apps/v1/${resource}`);
  const lists = await Promise.all(paths.map((path) => api.get<{ items: LiveSet[] }>(path)));
  const isUnready = ({ spec, status }: LiveSet): boolean =>
    (status.readyReplicas ?? status.numberReady ?? 0) < (spec.replicas ?? status.desiredNumberScheduled ?? 1);
  return lists.flatMap(({ items }) => items).filter(isUnready).length;
}

/** Blocks the rollout of rabbitmq, and makes one of Prometheus' two pods unready. */
export async function breakTeam(cluster: Cluster): Promise<void> {
  await cluster.must(['-n', 'messaging', 'set', 'resources', 'statefulset/rabbitmq', '--requests=cpu=32']);
  await cluster.must(['-n', 'monitoring', 'label', 'pod', `${prometheus}-1`, `${unreadyLabel}=true`]);
}
