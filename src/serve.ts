import { ResponseError, type CancellationToken, type MessageConnection } from 'vscode-jsonrpc';
import { DisposableStore, type Disposable } from './base/disposable.ts';
import { cancelled, toErrorData, UserError } from './base/errors.ts';
import type { Log } from './base/log.ts';
import { Coalescer, type Clock } from './base/timers.ts';
import { serveDetails } from './features/details/details.worker.ts';
import { FollowedSets } from './features/editor/codeLens/followedSets.worker.ts';
import { serveLookups } from './features/editor/lookups.worker.ts';
import { serveNames } from './features/forward/byName/nameProxies.worker.ts';
import { connectionString } from './features/forward/connectionStrings.worker.ts';
import { ForwardRows } from './features/forward/forwardRows.worker.ts';
import { makeForwards, startForward } from './features/forward/forwardsHost.worker.ts';
import { SetForwards } from './features/forward/setForwards.worker.ts';
import { Maps } from './features/map/maps.worker.ts';
import { serveStreams } from './features/streams.worker.ts';
import { listAll, type RawObject } from './kube/api/list.ts';
import type { Env } from './kube/auth/types.ts';
import type { Client } from './kube/client.ts';
import { serveChangeCheck } from './operations/plan/changeCheck.worker.ts';
import { DeniedOperations } from './operations/plan/deniedOperations.worker.ts';
import { replacePod } from './operations/pods/replacePod.worker.ts';
import { serveOperations } from './operations/serve.worker.ts';
import { notifications, requests, type NamedSet, type RowChange, type ViewName } from './rpc/protocol.ts';
import type { RequestRouter, Handler } from './rpc/requestRouter.ts';
import { blockedRollout } from './state/members/rollout.ts';
import { matchesContext } from './state/objects/contexts.ts';
import { compareNames } from './state/objects/names.ts';
import { setRef, type PodRef, type SetRef } from './state/objects/refs.ts';
import { parseKey } from './state/rows/keys.ts';
import { everyMemberRow } from './state/rows/memberRows.ts';
import { nodeRows } from './state/rows/nodeRows.ts';
import type { TreeName } from './state/rows/rowTree.ts';
import { ordinalMembersOf } from './state/rows/setRows.ts';
import { allSets, findSet, setResources } from './state/session/findSet.ts';
import { loadPodWarnings } from './state/session/podWarnings.ts';
import { RowService } from './state/session/rowService.ts';
import { sameCluster } from './state/session/sameCluster.ts';
import type { Session } from './state/session/session.ts';
import { Sessions } from './state/session/sessions.ts';

/** How long (ms) a namespace stays watched after each step of a restart or drill. */
const STEP_LINGER_MS = 3_000;

export interface Surroundings {
  readonly env: Env;
  readonly clock: Clock;
}

