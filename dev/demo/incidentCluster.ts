import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { V1Pod } from '@kubernetes/client-node';
import { RecordingProxy } from '../../test/support/recordingProxy.ts';
import { targetOf } from '../../test/cluster/support.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { held, kwokObject, unreadyLabel } from '../cluster/kwok.ts';
import { nodeObject } from '../cluster/nodes.ts';
import { usageAnnotations } from '../cluster/simulatedUsage.ts';
import { untilPasses } from '../lib/waiting.ts';

// A cluster with five incidents: a failed node, a bad image in a rollout, a crash loop, a missing storage class and a full volume. The
// controllers are real. What a kubelet would report is faked: the status of containers, their logs and events, and the volume statistics.

const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];
const NODES = Array.from({ length: 12 }, (_, i) => `worker-${i + 1}`);
const FAILED = 'worker-7';

/** The number of replicas is 0 for a DaemonSet. */
const WORKLOADS: readonly (readonly [namespace: string, name: string, replicas: number, image: string])[] = [
  ['kube-system', 'ebs-csi-node', 0, 'aws-ebs-csi-driver:v1.50.0'],
  ['monitoring', 'node-exporter', 0, 'prom/node-exporter:v1.9.1'],
  ['monitoring', 'alertmanager', 3, 'prom/alertmanager:v0.28.1'],
  ['monitoring', 'prometheus', 2, 'prom/prometheus:v3.5.0'],
  ['payments', 'ledger', 3, 'postgres:17.6'],
  ['payments', 'sessions', 1, 'redis:8.2'],
  ['search', 'elastic', 2, 'elasticsearch:9.1.4'],
  ['streaming', 'kafka', 5, 'apache/kafka:4.0.0'],
  ['streaming', 'zookeeper', 3, 'zookeeper:3.9.4'],
];

function workload([namespace, name, replicas, image]: (typeof WORKLOADS)[number]): readonly object[] {
  const resources = { requests: { cpu: '100m', memory: '256Mi' }, limits: { cpu: '500m', memory: '1Gi' } };
  const usage = {
    [usageAnnotations.cpu]: `${name.length * 20}m`,
    [usageAnnotations.memory]: `${image.length * 25}Mi`,
  };
  const placement =
    name === 'sessions'
      ? { nodeSelector: { 'kubernetes.io/hostname': FAILED } }
      : replicas > 0 && { nodeSelector: { pool: 'data' } };
  const template = {
    metadata: { labels: { app: name }, annotations: usage },
    spec: { containers: [{ name, image, resources }], ...placement },
  };
  const spec = { selector: { matchLabels: { app: name } }, template };
  const metadata = {
    name,
    namespace,
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace },
  };
  if (replicas === 0) return [{ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec }];
  const storage = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } };
  const storageClassName = name === 'elastic' ? 'fast-ssd' : 'standard';
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: { ...storage, storageClassName } }];
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { clusterIP: 'None', selector: { app: name } } },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata,
      spec: { ...spec, replicas, serviceName: name, volumeClaimTemplates },
    },
  ];
}

/** Creates the workloads in a cluster without nodes, and breaks them. Returns a proxy that adds volume statistics, and its kubeconfig. */
export async function createIncidents(
  cluster: Cluster,
): Promise<{ proxy: RecordingProxy; kubeconfig: string }> {
  const labels = (name: string, i: number) => ({
    'topology.kubernetes.io/zone': ZONES[Math.floor(i / 4)] ?? '',
    pool: name === FAILED ? 'cache' : 'data',
  });
  await cluster.apply(
    ...NODES.map((name, i) => nodeObject(name, { labels: labels(name, i) })),
    ...[...new Set(WORKLOADS.map(([name]) => name))].map((name) => ({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name },
    })),
  );
  await cluster.apply(...WORKLOADS.flatMap(workload));
  for (const [namespace, name, replicas] of WORKLOADS) {
    const path = `${replicas > 0 ? 'statefulset' : 'daemonset'}/${name}`;
    if (name !== 'elastic') await cluster.must(['-n', namespace, 'rollout', 'status', path, '--timeout=50s']);
  }
  await breakImage(cluster);
  await crash(cluster);
  await failNode(cluster);
  return fillVolume(cluster);
}

async function failNode(cluster: Cluster): Promise<void> {
  await cluster.setNodeReady(FAILED, false);
  const conditions = [{ type: 'Ready', message: 'container runtime is down, PLEG is not healthy' }];
  await cluster.must([
    'patch',
    'node',
    FAILED,
    '--subresource=status',
    '-p',
    JSON.stringify({ status: { conditions } }),
  ]);
}

