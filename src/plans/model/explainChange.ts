import { isSameJson } from '../../base/json.ts';
import { maskCredentials } from '../../base/mask.ts';
import type { RawObject } from '../../kube/api/types.ts';

/** `from` and `to` are omitted for long values, and for those that can be credentials. An empty string means that the field isn't set. */
export interface FieldChange {
  readonly path: string;
  readonly from?: string;
  readonly to?: string;
}

/** Fields that the server manages, or that mean nothing to users. */
const IGNORED = new Set([
  'status',
  'metadata.managedFields',
  'metadata.resourceVersion',
  'metadata.generation',
]);
/** Annotations that only duplicate information from other fields. */
const REPEATED =
  /^metadata\.annotations\.(kubectl\.kubernetes\.io\/last-applied-configuration|deployment\.kubernetes\.io\/|deprecated\.daemonset\.)/;
/** Variables, headers and annotations can hold a credential under any name. */
const FREE_TEXT = /\]\.value$|\.annotations\./;
const MAX_VALUE_LENGTH = 60;

/** Lists the fields that differ between two versions of an object. Omits values that can be credentials, because plans also go to language models and to the logs of pipelines. */
export function explainChange(before: RawObject, after: RawObject): readonly FieldChange[] {
  const isSecret = before.kind === 'Secret' || after.kind === 'Secret';
  return changedFields(before, after, '').map(({ path, ...values }) => {
    const [from, to] = [scalarText(values.from), scalarText(values.to)];
    if (from === undefined || to === undefined || isSecret || FREE_TEXT.test(path)) return { path };
    return hasCredential(path, from) || hasCredential(path, to) ? { path } : { path, from, to };
  });
}

function hasCredential(path: string, value: string): boolean {
  const setting = `${path}=${value}`;
  return [value, setting].some((text) => maskCredentials(text) !== text);
}

interface Difference {
  readonly path: string;
  readonly from: unknown;
  readonly to: unknown;
}

/** Compares list items by name, because the server merges them by name. */
function changedFields(before: unknown, after: unknown, path: string): readonly Difference[] {
  if (IGNORED.has(path) || REPEATED.test(path)) return [];
  if (isSameJson(before ?? null, after ?? null)) return [];
  // The keys of a map of strings are worth listing even if the map is new.
  const empty = /(?:^data|annotations|labels)$/.test(path) ? {} : undefined;
  const [old, next] = [entriesOf(before ?? empty), entriesOf(after ?? empty)];
  if (!old || !next) return [{ path, from: before, to: after }];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((key) =>
    changedFields(
      old.get(key),
      next.get(key),
      key.startsWith('[') ? `${path}${key}` : path ? `${path}.${key}` : key,
    ),
  );
}

interface ListItem {
  readonly name?: unknown;
  readonly metadata?: { readonly name?: unknown };
}

function entriesOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const items = itemsByName(value);
  return items && new Map([...items].map(([name, item]) => [`[${name}]`, item]));
}

/** Returns the items of a list by their names, or undefined if the value isn't a list of items with unique names. */
export function itemsByName(list: unknown): ReadonlyMap<string, unknown> | undefined {
  if (!Array.isArray(list)) return undefined;
  const items = list as readonly (ListItem | null)[];
  const names = items.map((item) => item?.name ?? item?.metadata?.name);
  if (names.some((name) => typeof name !== 'string') || new Set(names).size < names.length) return undefined;
  return new Map(items.map((item, i) => [String(names[i]), item]));
}

/** Formats a short scalar value. Returns undefined for objects, lists and long strings. */
function scalarText(value: unknown): string | undefined {
  if (value === undefined || value === null) return '';
  if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') return undefined;
  const text = String(value);
  return text.length > MAX_VALUE_LENGTH ? undefined : text;
}
