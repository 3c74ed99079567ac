import type { V1DeleteOptions, V1Namespace } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import { Backoff } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import type { Api } from '../../kube/api/api.ts';
import { getOrList } from '../../kube/api/getOrList.ts';
import type { Json } from '../../kube/api/types.ts';
import { objectLabel } from '../model/changeText.ts';
import { hasType, isClaim, isPod, type SimulatedObject, types } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { StepObject } from '../model/refs.ts';
import { kubectlPath } from './helpers/kubectl.ts';
import { pathOf, permissionOn } from './helpers/requests.worker.ts';
import { withoutAdmissionMessage } from './helpers/secretValues.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/**
 * Deletes an object. As with `kubectl delete`, the next step follows at once. After a wait, it could delete
 * what was applied meanwhile, because applying an object again doesn't change its UID.
 */
export interface DeleteStep extends BaseStep {
  readonly type: 'delete';
  /** Keeps its dependents. */
  readonly orphan?: boolean;
}

export const deleteHandler: StepHandler<DeleteStep> = {
  type: 'delete',
  isSlow: true,
  text({ object, orphan }) {
    const label = objectLabel(object);
    return orphan ? l10n.t('Delete {0} without its pods', label) : l10n.t('Delete {0}', label);
  },
  permissions: ({ object }) => [permissionOn(object, 'delete')],
  kubectl({ object, orphan }) {
    const flag = orphan ? '--cascade=orphan' : '--wait=false';
    return [['delete', kubectlPath(object), flag, '--ignore-not-found']];
  },
  canDeleteData: ({ object }) =>
    isClaim(object) || hasType(object, types.Namespace) ? 'directly' : 'indirectly',
  simulate({ object, orphan }, { model }) {
    const item = model.find(object);
    if (!item) return;
    if (orphan) orphanDependents(model, item);
    if (isPod(item)) model.deletePod(item);
    else model.delete(item);
  },
  async dryRun(step, api, signal) {
    await sendDeletion(api, step, signal);
  },
  async run(step, { client, signal }) {
    await sendDeletion(client, step, signal);
  },
  async finish({ object }, { client, signal }, report) {
    report(l10n.t("Waiting until {0} is gone. The deletion can't be undone.", objectLabel(object)));
    await untilGone(client, object, { signal });
  },
};

type Deletion = Omit<DeleteStep, 'type'>;

/**
 * Waits until a deleted object is gone, or has a successor. `timeout` is in ms.
 * @throws UserError (`timeout`), whose message says what blocks the deletion
 */
export async function untilGone(
  client: Api,
  object: StepObject,
  { signal, timeout = 300_000 }: { signal?: AbortSignal; timeout?: number },
): Promise<void> {
  const isGone = async (): Promise<boolean> => {
    const live = await getOrList(client, pathOf(object), { signal });
    return live?.metadata?.uid !== object.uid;
  };
  if (await poll(isGone, { clock: client.clock, interval: new Backoff(100, 3_000), timeout, signal })) return;
  const reasons = (await readWaitReasons(client, object)).join('; ') || '—';
  const seconds = Math.round(timeout / 1000);
  throw new UserError({
    code: 'timeout',
    message: l10n.t(
      "The deletion of {0} hasn't finished after {1} s. Blocked by: {2}.",
      `${object.kind} ${object.name}`,
      seconds,
      reasons,
    ),
    remedy: l10n.t(
      "Fix the cause, such as a node that is down. Only if a finalizer's controller is gone for good, remove the finalizer.",
    ),
  });
}

/** Marks an object for deletion, unless it is already gone. */
export async function sendDeletion(
  client: Api,
  { object, orphan }: Deletion,
  signal: AbortSignal | undefined,
): Promise<void> {
  const body: V1DeleteOptions = {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    preconditions: { uid: object.uid },
    // With Foreground, one pod that can't end would keep the name of its workload taken.
    propagationPolicy: orphan ? 'Orphan' : 'Background',
  };
  try {
    await client.json({ method: 'DELETE', path: pathOf(object), body, signal });
  } catch (error) {
    if (!hasCode(error, 'not-found', 'conflict'))
      throw object.kind === 'Secret' ? withoutAdmissionMessage(error) : error;
    if (error.code === 'not-found') return;
    const message = l10n.t(
      "{0} {1} was replaced in the meantime. The new object wasn't deleted.",
      object.kind,
      object.name,
    );
    const remedy = l10n.t('Run the command again to see what will be deleted.');
    throw new UserError({ code: 'conflict', message, remedy }, { cause: error });
  }
}

async function readWaitReasons(client: Api, object: StepObject): Promise<readonly string[]> {
  const isWhole = object.kind === 'Namespace';
  const live = (await getOrList(client, pathOf(object), { isWhole })) as Json<V1Namespace> | undefined;
  const finalizerText = (finalizer: string): string =>
    finalizer === 'kubernetes.io/pvc-protection'
      ? l10n.t('a pod that still uses it')
      : l10n.t('finalizer {0}', finalizer);
  return [
    ...(live?.metadata?.finalizers ?? []).map(finalizerText),
    ...(live?.status?.conditions ?? [])
      .filter(({ status, message }) => status === 'True' && message)
      .map(({ message = '' }) => message),
  ];
}

function orphanDependents(model: Model, owner: SimulatedObject): void {
  for (const item of model.dependentsOf(owner)) {
    const others = item.owners.filter(({ uid }) => uid !== owner.uid);
    model.setOwners(item, others);
  }
}
