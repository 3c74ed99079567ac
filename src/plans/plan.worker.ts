import * as l10n from '@vscode/l10n';
import { maskCredentials } from '../base/mask.ts';
import type { Client } from '../kube/client.ts';
import { workloadsUsing } from '../state/session/claimUsers.ts';
import { planApply } from '../operations/apply/planApply.worker.ts';
import { planBrowse } from '../operations/browse/planBrowse.worker.ts';
import { planDebug } from '../operations/debug/planDebug.worker.ts';
import { planDelete } from '../operations/delete/planDelete.worker.ts';
import { planEdit } from '../operations/edit/planEdit.worker.ts';
import type { Availability, Effect, Risk } from './model/consequences.ts';
import { extrasOf } from '../operations/extras.ts';
import type { Operation } from '../operations/operation.ts';
import { planCordon, planDrain } from '../operations/nodes/planNodes.worker.ts';
import { planDeletePods, planDrill } from '../operations/pods/planPods.worker.ts';
import { availabilityOf, effectsOf, keptClaims } from './simulation/effects.ts';
import { hasType, isClaim, nameKey, refOf, stepObject, types } from './model/item.ts';
import { threatenedUids, threatenedVolumes, threatsOf } from './risks/threats/claimThreats.ts';
import { readSurroundings } from './preflight/surroundings.worker.ts';
import { reclaimPolicyOf } from './model/model.ts';
import { predict } from './preflight/predict.worker.ts';
import type { Prediction } from './risks/prediction.ts';
import { risksOf } from './risks/risks.ts';
import type { Outcome } from './simulation/simulate.worker.ts';
import { Snapshot } from './preflight/snapshot.worker.ts';
import { planFinishRepair, planRepair } from '../operations/repair/planRepair.worker.ts';
import {
  planContinue,
  planHold,
  planRestart,
  planRollBack,
  planUnblock,
} from '../operations/rollout/planRollout.worker.ts';
import { planScale } from '../operations/scale/planScale.worker.ts';
import type { KubectlCommand } from './steps/helpers/kubectl.ts';
import { type Step, handlerOf } from './steps/table.worker.ts';
import { planReplaceVolume } from '../operations/volumes/planReplace.worker.ts';
import { planDiscard, planGrow, planResume } from '../operations/volumes/planVolumes.worker.ts';
import { type Draft, combined } from './draft.worker.ts';
import { ownerRisks } from './preflight/ownerRisks.worker.ts';
import { emptiedNamespaces, isDerived } from './dialog/planText.ts';
import type { Confirmed, Plan, PlannedStep } from '../operations/protocol.ts';
import { permissionsOf, trySteps } from './preflight/trySteps.worker.ts';

/**
 * Predicts what an operation will do, from the objects as they are now. Changes nothing.
 * @throws UserError if the server can't be reached, or an object of the operation can't be read or no longer exists
 */
export async function makePlan(
  client: Client,
  operation: Operation,
  signal?: AbortSignal,
  readSecrets?: boolean,
): Promise<Plan> {
  const snapshot = new Snapshot(client, signal, readSecrets);
  const draft = await draftOf(snapshot, operation);
  const tried = await trySteps(snapshot, draft.steps);
  const retaining = operation.retainVolumes ? await retainSteps(snapshot, operation, tried.steps) : [];
  const { steps, risks: stepRisks = [] } = combined([await trySteps(snapshot, retaining), tried]);
  const prediction = await assess(snapshot, operation, steps);
  const missingOwners = await ownerRisks(snapshot, prediction);
  const { effects } = prediction;
  // A hold takes no pod away, but the rollout does until it is confirmed.
  const availability = operation.type === 'hold' ? [] : prediction.availability;
  const risks = risksOf(prediction, [
    ...missingOwners,
    ...(draft.risks ?? []),
    ...stepRisks,
    ...[...snapshot.warnings].map(warningRisk),
  ]);
  const threatened = threatenedUids(prediction);
  const deleted = new Set(effects.flatMap(({ action, uid }) => (action === 'delete' ? uid : [])));
  const kept = [...(draft.kept ?? []), ...keptClaims(prediction)]
    .filter(({ uid = '' }) => !threatened.has(uid) && !deleted.has(uid))
    .map(refOf);
  const extras = extrasOf(operation, steps);
  return {
    steps: steps.map(plannedStep),
    extras,
    effects,
    risks,
    availability,
    outcomes: draft.outcomes,
    debugContainer: draft.debugContainer,
    greeting: draft.greeting,
    kept: [...new Map(kept.map((object) => [object.uid, object])).values()],
    permissions: permissionsOf(steps),
    kubectl: commandsOf(operation, steps, draft),
    fingerprint: fingerprintOf(prediction, risks) + JSON.stringify(extras),
  };
}

