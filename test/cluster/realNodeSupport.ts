import { realNodeOptions, sharedCluster, type Cluster } from '../../dev/cluster/cluster.ts';
import { realNodeSupport } from '../../dev/cluster/realNode/support.ts';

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
