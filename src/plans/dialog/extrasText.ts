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

const sentences = {
  recreateSets: (names: string, isOne: boolean) =>
    isOne
      ? l10n.t(
          "StatefulSet {0} can't change in place, so it is re-created. That alone doesn't restart ready pods.",
          names,
        )
      : l10n.t(
          "StatefulSets {0} can't change in place, so they are re-created. That alone doesn't restart ready pods.",
          names,
        ),
  replacePods(names: string, isOne: boolean, podsReturn: boolean) {
    if (podsReturn) {
      return isOne
        ? l10n.t("Pod {0} will be re-created, because it isn't ready and would block the change.", names)
        : l10n.t("Pods {0} will be re-created, because they aren't ready and would block the change.", names);
    }
    return isOne
      ? l10n.t("Pod {0} will be deleted, because it isn't ready and would block the change.", names)
      : l10n.t("Pods {0} will be deleted, because they aren't ready and would block the change.", names);
  },
  restartPods: (names: string) =>
    l10n.t('The update strategy is OnDelete, so Kube Sets deletes {0} itself.', names),
  deleteClaims: (names: string, isOne: boolean) =>
    isOne
      ? l10n.t('The empty, unbound claim {0} is replaced.', names)
      : l10n.t('The empty, unbound claims {0} are replaced.', names),
  retainVolumes: (names: string, isOne: boolean) =>
    isOne
      ? l10n.t('Kube Sets keeps PersistentVolume {0} by setting its reclaim policy to Retain.', names)
      : l10n.t('Kube Sets keeps PersistentVolumes {0} by setting their reclaim policy to Retain.', names),
  detachClaims: (names: string) => l10n.t('The claims are detached from {0} first.', names),
  addPartition: (names: string) =>
    l10n.t(
      '{0} gets rollingUpdate.partition: 0, or pods would return outdated. Remove rollingUpdate before you change the strategy.',
      names,
    ),
  restorePolicy: () => l10n.t('Its retention policy is restored.'),
};

/**
 * Returns up to two lines: one about the set and its volumes, and one about what is replaced.
 * @param podsReturn true if deleted pods are certain to be re-created
 */
export function extraLines(extras: readonly Extra[], podsReturn = false): readonly string[] {
  const lineOf = (...types: readonly Extra['type'][]): string =>
    types
      .flatMap((wanted) => extras.filter(({ type }) => type === wanted))
      .map(({ type, names }) => sentences[type](namesText(names, MAX_NAMES), names.length === 1, podsReturn))
      .join(' ');
  return [
    lineOf('retainVolumes', 'detachClaims', 'recreateSets', 'restorePolicy', 'addPartition'),
    lineOf('replacePods', 'restartPods', 'deleteClaims'),
  ].filter(Boolean);
}

/** Returns the label of the gravest extra, or `action`. Pods don't count: every rollout replaces them. */
export function gravestAction(extras: readonly Extra[], action: string): string {
  const countOf = (wanted: Extra['type']) => extras.find(({ type }) => type === wanted)?.names.length ?? 0;
  if (countOf('recreateSets') > 0) return l10n.t('{0} and Re-create', action);
  if (countOf('deleteClaims') === 0) return action;
  return countOf('deleteClaims') === 1 ? l10n.t('Replace Claim') : l10n.t('Replace Claims');
}
