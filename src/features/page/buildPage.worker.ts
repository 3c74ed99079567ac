import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import { visible, visibleLine } from '../../base/visible.ts';
import { compareNames, ZONE } from '../../domain/names.ts';
import { type Cause, lookUpCause } from '../../state/causes/cause.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import { stateText } from '../../state/causes/reasonText.ts';
import { hasNoNodes } from '../../state/causes/setReasons.ts';
import { WORST_FIRST } from '../../state/members/memberState.ts';
import { isNodeReady, nodeChangedAt, type StateFacts } from '../../state/members/podState.ts';
import { managerText } from '../../state/objects/managers.ts';
import type { Node, NodeVersions, SetObject } from '../../state/objects/objects.ts';
import { type Amount, type Fullness, fullPercent, isFull, type Usage } from '../../state/objects/usage.ts';
import { quorumFindings } from '../../state/session/setFindings.ts';
import { podDenials } from '../../views/rows/childRows.ts';
import { explainSet, type Explanation, quotedLogs } from '../../views/rows/explanations.ts';
import { allMembers, memberId, memberRow } from '../../views/rows/memberRows.ts';
import { nodePodRows, nodeRow } from '../../views/rows/nodeRows.ts';
import { expectedPodCount, rowCause } from '../../views/rows/rowCause.ts';
import { isSetRow, type PodRow, type Row } from '../../views/rows/rows.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import { childRows } from '../../views/rows/rowTree.ts';
import { getOrdinalMembers, setRow } from '../../views/rows/setRows.ts';
import { urgencyRank } from '../../views/rows/unreadyMember.ts';
import { memberStateText, roleText, secondPodSuffix } from '../../views/text/podText.ts';
import { present, progressText, readyText } from '../../views/text/present.ts';
import { join, nodePodsText } from '../../views/text/rowText.ts';
import { quantity, shareLines, usageLines } from '../../views/text/usageText.ts';
import { claimUsageText } from '../../views/text/volumeText.ts';
import {
  causeTexts,
  describeProblem,
  describeSince,
  explainedProblem,
  nodeCause,
  pageLog,
  withOthers,
} from './banner.worker.ts';
import {
  type Fact,
  type Icon,
  type MemberDetails,
  type MemberLine,
  type Meter,
  type Page,
  PAGE_SIZE,
  type PageChoices,
  type PageProblem,
  type PageRows,
} from './page.ts';
import { claimFact, fact, restartCountText } from './podDetails.ts';
import { readEvents } from './readEvents.worker.ts';
import {
  type PageSources,
  readAround,
  readDrainState,
  readNode,
  readPod,
  readVersions,
} from './readPage.worker.ts';
import { recentChanges } from './recentChanges.worker.ts';
import { timelines } from './timelines.ts';

const AFTER_PROBLEMS = 1000;

/** A member, before its row is computed. A set can have thousands of them. */
interface Candidate extends StateFacts {
  readonly id: string;
  readonly node: string | undefined;
  /** True for a node's second pod. */
  readonly isExtra?: boolean;
  /** Lists a pod before all others, the lowest first. It is negative. */
  readonly outageRank?: number | undefined;
  row(): PodRow;
}

/** The part of a page that differs between sets and nodes. */
type Header = Pick<
  Page,
  'status' | 'origin' | 'problem' | 'findings' | 'facts' | 'footnotes' | 'configMaps' | 'changes'
> & {
  readonly row: Row;
  readonly explained?: readonly Explanation[];
  readonly restartRows?: PageRows;
};

