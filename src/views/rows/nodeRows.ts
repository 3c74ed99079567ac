import { compareNames } from '../../domain/names.ts';
import { networkReason } from '../../state/causes/networkReasons.ts';
import { explainPod, isProblem, terminatingClaim } from '../../state/causes/podReasons.ts';
import { taintText } from '../../state/causes/reasonText.ts';
import { ageBeside, memberOf, podsAt } from '../../state/members/member.ts';
import { isNodeReady, podFacts, type StateFacts } from '../../state/members/podState.ts';
import { isUpdated, needsCurrentHash } from '../../state/members/rollout.ts';
import { placementOn } from '../../state/needs/placement.ts';
import type { Meta, Node, NodeVersions, Pod, SetObject } from '../../state/objects/objects.ts';
import { isTrue } from '../../state/objects/podStatus.ts';
import { clusterRef, setRef } from '../../state/objects/refs.ts';
import { shortVersions } from '../text/shortVersions.ts';
import { withNodesProblem } from './childRows.ts';
import { formatKey } from './keys.ts';
import type { NodePodRow, NodeRow, PodCount, Row, UnlistedNodeRow } from './rows.ts';
import type { NodeState, RowSources } from './rowSources.ts';
import { expectStateChange, podSources } from './setRows.ts';

/** Returns the top rows of the Nodes view. A user who can't list nodes gets those of their pods. */
export function nodeRows(sources: RowSources): readonly Row[] {
  const { view } = sources;
  const rows = sources.problem?.('nodes')
    ? view
        .nodesWithPods()
        .map((name) => unlistedNodeRow(name, sources))
        .filter(({ pods }) => pods > 0)
    : listedNodeRows(view.nodes ?? [], sources);
  return withNodesProblem(rows, '', sources);
}

/** A row that stays the same object isn't serialized again. */
const rowsWithVersions = new WeakMap<NodeRow, NodeRow>();

/** Adds the versions that differ between nodes, so that users see which nodes are patched. */
function listedNodeRows(nodes: readonly Node[], sources: RowSources): readonly NodeRow[] {
  const [kernels, kubelets] = [differingParts(nodes, 'kernel'), differingParts(nodes, 'kubelet')];
  return nodes.map((node) => {
    const row = nodeRow(node, sources);
    const short = {
      kernel: kernels.get(node.kernel ?? ''),
      kubelet: kubelets.get(node.kubelet ?? ''),
    };
    const { kernel, kubelet } = short;
    let shown = rowsWithVersions.get(row) ?? row;
    if (shown.shortVersions?.kernel !== kernel || shown.shortVersions?.kubelet !== kubelet) {
      shown = {
        ...row,
        kernel: kernel && node.kernel,
        kubelet: kubelet && node.kubelet,
        shortVersions: short,
      };
      rowsWithVersions.set(row, shown);
    }
    return shown;
  });
}

/** Returns the short form of each version, or none if all nodes have the same. */
function differingParts(nodes: readonly Node[], part: keyof NodeVersions): ReadonlyMap<string, string> {
  const all = new Set(nodes.flatMap((node) => node[part] ?? []));
  return shortVersions(all.size > 1 ? [...all] : []);
}

/** Returns the pods of a node in the shown namespaces. */
export function shownPodsOn(node: string, { view, namespaces }: RowSources): readonly Pod[] {
  const pods = view.podsOn(node);
  return namespaces ? pods.filter(({ meta }) => namespaces.includes(meta.namespace)) : pods;
}

/** Counts the pods of a node. If a namespace is denied, a node without known pods may have some. */
export function podCount({ length }: readonly Pod[], sources: RowSources): PodCount {
  const isUnknown = sources.unlisted?.('pods') ?? (length === 0 && sources.problem?.('pods'));
  if (isUnknown) return {};
  return length === 0 && sources.namespaces ? { pods: 0, isOfSelection: true } : { pods: length };
}

function unlistedNodeRow(name: string, sources: RowSources): UnlistedNodeRow {
  const { view } = sources;
  const pods = shownPodsOn(name, sources);
  return {
    type: 'unlistedNode',
    key: formatKey({ type: 'node', context: view.context, name }),
    expandable: true,
    name,
    pods: pods.length,
    unreadyPods: pods.filter((pod) => !isTrue(pod, 'Ready')).length,
  };
}

