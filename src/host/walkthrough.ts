import * as vscode from 'vscode';

/** Marks a step of the walkthrough as completed. The key must match `completionEvents` in package.json. */
export function completeStep(step: 'write' | 'apply' | 'forward' | 'delete'): void {
  // VS Code never completes a step whose key is already true when it first loads the walkthroughs.
  for (const value of [true, false])
    void vscode.commands.executeCommand('setContext', `kubesets.completed.${step}`, value);
}
