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

/** The values that were interned last. Consecutive pods usually belong to the same set, and comparing is faster than building a key. */
const recent = new Interner<{ value?: unknown }>();

/**
 * Returns a shared, frozen copy. Use it for small plain values that are likely to repeat, such as ports and labels.
 * It is fastest if the value equals the previous one with the same `role`.
 */
export function internValue<T extends object>(role: string, value: T): T {
  const last = recent.get(role, () => ({}));
  if (!isEqual(last.value, value)) last.value = values.get(JSON.stringify(value), () => Object.freeze(value));
  return last.value as T;
}

function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return false;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => isEqual(item, b[i]));
  let keys = 0;
  for (const key in a) {
    if (!(key in b) || !isEqual(a[key as keyof object], b[key as keyof object])) return false;
    keys++;
  }
  return !Array.isArray(b) && keys === Object.keys(b).length;
}
