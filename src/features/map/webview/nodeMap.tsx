import * as l10n from '@vscode/l10n';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useReducer, useRef } from 'preact/hooks';
import { WORST_FIRST } from '../../../state/members/memberState.ts';
import type { TileState } from '../map.ts';
import { tileStateText } from '../mapText.ts';
import { drawSymbol, readColors } from './symbols.ts';
import { labelText } from './texts.ts';
import { TileCanvas } from './tileCanvas.tsx';
import type { Tiles } from './tiles.ts';

const ORDER: readonly TileState[] = ['nodeNotReady', 'podsNotReady', ...WORST_FIRST, 'cordoned'];

interface Props {
  readonly title: string;
  readonly tiles: Tiles;
  /** The height (px) that the tiles try to fit in. */
  readonly height: number;
  /** Renders a replacement for the canvas. It runs again when the highlighted state changes. */
  readonly renderTable?: (() => ComponentChildren) | undefined;
  readonly onOpen: (name: string) => void;
  readonly onGroup: (label: string) => void;
  readonly children?: ComponentChildren;
}

/** Nodes in groups, with a legend that highlights one state. */
export function NodeMap({ title, tiles, height, renderTable, onOpen, onGroup, children }: Props) {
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
          <select value={tiles.groupBy} onChange={({ currentTarget }) => onGroup(currentTarget.value)}>
            {['', ...tiles.labels].map((value) => (
              <option value={value}>{labelText(value)}</option>
            ))}
          </select>
        </label>
        {children}
      </div>
      {renderTable ? renderTable() : <TileCanvas {...{ title, tiles, height, onOpen }} />}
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
