import type { MessageConnection } from 'vscode-jsonrpc';
import { dryRun, type Api } from '../kube/api/api.ts';
import type { Env } from '../kube/auth/types.ts';
import type { Client } from '../kube/client.ts';
import { notifications, requests, type Where } from '../rpc/protocol.ts';
import type { RequestRouter } from '../rpc/requestRouter.ts';
import { clusterRef } from '../state/objects/refs.ts';
import type { Wanted } from '../state/session/sameCluster.ts';
import type { Sessions } from '../state/session/sessions.ts';
import { applyAll } from './apply/apply.worker.ts';
import { diffAll } from './apply/diff.worker.ts';
import { kustomize } from './apply/kustomize.worker.ts';
import { deleteInOrder, tryDeletion, type DeleteInOrderOptions } from './delete/deleteInOrder.worker.ts';
import { deletePlan } from './delete/deletePlan.worker.ts';
import { cordon, drainPreview, nodeOfPod } from './nodes/nodes.worker.ts';
import { orphanPods, readSet, readSetSpec } from './plan/sets.worker.ts';
import { terminatingClaims } from './plan/terminatingClaims.worker.ts';
import { deleteIfUnready, deletePod } from './pods/deletePod.worker.ts';
import { listRevisions, rollBack } from './rollout/revisions.worker.ts';
import { deleteUnready, restartSet, setPartition } from './rollout/rollout.worker.ts';
import { scaleSet } from './scale/scale.worker.ts';
import { growClaim, planGrow, volumeTemplates } from './volumes/growVolumes.worker.ts';
import { planReplace } from './volumes/planReplace.worker.ts';
import { replaceSet, tryReplacement } from './volumes/replaceSet.worker.ts';

