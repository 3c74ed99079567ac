// What the changes of a set's template mean for the cause of its unready pod.
import { matchReason } from '../../state/causes/cause.ts';
import { LIMITS } from '../../state/causes/limits.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import { fieldsOfCause } from '../../state/causes/templateFields.ts';
import type { MemberStatus } from '../../state/members/memberStatus.ts';
import { isUpdated } from '../../state/members/rollout.ts';
import type { Pod, SetObject } from '../../state/objects/objects.ts';
import type { TemplateHistory } from '../../state/objects/podEvidence.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import type { SetRow, WholeSetFacts } from './rows.ts';

export function revisionFacts(
  set: SetObject,
  row: SetRow,
  members: readonly MemberStatus[],
  view: StoreView,
): WholeSetFacts {
  const change = changeFacts(set, row, members, view);
  const mayBlameChange =
    row.unready?.isProblem && (change.canRollBack || change.followsChange || change.followsRestart);
  const outdatedPod = findOutdatedPod(set, row, view);
  return {
    ...change,
    ...(mayBlameChange && { needsHistory: true }),
    ...(outdatedPod && { comparesRevisionsOf: set.status.observedGeneration }),
    ...(outdatedPod && mayBeCorrected(set, outdatedPod, row, view) && { mayBeCorrected: true }),
  };
}

/** Returns the fields that have changed since a revision, or undefined if it is unknown. */
function changesSince(history: TemplateHistory, revision: string | undefined): readonly string[] | undefined {
  // The pods of a DaemonSet have only the hash at the end of the name.
  return history.changesSince?.find(({ name }) => revision && name.endsWith(revision))?.fields;
}

/** Undoing a restart can't help. Until the revisions are read, any change of a restarted set may be one. */
function mayOnlyBeRestarted(
  set: SetObject,
  revisions: readonly (string | undefined)[],
  view: StoreView,
): boolean {
  const history = view.historyOf(set.meta.uid);
  if (history?.generation !== set.generation) return set.wasRestarted === true;
  return revisions.every((revision) => changesSince(history, revision)?.length === 0);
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
function mayBeCorrected(set: SetObject, pod: Pod, { unready }: SetRow, view: StoreView): boolean {
  const history = view.historyOf(set.meta.uid);
  if (!history) return false;
  const changes = changesSince(history, pod.revision);
  if (!changes) return history.generation === set.generation;
  const match = unready?.reason && matchReason(unready.reason);
  const isRelevant = match && fieldsOfCause(match.cause, match.values);
  return isRelevant ? changes.some(isRelevant) : changes.length > 0;
}

function changeFacts(
  set: SetObject,
  { unready }: SetRow,
  members: readonly MemberStatus[],
  view: StoreView,
): WholeSetFacts {
  const pod = view.pod(unready?.podUid ?? '');
  if (!pod || !isUpdated(set, pod, view)) return {};
  const isOlderAndReady = (member: MemberStatus) =>
    member.pod && member.state === 'ready' && !isProblem(member) && !isUpdated(set, member.pod, view);
  const workingRevisions = members.filter(isOlderAndReady).map((member) => member.pod?.revision);
  if (set.kind === 'StatefulSet' && view.podEvidenceOf(pod.meta.uid)?.hasReplacedReadyPod)
    workingRevisions.push(set.status.currentRevision);
  if (workingRevisions.length > 0)
    return mayOnlyBeRestarted(set, workingRevisions, view) ? { followsRestart: true } : { canRollBack: true };
  // Without a readiness probe, even a pod that crashes completes its rollout.
  const changed = set.templateWrite?.at ?? 0;
  const delay = pod.meta.created - changed;
  return set.generation > 1 && changed > set.meta.created && delay >= 0 && delay < LIMITS.templateChanges
    ? { followsChange: true }
    : {};
}
