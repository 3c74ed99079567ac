/** Kinds in the order of deletion. Kinds that aren't listed follow the workloads. */
const STEPS: readonly (readonly string[])[] = [
  // Webhooks and aggregated APIs would reject requests once the workloads that serve them are gone.
  ['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration', 'APIService'],
  ['HorizontalPodAutoscaler', 'PodDisruptionBudget'],
  ['CronJob', 'Job', 'StatefulSet', 'DaemonSet', 'Deployment', 'ReplicaSet', 'ReplicationController', 'Pod'],
  [], // everything else
  ['Ingress', 'NetworkPolicy', 'Service', 'Endpoints', 'EndpointSlice'],
  ['ConfigMap', 'Secret'],
  ['RoleBinding', 'ClusterRoleBinding'],
  ['Role', 'ClusterRole', 'ServiceAccount'],
  ['PersistentVolumeClaim'],
  ['PersistentVolume', 'StorageClass', 'PriorityClass', 'ResourceQuota', 'LimitRange'],
  ['CustomResourceDefinition'],
  ['Namespace'],
];
const OTHERS = STEPS.findIndex((kinds) => kinds.length === 0);

function step(kind: string): number {
  const at = STEPS.findIndex((kinds) => kinds.includes(kind));
  return at < 0 ? OTHERS : at;
}

/** Sorts each object before its dependencies. Ties are in reverse manifest order. */
export function deleteOrder<T extends { readonly kind: string }>(objects: readonly T[]): readonly T[] {
  return objects.toReversed().sort((a, b) => step(a.kind) - step(b.kind));
}

/** Sorts each object after its dependencies, and webhooks last. Ties stay in manifest order. */
export function applyOrder<T extends { readonly kind: string }>(objects: readonly T[]): readonly T[] {
  return deleteOrder(objects).toReversed();
}
