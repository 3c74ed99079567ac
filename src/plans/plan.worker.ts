import { maskCredentials } from '../base/mask.ts';
import { memo } from '../base/memo.ts';
import { workloadsUsing } from '../state/session/claimUsers.ts';
import { type Confirmation, confirmationOf } from './confirmation.worker.ts';
import { describeRisks, type Risk } from './dialog/riskTypes.ts';
import { combined, type Draft } from './draft.worker.ts';
import { describeChanges, type FieldChange } from './model/changeText.ts';
import { deletedUids, type Effect } from './model/consequences.ts';
import type { Change } from './model/diff.ts';
import { isClaim, refOf, stepObject } from './model/item.ts';
import { hidesClaimDeletion } from './model/unreadData.ts';
import { findWorkloads } from './model/workloads.ts';
import type { DescribedEffect, Plan, PlannedStep } from './plan.ts';
import { bindingRisks } from './preflight/bindingRisks.worker.ts';
import { ownerRisks } from './preflight/ownerRisks.worker.ts';
import { predict } from './preflight/predict.worker.ts';
import { readRelatedObjects } from './preflight/relatedObjects.worker.ts';
import type { Snapshot } from './preflight/snapshot.worker.ts';
import { requiredPermissions, trySteps } from './preflight/trySteps.worker.ts';
import { certainlyKept, findExternalDeletions, volumesAtRisk } from './risks/external/externalDeletions.ts';
import { newSetData, reusedClaims } from './risks/metDataRisks.ts';
import { type Forecast, type Prediction, predictionOf, type WorkRules } from './risks/prediction.ts';
import { findRisks } from './risks/risks.ts';
import { combineEffects } from './simulation/combineFutures.worker.ts';
import { keptClaims } from './simulation/dataAtStake.ts';
import type { KubectlCommand } from './steps/helpers/kubectl.ts';
import { handlerOf, type Step } from './steps/table.worker.ts';

/** A plan with the complete steps, which stay in the worker. */
export interface RunnablePlan extends Plan, Confirmation, Pick<Draft, 'trials'> {
  readonly steps: readonly (Step & PlannedStep)[];
  readonly rules?: WorkRules;
}

/**
 * Tries the steps of a draft, and predicts their effects and risks. Changes nothing.
 * With `retainVolumes`, the plan first retains the volumes that are at risk. With `isPreview`, it is only for
 * the dialog, and skips the second look at pods and claims.
 * @throws UserError if the server can't be reached
 */
export async function completePlan(
  snapshot: Snapshot,
  draft: Draft,
  rules: WorkRules,
  { retainVolumes, isPreview }: { readonly retainVolumes?: boolean; readonly isPreview?: boolean },
): Promise<RunnablePlan> {
  const triedDraft = await trySteps(snapshot, draft.steps);
  const volumeSteps = retainVolumes ? await retainSteps(snapshot, triedDraft.steps) : [];
  const retainDraft = await trySteps(snapshot, volumeSteps);
  const { steps, risks: stepRisks = [] } = combined([retainDraft, triedDraft]);
  const prediction = await assess(snapshot, steps, { isPreview, rules });
  const { expected, healed } = prediction;
  const { drain } = draft;
  const heldPods = new Set(drain?.held.map(({ uid }) => uid));
  const missingOwners = await ownerRisks(snapshot, healed);
  const lostBindings = await bindingRisks(snapshot, healed.model);
  const effects = describeEffects(healed.effects.filter(({ uid }) => !heldPods.has(uid)));
  const risks = [
    ...findRisks(prediction).filter(({ code }) => !draft.omittedRisks?.includes(code)),
    ...missingOwners,
    ...lostBindings,
    ...(draft.risks ?? []),
    ...stepRisks,
    ...serverRisks(snapshot),
  ];
  const kept = keptObjects(snapshot, draft, healed);
  const described = describeRisks(risks);
  const named = [
    ...effects,
    ...kept,
    ...described.flatMap(({ objects = [] }) => objects),
    ...(drain ? [...drain.waiting, ...drain.crowdedOut] : []),
  ];
  return {
    steps: steps.map((step) => ({ ...plannedStep(step), isUnderWay: isUnderWay(snapshot, step) })),
    extras: extrasOf(steps),
    effects,
    risks: described,
    workloads: findWorkloads(healed.model, named),
    newSets: newSetData(healed),
    reusedClaims: reusedClaims(healed),
    // A drain doesn't wait until a broken pod has healed.
    availability: (drain ? expected : healed).availability,
    drain,
    outcomes: draft.outcomes,
    trials: draft.trials,
    rules,
    debugContainer: draft.debugContainer,
    greeting: draft.greeting,
    kept,
    skipped: draft.kept?.map(refOf),
    permissions: requiredPermissions(steps),
    kubectl: kubectlCommands(steps, draft),
    ...confirmationOf(prediction, risks, draft),
  };
}

