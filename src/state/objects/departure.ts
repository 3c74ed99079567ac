import type { Node } from './objects.ts';

/** The taints of leaving nodes, from Cluster Autoscaler, Karpenter, GKE and AWS Node Termination Handler. */
const LEAVING_TAINTS = [
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
  'cloud.google.com/impending-node-termination',
  'aws-node-termination-handler/spot-itn',
  'aws-node-termination-handler/asg-lifecycle-termination',
  'aws-node-termination-handler/scheduled-maintenance',
  'aws-node-termination-handler/rebalance-recommendation',
];

export function isLeavingTaint(key: string): boolean {
  return LEAVING_TAINTS.includes(key);
}

/** Returns whether a node's removal or shutdown was `announced`, or it is only `cordoned`. */
export function detectDeparture(node: Node): 'announced' | 'cordoned' | undefined {
  const { meta, taints, conditions, unschedulable } = node;
  // The message of a graceful shutdown (pkg/kubelet/nodeshutdown).
  const isShuttingDown = conditions.some(({ message }) => message?.includes('node is shutting down'));
  if (isShuttingDown || meta.deleting !== undefined || taints.some(({ key }) => isLeavingTaint(key)))
    return 'announced';
  return unschedulable ? 'cordoned' : undefined;
}
