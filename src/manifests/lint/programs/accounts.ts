import type { JsonValue } from '../../yaml/nodes.ts';
import type { Rights } from './agents.ts';

function metadata(name: string, namespace: string | undefined): JsonValue {
  return { name, ...(namespace === undefined ? {} : { namespace }) };
}

export function serviceAccount(name: string, namespace: string | undefined): JsonValue {
  return { apiVersion: 'v1', kind: 'ServiceAccount', metadata: metadata(name, namespace) };
}

/** Returns a ClusterRole and the ClusterRoleBinding that grants it to a ServiceAccount. */
export function clusterRights(
  name: string,
  namespace: string,
  rights: readonly Rights[],
): readonly JsonValue[] {
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  return [
    {
      apiVersion,
      kind: 'ClusterRole',
      metadata: { name },
      rules: rights.map(({ apiGroups, resources, verbs }) => ({ apiGroups, resources, verbs })),
    },
    {
      apiVersion,
      kind: 'ClusterRoleBinding',
      metadata: { name },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    },
  ];
}
