// Deduplicates repeated values, such as node names, phases and labels. This saves memory in clusters with
// many pods.

/** Limits the memory held by values that are no longer used. */
const MAX_ENTRIES = 50_000;

const strings = new Map<string, string>();
const values = new Map<string, object>();

function remember<T>(known: Map<string, T>, key: string, value: T): T {
  if (known.size >= MAX_ENTRIES) known.clear();
  known.set(key, value);
  return value;
}

/** Returns a shared copy. Use it for strings that repeat, not for UIDs, versions or messages. */
export function intern(text: string): string {
  return strings.get(text) ?? remember(strings, text, text);
}

/** Returns a shared, frozen copy. Use it for small plain values that repeat, such as ports and labels. */
export function internValue<T extends object>(value: T): T {
  const key = JSON.stringify(value);
  return (values.get(key) ?? remember(values, key, Object.freeze(value))) as T;
}
