import * as vscode from 'vscode';
import { hasCode, UserError } from '../../../base/errors.ts';
import { sizeText } from '../../../base/sizeText.ts';
import type { Choices } from '../../../host/choices.ts';
import { notify } from '../../../host/notify.ts';
import { selectedSet } from '../../../host/pickers.ts';
import { pick } from '../../../host/quickInput.ts';
import {
  assertPossible,
  type ConfirmDeps,
  confirmPlan,
  type Question,
} from '../../../operations/confirm.ui.ts';
import { sentences } from '../../../plans/dialog/riskType.ts';
import { namesText } from '../../../plans/model/changeText.ts';
import { hasRisk } from '../../../plans/planFacts.ts';
import type { SetRef } from '../../../state/objects/refs.ts';
import type { UnfinishedRestore } from '../../../state/objects/restoreMark.ts';
import { withFileProgress } from '../browseFiles.ui.ts';
import { chooseLocal } from '../fileCommands.ui.ts';
import { NO_ROOM_FOR_BOTH } from '../fileText.ts';
import { copyRemark, fileRequests } from '../protocol.ts';

interface Deps extends ConfirmDeps {
  readonly homeFolder: vscode.Uri;
  readonly choices: Choices;
}

/** *Back Up…* saves the claims of a StatefulSet and its password in a new folder. */
export async function backUpSet(deps: Deps, arg?: unknown): Promise<void> {
  const { worker, settings } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Back Up'), 'StatefulSet');
  const operationFor = (folder: string) =>
    ({ type: 'backUp', set, folder, image: settings.cluster.debugImage }) as const;
  await assertPossible(deps, set, [operationFor('')], { isAnyRefusalFinal: true });
  const place = await pickFolder(deps, vscode.l10n.t('Back Up Here'));
  await deps.choices.setBackupPlace(place);
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const { fsPath: folder } = vscode.Uri.joinPath(place, `${set.namespace}-${set.name}-${time}`);
  const usedBytes = await worker.request(fileRequests.usedBytes, set);
  const remark = await confirmCopy(deps, set, {
    operation: operationFor(folder),
    message: (where) => vscode.l10n.t('Back up {0} in {1}?', set.name, where),
    detail: sentences(
      usedBytes !== null && vscode.l10n.t('Its volumes hold about {0}.', sizeText(usedBytes)),
      vscode.l10n.t('Keep this window open.'),
      vscode.l10n.t('To avoid the stop, take a dump instead.'),
    ),
    action: actionFor(vscode.l10n.t('Back Up')),
    progressTitle: () => vscode.l10n.t('Backing up {0}', set.name),
  });
  const { claims, killedPods } = await worker.request(fileRequests.readBackup, { folder });
  const bytes = claims.reduce((sum, { archiveBytes }) => sum + archiveBytes, 0);
  const leftOut = [...new Set(claims.flatMap((claim) => claim.leftOut ?? []))];
  const message = sentences(
    vscode.l10n.t('Backed up {0} ({1} compressed) to {2}.', set.name, sizeText(bytes), folder),
    leftOut.length > 0 && vscode.l10n.t('Left out: {0}.', namesText(leftOut, 5)),
  );
  const ofKills =
    killedPods.length > 0 &&
    vscode.l10n.t(
      "{0} didn't stop in time and was killed, so the backup is like one after a crash. Increase terminationGracePeriodSeconds.",
      namesText(killedPods, 3),
    );
  announce(message, sentences(ofKills, remark) || undefined);
}

