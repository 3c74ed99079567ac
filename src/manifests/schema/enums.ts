import type { ByField } from './fields.ts';
import type { Version } from './versions.ts';

export interface EnumValues {
  readonly values: readonly string[];
  /** True if an empty string is invalid. By default, an empty string counts as missing. */
  readonly notEmpty: boolean;
  /** For each value that was added later, the version that introduced it. */
  readonly later?: Readonly<Record<string, Version>>;
  /** A value in `later` that an earlier version has behind a feature gate. */
  readonly gated?: { readonly value: string; readonly gate: string; readonly since: Version };
}

/** Returns the values that a version accepts by default. */
export function valuesIn({ values, later }: EnumValues, version: Version): readonly string[] {
  return values.filter((value) => (later?.[value] ?? 0) <= version);
}

const word = (...values: readonly string[]): EnumValues => ({ values, notEmpty: false });
/** Defines the values of a field that is a pointer in Go. Such a field can't be an empty string. */
const pointer = (...values: readonly string[]): EnumValues => ({ values, notEmpty: true });

const pullPolicy = word('Always', 'IfNotPresent', 'Never');
const profile = word('RuntimeDefault', 'Localhost', 'Unconfined');
const messagePolicy = word('File', 'FallbackToLogsOnError');
const nodePolicy = pointer('Honor', 'Ignore');
const accessModes = pointer('ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOncePod');
const volumeMode = pointer('Filesystem', 'Block');
const retention = word('Retain', 'Delete');
const preemption = pointer('PreemptLowerPriority', 'Never');

