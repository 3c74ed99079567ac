import { UserError } from '../../../base/errors.ts';
import { poll } from '../../../base/waiting.ts';
import { type Api, MERGE_PATCH, STRATEGIC_MERGE_PATCH } from '../../../kube/api/api.ts';
import { listAll } from '../../../kube/api/list.ts';
import { apiPath } from '../../../kube/api/paths.ts';
import { getObject, METADATA } from '../../../kube/api/typedClients.ts';
import type { Permission, RawObject } from '../../../kube/api/types.ts';
import { ApiError } from '../../../kube/http/serverErrors.ts';
import type { SetRef } from '../../../state/objects/refs.ts';
import { diff } from '../../model/diff.ts';
import { changedError, missingError } from '../../model/errors.ts';
import { type AnySet, createItem, groupOf, type PodItem, types } from '../../model/item.ts';
import { difference, merged, stableContent } from '../../model/mergePatch.ts';
import type { StepObject } from '../../model/refs.ts';
import { isAvailable } from '../../model/sets.ts';

// The requests that several steps share. They use raw JSON, because a step's object can be of any kind.

export const FIELD_MANAGER = 'kube-sets';

/** The maximum number of attempts when another client changes an object between the read and the write. */
const ATTEMPTS = 10;
/** How long (ms) to wait for a controller to observe a change. */
const OBSERVED_WITHIN = 30_000;

export function pathOf(object: StepObject): string {
  return apiPath(object.apiVersion, object.resource, object);
}

/** Reads a step's object. @throws UserError (`conflict`) if it is gone, or its UID or generation differs */
export async function readSame<T extends RawObject = RawObject>(
  client: Api,
  object: StepObject,
  signal: AbortSignal | undefined,
  accept?: string,
): Promise<T> {
  const { uid, generation } = object;
  const live = await getObject<T>(client, pathOf(object), signal, accept);
  if (!live || (uid !== undefined && live.metadata?.uid !== uid)) throw missingError(object, live);
  if (generation === undefined || generation === live.metadata?.generation) return live;
  throw changedError(object);
}

/** @throws UserError (`conflict`) if the set was replaced or deleted */
export function readSet(client: Api, set: SetRef, signal?: AbortSignal): Promise<AnySet> {
  return readSame(client, { ...set, ...types[set.kind] }, signal);
}

/** Returns the names of a set's pods that are ready, and aren't terminating. */
export async function listReadyPods(
  client: Api,
  set: AnySet,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const pods = await listPodsOf(client, set, signal, (raw) => createItem(types.Pod, raw) as PodItem);
  return new Set(pods.filter(isAvailable).map((pod) => pod.name));
}

/** Returns what `trim` keeps of each pod that a set controls. */
export async function listPodsOf<T>(
  client: Api,
  { metadata: { namespace, uid } = {}, spec = {} }: AnySet,
  signal: AbortSignal,
  trim: (pod: RawObject) => T,
): Promise<readonly T[]> {
  const labels = Object.entries(spec.selector?.matchLabels ?? {}).map(([key, value]) => `${key}=${value}`);
  const isOwn = ({ metadata }: RawObject): boolean =>
    metadata?.ownerReferences?.some((owner) => owner.controller && owner.uid === uid) === true;
  const { objects } = await listAll({
    client,
    path: apiPath('v1', 'pods', { namespace }),
    query: { labelSelector: labels.join() },
    signal,
    trim: (raw) => (isOwn(raw as RawObject) ? [trim(raw as RawObject)] : []),
  });
  return objects.flat(1) as readonly T[];
}

/** Creates an object, and returns the server's response. */
export function createObject(
  api: Api,
  { apiVersion, kind, resource, namespace }: Omit<StepObject, 'name'>,
  object: object,
  options: Pick<Parameters<Api['json']>[0], 'signal' | 'query'>,
): Promise<RawObject> {
  const path = apiPath(apiVersion, resource, { namespace });
  return api.json({ ...options, method: 'POST', path, body: { ...object, apiVersion, kind } });
}

export async function retryOnConflict<T>(change: (attempt: number) => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change(attempt);
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 409 || attempt === ATTEMPTS) throw error;
    }
  }
}

