import type { DaemonSet } from '../../state/objects/objects.ts';
import type { StoreChange } from '../../state/store/storeChange.ts';
import { podDenials } from '../../views/rows/childRows.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import type { MapChange, MapContent, Tile } from './map.ts';
import { COMMON_LABELS, daemonSetTiles, groupLabels, nodeTile } from './mapItems.ts';

/** Computes the tiles of one map and their changes. With a DaemonSet, they show its pods. */
export class MapView {
  readonly #labels: readonly string[];
  readonly #groupBy: string;
  /** The JSON that was last sent for each tile, by name. */
  readonly #shown = new Map<string, string>();
  /** The nodes to compute again. A DaemonSet is always computed as a whole. */
  readonly #dirty = new Set<string>();
  /** When each node's tile becomes outdated, even if the cluster doesn't change (ms since 1970). */
  readonly #until = new Map<string, number>();

  constructor(groupBy: string | undefined, { view }: RowSources) {
    this.#labels = groupLabels(view.nodes ?? []);
    // The user may have chosen the label in another cluster.
    const chosen = ['', ...this.#labels].find((key) => key === groupBy);
    this.#groupBy = chosen ?? this.#labels.find((key) => COMMON_LABELS.includes(key)) ?? '';
  }

  /** Marks what must be computed again after a change in the store. */
  touch({ nodes }: StoreChange): void {
    for (const name of nodes) this.#dirty.add(name);
  }

  content(sources: RowSources, set?: DaemonSet): MapContent {
    this.#shown.clear();
    for (const { meta } of sources.view.nodes ?? []) this.#dirty.add(meta.name);
    const tiles = this.change(sources, set)?.tiles ?? [];
    const denial = set ? undefined : podDenials(sources).join(' ');
    return { tiles, labels: this.#labels, groupBy: this.#groupBy, ...(denial && { denial }) };
  }

  /** Returns the changes since the last result, or undefined if there are none. */
  change(sources: RowSources, set?: DaemonSet): MapChange | undefined {
    for (const [name, until] of this.#until) if (until <= sources.now) this.#dirty.add(name);
    const all = set ? daemonSetTiles(set, this.#groupBy, sources) : this.#dirtyTiles(sources);
    const there = new Set(all.map(({ name }) => name));
    const removed = [...(set ? this.#shown.keys() : this.#dirty)].filter(
      (name) => !there.has(name) && this.#shown.delete(name),
    );
    this.#dirty.clear();
    const tiles = all.filter((tile) => {
      const text = JSON.stringify(tile);
      return this.#shown.get(tile.name) !== text && this.#shown.set(tile.name, text);
    });
    return tiles.length + removed.length > 0 ? { tiles, removed } : undefined;
  }

  #dirtyTiles(sources: RowSources): readonly Tile[] {
    return [...this.#dirty].flatMap((name) => {
      const node = sources.view.node(name);
      this.#until.delete(name);
      const expectChange = (at: number): void =>
        void this.#until.set(name, Math.min(at, this.#until.get(name) ?? Infinity));
      return node ? nodeTile(node, this.#groupBy, { ...sources, expectChange }) : [];
    });
  }
}
