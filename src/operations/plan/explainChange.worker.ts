import type { RawObject } from '../../kube/api/types.ts';
import { isSetKind } from '../../state/objects/refs.ts';
import { trimDaemonSet, trimStatefulSet } from '../../state/objects/trim.ts';
import type { ObjectChange } from './protocol.ts';

/** Fields that the server manages, or that mean nothing to users. */
const IGNORED = new Set([
  'status',
  'metadata.managedFields',
  'metadata.resourceVersion',
  'metadata.generation',
]);
/** Annotations that only duplicate information from other fields. */
const REPEATED =
  /^metadata\.annotations\.(kubectl\.kubernetes\.io\/last-applied-configuration|deployment\.kubernetes\.io\/)/;
const MAX_VALUE_LENGTH = 60;

/** Describes how an object changes. Consequences for pods come first. */
export function explainChange(before: RawObject, after: RawObject): readonly ObjectChange[] {
  const fields = changedFields(before, after, '');
  const isSecret = before.kind === 'Secret' || after.kind === 'Secret';
  const rest = fields.map(({ path, ...values }): ObjectChange => {
    const [from, to] = [scalarText(values.from), scalarText(values.to)];
    return from === undefined || to === undefined || isSecret
      ? { is: 'field', path }
      : { is: 'field', path, from, to };
  });
  if (!isSetKind(after.kind ?? '')) return rest;
  const others = rest.filter((change) => change.is === 'field' && change.path !== 'spec.replicas');
  const replaces = fields.some(({ path }) => path.startsWith('spec.template.'));
  return [...replicasChange(before, after), ...others, ...(replaces ? [rollout(after)] : [])];
}

function replicasChange(before: RawObject, after: RawObject): readonly ObjectChange[] {
  if (after.kind !== 'StatefulSet') return [];
  const [old, next] = [trimStatefulSet(before), trimStatefulSet(after)];
  const { replicas: from } = old;
  const { replicas: to, meta, start } = next;
  const last = old.start + from - 1;
  const removed = [
    { parent: meta.name, highest: last, lowest: Math.max(old.start, start + to) },
    { parent: meta.name, highest: Math.min(last, start - 1), lowest: old.start },
  ].filter(({ highest, lowest }) => highest >= lowest);
  if (from === to && removed.length === 0) return [];
  const claims =
    next.claimTemplates.length === 0 ? 'none' : next.whenScaled === 'Delete' ? 'deleted' : 'kept';
  return [{ is: 'replicas', from, to, removed, claims }];
}

/** Describes the consequences of a changed pod template. */
function rollout(after: RawObject): ObjectChange {
  if (after.kind === 'DaemonSet') {
    const { updateStrategy, status } = trimDaemonSet(after);
    return { is: 'rollout', pods: status.desired, onDelete: updateStrategy === 'OnDelete' };
  }
  const { updateStrategy, replicas, partition } = trimStatefulSet(after);
  return { is: 'rollout', pods: Math.max(0, replicas - partition), onDelete: updateStrategy === 'OnDelete' };
}

interface FieldChange {
  readonly path: string;
  readonly from: unknown;
  readonly to: unknown;
}

/** Compares list items by name, because the server merges them by name. */
function changedFields(before: unknown, after: unknown, path: string): readonly FieldChange[] {
  if (IGNORED.has(path) || REPEATED.test(path) || JSON.stringify(before) === JSON.stringify(after)) return [];
  const [old, next] = [entriesOf(before), entriesOf(after)];
  if (!old || !next) return [{ path, from: before, to: after }];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((key) =>
    changedFields(
      old.get(key),
      next.get(key),
      key.startsWith('[') ? `${path}${key}` : path ? `${path}.${key}` : key,
    ),
  );
}

function entriesOf(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const items = value as readonly { readonly name?: unknown }[];
  const names = items.map((item) => (typeof item === 'object' && item !== null ? item.name : undefined));
  if (names.some((name) => typeof name !== 'string') || new Set(names).size < names.length) return undefined;
  return new Map(items.map((item, i) => [`[${String(names[i])}]`, item]));
}

/** Formats a short scalar value. Returns undefined for objects, lists and long strings. */
function scalarText(value: unknown): string | undefined {
  if (value === undefined || value === null) return '';
  if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') return undefined;
  const text = String(value);
  return text.length > MAX_VALUE_LENGTH ? undefined : text;
}
