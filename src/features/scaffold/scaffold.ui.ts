import * as vscode from 'vscode';
import { exists } from '../../host/files.ts';
import { runScaffold, type ScaffoldDeps } from './runScaffold.ui.ts';

/**
 * *Scaffold StatefulSet* writes a new manifest. It works without a cluster and in Restricted Mode.
 * @param target the URI that is selected in the Explorer, if any. The file goes into its folder.
 * @throws UserError if the file can't be saved, or `cancelled`
 */
export async function scaffoldStatefulSet(deps: ScaffoldDeps, target?: unknown): Promise<void> {
  await runScaffold('StatefulSet', vscode.l10n.t('Scaffold StatefulSet'), deps, target);
}

/**
 * *Scaffold DaemonSet* works like {@link scaffoldStatefulSet}. For network plugins, it shows the commands of
 * their own installers instead.
 */
export async function scaffoldDaemonSet(deps: ScaffoldDeps, target?: unknown): Promise<void> {
  await runScaffold('DaemonSet', vscode.l10n.t('Scaffold DaemonSet'), deps, target);
}

/** Applies the latest scaffold, if it still exists. For the walkthrough, whose first step has written it. */
export async function applyScaffold({ choices }: Pick<ScaffoldDeps, 'choices'>): Promise<void> {
  const lastScaffold = choices.lastScaffold;
  const uri = lastScaffold && (await isAvailable(lastScaffold)) ? lastScaffold : undefined;
  await vscode.commands.executeCommand('kubesets.applyManifest', uri);
}

async function isAvailable(uri: vscode.Uri): Promise<boolean> {
  if (uri.scheme !== 'untitled') return exists(uri);
  return vscode.workspace.textDocuments.some((document) => String(document.uri) === String(uri));
}
