import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { typedClients } from '../../kube/api/typedClients.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed, only } from '../plan/confirmed.worker.ts';
import { type ConfirmedSet, retryOnConflict, preconditions, readSet } from '../plan/sets.worker.ts';
import { scaleRequests } from './protocol.ts';

/** @throws UserError (`conflict`) if the current number of pods isn't `from`, or if the set was replaced */
export async function scaleSet(
  client: Api,
  set: ConfirmedSet,
  { from, to }: { readonly from: number; readonly to: number },
  signal?: AbortSignal,
): Promise<void> {
  const { apps } = await typedClients(client, { signal });
  await retryOnConflict(async () => {
    const live = await readSet(client, set, signal);
    const replicas = live.spec?.replicas ?? 1;
    if (replicas !== from) {
      throw new UserError({
        code: 'conflict',
        message: l10n.t(
          '{0} was scaled to {1} in the meantime. Your change was canceled.',
          set.name,
          replicas,
        ),
      });
    }
    const body = { metadata: preconditions(live, set), spec: { replicas: to } };
    await apps.patchNamespacedStatefulSetScale({ namespace: set.namespace, name: set.name, body });
  });
}

export function serveScale({ router, sessions }: Services): void {
  router.on(scaleRequests.scaleSet, ({ set, generation, from, to, dryRun }, signal) =>
    confirmed(sessions, set, (client) =>
      scaleSet(only(client, dryRun), { ...set, generation }, { from, to }, signal),
    ),
  );
}
