import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { dryRun } from '../../kube/api/api.ts';
import type { Client } from '../../kube/client.ts';
import { applyStep, FATAL } from '../steps/helpers/serverSideApply.worker.ts';
import { addDebugContainer } from '../debug/planDebug.worker.ts';
import { deleteObject, sendDeletion } from '../steps/delete.worker.ts';
import { retainClaims } from '../steps/retainClaims.worker.ts';
import type { Effect } from '../model/consequences.ts';
import type { Operation } from '../model/operation.ts';
import { deletePod } from '../steps/deletePod.worker.ts';
import { hasType, isClaim, nameKey, types } from '../model/item.ts';
import { risksOf, type Prediction } from '../prediction/risks.ts';
import { Snapshot } from '../prediction/snapshot.worker.ts';
import { growClaim, resize } from '../steps/growClaim.worker.ts';
import { recreateSet, tryCreation, type SavedSets } from '../steps/recreateSet.worker.ts';
import { objectLabel, objectsText } from '../model/changeText.ts';
import { assess } from './plan.worker.ts';
import type { Failure, Plan, Progress, Recovery, RunResult, Step, StepOf } from './protocol.ts';
import { patchSame, readSame, releaseFields, untilObserved } from '../steps/helpers/requests.worker.ts';
import { isSlow, stepText } from './steps.ts';

/** What the steps need from the rest of the worker. */
export interface Runner {
  readonly client: Client;
  readonly signal: AbortSignal;
  readonly readSecrets?: boolean | undefined;
  readonly savedSets: SavedSets;
  report(progress: Omit<Progress, 'id'>): void;
  /** Waits until all pods of the set are ready. */
  untilReady(set: StepOf<'replacePod'>['set'], report: (message: string) => void): Promise<void>;
  /** Deletes a pod, and waits until its successor is ready. */
  replacePod(pod: Step['object']): Promise<Recovery>;
}

/** After this time (ms), a prediction is checked again before a step that can delete data indirectly. */
const FRESH_MS = 1_000;

/**
 * Runs the steps of a confirmed plan in order. After a failure, it continues with the steps of other groups, unless the connection is lost.
 * @throws UserError (`cancelled`)
 */
export async function runPlan(runner: Runner, operation: Operation, plan: Plan): Promise<RunResult> {
  const { client, signal } = runner;
  const { clock } = client;
  const failures: Failure[] = [];
  const failed = new Set<string | undefined>();
  let [done, predicted] = [0, clock.now()];
  for (const [at, step] of plan.steps.entries()) {
    if (failed.has(step.group)) continue;
    const report = (message: string): void => runner.report({ done, message });
    const assertCovered = async (): Promise<void> => {
      const isDirect =
        step.type === 'replacePod' || isClaim(step.object) || hasType(step.object, types.Namespace);
      if (!canDeleteData(step) || (!isDirect && clock.now() - predicted < FRESH_MS)) return;
      // The other steps are checked when their turn comes.
      const rest = plan.steps.slice(at, isDirect ? at + 1 : undefined);
      const prediction = await assess(new Snapshot(client, signal, runner.readSecrets), operation, rest, {
        skipsDependents: isDirect,
      });
      assertNoMoreLoss(prediction, plan);
      if (!isDirect) predicted = clock.now();
    };
    try {
      signal.throwIfAborted();
      report(stepText(step));
      if (step.type === 'replacePod') await runner.untilReady(step.set, report);
      await assertCovered();
      const recovery = await runStep(runner, step, report);
      runner.report({ done: ++done, message: '', recovery });
    } catch (error) {
      if (!(error instanceof UserError) || error.code === 'cancelled') throw error;
      failures.push({ object: step.object, error: error.toData() });
      failed.add(step.group);
      if (step.group === undefined || FATAL.includes(error.code)) break;
    }
  }
  return { done, failures };
}

