import * as vscode from 'vscode';
import { cancelled } from '../../base/errors.ts';
import { showDialog, withStatus } from '../../host/notify.ts';
import { saveFirst } from '../../host/saveFirst.ts';
import { workspacePaths } from '../../host/trust.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { renderRequests } from '../../render/protocol.ts';
import { overlayName } from '../../targets/names.ui.ts';

interface BuiltOverlay {
  /** The objects as YAML. */
  readonly text: string;
  /** Returns whether the user has edited one of the overlay's files since the build. */
  readonly isEdited: () => boolean;
}

/**
 * Builds the kustomization in a folder. Asks before it saves the overlay's files, and before a download.
 * @throws UserError if it can't be built, or `cancelled`
 */
export async function buildOverlay(
  folder: vscode.Uri,
  worker: Pick<WorkerClient, 'request'>,
  approved: readonly string[] = [],
): Promise<BuiltOverlay> {
  if (folder.scheme !== 'file') {
    throw invalidError(
      vscode.l10n.t("Kustomize can't build files that aren't on disk."),
      vscode.l10n.t('Clone the repository, and try again.'),
    );
  }
  const built = await withStatus(vscode.l10n.t('Building {0}…', overlayName(folder)), () =>
    worker.request(renderRequests.kustomization, {
      folder: folder.fsPath,
      workspace: workspacePaths(),
      approved,
    }),
  );
  const paths = new Set(built.files.map((file) => vscode.Uri.parse(file).fsPath));
  const openFiles = (): readonly vscode.TextDocument[] =>
    vscode.workspace.textDocuments.filter(({ uri }) => uri.scheme === 'file' && paths.has(uri.fsPath));
  // Unsaved edits may also repair the build, or add further files.
  const unsaved = openFiles().filter(({ isDirty }) => isDirty);
  if (unsaved.length > 0) {
    await saveFirst(
      vscode.l10n.t('Save your changes to build {0}?', overlayName(folder)),
      'Kustomize',
      unsaved,
    );
    return buildOverlay(folder, worker, approved);
  }
  if (built.error !== undefined)
    throw invalidError(vscode.l10n.t("The kustomization can't be built: {0}", built.error));
  if (built.remote.length > 0) {
    await confirmDownload(folder, built.remote);
    return buildOverlay(folder, worker, built.remote);
  }
  const texts = new Map(openFiles().map((document) => [document, document.getText()]));
  const isEdited = (document: vscode.TextDocument): boolean =>
    document.isDirty || (texts.has(document) && texts.get(document) !== document.getText());
  return { text: built.text, isEdited: () => openFiles().some(isEdited) };
}

async function confirmDownload(folder: vscode.Uri, resources: readonly string[]): Promise<void> {
  const answer = await showDialog({
    message: vscode.l10n.t('Download the remote resources of {0}?', overlayName(folder)),
    detail: [
      resources,
      vscode.l10n.t(
        'Kustomize fetches them with your Git credentials. They can refer to further remote resources.',
      ),
    ],
    actions: [vscode.l10n.t('Download')],
  });
  if (answer === undefined) throw cancelled();
}
