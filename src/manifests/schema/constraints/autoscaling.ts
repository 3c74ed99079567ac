import * as l10n from '@vscode/l10n';
import { mapsAt } from '../../yaml/nodes.ts';
import { labelKeyFault } from '../formats/labels.ts';
import { labelFault, pathSegmentFault } from '../formats/names.ts';
import { negativeFault, notPositiveFault } from '../formats/quantity.ts';
import { given, integerIn, lengthIn, textIn } from '../given.ts';
import type { Typed } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Validation of autoscalers: pkg/apis/autoscaling/validation/validation.go in k8s.io/kubernetes.

const metrics = Object.entries({
  Resource: 'resource',
  ContainerResource: 'containerResource',
  Pods: 'pods',
  Object: 'object',
  External: 'external',
});

const of =
  (...fields: readonly string[]) =>
  ({ owner }: Typed): boolean =>
    fields.includes(owner?.field ?? '');

const usualVersion = ({ node }: Typed): string | undefined =>
  /^(?:StatefulSet|Deployment|ReplicaSet)$/.test(textIn(node, 'kind') ?? '') ? 'apps/v1' : undefined;

/** Every scale target needs an API group, except a ReplicationController. */
const needsGroup = ({ node, field }: Typed): boolean =>
  field === 'scaleTargetRef' && textIn(node, 'kind') !== 'ReplicationController';

export const autoscalingConstraints: readonly Constraint[] = [
  {
    type: 'HorizontalPodAutoscalerSpec',
    fields: ['maxReplicas'],
    format: (text, { node }) => {
      const least = integerIn(node, 'minReplicas', 1) ?? 1;
      return Number(text) < 1 || Number(text) >= least
        ? undefined
        : l10n.t('it must be at least {0} ({1})', 'minReplicas', least);
    },
    nearest: (_, { node }) => integerIn(node, 'minReplicas', 1),
  },
  {
    type: 'HorizontalPodAutoscalerSpec',
    fields: ['minReplicas'],
    format: (text, { node }) =>
      Number(text) === 0 &&
      !mapsAt(node, 'metrics').some(({ map }) => /^(?:Object|External)$/.test(textIn(map, 'type') ?? ''))
        ? l10n.t('scaling to 0 requires a metric of type Object or External')
        : undefined,
    path: '.metrics',
    since: 37,
  },
  { type: 'HorizontalPodAutoscalerSpec', requires: { scaleTargetRef: true } },
  {
    type: 'CrossVersionObjectReference',
    requires: { apiVersion: true },
    fix: usualVersion,
    when: needsGroup,
  },
  {
    type: 'CrossVersionObjectReference',
    fields: ['apiVersion'],
    format: (text) =>
      /^[^/]+\/[^/]*$/.test(text) ? undefined : l10n.t('include the API group, such as apps/v1'),
    nearest: (_, part) => usualVersion(part),
    empty: true,
    when: needsGroup,
  },
  {
    type: 'CrossVersionObjectReference',
    fields: ['apiVersion'],
    format: (text) => (text.split('/').length > 2 ? l10n.t('write it like apps/v1') : undefined),
    when: (part) => !needsGroup(part),
  },
  {
    type: 'ContainerResourceMetricSource',
    fields: ['name'],
    format: (name) =>
      /^(?:cpu|memory|ephemeral-storage|hugepages-.+)$/.test(name) || name.includes('/')
        ? labelKeyFault(name)
        : l10n.t('unknown container resource'),
    nearest: ['cpu', 'memory', 'ephemeral-storage'],
  },
  { type: 'CrossVersionObjectReference', fields: ['kind', 'name'], format: pathSegmentFault },
  { type: 'MetricIdentifier', fields: ['name'], format: pathSegmentFault },
  { type: 'ContainerResourceMetricSource', fields: ['container'], format: labelFault },
  ...metrics.flatMap(([type, field]): readonly Constraint[] => [
    { type: 'MetricSpec', field: 'type', is: [type], requires: { [field]: true } },
    {
      type: 'MetricSpec',
      field,
      forbids: { type: metrics.map(([other]) => other).filter((other) => other !== type) },
    },
  ]),
  {
    type: 'MetricTarget',
    oneOf: ['averageUtilization', 'averageValue'],
    reports: 'fields',
    when: of('resource', 'containerResource'),
  },
  { type: 'MetricTarget', oneOf: ['averageValue', 'value'], reports: 'fields', when: of('external') },
  {
    type: 'MetricTarget',
    oneOf: ['averageValue', 'value'],
    several: true,
    reports: 'fields',
    when: of('object'),
  },
  { type: 'MetricTarget', requires: { averageValue: true }, when: of('pods') },
  {
    type: 'MetricTarget',
    fields: ['value', 'averageValue', 'averageUtilization'],
    format: notPositiveFault,
  },
  { type: 'HPAScalingRules', fields: ['tolerance'], format: negativeFault },
  {
    type: 'HPAScalingRules',
    requires: { policies: true },
    // An empty list is invalid, but a missing one gets default policies.
    when: ({ node }) => given(node, 'policies') !== undefined && lengthIn(node, 'policies') === 0,
    fix: () => [{ type: 'Percent', value: 100, periodSeconds: 15 }],
  },
];
