import { parseQuantity } from '../../domain/quantity.ts';
import { defaults } from '../../manifests/schema/defaults.ts';

/** The fields that the server fills in, and the annotation of a restart. */
const ADDED_IN_CLUSTER = new Set([
  ...[
    defaults.StatefulSetSpec,
    defaults.StatefulSetUpdateStrategy,
    defaults.StatefulSetPersistentVolumeClaimRetentionPolicy,
    defaults.PersistentVolumeClaim,
    defaults.PersistentVolumeClaimSpec,
    defaults.PodSpec,
    defaults.Container,
    defaults.ContainerPort,
    defaults.ConfigMapVolumeSource,
    defaults.Probe,
    defaults.HTTPGetAction,
  ]
    .flatMap((fields) => Object.entries<unknown>(fields))
    // The server doesn't store these defaults in a template.
    .filter(([field, value]) => value !== 0 && field !== 'enableServiceLinks')
    .map(([field]) => field),
  ...Object.keys(defaults.RollingUpdateDaemonSet),
  // These are maps, or depend on other fields.
  'updateStrategy',
  'rollingUpdate',
  'status',
  'serviceAccount',
  'imagePullPolicy',
  'divisor',
  'kubectl.kubernetes.io/restartedAt',
]);

/** Counts the values in which a source and the cluster differ, apart from defaults. */
export function countDifferences(written: unknown, live: unknown): number {
  if (![written, live].some(isCollection)) return Number(!isSameValue(written, live));
  const [ours, theirs] = [fieldsOf(written), fieldsOf(live)];
  return Object.keys({ ...ours, ...theirs })
    .filter((key) => (ours[key] ?? '') !== '' || !ADDED_IN_CLUSTER.has(key))
    .reduce((sum, key) => sum + countDifferences(ours[key], theirs[key]), 0);
}

function isCollection(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** The keys of a list are its indexes. */
function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return isCollection(value) ? { ...value } : {};
}

/** The server omits empty values, and rewrites quantities. */
function isSameValue(written: unknown, live: unknown): boolean {
  if (written === live || (!written && !live)) return true;
  const amountOf = (value: unknown) =>
    typeof value === 'string' || typeof value === 'number' ? parseQuantity(String(value)) : undefined;
  return amountOf(written) !== undefined && amountOf(written) === amountOf(live);
}
