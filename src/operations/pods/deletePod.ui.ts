import * as vscode from 'vscode';
import { selectedPods, type SelectedPod } from '../../host/pickers.ts';
import { forEachSelected } from '../../host/selection.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { deletions, podDeletions } from '../rollout/rolloutText.ts';
import { podRequests } from './protocol.ts';

/** *Delete Pod* deletes the selected pods by UID, so that it can't delete a re-created one. */
export async function deletePod(
  { worker, settings }: ConfirmDeps,
  ...args: readonly unknown[]
): Promise<void> {
  const targets = await selectedPods(worker, args, vscode.l10n.t('Delete Pod'));
  const pods = targets.map(({ pod }) => pod.ref);
  const [first] = pods;
  if (!first) return;
  const one = pods.length === 1;
  const claims = await checkClaims({ worker }, first, pods);
  await confirmChange(
    { worker, settings },
    {
      message: one
        ? vscode.l10n.t('Delete pod {0}?', first.name)
        : vscode.l10n.t('Delete {0} pods?', pods.length),
      detail: [
        ...(one ? [] : [pods.map(({ namespace, name }) => `${namespace}/${name}`)]),
        consequences(targets, claims.areKept),
      ],
      claims,
      action: vscode.l10n.t('Delete'),
      name: one ? first.name : first.context,
      target: first,
      ...(one ? { namespace: first.namespace } : {}),
      needs: podDeletions(pods),
      kubectl: deletions(pods),
      run: (dryRun) =>
        forEachSelected(
          pods,
          ({ name }) => name,
          (pod) => worker.request(podRequests.deletePod, { pod, dryRun }),
        ),
    },
  );
}

function consequences(targets: readonly SelectedPod[], keepsVolumes: boolean): readonly string[] {
  const lines = new Set(targets.map((target) => consequence(target, targets, keepsVolumes)));
  lines.add(vscode.l10n.t('Open connections will be closed. Port forwards reconnect automatically.'));
  return [...lines].filter(Boolean);
}

function consequence(target: SelectedPod, all: readonly SelectedPod[], keepsVolumes: boolean): string {
  const { set } = target;
  if (!set) return '';
  const node = target.kind === 'nodeMember' ? target.node : (target.pod.node ?? '');
  if (target.state === 'misscheduled') {
    return vscode.l10n.t(
      "The pod won't be re-created, because DaemonSet {1} excludes node {0}.",
      node,
      set.name,
    );
  }
  const several = all.length > 1;
  const isNodeFailed = target.reasons.some(({ code }) => code === 'nodeNotReady');
  if (set.kind === 'StatefulSet') {
    if (isNodeFailed) {
      const stuck = vscode.l10n.t(
        "Node {0} is not ready, so its pods might stay Terminating. They aren't re-created until the deletion completes.",
        node,
      );
      return keepsVolumes ? `${stuck} ${vscode.l10n.t('Data outside the volumes is lost.')}` : stuck;
    }
    if (!keepsVolumes) return vscode.l10n.t('StatefulSet {0} will re-create each deleted pod.', set.name);
    return several
      ? vscode.l10n.t(
          'StatefulSet {0} will re-create its deleted pods with the same names and volumes. Data outside the volumes is lost.',
          set.name,
        )
      : vscode.l10n.t(
          'StatefulSet {0} will re-create it with the same name and volumes. Data outside the volumes is lost.',
          set.name,
        );
  }
  if (isNodeFailed) {
    return vscode.l10n.t(
      'DaemonSet {0} might not create a new pod until node {1} is ready again.',
      set.name,
      node,
    );
  }
  return several
    ? vscode.l10n.t('DaemonSet {0} will create new pods on the same nodes.', set.name)
    : vscode.l10n.t('DaemonSet {0} will create a new pod on node {1}.', set.name, node);
}
