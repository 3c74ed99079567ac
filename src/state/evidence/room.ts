import type { V1Pod } from '@kubernetes/client-node';
import { LRUCache } from 'lru-cache';
import { memo } from '../../base/memo.ts';
import type { Json } from '../../kube/api/types.ts';
import { parseRejections } from '../causes/schedulerMessage.ts';
import { parseAmount, sumRequests } from '../needs/requests.ts';
import { usableNodes } from '../needs/usableNodes.ts';
import type { Node, Pod } from '../objects/objects.ts';
import type { Shortage, VolumeFacts } from '../objects/podEvidence.ts';
import { placementSpec } from '../objects/trim.ts';
import type { Session } from '../session/session.ts';
import type { Reads } from './reads.ts';

// Reads what the pods on a node leave of its resources.

/** The number of nodes whose free resources are added up. Each costs a request. */
const MAX_MEASURED_NODES = 3;

type PodsByNode = LRUCache<string, Promise<readonly Json<V1Pod>[] | undefined>>;
/** Pending pods often wait for the same nodes. */
const listedPods = new WeakMap<Session, PodsByNode>();

/** Compares the pod's unmet requests with the room on the largest nodes that it may use. */
export async function readShortages(
  reads: Reads,
  pod: Pod,
  { spec = {} }: Json<V1Pod>,
  volumes: readonly VolumeFacts[],
): Promise<readonly Shortage[]> {
  const { nodes = [] } = reads.session.store;
  const message = pod.conditions.find(({ type }) => type === 'PodScheduled')?.message ?? '';
  const resources = parseRejections(message).flatMap(({ cause, values }) =>
    cause === 'insufficient-resources' ? (values['resource'] ?? []) : [],
  );
  if (resources.length === 0 || nodes.length === 0) return [];
  const usable = usableNodes(placementSpec(spec), volumes, nodes, message);
  if (usable.type === 'blocked') return [];
  return Promise.all(
    resources.map(async (resource) => ({
      resource,
      requested: sumRequests(spec, resource),
      nodes: resource === 'cpu' || resource === 'memory' ? await readRoom(reads, usable.nodes, resource) : [],
    })),
  );
}

async function readRoom(
  reads: Reads,
  nodes: readonly Node[],
  resource: 'cpu' | 'memory',
): Promise<Shortage['nodes']> {
  const largest = nodes
    .map(({ meta, allocatable }) => ({
      name: meta.name,
      allocatable: parseAmount(allocatable?.[resource]),
    }))
    .sort((a, b) => b.allocatable - a.allocatable)
    .slice(0, MAX_MEASURED_NODES);
  const room = [];
  for (const node of largest) {
    const pods = await listPodsOn(reads, node.name);
    if (!pods) break;
    const requested = pods.reduce((sum, { spec = {} }) => sum + sumRequests(spec, resource), 0);
    room.push({ ...node, free: Math.max(0, node.allocatable - requested) });
  }
  return room;
}

/** Lists the pods that hold resources on a node, including those that don't belong to a set. */
export async function listPodsOn(reads: Reads, node: string): Promise<readonly Json<V1Pod>[] | undefined> {
  const fieldSelector = `spec.nodeName=${node},status.phase!=Failed,status.phase!=Succeeded`;
  const cache = memo(
    listedPods,
    reads.session,
    (): PodsByNode => new LRUCache({ max: 2 * MAX_MEASURED_NODES, ttl: 15_000 }),
  );
  return memo(cache, node, async () => {
    const list = await reads.request('pods', ({ core }) => core.listPodForAllNamespaces({ fieldSelector }));
    return list?.items;
  });
}
