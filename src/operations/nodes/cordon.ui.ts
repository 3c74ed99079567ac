import * as vscode from 'vscode';
import { ifForbidden, UserError } from '../../base/errors.ts';
import { showDialog, showStatus, withStatus, type Dialog } from '../../host/notify.ts';
import { pick } from '../../host/quickInput.ts';
import { forEachSelected, rowsOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { clusterRef } from '../../state/objects/refs.ts';
import { stateRequests } from '../../state/protocol.ts';
import type { NodeRow } from '../../state/rows/rows.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { kubectlText } from '../plan/kubectl.ui.ts';
import { type Eviction, nodeRequests } from './protocol.ts';

export async function cordonNode(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const nodes = await selectedNodes(deps, args, vscode.l10n.t('Cordon'), false);
  await change(deps, nodes, true, nodes.length === 1 ? await preview(deps, nodes[0]) : []);
}

export async function uncordonNode(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  return change(deps, await selectedNodes(deps, args, vscode.l10n.t('Uncordon'), true), false, []);
}

export async function previewDrain(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const [node] = await selectedNodes(deps, [arg], vscode.l10n.t('Preview Drain'));
  const copy = vscode.l10n.t('Copy as kubectl');
  const answer = await showDialog({
    message: vscode.l10n.t('Drain preview for node {0}', node.name),
    detail: await preview(deps, node),
    actions: [copy],
  });
  if (answer !== copy) return;
  const command = ['drain', node.name, '--ignore-daemonsets'];
  await vscode.env.clipboard.writeText(kubectlText([command], node, deps.settings.cluster));
  showStatus(vscode.l10n.t('Copied to the clipboard. Nothing was changed.'));
}

type Nodes = readonly [NodeRow, ...NodeRow[]];

/** Returns the selected nodes, or else asks for one. `cordoned` limits the choice to nodes in this state. */
async function selectedNodes(
  { worker }: { worker: WorkerClient },
  [clicked, selected]: readonly unknown[],
  title: string,
  cordoned?: boolean,
): Promise<Nodes> {
  const [first, ...more] = rowsOf(clicked, selected).filter((row) => row.kind === 'node');
  if (first) return [first, ...more];
  const choices = worker.request(stateRequests.nodes).then((all) => {
    const nodes = all.filter(({ unschedulable }) => cordoned === undefined || unschedulable === cordoned);
    if (nodes.length > 0) return nodes.map((node) => ({ label: node.name, node }));
    throw new UserError({
      code: 'no-such-member',
      message: cordoned
        ? vscode.l10n.t('No nodes are cordoned.')
        : vscode.l10n.t('No nodes are schedulable.'),
    });
  });
  return [(await pick(choices, { title, placeHolder: vscode.l10n.t('Select a node') })).node];
}

function change(
  deps: ConfirmDeps,
  nodes: Nodes,
  unschedulable: boolean,
  drain: Dialog['detail'],
): Promise<void> {
  const target = clusterRef(nodes[0]);
  const names = nodes.map(({ name }) => name);
  const [message, ...detail] = question(names, unschedulable);
  return confirmChange(deps, {
    message,
    detail: [...detail, ...drain],
    action: unschedulable ? vscode.l10n.t('Cordon') : vscode.l10n.t('Uncordon'),
    name: nodes.length === 1 ? nodes[0].name : target.context,
    target,
    needs: names.map((name) => ({ verb: 'patch', resource: 'nodes', name })),
    kubectl: [[unschedulable ? 'cordon' : 'uncordon', ...names]],
    run: (dryRun) =>
      forEachSelected(
        nodes,
        ({ name }) => name,
        ({ name, uid }) =>
          deps.worker.request(nodeRequests.cordon, { ...target, name, uid, unschedulable, dryRun }),
      ),
  });
}

function question(names: readonly string[], unschedulable: boolean): readonly [string, ...string[]] {
  const list = names.join(', ');
  if (names.length === 1) {
    return unschedulable
      ? [
          vscode.l10n.t('Cordon node {0}?', list),
          vscode.l10n.t(
            'No new pods will be scheduled on it, except those of DaemonSets. Its pods keep running.',
          ),
        ]
      : [vscode.l10n.t('Uncordon node {0}?', list), vscode.l10n.t('New pods can be scheduled on it again.')];
  }
  return unschedulable
    ? [
        vscode.l10n.t('Cordon {0} nodes?', names.length),
        list,
        vscode.l10n.t(
          'No new pods will be scheduled on them, except those of DaemonSets. Their pods keep running.',
        ),
      ]
    : [
        vscode.l10n.t('Uncordon {0} nodes?', names.length),
        list,
        vscode.l10n.t('New pods can be scheduled on them again.'),
      ];
}

async function preview(
  { worker }: { worker: WorkerClient },
  { context, clusterId, name }: NodeRow,
): Promise<readonly (string | readonly string[])[]> {
  const target = { context, ...(clusterId === undefined ? {} : { clusterId }) };
  const evictions = await withStatus(vscode.l10n.t('Checking the pods on {0}…', name), () =>
    worker.request(nodeRequests.drainPreview, { ...target, name }).catch(ifForbidden(undefined)),
  );
  if (!evictions)
    return [vscode.l10n.t("You don't have permission to list the pods that a drain would evict.")];
  if (evictions.length === 0) return [vscode.l10n.t('Draining it would evict no pods.')];
  const blocked = evictions.flatMap((one) =>
    one.blocked === undefined ? [] : [`${label(one)}: ${one.blocked}`],
  );
  const unchecked = evictions.filter((one) => one.unchecked).map(label);
  const minorities = new Set(evictions.flatMap(minorityText));
  const claims = await checkClaims(
    { worker },
    target,
    evictions.map(({ namespace, name: pod }) => ({ namespace, name: pod })),
  );
  return [
    ...claims.warning,
    evictions.length === 1
      ? vscode.l10n.t('Draining it would evict 1 pod: {0}.', evictions.map(label).join())
      : vscode.l10n.t(
          'Draining it would evict {0} pods: {1}.',
          evictions.length,
          shorten(evictions.map(label)),
        ),
    ...(blocked.length > 0
      ? [[vscode.l10n.t("These pods can't be evicted at the moment:"), ...blocked.slice(0, MAX_LINES)]]
      : []),
    ...(unchecked.length > 0
      ? [
          vscode.l10n.t(
            "You don't have permission to check whether these pods can be evicted: {0}.",
            shorten(unchecked),
          ),
        ]
      : []),
    ...(minorities.size > 0 ? [[...minorities].slice(0, MAX_LINES)] : []),
  ];
}

/** The maximum number of lines to list in the dialog. More would push the buttons off the screen. */
const MAX_LINES = 10;

function shorten(names: readonly string[]): string {
  const more = names.length - MAX_LINES;
  const shown = names.slice(0, MAX_LINES).join(', ');
  return more > 0 ? vscode.l10n.t('{0} and {1} more', shown, more) : shown;
}

function label({ namespace, name }: Eviction): string {
  return `${namespace}/${name}`;
}

function minorityText({ owner, remaining }: Eviction): readonly string[] {
  if (!owner || !remaining || remaining.replicas < 2 || remaining.ready * 2 > remaining.replicas) return [];
  return [
    vscode.l10n.t(
      "StatefulSet {0} would have {1} of {2} pods ready, which isn't a majority.",
      owner.name,
      remaining.ready,
      remaining.replicas,
    ),
  ];
}
