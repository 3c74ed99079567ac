import type { V1Node } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode, type UserError } from '../../base/errors.ts';
import { delay } from '../../base/waiting.ts';
import { type Api, dryRun } from '../../kube/api/api.ts';
import { isFromWebhook } from '../../kube/api/failedReads.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { getObject, readPod, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { isTrue } from '../../state/objects/podStatus.ts';
import { trimPod } from '../../state/objects/trim.ts';
import { blockingBudgets, budgetsOf, isCovered } from '../model/budgets.ts';
import { objectLabel } from '../model/changeText.ts';
import { conflictError } from '../model/errors.ts';
import { type AnySet, controllerOf, type PodItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { StepObject } from '../model/refs.ts';
import { isAvailable, isStarting, lastingClaims } from '../model/sets.ts';
import { listReadyPods, permissionOn, readSame } from './helpers/requests.worker.ts';
import type { BaseStep, EvictionWait, Minimum, Simulation, StepHandler, StepRunner } from './stepHandler.ts';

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
  /** For its StatefulSet, and the others of its quorum. A ready pod is evicted only while all hold. */
  readonly minimums: readonly Minimum[];
  /** True if the plan expects a ready successor. */
  readonly hasSuccessor?: boolean;
}

/** The pause (ms) before the server is asked again, if it disagrees with the watches. */
const STALE_WATCH_MS = 500;

export const evictPodHandler: StepHandler<EvictPodStep> = {
  type: 'evictPod',
  isSlow: true,
  isConcurrent: true,
  // The planner's dry run has checked the permission.
  skipsAccessReview: true,
  text: ({ object }) => l10n.t('Evict {0}', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'create', 'eviction')],
  // One `kubectl drain` covers all pods.
  kubectl: () => [],
  // The same check finds out whether the successor would still start. A later pod is always checked.
  canDeleteData({ hasClaims, hasSuccessor, previous }) {
    if (!hasClaims && !hasSuccessor) return false;
    return previous ? 'directly' : 'indirectly';
  },
  simulate,
  async untilTurn(step, runner, report) {
    const wait = { set: step.set, pod: step.object, signal: runner.signal, report };
    if (step.minimums.length > 0) await runner.watches.untilPeersAreReady(wait, step.minimums);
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
  const untilBudgetOpens = watches.expectBudget(wait);
  // Another drain must not count this pod as ready between the check and the eviction.
  const attempt = await oneAtATime((step.minimums[0]?.set ?? step.object).uid, async () => {
    // The watches can hold the step back, but only the server can let it begin: they may be stale.
    if (!(await hasTurn(runner, step))) return 'early';
    return findDeferral(evict(client, step.object, signal));
  });
  if (attempt === 'early') {
    await delay(client.clock, STALE_WATCH_MS, signal);
    return 'lostTurn';
  }
  if (attempt) {
    await untilBudgetOpens(await deferralText(client, wait, attempt));
    await untilBudgetAllows(runner, wait);
    await assertCordoned(runner, step.node);
    return 'lostTurn';
  }
  await watches.untilGone(wait, step.node);
  return undefined;
}

/** The latest work for each key, while it runs. */
const runningWork = new Map<string | undefined, Promise<unknown>>();

async function oneAtATime<T>(key: string | undefined, work: () => Promise<T>): Promise<T> {
  const result = Promise.allSettled([runningWork.get(key)]).then(work);
  runningWork.set(key, result);
  try {
    return await result;
  } finally {
    if (runningWork.get(key) === result) runningWork.delete(key);
  }
}

/** Returns the error of an eviction that the server may accept later. Rethrows any other. */
async function findDeferral(eviction: Promise<void>): Promise<ApiError | undefined> {
  try {
    await eviction;
    return undefined;
  } catch (error) {
    if (isDeferral(error)) return error;
    throw error;
  }
}

/** Sends dry runs, which need no new prediction. Only a real eviction makes a webhook prepare for it. */
async function untilBudgetAllows({ client, watches, signal }: StepRunner, wait: EvictionWait): Promise<void> {
  for (;;) {
    const untilBudgetOpens = watches.expectBudget(wait);
    const [result] = await Promise.allSettled([evict(dryRun(client), wait.pod, signal)]);
    const error: unknown = result.status === 'rejected' && result.reason;
    // The real eviction will meet any other error, too.
    if (!isDeferral(error) || !isFromBudget(error)) return;
    await untilBudgetOpens(await deferralText(client, wait, error));
  }
}

/** A budget that keeps a crashing pod may never open, so the server's reason isn't enough. */
async function deferralText(client: Api, { pod, signal }: EvictionWait, error: ApiError): Promise<string> {
  const { namespace = '', name } = pod;
  // The wait has to outlast a server that can't be read.
  const live =
    isFromBudget(error) && (await readPod(client, { namespace, name }, signal).catch(() => undefined));
  if (!live || isTrue(trimPod(live), 'Ready')) return rejectionText(error);
  return l10n.t(
    "A PodDisruptionBudget keeps {0}, which isn't ready. If it won't recover, use Delete Pod, or set unhealthyPodEvictionPolicy: AlwaysAllow.",
    name,
  );
}