export function nodeRow(node: Node, sources: RowSources): NodeRow {
  const known = sources.nodeRows?.get(node.meta.name);
  const current = known && known.until > sources.now ? known : newNodeState(node, sources);
  sources.nodeRows?.set(node.meta.name, current);
  sources.expectChange?.(current.until);
  return current.row;
}

function newNodeState(node: Node, sources: RowSources): NodeState {
  let until = Infinity;
  const row = newNodeRow(node, { ...sources, expectChange: (at) => (until = Math.min(until, at)) });
  return { row, until };
}

function newNodeRow(node: Node, sources: RowSources): NodeRow {
  const { view } = sources;
  const { name } = node.meta;
  const pods = shownPodsOn(name, sources);
  const unreadyPods = isNodeReady(node) ? pods.filter((pod) => !isTrue(pod, 'Ready')) : [];
  const hasFailingPod = unreadyPods.some((pod) => hasProblem(pod, sources));
  const reason = networkReason(name, podSources(sources)) ?? sandboxFailure(name, sources);
  const podsLeft = node.unschedulable
    ? pods.filter(({ meta }) => meta.owner?.kind === 'StatefulSet').length
    : 0;
  return {
    type: 'node',
    key: formatKey({ type: 'node', context: view.context, name }),
    expandable: pods.length > 0,
    ...clusterRef(view),
    name,
    uid: node.meta.uid,
    ready: isNodeReady(node),
    ...(reason && { reason }),
    unschedulable: node.unschedulable,
    ...(podsLeft > 0 && { podsLeft }),
    taints: node.taints.map(taintText),
    ...podCount(pods, sources),
    ...(unreadyPods.length > 0 && { unreadyPods: unreadyPods.length }),
    ...(hasFailingPod && { hasFailingPod }),
  };
}

/** A pod that starts normally can become a problem just because time passes. */
function hasProblem(pod: Pod, sources: RowSources): boolean {
  const facts = podStateOnNode(pod, sources.view.set(pod.meta.owner?.uid ?? ''), sources);
  expectStateChange(facts, sources);
  return isProblem(facts);
}

/** A node can look healthy without its network plugin. Only the events of its new pods show that. */
function sandboxFailure(node: string, sources: RowSources): NodeRow['reason'] {
  const { view } = sources;
  return view
    .unreadyPodsOn(node)
    .filter(({ meta }) => view.warningsOf(meta.uid).length > 0)
    .flatMap((pod) => podStateOnNode(pod, undefined, sources).reasons)
    .find(({ type }) => type === 'network');
}

export function nodePodRows(node: string, sources: RowSources): readonly NodePodRow[] {
  const { view } = sources;
  const pods = shownPodsOn(node, sources).toSorted(compareOnNode);
  return pods.map((pod) => nodePodRow(pod, view.set(pod.meta.owner?.uid ?? ''), sources));
}

/** Sorts the pods on a node by name. Pods of DaemonSets come first. */
export function compareOnNode({ meta: a }: Pod, { meta: b }: Pod): number {
  const rank = ({ owner }: Meta): number => (owner?.kind === 'DaemonSet' ? 0 : 1);
  return rank(a) - rank(b) || compareNames(a.name, b.name) || compareNames(a.namespace, b.namespace);
}

export function nodePodRow(pod: Pod, set: SetObject | undefined, sources: RowSources): NodePodRow {
  const { view } = sources;
  const facts = podStateOnNode(pod, set, sources);
  expectStateChange(facts, sources);
  const member = memberOf(pod);
  const second = member.type === 'node' && ageBeside(pod, podsAt(view, pod.meta.namespace, member)[0]);
  return {
    type: 'nodePod',
    key: formatKey({ type: 'nodePod', context: view.context, uid: pod.meta.uid }),
    expandable: false,
    ...(set ? { set: setRef(set, view) } : {}),
    member,
    ...(second && { second }),
    ...facts,
    ...terminatingClaim([{ pod }], view),
    pod: podFacts(pod, view, set ? isUpdated(set, pod, view) : true, set?.templateLabels),
    ...(set && needsCurrentHash(set, view) && { needsCurrentHash: true }),
  };
}

/** Returns the state of a pod. Works even if its set hasn't been listed. */
export function podStateOnNode(pod: Pod, set: SetObject | undefined, sources: RowSources): StateFacts {
  const { view, now } = sources;
  const node = view.node(pod.targetNode ?? '');
  const exclusions = set?.kind === 'DaemonSet' && node ? placementOn(set.placement, node).reasons : [];
  return explainPod(pod, set, podSources(sources), now, exclusions);
}
