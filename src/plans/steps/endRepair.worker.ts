import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import type { Api } from '../../kube/api/api.ts';
import { readPod } from '../../kube/api/typedClients.ts';
import { objectLabel } from '../model/changeText.ts';
import type { StepObject } from '../model/refs.ts';
import { deletePod, deletePodHandler } from './deletePod.worker.ts';
import { patchSame, permissionOn } from './helpers/requests.worker.ts';
import { waitForKubelet } from './helpers/waitForKubelet.worker.ts';
import type { BaseStep, StepHandler } from './stepHandler.ts';

/**
 * Ends all containers of a pod, and only then deletes it. After a deletion alone, the successor could start
 * beside the repair container: if the grace period is 0, or if a DaemonSet has `maxSurge`. If the step is
 * interrupted, the controller deletes the ended pod.
 */
export interface EndRepairStep extends BaseStep {
  readonly type: 'endRepair';
}

export const endRepairHandler: StepHandler<EndRepairStep> = {
  type: 'endRepair',
  isSlow: true,
  text: ({ object }) => l10n.t('End the repair container of {0}, then delete the pod', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'patch'), permissionOn(object, 'delete')],
  kubectl: () => undefined,
  canDeleteData: () => false,
  simulate: ({ object }, simulation) =>
    deletePodHandler.simulate({ type: 'deletePod', extra: false, object }, simulation),
  async dryRun(step, api, signal) {
    await expire(api, step.object, signal);
    await deletePod(api, step, signal);
  },
  async run(step, runner, report) {
    const { client, signal } = runner;
    const { namespace = '', name, uid } = step.object;
    await expire(client, step.object, signal);
    const isDone = async (): Promise<boolean> => {
      const pod = await readPod(client, { namespace, name }, signal);
      return pod?.metadata?.uid !== uid || pod?.status?.phase === 'Failed';
    };
    const text = l10n.t('Waiting for {0} to stop', name);
    await waitForKubelet(step.object, runner, report, { text, isDone });
    await deletePod(client, step, signal).catch((error: unknown) => {
      // The controller was faster.
      if (!hasCode(error, 'conflict', 'not-found')) throw error;
    });
  },
};

/**
 * The kubelet kills a pod after its deadline. It reports the phase `Failed` only when no container runs
 * (`mergePodStatus` in pkg/kubelet/status).
 */
async function expire(api: Api, pod: StepObject, signal: AbortSignal | undefined): Promise<void> {
  await patchSame(api, pod, () => ({ spec: { activeDeadlineSeconds: 1 } }), { signal });
}
