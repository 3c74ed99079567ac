import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Views } from './views.ui.ts';

/**
 * Shows the row of a StatefulSet or DaemonSet. Runs from its CodeLens in a manifest.
 * @param arg the `SetRef` of the set
 * @throws UserError (`no-such-member`) if the row doesn't appear
 */
export async function revealSet(
  { views }: { views: Pick<Views, 'revealSet'> },
  arg?: unknown,
): Promise<void> {
  const set = arg as SetRef;
  await vscode.commands.executeCommand('kubesets.sets.focus');
  if (await views.revealSet(set)) return;
  throw new UserError({
    code: 'no-such-member',
    message: vscode.l10n.t("{0} isn't in the Sets view.", set.name),
    remedy: vscode.l10n.t('Check the selected context and namespaces, or refresh the view.'),
  });
}
