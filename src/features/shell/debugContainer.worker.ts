import type { V1ContainerStatus } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { poll } from '../../base/waiting.ts';
import type { Client } from '../../kube/client.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { podGone, readSamePod } from '../../state/session/stream.ts';

/**
 * Waits until a debug container runs. There is no time limit, because pulling an image can take long.
 * @throws UserError if the container can't start or has ended, if the pod is gone, or `cancelled`
 */
export async function untilDebuggerRuns(
  client: Client,
  pod: PodRef,
  container: string,
  signal: AbortSignal,
): Promise<void> {
  const isRunning = async (): Promise<boolean> => {
    const live = await readSamePod(client, pod, signal);
    const hasEnded = ['Succeeded', 'Failed'].includes(live.status?.phase ?? '');
    if (live.metadata?.deletionTimestamp || hasEnded) throw podGone(pod);
    const status = live.status?.ephemeralContainerStatuses?.find(({ name }) => name === container);
    const failure = status && findStartError(status);
    if (failure) throw failure;
    return status?.state?.running !== undefined;
  };
  await poll(isRunning, { clock: client.clock, interval: 500, signal });
}

function findStartError({
  image,
  state: { waiting, terminated } = {},
}: V1ContainerStatus): UserError | undefined {
  const { reason = 'ContainerCreating', message = reason } = waiting ?? {};
  // The kubelet may report a failed start before it reports the container as terminated.
  if (terminated || reason === 'RunContainerError') {
    const cause = terminated ? terminated.message || l10n.t('exit code {0}', terminated.exitCode) : message;
    return new UserError({
      code: 'invalid',
      message: l10n.t('The debug container ended: {0}', cause),
      remedy: l10n.t('Check that the image in kubesets.debugImage has /bin/sh and sleep, and try again.'),
    });
  }
  if (reason === 'ContainerCreating' || reason === 'PodInitializing') return undefined;
  // The reasons are in k8s.io/kubernetes/pkg/kubelet/images/types.go.
  if (/Image|Registry|Signature/.test(reason)) {
    return new UserError({
      code: 'not-found',
      reason,
      message: l10n.t("Can't pull debug image {0}: {1}", image, message),
      remedy: l10n.t("Set kubesets.debugImage to an image that the pod's node can pull, and try again."),
    });
  }
  return new UserError({
    code: 'invalid',
    reason,
    message: l10n.t("The debug container can't start: {0}", message),
    remedy: l10n.t(
      'The node keeps trying. Run the command again, or set another image in kubesets.debugImage.',
    ),
  });
}
