import type { V1ListMeta, V1Pod } from '@kubernetes/client-node';
import { UserError } from '../../base/errors.ts';
import { ApiError } from '../http/serverErrors.ts';
import type { Api } from './api.ts';
import type { createClients, RequestOptions } from './httpApi.ts';
import type { Permission, RawObject } from './types.ts';

export type TypedClients = ReturnType<typeof createClients>;

/**
 * Returns the generated clients of `@kubernetes/client-node`. They send each request through `api` with
 * `options`, and reject with its errors. Patches are merge patches unless `contentType` is set. The first
 * call loads the library.
 *
 * The clients turn times into Dates and drop unknown fields, except in patches. To read an object that is
 * shown as YAML or sent back to the server, use `getObject`.
 */
export async function typedClients(api: Api, options: RequestOptions = {}): Promise<TypedClients> {
  return (await import('./httpApi.ts')).createClients(api, options);
}

/** Returns undefined if the object doesn't exist, or can't exist because its name is invalid. */
export async function ifExists<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    if (error instanceof UserError && error.reason === 'BadName') return undefined;
    throw error;
  }
}

/** The library converts a page without a pause, which takes about 0.1 ms per pod. */
const PAGE_SIZE = 500;

/** Calls a generated client's list method for each page, and returns the items that pass `keep`. */
export async function allItems<T>(
  list: (page: {
    limit: number;
    _continue?: string;
  }) => Promise<{ items?: readonly T[] | null; metadata?: V1ListMeta }>,
  keep: (item: T) => boolean = () => true,
): Promise<T[]> {
  const kept: T[] = [];
  let token: string | undefined;
  do {
    const { items, metadata } = await list({ limit: PAGE_SIZE, _continue: token });
    for (const item of items ?? []) if (keep(item)) kept.push(item);
    token = metadata?._continue;
  } while (token);
  return kept;
}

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

/** Returns whether the user has a permission, and the authorizer's reason or ''. Any user may ask. */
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
