import type { MemberState } from '../../state/members/memberState.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Row } from './rows.ts';

/** Sets and pods are identified by UID, because their names can be reused. */
export type RowKey =
  | { readonly kind: 'namespace' | 'retained' | 'incident'; readonly context: string; readonly name: string }
  | { readonly kind: 'set'; readonly context: string; readonly uid: string }
  | { readonly kind: 'ordinal'; readonly context: string; readonly uid: string; readonly ordinal: number }
  | { readonly kind: 'nodeMember'; readonly context: string; readonly uid: string; readonly node: string }
  | { readonly kind: 'fold'; readonly context: string; readonly uid: string; readonly of: MemberState }
  | { readonly kind: 'group'; readonly context: string; readonly uid: string; readonly group: GroupName }
  | { readonly kind: 'node'; readonly context: string; readonly name: string }
  | { readonly kind: 'nodePod'; readonly context: string; readonly uid: string }
  | {
      readonly kind: 'claim' | 'container' | 'warning' | 'problem';
      readonly parent: string;
      readonly id: string;
    };

export type GroupName = 'retainedVolumes' | 'leftoverPods';

/** Returns a string that is unique within a view and doesn't change during the lifetime of the object. */
export function formatKey(key: RowKey): string {
  return partsOf(key).map(encodeURIComponent).join('/');
}

/** Returns the ID of a row's tree item. A set has the same key below its namespace and below its incidents. */
export function rowId(row: Row): string {
  return 'incident' in row ? `${row.incident}/${row.key}` : row.key;
}

export function memberRowKey(
  { context, uid }: Pick<SetRef, 'context' | 'uid'>,
  position: number | string,
): string {
  return typeof position === 'number'
    ? formatKey({ kind: 'ordinal', context, uid, ordinal: position })
    : formatKey({ kind: 'nodeMember', context, uid, node: position });
}

function partsOf(key: RowKey): readonly string[] {
  switch (key.kind) {
    case 'namespace':
    case 'retained':
    case 'incident':
    case 'node':
      return [key.kind, key.context, key.name];
    case 'set':
    case 'nodePod':
      return [key.kind, key.context, key.uid];
    case 'ordinal':
      return [key.kind, key.context, key.uid, String(key.ordinal)];
    case 'nodeMember':
      return [key.kind, key.context, key.uid, key.node];
    case 'fold':
      return [key.kind, key.context, key.uid, key.of];
    case 'group':
      return [key.kind, key.context, key.uid, key.group];
    case 'claim':
    case 'container':
    case 'warning':
    case 'problem':
      return [key.kind, key.parent, key.id];
  }
}

export function parseKey(text: string): RowKey | undefined {
  const [kind, a, b, c, ...more] = text.split('/').map(decodePart);
  if (kind === undefined || a === undefined || b === undefined || more.length > 0) return undefined;
  return c === undefined ? pairKey(kind, a, b) : tripleKey(kind, a, b, c);
}

function decodePart(part: string): string | undefined {
  try {
    return decodeURIComponent(part);
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}

function pairKey(kind: string, a: string, b: string): RowKey | undefined {
  switch (kind) {
    case 'namespace':
    case 'retained':
    case 'incident':
    case 'node':
      return { kind, context: a, name: b };
    case 'set':
    case 'nodePod':
      return { kind, context: a, uid: b };
    case 'claim':
    case 'container':
    case 'warning':
    case 'problem':
      return { kind, parent: a, id: b };
    default:
      return undefined;
  }
}

function tripleKey(kind: string, context: string, uid: string, last: string): RowKey | undefined {
  switch (kind) {
    case 'ordinal':
      return /^\d+$/.test(last) ? { kind, context, uid, ordinal: Number(last) } : undefined;
    case 'nodeMember':
      return { kind, context, uid, node: last };
    case 'fold':
      return { kind, context, uid, of: last as MemberState };
    case 'group':
      return last === 'retainedVolumes' || last === 'leftoverPods'
        ? { kind, context, uid, group: last }
        : undefined;
    default:
      return undefined;
  }
}
