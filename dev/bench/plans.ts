import { clientOf } from '../../test/cluster/support.ts';
import { untilReady } from '../../test/cluster/controllers.ts';
import type { Operation } from '../../src/operations/operation.ts';
import { startCluster, type Cluster } from '../cluster/cluster.ts';
import { workload } from '../cluster/workload.ts';
import { duration, percentile, round } from './statistics.ts';
import type { BenchResult } from './types.ts';
import { makePlan } from '../../src/operations/planners.worker.ts';

const KINDS = 300;
const REPLICAS = 5;
const ROUNDS = 11;
const namespace = 'default';

/**
 * Measures the plans of everyday operations in a cluster with many kinds, in turns with a dry run of kubectl.
 */
export async function run(): Promise<BenchResult[]> {
  await using cluster = await startCluster({ nodes: 4 });
  await prepare(cluster);
  const client = await clientOf(cluster.kubeconfig);
  let requests = 0;
  const send = client.request.bind(client);
  client.request = (request) => {
    requests++;
    return send(request);
  };
  const set = { kind: 'StatefulSet', namespace, name: 'db' } as const;
  const operations: Readonly<Record<string, Operation>> = {
    'Delete Pod': { type: 'deletePods', pods: [{ namespace, name: 'db-0' }] },
    Scale: { type: 'scale', set, replicas: REPLICAS + 2 },
    Restart: { type: 'restart', sets: [set] },
  };
  const results: BenchResult[] = [];
  try {
    for (const [title, operation] of Object.entries(operations)) {
      const [ours, peer]: [number[], number[]] = [[], []];
      let mostRequests = 0;
      for (let i = 0; i < ROUNDS; i++) {
        requests = 0;
        ours.push(await duration(() => makePlan(client, operation)));
        mostRequests = Math.max(mostRequests, requests);
        peer.push(await duration(() => cluster.must(['delete', 'pod', 'db-0', '--dry-run=server'])));
      }
      results.push(...resultsOf(title, percentile(ours, 0.5), percentile(peer, 0.5), mostRequests));
    }
  } finally {
    client.dispose();
  }
  return results;
}

async function prepare(cluster: Cluster): Promise<void> {
  for (let i = 0; i < KINDS; i++) {
    const group = `group${i}.example.com`;
    const version = {
      name: 'v1',
      served: true,
      storage: true,
      schema: { openAPIV3Schema: { type: 'object' } },
    };
    await cluster.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `widgets.${group}` },
      spec: { group, scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions: [version] },
    });
  }
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const spec = { replicas: REPLICAS, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] };
  const podSpec = { containers: [{ name: 'main', image: 'db:1' }] };
  await cluster.apply(workload('StatefulSet', 'db', { namespace, spec, podSpec }));
  await untilReady(cluster, namespace, 'db');
}

function resultsOf(title: string, ours: number, peer: number, requests: number): readonly BenchResult[] {
  const setting = `${REPLICAS} pods with claims, ${KINDS} CustomResourceDefinitions`;
  return [
    {
      name: `plan of ${title}`,
      unit: 'ms',
      ours: round(ours),
      peer: round(peer),
      peerName: 'kubectl delete --dry-run=server',
      ratio: round(ours / peer),
      note: `median of ${ROUNDS} rounds in turns; ${setting}`,
    },
    {
      name: `plan of ${title}: requests`,
      unit: 'requests',
      ours: requests,
      note: `the most in ${ROUNDS} rounds`,
    },
  ];
}
