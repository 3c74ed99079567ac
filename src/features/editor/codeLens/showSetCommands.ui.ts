import * as vscode from 'vscode';
import { pick } from '../../../host/quickInput.ts';

/** Offers all commands for a set. Runs from the *More…* CodeLens. */
export async function showSetCommands(_: object, commands?: unknown): Promise<void> {
  if (!Array.isArray(commands)) return;
  const choices = (commands as readonly vscode.Command[]).map((one) => ({ label: one.title, one }));
  const { one } = await pick(choices, { placeHolder: vscode.l10n.t('Select a command') });
  await vscode.commands.executeCommand(one.command, one.arguments?.[0]);
}