export function serve(connection: MessageConnection, { env, clock }: Surroundings): Disposable {
  const store = new DisposableStore();
  const log: Log = (level, message) =>
    void connection.sendNotification(notifications.log.method, { level, message });
  const router = requestHandlers(connection, log);
  const sessions = store.add(new Sessions({ env, clock, log }));
  const forwards = store.add(makeForwards(sessions, clock));
  const rows = new Rows(connection, sessions, log);
  store.add(rows);
  const names = store.add(serveNames(router, { sessions, clock, log }));
  const forwardSets = store.add(new SetForwards({ sessions, forwards, clock, log }));
  const forwardRows = store.add(
    new ForwardRows({ forwards, sets: forwardSets, names }, clock, (changes) =>
      rows.send('forwards', changes),
    ),
  );

  const visible = new Set<ViewName | 'maps'>();
  const push = store.add(
    new Coalescer(clock, 100, () => {
      const { current, state } = sessions;
      const denied = current ? operations.of(current) : {};
      void connection.sendNotification(notifications.connection.method, {
        ...state,
        denied,
        isProtected:
          current !== undefined &&
          matchesContext(sessions.settings.protectedContexts ?? [], current.target.context),
      });
    }),
  );
  const operations = store.add(new DeniedOperations(() => push.request()));
  store.add(sessions.onDidChange(() => push.request()));

  router.on(requests.configure, (settings) => sessions.configure(settings));
  router.on(requests.show, async ({ view, visible: shown }) => {
    if (shown) visible.add(view);
    else visible.delete(view);
    if (view === 'sets' || view === 'nodes') rows.show(view, shown);
    await sessions.setVisible(visible.has('sets') || visible.has('nodes') || visible.has('maps'));
    if (shown) sessions.current?.allowSignIn();
    push.request();
  });
  router.on(requests.refresh, () => sessions.refresh());
  router.on(requests.contexts, () => sessions.contexts());
  router.on(requests.namespaces, async (_, signal) => namespaceNames((await sessions.own()).client, signal));
  router.on(requests.children, ({ view, key }) => {
    if (view === 'forwards') return forwardRows.children(key);
    const service = rows.service;
    if (!service) return [];
    // Don't wait for the events. They are pushed when they arrive.
    if (sessions.current) {
      void loadPodWarnings(sessions.current, key, log);
      const parsed = parseKey(key);
      const namespace = parsed?.kind === 'namespace' ? parsed.name : '';
      if (namespace !== '' || view === 'nodes') {
        operations.load(sessions.current, namespace).catch((error: unknown) => log('debug', String(error)));
      }
    }
    return service.children(view, key);
  });
  router.on(requests.sets, async (_, signal) => allSets(await sessions.live(setResources, signal)));
  router.on(requests.nodes, async (_, signal) => {
    const session = await sessions.live(['nodes'], signal);
    const failure = session.failure('nodes');
    if (failure) throw new UserError(failure);
    return nodeRows(rows.of(session).sources).filter((row) => row.kind === 'node');
  });
  router.on(requests.members, async (wanted, signal) => {
    const session = await sessions.live([...setResources, 'pods'], signal);
    const { context } = wanted;
    if (context !== undefined) sameCluster(session, { ...wanted, context });
    const set = findSet(session, wanted, sessions.defaultNamespace(session));
    const sources = rows.of(session).sources;
    const { ports, containers } = set;
    return { set: setRef(set, session.store), ports, containers, members: everyMemberRow(set, sources) };
  });
  /** Runs one step of a restart or drill. Keeps watching the namespace until the next step, even if the window shows another context. */
  const step = async <T>(
    ref: PodRef | SetRef,
    signal: AbortSignal,
    work: (session: Session) => T | Promise<T>,
  ): Promise<T> => {
    const session = await sessions.of(ref);
    const pin = sessions.pin(session, ref.namespace);
    try {
      await sessions.listed(session, ref.namespace, signal);
      return await work(session);
    } finally {
      clock.after(STEP_LINGER_MS, () => pin.dispose());
    }
  };
  router.on(requests.firstUnready, ({ set }, signal) =>
    step(set, signal, (session) => {
      const members = everyMemberRow(findSet(session, set, set.namespace), rows.of(session).sources);
      return members.find(({ state }) => state !== 'ready') ?? null;
    }),
  );
  router.on(requests.replacePod, ({ pod }, signal) =>
    step(pod, signal, (session) => replacePod(session, forwards, pod, signal)),
  );
  router.on(requests.blockedRollout, async ({ set }, signal) => {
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
  router.on(requests.startForward, async (wanted) => {
    const id = await startForward({ sessions, forwards, sets: forwardSets }, wanted);
    forwardRows.update();
    return forwardRows.row(id);
  });
  router.on(requests.stopForward, ({ id }) => {
    forwards.stop(id);
    forwardSets.stop(id);
    names.stop(id);
    forwardRows.update();
  });
  router.on(requests.connectionString, (wanted, signal) =>
    connectionString({ sessions, forwards }, wanted, signal),
  );
  router.on(requests.forwards, () => forwardRows.all());
  connection.onNotification(
    notifications.collapsed.method,
    ({ view, key }: { view: ViewName; key: string }) => {
      if (view !== 'forwards') rows.service?.forget(view, key);
    },
  );
  serveDetails(router, { sessions, clock, rows: (session) => rows.of(session) });
  serveLookups(router, { sessions, clock, log });
  const followed = store.add(
    new FollowedSets({
      sessions,
      sources: (session) => rows.of(session).sources,
      clock,
      send: (sets) => void connection.sendNotification(notifications.followed.method, sets),
    }),
  );
  connection.onNotification(notifications.follow.method, (sets: readonly NamedSet[]) =>
    followed.follow(sets),
  );
  const maps = store.add(
    new Maps({
      sessions,
      sources: (session) => rows.of(session).sources,
      history: (session) => rows.of(session).recorder.history,
      clock,
      send: (update) => void connection.sendNotification(notifications.mapChanged.method, update),
    }),
  );
  router.on(requests.openMap, (query) => maps.open(query) ?? null);
  router.on(requests.mapRow, ({ id, name }) => {
    const key = maps.rowKey(id, name);
    return (key !== undefined && rows.service?.path(key)) || [];
  });
  connection.onNotification(notifications.closeMap.method, ({ id }: { id: string }) => maps.close(id));
  serveOperations(router, connection, sessions, env);
  serveChangeCheck(router, sessions);
  const streams = store.add(serveStreams(router, connection, { sessions, clock }));
  router.on(requests.counts, () => ({
    ...total([forwards.counts(), names.counts()]),
    forwardSets: forwardSets.count,
    streams: streams.count,
    sessions: sessions.all.length,
    ...total(
      sessions.all.map((session) => session.client.counts()),
      'api.',
    ),
  }));
  return store;
}

async function namespaceNames(client: Client, signal: AbortSignal): Promise<readonly string[]> {
  const trim = (raw: unknown): string => (raw as RawObject).metadata?.name ?? '';
  const { objects } = await listAll({ client, path: '/api/v1/namespaces', trim, signal });
  return [...objects].sort(compareNames);
}

function total(all: readonly object[], prefix = ''): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const [name, count] of all.flatMap((one) => Object.entries(one) as [string, number][]))
    sums[`${prefix}${name}`] = (sums[`${prefix}${name}`] ?? 0) + count;
  return sums;
}

