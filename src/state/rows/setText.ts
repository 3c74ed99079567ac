import * as l10n from '@vscode/l10n';
import type { UnreadyMember, SetRow } from './rows.ts';
import { causeText } from '../causes/causeText.ts';
import { reasonText, stateText } from '../causes/reasonText.ts';
import { errorIcon, join, warningIcon, withClaimWarning, type RowText } from './rowText.ts';
import { nearLimitText, usageLines } from './usageText.ts';

/** For example `2/3 ready`. */
export function readyText(row: SetRow): string {
  return l10n.t('{0}/{1} ready', row.ready, podsOf(row));
}

/** For example `2/3 ready · starting mongodb-2`, or `Image not found: web:2 · 2/3 ready · web-2`. */
export function setText(row: SetRow): RowText {
  const { set, unready } = row;
  const problem = unready?.isProblem ? unready : undefined;
  const progress = progressText(row);
  const text = {
    noun: set.kind,
    label: set.name,
    description: join(
      blockedText(row, problem),
      problem && causeOf(problem),
      readyText(row),
      problem?.member,
      progress,
      nearText(row),
    ),
    ...setIcon(row, problem),
    tooltip: [
      `${set.kind} ${set.namespace}/${set.name}`,
      join(blockedText(row, problem), readyText(row), progress),
      ...(problem ? [`${problem.member}: ${detailsOf(problem)}`] : []),
      nearText(row),
      ...usageLines(row.usage),
    ].filter(Boolean),
  };
  return withClaimWarning(text, row.terminatingClaim);
}

function nearText({ usage }: SetRow): string {
  return usage?.near ? `${usage.near.member}: ${nearLimitText(usage)}` : '';
}

function progressText(row: SetRow): string {
  const updated = row.rolling ? l10n.t('{0}/{1} updated', row.updated, podsOf(row)) : '';
  return join(
    row.deleting ? l10n.t('being deleted') : '',
    row.kind === 'statefulset' && row.held ? l10n.t('rollout on hold') : '',
    updated || row.deleting || isWaiting(row) ? updated : startText(row.unready),
    row.kind === 'daemonset' && row.excluded > 0 ? l10n.t('{0} excluded', row.excluded) : '',
  );
}

/** Describes a rolling update that can't continue. If `problem` is set, its text already names the pod. */
function blockedText(row: SetRow, problem: UnreadyMember | undefined): string {
  if (row.kind === 'daemonset' || !row.blocked) return '';
  if (row.blocked.starting && !problem) {
    const { pod } = row.blocked;
    const reason = row.unready?.member === pod ? row.unready.reason : undefined;
    return reason?.code === 'event'
      ? l10n.t('Rollout waiting for {0}: {1}', pod, causeText(reason))
      : l10n.t('Rollout waiting for {0}', pod);
  }
  return problem ? l10n.t('Rollout blocked') : l10n.t('Rollout blocked by {0}', row.blocked.pod);
}

/** Whether a rolling update waits for a pod that may still become ready. */
function isWaiting(row: SetRow): boolean {
  return row.kind === 'statefulset' && row.blocked?.starting === true;
}

function startText(unready: UnreadyMember | undefined): string {
  if (!unready || unready.isProblem) return '';
  const { member, state } = unready;
  return state === 'terminating' ? l10n.t('terminating {0}', member) : l10n.t('starting {0}', member);
}

function podsOf(row: SetRow): number {
  return row.kind === 'statefulset' ? row.replicas : (row.eligible ?? row.desired);
}

function setIcon(row: SetRow, problem: UnreadyMember | undefined): Pick<RowText, 'icon' | 'color'> {
  if (row.kind === 'statefulset' && row.blocked && !isWaiting(row) && !problem) return warningIcon;
  if (!problem) return { icon: row.kind === 'statefulset' ? 'database' : 'server-environment' };
  return problem.state === 'failing' || problem.state === 'missing' ? errorIcon : warningIcon;
}

function causeOf({ state, reason }: UnreadyMember): string {
  return reason ? causeText(reason) : stateText(state);
}

function detailsOf({ state, reason }: UnreadyMember): string {
  return reason ? reasonText(reason) : stateText(state);
}
