import * as vscode from 'vscode';
import { memo } from '../../base/memo.ts';
import { decodeText } from '../../base/text.ts';
import { exists, ifFound } from '../../host/files.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { GitIgnore } from '../../manifests/workspace/gitIgnore.ts';
import { type Checkout, checkoutAt } from '../../manifests/workspace/repository/checkout.ts';
import { mayShapeModel, modelOf } from '../../manifests/workspace/repository/model.ts';

/** Selects the files of the workspace that are worth indexing. */
export class WorkspaceSearch {
  /** By the URI of the workspace folder. */
  readonly #gitIgnores = new Map<string, GitIgnore>();
  readonly mayShapeModel = mayShapeModel;
  /** By the URI of a folder in them. */
  readonly #checkouts = new Map<string, Promise<Checkout | undefined>>();

  /** Returns whether a `.gitignore` in the workspace matches a file. Each of them is read only once. */
  async isIgnored(file: vscode.Uri): Promise<boolean> {
    const root = vscode.workspace.getWorkspaceFolder(file)?.uri;
    if (!root) return false;
    const read = (path: string) =>
      ifFound(vscode.workspace.fs.readFile(vscode.Uri.joinPath(root, path)).then(decodeText));
    const gitIgnore = memo(this.#gitIgnores, root.toString(), () => new GitIgnore(read));
    return gitIgnore.ignores(vscode.workspace.asRelativePath(file, false));
  }

  async isWantedFolder(uri: vscode.Uri): Promise<boolean> {
    if (await this.isIgnored(vscode.Uri.joinPath(uri, 'kustomization.yaml'))) return false;
    return (await ifFound(vscode.workspace.fs.stat(uri)))?.type === vscode.FileType.Directory;
  }

  /** Returns the checkout of a file that may belong to Flux or Argo CD. */
  async checkoutOf(file: vscode.Uri, text: string): Promise<Checkout | undefined> {
    const root = vscode.workspace.getWorkspaceFolder(file)?.uri;
    if (!root || !mayShapeModel('', text)) return undefined;
    return (await this.#gitAround(file)) ?? checkoutAt(String(root));
  }

  #gitAround(file: vscode.Uri): Promise<Checkout | undefined> {
    const folder = vscode.Uri.joinPath(file, '..');
    if (folder.path === file.path) return Promise.resolve(undefined);
    return memo(this.#checkouts, String(folder), async () => {
      const git = vscode.Uri.joinPath(folder, '.git');
      if (!(await exists(git))) return this.#gitAround(folder);
      const config = vscode.workspace.fs.readFile(vscode.Uri.joinPath(git, 'config')).then(decodeText);
      return checkoutAt(String(folder), await ifFound(config));
    });
  }

  /** Returns the workspace's files that generators, charts and plugins read, even if Git ignores them. */
  async generatorFiles(known: readonly ManifestFile[]): Promise<readonly vscode.Uri[]> {
    const uris = [...new Set(modelOf(known).otherInputs())]
      .map((uri) => vscode.Uri.parse(uri))
      .filter((uri) => vscode.workspace.getWorkspaceFolder(uri));
    const stats = await Promise.all(uris.map((uri) => ifFound(vscode.workspace.fs.stat(uri))));
    return uris.filter((_, i) => stats[i]?.type === vscode.FileType.File);
  }

  /** Returns the YAML files in a file's folder, followed by those that kustomizations apply with it. */
  async around(file: vscode.Uri, known: readonly ManifestFile[]): Promise<readonly vscode.Uri[]> {
    if (!vscode.workspace.getWorkspaceFolder(file)) return [];
    const folder = vscode.Uri.joinPath(file, '..');
    const entries = (await ifFound(vscode.workspace.fs.readDirectory(folder))) ?? [];
    const applied = [...modelOf(known).beside(file.toString())].flatMap((ring) => [...ring]);
    return [
      ...entries.map(([name]) => vscode.Uri.joinPath(folder, name)),
      ...[...new Set(applied)].map((uri) => vscode.Uri.parse(uri)),
    ].filter((uri) => /\.ya?ml$/.test(uri.path) && vscode.workspace.getWorkspaceFolder(uri));
  }
}
