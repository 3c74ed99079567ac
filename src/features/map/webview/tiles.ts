import type { MapChange, MapContent, Tile, TileState } from '../map.ts';
import { TileScene } from './tileScene.ts';

/** The tiles of a map, and what must be drawn again. */
export class Tiles {
  readonly all = new Map<string, Tile>();
  readonly scene = new TileScene(this.all, (tile) => this.isShown(tile));
  readonly labels: readonly string[];
  readonly groupBy: string;
  readonly contextLabel: string | undefined;
  readonly denial: string | undefined;
  /** The names of the tiles to draw again, or undefined if the layout has changed. */
  changed: Set<string> | undefined;
  /** The state that the user has chosen in the legend. */
  highlighted: TileState | undefined;

  constructor({ tiles, labels, groupBy, contextLabel, denial }: MapContent) {
    this.labels = labels;
    this.groupBy = groupBy;
    this.contextLabel = contextLabel;
    this.denial = denial;
    this.update({ tiles, removed: [] });
  }

  update({ tiles, removed }: MapChange): void {
    let isSame = removed.length === 0;
    for (const name of removed) this.all.delete(name);
    for (const tile of tiles) {
      const before = this.all.get(tile.name);
      isSame &&= before !== undefined && before.group === tile.group;
      this.all.set(tile.name, tile);
      this.changed?.add(tile.name);
    }
    if (this.highlighted && !this.counts().has(this.highlighted)) this.highlight(undefined);
    if (isSame) return;
    this.scene.regroup();
    this.changed = undefined;
  }

  highlight(state: TileState | undefined): void {
    this.highlighted = state;
    this.changed = undefined;
  }

  isShown({ state }: Tile): boolean {
    return (this.highlighted ?? state) === state;
  }

  counts(): ReadonlyMap<TileState, number> {
    const counts = new Map<TileState, number>();
    for (const { state } of this.all.values()) counts.set(state, (counts.get(state) ?? 0) + 1);
    return counts;
  }
}