/** Returns the page of a set or node, and the rows for its buttons. Omits polled data until it arrives. */
export function buildPage(
  object: SetObject | Node,
  choices: PageChoices,
  from: PageSources,
): { readonly page: Page; readonly rows: PageRows } {
  const {
    row,
    explained = [],
    restartRows = [],
    ...header
  } = object.kind === 'Node' ? nodeHeader(object, from) : setHeader(object, from);
  const { shown, ...counts } = choose(listCandidates(object, from), choices, from);
  const members = shown.map((member) => [member.id, from.service.withPolledValues(member.row())] as const);
  const rows = members.map(([, member]) => member);
  const selected = members.find(([id]) => id === choices.selected);
  const lines =
    object.kind === 'StatefulSet'
      ? timelines(object, from.sources, from.service.recorder.history, (name) =>
          shown.some(({ id }) => id === name),
        )
      : [];
  const versions = readVersions(rows, lines, from);
  const now = Math.ceil(from.sources.now / 1000) * 1000;
  const { context } = from.sources.view;
  // A pod can be missing before its cause has been loaded.
  const lacksPod = isSetRow(row) && row.unready?.state === 'missing';
  const hasProblem = lacksPod || (object.kind === 'Node' ? header.problem : rowCause(row)) !== undefined;
  const page: Page = {
    kind: object.kind,
    name: visible(object.meta.name),
    ...iconOf(row),
    ...header,
    fullContext: context === from.contextLabel ? undefined : visibleLine(context),
    ...counts,
    members: members.map(([id, member]) => buildLine(id, member, versions, from)),
    noMembers: noMembersText(object, counts.filter, from.sources),
    selected: selected && buildDetails(...selected, header.problem, explained, from),
    history:
      object.kind === 'StatefulSet'
        ? { timelines: lines, revision: object.status.updateRevision, versions, now }
        : undefined,
    ...readEvents(object, { rows, selected: selected?.[1], hasProblem }, from),
  };
  const linked = explained.map(({ related }) => related?.row).filter((set) => set !== undefined);
  const others = [...linked.map((set) => [set.key, set] as const), ...restartRows];
  return { page, rows: [['', row], ...members, ...others] };
}

function noMembersText(object: SetObject | Node, filter: string, sources: RowSources): string {
  const namespace = object.meta.namespace || undefined;
  if (sources.unlisted?.('pods', namespace))
    return visibleLine(sources.problem?.('pods', namespace)?.message ?? l10n.t('Loading…'));
  if (filter !== '') return l10n.t('No matches.');
  if (object.kind === 'Node' && !sources.problem?.('pods'))
    return l10n.t('No pods of StatefulSets or DaemonSets in the selected namespaces.');
  if (object.kind === 'Node') return l10n.t('No pods in the namespaces that you can read.');
  return hasNoNodes(object) ? l10n.t('No node can run this DaemonSet.') : l10n.t('No pods.');
}

function iconOf(row: Row): Icon {
  const { icon, color } = present(row);
  return color ? { icon, color } : { icon };
}

function setHeader(set: SetObject, from: PageSources): Header {
  const row = from.service.withPolledValues(setRow(set, from.sources));
  const exclusions = row.note && lookUpCause(row.note);
  // Most DaemonSets exclude some nodes on purpose, so that is only a fact.
  const explained = explainSet(row, from.sources).filter(
    ({ cause }) => cause.code !== exclusions?.code || expectedPodCount(row) === 0,
  );
  const [problem, ...others] = explained.map((explanation) =>
    explainedProblem(explanation, { isOfPod: row.unready?.isProblem === true }, from),
  );
  const blocked = row.type === 'statefulset' && row.blocked?.starting === false;
  // A short table lists the excluded nodes, too.
  const isInTable = row.type === 'daemonset' && expectedPodCount(row) + row.excluded <= PAGE_SIZE;
  return {
    row,
    status: visible(join(readyText(row), blocked ? l10n.t('Rollout blocked') : '', progressText(row))),
    origin: [
      l10n.t('Namespace {0}', set.meta.namespace),
      l10n.t('Context {0}', from.contextLabel),
      ...(row.manager ? [l10n.t('Managed by {0}', managerText(row.manager))] : []),
    ].map(visibleLine),
    explained,
    configMaps: set.configMaps.map(visible),
    problem: problem && withOthers(problem, others),
    findings: findingsOf(set, from),
    ...recentChanges(set, row, from),
    facts: [
      ...fact(l10n.t('Secrets'), set.secrets.join(', ')),
      ...deniedLists(set, from.sources),
      ...(isInTable || exclusions?.code === explained[0]?.cause.code
        ? []
        : fact(l10n.t('Excluded nodes'), exclusions?.evidence)),
      ...leftClaims(set, from.sources),
    ],
    footnotes: fact(l10n.t('CPU and memory'), row.ready > 0 ? from.service.polls.usage.problem : undefined),
  };
}

function findingsOf(set: SetObject, from: PageSources): Page['findings'] {
  const findings = readAround(set.meta.namespace, from)?.findings.get(set.meta.uid);
  return findings
    ?.concat(quorumFindings(set, from.sources.view))
    .map(({ message, remedy }) => ({ message: visible(message), remedy: visible(remedy) }));
}

/** Says why the table of members is incomplete. */
function deniedLists({ kind, meta }: SetObject, sources: RowSources): readonly Fact[] {
  return [
    ...fact(l10n.t('Pods'), sources.problem?.('pods', meta.namespace)?.message),
    ...(kind === 'DaemonSet' ? fact(l10n.t('Nodes'), sources.problem?.('nodes')?.message) : []),
  ];
}

