import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { V1Pod, V1PodSpec } from '@kubernetes/client-node';
import type { Json } from '../../src/kube/api/types.ts';
import { nodeExporter } from '../../src/manifests/scaffold/nodeExporter.ts';
import { previewObjects } from '../../src/manifests/scaffold/scaffold.ts';
import { zookeeper } from '../../src/manifests/scaffold/zookeeper.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { simulatedLabel } from '../cluster/nodes.ts';
import { eventually } from '../lib/waiting.ts';
import { headlessService, statefulSet } from './teamCluster.ts';

// The demo's second namespace. It sorts after that of the first steps, so that mongodb-0 stays in sight.

const namespace = 'shop';

/** The manifest of a set that requests more CPU than a node has. */
export const brokenManifest = join(import.meta.dirname, 'cache.yaml');

interface Manifest {
  readonly kind: string;
  readonly spec?: { readonly template?: { readonly spec: V1PodSpec } };
}

/** Adds a DaemonSet, a quorum system, the broken manifest, and a set whose storage class is missing. */
export async function addShop(cluster: Cluster): Promise<void> {
  const uploads = statefulSet(namespace, 'uploads', 1, 'fast-ssd');
  const scaffolded = [zookeeper(), nodeExporter()]
    .flatMap((system) => previewObjects(system, { namespace }))
    .filter(({ kind }) => kind !== 'Namespace');
  const objects = [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    ...scaffolded.map((object) => object.toJs()),
    headlessService(uploads),
    uploads,
  ] as readonly Manifest[];
  for (const pod of objects.flatMap(({ spec }) => spec?.template?.spec ?? [])) {
    // The real node doesn't have these images.
    pod.nodeSelector = { ...pod.nodeSelector, ...simulatedLabel };
    // Beside the real node, the simulated ones are small, and must keep room for the user's DaemonSet.
    for (const { resources } of pod.containers)
      if (resources?.requests) resources.requests['memory'] = '32Mi';
  }
  const documents = [
    ...objects.map((object) => JSON.stringify(object)),
    await readFile(brokenManifest, 'utf8'),
  ];
  // Apply Manifest continues from what kubectl has applied. The comment tells kubectl that this is YAML.
  await cluster.must(['apply', '-f', '-'], { input: ['# shop', ...documents].join('\n---\n') });
}

/** Gives one pod of node-exporter the status of a container that was killed for memory, and has recovered. */
export async function addRestart(cluster: Cluster): Promise<void> {
  const isReadyExporter = ({ metadata, status }: Json<V1Pod>) =>
    metadata?.ownerReferences?.[0]?.name === 'node-exporter' && status?.containerStatuses?.[0]?.ready;
  const { metadata, status } = await eventually(
    'a ready pod of node-exporter',
    async () => (await cluster.list<Json<V1Pod>>('pods', namespace)).find(isReadyExporter),
    120_000,
  );
  const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();
  const terminated = { reason: 'OOMKilled', exitCode: 137, startedAt: hoursAgo(50), finishedAt: hoursAgo(7) };
  const restarted = {
    ...status?.containerStatuses?.[0],
    restartCount: 1,
    state: { running: { startedAt: terminated.finishedAt } },
    lastState: { terminated },
  };
  const patch = JSON.stringify({ status: { containerStatuses: [restarted] } });
  const pod = ['-n', namespace, `pod/${metadata?.name}`];
  await cluster.must(['patch', ...pod, '--subresource=status', '--type=merge', '-p', patch]);
}
