import * as l10n from '@vscode/l10n';
import type { V1ControllerRevision, V1Pod, V1PodTemplateSpec } from '@kubernetes/client-node';
import { toYaml } from '../../manifests/yaml/scalars.ts';
import { hasCode, UserError } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import { MERGE_PATCH, type Api, STRATEGIC_MERGE_PATCH } from '../../kube/api/api.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import { type ConfirmedSet, readSetSpec, patchSet, readSet, podsOf } from '../plan/sets.worker.ts';
import { deleteIfUnready } from '../pods/deletePod.worker.ts';
import { METADATA_LIST } from '../../kube/api/list.ts';
import { allItems, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { isOwnedBy } from '../plan/claims.worker.ts';
import { explainChange } from '../plan/explainChange.worker.ts';
import type { Revision } from './protocol.ts';

/** How long (ms) to wait for the controller to observe a change. */
const OBSERVED_WITHIN = 10_000;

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
  await patchSet(client, set, { spec: { updateStrategy } }, MERGE_PATCH, signal);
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
      if (!hasCode(error, 'conflict', 'not-found')) throw error;
    }
  }
}

/** Waits until the controller has seen the latest change. Otherwise, it could re-create a deleted pod from the old template. */
async function untilObserved(client: Api, set: SetRef, signal?: AbortSignal): Promise<void> {
  const isObserved = async (): Promise<boolean> => {
    const { metadata, status } = await readSet(client, set, signal);
    return (status?.observedGeneration ?? 0) >= Number(metadata?.generation);
  };
  await poll(isObserved, { clock: client.clock, interval: 100, timeout: OBSERVED_WITHIN, signal });
}

export async function restartSet(client: Api, set: ConfirmedSet, signal?: AbortSignal): Promise<void> {
  const restartedAt = client.clock.date();
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date(restartedAt).toISOString() };
  await patchSet(client, set, { spec: { template: { metadata: { annotations } } } }, MERGE_PATCH, signal);
}

interface SetRevision extends V1ControllerRevision {
  /** The patch that restores the revision. It replaces the whole pod template. The library leaves it as raw JSON. */
  data: { readonly spec: { readonly template: Json<V1PodTemplateSpec> & { readonly $patch?: string } } };
}

/** Lists a set's revisions, newest first. The newest revision is the current one. */
export async function listRevisions(
  client: Api,
  set: SetRef,
  signal?: AbortSignal,
): Promise<readonly Revision[]> {
  const [revisions, pods] = await Promise.all([
    revisionsOf(client, set, signal),
    podsOf(client, set, { signal, accept: METADATA_LIST }),
  ]);
  return revisions.map(({ metadata, revision, data }, i) => {
    const before = revisions[i + 1]?.data;
    const name = metadata?.name ?? '';
    // StatefulSet pods are labeled with the revision's full name. DaemonSet pods are labeled with only the hash.
    const labels = [name, name.slice(set.name.length + 1)];
    const { $patch: _, ...template } = data.spec.template;
    return {
      name,
      number: revision,
      created: Number(metadata?.creationTimestamp),
      images: (template.spec?.containers ?? []).flatMap(({ image }) => image ?? []),
      changes: before ? explainChange({ ...before }, { ...data }) : [],
      pods: pods.filter((pod) => labels.includes(revisionOf(pod))).map((pod) => pod.metadata?.name ?? ''),
      template: toYaml(template),
    };
  });
}

/**
 * Rolls a set back from one revision to another, as `kubectl rollout undo` does.
 * @throws UserError (`conflict`) if `from` isn't the current revision, or if the set was replaced
 */
export async function rollBack(
  client: Api,
  set: ConfirmedSet,
  { from, to }: { readonly from: string; readonly to: string },
  signal?: AbortSignal,
): Promise<void> {
  await readSet(client, set, signal);
  const revisions = await revisionsOf(client, set, signal);
  const revision = revisions.find(({ metadata }) => metadata?.name === to);
  if (!revision) {
    throw new UserError({
      code: 'not-found',
      message: l10n.t('Revision {0} no longer exists.', to),
      remedy: l10n.t('Old revisions are deleted. To keep more, increase revisionHistoryLimit.'),
    });
  }
  if (revisions[0]?.metadata?.name !== from) {
    throw new UserError({
      code: 'conflict',
      message: l10n.t('{0} was changed in the meantime. Nothing was rolled back.', set.name),
      remedy: l10n.t('Compare the revisions again.'),
    });
  }
  await patchSet(client, set, revision.data, STRATEGIC_MERGE_PATCH, signal);
}

/** Lists a set's ControllerRevisions, newest first. */
async function revisionsOf(
  client: Api,
  { namespace, uid }: SetRef,
  signal?: AbortSignal,
): Promise<readonly SetRevision[]> {
  const { apps } = await typedClients(client, { signal });
  const revisions = await allItems(
    (page) => apps.listNamespacedControllerRevision({ namespace, ...page }),
    (revision) => isOwnedBy(revision, uid),
  );
  return (revisions as SetRevision[]).sort((a, b) => b.revision - a.revision);
}

function revisionOf({ metadata }: V1Pod): string {
  return metadata?.labels?.['controller-revision-hash'] ?? '';
}
