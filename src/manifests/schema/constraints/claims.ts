import * as l10n from '@vscode/l10n';
import { labelFault, subdomainFault } from '../formats/names.ts';
import { notPositiveFault } from '../formats/quantity.ts';
import { given, textIn } from '../given.ts';
import type { Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Validation of claims, their data sources and volumes: pkg/apis/core/validation/validation.go in k8s.io/kubernetes.

/** Selects the data sources that the API server keeps. It silently drops all others. */
const isKept = ({ node, field, owner }: Typed): boolean => {
  if (owner?.type !== 'PersistentVolumeClaimSpec') return false;
  if (owner.owner?.type !== 'PersistentVolumeClaim' || owner.owner.owner) return true;
  // References to other namespaces require a feature gate.
  const hasReference =
    given(owner.node, 'dataSourceRef') !== undefined &&
    textIn(owner.node, 'dataSourceRef', 'namespace') === '';
  if (hasReference || field === 'dataSourceRef') return hasReference;
  const kind = `${textIn(node, 'apiGroup') ?? ''}/${textIn(node, 'kind') ?? ''}`;
  return kind === '/PersistentVolumeClaim' || kind === 'snapshot.storage.k8s.io/VolumeSnapshot';
};

export const claimConstraints: readonly Constraint[] = [
  { type: 'TypedLocalObjectReference', requires: { kind: true, name: true }, when: isKept },
  ...['TypedLocalObjectReference', 'TypedObjectReference'].flatMap((type): readonly Constraint[] => [
    {
      type,
      field: 'kind',
      is: ['VolumeSnapshot'],
      requires: { apiGroup: ['snapshot.storage.k8s.io'] },
      reports: 'field',
      when: (part) => isKept(part) && textIn(part.node, 'apiGroup') === '',
    },
    {
      type,
      fields: ['kind'],
      format: (kind) =>
        kind === 'PersistentVolumeClaim' || kind === 'VolumeSnapshot'
          ? undefined
          : l10n.t('it requires {0}', 'apiGroup'),
      when: (part) => isKept(part) && textIn(part.node, 'apiGroup') === '',
    },
    { type, fields: ['apiGroup'], format: subdomainFault, when: isKept },
    { type, fields: ['namespace'], format: labelFault, when: isKept },
  ]),
  {
    type: 'PersistentVolumeClaimSpec',
    field: 'dataSource',
    forbids: { dataSourceRef: true },
    when: ({ node, owner }) => {
      const isClaim = owner?.type === 'PersistentVolumeClaim' && !owner.owner;
      const inNamespace = textIn(node, 'dataSourceRef', 'namespace') !== '';
      const fields = ['apiGroup', 'kind', 'name'];
      return inNamespace
        ? !isClaim
        : fields.some((key) => textIn(node, 'dataSource', key) !== textIn(node, 'dataSourceRef', key));
    },
  },
  {
    type: 'LocalVolumeSource',
    fields: ['path'],
    format: (path) => (path.split('/').includes('..') ? l10n.t("it can't contain '..'") : undefined),
  },
  {
    type: 'GlusterfsPersistentVolumeSource',
    fields: ['endpointsNamespace'],
    format: labelFault,
    empty: true,
  },
  {
    type: 'PersistentVolumeClaimSpec',
    requires: { 'resources.requests.storage': true },
    // Another rule reports a misplaced `storage`.
    fix: ({ node }) => (given(node, 'resources', 'storage') ? undefined : '1Gi'),
    path: '.resources[storage]',
  },
  {
    type: 'VolumeResourceRequirements',
    fields: ['requests.storage'],
    format: notPositiveFault,
    when: ({ owner }) => owner?.type === 'PersistentVolumeClaimSpec',
    path: '[storage]',
  },
];
