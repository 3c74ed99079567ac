import type { MemberState } from '../../state/members/memberState.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Row } from './rows.ts';

/** Sets and pods are identified by UID, because their names can be reused. */
export type RowKey =
  | { readonly type: 'namespace' | 'retained' | 'incident'; readonly context: string; readonly name: string }
  | { readonly type: 'set'; readonly context: string; readonly uid: string }
  | { readonly type: 'ordinal'; readonly context: string; readonly uid: string; readonly ordinal: number }
  | { readonly type: 'nodeMember'; readonly context: string; readonly uid: string; readonly node: string }
  | { readonly type: 'fold'; readonly context: string; readonly uid: string; readonly of: MemberState }
  | { readonly type: 'group'; readonly context: string; readonly uid: string; readonly group: GroupName }
  | { readonly type: 'node'; readonly context: string; readonly name: string }
  | { readonly type: 'nodePod'; readonly context: string; readonly uid: string }
  | {
      readonly type: 'claim' | 'container' | 'problem';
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
    ? formatKey({ type: 'ordinal', context, uid, ordinal: position })
    : formatKey({ type: 'nodeMember', context, uid, node: position });
}

function partsOf(key: RowKey): readonly string[] {
  switch (key.type) {
    case 'namespace':
    case 'retained':
    case 'incident':
    case 'node':
      return [key.type, key.context, key.name];
    case 'set':
    case 'nodePod':
      return [key.type, key.context, key.uid];
    case 'ordinal':
      return [key.type, key.context, key.uid, String(key.ordinal)];
    case 'nodeMember':
      return [key.type, key.context, key.uid, key.node];
    case 'fold':
      return [key.type, key.context, key.uid, key.of];
    case 'group':
      return [key.type, key.context, key.uid, key.group];
    case 'claim':
    case 'container':
    case 'problem':
      return [key.type, key.parent, key.id];
  }
}

export function parseKey(text: string): RowKey | undefined {
  const [type, a, b, c, ...more] = text.split('/').map(decodePart);
  if (type === undefined || a === undefined || b === undefined || more.length > 0) return undefined;
  return c === undefined ? pairKey(type, a, b) : tripleKey(type, a, b, c);
}

function decodePart(part: string): string | undefined {
  try {
    return decodeURIComponent(part);
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}

function pairKey(type: string, a: string, b: string): RowKey | undefined {
  switch (type) {
    case 'namespace':
    case 'retained':
    case 'incident':
    case 'node':
      return { type, context: a, name: b };
    case 'set':
    case 'nodePod':
      return { type, context: a, uid: b };
    case 'claim':
    case 'container':
    case 'problem':
      return { type, parent: a, id: b };
    default:
      return undefined;
  }
}

function tripleKey(type: string, context: string, uid: string, last: string): RowKey | undefined {
  switch (type) {
    case 'ordinal':
      return /^\d+$/.test(last) ? { type, context, uid, ordinal: Number(last) } : undefined;
    case 'nodeMember':
      return { type, context, uid, node: last };
    case 'fold':
      return { type, context, uid, of: last as MemberState };
    case 'group':
      return last === 'retainedVolumes' || last === 'leftoverPods'
        ? { type, context, uid, group: last }
        : undefined;
    default:
      return undefined;
  }
}
