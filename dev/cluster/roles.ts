import type { Objects } from './objects.ts';
import { eventually } from '../lib/waiting.ts';

const apiVersion = 'rbac.authorization.k8s.io/v1';

/**
 * Waits until all earlier changes of roles and bindings are in effect. The API server reads them from one
 * watch for each kind, so they are in effect as soon as a newer object of each kind is.
 */
export async function untilRolesApply(cluster: Objects): Promise<void> {
  await Promise.all(['Role', 'ClusterRole'].map((kind) => untilNewRoleApplies(cluster, kind)));
}

async function untilNewRoleApplies(cluster: Objects, kind: string): Promise<void> {
  const name = `barrier-${crypto.randomUUID()}`;
  const [namespace, resource, verb] = ['default', 'barriers', 'get'];
  const metadata = { name };
  const rules = [{ apiGroups: [''], resources: [resource], verbs: [verb] }];
  const subjects = [{ kind: 'User', name }];
  await cluster.create(
    namespace,
    { apiVersion, kind, metadata, rules },
    { apiVersion, kind: `${kind}Binding`, metadata, roleRef: { kind, name }, subjects },
  );
  const review = { spec: { user: name, resourceAttributes: { namespace, resource, verb } } };
  await eventually(`a new ${kind} to apply`, async () => {
    const path = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
    return (await cluster.api.create<{ status: { allowed: boolean } }>(path, review)).status.allowed;
  });
  for (const each of [`${kind}Binding`, kind]) await cluster.delete(each.toLowerCase(), name, namespace);
}
