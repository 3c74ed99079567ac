import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { notify } from '../../host/notify.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { shortName } from '../../state/objects/refs.ts';
import { ownAddress } from './copyForwardAddress.ui.ts';
import { MONGODB_EXTENSION } from './mongoDBExtension.ui.ts';
import { forwardRequests } from './protocol.ts';
import { selectedSingleForwards } from './stopForward.ui.ts';

/** *Open in MongoDB* passes a forward's connection string to MongoDB's extension, which saves it. */
export async function openInMongoDB(
  { worker }: { worker: WorkerClient },
  ...args: readonly unknown[]
): Promise<void> {
  const [row] = selectedSingleForwards(args);
  if (row?.type !== 'forward') return;
  // Any extension can register a command with this name, and would get the password.
  const extension = vscode.extensions.getExtension(MONGODB_EXTENSION);
  if (!extension) {
    throw new UserError({
      code: 'not-found',
      message: vscode.l10n.t("The MongoDB extension isn't installed."),
      remedy: vscode.l10n.t('Use Copy Connection String instead.'),
    });
  }
  // `getExtension` finds only extensions that run on the same machine as this one.
  const wanted = { id: row.id, address: ownAddress(row) };
  const { text, warnings } = await worker.request(forwardRequests.connectionString, wanted);
  if (warnings.length > 0) void notify('warning', warnings.join(' '));
  await extension.activate();
  await vscode.commands.executeCommand('mdb.connectWithURI', {
    connectionString: text,
    name: `${row.namespace}/${row.member} (${shortName(row)})`,
    reuseExisting: true,
  });
}
