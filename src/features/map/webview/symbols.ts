import type { TileState } from '../map.ts';

/** The name of a custom property of the embedding page, without the leading dashes. */
type Color = 'good' | 'warning' | 'bad' | 'info' | 'muted' | 'text' | 'soft' | 'background';
type Shape =
  'square' | 'triangle' | 'cross' | 'half' | 'box' | 'slash' | 'circle' | 'diamond' | 'dash' | 'dot';

export type Colors = Readonly<Record<Color, string>>;

const NAMES: readonly Color[] = [
  ...(['good', 'warning', 'bad', 'info', 'muted'] as const),
  ...(['text', 'soft', 'background'] as const),
];

/** Each state has a color and a shape, because not everyone can distinguish the colors. */
const SYMBOLS: Readonly<Record<TileState, readonly [Color, Shape]>> = {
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
  if (shape === 'square') {
    // Most nodes have this symbol, so use the fastest way to draw it.
    context.fillStyle = colors[color];
    context.fillRect(x, y, size, size);
    return;
  }
  const line = Math.max(1, Math.round(size / 8));
  const middle = size / 2;
  context.save();
  context.translate(x, y);
  context.fillStyle = context.strokeStyle = colors[color];
  context.lineWidth = line;
  context.beginPath();
  switch (shape) {
    case 'cross':
      context.fillRect(0, 0, size, size);
      context.strokeStyle = colors.background;
      context.lineWidth = Math.max(1.5, size / 7);
      // Draw both lines as one path, because a failed zone can have thousands of crosses.
      context.moveTo(size * 0.25, size * 0.25);
      context.lineTo(size * 0.75, size * 0.75);
      context.moveTo(size * 0.75, size * 0.25);
      context.lineTo(size * 0.25, size * 0.75);
      context.stroke();
      break;
    case 'triangle':
      polygon(context, [middle, 0, size, size, 0, size]);
      break;
    case 'diamond':
      polygon(context, [middle, 0, size, middle, middle, size, 0, middle]);
      break;
    case 'half':
      context.strokeRect(line / 2, line / 2, size - line, size - line);
      context.fillRect(0, middle, size, middle);
      break;
    case 'box':
      context.strokeRect(line / 2, line / 2, size - line, size - line);
      break;
    case 'slash':
      context.strokeRect(line / 2, line / 2, size - line, size - line);
      lines(context, [0, size, size, 0]);
      break;
    case 'circle':
      context.arc(middle, middle, middle - line / 2, 0, 2 * Math.PI);
      context.stroke();
      break;
    case 'dash':
      context.fillRect(size * 0.1, middle - line, size * 0.8, line * 2);
      break;
    case 'dot':
      context.arc(middle, middle, Math.max(1, size / 5), 0, 2 * Math.PI);
      context.fill();
      break;
  }
  context.restore();
}

function polygon(context: CanvasRenderingContext2D, points: readonly number[]): void {
  trace(context, points);
  context.fill();
}

function lines(context: CanvasRenderingContext2D, points: readonly number[]): void {
  context.beginPath();
  trace(context, points);
  context.stroke();
}

function trace(context: CanvasRenderingContext2D, points: readonly number[]): void {
  for (let i = 0; i < points.length; i += 2) context.lineTo(points[i] as number, points[i + 1] as number);
}
