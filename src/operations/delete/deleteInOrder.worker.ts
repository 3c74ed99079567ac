import type { V1DeleteOptions } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { systemClock, type Clock, Backoff } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import { dryRun, type Api } from '../../kube/api/api.ts';
import { objectPath } from '../../kube/api/discovery.ts';
import { getObject, METADATA } from '../../kube/api/typedClients.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Client } from '../../kube/client.ts';
import { claimsIn } from '../plan/claims.worker.ts';
import { podsWithClaims, workloadsUsing, type ClaimUser } from '../../state/session/claimUsers.ts';
import { isWorkload } from './deleteOrder.ts';
import { isNamespace, Owners, type Doomed } from './deletePlan.worker.ts';
import { type Step, type Workload, podsLeft, selectorOf, deletionTimeout } from './podsLeft.worker.ts';
import type { DeletePlan } from './protocol.ts';
import { retainClaims } from './retainClaims.worker.ts';

export interface DeleteInOrderOptions {
  /** Whether to keep or delete volume claims. Selects one of the plan's two lists. */
  readonly claims: 'keep' | 'delete';
  readonly onProgress: (progress: { done: number; total: number; message: string }) => void;
  readonly signal?: AbortSignal;
  readonly clock?: Clock;
  /** How long (ms) to wait until an object is gone. Default: 5 minutes. */
  readonly timeout?: number;
}

/**
 * Deletes the planned objects by UID. The `claims` option selects which of the plan's two lists to use.
 * Waits until each object and its pods are gone before deleting the next object.
 * With `keep`, first makes sure that deleting a StatefulSet won't delete its claims.
 * @throws UserError `timeout` (the message says what blocks the deletion), `conflict` if an object was replaced or a remaining
 * pod or workload uses a claim, `forbidden` if pods can't be listed to check that, or `cancelled`
 */
export async function deleteInOrder(
  client: Client,
  plan: DeletePlan,
  options: DeleteInOrderOptions,
): Promise<void> {
  const steps = await stepsOf(client, plan, options);
  const { signal, clock = systemClock, claims } = options;
  // Check before the first step, because deleting a claim's owner also deletes the claim.
  const assertUnused = claimCheck(client, plan, options);
  await assertUnused(steps);
  const sets = steps.filter((step) => step.kind === 'StatefulSet');
  if (claims === 'keep') for (const set of sets) await retainClaims(client, set, { clock, signal });
  for (const [done, step] of steps.entries()) {
    const report = (message: string): void => options.onProgress({ done, total: steps.length, message });
    report(step.what);
    if (step.kind === 'Namespace') await assertNoNewClaims(client, step.name, plan, signal);
    if (done > 0) await assertUnused([step]);
    const live = await remove(client, step, signal);
    await untilGone(client, step, live, options, report);
  }
  options.onProgress({ done: steps.length, total: steps.length, message: '' });
}

export async function tryDeletion(
  client: Client,
  plan: DeletePlan,
  options: Pick<DeleteInOrderOptions, 'claims' | 'signal'>,
): Promise<void> {
  const steps = await stepsOf(client, plan, options);
  await claimCheck(client, plan, options)(steps);
  for (const step of steps) await remove(dryRun(client), step, options.signal);
}

/** Returns a function that throws if one of the steps deletes a claim that a pod or workload uses, unless the plan also deletes that user. */
function claimCheck(
  client: Client,
  plan: DeletePlan,
  { claims: choice, signal }: Pick<DeleteInOrderOptions, 'claims' | 'signal'>,
): (steps: readonly Step[]) => Promise<void> {
  const doomed = new Map<string, Doomed>();
  for (const { object, uid } of plan.objects) {
    if (uid !== undefined && plan.deletes[choice].includes(uid)) doomed.set(uid, { ...object, uid });
  }
  // Remember the users that will be deleted. Their owners may be gone by the next check.
  const leaving = new Set(doomed.keys());
  return async (steps) => {
    const claims = steps.filter(({ kind }) => kind === 'PersistentVolumeClaim');
    for (const [namespace, own] of Map.groupBy(claims, (claim) => claim.namespace ?? '')) {
      const names = new Set(own.map(({ name }) => name));
      const owners = new Owners({ client, doomed, signal }, namespace);
      const isEmptied = [...doomed.values()].some((one) => isNamespace(one) && one.name === namespace);
      const pods = await podsWithClaims(client, namespace, signal ? { signal } : {});
      const workloads = await workloadsUsing(client, namespace, isEmptied ? [] : [...names], signal);
      for (const user of [...pods, ...workloads]) {
        const claim = user.claims.find((name) => names.has(name));
        if (claim === undefined || leaving.has(user.uid)) continue;
        if ((await owners.doomed(user.owners)).length === 0) throw inUse(`${namespace}/${claim}`, user);
        leaving.add(user.uid);
      }
    }
  };
}

