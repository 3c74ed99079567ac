import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import { causeText } from '../../state/causes/cause.ts';
import { reasonText, stateText } from '../../state/causes/reasonText.ts';
import type { UnhealthyContainer } from '../../state/members/podState.ts';
import { managerText } from '../../state/objects/managers.ts';
import type { NodeVersions } from '../../state/objects/objects.ts';
import { STOPPED_REASON } from '../../state/objects/repair.ts';
import { isFull } from '../../state/objects/usage.ts';
import {
  expectedPodCount,
  interruptedOperation,
  pendingUpdate,
  remedyText,
  rowCause,
  rowSeverity,
  runningOperation,
} from '../rows/rowCause.ts';
import {
  type ClaimRow,
  type FoldRow,
  type GroupRow,
  isSetRow,
  type NamespaceRow,
  type NodeRow,
  type ProblemRow,
  type Row,
  type SetRow,
  type UnlistedNodeRow,
  type UnreadyMember,
} from '../rows/rows.ts';
import { forwardGroupText, forwardSetText, forwardText, namesText } from './forwardText.ts';
import { incidentText } from './incidentText.ts';
import { podText } from './podText.ts';
import { rowRemark } from './remarkText.ts';
import {
  errorIcon,
  join,
  nodePodsNote,
  nodePodsText,
  podsText,
  type Presentation,
  restartsText,
  type RowText,
  stateIcon,
  warningIcon,
  withClaimWarning,
} from './rowText.ts';
import { nearLimitText, shareLines, shareText, usageLines } from './usageText.ts';
import { fullnessLines, fullnessText, withFullVolume } from './volumeText.ts';

/** Returns the localized texts and the icon of a row. Names and messages from the cluster are escaped. */
export function present(row: Row): Presentation {
  const { noun, ...text } = describeRow(row);
  const label = visible(text.label);
  const description = visible(text.description);
  return {
    ...text,
    label,
    shortLabel: visible(text.shortLabel ?? row.shortName ?? text.label),
    description,
    tooltip: text.tooltip.map(visible),
    accessibilityLabel: [noun ? `${noun} ${label}` : label, severityText(row), description]
      .filter(Boolean)
      .join(', '),
  };
}

function describeRow(row: Row): RowText {
  switch (row.type) {
    case 'incident':
      return incidentText(row);
    case 'namespace':
      return namespaceText(row);
    case 'statefulset':
    case 'daemonset':
      return setText(row);
    case 'ordinal':
    case 'nodeMember':
    case 'nodePod':
      return podText(row);
    case 'fold':
      return foldText(row);
    case 'group':
      return { noun: '', description: String(row.count), ...groupText(row.group) };
    case 'claim':
      return claimText(row);
    case 'container':
      return containerRowText(row);
    case 'node':
      return nodeText(row);
    case 'unlistedNode':
      return unlistedNodeText(row);
    case 'problem':
      return problemText(row);
    case 'forwardGroup':
      return forwardGroupText(row);
    case 'forward':
      return forwardText(row);
    case 'forwardSet':
      return forwardSetText(row);
    case 'names':
      return namesText(row);
  }
}

function namespaceText(row: NamespaceRow): RowText {
  const { errors = 0, warnings = 0 } = row;
  const setsText = row.sets === 1 ? l10n.t('1 workload') : l10n.t('{0} workloads', row.sets);
  const restarts = row.restarted ? l10n.t('{0} had a restart', row.restarted) : '';
  const isCalm = rowSeverity(row) === 'ok';
  const description = join(
    isCalm ? restarts : severitiesText(errors, warnings),
    row.sets === 0 ? '' : setsText,
    row.notReady > errors + warnings ? l10n.t('{0} not ready', row.notReady) : '',
    row.atRisk ? l10n.t('{0} with data at risk', row.atRisk) : '',
    fullVolumesText(row.fullVolumes ?? 0),
    isCalm ? '' : restarts,
    retainedText(row.retained ?? 0),
  );
  return {
    noun: l10n.t('Namespace'),
    label: row.name,
    description,
    ...severityIcon(row),
    // The icon tells a namespace from an incident, so the description has the severity.
    icon: 'symbol-namespace',
    tooltip: [l10n.t('Namespace {0}', row.name), description],
  };
}

