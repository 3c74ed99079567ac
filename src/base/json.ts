/**
 * Returns whether two values have the same JSON, in any order of keys. Comparing the text isn't enough: the
 * API server writes the fields of an object in the order of its Go type, but those of a ControllerRevision's
 * data alphabetically. A key whose value is undefined counts as missing, but null doesn't. The order of a
 * list matters.
 */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a instanceof Date) return isSameJson(a.toJSON(), b);
  if (b instanceof Date) return isSameJson(a, b.toJSON());
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => isSameJson(item, b[i]));
  if (!isMap(a) || !isMap(b)) return false;
  const keys = Object.keys({ ...a, ...b });
  return keys.every((key) => isSameJson(a[key], b[key]));
}

/** Returns whether a value is a JSON object, as opposed to a list or a scalar. */
export function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
