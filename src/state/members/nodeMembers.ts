import * as l10n from '@vscode/l10n';
import { compareNames } from '../../domain/names.ts';
import { networkReason } from '../causes/networkReasons.ts';
import { explainPod } from '../causes/podReasons.ts';
import type { Reason } from '../causes/reason.ts';
import { isOutage, isTransient, placementOn } from '../needs/placement.ts';
import type { DaemonSet, Node, Pod } from '../objects/objects.ts';
import { ageBeside, type PodAge, podsByNode } from './member.ts';
import type { MemberState } from './memberState.ts';
import { countsAsReady, type MemberSources, type MemberStatus, missingPod } from './memberStatus.ts';
import type { StateFacts } from './podState.ts';

export interface NodeMember extends MemberStatus {
  readonly node: string;
  /** Set if this isn't the current pod of its node. */
  readonly second?: PodAge;
}

export interface NodeMembers {
  /** Sorted by state ({@link MEMBER_ORDER}), then like the given nodes. Other nodes follow by name. */
  readonly members: readonly NodeMember[];
  /** The further pods of nodes. With maxSurge, that is the new pod, and later the terminating old one. */
  readonly secondPods: readonly NodeMember[];
  /** If nodes can't be listed, stands for those that lack a pod. `node` is a count, such as `3 pods`. */
  readonly unnamed: readonly NodeMember[];
  /**
   * Number of nodes that should run a pod, including failed and leaving nodes that still have one. Undefined
   * if nodes can't be listed.
   */
  readonly eligible: number | undefined;
  readonly counts: Readonly<Record<MemberState, number>>;
  /** The nodes that kubectl counts as ready although they have another state here. */
  readonly alsoReady: ReadonlySet<string>;
}

export const MEMBER_ORDER: readonly MemberState[] = [
  'ready',
  'notReady',
  'failing',
  'starting',
  'pending',
  'terminating',
  'missing',
  'waiting',
  'misscheduled',
  'excluded',
  'loading',
  'unknown',
];

/** Without `sources.nodes`, the result contains only nodes with pods. */
export function nodeMembers(set: DaemonSet, sources: MemberSources, now: number): NodeMembers {
  const byNode = podsByNode(sources.pods);
  const secondPods = sources.pods.length > byNode.size ? findSecondPods(set, byNode, sources, now) : [];
  const groups = Object.fromEntries(MEMBER_ORDER.map((state) => [state, []])) as unknown as Groups;
  let eligible = 0;
  for (const node of sources.nodes ?? []) {
    const decision = placementOn(set.placement, node);
    const pod = byNode.get(node.meta.name);
    if (decision.shouldRun || (pod && decision.reasons.every(isTransient))) eligible += 1;
    byNode.delete(node.meta.name);
    const found = pod
      ? onNode(set, pod, decision.reasons, sources, now)
      : { node: node.meta.name, ...vacantNode(set, node, decision.reasons, sources) };
    groups[found.state].push(found);
  }
  // Add the remaining pods. Their nodes were deleted or can't be listed.
  for (const [node, pod] of [...byNode].sort(([a], [b]) => compareNames(a, b))) {
    const found = onNode(set, pod, [], sources, now);
    const gone = sources.nodes !== undefined && found.state !== 'terminating';
    const shown = gone ? { ...found, state: 'misscheduled' as const, reasons: [NODE_GONE] } : found;
    groups[shown.state].push({ ...shown, node });
  }
  return {
    // `flatMap` is much slower for thousands of nodes.
    members: ([] as NodeMember[]).concat(...MEMBER_ORDER.map((state) => groups[state])),
    secondPods,
    unnamed: sources.nodes ? [] : unnamedMembers(set, sources),
    eligible: sources.nodes ? eligible : undefined,
    counts: Object.fromEntries(MEMBER_ORDER.map((state) => [state, groups[state].length])) as Counts,
    alsoReady: findAlsoReady(groups, secondPods),
  };
}

/** The controller counts a node's oldest pod, even while it terminates. */
function findAlsoReady(groups: Groups, secondPods: readonly NodeMember[]): ReadonlySet<string> {
  const oldPods = secondPods.filter(({ second }) => second === 'old').filter(countsAsReady);
  const withOldPod = new Set(oldPods.map(({ node }) => node));
  const isReady = (member: NodeMember): boolean =>
    countsAsReady(member) || (member.state !== 'terminating' && withOldPod.has(member.node));
  const { pending, starting, notReady, failing, terminating } = groups;
  const others = [...pending, ...starting, ...notReady, ...failing, ...terminating];
  return new Set(others.filter(isReady).map(({ node }) => node));
}

type Groups = Record<MemberState, NodeMember[]>;
type Counts = Record<MemberState, number>;

const NODE_GONE: Reason = { type: 'nodeGone' };

function findSecondPods(
  set: DaemonSet,
  currentPods: ReadonlyMap<string, Pod>,
  sources: MemberSources,
  now: number,
): readonly NodeMember[] {
  const found = sources.pods.flatMap((pod) => {
    const second = ageBeside(pod, currentPods.get(pod.targetNode ?? ''));
    return second ? { pod, second } : [];
  });
  return found
    .sort((a, b) => compareNames(a.pod.meta.name, b.pod.meta.name))
    .map(({ pod, second }) => ({ ...onNode(set, pod, [], sources, now), second }));
}

function unnamedMembers(set: DaemonSet, sources: MemberSources): readonly NodeMember[] {
  const count = set.status.desired - set.status.current;
  if (count <= 0) return [];
  const node = count === 1 ? l10n.t('1 pod') : l10n.t('{0} pods', count);
  return [{ node, ...absentPod(set, node, sources) }];
}

function onNode(
  set: DaemonSet,
  pod: Pod,
  exclusions: readonly Reason[],
  sources: MemberSources,
  now: number,
): NodeMember {
  const facts = explainPod(pod, set, sources, now, exclusions);
  return { node: pod.targetNode as string, pod, ...facts };
}

/** Returns why a DaemonSet has no pod on a node. */
export function vacantNode(
  set: DaemonSet,
  node: Node,
  exclusions: readonly Reason[],
  sources: MemberSources,
): StateFacts {
  const name = node.meta.name;
  const network = isOutage(exclusions) ? networkReason(name, sources) : undefined;
  if (exclusions.length > 0)
    return { state: 'excluded', reasons: network ? [network, ...exclusions] : exclusions };
  return absentPod(set, name, sources);
}

function absentPod(set: DaemonSet, name: string, sources: MemberSources): StateFacts {
  if (sources.unlisted) return { state: sources.unlisted, reasons: [] };
  if (set.meta.deleting !== undefined) return { state: 'missing', reasons: [{ type: 'setDeleting' }] };
  return missingPod(set, name, sources);
}
