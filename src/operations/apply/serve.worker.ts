import type { Env } from '../../kube/auth/types.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed } from '../plan/confirmed.worker.ts';
import { applyAll } from './apply.worker.ts';
import { diffAll } from './diff.worker.ts';
import { kustomize } from './kustomize.worker.ts';
import { applyRequests } from './protocol.ts';

export function serveApply({ router, sessions }: Services, env: Env): void {
  router.on(applyRequests.apply, async ({ objects, where: meant, dryRun, force }, signal) => {
    const options = { dryRun, defaultNamespace: meant.namespace, signal };
    return confirmed(sessions, meant, (client) =>
      applyAll(client, objects, { ...options, force: (object) => force[objects.indexOf(object)] === true }),
    );
  });
  router.on(applyRequests.diff, ({ objects, where: { namespace, ...meant } }, signal) =>
    confirmed(sessions, meant, (client) => diffAll(client, objects, { defaultNamespace: namespace, signal })),
  );
  router.on(applyRequests.kustomize, ({ folder }, signal) => kustomize(folder, env, signal));
}
