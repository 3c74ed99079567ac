import * as vscode from 'vscode';
import { toErrorData, UserError } from '../../base/errors.ts';
import { decodeText } from '../../base/text.ts';
import { documentUri } from '../../host/documentUri.ts';
import { ifFound, statOf } from '../../host/files.ts';
import { notify } from '../../host/notify.ts';
import type { ManifestText, Scaffold } from '../../manifests/scaffold/scaffold.ts';
import { secretFileOf, withEarlierValues } from '../../manifests/scaffold/secretFile.ts';
import { ignoreInGit } from './gitIgnore.ui.ts';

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
 * Writes a new manifest, and opens it. Its Secret goes into a second file, which Git ignores. If writing
 * fails, opens an unsaved editor instead.
 * @param name the file's name, without the extension. It gets a number if it is taken.
 * @returns the URI of the manifest
 * @throws `UserError` with the reason
 */
export async function saveScaffold(
  folder: vscode.Uri,
  scaffold: Scaffold,
  name: string,
): Promise<vscode.Uri> {
  const created: vscode.Uri[] = [];
  const create = async (file: string, text: string): Promise<void> => {
    const uri = vscode.Uri.joinPath(folder, file);
    created.push(uri);
    await vscode.workspace.fs.writeFile(uri, new TextEncoder().encode(text));
  };
  const save = async (): Promise<Place & ManifestText> => {
    const place = await freePlace(folder, name, scaffold.apart?.secret);
    const secretFile = secretFileOf(place.file);
    const manifest = scaffold.apart?.manifest(secretFile) ?? scaffold;
    await create(place.file, manifest.text);
    if (scaffold.apart) await ignoreInGit(folder, secretFile);
    if (place.secret !== undefined) await create(secretFile, place.secret);
    return { ...place, ...manifest };
  };
  const { file, workloadLine } = await save().catch(async (error: unknown) => {
    // A full disk leaves an empty file behind. Only the original failure is reported.
    await Promise.allSettled(created.map(async (uri) => vscode.workspace.fs.delete(uri)));
    await openUnsaved(scaffold, name);
    throw notSaved(folder, error);
  });
  const uri = vscode.Uri.joinPath(folder, file);
  showWorkload(await vscode.window.showTextDocument(uri, { preview: false }), workloadLine);
  if (scaffold.apart) {
    const message = vscode.l10n.t('The password is in {0}, which is now in .gitignore.', secretFileOf(file));
    void notify('information', message);
  }
  return uri;
}

interface Place {
  readonly file: string;
  /** The text of the Secret's file, unless there is no Secret or the file is already there. */
  readonly secret: string | undefined;
}

/** Finds a name that overwrites no file. The Secret keeps the values that it has in the files on the way. */
async function freePlace(folder: vscode.Uri, name: string, newSecret: string | undefined): Promise<Place> {
  const read = async (file: string): Promise<string | undefined> => {
    const uri = vscode.Uri.joinPath(folder, file);
    if (!(await isInUse(uri))) return undefined;
    return decodeText((await ifFound(vscode.workspace.fs.readFile(uri))) ?? new Uint8Array());
  };
  let secret = newSecret;
  for (let n = 1; ; n++) {
    const file = numbered(name, n);
    const [oldManifest, oldSecret] = [await read(file), secret && (await read(secretFileOf(file)))];
    secret &&= withEarlierValues(secret, [oldSecret, oldManifest].join('\n---\n'));
    if (oldManifest !== undefined) continue;
    if (oldSecret === undefined) return { file, secret };
    if (oldSecret === secret) return { file, secret: undefined };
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
