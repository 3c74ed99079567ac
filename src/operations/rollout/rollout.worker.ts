import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import { MERGE_PATCH, type Api } from '../../kube/api/api.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import { type ConfirmedSet, readSetSpec, patchSet, readSet } from '../plan/sets.worker.ts';
import { deleteIfUnready } from '../pods/deletePod.worker.ts';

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
      if (!(error instanceof UserError) || (error.code !== 'conflict' && error.code !== 'not-found'))
        throw error;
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
