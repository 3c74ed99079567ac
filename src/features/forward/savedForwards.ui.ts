import * as vscode from 'vscode';
import type { MakeCommand } from '../../host/command.ts';
import { notify, showStatus } from '../../host/notify.ts';
import { lostForwardsText } from './forwardClient.ts';

export const saveForwards: MakeCommand = ({ forwards, choices }) => ({
  id: 'kubesets.saveForwards',
  async run() {
    await choices.setForwards(forwards.started);
    showStatus(
      forwards.started.size === 0
        ? vscode.l10n.t('Removed the saved port forwards')
        : vscode.l10n.t('Saved the port forwards with the workspace'),
    );
  },
});

/** *Restore Port Forwards* starts the saved port forwards, but only on the same server and as the same user. */
export const restoreForwards: MakeCommand = ({ forwards, choices }) => ({
  id: 'kubesets.restoreForwards',
  async run() {
    const { lost } = await forwards.restore(choices.forwards);
    await vscode.commands.executeCommand('kubesets.forwards.focus', { preserveFocus: true });
    if (lost.length > 0) void notify('warning', lostForwardsText(lost));
  },
});
