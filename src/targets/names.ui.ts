import * as vscode from 'vscode';
import { UserError } from '../base/errors.ts';
import type { Deployed, FileUse } from './fileUse.ui.ts';
import type { Needs } from './target.ui.ts';

/** Returns the path of an overlay's folder in the workspace, or the name of a folder of the workspace. */
export function overlayName(folder: vscode.Uri): string {
  const root = vscode.workspace.getWorkspaceFolder(folder);
  return root?.uri.path === folder.path ? root.name : vscode.workspace.asRelativePath(folder);
}

/** Adds the namespace that Flux or Argo CD sets, because they can deploy one folder several times. */
export function deployedName({ folder, naming, asksNamespace }: Deployed): string {
  const namespace = naming.namespace ?? naming.defaultNamespace;
  const name = overlayName(folder);
  if (!asksNamespace)
    return namespace === undefined ? name : vscode.l10n.t('{0} (namespace {1})', name, namespace);
  return namespace === undefined
    ? vscode.l10n.t('{0} (namespace unknown)', name)
    : vscode.l10n.t('{0} (namespace {1}, your choice)', name, namespace);
}

/** Returns whether a kustomization builds a file. */
export function isBuilt(use: FileUse): boolean {
  return use.type === 'deployed' && use.all.some((one) => one.isKustomization);
}

/** Says why Flux or Argo CD may send other objects than a folder has. */
export function differenceText({ folder, difference, tool = 'Flux' }: Deployed): string {
  if (!difference) return '';
  const [name, file] = [
    overlayName(folder),
    vscode.workspace.asRelativePath(vscode.Uri.parse(difference.file)),
  ];
  switch (difference.type) {
    case 'invalidYaml':
      return vscode.l10n.t(
        "It's unknown how {0} deploys {1}, because {2} is invalid YAML.",
        tool,
        name,
        file,
      );
    case 'patch':
      return vscode.l10n.t('A patch in {0} may change how {1} deploys {2}.', file, tool, name);
    case 'other':
      return vscode.l10n.t('{0} may change how {1} deploys {2}.', file, tool, name);
    case 'field':
      if (difference.effect === 'variable')
        return vscode.l10n.t(
          '{0} takes the names in {1} from a variable: see {2} in {3}.',
          tool,
          name,
          difference.field,
          file,
        );
      return vscode.l10n.t(
        '{0} may change the objects of {1}: {2} sets {3}.',
        tool,
        name,
        file,
        difference.field,
      );
  }
}

export function differenceError(deployed: Deployed, needs: Needs): UserError {
  return new UserError({
    code: 'invalid',
    message: differenceText(deployed),
    remedy: remedyOf(deployed, needs),
  });
}

function remedyOf({ difference, tool = 'Flux' }: Deployed, needs: Needs): string {
  if (difference?.type === 'invalidYaml') return vscode.l10n.t('Correct it, and try again.');
  if (needs === 'names')
    return vscode.l10n.t('Remove the objects from the repository, and let {0} prune them.', tool);
  const preview = tool === 'Flux' ? 'flux diff kustomization' : 'argocd app diff';
  return vscode.l10n.t('Commit your change, and let {0} deploy it. To preview it, run "{1}".', tool, preview);
}
