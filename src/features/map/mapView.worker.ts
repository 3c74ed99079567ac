import type { PodHistory } from '../../state/members/podHistory.ts';
import type { SetObject } from '../../state/objects/objects.ts';
import { type SetRef, setKinds, setResources } from '../../state/objects/refs.ts';
import type { RowSources, StoreView } from '../../state/rows/storeView.ts';
import type { StoreChange } from '../../state/store/storeChange.ts';
import type { MapChange, MapContent, MapQuery, Tile, Timeline } from './map.ts';
import { daemonSetTiles, groupLabels, nodeTile, timelines } from './mapItems.ts';
import { DeadlineTimer, Coalescer } from '../../base/timers.ts';
import { DisposableStore, type Disposable } from '../../base/disposable.ts';
import { parseOrdinal } from '../../state/objects/names.ts';
import { formatKey, memberRowKey } from '../../state/rows/keys.ts';
import type { Services } from '../../state/session/services.ts';
import type { Session } from '../../state/session/session.ts';
import type { ResourceName } from '../../state/store/resources.ts';
import { mapChanged, mapClosed, mapRequests } from './protocol.ts';

interface Items {
  readonly tiles: readonly Tile[];
  readonly timelines: readonly Timeline[];
}

type Facts = Pick<MapChange, 'now' | 'revision' | 'isGone' | 'problem'>;

const NONE: Items = { tiles: [], timelines: [] };

/** Returns a set, or its successor with the same name. */
function currentSet(set: SetRef, view: StoreView): SetObject | undefined {
  const known = view.set(set.uid);
  // A set with the same name in another cluster is a different set.
  if (known || set.context !== view.context || set.clusterId !== view.clusterId) return known;
  return view.setNamed(set.kind, set.namespace, set.name);
}

/** Computes the content of one map, and the changes since the last result. */
export class MapView {
  readonly #query: MapQuery;
  readonly #sources: () => RowSources;
  readonly #history: PodHistory;
  readonly #labels: readonly string[];
  readonly #groupBy: string;
  /** The JSON that was last sent for each tile or timeline, by name. */
  readonly #shown = new Map<string, string>();
  /** The nodes to compute again. A set is always computed as a whole. */
  readonly #dirty = new Set<string>();
  /** When each node's tile becomes outdated, even if the cluster doesn't change (ms since 1970). For a set's map, the only key is ''. */
  readonly #until = new Map<string, number>();
  #isDirty = false;
  #sent: Facts | undefined;

  constructor(query: MapQuery, sources: () => RowSources, history: PodHistory) {
    this.#query = query;
    this.#sources = sources;
    this.#history = history;
    this.#labels = groupLabels(sources().view.nodes ?? []);
    this.#groupBy = query.groupBy ?? this.#labels[0] ?? '';
  }

  /** Marks what must be computed again after a change in the store. */
  touch({ nodes }: StoreChange): void {
    // A set's map also shows nodes, and pods that the set doesn't own yet.
    if (this.#query.set) this.#isDirty = true;
    else for (const name of nodes) this.#dirty.add(name);
  }

  content(): MapContent {
    const sources = this.#sources();
    const { set } = this.#query;
    const names = sources.view.nodes?.map(({ meta }) => meta.name) ?? [];
    const items = set ? this.#setItems(sources) : this.#nodeItems(names, sources);
    this.#shown.clear();
    this.#changed(items);
    this.#settle();
    this.#sent = this.#facts(sources);
    return { ...this.#sent, ...items, labels: this.#labels, groupBy: this.#groupBy };
  }

  /** Returns the changes since the last result, or undefined if there are none. */
  change(): MapChange | undefined {
    const sources = this.#sources();
    for (const [name, until] of this.#until) if (until <= sources.now) this.#dirty.add(name);
    if (!this.#isDirty && this.#dirty.size === 0) return undefined;
    const { set } = this.#query;
    const items = set ? this.#setItems(sources) : this.#nodeItems(this.#dirty, sources);
    const there = new Set([...items.tiles, ...items.timelines].map(({ name }) => name));
    const removed = [...(set ? this.#shown.keys() : this.#dirty)].filter(
      (name) => !there.has(name) && this.#shown.delete(name),
    );
    const changed = this.#changed(items);
    this.#settle();
    const facts = this.#facts(sources);
    const isSame = facts.isGone === this.#sent?.isGone && facts.revision === this.#sent.revision;
    this.#sent = facts;
    if (isSame && changed.tiles.length + changed.timelines.length + removed.length === 0) return undefined;
    return { ...facts, ...changed, removed };
  }

  /** When the map becomes outdated, even if the cluster doesn't change (ms since 1970). */
  get until(): number {
    let next = Infinity;
    for (const until of this.#until.values()) next = Math.min(next, until);
    return next;
  }

  get #set(): SetObject | undefined {
    return this.#query.set && currentSet(this.#query.set, this.#sources().view);
  }

  #facts(sources: RowSources): Facts {
    const wanted = this.#query.set;
    const set = this.#set;
    const { now, unlisted } = sources;
    const resource = wanted ? setKinds[wanted.kind].resource : 'nodes';
    const denied = unlisted?.(resource, wanted?.namespace) === 'unknown' && sources.problem?.(resource);
    if (denied) return { now, isGone: false, problem: denied.message };
    const isLoading = unlisted?.(resource) === 'loading';
    const facts = { now, isGone: wanted !== undefined && !set && !isLoading };
    return set?.kind === 'StatefulSet' ? { ...facts, revision: set.status.updateRevision } : facts;
  }

  #setItems(sources: RowSources): Items {
    const set = this.#set;
    this.#until.delete('');
    if (!set) return NONE;
    return this.#timed('', sources, (timed) =>
      set.kind === 'StatefulSet'
        ? { ...NONE, timelines: timelines(set, timed, this.#history) }
        : { ...NONE, tiles: daemonSetTiles(set, this.#groupBy, timed) },
    );
  }

  #nodeItems(names: Iterable<string>, sources: RowSources): Items {
    const tiles: Tile[] = [];
    for (const name of names) {
      const node = sources.view.node(name);
      this.#until.delete(name);
      if (node) tiles.push(this.#timed(name, sources, (timed) => nodeTile(node, this.#groupBy, timed)));
    }
    return { ...NONE, tiles };
  }

  #timed<T>(name: string, sources: RowSources, compute: (sources: RowSources) => T): T {
    let next = Infinity;
    const result = compute({ ...sources, expectChange: (at) => (next = Math.min(next, at)) });
    if (next < Infinity) this.#until.set(name, next);
    else this.#until.delete(name);
    return result;
  }

  #changed({ tiles, timelines: lines }: Items): Items {
    const isChanged = (item: Tile | Timeline): boolean => {
      const text = JSON.stringify(item);
      if (this.#shown.get(item.name) === text) return false;
      this.#shown.set(item.name, text);
      return true;
    };
    return { tiles: tiles.filter(isChanged), timelines: lines.filter(isChanged) };
  }

  #settle(): void {
    this.#dirty.clear();
    this.#isDirty = false;
  }
}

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
class Maps implements Disposable {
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
