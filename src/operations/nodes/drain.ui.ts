import * as vscode from 'vscode';
import { hasCode } from '../../base/errors.ts';
import { notify } from '../../host/notify.ts';
import { sentences } from '../../plans/dialog/riskType.ts';
import { namesText, objectsText } from '../../plans/model/changeText.ts';
import { nameKey } from '../../plans/model/item.ts';
import { stepObjects } from '../../plans/model/refs.ts';
import type { Plan } from '../../plans/plan.ts';
import { clusterRef } from '../../state/objects/refs.ts';
import { type ConfirmDeps, confirmPlan, requestPlan } from '../confirm.ui.ts';
import { planRequests, type UnreadyPod } from '../protocol.ts';
import { selectedNodes } from './cordon.ui.ts';

export async function drainNode(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const [node] = await selectedNodes(deps, [arg], vscode.l10n.t('Drain'));
  const { name } = node;
  let [hasBegun, isCordoned] = [false, false];
  const confirmed = await confirmPlan(deps, {
    target: node,
    operation: { type: 'drain', node: name, uid: node.uid },
    message: (place) => vscode.l10n.t('Drain {0} in {1}?', name, place),
    action: vscode.l10n.t('Drain'),
    losingAction: vscode.l10n.t('Drain, Delete Data'),
    name,
    progressTitle: (context) => vscode.l10n.t('Draining {0} in {1}', name, context),
    canRetry: true,
    onPlan: (plan) => void (isCordoned = plan.drain?.isCordoned === true),
    onProgress({ done }) {
      hasBegun = true;
      isCordoned ||= done > 0;
    },
  }).catch((error: unknown) => {
    if (hasBegun && isCordoned && hasCode(error, 'cancelled'))
      void notify(
        'information',
        vscode.l10n.t('Node {0} stays cordoned. Run Drain to go on, or Uncordon.', name),
      );
    throw error;
  });
  try {
    // A pod can have arrived before the cordon, or tolerate it.
    const sets = confirmed.availability.map(({ set }) => set).filter(({ kind }) => kind === 'StatefulSet');
    const [{ plan }, unready] = await Promise.all([
      requestPlan(deps, node, { type: 'drain', node: name, onlyPreviews: true }),
      deps.worker.request(planRequests.readUnready, { target: clusterRef(node), sets }),
    ]);
    reportResult(name, confirmed, plan, unready);
  } catch (error) {
    // An autoscaler removes a node as soon as it is empty.
    if (!hasCode(error, 'not-found')) throw error;
    void notify('information', vscode.l10n.t('Node {0} was drained, and no longer exists.', name));
  }
}

function reportResult(node: string, confirmed: Plan, current: Plan, unready: readonly UnreadyPod[]): void {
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
  const returning = returningPods(confirmed);
  if (returning.length > 0) {
    const text = vscode.l10n.t(
      "Node {0} may not stay drained, because the cordon doesn't stop {1}.",
      node,
      namesText(returning, 3),
    );
    return void notify('warning', text);
  }
  const ofBothPlans = (field: 'waiting' | 'pinned') => {
    const all = [confirmed, current].flatMap(({ drain }) => drain?.[field] ?? []);
    return [...new Map(all.map((pod) => [nameKey(pod), pod])).values()];
  };
  const [waiting, pinned] = [ofBothPlans('waiting'), ofBothPlans('pinned')];
  const { crowdedOut = [] } = confirmed.drain ?? {};
  const named = new Set([...waiting, ...crowdedOut].map(nameKey));
  const others = unready.filter((pod) => !named.has(nameKey(pod))).map(({ name, why }) => `${name} (${why})`);
  const text = sentences(
    vscode.l10n.t('Node {0} is drained.', node),
    waiting.length > 0 && vscode.l10n.t('Waiting for Uncordon: {0}.', objectsText(waiting)),
    pinned.length > 0 &&
      vscode.l10n.t(
        'If the node is being replaced and other members have the data, use Replace Volume on {0}.',
        objectsText(pinned),
      ),
    crowdedOut.length > 0 && vscode.l10n.t('Waiting for room: {0}.', objectsText(crowdedOut)),
    others.length > 0 && vscode.l10n.t('Not ready yet: {0}.', namesText(others)),
  );
  void notify('information', text);
}

function returningPods({ drain, risks }: Plan): readonly string[] {
  const certain = risks.flatMap((risk) =>
    risk.code === 'drain-blocked' && risk.type === 'return' ? risk.objects : [],
  );
  const possible = drain?.doubt?.type === 'return' ? drain.doubt.names : [];
  return [...new Set([...certain.map(({ name }) => name), ...possible])];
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
