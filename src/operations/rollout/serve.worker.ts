import { UserError } from '../../base/errors.ts';
import type { Client } from '../../kube/client.ts';
import { toYaml } from '../../manifests/yaml/scalars.ts';
import { types } from '../../plans/model/item.ts';
import { isUnchecked } from '../../plans/model/model.ts';
import { revisionOf } from '../../plans/model/sets.ts';
import { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { findRevisions } from '../../plans/simulation/revisions.ts';
import { blockedRollout } from '../../state/members/rollout.ts';
import { type SetRef, setResources } from '../../state/objects/refs.ts';
import { sameCluster } from '../../state/session/sessions.ts';
import { everyMemberRow } from '../../views/rows/memberRows.ts';
import { getOrdinalMembers } from '../../views/rows/setRows.ts';
import type { ViewServices } from '../../views/services.ts';
import { unlistedRevisions } from './planRollout.worker.ts';
import { type RevisionSummary, rolloutRequests } from './protocol.ts';
import { revisionChanges } from './revisionChanges.worker.ts';

/** Lists a set's revisions, the newest (current) one first. @throws UserError if they can't be listed */
export async function listRevisions(
  client: Client,
  ref: SetRef,
  signal?: AbortSignal,
): Promise<readonly RevisionSummary[]> {
  const snapshot = new Snapshot(client, signal);
  const set = await snapshot.set(ref);
  await snapshot.require(types.Revision, ref.namespace);
  if (isUnchecked(snapshot, types.Revision, ref.namespace))
    throw new UserError({ code: 'forbidden', message: unlistedRevisions(set) });
  const pods = snapshot.podsOf(set);
  return findRevisions(set, snapshot.items.values()).map(({ name, label, number, at, template }, i, all) => ({
    name,
    number,
    age: at === undefined ? undefined : Math.max(0, client.clock.date() - at),
    template: toYaml(template),
    images: (template.spec?.containers ?? []).flatMap(({ image }) => image ?? []),
    changes: revisionChanges(all[i + 1]?.template ?? template, template, set.kind),
    rollbackChanges: revisionChanges(set.raw.spec?.template ?? {}, template, set.kind),
    pods: pods.filter((pod) => revisionOf(pod) === label).map((pod) => pod.name),
  }));
}

export function serveRollout({ router, sessions, rows }: ViewServices): void {
  router.on(rolloutRequests.revisions, async ({ set }, signal) =>
    listRevisions((await sessions.openForCluster(set)).client, set, signal),
  );
  router.on(rolloutRequests.blockedRollout, async ({ set }, signal) => {
    const session = await sessions.openCurrentAndLoad([...setResources, 'pods'], signal);
    const live = sameCluster(session, set).store.set(set.uid);
    const { sources } = rows.of(session);
    if (live?.kind !== 'StatefulSet') return null;
    const blocked = blockedRollout(live, getOrdinalMembers(live, sources).ordinals, sources.now);
    if (!blocked) return null;
    const names = new Set(blocked.pods.map(({ name }) => name));
    const ordinals = everyMemberRow(live, sources).filter((row) => row.type === 'ordinal');
    const pods = ordinals.filter(({ name }) => names.has(name));
    return { by: blocked.by, starting: blocked.starting, pods };
  });
}
