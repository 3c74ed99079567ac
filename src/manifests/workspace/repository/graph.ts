import { memo } from '../../../base/memo.ts';
import { addTo } from '../../../base/multiMap.ts';
import { isKustomization } from '../../yaml/kustomization.ts';
import { type Layer, type Pass, patchFilesOf } from './layer.ts';
import { followedBy, type Naming, UNCHANGED, UNKNOWN } from './naming.ts';
import { folderOf, keyOf } from './uris.ts';

/** How a kustomization names a file. */
export interface Listing {
  readonly layer: Layer;
  readonly role: 'resource' | 'patch' | 'input' | 'kustomization';
}

/** The objects of a file have passed a layer, along one of the ways that lead to it. */
export interface Arrival {
  readonly layer: Layer;
  /** All that has happened to their names so far. */
  readonly naming: Naming;
  /** The passes since the previous layer: those of components, and then the layer's own. */
  readonly passes: readonly Pass[];
  readonly previous: Arrival | undefined;
}

interface Inclusion {
  readonly layer: Layer;
  /** The first of that layer's components that comes later. */
  readonly nextComponent: number;
}

const UNKNOWN_PASS: Pass = { patches: [], naming: UNKNOWN, latePatches: [] };
/** Limits the passes of components that include each other several times. */
const MAX_PASSES = 200;

/** Which kustomizations list which files, and include each other. Remote and unknown bases are left out. */
export class Graph {
  readonly layers: readonly Layer[];
  readonly unreadable: readonly Layer[];
  /** By their own URI, and by that of their folder. */
  readonly #byUri = new Map<string, Layer>();
  readonly #listings = new Map<string, Listing[]>();
  readonly #inclusions = new Map<Layer, Inclusion[]>();
  readonly #bases = new Map<Layer, Layer[]>();
  readonly #passes = new Map<Layer, readonly Pass[]>();
  /** The ways through bases that are used twice on each level, or in a cycle, have no useful end. */
  #maxArrivals = 1000;

  constructor(layers: readonly Layer[]) {
    this.layers = layers;
    this.unreadable = layers.filter(({ mayHideBases }) => mayHideBases);
    for (const layer of layers) {
      this.#byUri.set(keyOf(layer.uri), layer);
      if (isKustomization(layer.uri)) this.#byUri.set(keyOf(folderOf(layer.uri)), layer);
    }
    for (const layer of layers) this.#add(layer);
  }

  #add(layer: Layer): void {
    const list = (uris: readonly string[], role: Listing['role']): void => {
      for (const key of new Set(uris.map(keyOf))) addTo(this.#listings, key, { layer, role });
    };
    list([layer.uri], 'kustomization');
    list(layer.resources, 'resource');
    list(patchFilesOf(layer), 'patch');
    list(layer.inputs, 'input');
    const include = (uri: string, nextComponent: number): void => {
      const base = this.layerAt(uri);
      if (!base || base === layer) return;
      addTo(this.#bases, layer, base);
      addTo(this.#inclusions, base, { layer, nextComponent });
      this.#maxArrivals += 4;
    };
    for (const uri of new Set(layer.isReadable ? layer.resources : [...layer.resources, ...layer.inputs]))
      include(uri, 0);
    layer.components.forEach((uri, i) => include(uri, i + 1));
  }

  /** Takes the URI of a kustomization, or of its folder. */
  layerAt(uri: string): Layer | undefined {
    return this.#byUri.get(keyOf(uri).replace(/\/$/, ''));
  }

  listingsOf(uri: string): readonly Listing[] {
    return this.#listings.get(keyOf(uri)) ?? [];
  }

  /** Includes components. */
  basesOf(layer: Layer): readonly Layer[] {
    return this.#bases.get(layer) ?? [];
  }

  includersOf(layer: Layer): readonly Layer[] {
    return this.#inclusions.get(layer)?.map((inclusion) => inclusion.layer) ?? [];
  }

  /** Returns these layers, and those that include them, as far up as `follows` accepts them. */
  above(layers: readonly Layer[], follows: (layer: Layer) => boolean = () => true): readonly Layer[] {
    return reachable(layers, (layer) => this.includersOf(layer).filter(follows));
  }

  /** Returns these layers, and all that they include, except the `known` ones. */
  below(layers: readonly Layer[], known: ReadonlySet<Layer> = new Set()): readonly Layer[] {
    const isNew = (layer: Layer): boolean => !known.has(layer);
    return reachable(layers.filter(isNew), (layer) => this.basesOf(layer).filter(isNew));
  }

  /** Returns the resources of a layer that are no kustomizations, as far as is known. */
  filesOf({ resources }: Layer): readonly string[] {
    return resources.filter((uri) => !this.layerAt(uri));
  }

  /** Follows the objects of a file from the layer that lists it, through all that include it. */
  arrivalsFrom({ layer, role }: Listing): readonly Arrival[] {
    const arrive = ({ layer, nextComponent }: Inclusion, previous?: Arrival): Arrival => {
      const passes = this.#passesFrom(layer, nextComponent);
      const naming = passes.reduce(
        (inner, pass) => followedBy(inner, pass.naming),
        previous?.naming ?? UNCHANGED,
      );
      return { layer, naming, passes, previous };
    };
    // A layer's patches run after its components.
    const arrivals = [arrive({ layer, nextComponent: role === 'patch' ? Infinity : 0 })];
    // The loop also visits the arrivals that it adds.
    for (const arrival of arrivals) {
      for (const inclusion of this.#inclusions.get(arrival.layer) ?? [])
        arrivals.push(arrive(inclusion, arrival));
      if (arrivals.length > this.#maxArrivals)
        return this.above([layer]).map((one) => ({
          layer: one,
          naming: UNKNOWN,
          passes: [UNKNOWN_PASS],
          previous: undefined,
        }));
    }
    return arrivals;
  }

  /** A component changes all objects that its user has gathered so far. */
  #passesFrom(layer: Layer, nextComponent: number): readonly Pass[] {
    const passes = layer.components.slice(nextComponent).flatMap((uri) => {
      const component = this.layerAt(uri);
      if (!component) return UNKNOWN_PASS;
      return memo(this.#passes, component, () => {
        // A component that includes itself finds this value.
        this.#passes.set(component, [UNKNOWN_PASS]);
        return this.#passesFrom(component, 0);
      });
    });
    return [...(passes.length > MAX_PASSES ? [UNKNOWN_PASS] : passes), layer];
  }
}

function reachable(first: readonly Layer[], next: (layer: Layer) => readonly Layer[]): readonly Layer[] {
  const found = new Set(first);
  // The loop also visits the layers that it adds.
  for (const layer of found) for (const other of next(layer)) found.add(other);
  return [...found];
}