function extrasOf(steps: readonly Step[]): Plan['extras'] {
  return [...Map.groupBy(steps, ({ extra }) => extra)].flatMap(([type, group]) =>
    type ? { type, names: group.map(({ object }) => object.name).sort() } : [],
  );
}

function isUnderWay({ items }: Snapshot, step: Step): boolean {
  const item = items.get(step.object.uid ?? '');
  if (!item?.isTerminating) return false;
  if (step.type !== 'delete') return step.type === 'deletePod';
  // A deletion with another propagation policy replaces the one that is under way.
  const { finalizers = [] } = item.raw.metadata ?? {};
  return !step.orphan && !finalizers.includes('foregroundDeletion') && !finalizers.includes('orphan');
}

function serverRisks({ isVersionUnknown, warnings }: Snapshot): readonly Risk[] {
  const risks: Risk[] = [];
  if (isVersionUnknown) risks.push({ code: 'unchecked', type: 'version' });
  for (const warning of warnings) risks.push({ code: 'warning', warning: maskCredentials(warning) });
  return risks;
}

/** Returns the objects that the plan can promise to keep, each only once. */
function keptObjects(snapshot: Snapshot, draft: Draft, healed: Forecast): Plan['kept'] {
  const leavingUids = deletedUids(healed.effects);
  const isUncertain = snapshot.unchecked.some((read) => hidesClaimDeletion(snapshot, read));
  const replacesData = draft.steps.some(({ type }) => type === 'restore');
  const claims = isUncertain || replacesData ? [] : keptClaims(healed, healed.effects);
  const candidates = [...(draft.kept ?? []), ...claims];
  const objects = certainlyKept(healed, candidates)
    .filter(({ uid = '' }) => !leavingUids.has(uid))
    .map(refOf);
  const objectsByUid = new Map(objects.map((object) => [object.uid, object]));
  return [...objectsByUid.values()];
}

/** Returns the step with what users see of it: its text, and whether it needs a progress bar. */
export function plannedStep(step: Step): Step & PlannedStep {
  const handler = handlerOf(step);
  return { ...step, text: handler.text(step), isSlow: handler.isSlow ?? false };
}

/** Returns the plan as it may leave the worker: its steps lack their patches and manifests. */
export function withoutContents(runnable: RunnablePlan): Plan {
  const { findNews: _findNews, trials: _trials, rules: _rules, ...plan } = runnable;
  const steps = plan.steps.map(({ type, object, text, isSlow, isUnderWay, generatedKeys }) => ({
    type,
    object,
    text,
    isSlow,
    isUnderWay,
    generatedKeys,
  }));
  return { ...plan, steps };
}

