import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { notify, showStatus } from '../../host/notify.ts';
import { pick } from '../../host/quickInput.ts';
import { forEachSelected, listNames } from '../../host/selection.ts';
import type { Settings } from '../../host/settings.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { present } from '../../state/rows/present.ts';
import type { NamesRow } from '../../state/rows/rows.ts';
import { nameRequests } from './byName/protocol.ts';
import { reachableAddress } from './copyForwardAddress.ui.ts';
import { singleForwardsOf } from './stopForward.ui.ts';
import { type ConnectionString, forwardRequests } from './protocol.ts';

/**
 * *Copy Connection String* copies URLs for clients on the user's machine. The credentials are taken from the pod's environment
 * variables.
 */
export async function copyForwardConnection(
  { worker, settings }: { worker: WorkerClient; settings: Settings },
  ...args: readonly unknown[]
): Promise<void> {
  const forwards = singleForwardsOf(args);
  const copied: { readonly name: string; readonly text: string }[] = [];
  const unread = new Set<string>();
  try {
    await forEachSelected(
      forwards,
      (row) => present(row).label,
      async (row) => {
        const address = await reachableAddress(row.address, row.localPort);
        if (address.includes('/')) throw notDirect(address);
        const { id } = row;
        let named: { readonly name: string; readonly namespace: string };
        let answer: ConnectionString;
        if (row.kind === 'names') {
          const set = await chooseSet(worker, row);
          answer = await worker.request(nameRequests.connectionString, { id, set, address });
          named = set;
        } else {
          answer = await worker.request(forwardRequests.connectionString, { id, address });
          named = { name: row.member, namespace: row.namespace };
        }
        copied.push({ name: named.name, text: answer.text });
        for (const name of answer.unread) unread.add(`${named.namespace}/${name}`);
      },
    );
  } finally {
    if (copied.length > 0) await vscode.env.clipboard.writeText(copied.map(({ text }) => text).join('\n'));
  }
  if (copied.length === 0) return;
  if (unread.size === 0) {
    showStatus(vscode.l10n.t('Copied connection string of {0}', listNames(copied.map(({ name }) => name))));
    return;
  }
  void notify(
    'warning',
    settings.cluster.readSecrets
      ? vscode.l10n.t(
          "Copied without credentials: you don't have permission to read {0}. Add the user and password yourself.",
          [...unread].join(', '),
        )
      : vscode.l10n.t(
          'Copied without credentials, because the setting kubesets.readSecrets is off. Add the user and password yourself.',
        ),
  );
}

/** Returns the StatefulSet to connect to. If there are several in the namespaces, the user selects one. */
async function chooseSet(worker: WorkerClient, { id, namespaces }: NamesRow): Promise<SetRef> {
  const sets = await worker.request(nameRequests.sets, { id });
  const [only, ...others] = sets;
  if (!only) {
    throw new UserError({
      code: 'no-such-member',
      message: vscode.l10n.t('No StatefulSet in {0}.', namespaces.join(', ')),
    });
  }
  if (others.length === 0) return only;
  const items = sets.map((set) => ({ label: set.name, description: set.namespace, set }));
  return (await pick(items, { placeHolder: vscode.l10n.t('Select a StatefulSet') })).set;
}

function notDirect(address: string): UserError {
  return new UserError({
    code: 'invalid',
    message: vscode.l10n.t('This address works only in a browser: {0}', address),
    remedy: vscode.l10n.t('To use another client, run it in a terminal in this window.'),
  });
}
