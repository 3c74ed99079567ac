import type { ByField } from './fields.ts';

/**
 * Default values of fields (k8s.io/kubernetes pkg/apis/…/v1/defaults.go). Defaults that depend on other
 * fields aren't listed. File modes are strings, because they are octal.
 */
export const defaults = {
  StatefulSetSpec: {
    replicas: 1,
    podManagementPolicy: 'OrderedReady',
    revisionHistoryLimit: 10,
    minReadySeconds: 0,
  },
  StatefulSetOrdinals: { start: 0 },
  StatefulSetUpdateStrategy: { type: 'RollingUpdate' },
  RollingUpdateStatefulSetStrategy: { partition: 0 },
  StatefulSetPersistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
  DaemonSetSpec: { revisionHistoryLimit: 10, minReadySeconds: 0 },
  DaemonSetUpdateStrategy: { type: 'RollingUpdate' },
  RollingUpdateDaemonSet: { maxUnavailable: 1, maxSurge: 0 },
  DeploymentSpec: { replicas: 1, revisionHistoryLimit: 10, progressDeadlineSeconds: 600 },
  DeploymentStrategy: { type: 'RollingUpdate' },
  RollingUpdateDeployment: { maxUnavailable: '25%', maxSurge: '25%' },
  PodSpec: {
    restartPolicy: 'Always',
    dnsPolicy: 'ClusterFirst',
    schedulerName: 'default-scheduler',
    terminationGracePeriodSeconds: 30,
    enableServiceLinks: true,
  },
  Container: { terminationMessagePath: '/dev/termination-log', terminationMessagePolicy: 'File' },
  ContainerPort: { protocol: 'TCP' },
  Probe: {
    timeoutSeconds: 1,
    periodSeconds: 10,
    successThreshold: 1,
    failureThreshold: 3,
    initialDelaySeconds: 0,
  },
  HTTPGetAction: { scheme: 'HTTP', path: '/' },
  SecretVolumeSource: { defaultMode: '0644' },
  ConfigMapVolumeSource: { defaultMode: '0644' },
  DownwardAPIVolumeSource: { defaultMode: '0644' },
  ProjectedVolumeSource: { defaultMode: '0644' },
  ServiceAccountTokenProjection: { expirationSeconds: 3600 },
  ObjectFieldSelector: { apiVersion: 'v1' },
  PersistentVolumeClaim: { apiVersion: 'v1', kind: 'PersistentVolumeClaim' },
  PersistentVolumeClaimSpec: { volumeMode: 'Filesystem' },
  PersistentVolumeSpec: { volumeMode: 'Filesystem', persistentVolumeReclaimPolicy: 'Retain' },
  ServiceSpec: { type: 'ClusterIP', sessionAffinity: 'None', internalTrafficPolicy: 'Cluster' },
  ServicePort: { protocol: 'TCP' },
  StorageClass: { reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' },
  PriorityClass: { preemptionPolicy: 'PreemptLowerPriority', value: 0 },
  Secret: { type: 'Opaque' },
  JobSpec: { backoffLimit: 6, completionMode: 'NonIndexed' },
  CronJobSpec: {
    concurrencyPolicy: 'Allow',
    suspend: false,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
  },
  HorizontalPodAutoscalerSpec: { minReplicas: 1 },
  TopologySpreadConstraint: { nodeAffinityPolicy: 'Honor', nodeTaintsPolicy: 'Ignore' },
  Toleration: { operator: 'Equal' },
} as const satisfies Defaults;

type Defaults = ByField<string | number | boolean>;

/** Like {@link defaultOf}, but a file mode is a number, as in JSON. */
export function storedDefault(type: string, field: string): Defaults[string][string] | undefined {
  const value = defaultOf(type, field);
  return field === 'defaultMode' && typeof value === 'string' ? parseInt(value, 8) : value;
}

export const defaultOf = (type: string, field: string): Defaults[string][string] | undefined =>
  (defaults as Defaults)[type]?.[field];
