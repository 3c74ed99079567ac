import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { ignoresMachineSettings } from '../../host/settings.ts';

/** *Choose Kubeconfig in Settings* opens the setting. It belongs to a machine, so a remote window has it only in its remote settings. */
export async function chooseKubeconfig(): Promise<void> {
  if (ignoresMachineSettings()) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('The setting kubesets.kubeconfig is ignored in dev containers and Codespaces.'),
      remedy: vscode.l10n.t('Create ~/.kube/config in the container, or set KUBECONFIG there.'),
    });
  }
  const isRemote = vscode.env.remoteName !== undefined;
  const command = isRemote ? 'workbench.action.openRemoteSettings' : 'workbench.action.openSettings';
  await vscode.commands.executeCommand(command, { query: 'kubesets.kubeconfig' });
}
