import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { listAll, type RawObject } from '../../kube/api/list.ts';
import { deleteObject, getObject } from '../../kube/api/objects.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { compareNames, parseOrdinal } from '../../state/objects/names.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { podRef, type SetRef } from '../../state/objects/refs.ts';
import { trimPod, trimStatefulSet } from '../../state/objects/trim.ts';
import { templatesOf } from './claims.worker.ts';
import type { RevisionPod, SetSpec } from './protocol.ts';

/** The maximum number of attempts when another client changes an object between the read and the write. */
export const ATTEMPTS = 10;
export const MERGE = 'application/merge-patch+json';

export interface RawSpec {
  readonly replicas?: number;
  readonly podManagementPolicy?: string;
  readonly ordinals?: { readonly start?: number };
  readonly updateStrategy?: {
    readonly type?: string;
    readonly rollingUpdate?: { readonly partition?: number; readonly maxUnavailable?: number | string };
  };
  readonly persistentVolumeClaimRetentionPolicy?: { readonly whenScaled?: string };
}

interface RawStatus {
  readonly desiredNumberScheduled?: number;
}

/** The set that the user confirmed in a dialog. The change is canceled if the set's generation has changed since then. */
export interface ConfirmedSet extends SetRef {
  readonly generation?: number | undefined;
}

/**
 * Reads the parts of a set that determine the effect of a change.
 * @throws UserError (`conflict`) if the set was replaced or deleted
 */
export async function readSetSpec(client: Api, set: SetRef, signal?: AbortSignal): Promise<SetSpec> {
  const [found, autoscaler] = await Promise.all([
    getObject(client, setPath(set), signal),
    autoscalerOf(client, set, signal),
  ]);
  const live = assertSame(found, set);
  const { replicas = 1, ...spec } = live['spec'] as RawSpec;
  const { desiredNumberScheduled = 0 } = (live['status'] ?? {}) as RawStatus;
  const { type, rollingUpdate: { partition = 0, maxUnavailable = 1 } = {} } = spec.updateStrategy ?? {};
  return {
    generation: Number(live.metadata?.['generation']),
    parallel: spec.podManagementPolicy === 'Parallel',
    pods: set.kind === 'StatefulSet' ? replicas : desiredNumberScheduled,
    firstOrdinal: spec.ordinals?.start ?? 0,
    updatesOnDelete: type === 'OnDelete',
    partition,
    unready: set.kind === 'StatefulSet' ? await unreadyPods(client, set, live, signal) : [],
    maxUnavailable: String(maxUnavailable),
    claimTemplates: set.kind === 'StatefulSet' ? templatesOf(live) : [],
    deletesClaims: spec.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete',
    ...(autoscaler === undefined ? {} : { autoscaler }),
  };
}

/** Lists the pods that would block an update: they aren't ready, and the controller doesn't replace them itself. */
async function unreadyPods(
  client: Api,
  set: SetRef,
  live: RawObject,
  signal?: AbortSignal,
): Promise<readonly RevisionPod[]> {
  const { podManagementPolicy, start, partition, replicas, status } = trimStatefulSet(live);
  if (podManagementPolicy === 'Parallel' || status.ready >= replicas) return [];
  const pods = (await ownedBy(client, set, 'api/v1', 'pods', signal)).map(trimPod);
  return pods
    .filter((pod) => {
      const { meta, phase } = pod;
      const isReplaced = meta.deleting !== undefined || phase === 'Failed' || phase === 'Succeeded';
      return !isReady(pod) && !isReplaced && (parseOrdinal(set.name, meta.name) ?? -1) >= start + partition;
    })
    .sort((a, b) => compareNames(a.meta.name, b.meta.name))
    .map((pod) => ({ ...podRef(pod, set), revision: pod.revision }));
}

export async function ownedBy(
  client: Api,
  { namespace, uid }: SetRef,
  api: string,
  plural: string,
  signal?: AbortSignal,
): Promise<readonly RawObject[]> {
  const { objects } = await listAll<RawObject>({
    client,
    path: `/${api}/namespaces/${encodeURIComponent(namespace)}/${plural}`,
    query: { labelSelector: plural === 'pods' ? 'controller-revision-hash' : undefined },
    trim: (object) => object as RawObject,
    ...(signal ? { signal } : {}),
  });
  return objects.filter(({ metadata }) => {
    const owners = (metadata?.['ownerReferences'] ?? []) as readonly { readonly uid: string }[];
    return owners.some((owner) => owner.uid === uid);
  });
}

