import type { MapChange, MapContent, TileState } from '../map.ts';
import type { Scene } from './scene.ts';
import type { TableRow } from './table.ts';

export interface Choice {
  readonly value: string;
  readonly text: string;
}

/** The parts that differ between maps of nodes and maps of pods. */
export interface MapView {
  readonly scene: Scene;
  /** The label for `choices`, such as *Group by*. */
  readonly question: string;
  readonly choices: readonly Choice[];
  chosen: string;
  readonly columns: readonly string[];
  selected: TileState | undefined;
  show(content: MapContent): void;
  /** Returns false if the change requires a new layout. */
  update(change: MapChange): boolean;
  /** Returns how many nodes or pods are in each state. */
  counts(): ReadonlyMap<TileState, number>;
  rows(): readonly TableRow[];
  row(name: string): TableRow | undefined;
}

export function countStates(states: Iterable<TileState>): ReadonlyMap<TileState, number> {
  const counts = new Map<TileState, number>();
  for (const state of states) counts.set(state, (counts.get(state) ?? 0) + 1);
  return counts;
}
