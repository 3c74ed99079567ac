import * as vscode from 'vscode';
import { selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import { trimStatefulSet } from '../../state/objects/trim.ts';
import { assertPossible, type ConfirmDeps, confirmPlan } from '../confirm.ui.ts';
import { planRequests } from '../protocol.ts';

const PARTITION = ['spec.updateStrategy.rollingUpdate', 'spec.updateStrategy.rollingUpdate.partition'];

/** *Hold Rollout* keeps the remaining pods at their revision. Without a rollout, it holds all pods. */
export async function holdRollout(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const set = await selectedSet(deps.worker, arg, vscode.l10n.t('Hold Rollout'), 'StatefulSet');
  await confirmPlan(deps, {
    target: set,
    operation: { type: 'hold', set },
    message: (place) => vscode.l10n.t('Hold the rollout of StatefulSet {0} in {1}?', set.name, place),
    action: vscode.l10n.t('Hold'),
    known: () => ({ paths: PARTITION }),
  });
}

/** *Continue Rollout* updates only the next pod, or all remaining pods. */
export async function continueRollout(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const title = vscode.l10n.t('Continue Rollout');
  const set = await selectedSet(deps.worker, arg, title, 'StatefulSet');
  const { partition, replicas, start, status } = trimStatefulSet(
    await deps.worker.request(planRequests.readSet, { set }),
  );
  // Without a pending update, as after the rollback of a canary, the partition holds back no pod.
  const isUpToDate = status.updateRevision === status.currentRevision;
  const held = isUpToDate ? 0 : Math.min(partition, replicas);
  if (held > 1) await assertPossible(deps, set, [{ type: 'continue', set, pods: 'next' }]);
  const choices = [
    {
      label: vscode.l10n.t('Only {0}', `${set.name}-${start + held - 1}`),
      description: vscode.l10n.t('as a canary'),
      pods: 'next',
    },
    { label: vscode.l10n.t('All pods'), description: vscode.l10n.t('{0} remaining', held), pods: 'all' },
  ] as const;
  const placeHolder = vscode.l10n.t('Select the pods to update');
  const { pods } = held > 1 ? await pick(choices, { title, placeHolder }) : choices[1];
  await confirmPlan(deps, {
    target: set,
    operation: { type: 'continue', set, pods },
    message: (place) => vscode.l10n.t('Continue the rollout of StatefulSet {0} in {1}?', set.name, place),
    action: vscode.l10n.t('Continue'),
    ...(isUpToDate && { detail: vscode.l10n.t('This ends the hold.') }),
    known: () => ({ paths: PARTITION, continuesRollout: true }),
  });
}
