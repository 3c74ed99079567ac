import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { selectedSet, setOf } from '../../host/pickers.ts';
import { rowsOf } from '../../host/selection.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import type { ClusterRef } from '../../state/objects/refs.ts';
import { stateRequests } from '../../state/protocol.ts';
import { openManifests } from '../apply/manifestDocument.ui.ts';
import { objectLabel } from '../model/changeText.ts';
import type { OperationOf } from '../model/operation.ts';
import { confirmPlan, targetOf, type ConfirmDeps, type Question } from '../plan/confirm.ui.ts';
import { losesData } from '../plan/planText.ts';

/** *Delete Manifest Objects in Order* deletes dependent objects first and waits until each is gone. */
export async function deleteManifest(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const objects = (await openManifests(args, deps.worker)).flatMap((manifest) => manifest.objects);
  const where = await deps.worker.request(stateRequests.where);
  await deleteObjects(deps, where, { objects, namespace: where.namespace });
}

/** *Delete* deletes the selected sets and retained volume claims. The user chooses whether to keep the claims or pods of a set. */
export async function deleteRows(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const rows = rowsOf(args[0], args[1]);
  const claims = rows.flatMap((row) =>
    row.type === 'claim' && row.retained !== undefined
      ? { ...row, apiVersion: 'v1', kind: 'PersistentVolumeClaim', uid: row.retained }
      : [],
  );
  const sets = rows.flatMap(setOf).map((set) => ({ ...set, apiVersion: 'apps/v1' }));
  const [first, ...more] = [...sets, ...claims];
  const all = [
    first ?? { ...(await selectedSet(deps.worker, args[0], vscode.l10n.t('Delete'))), apiVersion: 'apps/v1' },
    ...more,
  ] as const;
  const objects = all.map(({ apiVersion, kind, namespace, name, uid }): ManifestObject => ({
    apiVersion,
    kind,
    namespace,
    name,
    uid,
    text: '',
  }));
  await deleteObjects(deps, targetOf(all), { objects, namespace: all[0].namespace }, claims.length === 0);
}

async function deleteObjects(
  deps: ConfirmDeps,
  target: ClusterRef,
  wanted: Pick<OperationOf<'delete'>, 'objects' | 'namespace'>,
  canKeepPods = false,
): Promise<void> {
  const [only, ...more] = wanted.objects;
  const what = only && more.length === 0 ? objectLabel(only) : vscode.l10n.t('these objects');
  const question = (
    keep: OperationOf<'delete'>['keep'],
    message: string,
    action: Question['action'],
  ): Question => ({
    target,
    operation: { type: 'delete', ...wanted, keep },
    message,
    action,
  });
  const plain = vscode.l10n.t('Delete');
  const all = question('nothing', vscode.l10n.t('Delete {0} with all data?', what), plain);
  const keepPods = question(
    'pods',
    vscode.l10n.t('Delete {0}, but keep the pods?', what),
    vscode.l10n.t('Delete, Keep Pods'),
  );
  const { steps } = await confirmPlan(deps, {
    ...question('data', vscode.l10n.t('Delete {0}?', what), (plan) =>
      plan.kept.length > 0 && !losesData(plan) ? vscode.l10n.t('Delete, Keep Claims') : plain,
    ),
    // If only data is left, there is nothing to choose.
    onPlan: (plan) => (plan.steps.length === 0 && plan.kept.length > 0 ? all : undefined),
    alternatives: ({ kept }) => [
      ...(kept.length > 0 ? [[vscode.l10n.t('Delete with Data…'), all] as const] : []),
      ...(canKeepPods ? [[vscode.l10n.t('Delete Without Pods…'), keepPods] as const] : []),
    ],
  });
  if (steps.length > 0) return;
  throw new UserError({
    code: 'not-found',
    message: vscode.l10n.t('Nothing to delete: none of these objects exists in {0}.', target.context),
  });
}
