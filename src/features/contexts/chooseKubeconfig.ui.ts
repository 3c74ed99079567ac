import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { ignoresMachineSettings } from '../../host/settings.ts';

/** Opens the kubeconfig setting. It belongs to a machine, so a remote window has its own. */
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
