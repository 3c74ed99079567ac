import type { KubernetesObject, V1DaemonSet, V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { getObject, allItems, ifExists, typedClients } from '../../kube/api/typedClients.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json } from '../../kube/api/types.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { compareNames, parseOrdinal } from '../../state/objects/names.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { podRef, type SetRef } from '../../state/objects/refs.ts';
import { trimPod, trimStatefulSet } from '../../state/objects/trim.ts';
import { isOwnedBy, templatesOf } from './claims.worker.ts';
import type { RevisionPod, SetSpec } from './protocol.ts';

/** The maximum number of attempts when another client changes an object between the read and the write. */
export const ATTEMPTS = 10;

/** A StatefulSet or a DaemonSet. The fields of the other kind are missing. */
type AnySet = Json<V1StatefulSet> & Json<V1DaemonSet>;

/** The set that the user confirmed in a dialog. The change is canceled if the set's generation has changed since then. */
export interface ConfirmedSet extends SetRef {
  readonly generation?: number | undefined;
}

/**
 * Reads the parts of a set that determine the effect of a change.
 * @throws UserError (`conflict`) if the set was replaced or deleted
 */
export async function readSetSpec(client: Api, set: SetRef, signal?: AbortSignal): Promise<SetSpec> {
  const [live, autoscaler] = await Promise.all([
    readSet(client, set, signal),
    autoscalerOf(client, set, signal),
  ]);
  const { replicas = 1, ...spec } = live.spec ?? {};
  const { desiredNumberScheduled = 0 } = live.status ?? {};
  const { type, rollingUpdate: { partition = 0, maxUnavailable = 1 } = {} } = spec.updateStrategy ?? {};
  return {
    generation: Number(live.metadata?.generation),
    parallel: spec.podManagementPolicy === 'Parallel',
    pods: set.kind === 'StatefulSet' ? replicas : desiredNumberScheduled,
    firstOrdinal: spec.ordinals?.start ?? 0,
    updatesOnDelete: type === 'OnDelete',
    partition,
    unready: set.kind === 'StatefulSet' ? await unreadyPods(client, set, live, signal) : [],
    maxUnavailable: String(maxUnavailable),
    claimTemplates: templatesOf(live),
    deletesClaims: spec.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete',
    ...(autoscaler === undefined ? {} : { autoscaler }),
  };
}

/** Lists the pods that would block an update: they aren't ready, and the controller doesn't replace them itself. */
async function unreadyPods(
  client: Api,
  set: SetRef,
  live: AnySet,
  signal?: AbortSignal,
): Promise<readonly RevisionPod[]> {
  const { podManagementPolicy, start, partition, replicas, status } = trimStatefulSet(live);
  if (podManagementPolicy === 'Parallel' || status.ready >= replicas) return [];
  const pods = (await podsOf(client, set, { signal })).map(trimPod);
  return pods
    .filter((pod) => {
      const { meta, phase } = pod;
      const isReplaced = meta.deleting !== undefined || phase === 'Failed' || phase === 'Succeeded';
      return !isReady(pod) && !isReplaced && (parseOrdinal(set.name, meta.name) ?? -1) >= start + partition;
    })
    .sort((a, b) => compareNames(a.meta.name, b.meta.name))
    .map((pod) => ({ ...podRef(pod, set), revision: pod.revision }));
}

/** Lists the pods of a set. With `accept: METADATA_LIST`, the server sends only their metadata. */
export async function podsOf(
  client: Api,
  { namespace, uid }: SetRef,
  options: { readonly signal?: AbortSignal; readonly accept?: string },
): Promise<readonly V1Pod[]> {
  const { core } = await typedClients(client, options);
  return allItems(
    (page) => core.listNamespacedPod({ namespace, labelSelector: 'controller-revision-hash', ...page }),
    (pod) => isOwnedBy(pod, uid),
  );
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
export function preconditions({ metadata }: AnySet, { kind, name, uid, generation }: ConfirmedSet): object {
  if (generation === undefined || generation === metadata?.generation)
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
export async function orphanPods(
  client: Api,
  { kind, namespace, name, uid, resourceVersion }: SetRef & { readonly resourceVersion?: string },
  signal?: AbortSignal,
): Promise<void> {
  const { apps } = await typedClients(client, { signal });
  const body = { preconditions: { uid, resourceVersion }, propagationPolicy: 'Orphan' };
  if (kind === 'StatefulSet') await apps.deleteNamespacedStatefulSet({ namespace, name, body });
  else await apps.deleteNamespacedDaemonSet({ namespace, name, body });
}

/** Patches the set. @throws UserError (`conflict`) if it was changed, replaced or deleted */
export async function patchSet(
  client: Api,
  set: ConfirmedSet,
  patch: object,
  contentType: string,
  signal?: AbortSignal,
): Promise<void> {
  const { kind, namespace, name } = set;
  const { apps } = await typedClients(client, { signal, contentType });
  await retryOnConflict(async () => {
    const body = { ...patch, metadata: preconditions(await readSet(client, set, signal), set) };
    if (kind === 'StatefulSet') await apps.patchNamespacedStatefulSet({ namespace, name, body });
    else await apps.patchNamespacedDaemonSet({ namespace, name, body });
  });
}

/** @throws UserError (`conflict`) if the set was replaced or deleted */
export async function readSet(client: Api, set: SetRef, signal?: AbortSignal): Promise<AnySet> {
  const { kind, namespace, name } = set;
  const { apps } = await typedClients(client, { signal });
  const read =
    kind === 'StatefulSet'
      ? apps.readNamespacedStatefulSet({ namespace, name })
      : apps.readNamespacedDaemonSet({ namespace, name });
  return assertSame(await ifExists<AnySet>(read), set);
}

/** Reads a StatefulSet as raw JSON, so that re-creating it keeps the fields that the library doesn't know. */
export function readDefinition(
  client: Api,
  set: SetRef,
  signal?: AbortSignal,
): Promise<Json<V1StatefulSet> | undefined> {
  return getObject(client, apiPath('apps/v1', 'statefulsets', set), signal);
}

/** Returns an object if it is the expected one. @throws UserError (`conflict`) if it was replaced or deleted */
export function assertSame<T extends Json<KubernetesObject>>(
  found: T | undefined,
  { kind, name, uid }: { readonly kind: string; readonly name: string; readonly uid: string },
): T {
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
  const { autoscaling } = await typedClients(client, { signal });
  try {
    const [autoscaler] = await allItems(
      (page) => autoscaling.listNamespacedHorizontalPodAutoscaler({ namespace: set.namespace, ...page }),
      ({ spec }) => spec?.scaleTargetRef.kind === set.kind && spec.scaleTargetRef.name === set.name,
    );
    return autoscaler?.metadata?.name;
  } catch (error) {
    if (error instanceof ApiError && (error.status === 403 || error.status === 404)) return undefined;
    throw error;
  }
}
