import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import { type PodOnServer, readSets, type SetOnServer } from '../../walk/setOnServer.ts';

// Waits for the controllers. Nothing here uses the code under test.

export type Sets = ReadonlyMap<string, SetOnServer>;

/** Returns whether a pod lacks a node or its ConfigMap for good. */
export function isStuck({ isPending, live: { metadata, spec, status } }: PodOnServer): boolean {
  const lacksConfigMap = spec?.volumes?.some(({ configMap }) => configMap) && status?.startTime;
  return isPending || (Boolean(lacksConfigMap) && !metadata.deletionTimestamp);
}

function isIdle({ set: { kind, metadata, status = {} }, pods }: SetOnServer): boolean {
  if (metadata.deletionTimestamp || status.observedGeneration !== metadata.generation) return false;
  if (!pods.every((pod) => pod.isReady || isStuck(pod))) return false;
  if (kind === 'DaemonSet') return pods.length >= (status.desiredNumberScheduled ?? 0);
  const ready = pods.filter(({ isReady }) => isReady);
  return status.replicas === pods.length && (status.readyReplicas ?? 0) === ready.length;
}

function versionsOf(sets: Sets): string {
  const pods = [...sets.values()].flatMap((set) => set.pods);
  return pods.map(({ live }) => live.metadata.resourceVersion).join();
}

/**
 * Returns the sets once no pod is changing, `isDone` holds, and further syncs of all controllers have changed
 * no pod. A controller's cache can be behind in the first of these syncs.
 */
export async function settle(
  cluster: Cluster,
  namespace: string,
  isDone: (sets: Sets) => boolean,
): Promise<Sets> {
  const untilIdle = (): Promise<Sets> =>
    eventually(
      'the controllers are idle',
      async () => {
        const sets = await readSets(cluster, namespace);
        return isDone(sets) && [...sets.values()].every(isIdle) && sets;
      },
      120_000,
    );
  let sets = await untilIdle();
  for (let idleSyncs = 0; idleSyncs < 2;) {
    const reset = { status: { observedGeneration: 0 } };
    for (const [name, { set }] of sets)
      await cluster.patch(set.kind.toLowerCase(), `${name}/status`, namespace, reset);
    const synced = await untilIdle();
    idleSyncs = versionsOf(synced) === versionsOf(sets) ? idleSyncs + 1 : 0;
    sets = synced;
  }
  return sets;
}
