import * as vscode from 'vscode';
import { installScheme } from '../../host/contributions.ts';
import { documentUri } from '../../host/documentUri.ts';

/** Provides the text of the documents that {@link showInstallGuide} opens. */
export function registerInstallGuides(): vscode.Disposable {
  return vscode.workspace.registerTextDocumentContentProvider(installScheme, {
    async provideTextDocumentContent({ query }) {
      const { installGuides } = await import('../../manifests/scaffold/installGuides.ts');
      return installGuides().find(({ id }) => id === query)?.text;
    },
  });
}

/** Opens a read-only shell script with the commands for installing a system. */
export async function showInstallGuide(id: string, title: string): Promise<void> {
  const path = `/${vscode.l10n.t('Install {0}', title)}.sh`;
  const document = await vscode.workspace.openTextDocument(documentUri(installScheme, path, id));
  await vscode.window.showTextDocument(document, { preview: false });
}
