import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { logText } from '../../base/errors.ts';
import { withoutIcons } from '../../base/visible.ts';
import { type CommandId, viewIds } from '../../host/contributions.ts';
import { shortName } from '../../state/objects/refs.ts';
import { rowsChanged } from '../../views/protocol.ts';
import type { ForwardRow, NamesRow } from '../../views/rows/rows.ts';
import { localPortsOf } from './forwardClient.ts';
import { forwardRequests } from './protocol.ts';
import type { RestoreDeps } from './restoreForwards.ui.ts';

/** Shows in the status bar how many port forwards are open, and how many wait to be resumed. */
export function showForwardStatus({ worker, forwards, log }: Omit<RestoreDeps, 'views'>): Disposable {
  const store = new DisposableStore();
  const create = (id: string) =>
    store.add(vscode.window.createStatusBarItem(id, vscode.StatusBarAlignment.Left));
  const open = create('kubesets.openForwards');
  open.name = vscode.l10n.t('Port Forwards');
  open.command = `${viewIds.forwards}.focus`;
  const paused = create('kubesets.resumeForwards');
  paused.name = paused.tooltip = vscode.l10n.t('Resume Port Forwards');
  paused.command = 'kubesets.resumeForwards' satisfies CommandId;

  const updateOpen = async (): Promise<void> => {
    const rows = (await worker.request(forwardRequests.forwards))
      .flatMap<ForwardRow | NamesRow>((row) => (row.type === 'forwardSet' ? row.forwards : row))
      .filter(({ state }) => state.type !== 'closed');
    if (rows.length === 0) return open.hide();
    open.text = `$(arrow-swap) ${openText(rows)}`;
    open.tooltip = [...Map.groupBy(rows, ({ context }) => context)]
      .map(([context, { length }]) => vscode.l10n.t('{0} to {1}', countText(length), withoutIcons(context)))
      .join('\n');
    open.show();
  };
  const updatePaused = (): void => {
    const size = [...forwards.postponed.values()].flatMap(localPortsOf).length;
    void vscode.commands.executeCommand('setContext', 'kubesets.hasForwards', forwards.isUsed || size > 0);
    void vscode.commands.executeCommand('setContext', 'kubesets.hasPausedForwards', size > 0);
    if (size === 0) return paused.hide();
    paused.text = `$(debug-pause) ${vscode.l10n.t('{0} paused', countText(size))}`;
    paused.show();
  };
  store.add(
    worker.on(rowsChanged, ({ view }) => {
      if (view === 'forwards') updateOpen().catch((error: unknown) => log.error(logText(error)));
    }),
  );
  store.add(worker.onDidDie(() => open.hide()));
  store.add(forwards.onDidChange(updatePaused));
  updatePaused();
  return store;
}

/** Names the same contexts as the rows, because the item is next to that of the selected context. */
function openText(rows: readonly (ForwardRow | NamesRow)[]): string {
  const count = countText(rows.length);
  const others = rows.filter(({ hasOtherContext }) => hasOtherContext);
  if (others.length === 0) return count;
  const contexts = withoutIcons([...new Set(others.map(shortName))].join(', '));
  if (others.length === rows.length) return `${count} (${contexts})`;
  return vscode.l10n.t('{0} ({1} in {2})', count, others.length, contexts);
}

function countText(count: number): string {
  return count === 1 ? vscode.l10n.t('1 port forward') : vscode.l10n.t('{0} port forwards', count);
}
