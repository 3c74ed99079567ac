import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import type { Role } from '../../domain/podLabels.ts';
import { causeText } from '../../state/causes/cause.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { reasonText, stateText } from '../../state/causes/reasonText.ts';
import type { CauseCode } from '../../state/causes/table.ts';
import type { MemberState } from '../../state/members/memberState.ts';
import { isSettling, type StateFacts } from '../../state/members/podState.ts';
import { remedyText, rowCause } from '../rows/rowCause.ts';
import type { PodRow } from '../rows/rows.ts';
import { rowRemark } from './remarkText.ts';
import { join, restartsText, type RowText, stateIcon, warningIcon, withClaimWarning } from './rowText.ts';
import { nearLimitText, usageLines } from './usageText.ts';
import { withFullVolume } from './volumeText.ts';

/** For example `Insufficient cpu on 4 of 6 nodes · Pending`. */
export function podText(row: PodRow): RowText {
  const { state, reasons, pod } = row;
  const role = roleText(pod?.role);
  const containers = pod && pod.total > 1 ? l10n.t('{0}/{1} containers', pod.ready, pod.total) : '';
  const restarts = restartsText(pod?.restarts ?? 0);
  const recreated = row.type !== 'nodePod' && state === 'ready' ? recreatedText(row.recreatedIn) : '';
  const revision = pod && !pod.updated ? l10n.t('old revision') : '';
  const details = reasons.map(reasonText);
  const status = pod?.status ?? memberStateText(row);
  const isRepeated = details.some((detail) => detail.toLowerCase().includes(status.toLowerCase()));
  const cause = rowCause(row);
  const [remark, event] = rowRemark(row, cause !== undefined);
  const text = {
    noun: row.type === 'nodeMember' ? l10n.t('Node') : l10n.t('Pod'),
    ...labels(row),
    description: join(
      memberText(row),
      role,
      remark,
      containers,
      nearLimitText(row.usage),
      restarts,
      revision,
      recreated,
    ),
    ...podIcon(row),
    tooltip: [
      podTitle(row),
      ...(pod?.node ? [l10n.t('Node {0}', pod.node)] : []),
      join(isRepeated ? '' : status, role, containers, restarts, revision, recreated),
      ...details,
      event,
      remedyText(cause),
      ...usageLines(row.usage),
    ].filter(Boolean),
  };
  return withClaimWarning(withFullVolume(text, row.fullVolume, cause), row.terminatingClaim);
}

export function roleText(role: Role | undefined): string | undefined {
  return role && (role === 'primary' ? l10n.t('primary') : l10n.t('replica'));
}

/** Returns the text after the node's name that tells its second pod from its current one. */
export function secondPodSuffix(row: PodRow): string | undefined {
  if (row.type !== 'nodeMember' || !row.second) return undefined;
  return row.second === 'new' ? l10n.t('(new)') : l10n.t('(old)');
}

function labels(row: PodRow): Pick<RowText, 'label' | 'shortLabel'> {
  const [label, suffix] = [podLabel(row), secondPodSuffix(row)];
  return suffix
    ? { label: `${label} ${suffix}`, shortLabel: `${row.shortName ?? label} ${suffix}` }
    : { label };
}

function podLabel(row: PodRow): string {
  if (row.type === 'ordinal') return row.name;
  return row.type === 'nodeMember' ? row.node : row.pod.ref.name;
}

function podTitle(row: PodRow): string {
  if (row.pod) return l10n.t('Pod {0}', `${row.pod.ref.namespace}/${row.pod.ref.name}`);
  if (row.type === 'ordinal') return l10n.t('Pod {0}', `${row.set.namespace}/${row.name}`);
  return l10n.t('Node {0}', podLabel(row));
}

function podIcon(row: PodRow): Pick<RowText, 'icon' | 'color'> {
  const icon = stateIcon(row.state);
  if (isProblem(row)) return ['starting', 'ready', 'terminating'].includes(row.state) ? warningIcon : icon;
  if (row.state === 'missing') return stateIcon('waiting');
  const isOnLeavingNode =
    row.state === 'misscheduled' || (row.state === 'notReady' && row.reasons[0]?.type === 'found');
  if (isOnLeavingNode) return stateIcon('terminating');
  return row.state === 'pending' ? { icon: icon.icon } : icon;
}

/** Returns the cause and the state. Omits the state if the cause implies it. */
export function memberText(facts: StateFacts): string {
  const [first] = facts.reasons;
  if (!first || first.type === 'startingUp') return memberStateText(facts);
  return join(causeText(first), impliesState(facts.state, first) ? '' : memberStateText(facts));
}

/** The causes whose summary names a state. */
const NAMED_STATES: Partial<Record<CauseCode, MemberState>> = {
  'first-start': 'starting',
  'still-starting': 'starting',
  'not-listening-yet': 'starting',
  'node-suspected': 'notReady',
  'clock-ahead': 'notReady',
  'readiness-flapping': 'notReady',
  stopping: 'terminating',
  'prestop-slow': 'terminating',
  'termination-slow': 'terminating',
};

function impliesState(state: MemberState, reason: Reason): boolean {
  if (reason.type === 'found' && NAMED_STATES[reason.cause] === state) return true;
  if (state === 'excluded' || reason.type === 'waitsForOrdinal' || reason.type === 'settling') return true;
  return reason.type === 'container' && reason.reason === 'NotReady' && !reason.ended;
}

export function memberStateText(facts: StateFacts): string {
  if (facts.state === 'notReady' && isSettling(facts)) return l10n.t('Not available');
  return facts.state === 'missing' && !isProblem(facts) ? l10n.t('Not created yet') : stateText(facts.state);
}

function recreatedText(ms: number | undefined): string {
  if (ms === undefined) return '';
  // Show tenths of a second, because most re-creations take only a few seconds.
  const duration = ms < 10_000 ? l10n.t('{0} s', (ms / 1000).toFixed(1)) : formatDuration(ms);
  return l10n.t('re-created in {0}', duration);
}
