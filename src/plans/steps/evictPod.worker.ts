import * as l10n from '@vscode/l10n';
import { hasCode, type UserError } from '../../base/errors.ts';
import { delay } from '../../base/waiting.ts';
import { type Api, dryRun } from '../../kube/api/api.ts';
import { isFromWebhook } from '../../kube/api/failedReads.ts';
import { getObject, readPod, typedClients } from '../../kube/api/typedClients.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { objectLabel } from '../model/changeText.ts';
import { conflictError } from '../model/errors.ts';
import type { AnySet, PodItem } from '../model/item.ts';
import type { StepObject } from '../model/refs.ts';
import { isAvailable } from '../model/sets.ts';
import { blockingBudgets } from '../simulation/budgets.ts';
import { listReadyPods, pathOf, permissionOn } from './helpers/requests.worker.ts';
import type {
  BaseStep,
  EvictionWait,
  EvictionWatches,
  Simulation,
  StepHandler,
  StepRunner,
} from './stepHandler.ts';

/** Evicts a pod from a cordoned node, and waits until it is gone. Tries again while the server defers it. */
export interface EvictPodStep extends BaseStep {
  readonly type: 'evictPod';
  readonly node: string;
  /** The pod of the step before this one in its group. */
  readonly previous: StepObject | undefined;
  readonly hasClaims: boolean;
  /** Why the server has rejected the dry run, unless that is a budget that the plan has read. */
  readonly rejection: string | undefined;
  /** The pod's StatefulSet. */
  readonly set: StepObject | undefined;
  /** The eviction waits until this number of the set's other pods is ready, so that the prediction holds. */
  readonly readyPeers?: number;
  readonly awaitsSuccessor?: boolean;
  /** True if the plan expects the pod to stay. If it can go after all, too few peers stop the step. */
  readonly isHeld?: boolean;
}

/** The pause (ms) before the server is asked again, if it disagrees with the watches. */
const STALE_WATCH_MS = 500;

export const evictPodHandler: StepHandler<EvictPodStep> = {
  type: 'evictPod',
  isSlow: true,
  isConcurrent: true,
  // The planner's dry run has checked the permission.
  skipsAccessReview: true,
  text: ({ object, awaitsSuccessor }) =>
    awaitsSuccessor
      ? l10n.t('Evict {0} and wait for its successor', objectLabel(object))
      : l10n.t('Evict {0}', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'create', 'eviction')],
  // One `kubectl drain` covers all pods.
  kubectl: () => [],
  canDeleteData: ({ hasClaims }) => hasClaims && 'indirectly',
  simulate,
  async untilTurn(step, runner, report) {
    const wait = { set: step.set, pod: step.object, signal: runner.signal, report };
    if (step.isHeld) await untilBudgetAllows(runner, wait);
    else if (step.readyPeers) await runner.watches.untilPeersAreReady(wait, step.readyPeers);
  },
  run,
};

async function run(
  step: EvictPodStep,
  runner: StepRunner,
  report: EvictionWait['report'],
): Promise<'lostTurn' | undefined> {
  const { client, signal, watches } = runner;
  const wait = { set: step.set, pod: step.object, signal, report };
  // The watches can hold the step back, but only the server can let it begin: they may be stale.
  if (!(await hasReadyPeers(runner, step))) {
    if (step.isHeld) throw unconfirmedError(step);
    await delay(client.clock, STALE_WATCH_MS, signal);
    return 'lostTurn';
  }
  if (await waitIfDeferred(client, watches, wait, isDeferral)) {
    await untilBudgetAllows(runner, wait);
    return 'lostTurn';
  }
  await watches.untilGone(wait, step.node);
  if (step.awaitsSuccessor) await watches.untilSuccessorIsReady(wait);
  return undefined;
}

/** Tries an eviction. If the server defers it, waits for a reason to try again, and returns true. */
async function waitIfDeferred(
  client: Api,
  watches: EvictionWatches,
  wait: EvictionWait,
  isRetried: (error: unknown) => error is ApiError,
): Promise<boolean> {
  const untilBudgetOpens = watches.expectBudget(wait);
  try {
    await evict(client, wait.pod, wait.signal);
    return false;
  } catch (error) {
    if (!isRetried(error)) throw error;
    await untilBudgetOpens(rejectionText(error));
    return true;
  }
}