/** The row services of all sessions. Pushes rows of the window's session to the views. */
class Rows implements Disposable {
  readonly #connection: MessageConnection;
  readonly #sessions: Sessions;
  readonly #log: Log;
  readonly #services = new Map<Session, RowService>();
  readonly #hidden = new Set<TreeName>();
  readonly #subscription: Disposable;

  constructor(connection: MessageConnection, sessions: Sessions, log: Log) {
    this.#log = log;
    this.#connection = connection;
    this.#sessions = sessions;
    this.#subscription = sessions.onDidReplace(() => {
      for (const [session, service] of this.#services) {
        if (sessions.all.includes(session)) continue;
        service.dispose();
        this.#services.delete(session);
      }
      for (const view of ['sets', 'nodes'] as const) this.send(view, [{ key: '', children: true }]);
    });
  }

  get service(): RowService | undefined {
    return this.#sessions.current && this.of(this.#sessions.current);
  }

  of(session: Session): RowService {
    const known = this.#services.get(session);
    if (known) return known;
    const service = new RowService(session, session.client.clock, this.#log);
    service.onDidChange(({ view, changes }) => {
      if (session === this.#sessions.current) this.send(view, changes);
    });
    for (const view of this.#hidden) service.show(view, false);
    this.#services.set(session, service);
    return service;
  }

  show(view: TreeName, visible: boolean): void {
    if (visible) this.#hidden.delete(view);
    else this.#hidden.add(view);
    for (const service of this.#services.values()) service.show(view, visible);
  }

  send(view: ViewName, changes: readonly RowChange[]): void {
    void this.#connection.sendNotification(notifications.rowsChanged.method, { view, changes });
  }

  dispose(): void {
    this.#subscription.dispose();
    for (const service of this.#services.values()) service.dispose();
  }
}

function requestHandlers(connection: MessageConnection, log: Log): RequestRouter {
  return {
    on(type: { readonly method: string }, handler: Handler<never, unknown>) {
      connection.onRequest(type.method, async (...args: unknown[]) => {
        const token = args.at(-1) as CancellationToken;
        const params = args.length > 1 ? args[0] : undefined;
        const abort = new AbortController();
        const subscription = token.onCancellationRequested(() => abort.abort(cancelled()));
        try {
          return await handler(params as never, abort.signal);
        } catch (error) {
          if (!(error instanceof UserError)) {
            log(
              'error',
              `${type.method}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
            );
          }
          const data = toErrorData(error);
          return new ResponseError(-32_000, data.message, data);
        } finally {
          subscription.dispose();
        }
      });
    },
  };
}
