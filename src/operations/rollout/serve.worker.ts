import { blockedRollout } from '../../state/members/rollout.ts';
import { setResources } from '../../state/objects/refs.ts';
import { everyMemberRow } from '../../state/rows/memberRows.ts';
import { ordinalMembersOf } from '../../state/rows/setRows.ts';
import { sameCluster } from '../../state/session/sessions.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed, only } from '../plan/confirmed.worker.ts';
import { rolloutRequests } from './protocol.ts';
import { listRevisions, rollBack, deleteUnready, restartSet, setPartition } from './rollout.worker.ts';

export function serveRollout({ router, sessions, rows }: Services): void {
  router.on(rolloutRequests.restartSet, ({ set, generation, unready, dryRun }, signal) =>
    confirmed(sessions, set, async (client) => {
      const api = only(client, dryRun);
      await restartSet(api, { ...set, generation }, signal);
      await deleteUnready(api, set, unready, signal);
    }),
  );
  router.on(rolloutRequests.setPartition, ({ set, generation, from, to, dryRun }, signal) =>
    confirmed(sessions, set, (client) =>
      setPartition(only(client, dryRun), { ...set, generation }, { from, to }, signal),
    ),
  );
  router.on(rolloutRequests.revisions, async ({ set }, signal) =>
    listRevisions((await sessions.of(set)).client, set, signal),
  );
  router.on(rolloutRequests.rollBack, ({ set, generation, from, to, unready, dryRun }, signal) =>
    confirmed(sessions, set, async (client) => {
      const api = only(client, dryRun);
      await rollBack(api, { ...set, generation }, { from, to }, signal);
      await deleteUnready(api, set, unready, signal);
    }),
  );
  router.on(rolloutRequests.blockedRollout, async ({ set }, signal) => {
    const session = await sessions.live([...setResources, 'pods'], signal);
    const live = sameCluster(session, set).store.set(set.uid);
    const { sources } = rows.of(session);
    const blocked =
      live?.kind === 'StatefulSet'
        ? blockedRollout(live, ordinalMembersOf(live, sources).ordinals, sources.now)
        : undefined;
    if (!live || !blocked) return null;
    const names = new Set(blocked.pods.map(({ name }) => name));
    const ordinals = everyMemberRow(live, sources).filter((row) => row.kind === 'ordinal');
    return {
      by: blocked.by,
      starting: blocked.starting,
      pods: ordinals.filter(({ name }) => names.has(name)),
    };
  });
}
