import * as vscode from 'vscode';
import { ifForbidden } from '../base/errors.ts';
import { askText, pick } from '../host/quickInput.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import { stateRequests } from '../state/protocol.ts';
import { type Deployed, withNamespace } from './fileUse.ui.ts';
import { differenceText, overlayName } from './names.ui.ts';

/**
 * Asks into which namespace Flux or Argo CD deploys a folder. Users who can't list namespaces type the name.
 * @throws UserError (`cancelled`), or if the cluster can't be reached
 */
export async function askNamespace(
  deployed: Deployed,
  worker: Pick<WorkerClient, 'request'>,
  context: string,
): Promise<Deployed> {
  const title = vscode.l10n.t('Select the namespace of {0} in {1}', overlayName(deployed.folder), context);
  const [reason, last] = [differenceText(deployed), deployed.naming.namespace];
  const known = await worker.request(stateRequests.namespaces).catch(ifForbidden(undefined));
  if (!known)
    return withNamespace(
      deployed,
      await askText({ title, prompt: reason, value: last ?? '', validate: namespaceFault }),
    );
  const choices = known
    .toSorted((a, b) => Number(b === last) - Number(a === last))
    .map((label) => ({ label, description: label === last ? vscode.l10n.t('selected') : '' }));
  return withNamespace(deployed, (await pick(choices, { title, placeHolder: reason })).label);
}

export function namespaceFault(name: string): string | undefined {
  return /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name)
    ? undefined
    : vscode.l10n.t('Invalid namespace. Use lowercase letters, digits and "-", at most 63 characters.');
}
