import * as l10n from '@vscode/l10n';
import { hasCode, UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { readPod, typedClients } from '../../kube/api/typedClients.ts';
import { isTrue } from '../../state/objects/podStatus.ts';
import { trimPod } from '../../state/objects/trim.ts';
import type { Named } from '../model/refs.ts';
import { retryOnConflict } from './helpers/requests.worker.ts';

/**
 * Deletes exactly this pod, never its successor of the same name. Resolves when the server has marked the pod for deletion. With `after`, it
 * skips a pod that is ready or no longer exists.
 * @throws UserError `conflict` if the pod was replaced, `not-found` if it is gone
 */
export async function deletePod(
  client: Api,
  {
    object,
    force,
    after,
  }: { readonly object: Named; readonly force?: boolean | undefined; readonly after?: unknown },
  signal?: AbortSignal,
): Promise<void> {
  const { namespace = '', name, uid } = object;
  const { core } = await typedClients(client, { signal });
  const send = (resourceVersion?: string): Promise<unknown> => {
    const body = { preconditions: { uid, resourceVersion }, gracePeriodSeconds: force ? 0 : undefined };
    return core.deleteNamespacedPod({ namespace, name, body });
  };
  const sendIfUnready = async (): Promise<void> => {
    const live = await readPod(client, { namespace, name }, signal);
    if (live && live.metadata?.uid === uid && !isTrue(trimPod(live), 'Ready'))
      await send(live.metadata?.resourceVersion);
  };
  try {
    await (after ? retryOnConflict(sendIfUnready) : send());
  } catch (error) {
    if (!hasCode(error, 'conflict', 'not-found')) throw error;
    if (after && error.code === 'not-found') return;
    const message =
      error.code === 'conflict'
        ? l10n.t("Pod {0} was already re-created. The new pod wasn't deleted.", name)
        : l10n.t('Pod {0} was already deleted.', name);
    throw new UserError({ code: error.code, message, reason: error.reason }, { cause: error });
  }
}
