import * as vscode from 'vscode';
import type { Deployed } from './fileUse.ui.ts';

/** Returns the path of an overlay's folder in the workspace, or the name of a folder of the workspace. */
export function overlayName(folder: vscode.Uri): string {
  const root = vscode.workspace.getWorkspaceFolder(folder);
  return root?.uri.path === folder.path ? root.name : vscode.workspace.asRelativePath(folder);
}

/** Adds the namespace that Flux or Argo CD sets, because they can deploy one folder several times. */
export function deployedName({ folder, naming }: Deployed): string {
  const namespace = naming.namespace ?? naming.defaultNamespace;
  const name = overlayName(folder);
  return namespace === undefined ? name : vscode.l10n.t('{0} (namespace {1})', name, namespace);
}
