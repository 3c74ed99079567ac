import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { memo } from '../../../base/memo.ts';
import { pendingWork } from '../../../base/pendingWork.ts';
import { type Clock, Throttle } from '../../../base/timers.ts';
import { foldersAbove } from '../../../manifests/workspace/repository/uris.ts';
import type { WorkspaceManifests } from '../workspaceManifests.ui.ts';
import { inputsOf, type Rendering } from './rendering.ui.ts';

/** The interval (ms) at which the index is searched for changed objects. It reports each file of a pull. */
const INTERVAL = 200;

/** The objects that count for a build wherever they are: Flux's sources, its variables, and the appliers. */
const SHARED_OBJECT = /(?:source|kustomize)\.toolkit\.fluxcd\.io\/v|argoproj\.io\/v|^kind: ConfigMap/m;

interface Deps {
  readonly workspace: Pick<WorkspaceManifests, 'files' | 'onDidChange'>;
  readonly clock: Clock;
  /** @param isShared true for the further report of a file whose objects builds may refer to by name */
  changed(file: vscode.Uri, isShared: boolean): void;
}

/** Reports the changes of files that outputs may be made from, by the editor, Git or any other program. */
export class InputWatcher extends DisposableStore {
  readonly #deps: Deps;
  /** By what they watch. */
  readonly #watchers = new Map<string, Disposable>();

  constructor(deps: Deps) {
    super();
    this.#deps = deps;
    let before = this.#sharedTexts();
    const compare = (): void => {
      const now = this.#sharedTexts();
      for (const uri of new Set([...before.keys(), ...now.keys()]))
        if (before.get(uri) !== now.get(uri)) deps.changed(vscode.Uri.parse(uri), true);
      before = now;
    };
    const throttle = this.add(new Throttle(pendingWork.trackTimers(deps.clock), INTERVAL, compare));
    this.add(deps.workspace.onDidChange(() => throttle.request()));
    // A watcher can be late, and the user may have excluded a folder from it.
    this.add(vscode.workspace.onDidSaveTextDocument(({ uri }) => deps.changed(uri, false)));
    this.add({ dispose: () => this.watch([]) });
  }

  #sharedTexts(): ReadonlyMap<string, string> {
    const shared = [...this.#deps.workspace.files].filter(({ manifest }) =>
      SHARED_OBJECT.test(manifest.text),
    );
    return new Map(shared.map(({ uri, manifest }) => [uri, manifest.text]));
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
        if (!isTree || !`${file.path}/`.startsWith(`${uri.path}/`))
          for (const folder of foldersUpTo(file, uri)) add(vscode.Uri.parse(folder), '*');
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
    const watcher = store.add(vscode.workspace.createFileSystemWatcher(pattern));
    for (const event of [watcher.onDidChange, watcher.onDidCreate, watcher.onDidDelete])
      store.add(event((file) => this.#deps.changed(file, false)));
    return store;
  }
}

/**
 * Returns the folders around an input, up to the first that it shares with `other`. Each needs a watcher,
 * because a watcher doesn't report the deletion of its own folder.
 */
function foldersUpTo(input: vscode.Uri, other: vscode.Uri): readonly string[] {
  const folders = foldersAbove(String(input));
  const unshared = folders.filter((folder) => !String(other).startsWith(`${folder}/`));
  return folders.slice(0, unshared.length + 1);
}
