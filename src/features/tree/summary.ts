import * as l10n from '@vscode/l10n';
import type { NamespaceRow, Row } from '../../views/rows/rows.ts';
import type { Action } from './actions.ts';

/** Up to this number of namespaces and sets fit on the first screen. */
const FIRST_SCREEN_ROWS = 14;

type Count = 'sets' | 'notReady' | 'errors' | 'atRisk';

/** Adds up one of the counts of the namespaces among these rows. */
export function sumOf(rows: readonly Row[], count: Count): number {
  return rows.filter(isNamespace).reduce((sum, row) => sum + (row[count] ?? 0), 0);
}

function isNamespace(row: Row): row is NamespaceRow {
  return row.type === 'namespace';
}

/** Returns whether the top rows say that something can't be shown. */
export function hasDenial(rows: readonly Row[]): boolean {
  return rows.some((row) => row.type === 'problem' && !row.isPolled);
}

/** Full volumes can belong to one set, and to one that is already counted. */
function problemCount({ errors = 0, warnings = 0, atRisk = 0, fullVolumes }: NamespaceRow): number {
  return Math.max(errors + warnings + atRisk, fullVolumes ? 1 : 0);
}

/** Returns a text such as `3 problems` for the top rows of the Sets view, or '' if there are none. */
export function problemsText(rows: readonly Row[]): string {
  const problems = rows.filter(isNamespace).reduce((sum, row) => sum + problemCount(row), 0);
  if (problems === 0) return '';
  return problems === 1 ? l10n.t('1 problem') : l10n.t('{0} problems', problems);
}

/**
 * Returns the first row of a Sets view that needs more than one screen. It is also there while all is well,
 * so that a new problem moves no row.
 */
export function summaryAction(
  rows: readonly Row[],
  { isFiltered, isLive }: { readonly isFiltered: boolean; readonly isLive: boolean },
): Action | undefined {
  const sets = sumOf(rows, 'sets');
  if (sets < 2 || sets + rows.filter(isNamespace).length <= FIRST_SCREEN_ROWS) return undefined;
  if (isFiltered)
    return { label: l10n.t('Show all {0} workloads', sets), icon: 'list-tree', command: 'kubesets.showAll' };
  const command = 'kubesets.showOnlyProblems';
  const problems = problemsText(rows);
  if (isLive && problems !== '') {
    const icon = sumOf(rows, 'errors') > 0 ? 'error' : 'warning';
    return { label: l10n.t('Show {0}', problems), icon, color: `list.${icon}Foreground`, command };
  }
  if (!isLive || hasDenial(rows)) return { label: l10n.t('{0} workloads', sets), icon: 'list-tree', command };
  const notReady = sumOf(rows, 'notReady');
  return notReady > 0
    ? { label: l10n.t('{0} of {1} workloads ready', sets - notReady, sets), icon: 'clock', command }
    : { label: l10n.t('All {0} workloads ready', sets), icon: 'pass', command };
}
