import * as l10n from '@vscode/l10n';
import { trimEnd } from '../../../base/text.ts';
import { mapsAt, scalarAt, stringAt } from '../../yaml/nodes.ts';
import { cronFault, meantSchedule } from '../formats/cron.ts';
import { labelFault, subdomainFault, tooLong } from '../formats/names.ts';
import { meantPortion, percentFault, shareFault } from '../formats/percent.ts';
import { given, integerIn, textIn } from '../given.ts';
import { type Typed, within } from '../typed.ts';
import type { Constraint } from './constraint.ts';

// Validation of workloads: pkg/apis/{apps,batch,policy}/validation/validation.go in k8s.io/kubernetes.

const zero = [0, '0%'];

/** Selects a pod spec if its workload supports only `restartPolicy: Always`. */
const runsForever = (part: Typed): boolean =>
  ['StatefulSetSpec', 'DaemonSetSpec', 'DeploymentSpec', 'ReplicaSetSpec'].some((type) => within(part, type));

/** The API server ignores `rollingUpdate` if the strategy has another type. */
const isRolling = ({ owner }: Typed): boolean => {
  const type = textIn(owner?.node, 'type');
  return type === '' || type === 'RollingUpdate';
};

const DELEGATION_KEYS = ['scheduling.k8s.io/workload-name', 'scheduling.k8s.io/group-template-name'];

export const workloadConstraints: readonly Constraint[] = [
  {
    type: 'ObjectMeta',
    fields: DELEGATION_KEYS.map((key) => `annotations.${key}`),
    format: (_, { node }) =>
      DELEGATION_KEYS.every((key) => textIn(given(node, 'annotations'), key))
        ? undefined
        : l10n.t('both {0} and {1} need a value', ...DELEGATION_KEYS),
    empty: true,
    whole: true,
    when: ({ owner }) => ['Deployment', 'ReplicaSet', 'Job', 'JobTemplateSpec'].includes(owner?.type ?? ''),
    since: 38,
  },
  {
    type: 'ObjectMeta',
    fields: ['annotations.deprecated.deployment.rollback.to'],
    format: (revision) =>
      /^\d+$/.test(revision) ? undefined : l10n.t('it must be the number of a revision'),
    when: ({ owner }) => owner?.type === 'Deployment',
  },
  {
    type: 'RollingUpdateStatefulSetStrategy',
    fields: ['maxUnavailable'],
    format: (text) => (/^0+%$/.test(text) ? l10n.t('it must be greater than 0') : shareFault(text)),
    nearest: meantPortion,
    since: 37,
  },
  {
    type: 'PodSpec',
    requires: { restartPolicy: ['Always'] },
    when: (part) =>
      runsForever(part) && /^(?:OnFailure|Never)$/.test(textIn(part.node, 'restartPolicy') ?? ''),
  },
  { type: 'PodSpec', notAllowed: ['activeDeadlineSeconds'], when: runsForever },
  { type: 'StatefulSetUpdateStrategy', field: 'rollingUpdate', forbids: { type: ['OnDelete', 'Recreate'] } },
  {
    type: 'PersistentVolumeClaim',
    requires: { 'metadata.name': true },
    // Another rule reports a misplaced `name`.
    when: ({ field, node }) => field === 'volumeClaimTemplates' && !node.byKey.has('name'),
  },
  {
    type: 'PersistentVolumeClaim',
    requires: { spec: true },
    when: ({ field }) => field === 'volumeClaimTemplates',
  },
  {
    type: 'RollingUpdateDaemonSet',
    field: 'maxSurge',
    requires: { maxUnavailable: [0] },
    reports: 'field',
    when: (part) =>
      isRolling(part) && !isZero(part, 'maxSurge') && textIn(part.node, 'maxUnavailable') !== '0%',
  },
  {
    type: 'RollingUpdateDaemonSet',
    field: 'maxUnavailable',
    is: zero,
    forbids: { maxSurge: zero },
    when: isRolling,
  },
  { type: 'DeploymentStrategy', field: 'rollingUpdate', forbids: { type: ['Recreate'] } },
  {
    type: 'RollingUpdateDeployment',
    field: 'maxUnavailable',
    is: zero,
    forbids: { maxSurge: zero },
    when: isRolling,
  },
  {
    type: 'DeploymentSpec',
    fields: ['progressDeadlineSeconds'],
    format: (text, { node }) =>
      Number(text) > (integerIn(node, 'minReadySeconds', 0) ?? 0)
        ? undefined
        : l10n.t('it must be greater than {0}', 'minReadySeconds'),
  },
  {
    type: 'DeploymentSpec',
    requires: { progressDeadlineSeconds: true },
    when: ({ node }) => (integerIn(node, 'minReadySeconds', 0) ?? 0) >= 600,
  },
  { type: 'PodDisruptionBudgetSpec', oneOf: ['minAvailable', 'maxUnavailable'], optional: true },
  {
    type: 'PodDisruptionBudgetSpec',
    fields: ['minAvailable', 'maxUnavailable'],
    format: shareFault,
    nearest: meantPortion,
  },
  {
    type: 'RollingUpdateDaemonSet',
    fields: ['maxUnavailable', 'maxSurge'],
    format: shareFault,
    nearest: meantPortion,
    when: isRolling,
  },
  {
    type: 'RollingUpdateDeployment',
    fields: ['maxUnavailable'],
    format: shareFault,
    nearest: meantPortion,
  },
  { type: 'RollingUpdateDeployment', fields: ['maxSurge'], format: percentFault, nearest: meantPortion },
];

