import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { clustersInUse, type Cluster } from '../../dev/cluster/cluster.ts';
import type { Listed } from '../../dev/cluster/objects.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import type { Json } from '../../src/kube/api/types.ts';
import type { Operation } from '../../src/operations/operation.ts';

// Waits for what the controllers report, never for a period of time.

export type Pod = Json<V1Pod> & Listed;
export type LiveSet = Json<V1StatefulSet> & Listed;

export function isReady(pod: Pod | undefined): boolean {
  const ready = pod?.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' && !pod?.metadata.deletionTimestamp;
}

function isObserved({ metadata, status }: LiveSet): boolean {
  return status?.observedGeneration === metadata.generation;
}

/**
 * Waits until the controllers have seen the latest spec of each set in a namespace. By then, they have
 * created its revision.
 */
export async function untilObserved(cluster: Cluster, namespace: string): Promise<void> {
  for (const kind of ['statefulsets', 'daemonsets']) {
    await eventually(`the ${kind} in ${namespace} are observed`, async () =>
      (await cluster.list<LiveSet>(kind, namespace)).every(
        (set) => isObserved(set) || set.metadata.deletionTimestamp,
      ),
    );
  }
}

/**
 * Waits for the controllers in all namespaces that an operation names. A plan that is made earlier differs
 * from one that is made later.
 */
export async function untilPlannable(operation: Operation): Promise<void> {
  for (const namespace of new Set(namespacesIn(operation)))
    for (const cluster of clustersInUse()) await untilObserved(cluster, namespace);
}

function namespacesIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]: [string, unknown]) =>
    key === 'namespace' && typeof field === 'string' ? field : namespacesIn(field),
  );
}

/**
 * Waits until a StatefulSet has exactly its pods, all are ready, and its status describes them. The status
 * alone isn't enough: it still counts a pod as ready that a rollout has just deleted.
 */
export function untilReady(cluster: Cluster, namespace: string, name: string): Promise<LiveSet> {
  return eventually(`the pods of ${name} are ready`, async () => {
    const set = await cluster.get<LiveSet>('statefulset', name, namespace);
    if (!set || !isObserved(set)) return false;
    const { replicas = 0, readyReplicas = 0, updatedReplicas = 0, updateRevision } = set.status ?? {};
    if (replicas !== set.spec?.replicas || readyReplicas !== replicas) return false;
    const pods = (await cluster.list<Pod>('pods', namespace)).filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === set.metadata.uid),
    );
    const updated = pods.filter(
      ({ metadata }) => metadata.labels?.['controller-revision-hash'] === updateRevision,
    );
    return pods.length === replicas && pods.every(isReady) && updated.length === updatedReplicas && set;
  });
}
