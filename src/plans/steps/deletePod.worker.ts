import type { V1Pod } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { readPod, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { isTrue } from '../../state/objects/podStatus.ts';
import { trimPod } from '../../state/objects/trim.ts';
import { objectLabel } from '../model/changeText.ts';
import { isFailing } from '../model/failingPod.ts';
import type { PodItem } from '../model/item.ts';
import type { Named, StepObject } from '../model/refs.ts';
import { kubectlPath } from './helpers/kubectl.ts';
import { retryOnConflict, untilObserved, permissionOn } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';
import { invalidError } from '../model/errors.ts';

/** Deletes a pod without waiting for its successor. */
export interface DeletePodStep extends BaseStep {
  readonly type: 'deletePod';
  readonly force?: boolean;
  /** Waits for the controller of this set, and keeps the pod if it has become ready. */
  readonly after?: StepObject;
  /** Keeps the pod unless it still keeps crashing or can't start. Fails if it may be recovering. */
  readonly onlyIfFailing?: true;
}

export const deletePodHandler: StepHandler<DeletePodStep> = {
  type: 'deletePod',
  text({ object, force }) {
    const label = objectLabel(object);
    return force ? l10n.t('Force delete {0}', label) : l10n.t('Delete {0}', label);
  },
  permissions: ({ object }) => [permissionOn(object, 'delete')],
  kubectl: ({ object, force }) => [
    ['delete', kubectlPath(object), ...(force ? ['--force', '--grace-period=0'] : []), '--wait=false'],
  ],
  canDeleteData: () => false,
  simulate({ object, force }, { model }) {
    const pod = model.find(object) as PodItem | undefined;
    if (!pod) return;
    if (force) pod.hasGracePeriod = false;
    model.deletePod(pod);
  },
  dryRun: (step, api, signal) => deletePod(api, step, signal),
  async run(step, { client, signal }) {
    // Otherwise, the controller could re-create the pod from the old template.
    if (step.after) await untilObserved(client, step.after, signal);
    const isStillStuck = (pod: Json<V1Pod>): boolean => {
      if (!step.onlyIfFailing) return !isTrue(trimPod(pod), 'Ready');
      if (isFailing(pod, client.clock.date())) return true;
      // The rollout replaces a pod that has become ready.
      if (isTrue(trimPod(pod), 'Ready')) return false;
      const message = l10n.t("{0} may be recovering now, so it wasn't replaced.", step.object.name);
      throw invalidError(message, l10n.t('Wait for it, or use Delete Pod.'));
    };
    await deletePod(client, step, signal, step.after ? isStillStuck : undefined);
  },
};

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
    const live = await readPod(client, { namespace, name }, signal);
    if (live && live.metadata?.uid === uid && condition?.(live)) await send(live.metadata?.resourceVersion);
  };
  try {
    await (condition ? retryOnConflict(sendIfMet) : send());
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
