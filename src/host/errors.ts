import * as vscode from 'vscode';
import { codesText, hasCode, logText, toErrorData, UserError, withRemedy } from '../base/errors.ts';
import { sentence } from '../base/text.ts';
import { withoutLinks } from '../base/visible.ts';
import { notify } from './notify.ts';

/** Shows why a command failed, unless it was canceled. Anything but a {@link UserError} is a bug. */
export async function showError(error: unknown, log: vscode.LogOutputChannel): Promise<void> {
  if (hasCode(error, 'cancelled')) return;
  if (hasCode(error, 'untrusted')) {
    const manageTrust = vscode.l10n.t('Manage Workspace Trust');
    if (await notify('warning', plainErrorText(error), manageTrust))
      await vscode.commands.executeCommand('workbench.trust.manage');
    return;
  }
  const showOutput = vscode.l10n.t('Show Extension Log');
  let text: string;
  if (error instanceof UserError) {
    text = error.remedy ? `${sentence(error.message)} ${error.remedy}` : error.message;
    // The message can combine several failures, so its code doesn't show that it is free of values.
    log.error(`A command failed: ${codesText(error)}`);
  } else {
    const message = error instanceof Error ? error.message : String(error);
    log.error(logText(error));
    text = vscode.l10n.t('Kube Sets failed unexpectedly: {0}', message);
  }
  if ((await notify('error', text, showOutput)) === showOutput) log.show();
}

/**
 * Runs the work of a provider whose errors VS Code shows itself.
 * @throws Error with the message and the remedy of any failure, without links
 */
export async function withPlainErrors<T>(work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new Error(plainErrorText(error), { cause: error });
  }
}

/** Returns the message and the remedy of any thrown value, without links. */
export function plainErrorText(error: unknown): string {
  return withoutLinks(withRemedy(toErrorData(error)));
}
