import * as vscode from 'vscode';

type Step = 'write' | 'apply' | 'see' | 'forward' | 'delete';

let extensionId: string | undefined;

/** Names the extension that has the walkthrough. Until then, no step is completed. */
export function startWalkthrough(id: string): void {
  extensionId = id;
}

/**
 * Marks a step of the walkthrough as completed. `completionEvents` can't do that, because VS Code ignores
 * them until a walkthrough has been opened. package.json names an event that never occurs: without one, a
 * click on the step's button would complete it.
 */
export function completeStep(step: Step): void {
  if (extensionId === undefined) return;
  const id = `${extensionId}#start#${step}`;
  // If VS Code hasn't loaded its walkthroughs yet, it stores the step, and then rejects it as unknown.
  void Promise.allSettled([vscode.commands.executeCommand('welcome.markStepComplete', id)]);
}