/** The values and list items that the API server accepts (k8s.io/kubernetes pkg/apis/…/validation). */
export const enums: ByField<EnumValues> = {
  Container: {
    imagePullPolicy: pullPolicy,
    restartPolicy: { ...pointer('Always', 'OnFailure', 'Never'), later: { OnFailure: 34, Never: 34 } },
    terminationMessagePolicy: messagePolicy,
  },
  EphemeralContainer: { imagePullPolicy: pullPolicy, terminationMessagePolicy: messagePolicy },
  ImageVolumeSource: { pullPolicy: pullPolicy },
  ContainerPort: { protocol: word('TCP', 'UDP', 'SCTP') },
  ServicePort: { protocol: word('TCP', 'UDP', 'SCTP') },
  NetworkPolicyPort: { protocol: pointer('TCP', 'UDP', 'SCTP') },
  PodSpec: {
    restartPolicy: word('Always', 'OnFailure', 'Never'),
    dnsPolicy: word('ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None'),
    preemptionPolicy: preemption,
  },
  PriorityClass: { preemptionPolicy: preemption },
  PodOS: { name: word('linux', 'windows') },
  PodSecurityContext: {
    fsGroupChangePolicy: pointer('OnRootMismatch', 'Always'),
    supplementalGroupsPolicy: pointer('Merge', 'Strict'),
    seLinuxChangePolicy: { ...pointer('Recursive', 'MountOption'), later: { MountOption: 37 } },
  },
  SecurityContext: { procMount: pointer('Default', 'Unmasked') },
  SeccompProfile: { type: profile },
  AppArmorProfile: { type: profile },
  HTTPGetAction: { scheme: word('HTTP', 'HTTPS'), protocol: pointer('HTTP1', 'HTTP2') },
  GRPCAction: { mode: pointer('Plaintext', 'TLS') },
  ContainerResizePolicy: {
    resourceName: word('cpu', 'memory'),
    restartPolicy: word('NotRequired', 'RestartContainer'),
  },
  ContainerRestartRule: {
    action: { ...pointer('Restart', 'RestartAllContainers'), later: { RestartAllContainers: 36 } },
  },
  ContainerRestartRuleOnExitCodes: { operator: pointer('In', 'NotIn') },
  PodFailurePolicyOnExitCodesRequirement: { operator: word('In', 'NotIn') },
  PodCertificateProjection: {
    keyType: word('RSA3072', 'RSA4096', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519'),
  },
  VolumeMount: {
    mountPropagation: pointer('None', 'HostToContainer', 'Bidirectional'),
    recursiveReadOnly: pointer('Disabled', 'IfPossible', 'Enabled'),
  },
  HostPathVolumeSource: {
    type: word(
      'DirectoryOrCreate',
      'Directory',
      'FileOrCreate',
      'File',
      'Socket',
      'CharDevice',
      'BlockDevice',
    ),
  },
  AzureDiskVolumeSource: {
    cachingMode: pointer('None', 'ReadOnly', 'ReadWrite'),
    kind: pointer('Shared', 'Dedicated', 'Managed'),
  },
  LabelSelectorRequirement: { operator: word('In', 'NotIn', 'Exists', 'DoesNotExist') },
  NodeSelectorRequirement: { operator: word('In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt') },
  Toleration: {
    operator: word('Equal', 'Exists'),
    effect: word('NoSchedule', 'PreferNoSchedule', 'NoExecute'),
  },
  TopologySpreadConstraint: {
    whenUnsatisfiable: word('DoNotSchedule', 'ScheduleAnyway'),
    nodeAffinityPolicy: nodePolicy,
    nodeTaintsPolicy: nodePolicy,
  },
  PersistentVolumeClaimSpec: { accessModes, volumeMode },
  PersistentVolumeSpec: {
    accessModes,
    volumeMode,
    persistentVolumeReclaimPolicy: word('Retain', 'Delete', 'Recycle'),
  },
  StorageClass: {
    reclaimPolicy: word('Delete', 'Retain'),
    volumeBindingMode: pointer('Immediate', 'WaitForFirstConsumer'),
  },
  StatefulSetSpec: { podManagementPolicy: word('OrderedReady', 'Parallel') },
  StatefulSetUpdateStrategy: {
    type: {
      ...word('RollingUpdate', 'OnDelete', 'Recreate'),
      later: { Recreate: 38 },
      gated: { value: 'Recreate', gate: 'StatefulSetRecreateStrategy', since: 37 },
    },
  },
  DaemonSetUpdateStrategy: { type: word('RollingUpdate', 'OnDelete') },
  StatefulSetPersistentVolumeClaimRetentionPolicy: { whenDeleted: retention, whenScaled: retention },
  DeploymentStrategy: { type: word('RollingUpdate', 'Recreate') },
  ServiceSpec: {
    type: word('ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName'),
    sessionAffinity: word('None', 'ClientIP'),
    internalTrafficPolicy: pointer('Cluster', 'Local'),
    externalTrafficPolicy: word('Cluster', 'Local'),
    ipFamilyPolicy: pointer('SingleStack', 'PreferDualStack', 'RequireDualStack'),
    ipFamilies: pointer('IPv4', 'IPv6'),
    trafficDistribution: {
      ...pointer('PreferClose', 'PreferSameZone', 'PreferSameNode'),
      later: { PreferSameZone: 34, PreferSameNode: 34 },
    },
  },
  NetworkPolicySpec: { policyTypes: pointer('Ingress', 'Egress') },
  PodDisruptionBudgetSpec: { unhealthyPodEvictionPolicy: pointer('IfHealthyBudget', 'AlwaysAllow') },
  CronJobSpec: { concurrencyPolicy: word('Allow', 'Forbid', 'Replace') },
  JobSpec: {
    completionMode: pointer('NonIndexed', 'Indexed'),
    podReplacementPolicy: pointer('TerminatingOrFailed', 'Failed'),
  },
  PodFailurePolicyRule: { action: word('FailJob', 'FailIndex', 'Ignore', 'Count') },
  PodFailurePolicyOnPodConditionsPattern: { status: word('True', 'False', 'Unknown') },
  MetricSpec: { type: word('Object', 'Pods', 'Resource', 'External', 'ContainerResource') },
  MetricTarget: { type: word('Utilization', 'Value', 'AverageValue') },
  HPAScalingPolicy: { type: word('Pods', 'Percent') },
  HPAScalingRules: { selectPolicy: pointer('Max', 'Min', 'Disabled') },
};
