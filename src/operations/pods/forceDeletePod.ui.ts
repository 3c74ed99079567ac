import * as vscode from 'vscode';
import { cancelled } from '../../base/errors.ts';
import { showDialog } from '../../host/notify.ts';
import { selectedPods, type SelectedPod } from '../../host/pickers.ts';
import { forEachSelected } from '../../host/selection.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { type PodNode, nodeRequests } from '../nodes/protocol.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { podDeletions } from '../rollout/rolloutText.ts';
import { podRequests } from './protocol.ts';

/** *Force Delete Pod*: removes pods from the API server without waiting for their nodes. Suggests a normal deletion if a node is ready. */
export async function forceDeletePod(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const { worker } = deps;
  const targets = await selectedPods(worker, args, vscode.l10n.t('Force Delete Pod'));
  const all = await Promise.all(
    targets.map(async (target) => {
      const { ref: pod } = target.pod;
      return { target, pod, node: await worker.request(nodeRequests.podNode, { pod }) };
    }),
  );
  const pods = (await isNormalChosen(deps, all)) ? all.filter(({ node }) => node.is !== 'ready') : all;
  if (pods.length < all.length) {
    const rows = all.flatMap(({ target, node }) => (node.is === 'ready' ? [{ row: target }] : []));
    await vscode.commands.executeCommand('kubesets.deletePod', rows[0], rows);
  }
  const [first] = pods;
  if (!first) return;
  const refs = pods.map(({ pod }) => pod);
  const { pod } = first;
  const one = pods.length === 1;
  await confirmChange(deps, {
    message: one
      ? vscode.l10n.t('Force delete pod {0}?', pod.name)
      : vscode.l10n.t('Force delete {0} pods?', pods.length),
    detail: [
      ...(one ? [] : [refs.map(({ namespace, name }) => `${namespace}/${name}`)]),
      [...new Set(pods.map(({ node }) => nodeText(node)))],
      riskText(pods),
    ],
    claims: await checkClaims(deps, pod, refs),
    action: vscode.l10n.t('Force Delete'),
    isDefault: false,
    name: one ? pod.name : pod.context,
    target: pod,
    ...(one ? { namespace: pod.namespace } : {}),
    needs: podDeletions(refs),
    kubectl: refs.map(({ namespace, name }) => [
      ...['-n', namespace, 'delete', `pod/${name}`],
      ...['--force', '--grace-period=0'],
    ]),
    run: (dryRun) =>
      forEachSelected(
        refs,
        ({ name }) => name,
        (ref) => worker.request(podRequests.deletePod, { pod: ref, force: true, dryRun }),
      ),
  });
}

interface PodOnNode {
  readonly target: SelectedPod;
  readonly pod: PodRef;
  readonly node: PodNode;
}

/** If some pods are on ready nodes, asks whether to delete these pods normally. @throws `cancelled` */
async function isNormalChosen(deps: ConfirmDeps, pods: readonly PodOnNode[]): Promise<boolean> {
  const normal = pods.filter(({ node }) => node.is === 'ready');
  const [first] = normal;
  if (!first) return false;
  const claims = await checkClaims(
    deps,
    first.pod,
    normal.map(({ pod }) => pod),
  );
  const normally = vscode.l10n.t('Delete Normally');
  const force = vscode.l10n.t('Force Delete…');
  const answer = await showDialog({
    message:
      pods.length === 1
        ? vscode.l10n.t(
            'Node {0} is ready, so pod {1} can be deleted normally.',
            first.node.name ?? '',
            first.pod.name,
          )
        : vscode.l10n.t(
            '{0} of these pods can be deleted normally, because their nodes are ready.',
            normal.length,
          ),
    detail: [
      ...claims.warning,
      ...(pods.length === 1 ? [] : [normal.map(({ pod }) => pod.name).join(', ')]),
      claims.areKept
        ? vscode.l10n.t(
            "A normal deletion lets the containers shut down and can't damage data. It may take up to the pod's grace period.",
          )
        : vscode.l10n.t(
            "A normal deletion lets the containers shut down. It may take up to the pod's grace period.",
          ),
    ],
    actions: [normally, force],
  });
  if (answer === undefined) throw cancelled();
  return answer === normally;
}

function riskText(pods: readonly PodOnNode[]): string {
  // The set is unknown if the user isn't allowed to list it.
  const stateful = pods.filter(({ target }) => target.set?.kind !== 'DaemonSet');
  const [first] = stateful;
  if (!first) {
    return pods.length === 1
      ? vscode.l10n.t('Its containers may keep running alongside the new pod.')
      : vscode.l10n.t('Their containers may keep running alongside the new pods.');
  }
  return pods.length === 1
    ? vscode.l10n.t(
        'Kubernetes never runs two pods named {0} at the same time. Forced deletion breaks this guarantee: if the old containers are still running, both pods may write to the same volume and damage data.',
        first.pod.name,
      )
    : vscode.l10n.t(
        'Kubernetes never runs two StatefulSet pods with the same name at the same time. Forced deletion breaks this guarantee: if the old containers are still running, old and new pods may write to the same volumes and damage data.',
      );
}

function nodeText({ name = '', is }: PodNode): string {
  switch (is) {
    case 'ready':
      return vscode.l10n.t('Node {0} is ready.', name);
    case 'notReady':
      return vscode.l10n.t(
        'Node {0} is not ready. Make sure that it is shut down, not just disconnected.',
        name,
      );
    case 'gone':
      return vscode.l10n.t(
        'Node {0} no longer exists in the cluster. Make sure that its machine is shut down.',
        name,
      );
    case 'unknown':
      return vscode.l10n.t(
        "You don't have permission to read node {0}. Make sure that it is shut down.",
        name,
      );
    case 'none':
      return vscode.l10n.t("The pod isn't scheduled on any node.");
  }
}