function severitiesText(errors: number, warnings: number): string {
  const errorsText = errors === 1 ? l10n.t('1 error') : l10n.t('{0} errors', errors);
  const warningsText = warnings === 1 ? l10n.t('1 warning') : l10n.t('{0} warnings', warnings);
  return join(errors === 0 ? '' : errorsText, warnings === 0 ? '' : warningsText);
}

function fullVolumesText(count: number): string {
  if (count === 0) return '';
  return count === 1 ? l10n.t('1 volume almost full') : l10n.t('{0} volumes almost full', count);
}

function retainedText(count: number): string {
  if (count === 0) return '';
  return count === 1 ? l10n.t('1 retained volume') : l10n.t('{0} retained volumes', count);
}

function foldText({ set, of, count }: FoldRow): RowText {
  const label = stateText(of);
  const nodes = count === 1 ? l10n.t('1 node') : l10n.t('{0} nodes', count);
  const description = set.kind === 'DaemonSet' ? nodes : podsText(count);
  return {
    noun: '',
    label,
    description,
    ...stateIcon(of),
    tooltip: [
      of === 'excluded' ? l10n.t('Nodes on which {0} must not run', set.name) : `${label}: ${description}`,
    ],
  };
}

function groupText(group: GroupRow['group']): Pick<RowText, 'label' | 'icon' | 'tooltip'> {
  switch (group) {
    case 'retainedVolumes': {
      const tooltip = l10n.t(
        'Volume claims that no pod uses, because their StatefulSet was scaled down or deleted',
      );
      return { label: l10n.t('Retained volumes'), icon: 'archive', tooltip: [tooltip] };
    }
    case 'copiedVolumes': {
      const tooltip = l10n.t('Volume claims of a StatefulSet that a backup or restore has stopped');
      return { label: l10n.t('Volumes'), icon: 'archive', tooltip: [tooltip] };
    }
    case 'leftoverPods': {
      const tooltip = l10n.t('Pods whose ordinal is outside the range of the StatefulSet');
      return { label: l10n.t('Leftover pods'), icon: 'question', tooltip: [tooltip] };
    }
  }
}

function claimText(row: ClaimRow): RowText {
  const { fullness } = row;
  const deleting = row.deleting ? l10n.t('being deleted') : '';
  const ephemeral = row.isEphemeral ? l10n.t('ephemeral') : '';
  const description = join(
    row.isHalfRestored ? l10n.t('Half restored') : '',
    row.growsTo === undefined ? row.phase : l10n.t('Waiting to grow to {0}', row.growsTo),
    deleting,
    fullnessText(fullness),
    row.size,
    row.storageClass,
    ephemeral,
  );
  return {
    noun: l10n.t('Claim'),
    label: row.name,
    description,
    ...(row.phase === 'Bound' && !(fullness && isFull(fullness)) ? {} : warningIcon),
    icon: 'archive',
    tooltip: [`PersistentVolumeClaim ${row.namespace}/${row.name}`, description, ...fullnessLines(fullness)],
  };
}

export function containerRowText(row: UnhealthyContainer): RowText {
  const status = row.status === 'NotReady' ? stateText('notReady') : row.status;
  const restarts = restartsText(row.restarts);
  return {
    noun: l10n.t('Container'),
    label: row.name,
    description: join(row.cause ? causeText(row.cause) : status, restarts),
    ...(row.cause && row.status !== STOPPED_REASON ? errorIcon : warningIcon),
    tooltip: [row.cause ? reasonText(row.cause) : `${row.name}: ${status}`, restarts].filter(Boolean),
  };
}

function nodeText(row: NodeRow): RowText {
  const describe = ({ kernel, kubelet }: NodeVersions): string =>
    join(
      row.reason && causeText(row.reason),
      row.ready ? '' : stateText('notReady'),
      cordonText(row),
      row.unreadyPods === undefined ? '' : l10n.t('{0} not ready', row.unreadyPods),
      nodePodsText(row),
      kernel && l10n.t('kernel {0}', kernel),
      kubelet && l10n.t('kubelet {0}', kubelet),
      shareText(row.usage),
    );
  return {
    noun: l10n.t('Node'),
    label: row.name,
    description: describe(row.shortVersions ?? row),
    icon: 'server',
    ...severityIcon(row),
    tooltip: [
      l10n.t('Node {0}', row.name),
      describe(row),
      ...(row.reason ? [reasonText(row.reason)] : []),
      nodePodsNote(),
      ...shareLines(row.usage),
      ...row.taints.map((taint) => l10n.t('Taint {0}', taint)),
    ],
  };
}

