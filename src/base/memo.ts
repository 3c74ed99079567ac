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
