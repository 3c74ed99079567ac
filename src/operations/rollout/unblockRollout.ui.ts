import * as vscode from 'vscode';
import { cancelled } from '../../base/errors.ts';
import { fittingLines } from '../../base/shortened.ts';
import { showDialog } from '../../host/notify.ts';
import { selectedSet } from '../../host/pickers.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { kindsText } from '../../plans/model/kindsText.ts';
import { stepObjects } from '../../plans/model/refs.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import { present } from '../../views/text/present.ts';
import { assertPossible, type ConfirmDeps, confirmPlan } from '../confirm.ui.ts';
import { rolloutRequests } from './protocol.ts';
import { rollBack } from './revisions.ui.ts';

/**
 * *Unblock Rollout*: deletes outdated pods that aren't ready. The StatefulSet controller would wait for them
 * and never replace them. If the new pod template itself doesn't work, offers to roll back instead.
 */
export async function unblockRollout(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Unblock Rollout'), 'StatefulSet');
  const blocked = await worker.request(rolloutRequests.blockedRollout, { set });
  if (!blocked) {
    throw invalidError(
      vscode.l10n.t("The rollout of {0} isn't blocked.", set.name),
      vscode.l10n.t('Expand {0} in the Sets view to see the state of its pods.', set.name),
    );
  }
  const causes = blocked.pods.map(
    (row) => `${row.name}: ${rowCause(row)?.summary ?? present(row).description}`,
  );
  if (blocked.by === 'template') {
    await assertPossible(deps, set, [{ type: 'rollBack', set }]);
    const action = vscode.l10n.t('Roll Back…');
    const answer = await showDialog({
      message: blocked.starting
        ? vscode.l10n.t("A pod with the new revision of StatefulSet {0} isn't ready yet.", set.name)
        : vscode.l10n.t("Pods with the new revision of StatefulSet {0} aren't becoming ready.", set.name),
      detail: [
        fittingLines(causes),
        ...(blocked.starting
          ? [vscode.l10n.t('The pod may still be starting. Its probes fail until startup is complete.')]
          : []),
        vscode.l10n.t("Deleting the pod wouldn't help. Fix the cause or roll back."),
      ],
      actions: [action],
    });
    if (answer !== action) throw cancelled();
    return rollBack(deps, arg ?? { row: { type: 'statefulset', set } });
  }
  await confirmPlan(deps, {
    target: set,
    operation: { type: 'unblock', set },
    message: (place, { steps }) =>
      vscode.l10n.t(
        'Delete {0} to unblock the rollout in {1}?',
        kindsText(stepObjects(steps, 'deletePod'), { maxNames: 3 }),
        place,
      ),
    action: vscode.l10n.t('Delete'),
    known: () => ({ continuesRollout: true }),
  });
}
