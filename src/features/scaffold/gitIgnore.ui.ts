import * as vscode from 'vscode';
import { statOf } from '../../host/files.ts';
import { detectEol } from '../../manifests/yaml/edits.ts';

/**
 * Makes Git ignore a file, by a line at the end of its folder's `.gitignore`. That line overrides all other
 * patterns, wherever the repository begins. It has no slash, so it still matches after the file is moved into
 * a subfolder. The other bytes of the file stay as they are.
 */
export async function ignoreInGit(folder: vscode.Uri, name: string): Promise<void> {
  const { fs } = vscode.workspace;
  const uri = vscode.Uri.joinPath(folder, '.gitignore');
  const stat = await statOf(uri);
  if (stat && stat.type & vscode.FileType.SymbolicLink)
    throw new Error(vscode.l10n.t("Git doesn't read a .gitignore that is a symbolic link"));
  const bytes = stat ? await fs.readFile(uri) : new Uint8Array();
  const addition = additionTo(new TextDecoder().decode(bytes), name);
  if (addition !== '')
    await fs.writeFile(uri, Uint8Array.from([...bytes, ...new TextEncoder().encode(addition)]));

  // Saving an edited copy would remove the line again.
  const edited = vscode.workspace.textDocuments.find(
    (open) => open.isDirty && String(open.uri) === String(uri),
  );
  if (!edited) return;
  const edit = new vscode.WorkspaceEdit();
  edit.insert(uri, edited.positionAt(Infinity), additionTo(edited.getText(), name));
  await vscode.workspace.applyEdit(edit);
}

function additionTo(text: string, name: string): string {
  const lines = text.split(/\r?\n/);
  if (lines.lastIndexOf(name) > lines.findLastIndex((line) => line.startsWith('!'))) return '';
  const eol = detectEol(text);
  return `${lines.at(-1) === '' ? '' : eol}${name}${eol}`;
}
