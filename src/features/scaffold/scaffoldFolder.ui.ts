import * as vscode from 'vscode';
import { toErrorData, UserError } from '../../base/errors.ts';
import { documentUri } from '../../host/documentUri.ts';
import { statOf } from '../../host/files.ts';
import type { Scaffold } from '../../manifests/scaffold/scaffold.ts';

/**
 * Returns the folder for new files: the selected folder, or the folder of the selected file. Without a
 * selection, returns the folder of the file in the editor, or else the workspace folder. Returns undefined if
 * no folder is open.
 */
export async function targetFolder(selection: vscode.Uri | undefined): Promise<vscode.Uri | undefined> {
  if (selection) {
    const { type } = await vscode.workspace.fs.stat(selection);
    return type & vscode.FileType.Directory ? selection : vscode.Uri.joinPath(selection, '..');
  }
  const activeDocument = vscode.window.activeTextEditor?.document;
  if (
    activeDocument &&
    !activeDocument.isUntitled &&
    vscode.workspace.getWorkspaceFolder(activeDocument.uri)
  ) {
    return vscode.Uri.joinPath(activeDocument.uri, '..');
  }
  const folders = vscode.workspace.workspaceFolders ?? [];
  if (folders.length < 2) return folders[0]?.uri;
  const chosenFolder = await vscode.window.showWorkspaceFolderPick();
  return chosenFolder?.uri ?? folders[0]?.uri;
}

/** Returns `<name>.yaml`, `<name>-2.yaml` and so on. */
function numbered(name: string, n: number): string {
  return n === 1 ? `${name}.yaml` : `${name}-${n}.yaml`;
}

/**
 * Writes a new manifest, and opens it. If writing fails, opens an unsaved editor instead.
 * @param name the file's name, without the extension. It gets a number if it is taken.
 * @returns the URI of the manifest
 * @throws `UserError` with the reason
 */
export async function saveScaffold(
  folder: vscode.Uri,
  scaffold: Scaffold,
  name: string,
): Promise<vscode.Uri> {
  let uri: vscode.Uri | undefined;
  try {
    uri = await freeFile(folder, name);
    await vscode.workspace.fs.writeFile(uri, new TextEncoder().encode(scaffold.text));
  } catch (error) {
    // A full disk leaves an empty file behind. Only the original failure is reported.
    if (uri) await Promise.allSettled([vscode.workspace.fs.delete(uri)]);
    await openUnsaved(scaffold, name);
    throw notSaved(folder, error);
  }
  showWorkload(await vscode.window.showTextDocument(uri, { preview: false }), scaffold.workloadLine);
  return uri;
}

async function freeFile(folder: vscode.Uri, name: string): Promise<vscode.Uri> {
  for (let n = 1; ; n++) {
    const uri = vscode.Uri.joinPath(folder, numbered(name, n));
    if (!(await isInUse(uri))) return uri;
  }
}

/** The editor of a deleted file keeps its unsaved changes, which would hide a new file. */
async function isInUse(uri: vscode.Uri): Promise<boolean> {
  const unsavedDocuments = vscode.workspace.textDocuments.filter(({ isDirty }) => isDirty);
  return (
    unsavedDocuments.some((document) => String(document.uri) === String(uri)) ||
    (await statOf(uri)) !== undefined
  );
}

/** Scrolls past the objects that the workload needs. */
function showWorkload(editor: vscode.TextEditor, workloadLine: number): void {
  editor.selection = new vscode.Selection(workloadLine, 0, workloadLine, 0);
  editor.revealRange(editor.selection, vscode.TextEditorRevealType.AtTop);
}

/**
 * Opens the manifest as an untitled document whose name starts with `name`. Saving it asks for a location.
 * Returns its URI.
 */
export async function openUnsaved(scaffold: Scaffold, name: string): Promise<vscode.Uri> {
  // VS Code adds the extension when it saves the file. The tab would otherwise show it twice.
  const toUri = (file: string): vscode.Uri => documentUri('untitled', file.replace(/\.yaml$/, ''));
  const isOpen = (file: string): boolean =>
    vscode.workspace.textDocuments.some(({ uri }) => String(uri) === String(toUri(file)));
  let n = 1;
  while (isOpen(numbered(name, n))) n++;
  const uri = toUri(numbered(name, n));
  // If `openTextDocument` created the document, VS Code would save it in the root folder without asking.
  await vscode.commands.executeCommand('vscode.openWith', uri, 'default');
  const document = await vscode.workspace.openTextDocument(uri);
  const yaml = await vscode.languages.setTextDocumentLanguage(document, 'yaml');
  const editor = await vscode.window.showTextDocument(yaml, { preview: false });
  // VS Code names an untitled document after its first line, unless that line has no word.
  await editor.edit((builder) => builder.insert(new vscode.Position(0, 0), `---\n${scaffold.text}`));
  showWorkload(editor, scaffold.workloadLine + 1);
  return uri;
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
