import type * as vscode from 'vscode';

export function showOutput({ log }: { log: vscode.LogOutputChannel }): void {
  log.show();
}
