import type { Services } from '../../state/session/services.ts';
import { diffAll } from './diff.worker.ts';
import { applyRequests } from './protocol.ts';

export function serveApply({ router, sessions }: Services): void {
  router.on(applyRequests.diff, async ({ objects, where: { namespace, ...meant } }, signal) => {
    const session = await sessions.openForCluster(meant);
    const options = { defaultNamespace: namespace, signal, readSecrets: sessions.settings.readSecrets };
    return sessions.keepAliveDuring(session, () => diffAll(session.client, objects, options));
  });
}
