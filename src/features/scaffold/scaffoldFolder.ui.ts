import * as vscode from 'vscode';
import { toErrorData, UserError } from '../../base/errors.ts';
import { systemClock } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import type { Scaffold } from '../../manifests/scaffold/scaffold.ts';

/**
 * Returns the folder for new files: the selected folder, or the folder of the selected file. Without a
 * selection, returns the folder of the file in the editor, or else the workspace folder. Returns undefined if
 * no folder is open.
 */
export async function targetFolder(selected: vscode.Uri | undefined): Promise<vscode.Uri | undefined> {
  if (selected) {
    const { type } = await vscode.workspace.fs.stat(selected);
    return type & vscode.FileType.Directory ? selected : vscode.Uri.joinPath(selected, '..');
  }
  const active = vscode.window.activeTextEditor?.document;
  if (active && !active.isUntitled && vscode.workspace.getWorkspaceFolder(active.uri)) {
    return vscode.Uri.joinPath(active.uri, '..');
  }
  const folders = vscode.workspace.workspaceFolders ?? [];
  if (folders.length < 2) return folders[0]?.uri;
  return (await vscode.window.showWorkspaceFolderPick())?.uri ?? folders[0]?.uri;
}

/** Returns whether a file or folder exists, even if it can't be read. */
export async function exists(uri: vscode.Uri): Promise<boolean> {
  try {
    await vscode.workspace.fs.stat(uri);
    return true;
  } catch (error) {
    if (error instanceof vscode.FileSystemError && error.code === 'FileNotFound') return false;
    throw error;
  }
}

/** Returns the first of `<name>.yaml`, `<name>-2.yaml` and so on that isn't taken. */
async function freeFileName(name: string, isTaken: (file: string) => Promise<boolean>): Promise<string> {
  let file = `${name}.yaml`;
  for (let n = 2; await isTaken(file); n++) file = `${name}-${n}.yaml`;
  return file;
}

/**
 * Writes a new file, and opens it with its tab stops. If that fails, opens an unsaved editor instead.
 * @throws `UserError` with the reason
 */
export async function saveScaffold(
  folder: vscode.Uri,
  scaffold: Scaffold,
  name: string,
): Promise<vscode.Uri> {
  let uri: vscode.Uri | undefined;
  try {
    const fileName = await freeFileName(name, (file) => exists(vscode.Uri.joinPath(folder, file)));
    uri = vscode.Uri.joinPath(folder, fileName);
    await vscode.workspace.fs.writeFile(uri, new TextEncoder().encode(scaffold.text));
  } catch (error) {
    // A full disk leaves an empty file behind. Only the original failure is reported.
    if (uri) await Promise.allSettled([vscode.workspace.fs.delete(uri)]);
    await openUnsaved(scaffold, name);
    throw notSaved(folder, error);
  }
  await openSaved(uri, scaffold, name);
  return uri;
}

async function openSaved(uri: vscode.Uri, { text, snippet }: Scaffold, name: string): Promise<void> {
  const document = await vscode.workspace.openTextDocument(uri);
  const editor = await vscode.window.showTextDocument(document, { preview: false });
  if (document.getText() !== text) {
    await openUnsaved({ text, snippet }, name);
    throw changedMeanwhile(uri, vscode.l10n.t('Save the manifest from the open editor.'));
  }
  const all = new vscode.Range(new vscode.Position(0, 0), document.positionAt(text.length));
  await editor.insertSnippet(new vscode.SnippetString(snippet), all);
  // If VS Code saves the file automatically at this moment, it reports the file as unsaved for a while.
  const isSaved = async (): Promise<boolean> => {
    await document.save();
    return !document.isDirty;
  };
  if (await poll(isSaved, { clock: systemClock, interval: 200, timeout: 5_000 })) return;
  throw changedMeanwhile(
    uri,
    vscode.l10n.t('Compare your unsaved changes with the file on disk, then save.'),
  );
}

export async function openUnsaved({ snippet }: Scaffold, name: string): Promise<vscode.Uri> {
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri;
  const toUri = (file: string): vscode.Uri =>
    folder ? vscode.Uri.joinPath(folder, file) : vscode.Uri.from({ scheme: 'untitled', path: file });
  const fileName = await freeFileName(name, async (file) => {
    const isOpen = vscode.workspace.textDocuments.some(({ uri }) => uri.path === toUri(file).path);
    return isOpen || (folder !== undefined && exists(toUri(file)));
  });
  const document = await vscode.workspace.openTextDocument(toUri(fileName).with({ scheme: 'untitled' }));
  const yaml = await vscode.languages.setTextDocumentLanguage(document, 'yaml');
  const editor = await vscode.window.showTextDocument(yaml, { preview: false });
  await editor.insertSnippet(new vscode.SnippetString(snippet), new vscode.Position(0, 0));
  return yaml.uri;
}

function notSaved(folder: vscode.Uri, error: unknown): UserError {
  const where = vscode.workspace.asRelativePath(folder);
  const code = error instanceof vscode.FileSystemError ? error.code : undefined;
  return new UserError(
    {
      code: 'invalid',
      ...(code === undefined ? {} : { reason: code }),
      message:
        code === 'NoPermissions'
          ? vscode.l10n.t("You don't have permission to write to {0}.", where)
          : vscode.l10n.t("Can't save the manifest in {0}: {1}.", where, toErrorData(error).message),
      remedy: vscode.l10n.t('Save the manifest from the open editor.'),
    },
    { cause: error },
  );
}

function changedMeanwhile(uri: vscode.Uri, remedy: string): UserError {
  return new UserError({
    code: 'conflict',
    message: vscode.l10n.t(
      'Another program changed {0} while it was being created.',
      vscode.workspace.asRelativePath(uri),
    ),
    remedy,
  });
}