function inUse(claim: string, { kind, name }: ClaimUser): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t("{0} {1} uses volume claim {2}. The claim wasn't deleted.", kind, name, claim),
    remedy: l10n.t('Keep the claim, or first change or delete the pod or workload that uses it.'),
  });
}

async function stepsOf(
  client: Client,
  plan: DeletePlan,
  { claims, signal }: Pick<DeleteInOrderOptions, 'claims' | 'signal'>,
): Promise<readonly Step[]> {
  const steps = new Map<string, Step>();
  for (const { uid, ...claim } of plan.claims) {
    const kind = 'PersistentVolumeClaim';
    const path = apiPath('v1', 'persistentvolumeclaims', claim);
    steps.set(uid, { what: `${kind} ${claim.name}`, path, uid, kind, ...claim });
  }
  for (const { object, uid } of plan.objects) {
    if (uid === undefined) continue;
    const { kind, name } = object;
    const { path, namespace } = await objectPath(client, object, client.target.context.namespace, signal);
    steps.set(uid, { what: `${kind} ${name}`, path, uid, kind, namespace, name });
  }
  return plan.deletes[claims].flatMap((uid) => steps.get(uid) ?? []);
}

/** Deletes an object. Returns the terminating object, or undefined if it is already gone. */
async function remove(
  client: Api,
  step: Step,
  signal: AbortSignal | undefined,
): Promise<Workload | undefined> {
  const body: V1DeleteOptions = {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    preconditions: { uid: step.uid },
    // The object stays visible until its pods are gone.
    propagationPolicy: isWorkload(step.kind) ? 'Foreground' : 'Background',
  };
  try {
    return await client.json<Workload>({ method: 'DELETE', path: step.path, body, signal });
  } catch (error) {
    if (!hasCode(error, 'not-found', 'conflict')) throw error;
    if (error.code === 'not-found') return undefined;
    throw new UserError(
      {
        code: 'conflict',
        message: l10n.t("{0} was replaced in the meantime. The new object wasn't deleted.", step.what),
        remedy: l10n.t('Run the command again to see what will be deleted.'),
      },
      { cause: error },
    );
  }
}

/** Throws if the namespace contains claims that the user hasn't agreed to delete. */
async function assertNoNewClaims(
  client: Client,
  namespace: string,
  plan: DeletePlan,
  signal: AbortSignal | undefined,
): Promise<void> {
  const listed = new Set(plan.claims.map(({ uid }) => uid));
  const added = (await claimsIn(client, namespace, signal)).filter(
    // Ignore the ephemeral volumes of pods that were re-created in the meantime.
    ({ uid, owners }) => !listed.has(uid) && !owners.some((owner) => owner.kind === 'Pod'),
  );
  if (added.length === 0) return;
  throw new UserError({
    code: 'conflict',
    message: l10n.t(
      'Namespace {0} has new volume claims: {1}.',
      namespace,
      added.map(({ name }) => name).join(', '),
    ),
    remedy: l10n.t("The namespace wasn't deleted. Run the command again to review the claims."),
  });
}

async function untilGone(
  client: Client,
  step: Step,
  deleted: Workload | undefined,
  options: DeleteInOrderOptions,
  report: (message: string) => void,
): Promise<void> {
  const { signal, clock = systemClock, timeout = 300_000 } = options;
  const selector = isWorkload(step.kind) ? selectorOf(deleted) : undefined;
  const isGone = async (): Promise<boolean> => {
    const live = await getObject(client, step.path, signal, METADATA);
    const pods = await podsLeft(client, step, selector, signal);
    if (live?.metadata?.uid !== step.uid && pods === 0) return true;
    report(left(step.what, pods));
    return false;
  };
  if (await poll(isGone, { clock, interval: new Backoff(200, 3_000), timeout, signal })) return;
  throw await deletionTimeout(client, step, selector, timeout);
}

function left(what: string, pods: number): string {
  if (pods === 0) return what;
  return pods === 1 ? l10n.t('{0}: 1 pod left', what) : l10n.t('{0}: {1} pods left', what, pods);
}