interface Patch {
  readonly metadata?: object;
  readonly spec?: object;
}

interface PatchOptions {
  readonly signal?: AbortSignal;
  readonly subresource?: string;
  /** Adds the items of a list to the existing ones. */
  readonly isStrategic?: boolean;
  readonly fieldValidation?: 'Strict';
  /** Makes {@link patchSame} read the whole object instead of its metadata. */
  readonly readsAll?: boolean;
}

/**
 * Patches an object, unless `patchOf` returns undefined. The server rejects the patch if the object has
 * changed since `patchOf` saw it. Returns the server's response.
 * @throws UserError like {@link readSame}
 */
export function patchSame(
  client: Api,
  object: StepObject,
  patchOf: (live: RawObject) => Patch | undefined,
  options: PatchOptions = {},
): Promise<RawObject | undefined> {
  return retryOnConflict(async () => {
    const live = await readSame(client, object, options.signal, options.readsAll ? undefined : METADATA);
    const patch = patchOf(live);
    return patch && sendPatch(client, object, live, patch, options);
  });
}

/**
 * Tries a patch, and returns what the server would change beyond it, as a merge patch. `api` must send dry
 * runs. `known` is the whole object, if it has just been read.
 * @throws UserError like {@link readSame}, or if the server rejects the patch
 */
export function tryPatch(
  api: Api,
  object: StepObject,
  patch: Patch,
  options: PatchOptions,
  known?: RawObject,
): Promise<object | undefined> {
  return retryOnConflict(async (attempt) => {
    const live = attempt === 1 && known ? known : await readSame(api, object, options.signal);
    const response = await sendPatch(api, object, live, patch, options);
    const expected = merged(live, patch) as RawObject;
    if (options.subresource !== 'scale') return findMutation(expected, response);
    const { replicas = 0 } = (response as AnySet).spec ?? {};
    return findMutation(expected, merged(expected, { spec: { replicas } }) as RawObject);
  });
}

/** Returns the merge patch from `expected` to `actual`, or undefined if they are the same. */
export function findMutation(expected: RawObject, actual: RawObject): object | undefined {
  if (diff(expected, actual).length === 0) return undefined;
  return difference(stableContent(expected), stableContent(actual)) as object;
}

function sendPatch(
  client: Api,
  object: StepObject,
  live: RawObject,
  patch: Patch,
  { signal, subresource, fieldValidation, ...options }: PatchOptions,
): Promise<RawObject> {
  const isStrategic = options.isStrategic ?? JSON.stringify(patch).includes('"$patch"');
  const { uid, resourceVersion } = live.metadata ?? {};
  return client.json({
    method: 'PATCH',
    path: subresource === undefined ? pathOf(object) : `${pathOf(object)}/${subresource}`,
    query: { fieldManager: FIELD_MANAGER, fieldValidation },
    contentType: isStrategic ? STRATEGIC_MERGE_PATCH : MERGE_PATCH,
    body: { ...patch, metadata: { ...patch.metadata, uid, resourceVersion } },
    signal,
  });
}

/** Returns the error for a write that admission accepts, but changes in a way that defeats its purpose. */
export function mutatedError(message: string): UserError {
  return new UserError({ code: 'invalid', reason: 'Mutated', message });
}

/** Waits until the controller has seen the latest change of a set. Returns false after a timeout. */
export async function untilObserved(client: Api, set: StepObject, signal?: AbortSignal): Promise<boolean> {
  const isObserved = async (): Promise<boolean> => {
    const { metadata, status } = await readSame<AnySet>(client, { ...set, generation: undefined }, signal);
    return (status?.observedGeneration ?? 0) >= Number(metadata?.generation);
  };
  const { clock } = client;
  return (await poll(isObserved, { clock, interval: 100, timeout: OBSERVED_WITHIN, signal })) === true;
}

/** Omits the name for pods and claims, because a change can affect thousands of them. */
export function permissionOn(object: StepObject, verb: string, subresource?: string): Permission {
  const { resource, namespace, name } = object;
  const isNamed = verb !== 'create' && ![types.Pod, types.Claim].some((type) => type.resource === resource);
  return { verb, group: groupOf(object), resource, subresource, namespace, name: isNamed ? name : undefined };
}
