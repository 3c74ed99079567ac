import * as vscode from 'vscode';

/** The steps that we complete. Their context keys must match `completionEvents` in package.json. */
type Step = 'write' | 'check' | 'apply' | 'forward';

export function completion(step: Step): vscode.Command {
  return { command: 'setContext', title: '', arguments: [`kubesets.completed.${step}`, true] };
}

export function completeStep(step: Step): void {
  const { command, arguments: args = [] } = completion(step);
  void vscode.commands.executeCommand(command, ...(args as unknown[]));
}
