import type { PodHistory } from '../../state/members/podHistory.ts';
import type { SetObject } from '../../state/objects/objects.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { setKinds } from '../../state/objects/setKinds.ts';
import type { RowSources, StoreView } from '../../state/rows/storeView.ts';
import type { StoreChange } from '../../state/store/storeChange.ts';
import type { MapChange, MapContent, MapQuery, Tile, Timeline } from './map.ts';
import { daemonSetTiles, groupLabels, nodeTile, timelines } from './mapItems.ts';

interface Items {
  readonly tiles: readonly Tile[];
  readonly timelines: readonly Timeline[];
}

type Facts = Pick<MapChange, 'now' | 'revision' | 'isGone' | 'problem'>;

const NONE: Items = { tiles: [], timelines: [] };

/** Returns a set, or its successor with the same name. */
export function currentSet(set: SetRef, view: StoreView): SetObject | undefined {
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