export function plannedStep(step: Step): PlannedStep {
  const handler = handlerOf(step);
  return { ...step, text: handler.text(step), isSlow: handler.isSlow };
}

function draftOf(snapshot: Snapshot, operation: Operation): Promise<Draft> {
  switch (operation.type) {
    case 'scale':
      return planScale(snapshot, operation);
    case 'edit':
      return planEdit(snapshot, operation);
    case 'restart':
      return planRestart(snapshot, operation);
    case 'rollBack':
      return planRollBack(snapshot, operation);
    case 'hold':
      return planHold(snapshot, operation);
    case 'continue':
      return planContinue(snapshot, operation);
    case 'unblock':
      return planUnblock(snapshot, operation);
    case 'deletePods':
      return planDeletePods(snapshot, operation);
    case 'drill':
      return planDrill(snapshot, operation);
    case 'debug':
      return planDebug(snapshot, operation);
    case 'repair':
      return planRepair(snapshot, operation);
    case 'finishRepair':
      return planFinishRepair(snapshot, operation);
    case 'browse':
      return planBrowse(snapshot, operation);
    case 'grow':
      return planGrow(snapshot, operation);
    case 'replaceVolume':
      return planReplaceVolume(snapshot, operation);
    case 'resume':
      return planResume(snapshot, operation.saved);
    case 'discard':
      return planDiscard(snapshot, operation.saved);
    case 'apply':
      return planApply(snapshot, operation);
    case 'delete':
      return planDelete(snapshot, operation);
    case 'cordon':
      return planCordon(snapshot, operation);
    case 'drain':
      return planDrain(snapshot, operation);
  }
}

/** Predicts the effects of steps, and collects everything that their risks depend on. */
export async function assess(
  snapshot: Snapshot,
  operation: Operation,
  steps: readonly Step[],
  options?: Parameters<typeof predict>[2],
): Promise<Prediction> {
  let outcome = await predict(snapshot, steps, options);
  const changeOf = ({ model, rollouts }: Outcome) => ({ model, rollouts, operation, steps });
  // A custom resource can take seconds to read, so this comes before the last look at pods and claims.
  const surroundings = await readSurroundings(snapshot, changeOf(outcome));
  if (!options?.skipsDependents && operation.type !== 'drain') {
    await snapshot.reloadPodsAndClaims();
    outcome = await predict(snapshot, steps, options);
  }
  const effects = effectsOf(outcome);
  const claims = effects.filter(
    (effect) => operation.type === 'delete' && effect.action === 'delete' && isClaim(effect),
  );
  const users = [...Map.groupBy(claims, ({ namespace = '' }) => namespace)].map(([namespace, all]) =>
    workloadsUsing(
      snapshot.client,
      namespace,
      all.map(({ name }) => name),
      snapshot.signal,
    ).then((found) => found.map((user) => ({ ...user, namespace }))),
  );
  const claimUsers = (await Promise.all(users)).flat();
  const change = changeOf(outcome);
  return {
    ...change,
    effects,
    availability: availabilityOf(outcome),
    claimUsers,
    surroundings,
    threats: threatsOf(change, surroundings),
  };
}

