import * as vscode from 'vscode';
import { UserError } from '../base/errors.ts';

/** Throws a UserError in Restricted Mode, because a kubeconfig can run programs. */
export function requireTrust(message = vscode.l10n.t("Clusters aren't available in Restricted Mode.")): void {
  if (vscode.workspace.isTrusted) return;
  throw new UserError({
    code: 'untrusted',
    message,
    remedy: vscode.l10n.t('Trust the workspace, then try again.'),
  });
}

/** Returns the workspace's folders, which symbolic links in charts and kustomizations must not leave. */
export function workspacePaths(): readonly string[] {
  const folders = vscode.workspace.workspaceFolders ?? [];
  // The path of a virtual folder is often `/`, which would allow any link.
  return folders.filter(({ uri }) => uri.scheme === 'file').map(({ uri }) => uri.fsPath);
}
