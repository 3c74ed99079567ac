import * as vscode from 'vscode';
import { cancelled, UserError } from '../../base/errors.ts';
import { notify, showDialog } from '../../host/notify.ts';
import { selectedSet } from '../../host/pickers.ts';
import { forEachSelected } from '../../host/selection.ts';
import { present } from '../../state/rows/present.ts';
import { checkClaims, confirmChange } from '../plan/confirm.ui.ts';
import { podRequests } from '../pods/protocol.ts';
import { rolloutRequests } from './protocol.ts';
import { rollBack, type RevisionDeps } from './revisions.ui.ts';
import { deletions } from './rolloutText.ts';

/**
 * *Unblock Rollout*: deletes outdated pods that aren't ready. The StatefulSet controller would wait for them and never replace
 * them. If the new pod template itself doesn't work, offers to roll back instead.
 */
export async function unblockRollout(deps: RevisionDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Unblock Rollout'), 'StatefulSet');
  const blocked = await worker.request(rolloutRequests.blockedRollout, { set });
  if (!blocked) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t("The rollout of {0} isn't blocked.", set.name),
      remedy: vscode.l10n.t('Expand {0} in the Sets view to see the state of its pods.', set.name),
    });
  }
  const pods = blocked.pods.flatMap(({ pod }) => pod?.ref ?? []);
  const causes = blocked.pods.map((row) => `${row.name}: ${present(row).description}`);
  if (blocked.by === 'template') {
    const action = vscode.l10n.t('Roll Back…');
    const answer = await showDialog({
      message: blocked.starting
        ? vscode.l10n.t("A pod with the new revision of StatefulSet {0} isn't ready yet.", set.name)
        : vscode.l10n.t("Pods with the new revision of StatefulSet {0} aren't becoming ready.", set.name),
      detail: [
        causes,
        ...(blocked.starting
          ? [vscode.l10n.t('The pod may still be starting. Its probes fail until startup is complete.')]
          : []),
        vscode.l10n.t("Deleting the pod wouldn't help. Fix the cause or roll back."),
      ],
      actions: [action],
    });
    if (answer !== action) throw cancelled();
    return rollBack(deps, arg ?? { row: { kind: 'statefulset', set } });
  }
  const claims = await checkClaims(deps, set, pods);
  const effect = vscode.l10n.t(
    "They run an outdated revision and aren't ready, so the StatefulSet waits for them. The deleted pods will be re-created with the correct revision.",
  );
  return confirmChange(deps, {
    message: vscode.l10n.t('Delete pods of StatefulSet {0} that block its rollout?', set.name),
    detail: [
      causes,
      claims.areKept ? `${effect} ${vscode.l10n.t('They keep their names and volumes.')}` : effect,
    ],
    claims,
    action: vscode.l10n.t('Delete'),
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: [{ verb: 'delete', resource: 'pods', namespace: set.namespace }],
    kubectl: deletions(pods),
    run: (dryRun) =>
      forEachSelected(
        pods,
        ({ name }) => name,
        async (pod) => {
          if (await worker.request(podRequests.deletePod, { pod, unlessReady: true, dryRun })) return;
          void notify('information', vscode.l10n.t("Pod {0} is ready now and wasn't deleted.", pod.name));
        },
      ),
  });
}