/** Returns the steps that retain the volumes which Kubernetes will delete after these steps, and those which others may delete. */
async function retainSteps(
  snapshot: Snapshot,
  operation: Operation,
  steps: readonly Step[],
): Promise<readonly Step[]> {
  const { model, effects, threats } = await assess(snapshot, operation, steps);
  const reclaimed = effects.flatMap(
    ({ cause, uid = '' }) => (cause === 'reclaim' && snapshot.items.get(uid)) || [],
  );
  const threatened = threatenedVolumes(model, threats).filter(
    (volume) => reclaimPolicyOf(volume) !== 'Retain',
  );
  const patch = { spec: { persistentVolumeReclaimPolicy: 'Retain' } };
  return [...reclaimed, ...threatened].map((volume) => ({
    type: 'patch',
    object: stepObject(volume),
    patch,
  }));
}

function warningRisk(warning: string): Risk {
  return {
    code: 'warning',
    level: 'other',
    message: l10n.t('Warning from the server: {0}', maskCredentials(warning)),
  };
}

function commandsOf(
  operation: Operation,
  steps: readonly Step[],
  { applyCommand }: Draft,
): readonly KubectlCommand[] {
  if (operation.type === 'drain')
    return [['drain', operation.node, '--ignore-daemonsets', '--dry-run=server']];
  const last = steps.findLast(({ type }) => type === 'apply');
  const all = steps.map((step) => (step === last ? applyCommand && [applyCommand] : stepCommands(step)));
  return all.includes(undefined) ? [] : all.flatMap((commands) => commands ?? []);
}

function stepCommands(step: Step): readonly KubectlCommand[] | undefined {
  const commands = handlerOf(step).kubectl(step);
  const { namespace } = step.object;
  return namespace === undefined ? commands : commands?.map((args) => ['-n', namespace, ...args]);
}

/**
 * Returns whether the confirmation of an earlier plan also holds for this one. More ready pods don't need a new confirmation. Neither do
 * up to 2% fewer, because the nodes of a large cluster come and go all the time.
 */
export function isConfirmed(plan: Plan, { fingerprint, availability }: Confirmed): boolean {
  const isKept = ({ set, fewest }: Availability): boolean =>
    availability.every(
      (promised) => promised.set.uid !== set.uid || promised.fewest - promised.now / 50 <= fewest,
    );
  return plan.fingerprint === fingerprint && plan.availability.every(isKept);
}

/** The messages of these risks count or name pods and nodes, which change with each step of a rollout, or quote what a webhook may generate. */
const VOLATILE = [
  'revision',
  'not-updated',
  'budget',
  'waits-for-node',
  'waits-for-pod',
  'obstacle',
  'excluded',
  'mutation',
  'warning',
];

/**
 * Leaves out what changes all the time without changing the decision: derived objects, the contents of a deleted namespace except data, the
 * names of pods that have no identity, and new values, which a webhook may generate. Hold Rollout ignores all but data, because the rollout goes on until it is confirmed.
 */
function fingerprintOf({ operation, effects, model }: Prediction, risks: readonly Risk[]): string {
  const isHold = operation.type === 'hold';
  const identity = (effect: Effect): string | undefined => {
    const owner = model.state.items.get(effect.uid ?? '')?.owners.find(({ controller }) => controller);
    if (!hasType(effect, types.Pod) || owner?.kind === 'StatefulSet') return effect.uid ?? nameKey(effect);
    return effect.node === undefined ? (owner?.uid ?? effect.uid ?? nameKey(effect)) : 'DaemonSet';
  };
  const emptied = emptiedNamespaces(effects);
  const isDecisive = (effect: Effect): boolean =>
    effect.losesData ||
    (!isHold && !isDerived(effect) && (isClaim(effect) || !emptied.has(effect.namespace ?? '')));
  const parts = [
    ...effects.filter(isDecisive).map((effect) => {
      const { action, losesData, isDelayed, revision, changes = [] } = effect;
      return [
        action,
        identity(effect),
        losesData,
        isDelayed,
        revision,
        changes.map(({ path, from }) => [path, from]),
      ];
    }),
    ...risks
      .filter(({ level }) => (isHold ? level === 'data' : level !== 'detail'))
      .map(({ code, message }) => (VOLATILE.includes(code) ? code : message)),
  ];
  return [...new Set(parts.map((part) => JSON.stringify(part)))].sort().join('\n');
}
