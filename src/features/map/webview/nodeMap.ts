import * as l10n from '@vscode/l10n';
import { visible } from '../../../base/visible.ts';
import type { MapChange, MapContent, Tile, TileState } from '../map.ts';
import { tileStateText, tileText } from '../mapText.ts';
import { timeText } from '../../../base/duration.ts';
import type { TableRow } from './table.ts';
import { labelText } from './texts.ts';
import { TileScene } from './tileScene.ts';
import { countStates, type Choice, type MapView } from './view.ts';

export class NodeMap implements MapView {
  readonly #tiles = new Map<string, Tile>();
  readonly scene = new TileScene(this.#tiles, ({ state }) => (this.selected ?? state) === state);
  choices: readonly Choice[] = [];
  chosen = '';
  selected: TileState | undefined;

  get question(): string {
    return l10n.t('Group by');
  }

  get columns(): readonly string[] {
    const group = this.chosen === '' ? [] : [labelText(this.chosen)];
    return [l10n.t('Node'), ...group, l10n.t('State'), l10n.t('Since'), l10n.t('Details')];
  }

  show({ tiles, labels, groupBy }: MapContent): void {
    this.#tiles.clear();
    for (const tile of tiles) this.#tiles.set(tile.name, tile);
    this.choices = ['', ...labels].map((value) => ({ value, text: labelText(value) }));
    this.chosen = groupBy;
    this.scene.regroup();
  }

  update({ tiles, removed }: MapChange): boolean {
    let isSame = removed.length === 0;
    for (const name of removed) this.#tiles.delete(name);
    for (const tile of tiles) {
      const before = this.#tiles.get(tile.name);
      isSame &&= before !== undefined && before.group === tile.group;
      this.#tiles.set(tile.name, tile);
    }
    if (!isSame) this.scene.regroup();
    return isSame;
  }

  counts(): ReadonlyMap<TileState, number> {
    return countStates([...this.#tiles.values()].map(({ state }) => state));
  }

  rows(): readonly TableRow[] {
    return this.scene.names.flatMap((name) => this.row(name) ?? []);
  }

  row(name: string): TableRow | undefined {
    const tile = this.#tiles.get(name);
    if (!tile || (this.selected ?? tile.state) !== tile.state) return undefined;
    const [state, details] = [tileStateText(tile.state), tileText(tile)];
    const group = this.chosen === '' ? [] : [visible(tile.group ?? '')];
    const since = tile.since === undefined ? '' : timeText(tile.since);
    return { name, cells: [visible(name), ...group, state, since, details === state ? '' : details] };
  }
}
