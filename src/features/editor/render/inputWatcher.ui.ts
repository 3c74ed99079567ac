import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { memo } from '../../../base/memo.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import { decodeText } from '../../../base/text.ts';
import { ifFound } from '../../../host/files.ts';
import type { WorkspaceManifests } from '../workspaceManifests.ui.ts';
import { inputsOf, type Rendering } from './rendering.ui.ts';

/** The objects that count for a build wherever they are: Flux's sources, its variables, and the appliers. */
const SHARED_OBJECT = /(?:source|kustomize)\.toolkit\.fluxcd\.io\/v|argoproj\.io\/v|^kind: ConfigMap/m;

/** @param isShared true if builds may refer to the file's objects by name */
type Listener = (file: vscode.Uri, isShared: boolean) => void;

/** Reports the changes of files that outputs may be made from, by the editor, Git or any other program. */
export class InputWatcher implements Disposable {
  readonly #workspace: Pick<WorkspaceManifests, 'textOf'>;
  readonly #listener: Listener;
  /** By what they watch. */
  readonly #watchers = new Map<string, Disposable>();

  constructor(workspace: Pick<WorkspaceManifests, 'textOf'>, listener: Listener) {
    this.#workspace = workspace;
    this.#listener = listener;
  }

  /** Watches the workspace, and the inputs outside of it. Without renderings, it watches nothing. */
  watch(renderings: readonly Rendering[]): void {
    const isOutside = (uri: vscode.Uri): boolean => !vscode.workspace.getWorkspaceFolder(uri);
    const wanted = new Map<string, vscode.GlobPattern>(renderings.length > 0 ? [['', '**']] : []);
    const add = (folder: vscode.Uri, pattern: string): unknown =>
      wanted.set(`${String(folder)} ${pattern}`, new vscode.RelativePattern(folder, pattern));
    for (const rendering of renderings) {
      const { type, uri } = rendering.input;
      const isTree = type !== 'file' && isOutside(uri);
      if (isTree) add(uri, '**');
      for (const file of inputsOf(rendering).filter(isOutside))
        if (!isTree || !`${file.path}/`.startsWith(`${uri.path}/`)) add(vscode.Uri.joinPath(file, '..'), '*');
    }
    for (const [key, watcher] of this.#watchers) {
      if (wanted.has(key)) continue;
      watcher.dispose();
      this.#watchers.delete(key);
    }
    for (const [key, pattern] of wanted) memo(this.#watchers, key, () => this.#start(pattern));
  }

  #start(pattern: vscode.GlobPattern): Disposable {
    const store = new DisposableStore();
    const changed = (file: vscode.Uri): void => void pendingWork.track(this.#report(file));
    const watcher = store.add(vscode.workspace.createFileSystemWatcher(pattern));
    for (const event of [watcher.onDidChange, watcher.onDidCreate, watcher.onDidDelete])
      store.add(event(changed));
    // A watcher can be late, and the user may have excluded a folder from it.
    if (pattern === '**') store.add(vscode.workspace.onDidSaveTextDocument(({ uri }) => changed(uri)));
    return store;
  }

  async #report(file: vscode.Uri): Promise<void> {
    if (!/\.ya?ml$/.test(file.path)) return this.#listener(file, false);
    const before = this.#workspace.textOf(file) ?? '';
    const now = await ifFound(vscode.workspace.fs.readFile(file).then(decodeText));
    this.#listener(file, SHARED_OBJECT.test(`${before}\n${now}`));
  }

  dispose(): void {
    this.watch([]);
  }
}
