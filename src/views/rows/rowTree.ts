import { isNodeReady } from '../../state/members/podState.ts';
import { setResources } from '../../state/objects/refs.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import {
  childRowsOfPod,
  polledRow,
  problemRow,
  retainedGroup,
  retainedInNamespace,
  retainedRows,
} from './childRows.ts';
import { formatKey, parseKey, type RowKey } from './keys.ts';
import type { SetObject } from '../../state/objects/objects.ts';
import { nodePodRows, nodeRows } from './nodeRows.ts';
import { everyMemberRow, leftoverRows, memberParent, memberRows } from './memberRows.ts';
import { affectedRows, incidentRows } from './incidentRows.ts';
import { rowSeverity } from './rowCause.ts';
import type { NamespaceRow, Row, SetRow } from './rows.ts';
import { namespaceRows, setRow, setRows, unreadySets, ordinalMembersOf, nodeMembersOf } from './setRows.ts';
import type { RowSources } from './rowSources.ts';

export type TreeName = 'sets' | 'nodes';

/** Returns the top-level rows of a tree. Includes all namespaces if `namespaces` is omitted. */
export function rootRows(
  tree: TreeName,
  sources: RowSources,
  namespaces: readonly string[] | undefined,
): readonly Row[] {
  if (tree === 'nodes') return withPolledRow(nodeRows(sources), sources);
  const problems = [...setResources, 'pods'].flatMap((what) => problemRow(sources, '', what));
  const unready = unreadySets(sources.view, namespaces);
  const sets = setsToRead(unready, sources);
  const rows = sets.map((set) => setRow(set, sources));
  for (const row of rows) sources.summarizes?.(row);
  const byNamespace = Map.groupBy(rows, ({ set }) => set.namespace);
  const top = [
    ...problems,
    ...(sources.isBadgeOnly ? [] : incidentRows(sets, sources)),
    ...namespaceRows(sources, namespaces, unready).map((row) =>
      withSeverities(row, byNamespace.get(row.name)),
    ),
  ];
  return withPolledRow(top, sources);
}

/** An empty view stays empty, because a row would hide its welcome text. */
function withPolledRow(rows: readonly Row[], sources: RowSources): readonly Row[] {
  return rows.length === 0 ? rows : [...polledRow(sources), ...rows];
}

/** Omits sets whose pods are still loading. The badge needs a DaemonSet's many pods only if none of them may be ready. */
function setsToRead(unready: readonly SetObject[], sources: RowSources): readonly SetObject[] {
  const listed = unready.filter(({ meta }) => sources.unlisted?.('pods', meta.namespace) !== 'loading');
  if (!sources.isBadgeOnly) return listed;
  const failed = sources.view.nodes?.filter((node) => !isNodeReady(node)).length ?? 0;
  return listed.filter(({ kind, status }) => kind === 'StatefulSet' || status.ready <= failed);
}

function withSeverities(row: NamespaceRow, sets: readonly SetRow[] = []): NamespaceRow {
  const { error, warning } = Object.groupBy(sets, rowSeverity);
  return { ...row, ...(error && { errors: error.length }), ...(warning && { warnings: warning.length }) };
}

/**
 * Returns the rows below `key`, or none if its object no longer exists. Reads only objects below `key`, so it's fast even in large
 * clusters.
 */
export function childRows(key: string, sources: RowSources, namespaces?: readonly string[]): readonly Row[] {
  const parsed = parseKey(key);
  if (!parsed) return [];
  switch (parsed.type) {
    case 'incident':
      return affectedRows(key, setsToRead(unreadySets(sources.view, namespaces), sources), sources);
    case 'namespace':
      return [...setRows(sources, parsed.name), ...retainedGroup(parsed.name, sources)];
    case 'retained':
      return retainedInNamespace(key, parsed.name, sources);
    case 'set':
    case 'fold':
    case 'group':
    case 'ordinal':
    case 'nodeMember':
      return rowsOfSet(key, parsed, sources);
    case 'node':
      return nodePodRows(parsed.name, sources);
    case 'nodePod':
    case 'claim':
    case 'container':
    case 'problem':
      return [];
  }
}

type SetKey = Extract<RowKey, { type: 'set' | 'fold' | 'group' | 'ordinal' | 'nodeMember' }>;

function rowsOfSet(key: string, parsed: SetKey, sources: RowSources): readonly Row[] {
  const set = sources.view.set(parsed.uid);
  if (!set) return [];
  switch (parsed.type) {
    case 'set':
      return memberRows(set, sources);
    case 'fold':
      return everyMemberRow(set, sources, ({ state }) => state === parsed.of);
    case 'group':
      if (set.kind !== 'StatefulSet') return [];
      return parsed.group === 'leftoverPods' ? leftoverRows(set, sources) : retainedRows(key, set, sources);
    case 'ordinal': {
      if (set.kind !== 'StatefulSet') return [];
      const { ordinals, leftovers } = ordinalMembersOf(set, sources);
      const member = [...ordinals, ...leftovers].find(({ ordinal }) => ordinal === parsed.ordinal);
      return member ? childRowsOfPod(key, { set, ordinal: member.ordinal }, member.pod, sources) : [];
    }
    case 'nodeMember': {
      if (set.kind !== 'DaemonSet') return [];
      const member = nodeMembersOf(set, sources).members.find(({ node }) => node === parsed.node);
      return member ? childRowsOfPod(key, undefined, member.pod, sources) : [];
    }
  }
}

/** Returns the key of the parent row ('' is the root), or undefined if the row no longer exists. */
export function parentKey(key: string, sources: RowSources): string | undefined {
  const parsed = parseKey(key);
  if (!parsed) return undefined;
  const { view } = sources;
  switch (parsed.type) {
    case 'incident':
    case 'namespace':
    case 'node':
      return '';
    case 'retained':
      return formatKey({ type: 'namespace', context: parsed.context, name: parsed.name });
    case 'set':
    case 'ordinal':
    case 'nodeMember': {
      const set = view.set(parsed.uid);
      return set && setOrMemberParent(parsed, set, sources);
    }
    case 'fold':
    case 'group':
      return formatKey({ type: 'set', context: parsed.context, uid: parsed.uid });
    case 'nodePod':
      return nodeKeyOf(view, parsed.uid);
    case 'claim':
    case 'container':
    case 'problem':
      return parsed.parent;
  }
}

function nodeKeyOf(view: StoreView, podUid: string): string | undefined {
  const node = view.pod(podUid)?.targetNode;
  return node === undefined ? undefined : formatKey({ type: 'node', context: view.context, name: node });
}

function setOrMemberParent(
  key: Extract<RowKey, { type: 'set' | 'ordinal' | 'nodeMember' }>,
  set: SetObject,
  sources: RowSources,
): string | undefined {
  if (key.type === 'set')
    return formatKey({ type: 'namespace', context: key.context, name: set.meta.namespace });
  return memberParent(set, key.type === 'ordinal' ? key.ordinal : key.node, sources);
}

export function rowOf(
  tree: TreeName,
  key: string,
  sources: RowSources,
  namespaces: readonly string[] | undefined,
): Row | undefined {
  const parent = parentKey(key, sources);
  if (parent === undefined) return undefined;
  const siblings = parent === '' ? rootRows(tree, sources, namespaces) : childRows(parent, sources);
  return siblings.find((row) => row.key === key);
}
