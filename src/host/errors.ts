import * as vscode from 'vscode';
import { hasCode, UserError } from '../base/errors.ts';
import { sentence } from '../base/text.ts';
import { notify } from './notify.ts';

/** Shows why a command failed, unless it was canceled. Anything but a {@link UserError} is a bug. */
export async function showError(error: unknown, log: vscode.LogOutputChannel): Promise<void> {
  if (hasCode(error, 'cancelled')) return;
  const showOutput = vscode.l10n.t('Show Extension Log');
  let text: string;
  if (error instanceof UserError) {
    text = error.remedy ? `${sentence(error.message)} ${error.remedy}` : error.message;
    log.error(text);
  } else {
    const { message, stack = message } = error instanceof Error ? error : { message: String(error) };
    log.error(stack);
    text = vscode.l10n.t('Kube Sets failed unexpectedly: {0}', message);
  }
  if ((await notify('error', text, showOutput)) === showOutput) log.show();
}
