import { UserError } from '../base/errors.ts';
import { poll } from '../base/waiting.ts';
import { type SetRef, setResources } from '../state/objects/refs.ts';
import { allSets, findSet } from '../state/session/session.ts';
import { sameCluster } from '../state/session/sessions.ts';
import { findByName, recentFirst } from './findByName.ts';
import { viewRequests } from './protocol.ts';
import { everyMemberRow } from './rows/memberRows.ts';
import { nodePodRow, nodeRows } from './rows/nodeRows.ts';
import { toRemark, withRemark } from './rows/remarks.ts';
import { setRow } from './rows/setRows.ts';
import type { ViewServices } from './services.ts';

/** A list of sets waits this long (ms) for their pods, which have the restarts. */
const POD_WAIT_MS = 2_000;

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
  router.on(viewRequests.findByName, async ({ text, withRemarks }, signal) => {
    // The first list waits at most briefly for the pods of a large cluster.
    const resources = text === '' ? setResources : ([...setResources, 'pods'] as const);
    const session = await sessions.openCurrentAndLoad(resources, signal);
    const { store, client } = session;
    const wait = { clock: client.clock, interval: 20, timeout: POD_WAIT_MS, signal };
    if (withRemarks) await poll(() => !session.isLoading(['pods']), wait);
    const { sources } = rows.of(session);
    const eventOf = ({ uid }: SetRef) => {
      const set = withRemarks ? store.set(uid) : undefined;
      return set && setRow(set, sources).recent;
    };
    const sets = text.trim() === '' ? recentFirst(allSets(session), eventOf) : allSets(session);
    return findByName(text, sets, ({ uid }) => store.podsOf(uid)).map(({ set, pod }) => {
      if (pod) return { set, pod: withRemark(nodePodRow(pod, store.set(set.uid), sources), sources) };
      const event = eventOf(set);
      return { set, remark: event && toRemark(event, sources) };
    });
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
