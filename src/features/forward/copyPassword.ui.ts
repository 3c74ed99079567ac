import * as vscode from 'vscode';
import { notify } from '../../host/notify.ts';
import { selectedSet } from '../../host/pickers.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { type CopiedPassword, forwardRequests } from './protocol.ts';

/** *Copy Password* copies the password that *Copy Connection String* would use. It needs no forward. */
export async function copyPassword({ worker }: { worker: WorkerClient }, arg?: unknown): Promise<void> {
  const set = await selectedSet(worker, arg, vscode.l10n.t('Copy Password'), 'StatefulSet');
  const copied = await worker.request(forwardRequests.password, set);
  await vscode.env.clipboard.writeText(copied.password);
  void notify('information', copiedText(copied, `${set.namespace}/${set.name}`));
}

function copiedText({ username, sources }: CopiedPassword, set: string): string {
  const source = sources.length > 0 ? sources.join(', ') : vscode.l10n.t('its pod template');
  return username === undefined
    ? vscode.l10n.t('Copied the password of {0} from {1}.', set, source)
    : vscode.l10n.t('Copied the password of user "{0}" of {1} from {2}.', username, set, source);
}
