import { memo } from '../../../base/memo.ts';
import type { TileState } from '../map.ts';

/** The names of custom properties of the embedding page, without the leading dashes. */
const NAMES = ['good', 'warning', 'bad', 'info', 'muted', 'text', 'soft', 'background'] as const;

type Color = (typeof NAMES)[number];
export type Colors = Readonly<Record<Color, string>>;

/** Shapes are SVG paths in a square of this size. */
const VIEW_BOX = 16;
const SQUARE = 'M0 0 H16 V16 H0 Z';
const FRAME = 'M1 1 H15 V15 H1 Z';
const SHAPES = {
  square: { fill: SQUARE },
  cross: { fill: SQUARE, stroke: 'M4 4 L12 12 M12 4 L4 12' },
  triangle: { fill: 'M8 0 L16 16 H0 Z' },
  diamond: { fill: 'M8 0 L16 8 L8 16 L0 8 Z' },
  half: { fill: 'M0 8 H16 V16 H0 Z', stroke: FRAME },
  box: { stroke: FRAME },
  slash: { stroke: `${FRAME} M1 15 L15 1` },
  circle: { stroke: 'M1 8 A7 7 0 0 0 15 8 A7 7 0 0 0 1 8' },
  dash: { fill: 'M2 6 H14 V10 H2 Z' },
  dot: { fill: 'M5 8 A3 3 0 0 0 11 8 A3 3 0 0 0 5 8' },
};

/** Each state has a color and a shape, because not everyone can distinguish the colors. */
const SYMBOLS: Readonly<Record<TileState, readonly [Color, keyof typeof SHAPES]>> = {
  ready: ['good', 'square'],
  notReady: ['warning', 'triangle'],
  podsNotReady: ['warning', 'triangle'],
  starting: ['info', 'half'],
  pending: ['warning', 'box'],
  failing: ['bad', 'cross'],
  nodeNotReady: ['bad', 'cross'],
  terminating: ['muted', 'half'],
  missing: ['bad', 'slash'],
  waiting: ['muted', 'circle'],
  misscheduled: ['warning', 'diamond'],
  excluded: ['muted', 'dash'],
  cordoned: ['muted', 'dash'],
  loading: ['muted', 'dot'],
  unknown: ['muted', 'dot'],
};

export function readColors(): Colors {
  const style = getComputedStyle(document.body);
  const read = (name: Color): string => style.getPropertyValue(`--${name}`).trim();
  return Object.fromEntries(NAMES.map((name) => [name, read(name)])) as Record<Color, string>;
}

export function stateColor(state: TileState, colors: Colors): string {
  return colors[SYMBOLS[state][0]];
}

export function drawSymbol(
  context: CanvasRenderingContext2D,
  state: TileState,
  { x, y, size }: { readonly x: number; readonly y: number; readonly size: number },
  colors: Colors,
): void {
  const [color, shape] = SYMBOLS[state];
  const { fill, stroke }: { fill?: string; stroke?: string } = SHAPES[shape];
  context.fillStyle = colors[color];
  // Most nodes have this symbol, so use the fastest way to draw it.
  if (shape === 'square') return context.fillRect(x, y, size, size);
  context.save();
  context.translate(x, y);
  context.scale(size / VIEW_BOX, size / VIEW_BOX);
  context.strokeStyle = colors[shape === 'cross' ? 'background' : color];
  context.lineWidth = 2;
  if (fill) context.fill(parsePath(fill));
  if (stroke) context.stroke(parsePath(stroke));
  context.restore();
}

const paths = new Map<string, Path2D>();

/** Caches the paths, because a failed zone can have thousands of crosses. */
function parsePath(text: string): Path2D {
  return memo(paths, text, () => new Path2D(text));
}