export async function retryOnConflict(change: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change();
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 409 || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Returns metadata that makes the server reject a patch if the set changes after `live` was read. */
export function preconditions(
  { metadata }: RawObject,
  { kind, name, uid, generation }: ConfirmedSet,
): object {
  if (generation === undefined || generation === metadata?.['generation'])
    return { uid, resourceVersion: metadata?.resourceVersion };
  throw new UserError({
    code: 'conflict',
    message: l10n.t('{0} {1} was changed in the meantime. Your change was canceled.', kind, name),
    remedy: l10n.t('Run the command again.'),
  });
}

export function isReady({ conditions }: Pod): boolean {
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

/** Deletes only the set. Its pods and claims remain without an owner. @throws UserError (`conflict`) if it was replaced */
export async function orphanPods(client: Api, set: SetRef, signal?: AbortSignal): Promise<void> {
  const options = { uid: set.uid, propagationPolicy: 'Orphan' } as const;
  await deleteObject(client, setPath(set), { ...options, ...(signal ? { signal } : {}) });
}

/** Patches the set. @throws UserError (`conflict`) if it was changed, replaced or deleted */
export async function patchSet(
  client: Api,
  set: ConfirmedSet,
  body: object,
  contentType: string,
  signal?: AbortSignal,
): Promise<void> {
  await retryOnConflict(async () => {
    const metadata = preconditions(await readSet(client, set, signal), set);
    await patch(client, setPath(set), { ...body, metadata }, contentType, signal);
  });
}

export async function patch(
  client: Api,
  path: string,
  body: object,
  contentType: string,
  signal?: AbortSignal,
): Promise<void> {
  await client.json({ method: 'PATCH', path, body, contentType, ...(signal ? { signal } : {}) });
}

export function setPath({ kind, namespace, name }: SetRef): string {
  const plural = kind === 'StatefulSet' ? 'statefulsets' : 'daemonsets';
  return `/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/${plural}/${encodeURIComponent(name)}`;
}

/** @throws UserError (`conflict`) if the set was replaced or deleted */
export async function readSet(client: Api, set: SetRef, signal?: AbortSignal): Promise<RawObject> {
  return assertSame(await getObject(client, setPath(set), signal), set);
}

/** Returns an object if it is the expected one. @throws UserError (`conflict`) if it was replaced or deleted */
export function assertSame(
  found: RawObject | undefined,
  { kind, name, uid }: { readonly kind: string; readonly name: string; readonly uid: string },
): RawObject {
  if (found?.metadata?.uid === uid) return found;
  throw new UserError({
    code: 'conflict',
    message: found
      ? l10n.t('{0} {1} was replaced in the meantime. Your change was canceled.', kind, name)
      : l10n.t('{0} {1} was deleted in the meantime.', kind, name),
  });
}

/** Returns the name of the HorizontalPodAutoscaler that controls the number of pods, if the user is allowed to list autoscalers. */
async function autoscalerOf(client: Api, set: SetRef, signal?: AbortSignal): Promise<string | undefined> {
  if (set.kind !== 'StatefulSet') return undefined;
  const path = `/apis/autoscaling/v2/namespaces/${encodeURIComponent(set.namespace)}/horizontalpodautoscalers`;
  try {
    const { items = [] } = await client.json<{ readonly items?: readonly RawObject[] }>({
      path,
      ...(signal ? { signal } : {}),
    });
    return items.find((one) => {
      const { scaleTargetRef } = one['spec'] as { readonly scaleTargetRef: { kind: string; name: string } };
      return scaleTargetRef.kind === set.kind && scaleTargetRef.name === set.name;
    })?.metadata?.name;
  } catch (error) {
    if (error instanceof ApiError && (error.status === 403 || error.status === 404)) return undefined;
    throw error;
  }
}
