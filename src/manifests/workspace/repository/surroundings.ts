import type { Graph } from './graph.ts';
import type { Layer } from './layer.ts';
import { keyOf } from './uris.ts';

/** The files that are applied with those of some layers, in rings. Explores only as far as it is asked. */
export class Surroundings {
  readonly #graph: Graph;
  readonly #rings: ReadonlySet<string>[] = [];
  /** The layers that have been a part of `#level`, and those whose files are in a ring. */
  readonly #climbed: Set<Layer>;
  readonly #listed = new Set<Layer>();
  #level: readonly Layer[];

  constructor(graph: Graph, layers: readonly Layer[]) {
    this.#graph = graph;
    this.#level = layers;
    this.#climbed = new Set(layers);
  }

  /** Yields the keys of the files that each level of kustomizations adds, the innermost first. */
  *rings(): Generator<ReadonlySet<string>> {
    for (let i = 0; ; i++) {
      while (i === this.#rings.length && this.#level.length > 0) this.#climb();
      const ring = this.#rings[i];
      if (!ring) return;
      yield ring;
    }
  }

  #climb(): void {
    const graph = this.#graph;
    const layers = graph.below(this.#level, this.#listed);
    for (const layer of layers) this.#listed.add(layer);
    const files = layers.flatMap((layer) => graph.filesOf(layer)).map(keyOf);
    if (files.length > 0) this.#rings.push(new Set(files));
    const above = new Set(this.#level.flatMap((layer) => graph.includersOf(layer)));
    this.#level = [...above].filter((layer) => !this.#climbed.has(layer));
    for (const layer of this.#level) this.#climbed.add(layer);
  }
}
