import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';

/** The `reason` of an error for which a debug container is the remedy. */
export const NO_SHELL = 'NoShell';

export function noShell(message: string): UserError {
  const remedy = l10n.t('Run More Actions > Open Debug Container instead.');
  return new UserError({ code: 'invalid', reason: NO_SHELL, message, remedy });
}
