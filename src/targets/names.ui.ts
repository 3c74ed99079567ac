import * as vscode from 'vscode';
import { UserError } from '../base/errors.ts';
import type { Deployed, FileUse } from './fileUse.ui.ts';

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

/** Returns whether a kustomization builds a file. */
export function isBuilt(use: FileUse): boolean {
  return use.type === 'deployed' && use.all.some((one) => one.isKustomization);
}

/** Explains why only Flux or Argo CD can tell the names of a folder's objects. */
export function applierError({ folder, naming, tool = 'Flux', brokenFile }: Deployed): UserError {
  if (brokenFile !== undefined) {
    const path = vscode.workspace.asRelativePath(vscode.Uri.parse(brokenFile));
    return new UserError({
      code: 'invalid',
      message: vscode.l10n.t(
        'The namespace of {0} is unknown, because {1} is invalid YAML.',
        overlayName(folder),
        path,
      ),
      remedy: vscode.l10n.t('Correct it, and try again.'),
    });
  }
  return new UserError({
    code: 'invalid',
    message:
      naming.prefix || naming.suffix
        ? vscode.l10n.t('{0} changes the names of the objects in {1}.', tool, overlayName(folder))
        : vscode.l10n.t(
            '{0} takes the namespace or the names in {1} from a variable.',
            tool,
            overlayName(folder),
          ),
    remedy: vscode.l10n.t('Deploy them with {0}, and use the Sets view for other commands.', tool),
  });
}