function isZero({ node }: Typed, field: string): boolean {
  const value = scalarAt(node, field)?.value;
  return value === undefined || value === null || zero.includes(value as string);
}

// Validation of jobs: pkg/apis/batch/validation/validation.go in k8s.io/kubernetes.

const isIndexed = (part: Typed): boolean =>
  textIn(within(part, 'JobSpec')?.node, 'completionMode') === 'Indexed';

/** Selects large jobs, for which the API server has lower limits. */
const isLarge = (part: Typed): boolean =>
  isIndexed(part) && completionsOf(part) > 100_000 && given(part.node, 'backoffLimitPerIndex') !== undefined;

const restartPolicy = (values: readonly string[], strict: boolean): Constraint => ({
  type: 'PodSpec',
  requires: { restartPolicy: values },
  when: (part) => {
    const job = within(part, 'JobSpec');
    const policy = textIn(part.node, 'restartPolicy') ?? '?';
    return (
      job !== undefined &&
      strict === (given(job.node, 'podFailurePolicy') !== undefined) &&
      ['', 'Always', 'OnFailure'].includes(policy)
    );
  },
});

export const jobConstraints: readonly Constraint[] = [
  restartPolicy(['OnFailure', 'Never'], false),
  restartPolicy(['Never'], true),
  ...['backoffLimitPerIndex', 'maxFailedIndexes', 'successPolicy'].map((field): Constraint => ({
    type: 'JobSpec',
    field,
    requires: { completionMode: ['Indexed'] },
    reports: 'field',
    when: ({ node }) => /^(?:NonIndexed)?$/.test(textIn(node, 'completionMode') ?? '?'),
  })),
  {
    type: 'JobSpec',
    field: 'completionMode',
    is: ['Indexed'],
    requires: { completions: true },
    // `completions` has no default if `parallelism` is set, or if the spec is part of a CronJob.
    when: ({ node, owner }) => owner?.type === 'JobTemplateSpec' || given(node, 'parallelism') !== undefined,
    fix: ({ node }) => integerIn(node, 'parallelism', 1),
  },
  { type: 'JobSpec', field: 'maxFailedIndexes', requires: { backoffLimitPerIndex: true }, when: isIndexed },
  { type: 'JobSpec', field: 'maxFailedIndexes', atMost: 'completions', when: isIndexed },
  ...['parallelism', 'maxFailedIndexes'].flatMap((field): readonly Constraint[] => [
    { type: 'JobSpec', field, atMost: 100_000, when: (part) => isIndexed(part) && !isLarge(part) },
    { type: 'JobSpec', field, atMost: 10_000, when: isLarge },
  ]),
  { type: 'JobSpec', requires: { maxFailedIndexes: true }, when: isLarge },
  {
    type: 'ObjectMeta',
    fields: ['name'],
    format: lastPodFault,
    when: ({ owner }) => owner?.type === 'Job',
  },
  { type: 'PodFailurePolicy', list: 'rules', maxItems: 20 },
  { type: 'PodFailurePolicyRule', list: 'onPodConditions', maxItems: 20 },
  { type: 'PodFailurePolicyOnExitCodesRequirement', list: 'values', maxItems: 255 },
  { type: 'PodFailurePolicyRule', oneOf: ['onExitCodes', 'onPodConditions'] },
  {
    type: 'PodFailurePolicyRule',
    field: 'action',
    is: ['FailIndex'],
    requires: { 'JobSpec.backoffLimitPerIndex': true },
    reports: 'field',
  },
  { type: 'PodFailurePolicyOnExitCodesRequirement', requires: { values: true } },
  {
    type: 'PodFailurePolicyOnExitCodesRequirement',
    fields: ['containerName'],
    format: (name, part) =>
      containersOf(part).includes(name) ? undefined : l10n.t('the pod has no such container'),
    nearest: (_, part) => {
      const names = containersOf(part);
      return names.length === 1 ? names[0] : names;
    },
    empty: true,
  },
  { type: 'JobSpec', field: 'podFailurePolicy', requires: { podReplacementPolicy: ['Failed', ''] } },
  { type: 'SuccessPolicy', list: 'rules', maxItems: 20, when: isIndexed },
  { type: 'SuccessPolicy', requires: { rules: true }, when: isIndexed },
  {
    type: 'SuccessPolicyRule',
    oneOf: ['succeededIndexes', 'succeededCount'],
    several: true,
    when: isIndexed,
  },
  {
    type: 'SuccessPolicyRule',
    fields: ['succeededIndexes'],
    format: (indexes, part) =>
      countIndexes(indexes, completionsOf(part)) === undefined
        ? l10n.t('use indexes below {0} in ascending order, such as 0,2-4', completionsOf(part))
        : undefined,
    when: isIndexed,
  },
  {
    type: 'SuccessPolicyRule',
    fields: ['succeededCount'],
    format: (count, part) => {
      const indexes = textIn(part.node, 'succeededIndexes');
      const most = (indexes ? countIndexes(indexes, completionsOf(part)) : undefined) ?? completionsOf(part);
      return Number(count) > most ? l10n.t('there are only {0} indexes', most) : undefined;
    },
    when: isIndexed,
  },
  { type: 'CronJobSpec', fields: ['schedule'], format: cronFault, nearest: meantSchedule },
  {
    type: 'ObjectMeta',
    fields: ['name'],
    // Job names are 11 characters longer than the CronJob's name. Another rule reports names longer than 253
    // characters.
    format: (name) => (name.length > 253 ? undefined : tooLong(name, 52)),
    nearest: (name) => trimEnd(name.slice(0, 52), '-.'),
    when: ({ owner }) => owner?.type === 'CronJob',
  },
];