function leftClaims(set: SetObject, sources: RowSources): readonly Fact[] {
  const claims = set.kind === 'StatefulSet' ? getOrdinalMembers(set, sources).retained : [];
  return fact(l10n.t('Retained volumes'), claims.map(({ meta }) => meta.name).join(', '));
}

function nodeHeader(node: Node, from: PageSources): Header {
  const row = from.service.withPolledValues(nodeRow(node, from.sources));
  const { name, labels, created } = node.meta;
  const { now } = from.sources;
  const cause = nodeCause(node, row);
  const since = row.ready ? undefined : nodeChangedAt(node);
  return {
    row,
    status: join(
      stateText(row.ready ? 'ready' : 'notReady'),
      row.unschedulable ? l10n.t('cordoned') : '',
      nodePodsText(row),
    ),
    origin: [
      ...(labels[ZONE] ? [l10n.t('Zone {0}', labels[ZONE])] : []),
      l10n.t('Context {0}', from.contextLabel),
      l10n.t('Created {0}', l10n.t('{0} ago', formatDuration(Math.max(0, now - created)))),
    ].map(visibleLine),
    problem: cause && { ...causeTexts(cause), ...describeSince(since, now) },
    facts: [
      ...fact(l10n.t('Pods'), ...podDenials(from.sources)),
      ...(row.unschedulable ? fact(l10n.t('Drained'), readDrainState(name, from)) : []),
      ...readNode(name, from),
      ...fact(l10n.t('Taints'), row.taints.join(', ')),
      ...fact(l10n.t('Usage'), ...shareLines(row.usage), from.service.polls.usage.problem),
    ],
  };
}

function listCandidates(object: SetObject | Node, { sources }: PageSources): readonly Candidate[] {
  if (object.kind === 'Node') {
    return nodePodRows(object.meta.name, sources).map((row) => {
      const { state, reasons, pod } = row;
      const id = `${pod.ref.namespace}/${pod.ref.name}`;
      const outageRank = isNodeReady(object) ? undefined : rankInOutage(row, sources);
      return { id, node: undefined, state, reasons, outageRank, row: () => row };
    });
  }
  const members = allMembers(object, sources).map((member) => ({
    id: memberId(member),
    node: 'node' in member ? member.node : member.pod?.nodeName,
    state: member.state,
    reasons: member.reasons,
    isExtra: 'second' in member,
    row: () => memberRow(object, member, sources),
  }));
  return object.kind === 'DaemonSet' ? members.sort((a, b) => compareNames(a.id, b.id)) : members;
}

/** On a failed node, a set without a ready pod matters most. Its agents are only needed while it runs. */
function rankInOutage({ set: ref }: PodRow, sources: RowSources): number | undefined {
  const set = sources.view.set(ref?.uid ?? '');
  if (!set) return undefined;
  const isDown = setRow(set, sources).ready === 0;
  if (set.kind === 'StatefulSet') return isDown ? -3 : -1;
  return isDown ? -2 : undefined;
}

/**
 * Returns one page of members. It always includes the selected member. Unless all nodes fit on one page,
 * excluded ones appear only on request.
 */
function choose(
  all: readonly Candidate[],
  { filter = '', offset: wanted = 0, selected }: PageChoices,
  { sources: { view } }: PageSources,
): Pick<Page, 'total' | 'matching' | 'offset' | 'filter'> & { readonly shown: readonly Candidate[] } {
  const text = filter.trim().toLowerCase();
  const matches = ({ id, node = '' }: Candidate): boolean =>
    `${id} ${node} ${view.node(node)?.meta.labels[ZONE] ?? ''}`.toLowerCase().includes(text);
  const expected = all.length <= PAGE_SIZE ? all : all.filter(({ state }) => state !== 'excluded');
  const matching = text === '' ? expected : all.filter(matches);
  // Lines stay in place during a rollout. A problem comes first only if it could be on another page.
  const rank = (member: Candidate): number => {
    if (member.outageRank !== undefined) return member.outageRank;
    if (expected.length > PAGE_SIZE && isProblem(member))
      return urgencyRank(member) * WORST_FIRST.length + WORST_FIRST.indexOf(member.state);
    return AFTER_PROBLEMS + (member.state === 'excluded' ? 2 : Number(member.isExtra === true));
  };
  const sorted = matching.toSorted((a, b) => rank(a) - rank(b));
  const offset = Math.max(0, Math.min(wanted, Math.floor((sorted.length - 1) / PAGE_SIZE) * PAGE_SIZE));
  const page = sorted.slice(offset, offset + PAGE_SIZE);
  const chosen = all.find(({ id }) => id === selected);
  const shown = chosen && !page.includes(chosen) ? [chosen, ...page] : page;
  return { shown, total: expected.length, matching: sorted.length, offset, filter };
}

