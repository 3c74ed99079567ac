import { compareNames } from '../../domain/names.ts';
import { isNodeReady } from '../../state/members/podState.ts';
import type { SetObject } from '../../state/objects/objects.ts';
import { setResources } from '../../state/objects/refs.ts';
import type { ResourceName } from '../../state/store/resources.ts';
import {
  childRowsOfPod,
  copiedRows,
  deniedRows,
  polledRow,
  retainedGroup,
  retainedRows,
} from './childRows.ts';
import { affectedRows, incidentRows } from './incidentRows.ts';
import { parseKey, type RowKey } from './keys.ts';
import { everyMemberRow, findMember, leftoverRows, memberRows } from './memberRows.ts';
import { nodePodRows, nodeRows } from './nodeRows.ts';
import { rowSeverity } from './rowCause.ts';
import type { NamespaceRow, Row, SetRow } from './rows.ts';
import type { RowSources } from './rowSources.ts';
import {
  filterUnused,
  getOrdinalMembers,
  namespaceRows,
  retainedClaims,
  setRow,
  setRows,
  unreadySets,
} from './setRows.ts';

export type TreeName = 'sets' | 'nodes';

/** Returns the top-level rows of a tree. Includes all namespaces if `namespaces` is omitted. */
export function rootRows(
  tree: TreeName,
  sources: RowSources,
  namespaces: readonly string[] | undefined,
): readonly Row[] {
  if (tree === 'nodes') return withPolledRow(withDeniedPods(nodeRows(sources), sources), sources);
  const unready = unreadySets(sources.view, namespaces);
  const sets = setsToRead(unready, sources);
  const rows = sets.map((set) => setRow(set, sources));
  for (const row of rows) sources.summarizes?.(row);
  const byNamespace = Map.groupBy(
    [...rows, ...readyRows(unready, sources, namespaces)],
    ({ set }) => set.namespace,
  );
  const top = [
    ...deniedRows(sources, (namespace) => neededResources(sources, namespace)),
    ...(sources.isBadgeOnly ? [] : incidentRows(sets, sources)),
    ...namespaceRows(sources, namespaces, unready).map((row) => withSummary(row, byNamespace.get(row.name))),
  ];
  return withPolledRow(top, sources);
}

/** Without claims, a set that is about to lose its data looks healthy. */
function neededResources(sources: RowSources, namespace: string | undefined): readonly ResourceName[] {
  const { view } = sources;
  const hasClaims = ({ meta }: SetObject): boolean =>
    view.podsOf(meta.uid).some(({ claims }) => claims.length > 0);
  const lacksClaims =
    sources.problem?.('persistentvolumeclaims', namespace) !== undefined &&
    view.sets(namespace === undefined ? undefined : [namespace]).some(hasClaims);
  return [...setResources, 'pods', ...(lacksClaims ? (['persistentvolumeclaims'] as const) : [])];
}

/** Says why the nodes lack the pods of a namespace. */
function withDeniedPods(rows: readonly Row[], sources: RowSources): readonly Row[] {
  return rows.length === 0 ? rows : [...deniedRows(sources, () => ['pods']), ...rows];
}

/** An empty view stays empty, because a row would hide its welcome text. */
function withPolledRow(rows: readonly Row[], sources: RowSources): readonly Row[] {
  return rows.length === 0 ? rows : [...polledRow(sources), ...rows];
}

/** Omits sets whose pods are loading. The badge needs a DaemonSet's many pods only if all may be down. */
function setsToRead(unready: readonly SetObject[], sources: RowSources): readonly SetObject[] {
  const listed = unready.filter(({ meta }) => sources.unlisted?.('pods', meta.namespace) !== 'loading');
  if (!sources.isBadgeOnly) return listed;
  const failed = sources.view.nodes?.filter((node) => !isNodeReady(node)).length ?? 0;
  return listed.filter(({ kind, status }) => kind === 'StatefulSet' || status.ready <= failed);
}

/** A ready set can have a problem, too. Namespaces count claims that are being deleted separately. */
function readyRows(
  unready: readonly SetObject[],
  sources: RowSources,
  namespaces: readonly string[] | undefined,
): readonly SetRow[] {
  if (sources.isBadgeOnly) return [];
  const unreadyOnes = new Set(unready);
  const readyOnes = sources.view.sets(namespaces).filter((set) => !unreadyOnes.has(set));
  return setsToRead(readyOnes, sources)
    .map((set) => setRow(set, sources))
    .filter((row) => row.terminatingClaim === undefined);
}

function withSummary(row: NamespaceRow, sets: readonly SetRow[] = []): NamespaceRow {
  const { error, warning } = Object.groupBy(sets, rowSeverity);
  const restarted = sets.filter(({ recent }) => recent?.type === 'restart').length;
  return {
    ...row,
    ...(error && { errors: error.length }),
    ...(warning && { warnings: warning.length }),
    ...(restarted > 0 && { restarted }),
  };
}

/**
 * Returns the rows below `key`, or none if its object no longer exists. Reads only objects below `key`, so
 * it's fast even in large clusters.
 */
export function childRows(key: string, sources: RowSources, namespaces?: readonly string[]): readonly Row[] {
  const parsed = parseKey(key);
  if (!parsed) return [];
  switch (parsed.type) {
    case 'incident':
      return affectedRows(key, setsToRead(unreadySets(sources.view, namespaces), sources), sources);
    case 'namespace':
      return [...setRows(sources, parsed.name), ...retainedGroup(parsed.name, sources)];
    case 'retained': {
      const claims = retainedClaims(sources, [parsed.name]);
      const sorted = claims.toSorted((a, b) => compareNames(a.meta.name, b.meta.name));
      return retainedRows(key, sorted, sources);
    }
    case 'set':
    case 'fold':
    case 'group':
    case 'ordinal':
    case 'nodeMember':
      return rowsOfSet(key, parsed, sources);
    case 'node':
      return nodePodRows(parsed.name, sources);
    default:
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
      if (parsed.group === 'copiedVolumes') return copiedRows(key, set, sources);
      if (parsed.group === 'leftoverPods') return leftoverRows(set, sources);
      return retainedRows(key, filterUnused(getOrdinalMembers(set, sources).retained, sources), sources);
    case 'ordinal':
    case 'nodeMember': {
      const member = findMember(parsed, sources);
      if (!member) return [];
      const ordinal =
        set.kind === 'StatefulSet' && 'ordinal' in member ? { set, ordinal: member.ordinal } : undefined;
      return childRowsOfPod(key, ordinal, member.pod, sources);
    }
  }
}
