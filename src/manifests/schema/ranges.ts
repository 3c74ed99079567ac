import type { ByField } from './fields.ts';
import type { Version } from './versions.ts';

export interface NumberRange {
  readonly min: number;
  readonly max?: number;
  /** Limits the range to this version and later ones. */
  readonly since?: Version;
  /** A higher minimum that applies to versions up to and including `until`. */
  readonly earlier?: { readonly min: number; readonly until: Version };
  /** True if 0 counts as missing. */
  readonly orZero?: boolean;
  /** True if the number is usually written in octal. */
  readonly octal?: boolean;
  /**
   * If present, the API server accepts numbers below the minimum. With `one-second`, such a number is treated
   * as one second. With `keeps-all`, it causes all revisions to be kept.
   */
  readonly lax?: 'one-second' | 'keeps-all';
}

export const port: NumberRange = { min: 1, max: 65535 };
const count: NumberRange = { min: 0 };
const positive: NumberRange = { min: 1 };
const id: NumberRange = { min: 0, max: 2 ** 31 - 1 };
const fileMode: NumberRange = { min: 0, max: 0o777, octal: true };
const weight: NumberRange = { min: 1, max: 100 };
const byte: NumberRange = { min: 0, max: 255 };

/**
 * The numbers that the API server's validation accepts (k8s.io/kubernetes pkg/apis/…/validation). For a list,
 * these are the valid items.
 */
export const ranges: ByField<NumberRange> = {
  ContainerPort: { containerPort: port, hostPort: { ...port, orZero: true } },
  ServicePort: { port: port },
  NetworkPolicyPort: { endPort: port },
  HTTPGetAction: { port: port },
  TCPSocketAction: { port: port },
  GRPCAction: { port: port },
  SleepAction: { seconds: count },
  Probe: {
    initialDelaySeconds: count,
    timeoutSeconds: count,
    periodSeconds: count,
    successThreshold: count,
    failureThreshold: count,
    terminationGracePeriodSeconds: positive,
  },
  StatefulSetSpec: {
    replicas: count,
    minReadySeconds: count,
    revisionHistoryLimit: { min: 0, lax: 'keeps-all' },
  },
  StatefulSetOrdinals: { start: count },
  RollingUpdateStatefulSetStrategy: { partition: count, maxUnavailable: { min: 1, since: 37 } },
  RollingUpdateDaemonSet: { maxUnavailable: count, maxSurge: count },
  RollingUpdateDeployment: { maxUnavailable: count, maxSurge: count },
  PodDisruptionBudgetSpec: { minAvailable: count, maxUnavailable: count },
  DaemonSetSpec: { minReadySeconds: count, revisionHistoryLimit: count },
  DeploymentSpec: {
    replicas: count,
    minReadySeconds: count,
    revisionHistoryLimit: count,
    progressDeadlineSeconds: count,
  },
  ReplicaSetSpec: { replicas: count, minReadySeconds: count },
  JobSpec: {
    parallelism: count,
    completions: count,
    activeDeadlineSeconds: count,
    backoffLimit: count,
    ttlSecondsAfterFinished: count,
    backoffLimitPerIndex: count,
    maxFailedIndexes: count,
  },
  SuccessPolicyRule: { succeededCount: count },
  CronJobSpec: {
    startingDeadlineSeconds: count,
    successfulJobsHistoryLimit: count,
    failedJobsHistoryLimit: count,
  },
  TopologySpreadConstraint: { maxSkew: positive, minDomains: positive },
  HorizontalPodAutoscalerSpec: {
    minReplicas: { min: 0, earlier: { min: 1, until: 36 } },
    maxReplicas: positive,
  },
  HPAScalingPolicy: { value: positive, periodSeconds: { min: 1, max: 1800 } },
  PodSpec: {
    terminationGracePeriodSeconds: { min: 0, lax: 'one-second' },
    activeDeadlineSeconds: { min: 1, max: 2 ** 31 - 1 },
  },
  SecurityContext: { runAsUser: id, runAsGroup: id },
  PodSecurityContext: { runAsUser: id, runAsGroup: id, fsGroup: id, supplementalGroups: id },
  SecretVolumeSource: { defaultMode: fileMode, defaultUser: id },
  ConfigMapVolumeSource: { defaultMode: fileMode, defaultUser: id },
  DownwardAPIVolumeSource: { defaultMode: fileMode, defaultUser: id },
  ProjectedVolumeSource: { defaultMode: fileMode, defaultUser: id },
  KeyToPath: { mode: fileMode, user: id },
  DownwardAPIVolumeFile: { mode: fileMode, user: id },
  ClusterTrustBundleProjection: { user: id },
  EmptyDirVolumeSource: { mode: { ...fileMode, max: 0o1777 } },
  PreferredSchedulingTerm: { weight },
  WeightedPodAffinityTerm: { weight },
  GCEPersistentDiskVolumeSource: { partition: byte },
  AWSElasticBlockStoreVolumeSource: { partition: byte },
  ISCSIVolumeSource: { lun: byte },
  ISCSIPersistentVolumeSource: { lun: byte },
  PodCertificateProjection: { maxExpirationSeconds: { min: 3600, max: 91 * 24 * 3600 }, user: id },
  ServiceAccountTokenProjection: { expirationSeconds: { min: 600, max: 2 ** 32 }, user: id },
  HPAScalingRules: { stabilizationWindowSeconds: { min: 0, max: 3600 } },
};
