import { realNodeOptions, sharedCluster, type Cluster } from '../../dev/cluster/cluster.ts';
import { realNodeSupport } from '../../dev/cluster/realNode/support.ts';
import { eventually } from '../../dev/lib/waiting.ts';

const support = await realNodeSupport();

/** The reason to skip tests that need the real node, or false. */
export const skip = support.ok ? false : `No real node: ${support.why}. ${support.remedy}`;

/**
 * Returns the cluster that all tests of the real node share. Only the pods of DaemonSets are scheduled on its
 * simulated nodes.
 */
export async function realNodeCluster(): Promise<Cluster> {
  const cluster = await sharedCluster(realNodeOptions);
  await cluster.patch('node', 'worker-1', undefined, { spec: { unschedulable: true } });
  return cluster;
}

/** Waits until the running pods of MongoDB's scaffold have initiated their replica set, or have found one. */
export async function untilInitiated(
  kubectl: (...args: string[]) => Promise<string>,
  set: string,
): Promise<void> {
  const isDone = async (): Promise<boolean> =>
    (await kubectl('logs', `${set}-2`, '--container=initiate')).includes('Nothing left to do.');
  await eventually('the replica set to be initiated', isDone, 300_000, 2_000);
}
