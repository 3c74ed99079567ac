import { isProblem, terminatingClaim } from '../../state/causes/podReasons.ts';
import { secondPodId } from '../../state/members/member.ts';
import { type MemberState, WORST_FIRST } from '../../state/members/memberState.ts';
import type { MemberStatus } from '../../state/members/memberStatus.ts';
import type { NodeMember, NodeMembers } from '../../state/members/nodeMembers.ts';
import type { OrdinalMember } from '../../state/members/ordinalMembers.ts';
import { isUnhealthy, podFacts } from '../../state/members/podState.ts';
import { isUpdated } from '../../state/members/rollout.ts';
import type { DaemonSet, SetObject, StatefulSet } from '../../state/objects/objects.ts';
import { type SetRef, setRef } from '../../state/objects/refs.ts';
import { withNodesProblem } from './childRows.ts';
import { formatKey, type GroupName, memberRowKey, type RowKey } from './keys.ts';
import { markIfCorrected } from './revisionFacts.ts';
import type { FoldRow, GroupRow, MemberRow, NodeMemberRow, OrdinalRow, Row } from './rows.ts';
import type { RowSources } from './rowSources.ts';
import { copiedClaims, filterUnused, getNodeMembers, getOrdinalMembers, setKey, setRow } from './setRows.ts';

/** If a set has more pods than this, its pods are grouped into one row per state. */
const MAX_UNFOLDED_MEMBERS = 200;

export function memberRows(set: SetObject, sources: RowSources): readonly Row[] {
  if (set.kind === 'StatefulSet') return ordinalChildren(set, sources);
  return withNodesProblem(nodeChildren(set, sources), setKey(setRef(set, sources.view)), sources);
}

function ordinalChildren(set: StatefulSet, sources: RowSources): readonly Row[] {
  const ref = setRef(set, sources.view);
  const found = getOrdinalMembers(set, sources);
  const members = isFolded(found.ordinals.length)
    ? foldRows(ref, countStates(found.ordinals))
    : found.ordinals.map((member) => memberRow(set, member, sources, ref));
  return [
    ...members,
    ...groupRow(ref, 'copiedVolumes', copiedClaims(set, sources.view).length),
    ...groupRow(ref, 'retainedVolumes', filterUnused(found.retained, sources).length),
    ...groupRow(ref, 'leftoverPods', found.leftovers.length),
  ];
}

function nodeChildren(set: DaemonSet, sources: RowSources): readonly Row[] {
  const ref = setRef(set, sources.view);
  const found = getNodeMembers(set, sources);
  const { members, counts, secondPods } = found;
  if (isFolded(members.length - counts.excluded)) return foldRows(ref, countStates(secondPods, counts));
  const shown = withSecondPods(found).filter((member) => member.state !== 'excluded');
  return [
    ...shown.map((member) => memberRow(set, member, sources, ref)),
    ...foldRows(ref, { excluded: counts.excluded }),
  ];
}

/** Returns the nodes of a DaemonSet, each followed by its second pod if it has one. */
function withSecondPods({ members, secondPods }: NodeMembers): readonly NodeMember[] {
  if (secondPods.length === 0) return members;
  const byNode = Map.groupBy(secondPods, ({ node }) => node);
  return members.flatMap((member) => [member, ...(byNode.get(member.node) ?? [])]);
}

function isFolded(members: number): boolean {
  return members > MAX_UNFOLDED_MEMBERS;
}

/** Returns a row for each of a set's ordinals, nodes and second pods. By default, omits excluded nodes. */
export function everyMemberRow(
  set: SetObject,
  sources: RowSources,
  wanted = ({ state }: MemberStatus): boolean => state !== 'excluded',
): readonly (OrdinalRow | NodeMemberRow)[] {
  const ref = setRef(set, sources.view);
  const members =
    set.kind === 'StatefulSet'
      ? getOrdinalMembers(set, sources).ordinals
      : withSecondPods(getNodeMembers(set, sources));
  return members.filter(wanted).map((member) => memberRow(set, member, sources, ref));
}

