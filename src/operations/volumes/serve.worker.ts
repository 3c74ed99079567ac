import { clusterRef } from '../../state/objects/refs.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed } from '../plan/confirmed.worker.ts';
import { readSet } from '../plan/sets.worker.ts';
import { growClaim, planGrow, volumeTemplates } from './growVolumes.worker.ts';
import { planReplace, replaceSet, tryReplacement } from './replaceSet.worker.ts';
import { volumeRequests } from './protocol.ts';

export function serveVolumes({ router, sessions }: Services): void {
  router.on(volumeRequests.volumeTemplates, async ({ set }, signal) =>
    volumeTemplates((await sessions.of(set)).client, set, signal),
  );
  router.on(volumeRequests.planGrow, async ({ set, ...wanted }, signal) =>
    planGrow((await sessions.of(set)).client, set, wanted, signal),
  );
  router.on(volumeRequests.growClaim, ({ set, claim, size }, signal) =>
    confirmed(sessions, set, async (client) => {
      // Fails if the set was replaced in the meantime, because the claims then belong to the new set.
      await readSet(client, set, signal);
      await growClaim(client, claim, size, signal);
    }),
  );
  router.on(volumeRequests.planReplace, async ({ object, where: meant }, signal) => {
    const { namespace = meant.namespace } = object;
    const session = await sessions.of(meant);
    const plan = await planReplace(session.client, { ...object, namespace }, signal);
    // Include the server and user. Otherwise, the set could be re-created on another cluster.
    return plan ? { ...plan, set: { ...plan.set, ...clusterRef(session.store) } } : null;
  });
  router.on(volumeRequests.replaceSet, ({ set, manifest, dryRun }, signal) =>
    confirmed(sessions, set, (client) =>
      (dryRun ? tryReplacement : replaceSet)(client, set, manifest, signal),
    ),
  );
}
