import { finalizerFault, labelKeyFault } from '../formats/labels.ts';
import { prefixedNameFault } from '../formats/names.ts';
import { meantTimeZone, timeZoneFault } from '../formats/timeZone.ts';
import type { Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Validation of metadata: pkg/api/validation/objectmeta.go in k8s.io/apimachinery. The API server doesn't run these checks on templates.

const ofObject = ({ owner }: Typed): boolean => owner !== undefined && !owner.owner;

export const objectConstraints: readonly Constraint[] = [
  {
    type: 'OwnerReference',
    requires: { apiVersion: true, kind: true, name: true, uid: true },
    when: ({ owner }) => owner !== undefined && ofObject(owner),
  },
  {
    type: 'OwnerReference',
    field: 'kind',
    is: ['Event'],
    forbids: { apiVersion: ['v1'] },
    when: ({ owner }) => owner !== undefined && ofObject(owner),
  },
  { type: 'ObjectMeta', list: 'ownerReferences', uniqueBy: ['controller'], when: ofObject },
  {
    type: 'ObjectMeta',
    fields: ['finalizers'],
    format: finalizerFault,
    empty: true,
    when: (part) => ofObject(part) && part.owner?.type !== 'PodDisruptionBudget',
  },
  {
    type: 'ObjectMeta',
    fields: ['finalizers'],
    format: labelKeyFault,
    empty: true,
    when: ({ owner }) => owner?.type === 'PodDisruptionBudget',
  },
  {
    type: 'ObjectMeta',
    field: 'finalizers',
    is: ['orphan'],
    forbids: { finalizers: ['foregroundDeletion'] },
    when: ofObject,
  },
  { type: 'NamespaceSpec', fields: ['finalizers'], format: finalizerFault, empty: true },
  // pkg/apis/batch/validation/validation.go in k8s.io/kubernetes.
  { type: 'JobSpec', fields: ['managedBy'], format: prefixedNameFault, empty: true },
  { type: 'PodFailurePolicyOnPodConditionsPattern', fields: ['type'], format: labelKeyFault, empty: true },
  { type: 'CronJobSpec', fields: ['timeZone'], format: timeZoneFault, nearest: meantTimeZone, empty: true },
];