/** Shows how far a drain has come, also after a reload has ended it. */
function cordonText({ unschedulable, podsLeft }: NodeRow): string {
  if (podsLeft === undefined) return unschedulable ? l10n.t('cordoned') : '';
  return podsLeft === 1
    ? l10n.t('cordoned, 1 StatefulSet pod left')
    : l10n.t('cordoned, {0} StatefulSet pods left', podsLeft);
}

function unlistedNodeText({ name, pods, unreadyPods }: UnlistedNodeRow): RowText {
  const description =
    unreadyPods === 0 ? podsText(pods) : l10n.t('{0}/{1} pods ready', pods - unreadyPods, pods);
  return {
    noun: l10n.t('Node'),
    label: name,
    description,
    icon: 'server',
    tooltip: [
      l10n.t('Node {0}', name),
      description,
      l10n.t("The node's health is unknown, because you can't list nodes."),
      nodePodsNote(),
    ],
  };
}

/** For example `2/3 ready`. */
export function readyText(row: SetRow): string {
  if (row.type === 'daemonset' || row.replicas > 0)
    return l10n.t('{0}/{1} ready', row.ready, expectedPodCount(row));
  if (row.isStopping) return l10n.t('Stopping');
  // A backup or restore says why the set is stopped, and starts it again.
  if (!row.stoppedFrom || row.operation) return l10n.t('Stopped');
  return row.stoppedFrom === 1
    ? l10n.t('Stopped, had 1 pod')
    : l10n.t('Stopped, had {0} pods', row.stoppedFrom);
}

const SET_ICONS = { statefulset: 'database', daemonset: 'server-environment' } as const;

/** For example `2/3 ready · starting mongodb-2`, or `Image not found: web:2 · web-2 · 2/3 ready`. */
function setText(row: SetRow): RowText {
  const { set, unready } = row;
  const cause = rowCause(row);
  const failing = unready?.isProblem ? unready : undefined;
  // The pod's own cause would make a correction look failed, so it then comes second.
  const [problem, oldProblem] = cause?.code === 'rollout-blocked' ? [undefined, failing] : [failing];
  const blocked = blockedText(row, problem);
  const hasProblem = cause !== undefined || blocked !== '';
  const [remark, event] = rowRemark(row, hasProblem);
  const interrupted = interruptedOperation(row)?.summary;
  const others = unready?.otherProblems ?? [];
  const moreCauses = [...others.map(({ reason }) => reason), row.problem]
    .filter((reason) => reason !== undefined)
    .map(causeText);
  const plain = {
    noun: set.kind,
    label: set.name,
    description: join(
      memberName(problem),
      ...moreCauses,
      blocked,
      oldPodText(oldProblem),
      workText(row),
      nearText(row),
      remark,
      excludedText(row),
    ),
    icon: setIcon(row),
    tooltip: [
      `${set.kind} ${set.namespace}/${set.name}`,
      join(interrupted, readyText(row), blocked, progressText(row)),
      event,
      optionalText(row.operation),
      ...(failing ? [`${failing.member}: ${memberText(failing, reasonText)}`] : []),
      optionalText(row.problem),
      remedyText(cause),
      ...others.map(({ member, reason }) => `${member}: ${causeText(reason)}`),
      optionalText(row.note),
      nearText(row),
      ...usageLines(row.usage),
      row.manager ? l10n.t('Managed by {0}', managerText(row.manager)) : '',
    ].filter(Boolean),
  };
  const text = withClaimWarning(withFullVolume(plain, row.fullVolume, cause), row.terminatingClaim);
  const details = join(
    row.incident && set.namespace,
    interrupted,
    problem && memberText(problem, causeText),
    text.description,
  );
  // The sidebar is narrow, so a cause comes first, unless the incident above the row names it.
  const startsWithCause = hasProblem && !row.incident;
  const description = startsWithCause ? join(details, readyText(row)) : join(readyText(row), details);
  return { ...text, description, ...severityIcon(row) };
}

function setIcon(row: SetRow): string {
  return runningOperation(row) ? stateIcon('loading').icon : SET_ICONS[row.type];
}

function optionalText(reason: SetRow['note']): string {
  return reason ? reasonText(reason) : '';
}

function memberName(problem: UnreadyMember | undefined): string | undefined {
  return problem?.namesNodes ? undefined : (problem?.where ?? problem?.member);
}

