import * as l10n from '@vscode/l10n';
import type { RawObject } from '../../kube/api/types.ts';
import { type Manifest, parse } from '../../manifests/yaml/parse.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { fingerprintsOf } from './fingerprints.ts';
import type { LiveEdit, StoredEdit } from './liveEdits.ui.ts';

/** The annotations and scripts of a live set can contain `{{`. */
export function parseLive(text: string): Manifest {
  return { ...parse(text), templated: false };
}

export function onlyObject({ documents }: Manifest): RawObject {
  const [object, ...others] = documents.flatMap(({ objects }) => objects);
  if (object && others.length === 0) return object.toJs() as RawObject;
  throw invalidError(
    l10n.t('The editor must contain exactly one object.'),
    l10n.t('For other objects, use a file and Apply Manifest.'),
  );
}

export async function storedEdit({ id, set, contextLabel, openedAt, base }: LiveEdit): Promise<StoredEdit> {
  const fingerprints =
    typeof base === 'string' ? await fingerprintsOf(onlyObject(parseLive(base)), id) : base;
  return { id, set, contextLabel, openedAt, base: fingerprints };
}