/** Returns the effects with their changed fields as users see them. */
export function describeEffects(effects: readonly Effect[]): readonly DescribedEffect[] {
  // Thousands of pods can share one list of changes.
  const descriptions = new Map<readonly Change[], readonly FieldChange[]>();
  return effects.map(({ changes, ...effect }) => {
    if (!changes) return effect;
    const fieldChanges = memo(descriptions, changes, () => describeChanges(changes, effect.kind));
    return { ...effect, changes: fieldChanges };
  });
}

/**
 * Predicts the effects of steps, and collects everything that their risks depend on.
 * @throws UserError if the server can't be reached
 */
export async function assess(
  snapshot: Snapshot,
  steps: readonly Step[],
  options?: Parameters<typeof predict>[2] & Pick<Forecast, 'rules'> & { readonly isPreview?: boolean },
): Promise<Prediction> {
  let outcome = await predict(snapshot, steps, options);
  // A custom resource can take seconds to read, so this comes before the last look at pods and claims.
  const related = await readRelatedObjects(snapshot, outcome.healed);
  const needsLastLook =
    !options?.skipsDependents && !options?.isPreview && outcome.healed.model.cordoned.size === 0;
  if (needsLastLook) {
    await snapshot.reloadPodsAndClaims();
    outcome = await predict(snapshot, steps, options);
  }
  const effects = combineEffects(outcome);
  const isDeletion = steps.some(({ type }) => type === 'delete');
  const claimUsers = isDeletion ? await usersOfDeletedClaims(snapshot, effects) : [];
  const externalDeletions = findExternalDeletions(outcome.healed, related.operators);
  return predictionOf(outcome, { effects, claimUsers, related, externalDeletions, rules: options?.rules });
}

async function usersOfDeletedClaims(
  { client, signal }: Snapshot,
  effects: readonly Effect[],
): Promise<Forecast['claimUsers']> {
  const deletedClaims = effects.filter((effect) => effect.action === 'delete' && isClaim(effect));
  const claimsByNamespace = Map.groupBy(deletedClaims, (claim) => claim.namespace ?? '');
  const claimUsers: Forecast['claimUsers'][number][] = [];
  for (const [namespace, claims] of claimsByNamespace) {
    const names = claims.map(({ name }) => name);
    const users = await workloadsUsing(client, namespace, names, signal);
    claimUsers.push(...users.map((user) => ({ ...user, namespace })));
  }
  return claimUsers;
}

/** Returns the steps that retain the volumes which Kubernetes will delete, or others may delete. */
async function retainSteps(snapshot: Snapshot, steps: readonly Step[]): Promise<readonly Step[]> {
  const { healed } = await assess(snapshot, steps);
  const reclaimedVolumes = healed.effects
    .filter(({ cause }) => cause === 'reclaim')
    .flatMap(({ uid = '' }) => snapshot.items.get(uid) ?? []);
  const patch = { spec: { persistentVolumeReclaimPolicy: 'Retain' } };
  const volumes = [...reclaimedVolumes, ...volumesAtRisk(healed)];
  return volumes.map((volume) => ({
    type: 'patch',
    extra: 'retainVolumes',
    object: stepObject(volume),
    patch,
  }));
}

function kubectlCommands(steps: readonly Step[], { command }: Draft): readonly KubectlCommand[] {
  const commandsByStep = steps.map(stepCommands);
  // Steps without commands of their own are covered by that of the draft.
  const lastCoveredIndex = commandsByStep.findLastIndex((commands) => commands?.length === 0);
  if (lastCoveredIndex >= 0) commandsByStep[lastCoveredIndex] = command && [command];
  // If kubectl can't do one of the steps, the other commands would make only a part of the change.
  if (commandsByStep.includes(undefined)) return [];
  return commandsByStep.flatMap((commands) => commands ?? []);
}

function stepCommands(step: Step): readonly KubectlCommand[] | undefined {
  const commands = handlerOf(step).kubectl(step);
  const { namespace } = step.object;
  return namespace === undefined ? commands : commands?.map((args) => ['-n', namespace, ...args]);
}
