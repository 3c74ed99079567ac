export interface KnownKind {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespaced: boolean;
  /** If false, the linter only follows the references of these objects. */
  readonly validated: boolean;
}

const known = (apiVersion: string, kind: string, namespaced = true, validated = true): KnownKind => ({
  apiVersion,
  kind,
  namespaced,
  validated,
});

export const kinds: readonly KnownKind[] = [
  known('apps/v1', 'StatefulSet'),
  known('apps/v1', 'DaemonSet'),
  known('apps/v1', 'Deployment'),
  known('apps/v1', 'ReplicaSet'),
  known('v1', 'Pod'),
  known('v1', 'Service'),
  known('v1', 'ConfigMap'),
  known('v1', 'Secret'),
  known('v1', 'ServiceAccount'),
  known('v1', 'PersistentVolumeClaim'),
  known('v1', 'PersistentVolume', false),
  known('v1', 'Namespace', false),
  known('storage.k8s.io/v1', 'StorageClass', false),
  known('rbac.authorization.k8s.io/v1', 'Role'),
  known('rbac.authorization.k8s.io/v1', 'RoleBinding'),
  known('rbac.authorization.k8s.io/v1', 'ClusterRole', false),
  known('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding', false),
  known('policy/v1', 'PodDisruptionBudget'),
  known('networking.k8s.io/v1', 'NetworkPolicy'),
  known('scheduling.k8s.io/v1', 'PriorityClass', false),
  known('batch/v1', 'Job'),
  known('batch/v1', 'CronJob'),
  known('autoscaling/v2', 'HorizontalPodAutoscaler'),
  known('v1', 'ReplicationController', true, false),
  known('networking.k8s.io/v1', 'Ingress', true, false),
  known('networking.k8s.io/v1', 'IngressClass', false, false),
  known('node.k8s.io/v1', 'RuntimeClass', false, false),
  known('storage.k8s.io/v1', 'VolumeAttributesClass', false, false),
];

const byKind = new Map(kinds.map((entry) => [entry.kind, entry]));

export function knownKind(apiVersion: string, kind: string): KnownKind | undefined {
  const found = byKind.get(kind);
  return found?.apiVersion === apiVersion ? found : undefined;
}

/** Looks up a kind by name, regardless of its API version. */
export function kindNamed(name: string): KnownKind | undefined {
  return byKind.get(name);
}

const roles = {
  Role: 'rbac.authorization.k8s.io/v1',
  RoleBinding: 'rbac.authorization.k8s.io/v1',
  ClusterRole: 'rbac.authorization.k8s.io/v1',
  ClusterRoleBinding: 'rbac.authorization.k8s.io/v1',
};

/** The successors of removed API versions by kind, or '' for none (Kubernetes deprecation guide). */
const removed: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'extensions/v1beta1': {
    DaemonSet: 'apps/v1',
    Deployment: 'apps/v1',
    ReplicaSet: 'apps/v1',
    NetworkPolicy: 'networking.k8s.io/v1',
  },
  'apps/v1beta1': { StatefulSet: 'apps/v1', Deployment: 'apps/v1' },
  'apps/v1beta2': {
    StatefulSet: 'apps/v1',
    DaemonSet: 'apps/v1',
    Deployment: 'apps/v1',
    ReplicaSet: 'apps/v1',
  },
  'policy/v1beta1': { PodDisruptionBudget: 'policy/v1', PodSecurityPolicy: '' },
  'batch/v1beta1': { CronJob: 'batch/v1' },
  'autoscaling/v2beta1': { HorizontalPodAutoscaler: 'autoscaling/v2' },
  'autoscaling/v2beta2': { HorizontalPodAutoscaler: 'autoscaling/v2' },
  'storage.k8s.io/v1beta1': { StorageClass: 'storage.k8s.io/v1' },
  'scheduling.k8s.io/v1beta1': { PriorityClass: 'scheduling.k8s.io/v1' },
  'rbac.authorization.k8s.io/v1alpha1': roles,
  'rbac.authorization.k8s.io/v1beta1': roles,
};

/** Returns the successor of a removed version: '' for none, and undefined if the version never existed. */
export function successorOf(apiVersion: string, kind: string): string | undefined {
  const versions = Object.hasOwn(removed, apiVersion) ? removed[apiVersion] : undefined;
  return versions && Object.hasOwn(versions, kind) ? versions[kind] : undefined;
}

/** Returns whether the kind is one of {@link kinds}, possibly in a removed version. */
export function isKnown(apiVersion: string, kind: string): boolean {
  return knownKind(apiVersion, kind) !== undefined || successorOf(apiVersion, kind) !== undefined;
}

/** Returns whether the linter validates objects of a type. */
export function isValidated({ apiVersion, kind }: Pick<KnownKind, 'apiVersion' | 'kind'>): boolean {
  return isKnown(apiVersion, kind) && kindNamed(kind)?.validated !== false;
}
