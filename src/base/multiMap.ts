const EMPTY: ReadonlySet<never> = new Set<never>();

/** Maps each key to several values, in insertion order. */
export class MultiMap<T> {
  readonly #map = new Map<string, Set<T>>();

  add(key: string | undefined, value: T): void {
    if (key === undefined) return;
    const known = this.#map.get(key);
    if (known) known.add(value);
    else this.#map.set(key, new Set([value]));
  }

  delete(key: string | undefined, value: T): void {
    if (key === undefined) return;
    const known = this.#map.get(key);
    if (known?.delete(value) && known.size === 0) this.#map.delete(key);
  }

  get(key: string): ReadonlySet<T> {
    return this.#map.get(key) ?? EMPTY;
  }

  entries(): Iterable<readonly [string, ReadonlySet<T>]> {
    return this.#map;
  }
}

export function addTo<K, T>(map: Map<K, T[]>, key: K, item: T): void {
  const list = map.get(key);
  if (list) list.push(item);
  else map.set(key, [item]);
}
