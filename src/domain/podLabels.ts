import { anyOf } from '../base/patterns.ts';

export type Role = 'primary' | 'replica';

/** The labels with which operators and charts mark a pod's current role, and their values for the primary. */
const PRIMARY_VALUES: Readonly<Record<string, readonly string[]>> = {
  'spilo-role': ['master', 'primary'],
  'postgres-operator.crunchydata.com/role': ['master', 'primary'],
  'cnpg.io/instanceRole': ['primary'],
  'k8s.mariadb.com/role': ['primary'],
  'kubeblocks.io/role': ['primary', 'leader', 'master'],
  'redis-role': ['master'],
  'vault-active': ['true'],
  isMaster: ['true'],
  // Patroni's default.
  role: ['master', 'primary'],
};

const REPLICA_VALUES = ['replica', 'slave', 'secondary', 'follower', 'standby', 'false'];

export const ROLE_LABELS = Object.keys(PRIMARY_VALUES);

type Labels = Readonly<Record<string, string | undefined>>;

/** Returns the role in a pod's labels. Ignores those from its template, because all pods have them. */
export function detectRole(labels: Labels, templateLabels: Labels = {}): Role | undefined {
  for (const label of ROLE_LABELS) {
    const value = labels[label];
    if (value === undefined || value === templateLabels[label]) continue;
    if (PRIMARY_VALUES[label]?.includes(value)) return 'primary';
    if (REPLICA_VALUES.includes(value)) return 'replica';
  }
  return undefined;
}

const CONTROLLER_LABELS = anyOf(
  /^(?:statefulset\.kubernetes\.io\/pod-name|apps\.kubernetes\.io\/pod-index)$/,
  /^(?:controller-revision-hash|pod-template-(?:hash|generation))$/,
  /^(?:batch\.kubernetes\.io\/)?(?:job-name|controller-uid|job-completion-index)$/,
);

/** Returns whether pods get a label from their controller, or from an operator as their current role. */
export function isAddedLabel([key, value]: readonly [string, string]): boolean {
  return CONTROLLER_LABELS.test(key) || detectRole({ [key]: value }) !== undefined;
}

export function withoutAddedLabels(labels: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map([...labels].filter((label) => !isAddedLabel(label)));
}
