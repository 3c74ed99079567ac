import * as l10n from '@vscode/l10n';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useReducer, useRef, useState } from 'preact/hooks';
import { timeText } from '../../../base/duration.ts';
import { visible } from '../../../base/visible.ts';
import { WORST_FIRST } from '../../../state/members/memberState.ts';
import type { Tile, TileState } from '../map.ts';
import { tileStateText, tileText } from '../mapText.ts';
import { NodeLink, Pager } from './parts.tsx';
import { drawSymbol, readColors } from './symbols.ts';
import { labelText } from './texts.ts';
import { TileCanvas } from './tileCanvas.tsx';
import type { Tiles } from './tiles.ts';
import { save, saved, send } from './vscode.ts';

const ORDER: readonly TileState[] = ['nodeNotReady', 'podsNotReady', ...WORST_FIRST, 'cordoned'];
const TABLE_SIZE = 50;
/** The height (px) above the tiles of the cluster's map. */
const HEADER_HEIGHT = 90;

/** The map of all nodes. Users with a screen reader get a table, unless they choose the map. */
export function ClusterMap({ tiles }: { tiles: Tiles }) {
  const [chosen, choose] = useState(saved().isTable);
  const isTable = chosen ?? document.body.classList.contains('vscode-using-screen-reader');
  const toggle = (): void => {
    save({ isTable: !isTable });
    choose(!isTable);
  };
  return (
    <>
      <h1 class="hidden">{l10n.t('Map of Nodes')}</h1>
      <NodeMap
        {...{ tiles, isTable }}
        title={l10n.t('Nodes')}
        height={innerHeight - HEADER_HEIGHT}
        onOpen={(name) => send({ type: 'showNode', name })}
      >
        <button onClick={toggle}>{isTable ? l10n.t('Show as Map') : l10n.t('Show as Table')}</button>
      </NodeMap>
    </>
  );
}

interface Props {
  readonly title: string;
  readonly tiles: Tiles;
  /** The height (px) that the tiles try to fit in. */
  readonly height: number;
  readonly isTable?: boolean;
  readonly onOpen: (name: string) => void;
  readonly children?: ComponentChildren;
}

/** Nodes in groups, with a legend that highlights one state. */
export function NodeMap({ title, tiles, height, isTable, onOpen, children }: Props) {
  const [, refresh] = useReducer<number, void>((count) => count + 1, 0);
  const counts = tiles.counts();
  const highlight = (state: TileState): void => {
    tiles.highlight(tiles.highlighted === state ? undefined : state);
    refresh();
  };
  return (
    <section>
      <div class="bar">
        <h2>{title}</h2>
        <div class="legend">
          {ORDER.filter((state) => counts.has(state)).map((state) => (
            <button
              key={state}
              class="tool"
              aria-pressed={state === tiles.highlighted}
              onClick={() => highlight(state)}
            >
              <StateSymbol state={state} /> {tileStateText(state)} {counts.get(state)}
            </button>
          ))}
        </div>
        <label class="soft">
          {l10n.t('Group by')}
          <select
            value={tiles.groupBy}
            onChange={({ currentTarget }) => send({ type: 'choose', groupBy: currentTarget.value })}
          >
            {['', ...tiles.labels].map((value) => (
              <option value={value}>{labelText(value)}</option>
            ))}
          </select>
        </label>
        {children}
      </div>
      {isTable ? <TileTable tiles={tiles} /> : <TileCanvas {...{ title, tiles, height, onOpen }} />}
    </section>
  );
}

const SYMBOL_SIZE = 12;

function StateSymbol({ state }: { state: TileState }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useLayoutEffect(() => {
    const context = canvas.current?.getContext('2d');
    if (!context) return;
    context.canvas.width = context.canvas.height = Math.round(SYMBOL_SIZE * devicePixelRatio);
    context.scale(devicePixelRatio, devicePixelRatio);
    drawSymbol(context, state, { x: 0, y: 0, size: SYMBOL_SIZE }, readColors());
  }, [state, document.documentElement.style.cssText]);
  return <canvas ref={canvas} aria-hidden="true" />;
}

function TileTable({ tiles }: { tiles: Tiles }) {
  const [wanted, move] = useState(0);
  const all = tiles.scene.names
    .flatMap((name) => tiles.all.get(name) ?? [])
    .filter((tile) => tiles.isShown(tile));
  const offset = wanted < all.length ? wanted : 0;
  const group = tiles.groupBy === '' ? [] : [labelText(tiles.groupBy)];
  const cells = (tile: Tile): readonly string[] => {
    const [state, details] = [tileStateText(tile.state), tileText(tile)];
    const since = tile.since === undefined ? '' : timeText(tile.since);
    return [...group.map(() => visible(tile.group ?? '')), state, since, details === state ? '' : details];
  };
  return (
    <>
      {all.length > TABLE_SIZE && (
        <Pager offset={offset} size={TABLE_SIZE} count={all.length} onMove={move} />
      )}
      <table aria-label={l10n.t('Nodes')}>
        <thead>
          <tr>
            {[l10n.t('Node'), ...group, l10n.t('State'), l10n.t('Since'), l10n.t('Details')].map((title) => (
              <th>{title}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {all.slice(offset, offset + TABLE_SIZE).map((tile) => (
            <tr key={tile.name}>
              <td>
                <NodeLink name={tile.name} />
              </td>
              {cells(tile).map((text) => (
                <td>{text}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
