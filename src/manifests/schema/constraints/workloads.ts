import * as l10n from '@vscode/l10n';
import { scalarAt } from '../../yaml/nodes.ts';
import { meantPortion, percentFault, shareFault } from '../formats/percent.ts';
import { integerIn, textIn } from '../given.ts';
import { within, type Typed } from '../typed.ts';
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

export const workloadConstraints: readonly Constraint[] = [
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
  { type: 'StatefulSetUpdateStrategy', field: 'rollingUpdate', forbids: { type: ['OnDelete'] } },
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
