import * as vscode from 'vscode';
import { memo } from '../base/memo.ts';
import { decodeText } from '../base/text.ts';
import { ifFound } from '../host/files.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { layerIn } from '../manifests/workspace/repository/layer.ts';
import { isKustomization, kustomizationNames } from '../manifests/yaml/kustomization.ts';
import { type Manifest, MAX_MANIFEST_MB, parse } from '../manifests/yaml/parse.ts';
import { folderOfId } from './fileUse.ui.ts';
import { MANIFEST_FILE } from './target.ui.ts';

const UNREAD = parse('');

/**
 * Adds what the index of the workspace can lack: a kustomization may be new, ignored by Git, or outside of
 * the workspace.
 */
export class ModelFiles {
  /** By URI, so that typing reads nothing from disk. */
  readonly #onDisk = new Map<string, Promise<Manifest | undefined>>();

  forget(): void {
    this.#onDisk.clear();
  }

  /** Adds the kustomizations above `files`, the remembered ones, and their bases to the indexed files. */
  async around(
    files: readonly vscode.Uri[],
    remembered: readonly string[],
    indexed: readonly ManifestFile[],
  ): Promise<readonly ManifestFile[]> {
    const known = new Map(indexed.map((file) => [file.uri, file]));
    const unsaved = new Set(
      vscode.workspace.textDocuments.filter(({ isDirty }) => isDirty).map(({ uri }) => String(uri)),
    );
    const read = async (file: vscode.Uri): Promise<ManifestFile | undefined> => {
      const uri = file.toString();
      if (unsaved.has(uri)) return known.get(uri);
      const manifest = await memo(this.#onDisk, uri, () => readManifest(file));
      if (!manifest) known.delete(uri);
      else if (manifest.text !== known.get(uri)?.manifest.text)
        known.set(uri, { ...known.get(uri), uri, manifest });
      return known.get(uri);
    };
    const visited = new Set<string>();
    const visit = async (folder: vscode.Uri): Promise<void> => {
      if (folder.scheme !== 'file' || visited.has(folder.path)) return;
      visited.add(folder.path);
      const found = await Promise.all(kustomizationsIn(folder).map(read));
      const { resources = [], components = [] } =
        found.map((file) => file && layerIn(file)).find(Boolean) ?? {};
      const bases = [...resources, ...components].filter(
        (uri) => uri.startsWith('file:') && !MANIFEST_FILE.test(uri),
      );
      const isIndexed = (base: vscode.Uri): boolean =>
        kustomizationsIn(base).some((uri) => known.has(String(uri)));
      await Promise.all(
        bases
          .map((uri) => vscode.Uri.parse(uri))
          .filter((base) => !isIndexed(base))
          .map(visit),
      );
    };
    const chosen = remembered.map((id) => vscode.Uri.parse(folderOfId(id)));
    await Promise.all([...files.flatMap(foldersAbove), ...chosen].map(visit));
    // A file near a kustomization may be a patch, which shows only in its objects.
    const isNear = (file: vscode.Uri): boolean =>
      foldersAbove(file)
        .flatMap(kustomizationsIn)
        .some((uri) => known.has(String(uri)));
    await Promise.all(
      files
        .filter((file) => !known.has(String(file)) && MANIFEST_FILE.test(file.path) && isNear(file))
        .map(read),
    );
    // The path of an applier counts only if a file is known to be there.
    for (const uri of files.map(String))
      if (!known.has(uri) && !isKustomization(uri)) known.set(uri, { uri, manifest: UNREAD });
    return [...known.values()];
  }
}

function foldersAbove(file: vscode.Uri): readonly vscode.Uri[] {
  const folder = file.scheme === 'file' ? vscode.Uri.joinPath(file, '..') : file;
  return folder.path === file.path ? [] : [folder, ...foldersAbove(folder)];
}

/** They needn't exist. */
function kustomizationsIn(folder: vscode.Uri): readonly vscode.Uri[] {
  return kustomizationNames.map((name) => vscode.Uri.joinPath(folder, name));
}

async function readManifest(uri: vscode.Uri): Promise<Manifest | undefined> {
  const bytes = await ifFound(vscode.workspace.fs.readFile(uri));
  return bytes && parse(bytes.length > MAX_MANIFEST_MB << 20 ? '' : decodeText(bytes));
}
