import * as vscode from 'vscode';
import { lostForwardsText } from '../../host/errors.ts';
import { notify, showStatus } from '../../host/notify.ts';
import type { MakeCommand } from '../../host/command.ts';

export const saveForwards: MakeCommand = ({ worker, choices }) => ({
  id: 'kubesets.saveForwards',
  async run() {
    await choices.setForwards(worker.forwards);
    showStatus(
      worker.forwards.size === 0
        ? vscode.l10n.t('Removed the saved port forwards')
        : vscode.l10n.t('Saved the port forwards with the workspace'),
    );
  },
});

/** *Restore Port Forwards* starts the saved port forwards, but only on the same server and as the same user. */
export const restoreForwards: MakeCommand = ({ worker, choices }) => ({
  id: 'kubesets.restoreForwards',
  async run() {
    const { lost } = await worker.restoreForwards(choices.forwards);
    await vscode.commands.executeCommand('kubesets.forwards.focus', { preserveFocus: true });
    if (lost.length > 0) void notify('warning', lostForwardsText(lost));
  },
});