/** Returns how many indexes a job has, or `Infinity` if the number is unknown. */
function completionsOf(part: Typed): number {
  return integerIn(within(part, 'JobSpec')?.node, 'completions', Infinity) ?? Infinity;
}

function containersOf(part: Typed): readonly string[] {
  const job = within(part, 'JobSpec')?.node;
  return ['containers', 'initContainers'].flatMap((key) =>
    mapsAt(job, 'template', 'spec', key).flatMap(({ map }) => stringAt(map, 'name') ?? []),
  );
}

/** Checks the name of the job's last pod. This name consists of the job's name and an index. */
function lastPodFault(name: string, { owner }: Typed): string | undefined {
  const spec = given(owner?.node, 'spec');
  const count = integerIn(spec, 'completions', 0) ?? 0;
  if (count <= 0 || textIn(spec, 'completionMode') !== 'Indexed' || subdomainFault(name) !== undefined)
    return undefined;
  const last = `${name}-${count - 1}`;
  const fault = labelFault(last);
  return fault && l10n.t('its pod would have the invalid name {0} ({1})', last, fault);
}

/** Counts the indexes in `1,3-5`. Returns undefined unless they ascend and are below `completions`. */
function countIndexes(text: string, completions: number): number | undefined {
  let last = -1;
  let total = 0;
  for (const part of text === '' ? [] : text.split(',')) {
    const [, from, to] = /^([0-9]{1,10})(?:-([0-9]{1,10}))?$/.exec(part) ?? [];
    if (from === undefined) return undefined;
    const first = Number(from);
    const end = to === undefined ? first : Number(to);
    if (first <= last || end >= completions || (to !== undefined && first >= end)) return undefined;
    total += end - first + 1;
    last = end;
  }
  return total;
}
