import type { StateFacts } from '../members/podState.ts';
import { networkFault } from '../objects/network.ts';
import type { Node, Pod } from '../objects/objects.ts';
import { matchReason } from './cause.ts';
import type { PluginProblem, Reason } from './reason.ts';

export interface NetworkSources {
  /** Looks up a node. Absent if nodes can't be listed. */
  readonly node?: (name: string) => Node | undefined;
  /** Returns what is wrong with a node's network plugin. If `container` is set, the plugin must have it. */
  readonly pluginProblem?: (node: string, container?: string) => PluginProblem | undefined;
}

/** Returns why a node lacks a network for pods, or undefined if nothing proves that it does. */
export function networkReason(name: string, sources: NetworkSources): Reason | undefined {
  const fault = networkFault(sources.node?.(name));
  if (!fault) return undefined;
  const reason = pluginReason(name, sources, fault === 'cilium' ? 'cilium-agent' : undefined);
  // The condition and the taint are normal while a plugin is updated.
  return reason ?? (fault === 'kubelet' ? { type: 'network', node: name } : undefined);
}

function pluginReason(node: string, sources: NetworkSources, container?: string): Reason | undefined {
  const plugin = sources.pluginProblem?.(node, container);
  return plugin && { type: 'network', node, plugin };
}

/** Adds the network plugin to the reasons of a pod that isn't ready, if the plugin is the cause. */
export function withNetworkReason(pod: Pod, facts: StateFacts, sources: NetworkSources): StateFacts {
  const { state, reasons } = facts;
  const node = pod.targetNode;
  if (state === 'ready' || node === undefined) return facts;
  const at = reasons.findIndex(({ type }) => type === 'nodeNotReady');
  if (pod.hostNetwork) {
    // Such a pod starts without a network, so its own reasons come first. It may be the plugin.
    if (at < 0 || !networkFault(sources.node?.(node))) return facts;
    return { state, reasons: [...reasons.toSpliced(at, 1), ...reasons.slice(at, at + 1)] };
  }
  const reason = at < 0 ? sandboxReason(pod, node, facts, sources) : networkReason(node, sources);
  return reason ? { state, reasons: reasons.toSpliced(Math.max(at, 0), 0, reason) } : facts;
}

/** If a plugin fails after writing its configuration, the node stays Ready, but new pods get no sandbox. */
function sandboxReason(
  { containers }: Pod,
  node: string,
  { state, reasons: [first] }: StateFacts,
  sources: NetworkSources,
): Reason | undefined {
  const hasRun = containers.some((container) => ['running', 'terminated'].includes(container.state));
  if (state !== 'starting' || hasRun) return undefined;
  if (!first) return networkReason(node, sources);
  const isNetwork =
    first.type === 'event' &&
    (first.reason === 'NetworkNotReady' ||
      (first.reason === 'FailedCreatePodSandBox' && /network (?:for )?sandbox/.test(first.message)));
  const reason = isNetwork ? pluginReason(node, sources) : undefined;
  // If addresses have run out, some plugin has answered. The missing one may be disabled on purpose.
  const isMissing = reason?.type === 'network' && reason.plugin?.kind === 'DaemonSet';
  return isMissing && matchReason(first).cause === 'no-ip-address' ? undefined : reason;
}
