import * as vscode from 'vscode';

/** Marks a step of the walkthrough as completed. The key must match `completionEvents` in package.json. */
export function completeStep(step: 'write' | 'apply' | 'forward' | 'delete'): void {
  void vscode.commands.executeCommand('setContext', `kubesets.completed.${step}`, true);
}
