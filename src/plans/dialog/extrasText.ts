import * as l10n from '@vscode/l10n';
import { namesText } from '../model/changeText.ts';
import type { ExtraType } from '../model/extra.ts';

/** Writes beyond the kubectl equivalent of an operation. The dialog never leaves them out. */
export interface Extra {
  readonly type: ExtraType;
  /** The names of the objects of its steps. */
  readonly names: readonly string[];
}

const MAX_NAMES = 3;

/** In the order of the dialog. `podsReturn` means that deleted pods are certain to be re-created. */
const texts: Record<ExtraType, (names: string, isOne: boolean, podsReturn: boolean) => string> = {
  retainVolumes: (names) => l10n.t('sets the reclaim policy of {0} to Retain', names),
  detachClaims: (names) => l10n.t('detaches the claims from {0} first', names),
  recreateSets: (names, isOne) =>
    isOne
      ? l10n.t('re-creates StatefulSet {0}, which keeps its pods', names)
      : l10n.t('re-creates StatefulSets {0}, which keep their pods', names),
  restorePolicy: () => l10n.t('restores its retention policy'),
  addPartition: (names) =>
    l10n.t(
      'gives {0} rollingUpdate.partition: 0, or pods would return outdated (remove rollingUpdate before you change the strategy)',
      names,
    ),
  replacePods: (names, _isOne, podsReturn) =>
    podsReturn
      ? l10n.t('re-creates the unready {0}, or the change would be blocked', names)
      : l10n.t('deletes the unready {0}, or the change would be blocked', names),
  restartPods: (names, isOne) =>
    isOne ? l10n.t('deletes {0} (OnDelete)', names) : l10n.t('deletes {0} in turn (OnDelete)', names),
  deleteClaims: (names, isOne) =>
    isOne
      ? l10n.t('replaces the empty, unbound claim {0}', names)
      : l10n.t('replaces the empty, unbound claims {0}', names),
};

/** Returns one line with all extras, or an empty one. */
export function extrasText(extras: readonly Extra[], podsReturn: boolean): string {
  const clauses = Object.entries(texts).flatMap(([wanted, textOf]) =>
    extras
      .filter(({ type }) => type === wanted)
      .map(({ names }) => textOf(namesText(names, MAX_NAMES), names.length === 1, podsReturn)),
  );
  return clauses.length > 0 ? l10n.t('Also {0}.', clauses.join('; ')) : '';
}

/** Returns the label of the gravest extra, or `action`. Pods don't count: every rollout replaces them. */
export function gravestAction(extras: readonly Extra[], action: string): string {
  const countOf = (wanted: Extra['type']) => extras.find(({ type }) => type === wanted)?.names.length ?? 0;
  if (countOf('recreateSets') > 0) return l10n.t('{0} and Re-create', action);
  if (countOf('deleteClaims') === 0) return action;
  return countOf('deleteClaims') === 1 ? l10n.t('Replace Claim') : l10n.t('Replace Claims');
}
