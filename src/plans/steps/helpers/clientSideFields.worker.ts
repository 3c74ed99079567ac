import { isMap } from '../../../base/json.ts';
import type { RawObject } from '../../../kube/api/types.ts';
import { stableContent, difference, merged } from '../../model/mergePatch.ts';

// Server-side apply removes only the fields of its own manager. So we take over those of a client-side
// `kubectl apply`, like `kubectl apply --server-side`. A dry run can't change managers first, so these
// functions work out what the server will remove.

export const CLIENT_SIDE_MANAGER = 'kubectl-client-side-apply';

/** This annotation contains a copy of the whole object, including a Secret's values. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** A set of fields in the format FieldsV1. The key `.` stands for the parent itself. */
interface Fields {
  readonly [key: string]: Fields;
}

type Entry = NonNullable<NonNullable<RawObject['metadata']>['managedFields']>[number];

/** Like kubectl, the apply removes the annotation. Dry runs keep it, because that alone isn't a change. */
const ANNOTATION: Fields = { 'f:metadata': { 'f:annotations': { [`f:${LAST_APPLIED}`]: {} } } };

const entriesOf = (object: RawObject): readonly Entry[] => object.metadata?.managedFields ?? [];
const fieldsOf = (entry: Entry | undefined): Fields => (entry?.fieldsV1 ?? {}) as Fields;
const isClientSide = ({ manager, operation }: Entry): boolean =>
  manager === CLIENT_SIDE_MANAGER && operation === 'Update';

/** Returns whether an object has fields to take over. Fields of other API versions can't be compared. */
export function hasClientSideFields(object: RawObject = {}): boolean {
  const entries = entriesOf(object).filter(({ subresource }) => subresource !== 'status');
  return (
    entries.some(
      (entry) =>
        isClientSide(entry) && fieldsOf(entry)['f:metadata']?.['f:annotations']?.[`f:${LAST_APPLIED}`],
    ) && entries.every(({ apiVersion }) => apiVersion === object.apiVersion)
  );
}

/** Returns the fields, including defaults, that only the client-side apply still manages after an apply. */
function leftovers(applied: RawObject): Fields {
  const entries = entriesOf(applied);
  const others = entries.filter((entry) => !isClientSide(entry)).map(fieldsOf);
  return unshared(fieldsOf(entries.find(isClientSide)), [...others, ANNOTATION]);
}

/** A list item is removed even if another manager has changed a field in it. */
function unshared(own: Fields, others: readonly Fields[]): Fields {
  const isMember = (fields: Fields): boolean => '.' in fields || Object.keys(fields).length === 0;
  return Object.fromEntries(
    Object.entries(own).flatMap(([key, fields]): [string, Fields][] => {
      if (key === '.') return [];
      const shared = others.flatMap((other) => other[key] ?? []);
      if (key.startsWith('f:') ? shared.length === 0 : isMember(fields) && !shared.some(isMember))
        return [[key, {}]];
      const inner = unshared(fields, shared);
      return Object.keys(inner).length > 0 ? [[key, inner]] : [];
    }),
  );
}

/** Returns the `managedFields` that make the next apply remove the leftovers. `applied` is its dry run. */
export function migratedEntries(live: RawObject, applied: RawObject, manager: string): readonly unknown[] {
  const isOurs = (entry: Entry): boolean => entry.manager === manager && entry.operation === 'Apply';
  const entries = entriesOf(live);
  const ours = entries.find(isOurs) ?? { ...entriesOf(applied).find(isOurs), fieldsV1: {} };
  return [
    merged(ours, { fieldsV1: merged(leftovers(applied), ANNOTATION) }),
    ...entries.filter((entry) => !isOurs(entry) && !isClientSide(entry)),
  ];
}

/** Returns the merge patch that has the same result as the apply after {@link migratedEntries}. */
export function equivalentPatch(live: RawObject, applied: RawObject): object {
  return difference(stableContent(live), without(stableContent(applied), leftovers(applied))) as object;
}

function without(value: unknown, fields: Fields): unknown {
  const rest = (child: unknown, inner: Fields | undefined): readonly unknown[] => {
    if (!inner) return [child];
    return Object.keys(inner).length > 0 ? [without(child, inner)] : [];
  };
  if (Array.isArray(value))
    return value.flatMap((item) =>
      rest(item, Object.entries(fields).find(([key]) => selects(key, item))?.[1]),
    );
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, child]) =>
      rest(child, fields[`f:${key}`]).map((kept) => [key, kept]),
    ),
  );
}

/** Returns whether a key such as `k:{"name":"db"}` or `v:"text"` identifies a list item. */
function selects(key: string, item: unknown): boolean {
  const wanted: unknown = JSON.parse(key.slice(2));
  return isMap(wanted) && isMap(item)
    ? Object.entries(wanted).every(([name, value]) => item[name] === value)
    : wanted === item;
}