function oldPodText(problem: UnreadyMember | undefined): string {
  return problem ? l10n.t('old pod: {0}', memberText(problem, causeText)) : '';
}

function severityIcon(row: Row): Partial<Pick<RowText, 'icon' | 'color'>> {
  const severity = rowSeverity(row);
  if (severity === 'error') return errorIcon;
  if (severity === 'warning') return warningIcon;
  return {};
}

/** Says what the icon shows, for screen readers. */
function severityText(row: Row): string {
  if (!isSetRow(row) && row.type !== 'incident') return '';
  const severity = rowSeverity(row);
  if (severity === 'error') return l10n.t('error');
  if (severity === 'warning') return l10n.t('warning');
  return '';
}

function nearText({ usage }: SetRow): string {
  return usage?.near ? `${usage.near.member}: ${nearLimitText(usage)}` : '';
}

/** For example `1/3 updated`. */
export function progressText(row: SetRow): string {
  return join(workText(row), excludedText(row));
}

function excludedText(row: SetRow): string {
  return row.type === 'daemonset' && row.excluded > 0 ? l10n.t('{0} excluded', row.excluded) : '';
}

function holdText(row: SetRow): string {
  if (row.type === 'daemonset' || !row.held) return '';
  if (row.holdsUpdate) return l10n.t('rollout on hold');
  return row.rolling ? '' : l10n.t('on hold');
}

function workText(row: SetRow): string {
  const isOnHold = row.type === 'statefulset' && row.holdsUpdate === true;
  const updated =
    row.rolling || isOnHold ? l10n.t('{0}/{1} updated', row.updated, expectedPodCount(row)) : '';
  return join(
    runningOperation(row)?.summary,
    pendingUpdate(row)?.summary,
    row.deleting ? l10n.t('being deleted') : '',
    updated,
    holdText(row),
    row.rolling || row.deleting || isWaiting(row) ? '' : startText(row.unready),
    row.settling ? l10n.t('{0} not available yet', row.settling) : '',
  );
}

/** Describes a rolling update that can't continue. If `problem` is set, its text already names the pod. */
function blockedText(row: SetRow, problem: UnreadyMember | undefined): string {
  if (row.type === 'daemonset' || !row.blocked) return '';
  if (row.blocked.starting && !problem) {
    const { pod } = row.blocked;
    const reason = row.unready?.member === pod ? row.unready.reason : undefined;
    const isFailure =
      reason?.type === 'event' || (reason?.type === 'found' && reason.cause === 'first-start');
    return join(isFailure ? causeText(reason) : '', l10n.t('Rollout waiting for {0}', pod));
  }
  return problem ? l10n.t('Rollout blocked') : l10n.t('Rollout blocked by {0}', row.blocked.pod);
}

/** Whether a rolling update waits for a pod that may still become ready. */
function isWaiting(row: SetRow): boolean {
  return row.type === 'statefulset' && row.blocked?.starting === true;
}

function startText(unready: UnreadyMember | undefined): string {
  if (!unready || unready.isProblem || unready.state === 'ready') return '';
  const { member, state, reason } = unready;
  const isNodeLeaving =
    reason?.type === 'nodeGone' || (reason?.type === 'found' && reason.cause === 'node-leaving');
  if (isNodeLeaving) return causeText(reason);
  return state === 'terminating' ? l10n.t('terminating {0}', member) : l10n.t('starting {0}', member);
}

function memberText({ state, reason }: UnreadyMember, describe: typeof reasonText): string {
  return reason ? describe(reason) : stateText(state);
}

function deniedText({ what, namespace, followsNodes }: ProblemRow): string {
  if (followsNodes) return l10n.t("Can't list other nodes");
  if (namespace === undefined) return l10n.t("Can't show {0}", what);
  return what === '' ? l10n.t("Can't show {0}", namespace) : l10n.t("Can't show {0} in {1}", what, namespace);
}

function problemText(row: ProblemRow): RowText {
  const { what, error, isPolled } = row;
  const noun = l10n.t('Problem');
  const tooltip = error.remedy ? [error.message, error.remedy] : [error.message];
  if (!isPolled) return { noun, label: deniedText(row), description: error.message, icon: 'lock', tooltip };
  return {
    noun,
    label: l10n.t('Not live'),
    description: l10n.t('No permission to watch {0}', what),
    icon: 'history',
    tooltip: [l10n.t('Changes to {0} appear after a few seconds.', what), ...tooltip],
  };
}
