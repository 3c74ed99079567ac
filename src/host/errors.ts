import * as vscode from 'vscode';
import { hasCode, UserError } from '../base/errors.ts';
import { sentence } from '../base/text.ts';
import { notify } from './notify.ts';

/**
 * Shows why a command failed. A {@link UserError} is shown with its remedy. Any other error is a bug, so its stack is logged. Cancellations
 * aren't shown.
 */
export async function showError(error: unknown, log: vscode.LogOutputChannel): Promise<void> {
  if (hasCode(error, 'cancelled')) return;
  const showOutput = vscode.l10n.t('Show Extension Log');
  let text: string;
  if (error instanceof UserError) {
    text = error.remedy ? `${sentence(error.message)} ${error.remedy}` : error.message;
    log.error(text);
  } else {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    log.error(detail);
    text = vscode.l10n.t(
      'Kube Sets failed unexpectedly: {0}',
      error instanceof Error ? error.message : String(error),
    );
  }
  if ((await notify('error', text, showOutput)) === showOutput) log.show();
}
