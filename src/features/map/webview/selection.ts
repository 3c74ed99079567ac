/** An area that can be hovered, focused and clicked. Its position and size are in pixels. */
export interface Selectable {
  readonly name: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export function neighbor(
  targets: readonly Selectable[],
  from: Selectable,
  [dx, dy]: readonly [number, number],
): Selectable | undefined {
  let best: Selectable | undefined;
  let least = Infinity;
  for (const target of targets) {
    const [x, y] = [target.x - from.x, target.y - from.y];
    // Left and right stay in the same row. Up and down move to another row.
    if (dy === 0 ? y !== 0 || x * dx <= 0 : y * dy <= 0) continue;
    const distance = Math.abs(y) * 10_000 + Math.abs(x);
    if (distance < least) [best, least] = [target, distance];
  }
  return best;
}