async function report(
  cluster: Cluster,
  namespace: string,
  name: string,
  status: object,
  event: object,
): Promise<void> {
  const { metadata, spec } = (await cluster.get<V1Pod>('pod', name, namespace)) ?? {};
  const [{ name: container = '', image } = {}] = spec?.containers ?? [];
  const now = new Date().toISOString();
  const conditions = ['Ready', 'ContainersReady'].map((type) => ({
    type,
    status: 'False',
    lastTransitionTime: now,
  }));
  const containerStatuses = [
    { name: container, image, imageID: '', ready: false, restartCount: 0, ...status },
  ];
  await cluster.patch('pod', `${name}/status`, namespace, { status: { conditions, containerStatuses } });
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name, namespace },
    type: 'Warning',
    lastTimestamp: now,
    involvedObject: { kind: 'Pod', namespace, name, uid: metadata?.uid },
    ...event,
  });
}

async function breakImage(cluster: Cluster): Promise<void> {
  const image = 'apache/kafka:4.1.O';
  const template = { metadata: { annotations: held }, spec: { containers: [{ name: 'kafka', image }] } };
  await cluster.must([
    '-n',
    'streaming',
    'patch',
    'statefulset/kafka',
    '-p',
    JSON.stringify({ spec: { template } }),
  ]);
  await untilPasses(async () => {
    const { spec, status } = (await cluster.get<V1Pod>('pod', 'kafka-4', 'streaming')) ?? {};
    if (spec?.containers[0]?.image !== image || !status?.containerStatuses)
      throw new Error("kafka-4 isn't updated");
  });
  const error = `rpc error: code = NotFound desc = failed to resolve reference "docker.io/${image}": not found`;
  const waiting = {
    reason: 'ImagePullBackOff',
    message: `Back-off pulling image "${image}": ErrImagePull: ${error}`,
  };
  const event = { reason: 'Failed', message: `Failed to pull image "${image}": ${error}`, count: 4 };
  await report(cluster, 'streaming', 'kafka-4', { state: { waiting } }, event);
}

async function crash(cluster: Cluster): Promise<void> {
  const [namespace, name] = ['payments', 'ledger-1'];
  const file = join(cluster.dir, 'ledger.log');
  const lines = [
    'LOG:  starting PostgreSQL 17.6 on x86_64-pc-linux-gnu',
    'LOG:  entering standby mode',
    'FATAL:  recovery aborted because of insufficient parameter settings',
    'DETAIL:  max_connections = 100 is a lower setting than on the primary server, where its value was 300.',
    'LOG:  database system is shut down',
  ];
  await writeFile(file, lines.map((line) => `${new Date().toISOString()} stderr F ${line}\n`).join(''));
  await cluster.apply(
    kwokObject('Logs', { namespace, name }, { logs: [{ logsFile: file, previousLogsFile: file }] }),
  );
  for (const [i, role] of ['master', 'replica', 'replica'].entries())
    await cluster.must(['-n', namespace, 'label', `pod/ledger-${i}`, `spilo-role=${role}`]);
  await cluster.must(['-n', namespace, 'label', `pod/${name}`, `${unreadyLabel}=true`]);
  await cluster.must(['-n', namespace, 'wait', `pod/${name}`, '--for=condition=Ready=false']);
  const status = {
    restartCount: 7,
    state: {
      waiting: { reason: 'CrashLoopBackOff', message: 'back-off 5m0s restarting failed container=ledger' },
    },
    lastState: { terminated: { reason: 'Error', exitCode: 1, finishedAt: new Date().toISOString() } },
  };
  const event = { reason: 'BackOff', message: 'Back-off restarting failed container ledger', count: 31 };
  await report(cluster, namespace, name, status, event);
}

async function fillVolume(cluster: Cluster): Promise<{ proxy: RecordingProxy; kubeconfig: string }> {
  const proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  const volume = WORKLOADS.flatMap(([namespace, set, replicas]) =>
    Array.from({ length: replicas }, (_, i) => {
      const capacityBytes = 10 * 2 ** 30;
      const usedBytes = capacityBytes * (set === 'prometheus' ? 0.96 - 0.15 * i : 0.3 + 0.04 * i);
      const pvcRef = { namespace, name: `data-${set}-${i}` };
      return { pvcRef, capacityBytes, usedBytes, availableBytes: capacityBytes - usedBytes };
    }),
  ).filter(({ pvcRef }) => !/elastic|sessions/.test(pvcRef.name));
  for (const node of NODES)
    proxy.fakes.set(`/api/v1/nodes/${node}/proxy/stats/summary`, { pods: [{ volume }] });
  const kubeconfig = await proxy.start('default');
  await cluster.must(['config', '--kubeconfig', kubeconfig, 'rename-context', 'recorded', 'prod-eu']);
  return { proxy, kubeconfig };
}
