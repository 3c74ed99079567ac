import * as vscode from 'vscode';
import { hasCode } from '../../base/errors.ts';
import { notify } from '../../host/notify.ts';
import { objectsText } from '../../plans/model/changeText.ts';
import { nameKey } from '../../plans/model/item.ts';
import { stepObjects } from '../../plans/model/refs.ts';
import type { Plan } from '../../plans/plan.ts';
import { type ConfirmDeps, confirmPlan, requestPlan } from '../confirm.ui.ts';
import { selectedNodes } from './cordon.ui.ts';

export async function drainNode(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const [node] = await selectedNodes(deps, [arg], vscode.l10n.t('Drain'));
  const { name } = node;
  const confirmed = await confirmPlan(deps, {
    target: node,
    operation: { type: 'drain', node: name },
    message: (place) => vscode.l10n.t('Drain node {0} in {1}?', name, place),
    action: vscode.l10n.t('Drain'),
    losingAction: vscode.l10n.t('Drain, Delete Data'),
    name,
    progressTitle: (context) => vscode.l10n.t('Draining {0} in {1}', name, context),
    canRetry: true,
  });
  try {
    // A pod can have arrived before the cordon, or tolerate it.
    const { plan } = await requestPlan(deps, node, { type: 'drain', node: name, onlyPreviews: true });
    reportResult(name, confirmed, plan);
  } catch (error) {
    // An autoscaler removes a node as soon as it is empty.
    if (!hasCode(error, 'not-found')) throw error;
    void notify('information', vscode.l10n.t('Node {0} was drained, and no longer exists.', name));
  }
}

function reportResult(node: string, confirmed: Plan, current: Plan): void {
  const remaining = stepObjects(current.steps, 'evictPod');
  if (!current.drain?.isCordoned)
    return void notify(
      'warning',
      vscode.l10n.t("Node {0} isn't drained, because it was uncordoned meanwhile.", node),
    );
  if (remaining.length > 0) {
    const text = vscode.l10n.t(
      "Node {0} isn't drained, because it has new pods: {1}. Drain it again, unless they tolerate the cordon.",
      node,
      objectsText(remaining, 3),
    );
    return void notify('warning', text);
  }
  // The controllers may not have created these pods yet.
  const all = [...(confirmed.drain?.waiting ?? []), ...current.drain.waiting];
  const waiting = [...new Map(all.map((pod) => [nameKey(pod), pod])).values()];
  const text = vscode.l10n.t('Node {0} is drained: only pods of DaemonSets and static pods are left.', node);
  void notify(
    'information',
    waiting.length === 0
      ? text
      : `${text} ${vscode.l10n.t('Waiting for Uncordon: {0}.', objectsText(waiting))}`,
  );
}

export async function previewDrain(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const [node] = await selectedNodes(deps, [arg], vscode.l10n.t('Preview Drain'));
  await confirmPlan(deps, {
    target: node,
    operation: { type: 'drain', node: node.name, onlyPreviews: true },
    message: (place) => vscode.l10n.t('Drain preview for node {0} in {1}', node.name, place),
    action: undefined,
  });
}
