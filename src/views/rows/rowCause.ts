import * as l10n from '@vscode/l10n';
import { type Cause, found, lookUpCause, withFact, withHint } from '../../state/causes/cause.ts';
import { makeRoom } from '../../state/causes/causeType.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import { causeTypes } from '../../state/causes/table.ts';
import { fieldsOfCause } from '../../state/causes/templateFields.ts';
import type { MemberState } from '../../state/members/memberState.ts';
import type { Work } from '../../state/objects/unfinishedWork.ts';
import { restartCause } from '../text/remarkText.ts';
import { fullVolumeCause } from '../text/volumeText.ts';
import {
  isMember,
  isSetRow,
  type NamespaceRow,
  type NodeRow,
  type Row,
  type SetRow,
  type UnreadyMember,
} from './rows.ts';

/** Returns why a set, pod or incident needs attention, or undefined if it is healthy or progressing. */
export function rowCause(row: Row): Cause | undefined {
  const cause = findCause(row);
  return cause && (isSetRow(row) || isMember(row)) ? withSpaceRemedy(cause, row) : cause;
}

function findCause(row: Row): Cause | undefined {
  if (isSetRow(row)) return interruptedOperation(row) ?? setCause(row) ?? fullVolumeCause(row.fullVolume);
  if (row.type === 'incident') {
    const { failure, nodes, node } = row;
    const object = node && ({ kind: 'Node', name: node.name } as const);
    return lookUpCause(found(failure.cause, { ...failure.values, node: nodes[0] }, '', object));
  }
  if (!('reasons' in row)) return undefined;
  const [reason] = row.reasons;
  if (!reason || !isProblem(row)) return claimCause(row) ?? fullVolumeCause(row.fullVolume);
  const cause = lookUpCause(reason);
  return isSuperseded(cause, reason.situation?.mayBeCorrected) ? withDeletion(cause, row.state) : cause;
}

/** Returns the backup or restore of a set that is running, in any window. */
export function runningOperation({ operation }: SetRow): Cause | undefined {
  const cause = operation && lookUpCause(operation);
  return cause && causeTypes[cause.code].isNormal && cause;
}

/** Returns an interrupted backup or restore. It precedes other causes. */
export function interruptedOperation(row: SetRow): Cause | undefined {
  const cause = row.operation && !runningOperation(row) ? lookUpCause(row.operation) : undefined;
  const [work] = row.work ?? [];
  if (!cause || work?.type !== 'interruptedCopy') return cause;
  // No claim is marked, so the set only has to start, unless it was stopped before.
  return { ...cause, command: work.restart > 0 ? 'startSet' : undefined };
}

function claimCause({ terminatingClaim: name }: Pick<SetRow, 'terminatingClaim'>): Cause | undefined {
  return name === undefined
    ? undefined
    : lookUpCause({ type: 'claim', name, phase: 'Bound', deleting: true });
}

function rolloutCause(row: SetRow): Cause | undefined {
  if (row.type !== 'statefulset' || !row.blocked || row.blocked.starting) return undefined;
  const { by, pod } = row.blocked;
  return lookUpCause(found(by === 'outdated' ? 'rollout-blocked' : 'rollout-failed', { pod }));
}

function setCause(row: SetRow): Cause | undefined {
  const { unready } = row;
  const rollout = rolloutCause(row);
  if (!unready?.isProblem)
    return (
      claimCause(row) ?? (row.problem ? lookUpCause(row.problem) : rollout && withLastChange(rollout, row))
    );
  const cause = memberCause(unready);
  if (dependsOnTemplate(cause) && row.mayBeCorrected) {
    if (rollout?.code === 'rollout-blocked')
      return { ...rollout, evidence: `${unready.member}: ${cause.summary}` };
    if (row.updatesOnDelete && isSuperseded(cause, true)) return withDeletion(cause, unready.state);
  }
  if (isOutsideTemplate(cause)) return cause;
  // A new pod can still help a running program, for example by reading its configuration again.
  if (rollout?.code === 'rollout-blocked' && !fieldsOfCause(cause.code, cause.values))
    return withFact(cause, l10n.t('The rollout waits for this pod. Unblock Rollout would replace it.'));
  return withLastChange(cause, row);
}

function memberCause({ member, where, reason }: Pick<UnreadyMember, 'member' | 'where' | 'reason'>): Cause {
  const cause = lookUpCause(reason ?? found('unknown', { message: l10n.t('Not ready') }));
  return { ...cause, evidence: `${where ?? member}: ${cause.evidence}` };
}

