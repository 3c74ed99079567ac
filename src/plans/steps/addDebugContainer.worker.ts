import type { V1EphemeralContainer } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Api } from '../../kube/api/api.ts';
import type { Json } from '../../kube/api/types.ts';
import { objectLabel } from '../model/changeText.ts';
import { patchSame, permissionOn } from './helpers/requests.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/** Adds an ephemeral container to a pod. */
export interface AddDebugContainerStep extends BaseStep {
  readonly type: 'addDebugContainer';
  readonly container: Json<V1EphemeralContainer>;
}

export const addDebugContainerHandler: StepHandler<AddDebugContainerStep> = {
  type: 'addDebugContainer',
  text: ({ object }) => l10n.t('Add a debug container to {0}', objectLabel(object)),
  // The container can't be removed, and is useless without a shell in it.
  permissions: ({ object }) => [
    permissionOn(object, 'patch', 'ephemeralcontainers'),
    permissionOn(object, 'create', 'exec'),
  ],
  // kubectl debug needs a file for volume mounts.
  kubectl: () => undefined,
  canDeleteData: () => false,
  simulate({ object, container }, { model }) {
    const pod = model.find(object);
    if (!pod) return;
    const path = ['spec', 'ephemeralContainers', { name: container.name ?? '' }, 'image'];
    model.update(pod, pod.raw, [{ type: 'value', path, before: undefined, after: container.image }]);
  },
  dryRun: (step, api, signal) => addDebugContainer(api, step, signal),
  run: (step, { client, signal }) => addDebugContainer(client, step, signal),
};

/** @throws UserError like {@link patchSame} */
export async function addDebugContainer(
  client: Api,
  { object, container }: Pick<AddDebugContainerStep, 'object' | 'container'>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const patch = { spec: { ephemeralContainers: [container] } };
  await patchSame(client, object, () => patch, {
    signal,
    subresource: 'ephemeralcontainers',
    isStrategic: true,
  });
}
