import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import type { Api } from '../../kube/api/api.ts';
import { getObject, readPod, typedClients } from '../../kube/api/typedClients.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { objectLabel } from '../model/changeText.ts';
import type { AnySet, PodItem } from '../model/item.ts';
import type { StepObject } from '../model/refs.ts';
import { isAvailable } from '../model/sets.ts';
import { blockingBudgets } from '../simulation/budgets.ts';
import { listReadyPods, pathOf, permissionOn } from './helpers/requests.worker.ts';
import type { BaseStep, Simulation, StepHandler, StepRunner } from './stepHandler.ts';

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
    const { set, object, readyPeers = 0 } = step;
    if (!set || readyPeers === 0) return;
    const { client, signal, watches } = runner;
    // The watches can hold the step back, but only the server can let it begin: they may be stale.
    const hasTurn = async (): Promise<boolean> => {
      await watches.untilPeersAreReady({ set, pod: object, signal, report }, readyPeers);
      return hasReadyPeers(runner, set, step);
    };
    await poll(hasTurn, { clock: client.clock, interval: STALE_WATCH_MS, signal });
  },
  async run({ object: pod, node, set, awaitsSuccessor }, { client, signal, watches }, report) {
    const untilBudgetOpens = watches.expectBudget(pod.namespace ?? '');
    try {
      await evict(client, pod, signal);
    } catch (error) {
      if (!isDeferral(error)) throw error;
      report(l10n.t('Waiting to evict {0}: {1}', pod.name, rejectionText(error)));
      await untilBudgetOpens(signal);
      return 'lostTurn';
    }
    await watches.untilGone({ set, pod, signal, report }, node);
    if (set && awaitsSuccessor) await watches.untilSuccessorIsReady({ set, pod, signal, report });
    return undefined;
  },
};

function simulate(step: EvictPodStep, simulation: Simulation): void {
  const { model } = simulation;
  const { previous } = step;
  model.drainedNode = step.node;
  if (previous && !simulation.waitUntil(() => !model.find(previous))) return;
  const pod = model.find(step.object) as PodItem | undefined;
  if (!pod) return;
  const set = step.set && model.activate(step.set);
  const isAllowed = (): boolean => step.rejection === undefined && blockingBudgets(model, pod).length === 0;
  // An operator may relax its budget. The step then still waits for all other pods of the set.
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
  set: StepObject,
  { object, readyPeers = 0 }: EvictPodStep,
): Promise<boolean> {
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

export function rejectionText({ body, message }: ApiError): string {
  return body?.details?.causes?.flatMap((cause) => cause.message ?? []).join('; ') || message;
}
