import * as l10n from '@vscode/l10n';
import { changeParts, type FieldChange } from '../../plans/model/changeText.ts';
import { RESTARTED_AT } from '../../state/objects/templateChange.ts';

/** Describes up to `most` changes of a revision, each by itself. */
export function revisionParts(changes: readonly FieldChange[], most?: number): readonly string[] {
  const isRestart = changes.some(({ path, to }) => path.endsWith(RESTARTED_AT) && to !== '');
  // Each upgrade of a chart changes its labels and checksums.
  const isMetadata = ({ path }: FieldChange): number => Number(path.startsWith('spec.template.metadata.'));
  const others = changes
    .filter(({ path }) => !path.endsWith(RESTARTED_AT))
    .sort((a, b) => isMetadata(a) - isMetadata(b));
  return [...(isRestart ? [l10n.t('Restarted')] : []), ...changeParts(others, most)];
}