/** @throws UserError (`conflict`) if the eviction would now have another result than the confirmed one */
async function hasTurn(runner: StepRunner, step: EvictPodStep): Promise<boolean> {
  if (!step.set) return true;
  const [, ...counts] = await Promise.all([
    assertCordoned(runner, step.node),
    ...step.minimums.map((minimum) => countReady(runner, minimum, step)),
  ]);
  if (!counts.some(({ isOwnReady }) => isOwnReady)) return true;
  const shrunk = counts.find(({ canHold }) => !canHold);
  if (shrunk) throw stoppedError(l10n.t('Stopped, because StatefulSet {0} was scaled down.', shrunk.name));
  return counts.every(({ holds }) => holds);
}

async function assertCordoned({ client, signal }: StepRunner, name: string): Promise<void> {
  const node = await getObject<Json<V1Node>>(client, apiPath('v1', 'nodes', { name }), signal);
  if (node && !node.spec?.unschedulable)
    throw stoppedError(l10n.t('Stopped, because node {0} was uncordoned.', name));
}

async function countReady({ client, signal }: StepRunner, { set, ready }: Minimum, step: EvictPodStep) {
  const { name } = set;
  const live = await readSame<AnySet>(client, { ...set, generation: undefined }, signal);
  if (live.metadata?.deletionTimestamp)
    throw stoppedError(l10n.t('Stopped, because StatefulSet {0} is being deleted.', name));
  const names = await listReadyPods(client, live, signal);
  const isOwnReady = set.uid === step.set?.uid && names.has(step.object.name);
  const needed = ready + Number(isOwnReady);
  return { name, isOwnReady, holds: names.size >= needed, canHold: (live.spec?.replicas ?? 1) >= needed };
}

function stoppedError(message: string): UserError {
  return conflictError(message, l10n.t('Run the command again to see what it will do now.'));
}

function simulate(step: EvictPodStep, simulation: Simulation): void {
  const { model } = simulation;
  const { previous } = step;
  model.cordoned.add(step.node);
  if (previous && !simulation.waitUntil(() => !model.find(previous))) return;
  const pod = model.find(step.object) as PodItem | undefined;
  if (!pod) return;
  const set = step.set && model.activate(step.set);
  countOnStartingPods(model, step, pod);
  // The successors of an earlier drain may not exist yet.
  if (set && !previous) simulation.waitUntil(() => true);
  if (!model.find(pod)) return;
  const isAllowed = (): boolean => step.rejection === undefined && blockingBudgets(model, pod).length === 0;
  // An operator may relax its budget. The step then still needs all other pods of the set.
  const isRelaxed = (): boolean =>
    model.healed !== 'nothing' && (!set || model.podsOf(set).every((one) => one === pod || isAvailable(one)));
  // An earlier successor may still need its node.
  if (model.unplaced.size > 0 && budgetsOf(model, pod).length > 0) simulation.waitUntil(() => true);
  if (!isAllowed()) {
    model.waitReasons.set(pod.uid, { type: 'eviction', name: pod.name });
    if (!simulation.waitUntil(() => isAllowed() || isRelaxed())) return;
  }
  const successor = set ? undefined : successorOf(model, pod);
  model.deletePod(pod);
  if (successor) model.unplaced.add(successor);
}

/**
 * Lets the starting pods that an eviction may wait for get ready. Those on its node start again elsewhere.
 */
function countOnStartingPods(model: Model, { minimums, node }: EvictPodStep, pod: PodItem): void {
  const members = minimums
    .flatMap(({ set }) => model.activate(set) ?? [])
    .flatMap((set) => model.podsOf(set));
  const covered = budgetsOf(model, pod).flatMap((budget) =>
    model.pods.filter((one) => isCovered(one, budget)),
  );
  for (const peer of [...members, ...covered]) {
    if (!isStarting(peer, model.state.date) || model.hasFailed(peer.node)) continue;
    if (peer.node === node) model.retried.add(peer);
    else model.makeReady(peer);
  }
}

/** Assumes that the controller of a pod creates an equal one. Needs the pods of its node. */
export function successorOf(model: Model, { uid, node = '' }: PodItem): PodItem | undefined {
  const pod = model.state.podsByNode.get(node)?.find((one) => one.uid === uid);
  if (!pod || !controllerOf(pod) || pod.hasEnded || pod.isTerminating) return undefined;
  return {
    ...pod,
    node: undefined,
    claims: lastingClaims(pod),
    spec: pod.isPinned ? pod.spec : { ...pod.spec, nodeName: undefined },
  };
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
