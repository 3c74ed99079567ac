import * as vscode from 'vscode';
import { cancelled } from '../base/errors.ts';
import { pick } from '../host/quickInput.ts';
import { isKustomization } from '../manifests/yaml/kustomization.ts';
import { isApplicable } from '../manifests/yaml/looksLikeManifest.ts';
import { parse } from '../manifests/yaml/parse.ts';
import { userFilesInTabs } from './tabs.ui.ts';
import { MANIFEST_FILE } from './target.ui.ts';

/**
 * Returns the only manifest that has a tab, or asks for one.
 * @param title the command's title
 * @throws UserError (`cancelled`)
 */
export async function chooseManifest(title: string, preferred: vscode.Uri | undefined): Promise<vscode.Uri> {
  const uris = await manifestsInTabs();
  const rank = (uri: vscode.Uri): number => (String(uri) === String(preferred) ? 0 : 1);
  if (uris.length > 0)
    return chooseAmong(
      title,
      uris.toSorted((a, b) => rank(a) - rank(b)),
    );
  const files = await vscode.window.showOpenDialog({ title, filters: { YAML: ['yaml', 'yml'] } });
  if (!files?.[0]) throw cancelled();
  return files[0];
}

/** Asks unless there is only one. @throws UserError (`cancelled`) */
export async function chooseAmong(title: string, uris: readonly vscode.Uri[]): Promise<vscode.Uri> {
  if (uris.length === 1 && uris[0]) return uris[0];
  const choices = uris.map((uri) => ({ label: vscode.workspace.asRelativePath(uri), uri }));
  return (await pick(choices, { title, placeHolder: vscode.l10n.t('Select a manifest') })).uri;
}

async function manifestsInTabs(): Promise<readonly vscode.Uri[]> {
  const uris = userFilesInTabs().filter(
    ({ scheme, path }) => scheme === 'untitled' || MANIFEST_FILE.test(path),
  );
  // A tab can outlive its file.
  const results = await Promise.allSettled(uris.map(async (uri) => vscode.workspace.openTextDocument(uri)));
  const documents = new Set(results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])));
  return [...documents]
    .filter((document) => isKustomization(document.uri.path) || isApplicable(parse(document.getText())))
    .map(({ uri }) => uri);
}