/** The pods of a DaemonSet are exempt, because checking each of thousands would take too long. */
function canDeleteData(step: Step): boolean {
  if (step.type === 'replacePod') return step.set.kind === 'StatefulSet';
  if (step.type === 'deleteClaim') return true;
  return step.type === 'apply'
    ? step.object.generation !== undefined
    : isSlow(step) && step.type !== 'growClaim';
}

/** @throws UserError (`conflict`) if the steps would now delete data that the confirmed plan didn't list, or a claim that is in use */
function assertNoMoreLoss(prediction: Prediction, confirmed: Plan): void {
  const remedy = l10n.t('Run the command again to see what it will do now.');
  // The garbage collector may not have reached everything that earlier steps have deleted.
  const leaving = new Set(confirmed.effects.flatMap(({ action, uid }) => (action === 'delete' ? uid : [])));
  const inUse = risksOf(prediction, []).find(
    ({ code, objects: [user] = [] }) => code === 'claim-in-use' && !leaving.has(user?.uid ?? ''),
  );
  if (inUse) throw new UserError({ code: 'conflict', message: inUse.message });
  // An ephemeral claim gets a new UID with each pod.
  const keyOf = (effect: Effect): string =>
    `${effect.cause === 'owner' ? nameKey(effect) : effect.uid} ${effect.losesData}`;
  const known = new Set(
    confirmed.effects.flatMap((one) => [`${one.uid} ${one.losesData}`, `${nameKey(one)} ${one.losesData}`]),
  );
  const added = prediction.effects.filter(
    (effect) =>
      effect.action === 'delete' &&
      effect.cause !== 'reclaim' &&
      (effect.losesData || isClaim(effect)) &&
      !known.has(keyOf(effect)),
  );
  const [first] = added;
  if (!first) return;
  const what = added.length === 1 ? objectLabel(first) : objectsText(added);
  throw new UserError({
    code: 'conflict',
    message: l10n.t('Stopped, because the change would now also delete {0}.', what),
    remedy,
  });
}

async function runStep(
  runner: Runner,
  step: Step,
  report: (message: string) => void,
): Promise<Recovery | undefined> {
  const { client, signal } = runner;
  switch (step.type) {
    case 'patch':
      await patchSame(client, step.object, () => step.patch, { signal, subresource: step.subresource });
      break;
    case 'releaseFields':
      await releaseFields(client, step);
      break;
    case 'deletePod':
      // Otherwise, the controller could re-create the pod from the old template.
      if (step.after) await untilObserved(client, step.after, signal);
      await deletePod(client, step, signal);
      break;
    case 'replacePod':
      await readSame(client, step.set, signal);
      return runner.replacePod(step.object);
    case 'addDebugContainer':
      await addDebugContainer(client, step, signal);
      break;
    case 'delete':
      await deleteObject(client, step, { signal, report });
      break;
    case 'deleteClaim':
      await sendDeletion(client, step, signal);
      break;
    case 'retainClaims':
      await retainClaims(client, step, signal);
      break;
    case 'growClaim':
      await growClaim(client, step, { signal, report });
      break;
    case 'recreateSet':
      await recreateSet(client, step, runner);
      break;
    case 'apply':
      await applyStep(client, step, signal);
      break;
    case 'evictPod':
      throw new Error('A drain can only be previewed');
  }
  return undefined;
}

/** Lets the server validate the steps without changing anything. Making the plan has already validated those of the type `apply`. */
export async function tryPlan(client: Client, { steps }: Plan, signal: AbortSignal): Promise<RunResult> {
  const api = dryRun(client);
  for (const step of steps) {
    const { type, object } = step;
    if (type === 'patch')
      await patchSame(api, object, () => step.patch, { signal, subresource: step.subresource });
    else if (type === 'deletePod' || type === 'replacePod') await deletePod(api, step, signal);
    else if (type === 'delete' || type === 'deleteClaim') await sendDeletion(api, step, signal);
    else if (type === 'addDebugContainer') await addDebugContainer(api, step, signal);
    else if (type === 'growClaim') await resize(api, object, step.size, signal);
    else if (type === 'recreateSet') await tryCreation(client, object, step.saved, signal);
  }
  return { done: steps.length, failures: [] };
}
