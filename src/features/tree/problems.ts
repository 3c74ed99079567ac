import { isProblem } from '../../state/causes/podReasons.ts';
import { type MemberState, SETTLED, WORST_FIRST } from '../../state/members/memberState.ts';
import { isSettling } from '../../state/members/podState.ts';
import { expectedPodCount, isNodeAtFault, rowSeverity } from '../../views/rows/rowCause.ts';
import { isSetRow, type Row, type UnreadyMember } from '../../views/rows/rows.ts';

/** Returns the rows that *Show Only Problems* keeps, with the worst first. */
export function onlyProblems<T extends { readonly row: Row }>(nodes: readonly T[]): readonly T[] {
  return nodes
    .filter(({ row }) => problemRank(row) !== undefined)
    .sort((a, b) => (problemRank(a.row) ?? 0) - (problemRank(b.row) ?? 0));
}

/** Returns whether a row is listed before its siblings. Namespaces, sets and ordinals keep their order. */
export function comesFirst(row: Row): boolean {
  switch (row.type) {
    case 'incident':
      return true;
    case 'node':
      return isNodeAtFault(row);
    case 'nodeMember':
      return isProblem(row) || hasClaimWarning(row);
    default:
      return false;
  }
}

function hasClaimWarning(row: Row): boolean {
  return 'terminatingClaim' in row || 'fullVolume' in row;
}

/** Returns a lower number for a worse problem, and undefined for rows without a problem. */
export function problemRank(row: Row): number | undefined {
  if (row.type === 'incident' || row.type === 'problem') return -3 * WORST_FIRST.length;
  if ('terminatingClaim' in row || 'atRisk' in row) return -2 * WORST_FIRST.length;
  const rank = readinessRank(row);
  if (rank === undefined) {
    const hasWarning = ['problem', 'fullVolume', 'fullVolumes', 'warnings'].some((fact) => fact in row);
    return hasWarning ? WORST_FIRST.length : undefined;
  }
  const isSummary = isSetRow(row) || row.type === 'namespace';
  if (isSummary && rowSeverity(row) === 'error') return rank - WORST_FIRST.length;
  return rank;
}

function readinessRank(row: Row): number | undefined {
  switch (row.type) {
    case 'namespace':
      // The more workloads aren't ready, the worse the problem.
      return row.notReady > 0 ? 1 / row.notReady : undefined;
    case 'statefulset':
    case 'daemonset':
      return needsAttention(row.unready) || row.ready < expectedPodCount(row)
        ? stateRank(row.unready?.state)
        : undefined;
    case 'ordinal':
    case 'nodeMember':
    case 'nodePod':
      return SETTLED.has(row.state) && !isProblem(row) && !isSettling(row) ? undefined : stateRank(row.state);
    case 'fold':
      return SETTLED.has(row.of) ? undefined : stateRank(row.of);
    case 'group':
      return undefined;
    default:
      return 0;
  }
}

/** Like its namespace, a set is ready while it only waits for minReadySeconds. */
function needsAttention(unready: UnreadyMember | undefined): boolean {
  return unready !== undefined && (unready.state !== 'ready' || unready.isProblem);
}

function stateRank(state: MemberState | undefined): number {
  return state === undefined ? WORST_FIRST.length : WORST_FIRST.indexOf(state);
}
