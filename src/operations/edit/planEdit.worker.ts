import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { claimTemplateNames } from '../../state/needs/claims.ts';
import {
  assertNoScaleDownBetween,
  recreationRisk,
  replaceableFields,
} from '../apply/immutableFields.worker.ts';
import { lintRisk } from '../apply/planApply.worker.ts';
import { namesText } from '../../plans/model/changeText.ts';
import { isTemplateClaim } from '../../plans/model/claimTemplates.ts';
import { isClaim, refOf, stepObject, type AnySet, type Item, type SetItem } from '../../plans/model/item.ts';
import { contentOf, difference, merged } from '../../plans/model/mergePatch.ts';
import { Model, volumeOf } from '../../plans/model/model.ts';
import type { OperationOf } from '../operation.ts';
import type { StepObject } from '../../plans/model/refs.ts';
import { definitionOf, REPLACEABLE } from '../../plans/model/savedSet.ts';
import { combined, isAllowed, refused, type Draft } from '../../plans/draft.worker.ts';
import { isRejection, permissionsOf } from '../../plans/preflight/trySteps.worker.ts';
import { Rollout } from '../../plans/simulation/rollout.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { unblocking } from '../rollout/planRollout.worker.ts';
import { sendEdit } from '../../plans/steps/editSet.worker.ts';
import { failedOutcome } from '../../plans/steps/helpers/serverSideApply.worker.ts';
import { tryCreation, type RecreateSetStep } from '../../plans/steps/recreateSet.worker.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import { recreation } from '../volumes/planVolumes.worker.ts';
import { editable } from './editable.ts';
import { mergeChanges } from './mergeChanges.ts';

type Set = SetItem & Item;
type Spec = NonNullable<AnySet['spec']>;

/**
 * Plans to make the user's changes to the live set, and to delete the pods that would keep them from taking effect. It is refused with the
 * code `edit-conflict` if someone else has changed the same field. It has no steps if nothing would change.
 */
