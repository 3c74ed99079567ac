import * as vscode from 'vscode';
import { selectedSets } from '../../host/pickers.ts';
import type { ClusterRef } from '../../state/objects/refs.ts';
import type { NamedSet } from '../model/refs.ts';
import { confirmPlan, targetOf, type ConfirmDeps } from '../plan/confirm.ui.ts';

export async function restartSet(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const sets = await selectedSets(deps.worker, args, vscode.l10n.t('Restart'));
  await restart(deps, targetOf(sets), sets);
}

export async function restart(
  deps: ConfirmDeps,
  target: ClusterRef,
  sets: readonly NamedSet[],
): Promise<void> {
  const only = sets.length === 1 ? sets[0] : undefined;
  await confirmPlan(deps, {
    target,
    operation: { type: 'restart', sets },
    message: only
      ? vscode.l10n.t('Restart the pods of {0} {1}?', only.kind, only.name)
      : vscode.l10n.t('Restart the pods of {0} workloads?', sets.length),
    action: vscode.l10n.t('Restart'),
    name: only?.name,
    detail: vscode.l10n.t(
      'Files in containers and emptyDir volumes are lost. Port forwards reconnect automatically.',
    ),
  });
}
