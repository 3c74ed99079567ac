/** Returns the value of `key` in a Map or WeakMap. If there is none, computes and stores it. */
export function memo<K, V>(
  known: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  find: () => NoInfer<V>,
): V {
  let value = known.get(key);
  if (value === undefined) known.set(key, (value = find()));
  return value;
}

/** How many results {@link recently} keeps. */
const MAX_RECENT = 32;

/** Remembers the results of a pure function for its latest texts, such as a file that many pods share. */
export function recently<V extends object | string>(compute: (text: string) => V): (text: string) => V {
  const known = new Map<string, V>();
  return (text) => {
    if (known.size >= MAX_RECENT && !known.has(text)) known.clear();
    return memo(known, text, () => compute(text));
  };
}
