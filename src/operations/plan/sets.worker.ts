import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { delay } from '../../base/timers.ts';
import { compareNames, parseOrdinal } from '../../state/objects/names.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { podRef } from '../../state/objects/refs.ts';
import type { PodRef, SetRef } from '../../state/rows/rows.ts';
import { trimPod, trimStatefulSet } from '../../state/objects/trim.ts';
import { templatesOf } from './claims.worker.ts';
import type { Api } from '../../kube/api/api.ts';
import { listAll, type RawObject } from '../../kube/api/list.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import type { RevisionPod, SetSpec } from '../../kube/auth/types.ts';
import { deleteObject, deletePod, getObject, podPath } from '../../kube/api/objects.ts';

/** The maximum number of attempts when another client changes an object between the read and the write. */
const ATTEMPTS = 10;
/** How long (ms) to wait for the controller to observe a change. */
const OBSERVED_WITHIN = 10_000;
const MERGE = 'application/merge-patch+json';

interface RawSpec {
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

/** @throws UserError (`conflict`) if the current number of pods isn't `from`, or if the set was replaced */
export async function scaleSet(
  client: Api,
  set: ConfirmedSet,
  { from, to }: { readonly from: number; readonly to: number },
  signal?: AbortSignal,
): Promise<void> {
  const path = `${setPath(set)}/scale`;
  await retryOnConflict(async () => {
    const live = await readSet(client, set, signal);
    const { replicas = 1 } = live['spec'] as RawSpec;
    if (replicas !== from) {
      throw new UserError({
        code: 'conflict',
        message: l10n.t(
          '{0} was scaled to {1} in the meantime. Your change was canceled.',
          set.name,
          replicas,
        ),
      });
    }
    await patch(client, path, { metadata: preconditions(live, set), spec: { replicas: to } }, MERGE, signal);
  });
}

async function retryOnConflict(change: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change();
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 409 || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Returns metadata that makes the server reject a patch if the set changes after `live` was read. */
function preconditions({ metadata }: RawObject, { kind, name, uid, generation }: ConfirmedSet): object {
  if (generation === undefined || generation === metadata?.['generation'])
    return { uid, resourceVersion: metadata?.resourceVersion };
  throw new UserError({
    code: 'conflict',
    message: l10n.t('{0} {1} was changed in the meantime. Your change was canceled.', kind, name),
    remedy: l10n.t('Run the command again.'),
  });
}

/**
 * Sets the partition of a rolling update. A partition of N leaves the first N pods unchanged.
 * @throws UserError (`conflict`) if the current partition isn't `from`
 */
export async function setPartition(
  client: Api,
  set: ConfirmedSet,
  { from, to }: { readonly from: number; readonly to: number },
  signal?: AbortSignal,
): Promise<void> {
  const { partition } = await readSetSpec(client, set, signal);
  if (partition !== from) {
    throw new UserError({
      code: 'conflict',
      message: l10n.t(
        'The partition of {0} was changed to {1} in the meantime. Your change was canceled.',
        set.name,
        partition,
      ),
    });
  }
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: to } };
  await patchSet(client, set, { spec: { updateStrategy } }, MERGE, signal);
}

/** Deletes the given pods, which would otherwise block an update. Skips pods that have since become ready or been replaced or deleted. */
export async function deleteUnready(
  client: Api,
  set: SetRef,
  pods: readonly PodRef[],
  signal?: AbortSignal,
): Promise<void> {
  if (pods.length === 0) return;
  await untilObserved(client, set, signal);
  for (const pod of pods) {
    try {
      await deleteIfUnready(client, pod, signal);
    } catch (error) {
      if (!(error instanceof UserError) || (error.code !== 'conflict' && error.code !== 'not-found'))
        throw error;
    }
  }
}

/** Deletes a pod unless it is ready. Returns whether it was deleted. @throws UserError like {@link deletePod} */
export async function deleteIfUnready(client: Api, pod: PodRef, signal?: AbortSignal): Promise<boolean> {
  for (let attempt = 1; ; attempt++) {
    const live = await getObject(client, podPath(pod), signal);
    const isSame = live?.metadata?.uid === pod.uid;
    if (isSame && isReady(trimPod(live))) return false;
    const resourceVersion = live?.metadata?.resourceVersion;
    try {
      await deletePod(client, pod, {
        ...(resourceVersion && { resourceVersion }),
        ...(signal && { signal }),
      });
      return true;
    } catch (error) {
      const isChanged = isSame && error instanceof UserError && error.code === 'conflict';
      if (!isChanged || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Waits until the controller has seen the latest change. Otherwise, it could re-create a deleted pod from the old template. */
async function untilObserved(client: Api, set: SetRef, signal?: AbortSignal): Promise<void> {
  const until = client.clock.now() + OBSERVED_WITHIN;
  for (;;) {
    const { metadata, status } = await readSet(client, set, signal);
    const { observedGeneration = 0 } = (status ?? {}) as { readonly observedGeneration?: number };
    if (observedGeneration >= Number(metadata?.['generation']) || client.clock.now() > until) return;
    await delay(client.clock, 100, signal);
  }
}

export function isReady({ conditions }: Pod): boolean {
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

/** Deletes only the set. Its pods and claims remain without an owner. @throws UserError (`conflict`) if it was replaced */
export async function orphanPods(client: Api, set: SetRef, signal?: AbortSignal): Promise<void> {
  const options = { uid: set.uid, propagationPolicy: 'Orphan' } as const;
  await deleteObject(client, setPath(set), { ...options, ...(signal ? { signal } : {}) });
}

export async function restartSet(client: Api, set: ConfirmedSet, signal?: AbortSignal): Promise<void> {
  const restartedAt = client.clock.date();
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date(restartedAt).toISOString() };
  await patchSet(client, set, { spec: { template: { metadata: { annotations } } } }, MERGE, signal);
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

async function patch(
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