/** Serves requests that change the cluster. The watches report the effects. */
export function serveOperations(
  router: RequestRouter,
  connection: MessageConnection,
  sessions: Sessions,
  env: Env,
): void {
  router.on(requests.where, () => where(sessions));
  router.on(requests.deletePod, ({ pod, force, unlessReady, dryRun }, signal) =>
    confirmed(sessions, pod, async (client) => {
      const api = only(client, dryRun);
      if (unlessReady) return deleteIfUnready(api, pod, signal);
      await deletePod(api, pod, { signal, ...(force ? { gracePeriodSeconds: 0 } : {}) });
      return true;
    }),
  );
  router.on(requests.terminatingClaims, async ({ target, pods }, signal) =>
    terminatingClaims((await sessions.of(target)).client, pods, signal),
  );
  router.on(requests.podNode, async ({ pod }, signal) =>
    nodeOfPod((await sessions.of(pod)).client, pod, signal),
  );
  router.on(requests.cordon, ({ unschedulable, dryRun, ...node }, signal) =>
    confirmed(sessions, node, (client) => cordon(only(client, dryRun), node, unschedulable, signal)),
  );
  router.on(requests.drainPreview, async (node, signal) =>
    drainPreview((await sessions.of(node)).client, node, signal),
  );
  router.on(requests.volumeTemplates, async ({ set }, signal) =>
    volumeTemplates((await sessions.of(set)).client, set, signal),
  );
  router.on(requests.planGrow, async ({ set, ...wanted }, signal) =>
    planGrow((await sessions.of(set)).client, set, wanted, signal),
  );
  router.on(requests.growClaim, ({ set, claim, size }, signal) =>
    confirmed(sessions, set, async (client) => {
      // Fails if the set was replaced in the meantime, because the claims then belong to the new set.
      await readSet(client, set, signal);
      await growClaim(client, claim, size, signal);
    }),
  );
  router.on(requests.planReplace, async ({ object, where: meant }, signal) => {
    const { namespace = meant.namespace } = object;
    const session = await sessions.of(meant);
    const plan = await planReplace(session.client, { ...object, namespace }, signal);
    // Include the server and user. Otherwise, the set could be re-created on another cluster.
    return plan ? { ...plan, set: { ...plan.set, ...clusterRef(session.store) } } : null;
  });
  router.on(requests.kustomize, ({ folder }, signal) => kustomize(folder, env, signal));
  router.on(requests.replaceSet, ({ set, manifest, dryRun }, signal) =>
    confirmed(sessions, set, (client) =>
      (dryRun ? tryReplacement : replaceSet)(client, set, manifest, signal),
    ),
  );
  router.on(requests.orphanPods, ({ set, dryRun }, signal) =>
    confirmed(sessions, set, (client) => orphanPods(only(client, dryRun), set, signal)),
  );
  router.on(requests.setSpec, async ({ set }, signal) =>
    readSetSpec((await sessions.of(set)).client, set, signal),
  );
  router.on(requests.scaleSet, ({ set, generation, from, to, dryRun }, signal) =>
    confirmed(sessions, set, (client) =>
      scaleSet(only(client, dryRun), { ...set, generation }, { from, to }, signal),
    ),
  );
  router.on(requests.restartSet, ({ set, generation, unready, dryRun }, signal) =>
    confirmed(sessions, set, async (client) => {
      const api = only(client, dryRun);
      await restartSet(api, { ...set, generation }, signal);
      await deleteUnready(api, set, unready, signal);
    }),
  );
  router.on(requests.setPartition, ({ set, generation, from, to, dryRun }, signal) =>
    confirmed(sessions, set, (client) =>
      setPartition(only(client, dryRun), { ...set, generation }, { from, to }, signal),
    ),
  );
  router.on(requests.revisions, async ({ set }, signal) =>
    listRevisions((await sessions.of(set)).client, set, signal),
  );
  router.on(requests.rollBack, ({ set, generation, from, to, unready, dryRun }, signal) =>
    confirmed(sessions, set, async (client) => {
      const api = only(client, dryRun);
      await rollBack(api, { ...set, generation }, { from, to }, signal);
      await deleteUnready(api, set, unready, signal);
    }),
  );
  router.on(requests.apply, async ({ objects, where: meant, dryRun, force }, signal) => {
    const options = { dryRun, defaultNamespace: meant.namespace, signal };
    return confirmed(sessions, meant, (client) =>
      applyAll(client, objects, { ...options, force: (object) => force[objects.indexOf(object)] === true }),
    );
  });
  router.on(requests.diff, ({ objects, where: { namespace, ...meant } }, signal) =>
    confirmed(sessions, meant, (client) => diffAll(client, objects, { defaultNamespace: namespace, signal })),
  );
  router.on(requests.planDelete, async ({ objects, target }, signal) => {
    const session = await (target ? sessions.of(target) : sessions.own());
    const { client } = session;
    const defaultNamespace = sessions.defaultNamespace(session);
    const plan = await deletePlan(client, objects, { defaultNamespace, signal });
    return { ...plan, ...clusterRef(session.store) };
  });
  router.on(requests.delete, async ({ plan, claims, id, dryRun }, signal) => {
    if (dryRun) return confirmed(sessions, plan, (client) => tryDeletion(client, plan, { claims, signal }));
    const onProgress: DeleteInOrderOptions['onProgress'] = (progress) =>
      void connection.sendNotification(notifications.deleteProgress.method, { id, ...progress });
    const { store } = await sessions.of(plan);
    const kept = plan.claims.filter((claim) => claims === 'keep' && claim.goesWith !== 'pod');
    store.keepClaims(kept.map(({ uid }) => uid));
    return confirmed(sessions, plan, (client) => deleteInOrder(client, plan, { claims, signal, onProgress }));
  });
}

function only(client: Client, isDryRun: boolean | undefined): Api {
  return isDryRun ? dryRun(client) : client;
}

/**
 * Runs `work` with the server and user that were confirmed. Keeps the session until the work is done, even if the window switches
 * to another context.
 * @throws UserError (`conflict`) if the context now refers to a different server or user
 */
async function confirmed<T>(
  sessions: Sessions,
  wanted: Wanted,
  work: (client: Client) => Promise<T>,
): Promise<T> {
  const session = await sessions.of(wanted);
  const pin = sessions.pin(session);
  try {
    return await work(session.client);
  } finally {
    pin.dispose();
  }
}

async function where(sessions: Sessions): Promise<Where> {
  const session = await sessions.own();
  const { server } = session.client;
  return { ...clusterRef(session.store), server, namespace: sessions.defaultNamespace(session) };
}
