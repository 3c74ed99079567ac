import * as vscode from 'vscode';
import { selectedSetOrPod } from '../../host/pickers.ts';
import { highlightedRowOf, rowOf } from '../../host/selection.ts';
import { requireTrust } from '../../host/trust.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { toPageLocation } from './pageLocation.ts';
import type { Pages } from './pages.ui.ts';

/** *Show Details* opens the page of a set or node. A pod is selected on the page of its set. */
export async function showDetails(
  { worker, pages }: { worker: WorkerClient; pages: Pages },
  ...[clicked, , options]: readonly unknown[]
): Promise<void> {
  const row = rowOf(clicked) ?? highlightedRowOf(clicked);
  let location = row && toPageLocation(row);
  if (!location) {
    const { set, pod } = await selectedSetOrPod(worker, clicked, vscode.l10n.t('Show Details'));
    location = (pod && toPageLocation(pod)) ?? { subject: set };
  }
  await pages.show(location, (options as { preserveFocus?: boolean } | undefined)?.preserveFocus === true);
}

/** *Show Map* opens the map of all nodes. */
export async function showMap({ pages }: { pages: Pages }): Promise<void> {
  requireTrust();
  await pages.show({}, false);
}
