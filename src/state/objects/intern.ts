// Deduplicates repeated values, such as node names, phases and labels. This saves memory in clusters with many pods.

/** Limits the memory held by values that are no longer used. */
const MAX_ENTRIES = 50_000;

export class Interner<T> {
  readonly #values = new Map<string, T>();

  get(key: string, make: () => T): T {
    const known = this.#values.get(key);
    if (known !== undefined) return known;
    if (this.#values.size >= MAX_ENTRIES) this.#values.clear();
    const value = make();
    this.#values.set(key, value);
    return value;
  }
}

const strings = new Interner<string>();

/** Returns a shared copy. Use it for strings that are likely to repeat, not for UIDs, versions or messages. */
export function intern(text: string): string {
  return strings.get(text, () => text);
}

const values = new Interner<unknown>();

/** Returns a shared, frozen copy. Use it for small plain values that are likely to repeat, such as ports and labels. */
export function internValue<T extends object>(value: T): T {
  return values.get(JSON.stringify(value), () => Object.freeze(value)) as T;
}
