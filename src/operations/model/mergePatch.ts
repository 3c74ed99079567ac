/** Applies a merge patch (RFC 7386). A map with `$patch: replace` replaces the old map. */
export function merged(target: unknown, patch: unknown): unknown {
  if (typeof patch !== 'object' || patch === null || Array.isArray(patch)) return patch;
  const { $patch, ...fields } = patch as Record<string, unknown>;
  if ($patch === 'replace') return fields;
  const result = { ...(target as Record<string, unknown> | undefined) };
  for (const [key, value] of Object.entries(fields)) {
    if (value === null) delete result[key];
    else result[key] = merged(result[key], value);
  }
  return result;
}
