import * as vscode from 'vscode';
import { DisposableStore } from '../../../base/disposable.ts';
import { Emitter } from '../../../base/emitter.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import { kluctlNames } from '../../../manifests/yaml/kluctl.ts';

/** Finds the Kluctl projects around files, on first use. */
export class KluctlProjects extends DisposableStore {
  /** By the URI of a folder. False while the answer is pending. */
  readonly #isRoot = new Map<string, boolean>();
  readonly #changed = this.add(new Emitter<void>());
  #watcher: vscode.FileSystemWatcher | undefined;

  readonly onDidChange = this.#changed.event;

  /** Returns whether a file is known to be in a project. If that turns out later, the event fires. */
  contain(uri: vscode.Uri): boolean {
    const folder = vscode.Uri.joinPath(uri, '..');
    if (uri.scheme !== 'file' || folder.path === uri.path) return false;
    const isRoot = this.#isRoot.get(folder.toString());
    if (isRoot === undefined) void pendingWork.track(this.#check(folder));
    return isRoot === true || this.contain(folder);
  }

  async #check(folder: vscode.Uri): Promise<void> {
    this.#watcher ??= this.#watch();
    this.#isRoot.set(folder.toString(), false);
    const stats = kluctlNames.map((name) => vscode.workspace.fs.stat(vscode.Uri.joinPath(folder, name)));
    if (!(await Promise.allSettled(stats)).some(({ status }) => status === 'fulfilled')) return;
    this.#isRoot.set(folder.toString(), true);
    this.#changed.fire();
  }

  #watch(): vscode.FileSystemWatcher {
    const watcher = this.add(vscode.workspace.createFileSystemWatcher(`**/{${kluctlNames.join()}}`));
    const forget = (marker: vscode.Uri): void => {
      this.#isRoot.delete(vscode.Uri.joinPath(marker, '..').toString());
      this.#changed.fire();
    };
    watcher.onDidCreate(forget);
    watcher.onDidDelete(forget);
    return watcher;
  }
}
