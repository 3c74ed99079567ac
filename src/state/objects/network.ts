import type { V1DaemonSet } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import type { Node } from './objects.ts';

/** The container runtime's folder for CNI configuration. Distributions move it, and MicroK8s renames it. */
const CNI_FOLDER = /\/(?:cni\/net\.d|cni-network)\/?$/;

/** Plugins that extend another plugin's configuration. They fail along with it, so they prove nothing. */
const CHAINED_PLUGINS = /multus|whereabouts|(?:istio|linkerd|kuma|consul)-cni/;

/** Returns whether a DaemonSet uses the node's network, and can write the CNI configuration. */
export function isNetworkPlugin({ metadata, spec }: Json<V1DaemonSet>): boolean {
  const { hostNetwork, volumes = [], containers = [], initContainers = [] } = spec?.template?.spec ?? {};
  if (!hostNetwork || CHAINED_PLUGINS.test(metadata?.name ?? '')) return false;
  const mounts = [...initContainers, ...containers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes.some(
    ({ name, hostPath }) =>
      CNI_FOLDER.test(hostPath?.path ?? '') && mounts.some((mount) => mount.name === name && !mount.readOnly),
  );
}

const CILIUM_TAINT = 'node.cilium.io/agent-not-ready';

/** The taints that a node has until its network plugin runs. */
export const NETWORK_TAINTS = ['node.kubernetes.io/network-unavailable', CILIUM_TAINT];

/** If the kubelet has several errors, it lists them in brackets, and this doesn't match. */
const NO_NETWORK = /^container runtime network not ready: NetworkReady=false/;

/**
 * Returns the evidence that a node lacks a network for pods: the kubelet's message, the condition
 * NetworkUnavailable, or Cilium's taint. Returns undefined if the node isn't ready for another reason,
 * because the status of its pods may then be stale.
 */
export function networkFault(node: Node | undefined): 'kubelet' | 'condition' | 'cilium' | undefined {
  const ready = node?.conditions.find(({ type }) => type === 'Ready');
  if (ready?.status === 'False' && NO_NETWORK.test(ready.message ?? '')) return 'kubelet';
  if (!node || ready?.status !== 'True') return undefined;
  if (node.conditions.some(({ type }) => type === 'NetworkUnavailable')) return 'condition';
  return node.taints.some(({ key }) => key === CILIUM_TAINT) ? 'cilium' : undefined;
}
