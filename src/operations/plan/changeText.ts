import * as l10n from '@vscode/l10n';
import type { NameRange } from '../../state/objects/names.ts';
import type { ObjectChange } from './protocol.ts';
import type { ManifestObject } from '../../kube/api/types.ts';

const MAX_CHANGES = 4;

/**
 * Describes changes on one line: `replicas 5 → 2: web-4, web-3, web-2 will be deleted, but volume claims are kept`.
 * Omits that promise if `keepsVolumes` is false.
 */
export function changeText(changes: readonly ObjectChange[], keepsVolumes = true): string {
  const fields = changes.filter((change) => change.is === 'field');
  const shown = new Set(fields.slice(0, MAX_CHANGES));
  const hidden = fields.length - shown.size;
  return [
    ...changes
      .filter((change) => change.is !== 'field' || shown.has(change))
      .map((change) => text(change, keepsVolumes)),
    ...(hidden > 0 ? [hidden === 1 ? l10n.t('1 more field') : l10n.t('{0} more fields', hidden)] : []),
  ].join('; ');
}

function text(change: ObjectChange, keepsVolumes: boolean): string {
  switch (change.is) {
    case 'replicas': {
      const { from, to, removed, claims } = change;
      const numbers = from === to ? '' : l10n.t('replicas {0} → {1}', from, to);
      if (removed.length === 0) return numbers;
      const names = removed.map(rangeText).join(', ');
      const pods =
        claims === 'deleted'
          ? l10n.t('{0} will be deleted, including volume claims and data', names)
          : claims === 'kept' && keepsVolumes
            ? l10n.t('{0} will be deleted, but volume claims are kept', names)
            : l10n.t('{0} will be deleted', names);
      return `${numbers && `${numbers}: `}${pods}`;
    }
    case 'rollout':
      if (change.onDelete) return l10n.t('pods are updated only after you delete them');
      return change.pods === 1
        ? l10n.t('rolling update of 1 pod')
        : l10n.t('rolling update of {0} pods', change.pods);
    case 'field': {
      const name = fieldText(change.path);
      if (change.from === undefined || change.to === undefined) return name;
      if (change.from === '') return l10n.t('{0} {1} added', name, change.to);
      return change.to === ''
        ? l10n.t('{0} removed', name)
        : l10n.t('{0} {1} → {2}', name, change.from, change.to);
    }
  }
}

/** Shortens the path of a field, for example `spec.template.spec.containers[main].image` to `main: image`. */
function fieldText(path: string): string {
  return path
    .replace(/^spec\.template\.(spec|metadata)\./, '')
    .replace(/^(spec|metadata)\./, '')
    .replace(/^containers\[([^\]]+)\]\./, '$1: ');
}

/** For example `web-2, web-1` or `web-9 to web-1`. */
export function rangeText({ parent, highest, lowest }: NameRange): string {
  const length = highest - lowest + 1;
  if (length > 3) return l10n.t('{0} to {1}', `${parent}-${highest}`, `${parent}-${lowest}`);
  return Array.from({ length }, (_, i) => `${parent}-${highest - i}`).join(', ');
}

export function objectLabel({ kind, namespace, name }: ManifestObject): string {
  return namespace ? `${kind} ${namespace}/${name}` : `${kind} ${name}`;
}
