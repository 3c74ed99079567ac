import * as l10n from '@vscode/l10n';
import type { TextEdit } from '../../../base/text.ts';
import { type ImmutableChange, immutableChanges } from '../../schema/immutable.ts';
import { placeAt } from '../../schema/places.ts';
import { placeholdersIn } from '../../schema/unknownValues.ts';
import { putIn, removeKey, setScalar } from '../../yaml/edits.ts';
import { toJs } from '../../yaml/nodes.ts';
import { fixIfPossible } from '../fixes.ts';
import { type Fix, problemAt, type Rule } from '../rule.ts';

export const immutableField: Rule = {
  code: 'immutable-field',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check({ object, before, text }) {
    if (!before) return;
    for (const change of immutableChanges(before, object)) {
      // An unknown field is reported as such.
      if (!placeAt(object.kind, change.path)) continue;
      if (placeholdersIn(before).some(({ node, mayBeText }) => node === change.before && !mayBeText))
        continue;
      const name = object.name ?? '';
      const field = String(change.path.findLast((step) => typeof step === 'string'));
      const problem = l10n.t('{0} can\'t be changed once {1} "{2}" exists.', field, object.kind, name);
      yield problemAt(change.after ?? change.within, `${problem} ${advice(object.kind, change, name)}`, {
        path: change.field,
        fixes: () => restore(text, change),
      });
    }
  },
};

function advice(kind: string, { path }: ImmutableChange, name: string): string {
  switch (kind) {
    case 'StatefulSet':
      if (path[1] === 'selector') {
        return l10n.t('Use a new name, or delete the workload and its pods first.');
      }
      if (path[1] === 'volumeClaimTemplates') {
        return l10n.t(
          'Change the existing claims, then run "kubectl delete statefulset {0} --cascade=orphan" and apply again. Pods and volumes are kept.',
          name,
        );
      }
      return l10n.t(
        'Run "kubectl delete statefulset {0} --cascade=orphan" and apply again. Pods and volumes are kept.',
        name,
      );
    case 'PersistentVolumeClaim':
      return l10n.t('Create a new claim and copy the data.');
    case 'ConfigMap':
    case 'Secret':
      return l10n.t('Use a new name and update all references.');
    case 'Service':
      return l10n.t('Delete the Service and apply again. Its address will change.');
    default:
      return l10n.t('Use a new name, or delete the object and apply again.');
  }
}

function restore(text: string, change: ImmutableChange): Fix[] {
  const title =
    change.before?.type === 'scalar'
      ? l10n.t('Restore "{0}"', change.before.text)
      : l10n.t('Restore the previous value');
  return fixIfPossible(title, restoreEdits(text, change));
}

function restoreEdits(text: string, { before, after, within, path }: ImmutableChange): TextEdit[] {
  const key = path.at(-1);
  if (before?.type === 'scalar' && after?.type === 'scalar') return setScalar(after, before.value);
  if (within.type !== 'map' || typeof key !== 'string') return [];
  if (!before) return removeKey(text, within, key);
  if (after) return [];
  return putIn(text, within, [key], toJs(before));
}
