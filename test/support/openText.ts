import * as vscode from 'vscode';

/**
 * Shows the text in the active editor as an unsaved document. Uses a unique name, because VS Code can return
 * the old content for a reused name such as `Untitled-1`.
 */
export async function openText(content: string, language = 'yaml'): Promise<vscode.TextEditor> {
  const uri = vscode.Uri.from({ scheme: 'untitled', path: `${crypto.randomUUID()}.yaml` });
  const opened = await vscode.workspace.openTextDocument(uri);
  const document =
    language === opened.languageId
      ? opened
      : await vscode.languages.setTextDocumentLanguage(opened, language);
  const edit = new vscode.WorkspaceEdit();
  edit.insert(uri, new vscode.Position(0, 0), content);
  if (!(await vscode.workspace.applyEdit(edit))) throw new Error("Can't insert the text into the editor.");
  for (;;) {
    // On a busy machine, VS Code may return the previous editor.
    const editor = await vscode.window.showTextDocument(document);
    if (editor.document === document) return editor;
  }
}
