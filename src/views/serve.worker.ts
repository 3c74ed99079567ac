import { UserError } from '../base/errors.ts';
import { setResources } from '../state/objects/refs.ts';
import { allSets, findSet } from '../state/session/session.ts';
import { sameCluster } from '../state/session/sessions.ts';
import { findByName } from './findByName.ts';
import { viewRequests } from './protocol.ts';
import { everyMemberRow } from './rows/memberRows.ts';
import { nodePodRow, nodeRows } from './rows/nodeRows.ts';
import { setRow } from './rows/setRows.ts';
import type { ViewServices } from './services.ts';

/** Serves the visibility of views, and the rows for pickers. `sendState` resends the connection's state. */
export function serveViews({ router, sessions, rows }: ViewServices, sendState: () => void): void {
  const visible = new Set<string>();
  router.on(viewRequests.show, async ({ view, visible: shown }) => {
    if (shown) visible.add(view);
    else visible.delete(view);
    if (view === 'sets' || view === 'nodes') rows.show(view, shown);
    await sessions.setVisible(visible.has('sets') || visible.has('nodes') || visible.has('pages'));
    if (shown) sessions.current?.allowSignIn();
    sendState();
  });
  router.on(viewRequests.nodes, async (_, signal) => {
    const session = await sessions.openCurrentAndLoad(['nodes'], signal);
    const failure = session.failure('nodes');
    if (failure) throw new UserError(failure);
    return nodeRows(rows.of(session).sources).filter((row) => row.type === 'node');
  });
  router.on(viewRequests.findByName, async ({ text }, signal) => {
    // The first list doesn't wait for the pods of a large cluster.
    const resources = text === '' ? setResources : ([...setResources, 'pods'] as const);
    const session = await sessions.openCurrentAndLoad(resources, signal);
    const { store } = session;
    const { sources } = rows.of(session);
    const matches = findByName(text, allSets(session), ({ uid }) => store.podsOf(uid));
    return matches.map(({ set, pod }) => ({ set, pod: pod && nodePodRow(pod, store.set(set.uid), sources) }));
  });
  router.on(viewRequests.members, async (wanted, signal) => {
    const session = await sessions.openCurrentAndLoad([...setResources, 'pods'], signal);
    const { context } = wanted;
    if (context !== undefined) sameCluster(session, { ...wanted, context });
    const set = findSet(session, wanted, sessions.defaultNamespace(session));
    const sources = rows.of(session).sources;
    const { ports, containers } = set;
    const row = setRow(set, sources);
    return { set: row.set, row, ports, containers, members: everyMemberRow(set, sources) };
  });
}
