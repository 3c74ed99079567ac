import type { Colors } from './symbols.ts';
import type { Selectable } from './selection.ts';

/** What to draw: everything between `top` and `bottom`, or only the targets with these names. */
export interface Part {
  readonly top: number;
  readonly bottom: number;
  readonly only?: ReadonlySet<string>;
}

/** A drawing that can be larger than its window. */
export interface Scene {
  readonly height: number;
  readonly targets: readonly Selectable[];
  /** Computes the layout for a window of this size. */
  resize(size: { readonly width: number; readonly height: number }): void;
  draw(context: CanvasRenderingContext2D, part: Part, colors: Colors): void;
  /** Returns the lines of a target's tooltip. */
  describe(target: Selectable): readonly string[];
}
