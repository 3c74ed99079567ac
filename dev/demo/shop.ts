import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeExporter } from '../../src/manifests/scaffold/nodeExporter.ts';
import { previewObjects } from '../../src/manifests/scaffold/scaffold.ts';
import { zookeeper } from '../../src/manifests/scaffold/zookeeper.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { simulatedLabel } from '../cluster/nodes.ts';
import { headlessService, statefulSet } from './teamCluster.ts';

// The demo's second namespace. It sorts after that of the first steps, so that mongodb-0 stays in sight.

const namespace = 'shop';

/** The manifest of a set that requests more CPU than a node has. */
export const brokenManifest = join(import.meta.dirname, 'cache.yaml');

interface Manifest {
  readonly kind: string;
  readonly spec?: { readonly template?: { readonly spec: { nodeSelector?: object } } };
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
  // The real node doesn't have these images.
  for (const pod of objects.flatMap(({ spec }) => spec?.template?.spec ?? []))
    pod.nodeSelector = { ...pod.nodeSelector, ...simulatedLabel };
  const documents = [
    ...objects.map((object) => JSON.stringify(object)),
    await readFile(brokenManifest, 'utf8'),
  ];
  // Apply Manifest continues from what kubectl has applied. The comment tells kubectl that this is YAML.
  await cluster.must(['apply', '-f', '-'], { input: ['# shop', ...documents].join('\n---\n') });
}
