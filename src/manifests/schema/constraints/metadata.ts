import {
  annotationKeyFault,
  asLabelKey,
  asLabelValue,
  labelKeyFault,
  labelValueFault,
} from '../formats/labels.ts';
import type { Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Validation of labels: pkg/api/validation/objectmeta.go and pkg/apis/meta/v1/validation/validation.go in
// k8s.io/apimachinery.

/**
 * Selects the metadata of objects and pods. Metadata in other templates is only checked when objects are
 * created from the templates.
 */
export const isChecked = ({ owner }: Typed): boolean =>
  !owner?.owner || owner.type === 'PodTemplateSpec' || owner.type === 'PersistentVolumeClaimTemplate';

/** The metrics server checks metric selectors. The API server doesn't. */
const isSelector = ({ owner }: Typed): boolean => owner?.type !== 'MetricIdentifier';

/** Maps whose entries are labels. */
const labels: readonly (readonly [type: string, field: string, when?: (part: Typed) => boolean])[] = [
  ['ObjectMeta', 'labels', isChecked],
  ['LabelSelector', 'matchLabels', isSelector],
  ['PodSpec', 'nodeSelector'],
  ['ServiceSpec', 'selector'],
];

export const metadataConstraints: readonly Constraint[] = [
  ...labels.map(([type, field, when]): Constraint => ({
    type,
    fields: [field],
    keys: true,
    format: labelKeyFault,
    empty: true,
    when,
  })),
  { type: 'LabelSelectorRequirement', fields: ['key'], format: labelKeyFault },
  {
    type: 'ObjectMeta',
    fields: ['annotations'],
    keys: true,
    format: annotationKeyFault,
    nearest: asLabelKey,
    empty: true,
    when: isChecked,
  },
  ...labels.map(([type, field, when]): Constraint => ({
    type,
    fields: [field],
    format: labelValueFault,
    nearest: asLabelValue,
    when,
  })),
  { type: 'LabelSelectorRequirement', fields: ['values'], format: labelValueFault, nearest: asLabelValue },
];
