/**
 * Fields that a rule's findings depend on, apart from the places that they point to. A finding isn't reported
 * if one of them is unknown.
 *
 * A field is any part of a path without indexes, and includes everything below it. `labels.*` means only the
 * keys of `labels`. `Service:selector` is a field of the Services nearby.
 */
type Inputs = readonly string[];

const ofWorkloads = (fields: Inputs): Inputs =>
  ['StatefulSet', 'DaemonSet', 'Deployment'].flatMap((kind) => fields.map((field) => `${kind}:${field}`));

const namespace = 'metadata.namespace';
const podLabels = 'template.metadata.labels';
const image = 'containers.image';
const variables = ['env.name'];
const settings = [...variables, 'containers.command', 'containers.args'];
const volumeNames = ['volumes.name', 'volumeClaimTemplates.metadata.name'];
const mounts = ['volumeMounts.name', 'volumeMounts.mountPath'];
const hostMounts = [...mounts, 'volumes.name', 'volumes.hostPath.path'];

export const ruleInputs: Readonly<Record<string, Inputs>> = {
  'agent-rights-missing': [
    'ClusterRoleBinding:subjects',
    'ClusterRoleBinding:roleRef',
    'ClusterRole:rules',
    namespace,
  ],
  'budget-missing': [
    podLabels,
    namespace,
    'PodDisruptionBudget:spec.selector',
    `PodDisruptionBudget:${namespace}`,
  ],
  'claim-shared-by-replicas': [
    'PersistentVolumeClaim:metadata.name',
    'PersistentVolumeClaim:spec.accessModes',
  ],
  'claim-unused': [...ofWorkloads(['volumes.persistentVolumeClaim']), 'StatefulSet:metadata.name'],
  'config-file-missing': [...mounts, 'volumes.name', 'volumes.configMap', 'ConfigMap:data.*'],
  'data-at-volume-root': [image, ...settings, 'storageClassName'],
  'data-not-kept': [...mounts, ...settings, ...volumeNames],
  'elasticsearch-mmap': variables,
  'env-not-expanded': [...variables, 'command'],
  'env-not-of-image': settings,
  'env-reference-undefined': [...variables, 'envFrom', 'ConfigMap:data.*', 'Secret:data.*'],
  'fs-group-missing': ['securityContext', 'initContainers', 'storageClassName'],
  'heap-exceeds-limit': variables,
  'host-network-dns': ['dnsPolicy'],
  'hostpath-writable': ['privileged', 'hostPath.path', 'volumeMounts.readOnly'],
  'kafka-variable-missing': settings,
  'key-missing': ['optional', 'ConfigMap:data.*', 'Secret:data.*', 'Secret:stringData.*'],
  'listens-on-localhost': settings,
  'liveness-needs-elasticsearch': variables,
  'log-positions-lost': [
    ...hostMounts,
    ...variables,
    'env.value.FLUENT_POS_DIR',
    'env.value.FLUENT_POS_EXTRA_DIR',
  ],
  'members-not-joined': settings,
  'members-not-spread': ['affinity.podAntiAffinity', 'topologySpreadConstraints'],
  'mongo-key-file-missing': ['args'],
  'mongo-password-missing': variables,
  'mongo-username-missing': variables,
  'mount-without-volume': volumeNames,
  'mysql-password-missing': variables,
  'mysql-user-incomplete': variables,
  'node-logs-not-mounted': hostMounts,
  'peer-host-unknown': ['spec.ordinals', 'spec.serviceName', namespace, 'Service:metadata.name'],
  'peers-unpublished': ['Service:spec.publishNotReadyAddresses'],
  'pod-annotation-invalid': ['containers.name', 'seccompProfile', 'appArmorProfile'],
  'pod-resources': ['resources'],
  'pod-security-refused': ['securityContext'],
  'postgres-data-path': [image, ...variables, 'env.value.PGDATA'],
  'postgres-password-missing': [...variables, 'env.value.POSTGRES_HOST_AUTH_METHOD'],
  'probe-host-localhost': ['hostNetwork', 'ports.hostPort'],
  'probe-port-unknown': ['ports.name'],
  'probe-without-login': [image, 'env.name', 'volumeMounts.mountPath'],
  'redis-maxmemory-missing': ['args'],
  'reference-missing': [namespace, 'subjects.namespace', 'optional'],
  'resource-not-shared': ['resources.limits'],
  'resources-missing': ['resources'],
  'secret-keys-missing': ['data.*', 'stringData.*'],
  'secret-not-generated': ['optional', 'secretKeyRef', 'secretName', 'items'],
  'selector-mismatch': [`${podLabels}.*`, 'spec.selector.matchLabels.*', 'spec.selector.matchExpressions'],
  'service-links-clash': ['enableServiceLinks', ...settings],
  'service-not-headless': ['spec.clusterIP', 'Service:spec.clusterIP'],
  'service-selector-mismatch': ['spec.selector', `StatefulSet:${podLabels}`],
  'service-selects-nothing': ['spec.selector', namespace, ...ofWorkloads([podLabels, namespace])],
  'setting-not-of-version': [image, ...variables],
  'shell-items-ignored': ['command', 'args'],
  'spread-selector-mismatch': [podLabels, 'labelSelector'],
  'surge-blocked': ['updateStrategy.type'],
  'target-port-unknown': ofWorkloads(['containers.ports.name', 'containers.ports.containerPort']),
  'toleration-master-only': ['tolerations.key'],
  'volume-unused': ['containers.volumeMounts.name', 'initContainers.volumeMounts.name', 'volumeDevices.name'],
  'zookeeper-same-id': variables,
};

/** Rules about text that the API server parses, in which a placeholder can't be meant literally. */
export const parsingRules: ReadonlySet<string> = new Set(['docker-config-invalid', 'pod-annotation-invalid']);

/** Returns whether a placeholder at `field` is inside an input, or replaces one of its parents. */
export function overlaps(field: string, input: string): boolean {
  const steps = input.split('.');
  const parents = steps.map((_, i) => steps.slice(0, i + 1).join('.'));
  return `.${field}.`.includes(`.${input}.`) || parents.some((parent) => `.${field}`.endsWith(`.${parent}`));
}
