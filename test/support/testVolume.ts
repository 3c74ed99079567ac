import type { Cluster } from '../../dev/cluster/cluster.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { fileRequests, type Volume } from '../../src/features/files/protocol.ts';
import { clusterRef } from '../../src/state/objects/refs.ts';
import { stateRequests } from '../../src/state/protocol.ts';
import type { Pod } from '../cluster/controllers.ts';
import type { TestWorker } from './worker.ts';

/** The fields of a container that does nothing. */
export const IDLE = { command: ['sh', '-c', 'trap exit TERM; sleep 86400 & wait'] };

/** Waits until a pod on the real node has started. */
export async function untilStarted(cluster: Cluster, namespace: string, pod: string): Promise<void> {
  const hasStarted = async () => (await cluster.get<Pod>('pod', pod, namespace))?.status?.phase === 'Running';
  await eventually(`${pod} has started`, hasStarted, 180_000);
}

/** Returns the volume of a claim in the worker's context. */
export async function testVolume({ client }: TestWorker, namespace: string, name: string): Promise<Volume> {
  const cluster = clusterRef(await client.request(stateRequests.where));
  return client.request(fileRequests.claim, { ...cluster, namespace, name });
}
