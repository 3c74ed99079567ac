import { DeadlineTimer } from '../../base/deadlineTimer.ts';
import { DisposableStore, type Disposable } from '../../base/disposable.ts';
import { Coalescer } from '../../base/timers.ts';
import { parseOrdinal } from '../../state/objects/names.ts';
import { setResources } from '../../state/objects/setKinds.ts';
import { formatKey, memberRowKey } from '../../state/rows/keys.ts';
import type { Services } from '../../state/session/services.ts';
import type { Session } from '../../state/session/session.ts';
import type { ResourceName } from '../../state/store/resources.ts';
import type { MapContent, MapQuery } from './map.ts';
import { currentSet, MapView } from './mapView.worker.ts';
import { mapChanged, mapClosed, mapRequests } from './protocol.ts';

/** The interval (ms) between updates. */
const INTERVAL = 100;

type Deps = Pick<Services, 'router' | 'sessions' | 'rows' | 'clock'>;

export function serveMaps(services: Services): void {
  const { router, rows, disposables } = services;
  const maps = disposables.add(new Maps(services));
  router.on(mapRequests.openMap, (query) => maps.open(query) ?? null);
  router.on(mapRequests.mapRow, ({ id, name }) => {
    const key = maps.rowKey(id, name);
    return (key !== undefined && rows.service?.path(key)) || [];
  });
  router.onNotification(mapClosed, ({ id }) => maps.close(id));
}

/** Tracks the visible maps for the window's session, and sends throttled updates. */
export class Maps implements Disposable {
  readonly #deps: Deps;
  readonly #store = new DisposableStore();
  readonly #queries = new Map<string, MapQuery>();
  readonly #views = new Map<string, MapView>();
  readonly #update: Coalescer;
  readonly #deadline: DeadlineTimer;
  #watched: { readonly session: Session; readonly subscription: Disposable } | undefined;
  #listed = '';

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#update = this.#store.add(new Coalescer(deps.clock, INTERVAL, () => this.#flush()));
    this.#deadline = this.#store.add(new DeadlineTimer(deps.clock, () => this.#update.request()));
    const request = (): void => {
      if (this.#queries.size > 0) this.#update.request();
    };
    this.#store.add(deps.sessions.onDidChange(request));
    this.#store.add(deps.sessions.onDidReplace(request));
    this.#store.add({ dispose: () => this.#watched?.subscription.dispose() });
  }

  /** Returns the content of a map and starts sending its changes. Returns undefined if no cluster is selected. */
  open(query: MapQuery): MapContent | undefined {
    this.#queries.set(query.id, query);
    this.#watch();
    this.#update.request();
    return this.#content(query);
  }

  close(id: string): void {
    this.#queries.delete(id);
    this.#views.delete(id);
  }

  rowKey(id: string, name: string): string | undefined {
    const query = this.#queries.get(id);
    const store = this.#watched?.session.store;
    if (!query || !store) return undefined;
    const { context } = store;
    if (!query.set) return formatKey({ kind: 'node', context, name });
    const set = currentSet(query.set, store);
    if (!set) return undefined;
    const { kind, meta } = set;
    const position = kind === 'DaemonSet' ? name : parseOrdinal(meta.name, name);
    return position === undefined ? undefined : memberRowKey({ context, uid: meta.uid }, position);
  }

  #content(query: MapQuery): MapContent | undefined {
    const session = this.#watched?.session;
    if (!session) return undefined;
    const rows = this.#deps.rows.of(session);
    const view = new MapView(query, () => rows.sources, rows.recorder.history);
    this.#views.set(query.id, view);
    const content = view.content();
    this.#deadline.request(view.until);
    return content;
  }

  #flush(): void {
    this.#watch();
    for (const [id, query] of this.#queries) {
      const view = this.#views.get(id);
      const content = view ? undefined : this.#content(query);
      const change = view?.change();
      if (content) this.#deps.router.notify(mapChanged, { id, content });
      if (change) this.#deps.router.notify(mapChanged, { id, change });
      if (view) this.#deadline.request(view.until);
    }
  }

  /** Watches the window's session. Drops the computed maps when they are completely outdated. */
  #watch(): void {
    const session = this.#deps.sessions.current;
    const listed = JSON.stringify([
      session?.namespaces,
      RESOURCES.map((resource) =>
        (session?.namespaces ?? [undefined]).map((namespace) => session?.unlisted(resource, namespace)),
      ),
    ]);
    const isSame = this.#watched?.session === session;
    if (isSame && this.#listed === listed) return;
    this.#listed = listed;
    this.#views.clear();
    if (isSame) return;
    this.#watched?.subscription.dispose();
    const subscription = session?.store.onDidChange((touched) => {
      if (this.#views.size === 0) return;
      for (const view of this.#views.values()) view.touch(touched);
      this.#update.request();
    });
    this.#watched = session && subscription && { session, subscription };
  }

  dispose(): void {
    this.#store.dispose();
  }
}

/** The resources that must be listed before a map is complete. */
const RESOURCES: readonly ResourceName[] = ['nodes', 'pods', ...setResources];
