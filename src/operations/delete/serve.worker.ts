import { clusterRef } from '../../state/objects/refs.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed, only } from '../plan/confirmed.worker.ts';
import { orphanPods } from '../plan/sets.worker.ts';
import { deleteInOrder, tryDeletion, type DeleteInOrderOptions } from './deleteInOrder.worker.ts';
import { deletePlan } from './deletePlan.worker.ts';
import { deleteProgress, deleteRequests } from './protocol.ts';

export function serveDelete({ router, sessions }: Services): void {
  router.on(deleteRequests.planDelete, async ({ objects, target }, signal) => {
    const session = await (target ? sessions.of(target) : sessions.own());
    const { client } = session;
    const defaultNamespace = sessions.defaultNamespace(session);
    const plan = await deletePlan(client, objects, { defaultNamespace, signal });
    return { ...plan, ...clusterRef(session.store) };
  });
  router.on(deleteRequests.delete, async ({ plan, claims, id, dryRun }, signal) => {
    if (dryRun) return confirmed(sessions, plan, (client) => tryDeletion(client, plan, { claims, signal }));
    const onProgress: DeleteInOrderOptions['onProgress'] = (progress) =>
      router.notify(deleteProgress, { id, ...progress });
    const { store } = await sessions.of(plan);
    const kept = plan.claims.filter((claim) => claims === 'keep' && claim.goesWith !== 'pod');
    store.keepClaims(kept.map(({ uid }) => uid));
    return confirmed(sessions, plan, (client) => deleteInOrder(client, plan, { claims, signal, onProgress }));
  });
  router.on(deleteRequests.orphanPods, ({ set, dryRun }, signal) =>
    confirmed(sessions, set, (client) => orphanPods(only(client, dryRun), set, signal)),
  );
}
