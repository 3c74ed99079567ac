import * as vscode from 'vscode';
import { cancelled } from '../base/errors.ts';
import { shortListText } from '../base/listText.ts';
import { showDialog } from './notify.ts';

/** Saves the documents that a program reads from disk, after a question. @throws UserError (`cancelled`) */
export async function saveFirst(
  message: string,
  program: string,
  documents: readonly vscode.TextDocument[],
): Promise<void> {
  const answer = await showDialog({
    message,
    detail: [
      vscode.l10n.t('{0} reads only saved files.', program),
      shortListText(documents.map(({ uri }) => vscode.workspace.asRelativePath(uri))),
    ],
    actions: [vscode.l10n.t('Save')],
    isRoutine: true,
  });
  if (answer === undefined) throw cancelled();
  // VS Code shows why a file can't be saved.
  for (const document of documents) if (document.isDirty && !(await document.save())) throw cancelled();
}
