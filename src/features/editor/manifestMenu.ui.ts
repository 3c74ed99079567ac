import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { isKustomization } from '../../manifests/yaml/kustomization.ts';
import { isApplicable } from '../../manifests/yaml/looksLikeManifest.ts';
import { isUserFile } from '../../targets/tabs.ui.ts';
import type { Documents } from './documents.ui.ts';

/**
 * Sets the context key that limits the editor's menus to manifests and kustomizations. It covers all
 * visible editors, because a right-click opens the menu before the extension learns of the new active editor.
 */
export function registerManifestMenu(documents: Documents): Disposable {
  const hasMenu = (document: vscode.TextDocument): boolean => {
    const manifest = isUserFile(document.uri) ? documents.get(document) : undefined;
    return manifest !== undefined && (isApplicable(manifest) || isKustomization(document.uri.path));
  };
  let published = '';
  const update = (): void => {
    const visible = vscode.window.visibleTextEditors.map(({ document }) => document);
    const uris = visible.filter(hasMenu).map(({ uri }) => uri);
    if (uris.join() === published) return;
    published = uris.join();
    void vscode.commands.executeCommand('setContext', 'kubesets.manifests', uris);
  };
  const store = new DisposableStore();
  store.add(vscode.window.onDidChangeVisibleTextEditors(update));
  store.add(vscode.workspace.onDidChangeTextDocument(update));
  // VS Code opens a document again when its language changes.
  store.add(vscode.workspace.onDidOpenTextDocument(update));
  update();
  return store;
}
