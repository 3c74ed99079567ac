import { isMap, isSameJson } from '../../base/json.ts';
import type { RawObject } from '../../kube/api/types.ts';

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

/** Returns the merge patch that turns one value into the other. */
export function difference(from: unknown, to: unknown): unknown {
  if (!isMap(from) || !isMap(to)) return to ?? null;
  const changed = Object.keys({ ...from, ...to }).filter((key) => !isSameJson(from[key], to[key]));
  return Object.fromEntries(changed.map((key) => [key, difference(from[key], to[key])]));
}

/** Returns an object without the fields that the server changes with each write. */
export function stableContent({ status: _status, ...object }: RawObject): unknown {
  return merged(object, { metadata: { managedFields: null, resourceVersion: null, generation: null } });
}

/** A patch that removes the metadata which the server sets on every object. */
export const SERVER_METADATA = {
  uid: null,
  resourceVersion: null,
  generation: null,
  creationTimestamp: null,
  managedFields: null,
};
