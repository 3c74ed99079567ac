import type { V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { readPod, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { isTrue } from '../../state/objects/podStatus.ts';
import { trimPod } from '../../state/objects/trim.ts';
import { objectLabel } from '../model/changeText.ts';
import { invalidError } from '../model/errors.ts';
import { isFailing } from '../model/failingPod.ts';
import type { PodItem } from '../model/item.ts';
import type { Named, StepObject } from '../model/refs.ts';
import { kubectlPath } from './helpers/kubectl.ts';
import { permissionOn, retryOnConflict, untilObserved } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Deletes a pod without waiting for its successor. */
export interface DeletePodStep extends BaseStep {
  readonly type: 'deletePod';
  readonly force?: boolean;
  /** Waits for the controller of this set, and keeps the pod if it has become ready. */
  readonly after?: StepObject;
  /** Keeps the pod unless it still keeps crashing or can't start. Fails if it may be recovering. */
  readonly onlyIfFailing?: true;
}

/** Describes, simulates and runs a {@link DeletePodStep}. */
export const deletePodHandler: StepHandler<DeletePodStep> = {
  type: 'deletePod',
  text({ object, force }) {
    const label = objectLabel(object);
    return force ? l10n.t('Force delete {0}', label) : l10n.t('Delete {0}', label);
  },
  permissions: ({ object }) => [permissionOn(object, 'delete')],
  kubectl({ object, force }) {
    const forceFlags = force ? ['--force', '--grace-period=0'] : [];
    return [['delete', kubectlPath(object), ...forceFlags, '--wait=false']];
  },
  canDeleteData: () => false,
  simulate({ object, force, onlyIfFailing }, { model }) {
    const pod = model.find(object) as PodItem | undefined;
    if (!pod) return;
    if (force) pod.hasGracePeriod = false;
    if (onlyIfFailing) model.retried.add(pod);
    model.deletePod(pod);
  },
  dryRun: (step, api, signal) => deletePod(api, step, signal),
  async run(step, { client, signal }) {
    if (!step.after) {
      await deletePod(client, step, signal);
      return;
    }
    // Without this wait, the controller could re-create the pod from the old template.
    await untilObserved(client, step.after, signal);
    await deletePod(client, step, signal, (pod) => isStillStuck(step, pod, client.clock.date()));
  },
};

/** @throws UserError (`invalid`) if the step is only for a failing pod, and this one may be recovering */
function isStillStuck(step: DeletePodStep, pod: Json<V1Pod>, now: number): boolean {
  const isReady = isTrue(trimPod(pod), 'Ready');
  if (!step.onlyIfFailing) return !isReady;
  if (isFailing(pod, now)) return true;
  // The rollout replaces a pod that has become ready.
  if (isReady) return false;
  const message = l10n.t("{0} may be recovering now, so it wasn't replaced.", step.object.name);
  throw invalidError(message, l10n.t('Wait for it, or use Delete Pod.'));
}

/**
 * Deletes exactly this pod, never its successor of the same name. Resolves when the server has marked the pod
 * for deletion. With `condition`, it skips a pod that doesn't meet it or no longer exists.
 * @throws UserError `conflict` if the pod was replaced, `not-found` if it is gone
 */
export async function deletePod(
  client: Api,
  { object, force }: { readonly object: Named; readonly force?: boolean },
  signal?: AbortSignal,
  condition?: (pod: Json<V1Pod>) => boolean,
): Promise<void> {
  const { namespace = '', name, uid } = object;
  const { core } = await typedClients(client, { signal });
  const send = (resourceVersion?: string): Promise<unknown> => {
    const body = { preconditions: { uid, resourceVersion }, gracePeriodSeconds: force ? 0 : undefined };
    return core.deleteNamespacedPod({ namespace, name, body });
  };
  const sendIfMet = async (): Promise<void> => {
    const livePod = await readPod(client, { namespace, name }, signal);
    if (!livePod || livePod.metadata?.uid !== uid) return;
    if (condition?.(livePod)) await send(livePod.metadata?.resourceVersion);
  };
  try {
    if (condition) await retryOnConflict(sendIfMet);
    else await send();
  } catch (error) {
    if (!hasCode(error, 'conflict', 'not-found')) throw error;
    if (condition && error.code === 'not-found') return;
    const message =
      error.code === 'conflict'
        ? l10n.t("Pod {0} was already re-created. The new pod wasn't deleted.", name)
        : l10n.t('Pod {0} was already deleted.', name);
    throw new UserError({ code: error.code, message, reason: error.reason }, { cause: error });
  }
}
