import * as l10n from '@vscode/l10n';
import { namesText } from '../model/changeText.ts';
import { sentences } from './riskType.ts';

/** What the claims of a new StatefulSet hold. risks/metData/claimContents.ts explains the values. */
export interface NewSetData {
  readonly set: string;
  readonly claims: readonly {
    readonly name: string;
    readonly holds: 'nothing' | 'data' | 'unchecked' | 'anything' | 'prepared';
  }[];
}

/** Says whether the new StatefulSets of a plan start empty, or with existing data. */
export function newSetsText(sets: readonly NewSetData[], maxNames = 3): string {
  const claims = sets.flatMap((set) => set.claims);
  const withContents = (...wanted: readonly NewSetData['claims'][number]['holds'][]): string =>
    namesText(
      claims.filter(({ holds }) => wanted.includes(holds)).map(({ name }) => name),
      maxNames,
      3,
    );
  const [data, anything, unchecked] = [
    withContents('data'),
    withContents('anything', 'prepared'),
    withContents('unchecked'),
  ];
  const starts = sentences(
    data && l10n.t('The existing data in {0} is used.', data),
    anything && l10n.t("Couldn't tell whether the volumes for {0} hold existing data.", anything),
  );
  if (unchecked && starts) return sentences(starts, l10n.t('The other claims are new.'));
  // Most users with rights in one namespace can't list volumes. Show Plan says so.
  if (unchecked)
    return l10n.t('The volumes are new and empty, unless the claims get existing PersistentVolumes.');
  if (!withContents('nothing')) return starts;
  if (starts) return sentences(starts, l10n.t('The other volumes are new and empty.'));
  return claims.length === 1
    ? l10n.t('The volume is new and empty.')
    : l10n.t('The volumes are new and empty.');
}

/** Returns the lines of Show Plan about the volumes of new StatefulSets. */
export function newSetLines(sets: readonly NewSetData[]): readonly string[] {
  const isUnchecked = sets.some(({ claims }) => claims.some(({ holds }) => holds === 'unchecked'));
  const lines = sets.map((one) => `${one.set}: ${newSetsText([one], Infinity)}`);
  return isUnchecked
    ? [...lines, l10n.t("Couldn't list PersistentVolumes, so earlier data may stay behind in Released ones.")]
    : lines;
}
