// What the changes of a set's template mean for the cause of its unready pod.
import { parseOrdinal } from '../../domain/names.ts';
import { lookUpCause, matchReason } from '../../state/causes/cause.ts';
import { subjectsOf } from '../../state/causes/introducedSettings.ts';
import { LIMITS } from '../../state/causes/limits.ts';
import { currentEvidence, isProblem } from '../../state/causes/podReasons.ts';
import type { Reason } from '../../state/causes/reason.ts';
import { fieldsOfCause } from '../../state/causes/templateFields.ts';
import type { MemberStatus } from '../../state/members/memberStatus.ts';
import { isUpdated } from '../../state/members/rollout.ts';
import type { ContainerFacts, Pod, SetObject } from '../../state/objects/objects.ts';
import type { TemplateHistory } from '../../state/objects/podEvidence.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import type { SetRow, UnreadyMember, WholeSetFacts } from './rows.ts';

export function revisionFacts(
  set: SetObject,
  row: SetRow,
  members: readonly MemberStatus[],
  view: StoreView,
): WholeSetFacts & Pick<SetRow, 'unready'> {
  const { unready } = row;
  if (!unready) return {};
  const outdatedPod = findOutdatedPod(set, row, view);
  if (outdatedPod) return oldTemplateFacts(set, outdatedPod, unready, view);
  const pod = view.pod(unready.podUid ?? '');
  if (pod ? !isUpdated(set, pod, view) : !row.rolling) return {};
  const working = workingRevisions(set, pod, members, view);
  const change = pod ? changeFacts(set, pod, working, view) : {};
  const blocksRollout = !pod || (row.type === 'statefulset' && row.blocked?.by === 'template');
  const mayBlameChange = [
    blocksRollout,
    change.canRollBack,
    change.followsChange,
    change.followsRestart,
  ].includes(true);
  if (!unready.isProblem || !mayBlameChange) return change;
  const introduced = unready.reason && introducedSetting(set, unready.reason, working, view);
  return { ...change, needsHistory: true, ...(introduced && { introduced }) };
}

function oldTemplateFacts(
  set: SetObject,
  pod: Pod,
  unready: UnreadyMember,
  view: StoreView,
): ReturnType<typeof revisionFacts> {
  const comparesRevisionsOf = set.status.observedGeneration;
  if (!mayBeCorrected(set, pod, unready.reason, view)) return { comparesRevisionsOf };
  const otherProblems = unready.otherProblems?.map((other) => ({
    ...other,
    reason: markIfCorrected(other.reason, view.pod(other.podUid ?? ''), set, view),
  }));
  const marked = otherProblems && { unready: { ...unready, otherProblems } };
  return { comparesRevisionsOf, mayBeCorrected: true, ...marked };
}

/** Marks the cause of an old pod whose successor would get a template that may correct it. */
export function markIfCorrected(
  reason: Reason,
  pod: Pod | undefined,
  set: SetObject,
  view: StoreView,
): Reason {
  if (!pod || isUpdated(set, pod, view) || isHeld(set, pod) || !mayBeCorrected(set, pod, reason, view))
    return reason;
  return { ...reason, situation: { ...reason.situation, mayBeCorrected: true } };
}

function isHeld(set: SetObject, { meta }: Pod): boolean {
  if (set.kind !== 'StatefulSet' || set.updateStrategy !== 'RollingUpdate') return false;
  return (parseOrdinal(set.meta.name, meta.name) ?? 0) < set.start + set.partition;
}

/** Returns what has changed since a revision, or undefined if it is unknown. */
function changesSince(history: TemplateHistory, revision: string | undefined) {
  // The pods of a DaemonSet have only the hash at the end of the name.
  return history.changesSince?.find(({ name }) => revision && name.endsWith(revision));
}