/** Taints and the place of a volume are outside the template, but its tolerations and selectors aren't. */
function dependsOnTemplate(cause: Cause): boolean {
  return !isOutsideTemplate(cause) || cause.code === 'taint' || cause.code === 'volume-excluded';
}

/** Returns whether the advice for an old pod is probably followed already. No template repairs its data. */
function isSuperseded(cause: Cause, mayBeCorrected = false): boolean {
  return mayBeCorrected && dependsOnTemplate(cause) && cause.command !== 'repairPod';
}

/** Advises to delete an outdated pod, unless that may interrupt its work. */
function withDeletion(cause: Cause, state: MemberState): Cause {
  const isIdle = state === 'pending' || state === 'failing' || cause.hasExited === true;
  if (!isIdle) return withFact(cause, l10n.t('This pod still has the old template.'));
  const remedy = l10n.t('This pod still has the old template. If the new one corrects this, delete the pod.');
  return { ...cause, remedy, command: 'deletePod', fix: undefined, hasNoRemedy: undefined };
}

/** Replaces the advice to grow a volume if it has room again, or can't grow. */
function withSpaceRemedy(
  cause: Cause,
  { freedPercent, fixedClass }: Pick<SetRow, 'freedPercent' | 'fixedClass'>,
): Cause {
  if (cause.command !== 'growVolumes') return cause;
  // A pod that has run out of space waits out its back-off, even if there is space again.
  if (freedPercent !== undefined) {
    const remedy = l10n.t(
      "The pod's volumes are only {0}% full, so delete the pod or wait for its restart. If it fails again, check the node's disk.",
      freedPercent,
    );
    return { ...cause, remedy, command: 'deletePod' };
  }
  return fixedClass === undefined
    ? cause
    : { ...cause, remedy: makeRoom(fixedClass), command: 'browseFiles' };
}

function withLastChange(own: Cause, row: SetRow): Cause {
  const { introduced } = row;
  const cause = introduced
    ? withFact(own, l10n.t('The new template introduced this setting: {0}.', introduced))
    : own;
  if (row.canRollBack)
    return {
      ...withRollBack(cause, row),
      command: cause.command === 'repairPod' ? cause.command : 'rollBack',
    };
  const isBlocked = row.type === 'statefulset' && row.blocked?.by === 'template' && !row.followsRestart;
  if (!isBlocked && !row.followsChange) return cause;
  return withHint(cause, l10n.t('Show Revisions shows what changed last.'));
}

function withRollBack(cause: Cause, { introduced, updated, hasNotRun }: SetRow): Cause {
  const hasRun = (cause.object?.kind === 'Container' && !hasNotRun) || updated > 1;
  const caution = l10n.t('Roll Back is safe only if the new template has upgraded no data.');
  if (introduced) {
    const hinted = withHint(cause, l10n.t('Or use Roll Back to the revision that last ran.'));
    return hasRun ? withFact(hinted, caution) : hinted;
  }
  const hint = hasRun
    ? l10n.t(
        'If the new template causes this and has upgraded no data, use Roll Back to the revision that last ran.',
      )
    : l10n.t('If the new template causes this, use Roll Back to the revision that last ran.');
  return withHint(cause, hint, hasRun ? caution : undefined);
}

/** Another template can't repair a node, a volume or another set, or change the order of pods. */
function isOutsideTemplate({ code, object, command }: Cause): boolean {
  if (causeTypes[code].isOutsideTemplate || command === 'growVolumes') return true;
  return object ? object.kind !== 'Container' : command !== undefined;
}

export type RowSeverity = 'ok' | 'progressing' | 'warning' | 'error';

/**
 * Returns how bad the state of a row is. A set's problem is an error if no pod is ready, or if a quorum
 * system has lost its majority. A namespace or an incident is as bad as its worst set.
 */
export function rowSeverity(row: Row): RowSeverity {
  if (isSetRow(row)) return setSeverity(row);
  if (isMember(row)) return memberSeverity(row);
  if (row.type === 'namespace') return namespaceSeverity(row);
  if (row.type === 'incident') return row.errors > 0 ? 'error' : 'warning';
  return row.type === 'node' && (isNodeAtFault(row) || row.hasFailingPod) ? 'warning' : 'ok';
}

/** Returns whether a node has a problem itself, as opposed to one of its pods. */
export function isNodeAtFault({ ready, reason }: NodeRow): boolean {
  return !ready || reason !== undefined;
}

