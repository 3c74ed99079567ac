import type { V1Pod } from '@kubernetes/client-node';
import type { Api } from './api.ts';
import { ifExists, typedClients } from './typedClients.ts';
import type { Permission, RawObject } from './types.ts';

export const METADATA = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1';

/** Returns the object at `path` as raw JSON with all its fields, or undefined if it doesn't exist. */
export function getObject<T = RawObject>(
  client: Api,
  path: string,
  signal?: AbortSignal,
  accept?: string,
): Promise<T | undefined> {
  return ifExists(client.json<T>({ path, signal, accept }));
}

/** Returns the pod with this name, or undefined if there is none. */
export async function readPod(
  client: Api,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  signal?: AbortSignal,
): Promise<V1Pod | undefined> {
  const { core } = await typedClients(client, { signal });
  return ifExists(core.readNamespacedPod({ namespace, name }));
}

/** Returns whether the user has a permission, and the authorizer's explanation or ''. Any user is allowed to make this check. */
export async function accessReview(
  client: Api,
  resourceAttributes: Permission,
  signal?: AbortSignal,
): Promise<{ readonly allowed: boolean; readonly reason: string }> {
  const { authorization } = await typedClients(client, { signal });
  const body = { spec: { resourceAttributes } };
  const { status } = await authorization.createSelfSubjectAccessReview({ body });
  return { allowed: status?.allowed === true, reason: status?.reason ?? '' };
}