/** Sends dry runs, which need no new prediction. Only a real eviction makes a webhook prepare for it. */
async function untilBudgetAllows({ client, watches }: StepRunner, wait: EvictionWait): Promise<void> {
  const isBudgetClosed = (error: unknown): error is ApiError => isDeferral(error) && isFromBudget(error);
  try {
    while (await waitIfDeferred(dryRun(client), watches, wait, isBudgetClosed));
  } catch (error) {
    // The real eviction will meet any other rejection, too.
    if (!(error instanceof ApiError)) throw error;
  }
}

function unconfirmedError({ object }: EvictPodStep): UserError {
  return conflictError(
    l10n.t(
      "Stopped, because {0} can be evicted now, but other pods of its StatefulSet aren't ready.",
      object.name,
    ),
    l10n.t('Run the command again to see what it will do now.'),
  );
}

function simulate(step: EvictPodStep, simulation: Simulation): void {
  const { model } = simulation;
  const { previous } = step;
  model.drainedNode = step.node;
  if (previous && !simulation.waitUntil(() => !model.find(previous))) return;
  const pod = model.find(step.object) as PodItem | undefined;
  if (!pod) return;
  const set = step.set && model.activate(step.set);
  const isAllowed = (): boolean => step.rejection === undefined && blockingBudgets(model, pod).length === 0;
  // An operator may relax its budget. The step then still needs all other pods of the set.
  const isRelaxed = (): boolean =>
    model.healed !== 'nothing' && (!set || model.podsOf(set).every((one) => one === pod || isAvailable(one)));
  if (!isAllowed()) {
    model.waitReasons.set(pod.uid, { type: 'eviction', name: pod.name });
    if (!simulation.waitUntil(() => isAllowed() || isRelaxed())) return;
  }
  model.deletePod(pod);
}

async function hasReadyPeers(
  { client, signal }: StepRunner,
  { set, object, readyPeers = 0 }: EvictPodStep,
): Promise<boolean> {
  if (!set || readyPeers === 0) return true;
  const live = await getObject<AnySet>(client, pathOf(set), signal);
  if (!live) return true;
  const ready = await listReadyPods(client, live, signal);
  return !ready.has(object.name) || ready.size > Math.min(readyPeers, (live.spec?.replicas ?? 1) - 1);
}

/**
 * Evicts exactly this pod, never its successor. Does nothing if the pod is gone.
 * @throws UserError if the server rejects the eviction.
 */
export async function evict(
  client: Api,
  { namespace = '', name, uid }: StepObject,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { core } = await typedClients(client, { signal });
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } };
  try {
    const body = { ...eviction, deleteOptions: { preconditions: { uid } } };
    await core.createNamespacedPodEviction({ namespace, name, body });
  } catch (error) {
    if (isInClosingNamespace(error)) return;
    if (!hasCode(error, 'not-found') && !isDeferral(error)) throw error;
    // The server checks the budget before the UID, and the update of a budget can conflict, too.
    if ((await readPod(client, { namespace, name }, signal))?.metadata?.uid === uid) throw error;
  }
}

/** The server takes no evictions there, but the pods end anyway. */
function isInClosingNamespace(error: unknown): boolean {
  const causes = error instanceof ApiError ? error.body?.details?.causes : [];
  return causes?.some(({ reason }) => reason === 'NamespaceTerminating') === true;
}

/** Returns whether the server may accept a rejected eviction later. */
function isDeferral(error: unknown): error is ApiError {
  return error instanceof ApiError && (error.status === 429 || error.code === 'conflict');
}

export function isFromBudget(error: ApiError): boolean {
  return /disruption ?budget/i.test(error.message) && !isFromWebhook(error);
}

export function rejectionText({ body, message }: ApiError): string {
  return body?.details?.causes?.flatMap((cause) => cause.message ?? []).join('; ') || message;
}