function setSeverity(row: SetRow): RowSeverity {
  const { unready, ready } = row;
  const all = expectedPodCount(row);
  const cause = rowCause(row);
  if (!cause) return isChanging(row) || ready < all ? 'progressing' : 'ok';
  if (cause.code === 'repair-undone' || row.work?.some(isOutage)) return 'error';
  if (causeTypes[cause.code].isMild && !unready?.otherProblems) return 'warning';
  // A full volume doesn't turn a restart into an outage.
  return unready?.isProblem && all > 0 && !canServe(row) ? 'error' : 'warning';
}

function isOutage(work: Work): boolean {
  return work.type === 'halfRestore' || (work.type === 'interruptedCopy' && work.restart > 0);
}

function isChanging({ unready, operation, rolling, outdated, deleting }: SetRow): boolean {
  return [unready, operation, rolling, outdated, deleting].some(Boolean);
}

function canServe(row: SetRow): boolean {
  const needed =
    row.type === 'statefulset' && row.needsMajority ? Math.floor(expectedPodCount(row) / 2) + 1 : 1;
  return row.ready - (row.leaving ?? 0) >= needed;
}

function memberSeverity(row: Extract<Row, { state: MemberState }>): RowSeverity {
  if (isProblem(row)) return row.state === 'failing' || row.state === 'missing' ? 'error' : 'warning';
  if (rowCause(row)) return 'warning';
  return row.state === 'ready' || row.state === 'excluded' ? 'ok' : 'progressing';
}

function namespaceSeverity(row: NamespaceRow): RowSeverity {
  if (row.errors) return 'error';
  if (row.warnings || row.atRisk || row.fullVolumes) return 'warning';
  return row.notReady > 0 ? 'progressing' : 'ok';
}

/** Returns the update that a set with the strategy OnDelete is waiting for. */
export function pendingUpdate(row: SetRow): Cause | undefined {
  const { outdated } = row;
  const all = expectedPodCount(row);
  return outdated
    ? lookUpCause(
        found('update-on-delete', { updated: String(Math.max(0, all - outdated)), all: String(all) }),
      )
    : undefined;
}

/** Returns what explains the state of a set that has no problem. */
export function setNote(row: SetRow): Cause | undefined {
  return runningOperation(row) ?? pendingUpdate(row) ?? (row.note && lookUpCause(row.note));
}

/** Returns what a page says about a row: its problem, or else its note. */
export function pageCause(row: Row): Cause | undefined {
  if (isSetRow(row) && row.listedRestart) return restartCause(row.listedRestart);
  return rowCause(row) ?? (isSetRow(row) ? setNote(row) : undefined);
}

/** A cause of a set, with the pod that has it. */
export interface PodCause {
  readonly cause: Cause;
  readonly podUid?: string | undefined;
}

/** Returns the causes of a set apart from that of {@link rowCause}, each once. */
export function otherCauses(row: SetRow): readonly PodCause[] {
  const { unready } = row;
  // A blocked rollout has the cause of its pod as evidence.
  const isReplaced =
    unready?.isProblem &&
    (interruptedOperation(row) !== undefined ||
      (rowCause(row)?.code === 'rollout-blocked' && !isSuperseded(memberCause(unready), true)));
  const others = (unready?.otherProblems ?? []).filter(
    (other) => !isSuperseded(memberCause(other), other.reason.situation?.mayBeCorrected),
  );
  const problems = [...(isReplaced ? [unready] : []), ...others];
  const ofMembers = problems.map((problem) => ({ cause: memberCause(problem), podUid: problem.podUid }));
  const ofSet = [claimCause(row), row.problem && lookUpCause(row.problem), fullVolumeCause(row.fullVolume)];
  const shown = [rowCause(row)?.code, ...ofMembers.map(({ cause }) => cause.code)];
  const more = ofSet.filter((cause) => cause !== undefined).filter(({ code }) => !shown.includes(code));
  return [...ofMembers, ...more.map((cause) => ({ cause: withSpaceRemedy(cause, row) }))];
}

/** Returns the number of pods that a set should have. */
export function expectedPodCount(row: SetRow): number {
  return row.type === 'statefulset' ? row.replicas : (row.eligible ?? row.desired);
}

export function remedyText(cause: Cause | undefined): string {
  if (!cause) return '';
  return [...(cause.facts ?? []), l10n.t('Next step: {0}', cause.remedy)].join(' ');
}
