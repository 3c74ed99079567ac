import * as vscode from 'vscode';
import type { Disposable } from '../../base/disposable.ts';

/**
 * Calls `listener` when the user can't be about to click in a view. VS Code doesn't tell extensions where the
 * pointer is, so the signs are: the view is hidden, the user clicks in an editor, or leaves the window.
 */
export function onDidLeave(view: vscode.TreeView<unknown>, listener: () => void): Disposable {
  return vscode.Disposable.from(
    view.onDidChangeVisibility(({ visible }) => visible || listener()),
    vscode.window.onDidChangeTextEditorSelection(
      ({ kind }) => kind === vscode.TextEditorSelectionChangeKind.Mouse && listener(),
    ),
    vscode.window.onDidChangeWindowState(({ focused }) => focused || listener()),
  );
}