export async function planEdit(snapshot: Snapshot, operation: OperationOf<'edit'>): Promise<Draft> {
  const set = await snapshot.set(operation.set);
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
    const message = l10n.t("{0} can't be changed. Restore it, or create another workload.", fixed[0] ?? '');
    return refused('rejected', message);
  }
  try {
    const risks = operation.problems?.map(lintRisk) ?? [];
    return combined([await planChange(snapshot, set, result), { steps: [], risks }]);
  } catch (error) {
    if (!isRejection(error)) throw error;
    const outcome = failedOutcome(error);
    const message = [outcome.error.message, outcome.error.remedy].filter(Boolean).join(' ');
    return {
      ...refused(error.code === 'forbidden' ? 'forbidden' : 'rejected', message),
      outcomes: [outcome],
    };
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
async function planChange(snapshot: Snapshot, set: Set, wanted: AnySet): Promise<Draft> {
  const recreating = await planRecreation(snapshot, set, wanted.spec ?? {});
  const before = set.raw;
  const patch = patchFor(before, wanted, recreating);
  const response = await sendEdit(
    snapshot.dryRun,
    { object: stepObject(set), patch, before },
    snapshot.signal,
  );
  const result = difference(contentOf(before), contentOf(response)) as object;
  const isPatched = !isSameJson(result, {}) && !isSameJson(merged(before, patch), before);
  // The UID of the new set is unknown.
  const object = { ...stepObject(set), ...(recreating && { uid: undefined, generation: undefined }) };
  const group = set.uid;

  const drafts: Draft[] = [];
  let after = before;
  if (recreating) {
    drafts.push({ steps: [{ ...recreating, group }], risks: [recreationRisk(recreating, before)] });
    after = definitionOf(recreating.saved);
  }
  if (isPatched) {
    drafts.push({ steps: [{ type: 'editSet', object, group, patch, before, result }] });
    after = merged(after, result) as AnySet;
  }
  return combined([...drafts, await planUnblocking(snapshot, set, after, object)]);
}

/** Returns the merge patch for the changes that need no re-creation. */
function patchFor(before: AnySet, wanted: AnySet, recreating: RecreateSetStep | undefined): object {
  const recreated = [
    ...(before.kind === 'StatefulSet' ? REPLACEABLE : []),
    ...(recreating?.saved.hasNewTemplate ? ['template', 'updateStrategy'] : []),
  ];
  const mutablePart = (set: AnySet): unknown => {
    const { serviceAccountName, serviceAccount = serviceAccountName } = set.spec?.template?.spec ?? {};
    // The server would restore a removed name from the deprecated field. Removing all annotations must spare the hidden ones.
    const complete = merged(set, {
      metadata: { annotations: {} },
      spec: { template: { spec: { serviceAccount } } },
    });
    return merged(complete, { spec: Object.fromEntries(recreated.map((field) => [field, null])) });
  };
  return difference(mutablePart(editable(before)), mutablePart(wanted)) as object;
}

/** Returns undefined if no immutable field changes. */
async function planRecreation(
  snapshot: Snapshot,
  set: Set,
  wanted: Spec,
): Promise<RecreateSetStep | undefined> {
  const { spec: old = {} }: AnySet = editable(set.raw);
  const changed: string[] = REPLACEABLE.filter((field) => !isSameJson(old[field], wanted[field]));
  if (set.kind !== 'StatefulSet' || changed.length === 0) return undefined;
  const stepWith = (spec: Spec, fields: readonly string[]): RecreateSetStep =>
    recreation(snapshot, set, Object.fromEntries(fields.map((field) => [field, (spec as RawObject)[field]])));
  // The server validates the user's text, and adds its defaults.
  const { object, saved } = stepWith(wanted, [...changed, 'template', 'updateStrategy']);
  const trial = { ...saved, heldTemplate: undefined };
  const { spec = {} } = await tryCreation(snapshot.client, object, trial, snapshot.signal);
  if (isSameJson(replaceableFields(old), replaceableFields(spec))) return undefined;
  assertNoScaleDownBetween(snapshot, set, wanted);
  // The new set may create pods at once, so it starts with the new template. Only a partition needs the old one first.
  if (!spec.updateStrategy?.rollingUpdate?.partition)
    return stepWith(spec, [...changed, 'template', 'updateStrategy']);
  if (isSameJson(claimTemplateNames(old), claimTemplateNames(spec))) return stepWith(spec, changed);
  throw new UserError({
    code: 'invalid',
    message: l10n.t(
      "Claim templates can't be added, removed or renamed while {0} has a partition.",
      set.name,
    ),
    remedy: l10n.t('Set the partition to 0.'),
  });
}

/**
 * Returns the steps that delete what would keep the change from taking effect: pods that aren't ready and so never get the new template,
 * and claims that wait for a volume of the old storage class.
 */
async function planUnblocking(
  snapshot: Snapshot,
  set: Set,
  after: AnySet,
  object: StepObject,
): Promise<Draft> {
  const model = new Model(snapshot);
  const changed = { ...set, raw: after };
  const { initial, update } = new Rollout(model, changed, set);
  const stuck = update === initial ? [] : unblocking(snapshot, changed, update).map((step) => step.object);
  const own = new Set(snapshot.podsOf(set).map(({ uid }) => uid));
  const claims = claimsOfOldClass(snapshot, set, after).filter((claim) =>
    model.usersOf(claim).every(({ uid, isScheduled }) => own.has(uid) && !isScheduled),
  );
  const waiting = claims.flatMap((claim) => model.usersOf(claim).map(stepObject));
  const pods = new Map([...stuck, ...waiting].map((pod) => [pod.uid, pod]));
  const group = set.uid;
  const steps = [
    ...claims.map((claim): Step => ({
      type: 'deleteClaim',
      object: stepObject(claim),
      set: refOf(set),
      group,
    })),
    ...[...pods.values()].map((pod): Step => ({ type: 'deletePod', object: pod, after: object, group })),
  ];
  const verdicts = await Promise.all(permissionsOf(steps).map((one) => isAllowed(snapshot, one)));
  const note = l10n.t('The deleted claims have no volume, and so no data.');
  const risks = claims.length > 0 ? [{ code: 'immutable', level: 'other', message: note } as const] : [];
  if (!verdicts.includes(false)) return { steps, risks };
  const names = namesText(steps.map((step) => step.object.name));
  const message = l10n.t("You don't have permission to delete what blocks the change: {0}.", names);
  return { steps: [], risks: [{ code: 'not-updated', level: 'other', message }] };
}

/** Returns the claims without a volume whose template gets another storage class. Claims that others have prepared for a restore stay. */
function claimsOfOldClass(snapshot: Snapshot, set: Set, after: AnySet): readonly Item[] {
  const unbound = [...snapshot.items.values()].filter(
    (item) => isClaim(item) && item.namespace === set.namespace && !volumeOf(item),
  );
  // Admission adds the default class to a claim.
  const withoutClass = (spec: unknown): unknown => merged(spec, { storageClassName: null });
  return (after.spec?.volumeClaimTemplates ?? []).flatMap(({ metadata: { name = '' } = {}, spec }) => {
    const old = set.raw.spec?.volumeClaimTemplates?.find(({ metadata }) => metadata?.name === name)?.spec;
    if (!old || old.storageClassName === spec?.storageClassName) return [];
    return unbound.filter(
      (claim) =>
        isTemplateClaim(claim.name, set, [name]) &&
        isSameJson(withoutClass(claim.raw['spec']), withoutClass(old)),
    );
  });
}
