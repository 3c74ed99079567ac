import { memo } from '../../base/memo.ts';
import { ZONE } from '../../domain/names.ts';
import { networkReason } from '../../state/causes/networkReasons.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { WORST_FIRST } from '../../state/members/memberState.ts';
import type { NodeMember } from '../../state/members/nodeMembers.ts';
import { failedAt, isNodeReady, type StateFacts, strandedSince } from '../../state/members/podState.ts';
import type { DaemonSet, Node, Pod } from '../../state/objects/objects.ts';
import { memberId } from '../../views/rows/memberRows.ts';
import { compareOnNode, podCount, podStateOnNode, shownPodsOn } from '../../views/rows/nodeRows.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import { expectStateChange, getNodeMembers, podSources } from '../../views/rows/setRows.ts';
import { urgencyRank } from '../../views/rows/unreadyMember.ts';
import type { Tile } from './map.ts';

/** Labels for grouping nodes: zones first, then the node pools of cloud providers and Karpenter. */
export const COMMON_LABELS = [
  ZONE,
  'cloud.google.com/gke-nodepool',
  'eks.amazonaws.com/nodegroup',
  'kubernetes.azure.com/agentpool',
  'karpenter.sh/nodepool',
  'node.kubernetes.io/instance-type',
  'topology.kubernetes.io/region',
];

/** Labels with more values than this aren't offered for grouping. */
const MAX_GROUPS = 200;

/** Returns the label keys for grouping, common ones first. Skips labels that identify a single node. */
export function groupLabels(nodes: readonly Node[]): readonly string[] {
  const values = new Map<string, Set<string>>();
  for (const { meta } of nodes) {
    for (const [key, value] of Object.entries(meta.labels)) memo(values, key, () => new Set()).add(value);
  }
  const common = COMMON_LABELS.filter((key) => values.has(key));
  const others = [...values]
    .filter(([key, { size }]) => !common.includes(key) && size < nodes.length && size <= MAX_GROUPS)
    .map(([key]) => key);
  return [...common, ...others.sort()];
}

/** Returns the state of a node. Node problems take precedence over pod problems. */
export function nodeTile(node: Node, groupBy: string, sources: RowSources): Tile {
  const { name } = node.meta;
  const pods = shownPodsOn(name, sources);
  const unlisted = sources.unlisted?.('pods');
  const { kernel, kubelet } = node;
  const tile = { name, kernel, kubelet, ...groupOf(node, groupBy), ...podCount(pods, sources) };
  if (!isNodeReady(node)) {
    const reason = networkReason(name, podSources(sources));
    return { ...tile, state: 'nodeNotReady', ...nodeProblem(node), ...(reason && { reason }) };
  }
  let worst: { readonly pod: Pod; readonly facts: StateFacts } | undefined;
  for (const pod of pods) {
    const facts = podStateOnNode(pod, sources.view.set(pod.meta.owner?.uid ?? ''), sources);
    if (facts.state === 'ready') continue;
    expectStateChange(facts, sources);
    if (!isProblem(facts)) continue;
    if (!worst || (rank(facts) - rank(worst.facts) || compareOnNode(pod, worst.pod)) < 0)
      worst = { pod, facts };
  }
  if (worst) {
    const { pod, facts } = worst;
    return { ...tile, state: 'podsNotReady', pod: pod.meta.name, since: failedAt(pod), ...reasonOf(facts) };
  }
  return { ...tile, state: node.unschedulable ? 'cordoned' : (unlisted ?? 'ready') };
}

function rank({ state }: StateFacts): number {
  return WORST_FIRST.indexOf(state);
}

function nodeProblem({ conditions }: Node): Pick<Tile, 'since' | 'reason'> {
  const ready = conditions.find(({ type }) => type === 'Ready');
  const since = ready?.since === undefined ? {} : { since: ready.since };
  if (!ready?.message) return since;
  return { ...since, reason: { type: 'event', reason: ready.reason ?? '', message: ready.message } };
}

/** Each node shows its worse pod. */
export function daemonSetTiles(set: DaemonSet, groupBy: string, sources: RowSources): readonly Tile[] {
  const { members, secondPods, alsoReady } = getNodeMembers(set, sources);
  // A pod that ends in the usual time beside its successor needs no attention.
  const staying = secondPods.filter((second) => second.state !== 'terminating' || isProblem(second));
  const byNode = Map.groupBy(staying, ({ node }) => node);
  return members.map((current) => {
    const member = byNode.get(current.node)?.reduce(worse, current) ?? current;
    const { node: name, pod, state, second } = member;
    const node = sources.view.node(name);
    const since = pod && isProblem(member) ? { since: strandedSince(pod, node) ?? failedAt(pod) } : {};
    const isReady = state !== 'ready' && (current.state === 'ready' || alsoReady.has(name));
    return {
      name,
      ...(node ? groupOf(node, groupBy) : {}),
      state,
      ...since,
      ...reasonOf(member),
      ...(second && { member: memberId(member) }),
      ...(isReady && { isReady }),
    };
  });
}

function worse(a: NodeMember, b: NodeMember): NodeMember {
  return (urgencyRank(b) - urgencyRank(a) || rank(b) - rank(a)) < 0 ? b : a;
}

function groupOf({ meta }: Node, groupBy: string): { readonly group?: string } {
  const group = Object.hasOwn(meta.labels, groupBy) ? meta.labels[groupBy] : undefined;
  return group === undefined ? {} : { group };
}

function reasonOf({ reasons: [reason] }: StateFacts): { readonly reason?: Reason } {
  // Tiles already name the node.
  if (reason?.type === 'nodeNotReady') return { reason: { type: reason.type } };
  return reason ? { reason } : {};
}
