import * as vscode from 'vscode';
import { notify, showStatus } from '../../host/notify.ts';
import { lostForwardsText, type ForwardClient } from './forwardClient.ts';
import type { StartForward } from './protocol.ts';

interface Deps {
  readonly forwards: ForwardClient;
  /** VS Code stores this outside the workspace folders, so a repository can't change it. */
  readonly workspaceState: vscode.Memento;
}

type Saved = readonly [id: string, forward: StartForward];

const savedIn = (state: vscode.Memento) => new Map(state.get<Saved[]>('forwards'));

/** Shows *Restore Port Forwards* only if some are saved. */
export function offerSavedForwards(workspaceState: vscode.Memento): void {
  const hasSaved = savedIn(workspaceState).size > 0;
  void vscode.commands.executeCommand('setContext', 'kubesets.hasSavedForwards', hasSaved);
}

export async function saveForwards({ forwards, workspaceState }: Deps): Promise<void> {
  await workspaceState.update('forwards', [...forwards.started]);
  offerSavedForwards(workspaceState);
  showStatus(
    forwards.started.size === 0
      ? vscode.l10n.t('Removed the saved port forwards')
      : vscode.l10n.t('Saved the port forwards with the workspace'),
  );
}

/** *Restore Port Forwards* starts the saved port forwards, but only on the same server and as the same user. */
export async function restoreForwards({ forwards, workspaceState }: Deps): Promise<void> {
  const { lost } = await forwards.restore(savedIn(workspaceState));
  await vscode.commands.executeCommand('kubesets.forwards.focus', { preserveFocus: true });
  if (lost.length > 0) void notify('warning', lostForwardsText(lost));
}
