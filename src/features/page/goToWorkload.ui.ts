import * as vscode from 'vscode';
import { selectedSetOrPod } from '../../host/pickers.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { toPageLocation } from './pageLocation.ts';
import type { Pages } from './pages.ui.ts';

/** *Go to Workload* finds a set or pod by name, and opens its page. */
export async function goToWorkload({ worker, pages }: { worker: WorkerClient; pages: Pages }): Promise<void> {
  const title = vscode.l10n.t('Go to Workload');
  const { set, pod } = await selectedSetOrPod(worker, undefined, title, { withRemarks: true });
  await pages.show((pod && toPageLocation(pod)) ?? { subject: set }, false);
}
