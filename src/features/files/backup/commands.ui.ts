import * as vscode from 'vscode';
import { sizeText } from '../../../base/sizeText.ts';
import type { Choices } from '../../../host/choices.ts';
import { notify } from '../../../host/notify.ts';
import { selectedSet } from '../../../host/pickers.ts';
import {
  assertPossible,
  type ConfirmDeps,
  confirmPlan,
  type Question,
} from '../../../operations/confirm.ui.ts';
import { hasRisk } from '../../../plans/dialog/planText.ts';
import { sentences } from '../../../plans/dialog/riskType.ts';
import { namesText } from '../../../plans/model/changeText.ts';
import { conflictError } from '../../../plans/model/errors.ts';
import type { SetRef } from '../../../state/objects/refs.ts';
import { withFileProgress } from '../browseFiles.ui.ts';
import { chooseLocal } from '../fileCommands.ui.ts';
import { fileRequests } from '../protocol.ts';

interface Deps extends ConfirmDeps {
  readonly homeFolder: vscode.Uri;
  readonly choices: Choices;
}

/** The UIDs of the sets that this window is backing up or restoring. */
const busySets = new Set<string | undefined>();

/** *Back Up…* saves the claims of a StatefulSet and its password in a new folder. */
export async function backUpSet(deps: Deps, arg?: unknown): Promise<void> {
  const { worker, settings } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Back Up'), 'StatefulSet');
  assertIdle(set);
  const operationFor = (folder: string) =>
    ({ type: 'backUp', set, folder, image: settings.cluster.debugImage }) as const;
  await assertPossible(deps, set, [operationFor('')]);
  const place = await pickFolder(deps, vscode.l10n.t('Back Up Here'));
  await deps.choices.setBackupPlace(place);
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const { fsPath: folder } = vscode.Uri.joinPath(place, `${set.namespace}-${set.name}-${time}`);
  await confirmCopy(deps, set, {
    operation: operationFor(folder),
    message: (where) => vscode.l10n.t('Back up StatefulSet {0} in {1}?', set.name, where),
    action: actionFor(vscode.l10n.t('Back Up')),
    progressTitle: () => vscode.l10n.t('Backing up {0}', set.name),
  });
  const { claims, killedPods } = await worker.request(fileRequests.readBackup, { folder });
  const bytes = claims.reduce((sum, { archiveBytes }) => sum + archiveBytes, 0);
  const message = sentences(
    vscode.l10n.t('Backed up {0} ({1}) to {2}.', set.name, sizeText(bytes), folder),
    killedPods.length > 0 &&
      vscode.l10n.t(
        "{0} didn't stop in time and was killed, so the backup is like one after a crash. Increase terminationGracePeriodSeconds.",
        namesText(killedPods, 3),
      ),
  );
  void notify(killedPods.length > 0 ? 'warning' : 'information', message);
}

/** *Restore…* replaces the data of a StatefulSet with a backup, and gives its Secret that password. */
export async function restoreSet(deps: Deps, arg?: unknown): Promise<void> {
  const { worker, settings } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Restore'), 'StatefulSet');
  assertIdle(set);
  const backup = await pickFolder(deps, vscode.l10n.t('Restore This Backup'));
  const folder = backup.fsPath;
  await withFileProgress(worker, vscode.l10n.t('Checking the backup'), (id, token) =>
    worker.request(fileRequests.checkBackup, { id, folder }, token),
  );
  await deps.choices.setBackupPlace(vscode.Uri.joinPath(backup, '..'));
  await confirmCopy(deps, set, {
    operation: { type: 'restore', set, folder, image: settings.cluster.debugImage },
    message: (where) => vscode.l10n.t('Restore StatefulSet {0} in {1}?', set.name, where),
    action: actionFor(vscode.l10n.t('Replace Data')),
    progressTitle: () => vscode.l10n.t('Restoring {0}', set.name),
  });
  void notify('information', vscode.l10n.t('Restored {0} from {1}.', set.name, folder));
}

function assertIdle({ uid, name }: SetRef): void {
  if (!busySets.has(uid)) return;
  throw conflictError(
    vscode.l10n.t('A backup or restore of {0} is running.', name),
    vscode.l10n.t('Wait for its end.'),
  );
}

async function confirmCopy(deps: Deps, set: SetRef, question: Omit<Question, 'target'>): Promise<void> {
  let hasBegun = false;
  await confirmPlan(deps, {
    ...question,
    target: set,
    known: () => ({ paths: ['spec.replicas'] }),
    beforeRun: () => assertIdle(set),
    onProgress() {
      hasBegun = true;
      busySets.add(set.uid);
    },
  }).finally(() => hasBegun && busySets.delete(set.uid));
}

/** With this button, the user confirms what the dialog can't check. */
function actionFor(action: string): Question['action'] {
  return (plan) =>
    hasRisk(plan, 'must-be-suspended') ? vscode.l10n.t('It Is Suspended, {0}', action) : action;
}

/** Starts outside the workspace, whose files get committed and shared. */
async function pickFolder({ choices, homeFolder }: Deps, openLabel: string): Promise<vscode.Uri> {
  const defaultUri = choices.backupPlace ?? homeFolder;
  const [folder] = await chooseLocal({
    openLabel,
    defaultUri,
    canSelectFiles: false,
    canSelectFolders: true,
  });
  return folder;
}
