import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { eventually } from '../../dev/lib/waiting.ts';
import { whenIdleCommand } from '../../src/host/contributions.ts';
import { extensionId } from '../support/extensionId.ts';

// Helpers for tests that run in the extension host.

export function extension(): vscode.Extension<unknown> {
  return vscode.extensions.getExtension(extensionId) ?? assert.fail("Kube Sets isn't installed.");
}

/** Waits until Kube Sets has finished the work that earlier events have caused. */
export async function idle(): Promise<void> {
  await vscode.commands.executeCommand(whenIdleCommand);
}

/** Waits for something that VS Code does in the background. For the work of Kube Sets, use {@link idle}. */
export async function until(what: string, check: () => boolean | Promise<boolean>): Promise<void> {
  await eventually(what, check, 20_000, 20);
}

/** Closes all editors, and discards their changes. */
export async function closeEditors(): Promise<void> {
  while (vscode.window.tabGroups.all.some(({ tabs }) => tabs.length > 0))
    await vscode.commands.executeCommand('workbench.action.revertAndCloseActiveEditor');
}
