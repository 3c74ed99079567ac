import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { showError } from '../../host/errors.ts';
import type { Stored } from '../../host/storedState.ts';
import type { StartForward } from './protocol.ts';
import type { RestoreDeps } from './restoreForwards.ui.ts';

interface Deps extends RestoreDeps {
  /** VS Code stores this outside the workspace folders, so a repository can't change it. */
  readonly workspaceState: Stored<StoredForwards>;
}

const KEY = 'forwards';

export type StoredForwards = Readonly<
  Record<typeof KEY, readonly (readonly [id: string, forward: StartForward])[]>
>;

/** Saves the port forwards on each change, and restores earlier ones once the workspace is trusted. */
export function rememberForwards(deps: Deps): Disposable {
  const { forwards, workspaceState, log } = deps;
  const store = new DisposableStore();
  const saved = () => workspaceState.get(KEY) ?? [];
  const save = (): void => {
    const wanted = [...forwards.wanted];
    if (JSON.stringify(wanted) !== JSON.stringify(saved())) void workspaceState.update(KEY, wanted);
  };
  const restore = (): void => {
    if (forwards.postponed.size === 0) return;
    import('./restoreForwards.ui.ts')
      .then(({ restoreForwards }) => restoreForwards(deps))
      .catch((error: unknown) => showError(error, log));
  };
  forwards.postpone(new Map(saved()));
  store.add(forwards.onDidChange(save));
  if (vscode.workspace.isTrusted) restore();
  else store.add(vscode.workspace.onDidGrantWorkspaceTrust(restore));
  return store;
}
