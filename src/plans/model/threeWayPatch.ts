import { isMap, isSameJson } from '../../base/json.ts';
import type { PatchSchema } from '../../kube/api/patchSchema.ts';
import { estimateApply } from './estimateApply.ts';

type Fields = Readonly<Record<string, unknown>>;
type Entry = readonly [key: string, value: unknown];

/** The three versions of an object, or of one of its parts. */
interface Versions<T> {
  /** The manifest of the previous apply. */
  readonly last: T;
  readonly wanted: T;
  readonly live: T;
}

/**
 * Returns the patch that `kubectl apply` sends. It sets what `wanted` has, removes what only `last` has, and
 * leaves the rest of `live` alone. With a schema, it is a strategic merge patch (`CreateThreeWayMergePatch`
 * in k8s.io/apimachinery/pkg/util/strategicpatch). Without one, it is a JSON merge patch.
 * It differs from kubectl's only where it {@link replacesList}.
 */
export function threeWayPatch(versions: Versions<Fields>, schema: PatchSchema | undefined): Fields {
  const { last, wanted, live } = versions;
  const removed = keysNotIn(last, wanted).map((key): Entry => [key, null]);
  const changed = Object.keys(wanted).flatMap((key): readonly Entry[] => {
    // For custom resources, null removes a field only when it is new in the manifest.
    if (!schema && wanted[key] === null) return last[key] === null ? [] : [[key, null]];
    return fieldPatch(key, { last: last[key], wanted: wanted[key], live: live[key] }, schema);
  });
  const entries = [...removed, ...changed];
  // These maps are unions, such as the sources of a volume, so the fields of others must go, too.
  const retained = Object.keys(wanted).filter((key) => wanted[key] !== null);
  const differs = entries.length > 0 || keysNotIn(live, wanted).length > 0;
  if (schema?.strategies.includes('retainKeys') && retained.length > 0 && differs)
    entries.push(['$retainKeys', retained]);
  return Object.fromEntries(entries);
}

function keysNotIn(fields: Fields, others: Fields): readonly string[] {
  return Object.keys(fields).filter((key) => !Object.hasOwn(others, key));
}

function fieldPatch(key: string, versions: Versions<unknown>, parent?: PatchSchema): readonly Entry[] {
  const { last, wanted, live } = versions;
  const schema = parent && (parent.field(key) ?? DEFAULT_SCHEMA);
  if (schema?.strategies.includes('merge') && Array.isArray(wanted) && Array.isArray(live)) {
    const lists = { last: Array.isArray(last) ? last : [], wanted, live };
    return schema.mergeKey === undefined ? stringsPatch(key, lists) : itemsPatch(key, lists, schema);
  }
  if (isMap(wanted) && isMap(live) && !schema?.strategies.includes('replace')) {
    const patch = threeWayPatch({ last: fieldsOf(last), wanted, live }, schema);
    return Object.keys(patch).length > 0 ? [[key, patch]] : [];
  }
  return isSameJson(wanted, live) ? [] : [[key, wanted]];
}

/** The schema of a field that the server doesn't describe, such as a label. */
const DEFAULT_SCHEMA: PatchSchema = {
  strategies: [],
  mergeKey: undefined,
  listKeys: [],
  field: () => undefined,
};

function fieldsOf(value: unknown): Fields {
  return isMap(value) ? value : {};
}

/** Patches a merged list of strings, such as `finalizers`. */
function stringsPatch(key: string, { last, wanted, live }: Versions<readonly unknown[]>): readonly Entry[] {
  const added = wanted.filter((item) => !live.includes(item));
  const removed = last.filter((item) => !wanted.includes(item));
  if (removed.length === 0 && isSameJson(wanted, live)) return [];
  return withoutEmptyLists([
    [key, added],
    [`$deleteFromPrimitiveList/${key}`, removed],
    [`$setElementOrder/${key}`, wanted],
  ]);
}

/** Patches a merged list of maps, such as `env`. */
function itemsPatch(key: string, lists: Versions<readonly unknown[]>, schema: PatchSchema): readonly Entry[] {
  const { mergeKey = '' } = schema;
  const idOf = (item: unknown): unknown => fieldsOf(item)[mergeKey];
  // Items can share an ID, such as one port for TCP and UDP. kubectl pairs those from the end.
  const byId = (list: readonly unknown[]) => Map.groupBy(list.toReversed(), idOf);
  const [last, wanted, live] = [byId(lists.last), byId(lists.wanted), byId(lists.live)];

  const removed = [...last.keys()].filter(
    (id) => (last.get(id) ?? []).length > (wanted.get(id) ?? []).length,
  );
  const kept = [...new Set(lists.wanted.map(idOf))].filter((id) => !removed.includes(id));
  const changed = kept.flatMap((id) =>
    (wanted.get(id) ?? []).flatMap((item, at) => {
      const liveItem = live.get(id)?.[at];
      if (!isMap(item) || !isMap(liveItem)) return [item];
      const patch = threeWayPatch(
        { last: fieldsOf(last.get(id)?.[at]), wanted: item, live: liveItem },
        schema,
      );
      return Object.keys(patch).length > 0 ? [{ ...patch, [mergeKey]: id }] : [];
    }),
  );
  const items = [...changed, ...removed.map((id) => ({ $patch: 'delete', [mergeKey]: id }))];
  // The server would change the first item with such an ID, or remove all of them (kubernetes/kubectl#1750).
  const isShared = (id: unknown) => [last, wanted, live].some((list) => (list.get(id)?.length ?? 0) > 1);
  if (items.map(idOf).some(isShared)) return [[key, [...mergedItems(lists, schema), REPLACE]]];
  const order = lists.wanted.map(idOf);
  if (items.length === 0 && isSameJson(order, lists.live.map(idOf))) return [];
  return withoutEmptyLists([
    [key, items],
    [`$setElementOrder/${key}`, order.map((id) => ({ [mergeKey]: id }))],
  ]);
}

const REPLACE = { $patch: 'replace' };

/** Returns whether a patch replaces a merged list, because kubectl's patch would hit the wrong items. */
export function replacesList(patch: unknown): boolean {
  return patch === REPLACE || (typeof patch === 'object' && Object.values(patch ?? {}).some(replacesList));
}

/** Returns the whole list after the apply, with the items and fields that others have added. */
function mergedItems(
  lists: Versions<readonly unknown[]>,
  { mergeKey = '', listKeys }: PatchSchema,
): readonly unknown[] {
  const idOf = (item: unknown): string => {
    const fields = fieldsOf(item);
    return [fields[mergeKey], ...listKeys.map(([name, byDefault]) => fields[name] ?? byDefault)].join('\0');
  };
  const byId = (list: readonly unknown[]) => Map.groupBy(list, idOf);
  const [last, wanted, live] = [byId(lists.last), byId(lists.wanted), byId(lists.live)];
  // Even these IDs can repeat, as with a variable that is listed twice. Such items are paired from the end.
  const items = lists.wanted
    .toReversed()
    .map((item) => estimateApply(last.get(idOf(item))?.pop(), item, live.get(idOf(item))?.pop()))
    .toReversed();
  for (const [at, item] of lists.live.entries())
    if (!last.has(idOf(item)) && !wanted.has(idOf(item))) items.splice(at, 0, item);
  return items;
}

function withoutEmptyLists(entries: readonly (readonly [string, readonly unknown[]])[]): readonly Entry[] {
  return entries.filter(([, list]) => list.length > 0);
}
