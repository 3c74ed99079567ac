import * as l10n from '@vscode/l10n';
import type { NamespaceRow, Row } from '../../views/rows/rows.ts';
import type { Action } from './actions.ts';

/** Up to this number of namespaces and sets fit on the first screen. */
const FIRST_SCREEN_ROWS = 14;

type Count = 'sets' | 'notReady' | 'errors' | 'warnings' | 'atRisk' | 'fullVolumes';

/** Adds up one of the counts of the namespaces among these rows. */
export function sumOf(rows: readonly Row[], count: Count): number {
  return rows.filter(isNamespace).reduce((sum, row) => sum + (row[count] ?? 0), 0);
}

function isNamespace(row: Row): row is NamespaceRow {
  return row.type === 'namespace';
}

/** Returns a text such as `3 problems` for the top rows of the Sets view, or '' if there are none. */
export function problemsText(rows: readonly Row[]): string {
  const counts = ['errors', 'warnings', 'atRisk', 'fullVolumes'] as const;
  const problems = counts.reduce((sum, count) => sum + sumOf(rows, count), 0);
  if (problems === 0) return '';
  return problems === 1 ? l10n.t('1 problem') : l10n.t('{0} problems', problems);
}

/**
 * Returns the first row of a Sets view that needs more than one screen. It is also there while all is well,
 * so that a new problem moves no row.
 */
export function summaryAction(rows: readonly Row[], isFiltered: boolean): Action | undefined {
  const sets = sumOf(rows, 'sets');
  if (sets < 2 || sets + rows.filter(isNamespace).length <= FIRST_SCREEN_ROWS) return undefined;
  if (isFiltered)
    return { label: l10n.t('Show all {0} workloads', sets), icon: 'list-tree', command: 'kubesets.showAll' };
  const command = 'kubesets.showOnlyProblems';
  const problems = problemsText(rows);
  if (problems !== '') {
    const icon = sumOf(rows, 'errors') > 0 ? 'error' : 'warning';
    return { label: l10n.t('Show {0}', problems), icon, color: `list.${icon}Foreground`, command };
  }
  const notReady = sumOf(rows, 'notReady');
  return notReady > 0
    ? { label: l10n.t('{0} of {1} workloads ready', sets - notReady, sets), icon: 'clock', command }
    : { label: l10n.t('All {0} workloads ready', sets), icon: 'pass', command };
}
