import * as vscode from 'vscode';
import { formatDuration } from '../../base/duration.ts';
import { UserError } from '../../base/errors.ts';
import { setPath, selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import { listNames } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { DiffDocuments } from '../apply/diffDocuments.ui.ts';
import { changeText } from '../plan/changeText.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { planRequests } from '../plan/protocol.ts';
import { type Revision, rolloutRequests } from './protocol.ts';
import { deletions, rolloutPermissions, rolloutPods, rolloutText } from './rolloutText.ts';

export interface RevisionDeps extends ConfirmDeps {
  readonly differences: DiffDocuments;
}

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

export async function rollBack(deps: RevisionDeps, arg?: unknown): Promise<void> {
  const title = vscode.l10n.t('Roll Back');
  const { set, revisions } = await read(deps, arg, title);
  const [current, ...earlier] = revisions;
  if (earlier.length === 0) throw noRevisions(set);
  const placeHolder = vscode.l10n.t('Select a revision to roll back to');
  const revision = await pickRevision(earlier, `${title}: ${set.name}`, placeHolder);
  await compare(deps, set, current, revision);
  const spec = await deps.worker.request(planRequests.setSpec, { set });
  // Pods that already run the target revision aren't replaced.
  const unready = spec.unready.filter((pod) => pod.revision !== revision.name);
  const claims = await checkClaims(deps, set, [rolloutPods(set, spec)]);
  await confirmChange(deps, {
    message: vscode.l10n.t('Roll back {0} {1} to revision {2}?', set.kind, set.name, revision.number),
    detail: [
      current.images.join() === revision.images.join()
        ? vscode.l10n.t('The images stay the same. The editor shows the other changes.')
        : vscode.l10n.t('Images: {0} → {1}', current.images.join(', '), revision.images.join(', ')),
      ...rolloutText(set, spec, claims.areKept, unready),
    ],
    claims,
    action: vscode.l10n.t('Roll Back'),
    hasDiff: true,
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: rolloutPermissions(set, unready),
    kubectl: [
      ['-n', set.namespace, 'rollout', 'undo', setPath(set), `--to-revision=${revision.number}`],
      ...deletions(unready),
    ],
    run: (dryRun) =>
      deps.worker.request(rolloutRequests.rollBack, {
        set,
        generation: spec.generation,
        from: current.name,
        to: revision.name,
        unready,
        dryRun,
      }),
  });
}

/** Returns the revisions of a set, the current one first. @throws UserError if there are none */
async function read(
  { worker }: { worker: WorkerClient },
  arg: unknown,
  title: string,
): Promise<{ readonly set: SetRef; readonly revisions: readonly [Revision, ...Revision[]] }> {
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
  revisions: readonly Revision[],
  title: string,
  placeHolder: string,
): Promise<Revision> {
  const choices = revisions.map((revision) => ({
    label: vscode.l10n.t('Revision {0}', revision.number),
    description: [formatDuration(Date.now() - revision.created), listNames(revision.pods)]
      .filter(Boolean)
      .join(' · '),
    detail: changeText(revision.changes) || revision.images.join(', '),
    revision,
  }));
  return (await pick(choices, { title, placeHolder })).revision;
}

async function compare(
  { differences }: Pick<RevisionDeps, 'differences'>,
  { kind, namespace, name }: SetRef,
  before: Revision,
  after: Revision,
): Promise<void> {
  const object = { apiVersion: 'apps/v1', kind, namespace, name, text: '' };
  const comparison = { live: before.template, after: after.template };
  const title =
    before === after
      ? vscode.l10n.t('{0}: revision {1}', name, after.number)
      : vscode.l10n.t('{0}: revision {1} ↔ revision {2}', name, before.number, after.number);
  await differences.show(title, [{ object, comparison }]);
}
