import * as vscode from 'vscode';
import { formatDuration } from '../../base/duration.ts';
import { UserError } from '../../base/errors.ts';
import { shortListText } from '../../base/listText.ts';
import { selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { changeText } from '../../plans/model/changeText.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { RESTARTED_AT } from '../../state/objects/templateChange.ts';
import { join } from '../../views/text/rowText.ts';
import type { DiffDocuments } from '../apply/diffDocuments.ui.ts';
import { assertPossible, type ConfirmDeps, confirmPlan } from '../confirm.ui.ts';
import { type RevisionSummary, rolloutRequests } from './protocol.ts';
import { revisionParts } from './revisionText.ts';

/** *Show Revisions*: compares any two versions of a set's pod template. */
export async function showRevisions(
  deps: { worker: WorkerClient; differences: DiffDocuments },
  arg?: unknown,
): Promise<void> {
  const title = vscode.l10n.t('Show Revisions');
  const { set, revisions } = await read(deps, arg, title);
  const first = await pickRevision(revisions, `${title}: ${set.name}`, vscode.l10n.t('Select a revision'));
  const others = revisions.filter((revision) => revision !== first);
  const placeHolder = vscode.l10n.t('Select a revision to compare with revision {0}', first.number);
  const second =
    others.length === 0 ? first : await pickRevision(others, `${title}: ${set.name}`, placeHolder);
  const [older, newer] = first.number < second.number ? [first, second] : [second, first];
  await compare(deps, set, older, newer);
}

export async function rollBack(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const title = vscode.l10n.t('Roll Back');
  const { set, revisions } = await read(deps, arg, title);
  const [current, ...earlier] = revisions;
  if (earlier.length === 0) throw noRevisions(set);
  await assertPossible(deps, set, [{ type: 'rollBack', set }]);
  const placeHolder = vscode.l10n.t('Select a revision. Each shows what a rollback would change.');
  const revision = await pickRevision(earlier, `${title}: ${set.name}`, placeHolder, rollbackText);
  await confirmPlan(deps, {
    target: set,
    operation: { type: 'rollBack', set, revision: revision.name },
    message: (place) =>
      vscode.l10n.t('Roll back {0} to revision {1} in {2}?', set.name, revision.number, place),
    action: vscode.l10n.t('Roll Back'),
    known: () => ({ changed: set }),
    showDiff: () => compare(deps, set, current, revision),
  });
}

/** Returns the revisions of a set, the current one first. @throws UserError if there are none */
async function read(
  { worker }: { worker: WorkerClient },
  arg: unknown,
  title: string,
): Promise<{ readonly set: SetRef; readonly revisions: readonly [RevisionSummary, ...RevisionSummary[]] }> {
  const set = await selectedSet(worker, arg, title);
  const [current, ...earlier] = await worker.request(rolloutRequests.revisions, { set });
  if (current) return { set, revisions: [current, ...earlier] };
  throw noRevisions(set);
}

function noRevisions(set: SetRef): UserError {
  return new UserError({
    code: 'not-found',
    message: vscode.l10n.t('{0} has no earlier revisions.', set.name),
    remedy: vscode.l10n.t('Kubernetes adds a revision each time the pod template changes.'),
  });
}

async function pickRevision(
  revisions: readonly RevisionSummary[],
  title: string,
  placeHolder: string,
  detailOf = revisionText,
): Promise<RevisionSummary> {
  const choices = revisions.map((revision) => ({
    label: vscode.l10n.t('Revision {0}', revision.number),
    description: join(
      revision.age === undefined ? '' : formatDuration(revision.age),
      shortListText(revision.pods),
    ),
    detail: detailOf(revision),
    revision,
  }));
  return (await pick(choices, { title, placeHolder })).revision;
}

function revisionText({ changes, images }: RevisionSummary): string {
  return revisionParts(changes).join('; ') || images.join(', ');
}

function rollbackText({ rollbackChanges }: RevisionSummary): string {
  if (rollbackChanges.length === 0) return vscode.l10n.t('Same as the current template');
  const others = rollbackChanges.filter(({ path }) => !path.endsWith(RESTARTED_AT));
  return changeText(others) || vscode.l10n.t('Changes only the time of the last restart');
}

async function compare(
  { differences }: Pick<ConfirmDeps, 'differences'>,
  object: SetRef,
  before: RevisionSummary,
  after: RevisionSummary,
): Promise<void> {
  const comparison = { live: before.template, after: after.template };
  const title =
    before === after
      ? vscode.l10n.t('{0}: revision {1}', object.name, after.number)
      : vscode.l10n.t('{0}: revision {1} ↔ revision {2}', object.name, before.number, after.number);
  await differences.show(title, [{ object, comparison }]);
}
