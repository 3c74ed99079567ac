import * as l10n from '@vscode/l10n';
import { namesText } from '../model/changeText.ts';

/** Writes beyond the kubectl equivalent of an operation. The dialog names them in its title and button. */
export interface Extra {
  readonly type: keyof typeof texts;
  /** The names of the objects of its steps. */
  readonly names: readonly string[];
}

/** The words that each extra adds to the question, and the label of the button with it. */
const texts = {
  retainVolumes: (_names, action) => [l10n.t('retain the volumes'), l10n.t('Retain and {0}', action)],
  takeOverFields: (names, action) => [
    l10n.t('take over fields of {0}', names),
    l10n.t('Take Over and {0}', action),
  ],
  detachClaims: (names, action) => [
    l10n.t('detach the claims of {0}', names),
    l10n.t('Detach Claims and {0}', action),
  ],
  recreateSets: (names, action) => [
    l10n.t('re-create StatefulSet {0}', names),
    l10n.t('{0} and Re-create {1}', action, names),
  ],
  restorePolicy: (_names, action) => [
    l10n.t('restore its retention policy'),
    l10n.t('{0} and Restore Policy', action),
  ],
  deleteClaims: (names, action) => [l10n.t('delete {0}', names), l10n.t('{0} and Delete Claims', action)],
  replacePods: (names, action) => [
    l10n.t('replace {0}', names),
    l10n.t('{0} and Replace {1}', action, names),
  ],
} satisfies Record<string, (names: string, action: string) => [string, string]>;

const MAX_NAMES = 3;

/** Returns a question such as `Apply 1 object to prod, and replace db-0?` */
export function questionWith(extras: readonly Extra[], question: string): string {
  return extras.reduce((text, { type, names }) => {
    const [words] = texts[type](namesText(names, MAX_NAMES), '');
    return l10n.t('{0}, and {1}?', text.replace(/\?$/, ''), words);
  }, question);
}

/** Returns a label such as `Apply and Replace db-0`. */
export function actionWith(extras: readonly Extra[], action: string): string {
  return extras.reduce(
    (label, { type, names }) => texts[type](namesText(names, MAX_NAMES), label)[1],
    action,
  );
}
