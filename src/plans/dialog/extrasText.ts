import * as l10n from '@vscode/l10n';
import { namesText } from '../model/changeText.ts';

/** Writes beyond the kubectl equivalent of an operation. The dialog names them in its title and button. */
export interface Extra {
  readonly type: keyof typeof clauses;
  /** The names of the objects of its steps. */
  readonly names: readonly string[];
}

/** What each extra adds to the question. */
const clauses = {
  retainVolumes: () => l10n.t('retain the volumes'),
  detachClaims: (names: string) => l10n.t('detach the claims of {0}', names),
  recreateSets: (names: string) => l10n.t('re-create StatefulSet {0}', names),
  restorePolicy: () => l10n.t('restore its retention policy'),
  deleteClaims: (names: string) => l10n.t('delete {0}', names),
  replacePods: (names: string) => l10n.t('replace {0}', names),
};

/** The label of the button with each extra. */
const labels: Record<Extra['type'], (action: string, names: string) => string> = {
  retainVolumes: (action) => l10n.t('Retain and {0}', action),
  detachClaims: (action) => l10n.t('Detach Claims and {0}', action),
  recreateSets: (action, names) => l10n.t('{0} and Re-create {1}', action, names),
  restorePolicy: (action) => l10n.t('{0} and Restore Policy', action),
  deleteClaims: (action) => l10n.t('{0} and Delete Claims', action),
  replacePods: (action, names) => l10n.t('{0} and Replace {1}', action, names),
};

const MAX_NAMES = 3;

/** Returns a question such as `Apply 1 object to prod, and replace db-0?` */
export function questionWith(extras: readonly Extra[], question: string): string {
  let text = question;
  for (const { type, names } of extras)
    text = l10n.t('{0}, and {1}?', text.replace(/\?$/, ''), clauses[type](namesText(names, MAX_NAMES)));
  return text;
}

/** Returns a label such as `Apply and Replace db-0`. */
export function actionWith(extras: readonly Extra[], action: string): string {
  let label = action;
  for (const { type, names } of extras) label = labels[type](label, namesText(names, MAX_NAMES));
  return label;
}