/** Returns the setting that a cause is about, if it is new since the `working` or previous revisions. */
function introducedSetting(
  set: SetObject,
  reason: Reason,
  working: readonly string[],
  view: StoreView,
): string | undefined {
  const history = view.historyOf(set.meta.uid);
  if (history?.generation !== set.generation) return undefined;
  const earlier =
    working.length > 0
      ? working.map((revision) => changesSince(history, revision))
      : [history.changesSince?.[1]];
  const subject = subjectsOf(lookUpCause(reason)).find((one) =>
    earlier.every((changes) => changes?.introduced?.has(one)),
  );
  return subject && earlier[0]?.introduced?.get(subject);
}

/** Undoing a restart can't help. Until the revisions are read, any change of a restarted set may be one. */
function mayOnlyBeRestarted(set: SetObject, revisions: readonly string[], view: StoreView): boolean {
  const history = view.historyOf(set.meta.uid);
  if (history?.generation !== set.generation) return set.wasRestarted === true;
  return revisions.every((revision) => changesSince(history, revision)?.fields.length === 0);
}

/** Returns the pod with the set's problem if it has an old template, and its controller won't replace it. */
function findOutdatedPod(set: SetObject, row: SetRow, view: StoreView): Pod | undefined {
  const isBlocked = row.type === 'statefulset' && row.blocked?.by === 'outdated';
  if (!row.unready?.isProblem || (!isBlocked && row.outdated === undefined)) return undefined;
  const pod = view.pod(row.unready.podUid ?? '');
  const isCurrent = (one: Pod) => !isBlocked && isUpdated(set, one, view);
  return pod && !isCurrent(pod) ? pod : undefined;
}

/**
 * Returns whether the template has changed in a field that the pod's cause depends on. The cause stands until
 * the revisions are read. If they are denied, any field may have changed.
 */
function mayBeCorrected(set: SetObject, pod: Pod, reason: Reason | undefined, view: StoreView): boolean {
  const history = view.historyOf(set.meta.uid);
  if (!history) return false;
  const changes = changesSince(history, pod.revision)?.fields;
  if (!changes) return history.generation === set.generation;
  const match = reason && matchReason(reason);
  const isRelevant = match && fieldsOfCause(match.cause, match.values);
  return isRelevant ? changes.some(isRelevant) : changes.length > 0;
}

/** Returns the older revisions that are known to have run before `unreadyPod`. */
function workingRevisions(
  set: SetObject,
  unreadyPod: Pod | undefined,
  members: readonly MemberStatus[],
  view: StoreView,
): readonly string[] {
  const isOlderAndReady = (member: MemberStatus) =>
    member.pod && member.state === 'ready' && !isProblem(member) && !isUpdated(set, member.pod, view);
  const revisions = new Set(members.filter(isOlderAndReady).map(({ pod }) => pod?.revision ?? ''));
  const unready = members.find(({ pod }) => pod?.meta.uid === unreadyPod?.meta.uid);
  if (set.kind === 'StatefulSet' && unready && currentEvidence(unready, view)?.hasReplacedReadyPod)
    revisions.add(set.status.currentRevision);
  return [...revisions];
}

function hasNeverStarted({ state, restarts, lastExitCode }: ContainerFacts): boolean {
  return state === 'waiting' && restarts === 0 && lastExitCode === undefined;
}

function changeFacts(set: SetObject, pod: Pod, working: readonly string[], view: StoreView): WholeSetFacts {
  if (working.length > 0) {
    if (mayOnlyBeRestarted(set, working, view)) return { followsRestart: true };
    return { canRollBack: true, ...(pod.containers.every(hasNeverStarted) && { hasNotRun: true }) };
  }
  // Without a readiness probe, even a pod that crashes completes its rollout.
  const changed = set.templateWrite?.at ?? 0;
  const delay = pod.meta.created - changed;
  return set.generation > 1 && changed > set.meta.created && delay >= 0 && delay < LIMITS.templateChanges
    ? { followsChange: true }
    : {};
}
