import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { neighbor, type Selectable } from './selection.ts';
import { readColors } from './symbols.ts';
import type { Tiles } from './tiles.ts';

interface Props {
  readonly title: string;
  readonly tiles: Tiles;
  /** The height (px) that the tiles try to fit in. */
  readonly height: number;
  readonly onOpen: (name: string) => void;
}

const KEYS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Draws the tiles, and handles mouse and keyboard. */
export function TileCanvas({ title, tiles, height, onOpen }: Props) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const ring = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  const [focused, setFocused] = useState<string>();
  const [described, describe] = useState<string>();
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)));
    observer.observe(canvas.current?.parentElement as HTMLElement);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => void (tiles.changed = undefined), [tiles, width, height]);
  useLayoutEffect(() => {
    const context = canvas.current?.getContext('2d');
    if (context && width > 0) draw(context, tiles, { width, height });
  });
  useLayoutEffect(() => void ring.current?.scrollIntoView({ block: 'nearest' }), [focused]);

  const { scene } = tiles;
  const find = (name: string | undefined): Selectable | undefined =>
    name === undefined ? undefined : scene.targets.find((target) => target.name === name);
  const at = ({ offsetX: x, offsetY: y }: MouseEvent): string | undefined =>
    scene.targets.find((box) => x >= box.x && x < box.x + box.width && y >= box.y && y < box.y + box.height)
      ?.name;
  const [current, tip] = [find(focused), find(described)];
  const press = (event: KeyboardEvent): void => {
    const next = nextTarget(event.key, scene.targets, current);
    if (next) setFocused(next.name);
    if (next ?? event.key === 'Escape') describe(next?.name);
    const opens = current && (event.key === 'Enter' || event.key === ' ');
    if (opens) onOpen(current.name);
    if (next ?? opens) event.preventDefault();
  };
  return (
    <div class="tiles">
      <canvas
        ref={canvas}
        tabIndex={0}
        role="application"
        aria-label={title}
        style={{ cursor: tip ? 'pointer' : '' }}
        onPointerMove={(event) => describe(at(event))}
        onPointerLeave={() => describe(undefined)}
        onBlur={() => describe(undefined)}
        onKeyDown={press}
        onClick={(event) => {
          const name = at(event);
          if (name !== undefined) onOpen(name);
        }}
      />
      {current && <div ref={ring} class="ring" style={ringStyle(current)} />}
      <div aria-live="polite">
        {tip && (
          <div class="tooltip" style={tooltipStyle(tip, width)}>
            {scene.describe(tip).map((line) => (
              <div>{line}</div>
            ))}
          </div>
        )}
      </div>
    </div>
  );
}

function draw(
  context: CanvasRenderingContext2D,
  tiles: Tiles,
  size: { width: number; height: number },
): void {
  const { scene, changed } = tiles;
  if (changed?.size === 0) return;
  if (!changed) {
    const { canvas } = context;
    scene.resize(size);
    // Setting the size also clears the canvas.
    canvas.width = Math.round(size.width * devicePixelRatio);
    canvas.height = Math.round(scene.height * devicePixelRatio);
    Object.assign(canvas.style, { width: `${size.width}px`, height: `${scene.height}px` });
    context.scale(devicePixelRatio, devicePixelRatio);
  }
  const style = getComputedStyle(document.body);
  context.font = `${style.fontSize} ${style.fontFamily}`;
  scene.draw(context, readColors(), changed);
  tiles.changed = new Set();
}

function nextTarget(
  key: string,
  targets: readonly Selectable[],
  from: Selectable | undefined,
): Selectable | undefined {
  if (key === 'Home' || key === 'End') return targets.at(key === 'Home' ? 0 : -1);
  const direction = KEYS[key];
  return direction && (from ? (neighbor(targets, from, direction) ?? from) : targets[0]);
}

function ringStyle({ x, y, width, height }: Selectable) {
  return { left: `${x - 3}px`, top: `${y - 3}px`, width: `${width + 4}px`, height: `${height + 4}px` };
}

/** Places the tooltip above a tile, and toward the middle of the map. */
function tooltipStyle({ x, y, width }: Selectable, available: number) {
  const side = x < available / 2 ? { left: `${x}px` } : { right: `${available - x - width}px` };
  return { ...side, bottom: `calc(100% - ${y - 6}px)` };
}