export function leftoverRows(set: StatefulSet, sources: RowSources): readonly Row[] {
  const ref = setRef(set, sources.view);
  return getOrdinalMembers(set, sources).leftovers.map((member) => memberRow(set, member, sources, ref));
}

/** Returns all members of a set, including leftover pods, second pods and excluded nodes. */
export function allMembers(set: SetObject, sources: RowSources): readonly (OrdinalMember | NodeMember)[] {
  if (set.kind === 'DaemonSet') return withSecondPods(getNodeMembers(set, sources));
  const { ordinals, leftovers } = getOrdinalMembers(set, sources);
  return [...ordinals, ...leftovers];
}

export function findMember(
  key: Extract<RowKey, { type: 'ordinal' | 'nodeMember' }>,
  sources: RowSources,
): OrdinalMember | NodeMember | undefined {
  const set = sources.view.set(key.uid);
  const wanted = key.type === 'ordinal' ? key.ordinal : key.node;
  return set && allMembers(set, sources).find((member) => position(member) === wanted);
}

/** Returns the name of a StatefulSet's pod, the name of a DaemonSet's node, or the ID of its second pod. */
export function memberId(member: OrdinalMember | NodeMember): string {
  if ('ordinal' in member) return member.name;
  const { node, pod, second } = member;
  return pod && second ? secondPodId(node, pod.meta.name) : node;
}

function position(member: OrdinalMember | NodeMember): number | string {
  return 'ordinal' in member ? member.ordinal : memberId(member);
}

/** Returns the row of one of a set's ordinals or nodes. The rows of a set can share one `ref`. */
export function memberRow(
  set: SetObject,
  member: OrdinalMember | NodeMember,
  sources: RowSources,
  ref = setRef(set, sources.view),
): OrdinalRow | NodeMemberRow {
  const { state, pod } = member;
  const key = memberRowKey(ref, position(member));
  const recreatedIn = sources.recreatedIn?.(key);
  const hasTemplates = set.kind === 'StatefulSet' && set.claimTemplates.length > 0;
  const row: MemberRow = {
    key,
    expandable:
      hasTemplates || (pod !== undefined && (pod.claims.length > 0 || pod.containers.some(isUnhealthy))),
    set: ref,
    state,
    reasons: reasonsOf(member, set, sources),
    ...(pod ? { pod: podFacts(pod, ref, isUpdated(set, pod, sources.view), set.templateLabels) } : {}),
    ports: (pod ?? set).ports,
    ...terminatingClaim([member], sources.view),
    ...(recreatedIn === undefined ? {} : { recreatedIn }),
  };
  return 'ordinal' in member
    ? { type: 'ordinal', ...row, ordinal: member.ordinal, name: member.name }
    : { type: 'nodeMember', ...row, node: member.node, ...(member.second && { second: member.second }) };
}

/** Only the set's row has its revisions read, so an old pod is marked only if that row has compared them. */
function reasonsOf(member: MemberStatus, set: SetObject, sources: RowSources): MemberStatus['reasons'] {
  const { reasons, pod } = member;
  const [first] = reasons;
  if (!first || !isProblem(member) || !sources.view.historyOf(set.meta.uid)) return reasons;
  return setRow(set, sources).mayBeCorrected
    ? reasons.with(0, markIfCorrected(first, pod, set, sources.view))
    : reasons;
}

type Counts = Partial<Record<MemberState, number>>;

function countStates(found: readonly MemberStatus[], others: Counts = {}): Counts {
  const counts = { ...others };
  for (const { state } of found) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

function foldRows(set: SetRef, counts: Counts): readonly FoldRow[] {
  return WORST_FIRST.flatMap((of) => {
    const count = counts[of] ?? 0;
    if (count === 0) return [];
    const key = formatKey({ type: 'fold', context: set.context, uid: set.uid, of });
    return [{ type: 'fold', key, expandable: true, set, of, count } as const];
  });
}

function groupRow(set: SetRef, group: GroupName, count: number): readonly GroupRow[] {
  if (count === 0) return [];
  const key = formatKey({ type: 'group', context: set.context, uid: set.uid, group });
  return [{ type: 'group', key, expandable: true, set, group, count }];
}