/** *Restore…* replaces the data of a StatefulSet with a backup, or goes back after an interruption. */
export async function restoreSet(deps: Deps, arg?: unknown): Promise<void> {
  const { worker, settings } = deps;
  const set = await selectedSet(worker, arg, vscode.l10n.t('Restore'), 'StatefulSet');
  const undoing = { type: 'undoRestore', set, image: settings.cluster.debugImage } as const;
  // Whatever rules out going back for this set, rather than for its marks, rules out any restore.
  await assertPossible(deps, set, [undoing]);
  const unfinished = await worker.request(fileRequests.unfinishedRestore, set);
  if (unfinished && (await wantsToGoBack(set, unfinished))) {
    const remark = await confirmCopy(deps, set, {
      operation: undoing,
      message: (where) => vscode.l10n.t('Undo the restore of {0} in {1}?', set.name, where),
      action: actionFor(vscode.l10n.t('Go Back')),
      progressTitle: () => vscode.l10n.t('Undoing the restore of {0}', set.name),
    });
    return announce(vscode.l10n.t('{0} has its data from before the restore.', set.name), remark);
  }
  const title = unfinished?.backup && vscode.l10n.t('Select the backup {0}', unfinished.backup.backup);
  const backup = await pickFolder(deps, vscode.l10n.t('Restore This Backup'), title);
  const folder = backup.fsPath;
  await withFileProgress(worker, vscode.l10n.t('Checking the backup'), (id, token) =>
    worker.request(fileRequests.checkBackup, { id, folder }, token),
  );
  await deps.choices.setBackupPlace(vscode.Uri.joinPath(backup, '..'));
  const operation = { ...undoing, type: 'restore', folder } as const;
  let hasBegun = false;
  const question = {
    operation,
    onProgress: () => (hasBegun = true),
    message: (where: string) => vscode.l10n.t('Restore {0} in {1}?', set.name, where),
    action: actionFor(vscode.l10n.t('Replace Data')),
    progressTitle: () => vscode.l10n.t('Restoring {0}', set.name),
  };
  const askWithoutRoom = (error: unknown) => {
    if (!(error instanceof UserError) || error.reason !== NO_ROOM_FOR_BOTH) throw error;
    return confirmCopy(deps, set, {
      ...question,
      operation: { ...operation, mayDeleteFirst: true },
      message: (where) => vscode.l10n.t('No room for both copies. Restore {0} in {1}?', set.name, where),
      action: actionFor(vscode.l10n.t('Delete Data First')),
    });
  };
  const remark = await confirmCopy(deps, set, question)
    .catch(askWithoutRoom)
    .catch((error: unknown) => {
      // A run that leaves anything else ends with another error.
      if (hasBegun && hasCode(error, 'cancelled'))
        announce(vscode.l10n.t('Nothing was restored, and {0} has its present data.', set.name), undefined);
      throw error;
    });
  announce(vscode.l10n.t('Restored {0} from {1}.', set.name, folder), remark);
}

/** @throws UserError (`cancelled`) */
async function wantsToGoBack({ name }: SetRef, { data, backup }: UnfinishedRestore): Promise<boolean> {
  if (data === 'committed' || data === 'lost') return false;
  const back = {
    label: vscode.l10n.t('Go Back'),
    detail: vscode.l10n.t('Starts {0} with its data from before the restore', name),
  };
  const finish = {
    label: vscode.l10n.t('Finish Restore'),
    detail: vscode.l10n.t('Select the backup {0}, or another one', backup?.backup ?? ''),
  };
  const placeHolder = vscode.l10n.t('The restore of {0} was interrupted', name);
  return (await pick([back, finish], { title: vscode.l10n.t('Restore'), placeHolder })) === back;
}

/** Returns the worker's remark about the result, if it has one. */
async function confirmCopy(
  deps: Deps,
  set: SetRef,
  question: Omit<Question, 'target'>,
): Promise<string | undefined> {
  let remark: string | undefined;
  const subscription = deps.worker.on(copyRemark, (message) => {
    if (message.set === set.uid) remark = message.remark;
  });
  const known = () => ({ paths: ['spec.replicas'] });
  await confirmPlan(deps, { ...question, target: set, known }).finally(() => subscription.dispose());
  return remark;
}

function announce(result: string, remark: string | undefined): void {
  void notify(remark === undefined ? 'information' : 'warning', sentences(result, remark));
}

/** With this button, the user confirms what the dialog can't check. */
function actionFor(action: string): Question['action'] {
  return (plan) =>
    hasRisk(plan, 'must-be-suspended') ? vscode.l10n.t('It Is Suspended, {0}', action) : action;
}

/** Starts outside the workspace, whose files get committed and shared. */
async function pickFolder(
  { choices, homeFolder }: Deps,
  openLabel: string,
  title?: string,
): Promise<vscode.Uri> {
  const defaultUri = choices.backupPlace ?? homeFolder;
  const [folder] = await chooseLocal({
    openLabel,
    ...(title && { title }),
    defaultUri,
    canSelectFiles: false,
    canSelectFolders: true,
  });
  return folder;
}
