import * as l10n from '@vscode/l10n';
import { shortListText } from '../../../base/listText.ts';
import { isValidated } from '../../../manifests/schema/kinds.ts';
import { unknownValues } from '../../../manifests/schema/unknownValues.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';

/** Says which parts of a manifest the linter leaves out. */
export function omissionsIn({ documents }: Manifest): readonly string[] {
  const objects = documents.flatMap((document) => document.objects);
  const others = objects.filter((object) => !isValidated(object));
  // Kustomize validates its own files.
  const kinds = others
    .filter(({ apiVersion }) => !apiVersion.startsWith('kustomize.config.'))
    .map(({ kind }) => kind);
  const omissions: string[] = [];
  if (kinds.length > 0) omissions.push(l10n.t('Not validated: {0}', shortListText([...new Set(kinds)])));
  if (objects.filter(isValidated).some((object) => unknownValues(object).length > 0))
    omissions.push(l10n.t('Placeholders and encrypted values are skipped'));
  return omissions;
}
