import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { pick } from '../../host/quickInput.ts';
import { highlightedRowOf, rowOf, rowsOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { Named } from '../../plans/model/refs.ts';
import { clusterRef, type NodeRef } from '../../state/objects/refs.ts';
import { viewRequests } from '../../views/protocol.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import type { Row } from '../../views/rows/rows.ts';
import { commonTarget, type ConfirmDeps, confirmPlan } from '../confirm.ui.ts';

export async function cordonNode(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  await change(deps, await selectedNodes(deps, args, vscode.l10n.t('Cordon'), false), true);
}

export async function uncordonNode(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const node = blockingNode(rowOf(args[0]));
  await change(deps, node ? [node] : await selectedNodes(deps, args, vscode.l10n.t('Uncordon'), true), false);
}

/** Returns the node that the cause of a set or pod is about. */
function blockingNode(row: Row | undefined): NodeRef | undefined {
  const object = row && rowCause(row)?.object;
  if (object?.kind !== 'Node' || !row || !('set' in row) || !row.set) return undefined;
  return { ...clusterRef(row.set), name: object.name };
}

type Node = NodeRef & Named;
type Nodes = readonly [Node, ...Node[]];

/** Returns the selected nodes, or else asks for one. `cordoned` limits the choice to nodes in this state. */
export async function selectedNodes(
  { worker }: { worker: WorkerClient },
  [clicked, selected]: readonly unknown[],
  title: string,
  cordoned?: boolean,
): Promise<Nodes> {
  const [first, ...more] = rowsOf(clicked, selected).filter((row) => row.type === 'node');
  if (first) return [first, ...more];
  const row = highlightedRowOf(clicked);
  const highlighted = row?.type === 'node' ? row.name : undefined;
  const choices = worker.request(viewRequests.nodes).then((all) => {
    const nodes = all.filter(({ unschedulable }) => cordoned === undefined || unschedulable === cordoned);
    nodes.sort((a, b) => Number(b.name === highlighted) - Number(a.name === highlighted));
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

async function change(deps: ConfirmDeps, nodes: Nodes, unschedulable: boolean): Promise<void> {
  const name = nodes.length === 1 ? nodes[0].name : undefined;
  const what =
    name === undefined ? vscode.l10n.t('{0} nodes', nodes.length) : vscode.l10n.t('node {0}', name);
  await confirmPlan(deps, {
    target: commonTarget(nodes),
    operation: { type: 'cordon', nodes: nodes.map(({ name, uid }) => ({ name, uid })), unschedulable },
    message: (place) =>
      unschedulable
        ? vscode.l10n.t('Cordon {0} in {1}?', what, place)
        : vscode.l10n.t('Uncordon {0} in {1}?', what, place),
    action: unschedulable ? vscode.l10n.t('Cordon') : vscode.l10n.t('Uncordon'),
    detail: unschedulable
      ? vscode.l10n.t('Running pods stay, but no new ones are scheduled there, except by DaemonSets.')
      : vscode.l10n.t('New pods can be scheduled there again.'),
    selection: nodes,
    known: () => ({ paths: ['spec.unschedulable'] }),
    name,
  });
}
