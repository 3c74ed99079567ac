import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../base/json.ts';
import { combined, type Draft, refused } from '../../plans/draft.worker.ts';
import { namesText } from '../../plans/model/changeText.ts';
import { type AnySet, isSet, type SimulatedObject, stepObject, types } from '../../plans/model/item.ts';
import { difference, merged, stableContent } from '../../plans/model/mergePatch.ts';
import { REPLACEABLE } from '../../plans/model/savedSet.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { isRejection } from '../../plans/preflight/trySteps.worker.ts';
import { sendEdit } from '../../plans/steps/editSet.worker.ts';
import { failedOutcome } from '../../plans/steps/helpers/applyErrors.worker.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import { rejected } from '../apply/planApply.worker.ts';
import type { OperationOf } from '../operation.ts';
import { withUnblocking } from '../rollout/unblocking.worker.ts';
import {
  immutablePart,
  planRecreation,
  recreationRisks,
  standInVolumes,
} from '../volumes/planRecreation.worker.ts';
import { editable } from './editable.ts';
import { mergeChanges } from './mergeChanges.ts';

/**
 * Plans the user's changes to a live set or ConfigMap, and deletes the pods that would block them. Refuses
 * with `edit-conflict` if someone else has changed the same field. Has no steps if nothing would change.
 */
export async function planEdit(snapshot: Snapshot, operation: OperationOf<'edit'>): Promise<Draft> {
  const set = await snapshot.existing(types[operation.set.kind], operation.set);
  if (set.isTerminating) return refused('terminating', l10n.t('{0} is being deleted.', set.name));
  const live = editable(set.raw);
  const { result, conflicts } = mergeChanges({
    base: editable(operation.base),
    edited: editable(operation.edited),
    live,
  });
  if (conflicts.length > 0) {
    const message = l10n.t(
      'Someone else has changed the same fields of {0}: {1}.',
      set.name,
      namesText(conflicts),
    );
    return refused('edit-conflict', message);
  }
  const fixed = Object.keys(difference(identityOf(live), identityOf(result)) as object);
  if (fixed.length > 0) {
    const message = l10n.t("{0} can't be changed. Restore it, or create another object.", fixed[0] ?? '');
    return refused('rejected', message);
  }
  try {
    const risks = operation.problems?.map((finding) => ({ code: 'lint', finding }) as const);
    return combined([await planChange(snapshot, set, result), { steps: [], risks }]);
  } catch (error) {
    if (!isRejection(error)) throw error;
    const outcome = failedOutcome(error);
    return rejected(outcome.error, [outcome]);
  }
}

/** Not even a re-created set can differ in these fields, because it must adopt the pods. */
function identityOf({ apiVersion, kind, metadata, spec }: AnySet): object {
  return {
    apiVersion,
    kind,
    'metadata.name': metadata?.name,
    'metadata.namespace': metadata?.namespace,
    'spec.selector': spec?.selector,
  };
}

/** @throws UserError if the server rejects the change */
async function planChange(snapshot: Snapshot, set: SimulatedObject, wanted: AnySet): Promise<Draft> {
  const before = set.raw;
  const { spec: old }: AnySet = editable(before);
  const isMutable =
    !isSet(set) || set.kind !== 'StatefulSet' || isSameJson(immutablePart(old), immutablePart(wanted.spec));
  const recreating = isMutable ? undefined : await planRecreation(snapshot, set, wanted.spec ?? {});
  const standIns = standInVolumes(old, recreating && wanted.spec);
  const patch = patchFor(before, wanted);
  const trial = { object: stepObject(set), patch: patchFor(before, standIns.addTo(wanted)), before };
  const response = standIns.removeFrom(await sendEdit(snapshot.dryRun, trial, snapshot.signal));
  const result = difference(stableContent(before), stableContent(response)) as object;
  const isPatched = !isSameJson(result, {}) && !isSameJson(merged(before, patch), before);
  // The UID of the new set is unknown.
  const object = { ...stepObject(set), ...(recreating && { uid: undefined, generation: undefined }) };
  const group = set.uid;

  const steps: Step[] = recreating ? [{ ...recreating, group }] : [];
  if (isPatched) steps.push({ type: 'editSet', extra: false, object, group, patch, before, result });
  return withUnblocking(snapshot, { steps, risks: recreating ? recreationRisks(recreating, before) : [] });
}

/** Returns the merge patch for the changes that need no re-creation. */
function patchFor(before: AnySet, wanted: AnySet): object {
  const recreated = before.kind === 'StatefulSet' ? REPLACEABLE : [];
  const mutablePart = (set: AnySet): unknown => {
    const { serviceAccountName, serviceAccount = serviceAccountName } = set.spec?.template?.spec ?? {};
    // The server would restore a removed name from the deprecated field. Removing all annotations must spare
    // the hidden ones.
    const complete = merged(set, {
      metadata: { annotations: {} },
      spec: { template: { spec: { serviceAccount } } },
    });
    return merged(complete, { spec: Object.fromEntries(recreated.map((field) => [field, null])) });
  };
  return difference(mutablePart(editable(before)), mutablePart(wanted)) as object;
}
