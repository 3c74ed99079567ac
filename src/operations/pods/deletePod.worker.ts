import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { readPod, typedClients } from '../../kube/api/typedClients.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { trimPod } from '../../state/objects/trim.ts';
import { ATTEMPTS, isReady } from '../plan/sets.worker.ts';

/**
 * Deletes exactly this pod, never its successor of the same name. `gracePeriodSeconds: 0` forces the deletion. Resolves when the
 * server has marked the pod for deletion.
 * @throws UserError `conflict` if the pod was replaced, `not-found` if it is gone
 */
export async function deletePod(
  client: Api,
  pod: PodRef,
  options: { gracePeriodSeconds?: number; resourceVersion?: string; signal?: AbortSignal } = {},
): Promise<void> {
  const { gracePeriodSeconds, resourceVersion, signal } = options;
  const { core } = await typedClients(client, { signal });
  try {
    const body = { preconditions: { uid: pod.uid, resourceVersion }, gracePeriodSeconds };
    await core.deleteNamespacedPod({ namespace: pod.namespace, name: pod.name, body });
  } catch (error) {
    if (!hasCode(error, 'conflict', 'not-found')) throw error;
    throw new UserError(
      {
        code: error.code,
        message:
          error.code === 'conflict'
            ? l10n.t("Pod {0} was already re-created. The new pod wasn't deleted.", pod.name)
            : l10n.t('Pod {0} was already deleted.', pod.name),
        ...(error.reason === undefined ? {} : { reason: error.reason }),
      },
      { cause: error },
    );
  }
}

/** Deletes a pod unless it is ready. Returns whether it was deleted. @throws UserError like {@link deletePod} */
export async function deleteIfUnready(client: Api, pod: PodRef, signal?: AbortSignal): Promise<boolean> {
  for (let attempt = 1; ; attempt++) {
    const live = await readPod(client, pod, signal);
    const isSame = live?.metadata?.uid === pod.uid;
    if (isSame && isReady(trimPod(live))) return false;
    try {
      await deletePod(client, pod, { resourceVersion: live?.metadata?.resourceVersion, signal });
      return true;
    } catch (error) {
      const isChanged = isSame && hasCode(error, 'conflict');
      if (!isChanged || attempt === ATTEMPTS) throw error;
    }
  }
}
