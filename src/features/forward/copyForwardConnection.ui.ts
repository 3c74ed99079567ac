import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { shortListText } from '../../base/listText.ts';
import { notify, showStatus } from '../../host/notify.ts';
import { pick } from '../../host/quickInput.ts';
import { forEachSelected, rowOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { ForwardRow, NamesRow } from '../../views/rows/rows.ts';
import { withContext } from '../../views/text/forwardText.ts';
import { present } from '../../views/text/present.ts';
import { nameRequests } from './byName/protocol.ts';
import { chooseAddresses } from './copyForwardAddress.ui.ts';
import { type CopiedString, forwardRequests } from './protocol.ts';
import { expandGroups, pickForward, selectedSingleForwards } from './stopForward.ui.ts';

interface Copied extends CopiedString {
  readonly name: string;
  /** The ID of the forwards to all pods of a set, or else of this forward. */
  readonly group: string;
}

/** *Copy Connection String* copies URLs or addresses for clients, with the pod's credentials. */
export async function copyForwardConnection(
  { worker }: { worker: WorkerClient },
  ...args: readonly unknown[]
): Promise<void> {
  const selection = rowOf(args[0]) ? await expandGroups(worker, args) : [await pickForward(worker, args[0])];
  const rows = selectedSingleForwards(selection);
  const addresses = await chooseAddresses(rows, { allowsUrls: false });
  const copied: Copied[] = [];
  try {
    await forEachSelected(
      rows,
      (row) => present(row).label,
      async (row) => void copied.push(await requestString(worker, row, addresses[rows.indexOf(row)] ?? '')),
    );
  } finally {
    if (copied.length > 0) await vscode.env.clipboard.writeText(formatLines(copied));
  }
  if (copied.length === 0) return;
  const names = shortListText(copied.map(({ name }) => name));
  const warnings = [...new Set(copied.flatMap((entry) => entry.warnings))];
  if (warnings.length > 0)
    void notify(
      'warning',
      [vscode.l10n.t('Copied connection string of {0}.', names), ...warnings.slice(0, 2)].join(' '),
    );
  else if (copied.some(({ mayNeedLogin }) => mayNeedLogin))
    showStatus(vscode.l10n.t('Copied address of {0}, without credentials', names));
  else if (copied.some(({ isAddress }) => isAddress))
    showStatus(vscode.l10n.t('Copied address of {0}', names));
  else showStatus(vscode.l10n.t('Copied connection string of {0}', names));
}

async function requestString(
  worker: WorkerClient,
  row: ForwardRow | NamesRow,
  address: string,
): Promise<Copied> {
  const { id } = row;
  if (row.type === 'forward') {
    const answer = await worker.request(forwardRequests.connectionString, { id, address });
    return { ...answer, name: withContext(row, row.member), group: row.memberOf ?? id };
  }
  const set = await chooseSet(worker, row);
  const answer = await worker.request(nameRequests.connectionString, { id, set, address });
  return { ...answer, name: withContext(row, set.name), group: id };
}

/** Returns one line for each URL. A set's addresses share a line, because clients take a list. */
function formatLines(copied: readonly Copied[]): string {
  const lines = Map.groupBy(copied, (entry) => (entry.isAddress ? entry.group : entry)).values();
  return [...lines].map((line) => line.map(({ text }) => text).join(',')).join('\n');
}

/** Returns the StatefulSet to connect to. If there are several in the namespaces, the user selects one. */
async function chooseSet(worker: WorkerClient, row: NamesRow): Promise<SetRef> {
  const { id, namespaces } = row;
  const sets = await worker.request(nameRequests.sets, { id });
  const [only, ...others] = sets;
  if (!only) {
    throw new UserError({
      code: 'no-such-member',
      message: vscode.l10n.t('No StatefulSet in {0}.', namespaces.join(', ')),
    });
  }
  if (others.length === 0) return only;
  const items = sets.map((set) => ({ label: set.name, description: withContext(row, set.namespace), set }));
  return (await pick(items, { placeHolder: vscode.l10n.t('Select a StatefulSet') })).set;
}
