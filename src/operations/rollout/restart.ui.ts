import * as vscode from 'vscode';
import { selectedSets } from '../../host/pickers.ts';
import type { NamedSet } from '../../plans/model/refs.ts';
import type { ClusterRef } from '../../state/objects/refs.ts';
import { commonTarget, type ConfirmDeps, confirmPlan } from '../confirm.ui.ts';

export async function restartSet(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const sets = await selectedSets(deps.worker, args, vscode.l10n.t('Restart'));
  await restart(deps, commonTarget(sets), sets);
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
    message: (place) =>
      only
        ? vscode.l10n.t('Restart {0} in {1}?', only.name, place)
        : vscode.l10n.t('Restart {0} workloads in {1}?', sets.length, place),
    action: vscode.l10n.t('Restart'),
    selection: sets,
    name: only?.name,
  });
}
