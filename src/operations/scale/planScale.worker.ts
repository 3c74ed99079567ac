import { hasCode } from '../../base/errors.ts';
import { dryRun } from '../../kube/api/api.ts';
import { isUnanswered } from '../../kube/api/failedReads.ts';
import { combined, type Draft, patchSet } from '../../plans/draft.worker.ts';
import { type PodItem, type SetItem, stepObject } from '../../plans/model/item.ts';
import { isAvailable, revisionOf } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { isRejection } from '../../plans/preflight/trySteps.worker.ts';
import { tryPatch } from '../../plans/steps/helpers/requests.worker.ts';
import { type NoteCountStep, notePatch } from '../../plans/steps/noteCount.worker.ts';
import { STOP_NOTE } from '../../state/objects/stopNote.ts';
import type { OperationOf, Scaling } from '../operation.ts';

export async function planScale(snapshot: Snapshot, { set: wanted, replicas }: Scaling): Promise<Draft> {
  const set = await snapshot.set(wanted);
  if ((set.raw.spec?.replicas ?? 1) === replicas) return { steps: [] };
  const kubectl = ['scale', `statefulset/${set.name}`, `--replicas=${replicas}`];
  const scaling = patchSet(set, {
    extra: false,
    patch: { spec: { replicas } },
    subresource: 'scale',
    kubectl,
  });
  return combined([scaling, await planNote(snapshot, set, replicas)]);
}

/** Plans to note the count of a set that stops, or to remove the note of one that starts. */
async function planNote(snapshot: Snapshot, set: SetItem, wanted: number): Promise<Draft> {
  const { metadata: { annotations = {}, generation = 0 } = {}, spec: { replicas = 1 } = {} } = set.raw;
  if (wanted > 0 && !(STOP_NOTE in annotations)) return { steps: [] };
  const step: NoteCountStep = {
    type: 'noteCount',
    // The annotation changes nothing that runs, so Enter may confirm it.
    extra: false,
    object: { ...stepObject(set), generation: generation + 1 },
    group: set.uid,
    replicas: wanted === 0 ? replicas : undefined,
    revision: commonRevision(snapshot.podsOf(set), replicas),
  };
  if (await isHarmless(snapshot, set, step)) return { steps: [step] };
  // A note that stays is outdated by the next stop.
  return { steps: [], risks: wanted === 0 ? [{ code: 'count-not-noted', name: set.name, replicas }] : [] };
}

/** Returns the revision that has written the data of all pods. At 0, the controller forgets it. */
function commonRevision(pods: readonly PodItem[], replicas: number): string | undefined {
  const [revision, another] = new Set(pods.map(revisionOf));
  return pods.length === replicas && pods.every(isAvailable) && another === undefined ? revision : undefined;
}

/**
 * Unlike scaling, the note needs the permission to patch the set, and passes the admission of sets. It must
 * neither prevent the scaling, nor let a webhook change the set.
 */
async function isHarmless(
  { checker, signal }: Snapshot,
  set: SetItem,
  step: NoteCountStep,
): Promise<boolean> {
  try {
    return !(await tryPatch(dryRun(checker), stepObject(set), notePatch(step), { signal }, set.raw));
  } catch (error) {
    // The scaling itself reports a set that has just changed.
    if (isRejection(error) || isUnanswered(error) || hasCode(error, 'conflict', 'not-found')) return false;
    throw error;
  }
}

export async function planScaleSeveral(
  snapshot: Snapshot,
  { scalings }: OperationOf<'scaleSeveral'>,
): Promise<Draft> {
  return combined(await Promise.all(scalings.map((scaling) => planScale(snapshot, scaling))));
}
