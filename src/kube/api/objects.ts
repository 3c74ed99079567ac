import { ApiError } from '../http/serverErrors.ts';
import type { Api } from './api.ts';
import type { RawObject } from './list.ts';
import type { Permission } from './types.ts';

/** Returns `/api/v1/namespaces/<ns>/pods/<name>`, optionally followed by a subresource such as `log`. */
export function podPath(pod: { namespace: string; name: string }, subresource?: string): string {
  const path = `/api/v1/namespaces/${encodeURIComponent(pod.namespace)}/pods/${encodeURIComponent(pod.name)}`;
  return subresource === undefined ? path : `${path}/${subresource}`;
}

export interface DeleteOptions {
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly gracePeriodSeconds?: number;
  readonly propagationPolicy?: 'Foreground' | 'Background' | 'Orphan';
  readonly signal?: AbortSignal;
}

/**
 * Deletes the object at `path`. If `uid` is set and the object was replaced, rejects with `conflict`.
 * Returns the terminating object, or a Status if the object is already gone.
 */
export async function deleteObject(
  client: Api,
  path: string,
  options: DeleteOptions = {},
): Promise<RawObject> {
  const { uid, resourceVersion, gracePeriodSeconds, propagationPolicy, signal } = options;
  return client.json<RawObject>({
    method: 'DELETE',
    path,
    body: {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      ...(uid === undefined ? {} : { preconditions: { uid, resourceVersion } }),
      ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
      ...(propagationPolicy === undefined ? {} : { propagationPolicy }),
    },
    ...(signal ? { signal } : {}),
  });
}

export const METADATA = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1';

/** Returns the object at `path`, or undefined if it doesn't exist. */
export async function getObject(
  client: Api,
  path: string,
  signal?: AbortSignal,
  timeout?: number,
  accept?: string,
): Promise<RawObject | undefined> {
  try {
    return await client.json<RawObject>({
      path,
      ...(signal ? { signal } : {}),
      ...(timeout === undefined ? {} : { timeout }),
      ...(accept ? { accept } : {}),
    });
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

export interface AccessAnswer {
  readonly allowed: boolean;
  /** The authorizer's explanation, or '' */
  readonly reason: string;
}

/** Returns whether the user has a permission. Any user is allowed to make this check. */
export async function accessReview(
  client: Api,
  question: Permission,
  signal?: AbortSignal,
): Promise<AccessAnswer> {
  const review = await client.json<{ status?: { allowed?: boolean; reason?: string } }>({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    body: {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes: question },
    },
    ...(signal ? { signal } : {}),
  });
  return { allowed: review.status?.allowed === true, reason: review.status?.reason ?? '' };
}
