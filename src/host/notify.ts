import * as vscode from 'vscode';
import { visibleLine, withoutIcons, withoutLinks } from '../base/visible.ts';

// Every notification, dialog, progress report and status bar message goes through this file (ESLint enforces
// it), because any of them may contain text from a cluster, a kubeconfig or a manifest.
// src/host/quickInput.ts does the same for input boxes and quick picks.

/** Shows a notification. Resolves with the chosen action, or undefined when it is dismissed. */
export function notify(
  severity: 'information' | 'warning' | 'error',
  message: string,
  ...actions: readonly string[]
): Thenable<string | undefined> {
  const text = withoutLinks(message);
  switch (severity) {
    case 'information':
      return vscode.window.showInformationMessage(text, ...actions);
    case 'warning':
      return vscode.window.showWarningMessage(text, ...actions);
    case 'error':
      return vscode.window.showErrorMessage(text, ...actions);
  }
}

/** A question that blocks the window until it is answered. */
export interface Dialog {
  readonly message: string;
  /**
   * The paragraphs. A nested array is a paragraph with one item per line.
   * Line breaks within a string are removed, so that a name from the cluster can't fake a new paragraph.
   */
  readonly detail: readonly (string | readonly string[])[];
  /** The buttons beside *Cancel*. Enter chooses the first one. */
  readonly actions: readonly string[];
  /** True if there is nothing to warn about. */
  readonly isRoutine?: boolean;
}

const openDialogs = new Set<string>();

/** Shows a modal dialog. Resolves with the chosen action, or undefined for *Cancel*. */
export async function showDialog(dialog: Dialog): Promise<string | undefined> {
  const key = JSON.stringify(dialog);
  // A double click starts a command twice, and VS Code would show the second dialog after the first one.
  if (openDialogs.has(key)) return undefined;
  const { message, detail, actions, isRoutine } = dialog;
  const paragraphs = detail.map((part) => (typeof part === 'string' ? [part] : part));
  const text = paragraphs.map((lines) => lines.map(visibleLine).join('\n')).join('\n\n');
  const show = isRoutine ? vscode.window.showInformationMessage : vscode.window.showWarningMessage;
  openDialogs.add(key);
  try {
    return await show(visibleLine(message), { modal: true, detail: text }, ...actions);
  } finally {
    openDialogs.delete(key);
  }
}

export function showStatus(message: string): void {
  vscode.window.setStatusBarMessage(withoutIcons(message), 5000);
}

export function withStatus<T>(title: string, run: () => Promise<T>): Thenable<T> {
  return vscode.window.withProgress(
    { location: vscode.ProgressLocation.Window, title: withoutIcons(title) },
    run,
  );
}

export function withViewProgress<T>(viewId: string, run: () => Promise<T>): Thenable<T> {
  return vscode.window.withProgress({ location: { viewId } }, run);
}

/** Reports progress. `increment` is the percentage to add to the progress bar. */
export type ReportProgress = (message: string, increment?: number) => void;

export function withProgress<T>(
  title: string,
  run: (report: ReportProgress, token: vscode.CancellationToken) => Promise<T>,
): Thenable<T> {
  return vscode.window.withProgress(
    { location: vscode.ProgressLocation.Notification, title: withoutLinks(title), cancellable: true },
    (progress, token) =>
      run((message, increment) => {
        progress.report({
          message: withoutLinks(message),
          ...(increment === undefined ? {} : { increment }),
        });
      }, token),
  );
}