function buildLine(
  id: string,
  row: PodRow,
  versions: Readonly<Record<string, string>>,
  from: PageSources,
): MemberLine {
  const { view, now } = from.sources;
  const { pod } = row;
  const node = row.type === 'nodeMember' ? row.node : pod?.node;
  const host = view.node(node ?? '');
  const zone = host?.meta.labels[ZONE];
  const cause = lineCause(row);
  return {
    id,
    name: present(row).label,
    suffix: secondPodSuffix(row),
    ...iconOf(row),
    state: memberStateText(row),
    cause: cause && visibleLine(cause.summary),
    role: roleText(pod?.role),
    ...(row.type === 'nodePod' ? { namespace: row.pod.ref.namespace } : { node, zone }),
    ...(row.type === 'nodeMember' && nodeVersions(host)),
    isOutdated: pod?.updated === false,
    ...(pod && {
      version: versions[view.pod(pod.ref.uid)?.revision ?? ''],
      restarts: restartCountText(pod.restarts, view.pod(pod.ref.uid), now),
      age: formatDuration(Math.max(0, now - pod.created)),
      volume: volumeMeter(from.service.polls.volumes.fullest(pod.ref.namespace, pod.claims ?? [])),
    }),
    ...(row.usage && usageMeters(row.usage)),
  };
}

function nodeVersions({ kernel = '', kubelet = '' }: NodeVersions = {}): NodeVersions {
  return { kernel: visible(kernel), kubelet: visible(kubelet) };
}

/** The passing explanations of a DaemonSet's rollout would push the other lines up and down. */
function lineCause(row: PodRow): Cause | undefined {
  const isPassing = row.type === 'nodeMember' && row.state !== 'excluded' && row.state !== 'misscheduled';
  return rowCause(row) ?? (isPassing ? undefined : explanations(row)[0]);
}

/** Returns why a pod is in a state that is no problem, for example why it is waiting. */
function explanations({ reasons }: PodRow): readonly Cause[] {
  return reasons.filter(({ type }) => type !== 'startingUp').map(lookUpCause);
}

function usageMeters(usage: Usage): Pick<MemberLine, 'cpu' | 'memory'> {
  const [cpu = '', memory = ''] = usageLines(usage);
  const meter = (resource: 'cpu' | 'memory', { used, limit }: Amount, label: string): Meter => ({
    text: quantity(resource, used),
    label,
    ...(limit && { percent: Math.round((100 * used) / limit) }),
    isHigh: usage.near?.resource === resource,
  });
  return { cpu: meter('cpu', usage.cpu, cpu), memory: meter('memory', usage.memory, memory) };
}

function volumeMeter(volume: Fullness | undefined): Meter | undefined {
  if (!volume) return undefined;
  const percent = fullPercent(volume);
  return { text: `${percent}%`, label: visibleLine(claimUsageText(volume)), percent, isHigh: isFull(volume) };
}

function repeats(problem: PageProblem | undefined, main: PageProblem | undefined): boolean {
  if (!problem || !main) return false;
  return problem.summary === main.summary && main.evidence.includes(problem.evidence);
}

function buildDetails(
  id: string,
  row: PodRow,
  main: PageProblem | undefined,
  explained: readonly Explanation[],
  from: PageSources,
): MemberDetails {
  const pod = from.sources.view.pod(row.pod?.ref.uid ?? '');
  const cause = rowCause(row);
  const problem = cause && describeProblem(cause, pod, from);
  const claims = childRows(row.key, from.sources).flatMap((child) =>
    claimFact(from.service.withPolledValues(child)),
  );
  const facts = pod ? readPod(pod, from) : [];
  const isInHeader = explained.some(({ podUid }) => podUid === pod?.meta.uid);
  const zone = from.sources.view.node(pod?.nodeName ?? '')?.meta.labels[ZONE];
  const reasons = cause ? [] : explanations(row);
  return {
    id,
    problem: repeats(problem, main) ? undefined : problem,
    facts: [
      ...fact(memberStateText(row), ...reasons.map(({ evidence }) => evidence)),
      // The line may show only a part of these names.
      ...fact(l10n.t('Pod'), pod && join(pod.meta.name, pod.nodeName, zone)),
      ...facts,
      ...claims,
    ],
    logs: isInHeader ? [] : quotedLogs(pod?.meta.uid, from.sources).map((log) => pageLog(log)),
  };
}
