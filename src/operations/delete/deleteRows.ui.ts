import * as vscode from 'vscode';
import { setOf, setPath, selectedSet } from '../../host/pickers.ts';
import { forEachSelected, rowsOf } from '../../host/selection.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { Row } from '../../state/rows/rows.ts';
import type { ConfirmDeps } from '../plan/confirm.ui.ts';
import { deleteObjects } from './deleteObjects.ui.ts';
import { deleteRequests } from './protocol.ts';

/** *Delete* deletes the selected sets and retained volume claims. The user chooses whether to keep the claims or pods of a set. */
export async function deleteRows(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const { worker } = deps;
  const rows = rowsOf(args[0], args[1]);
  const claims = rows.flatMap(claimObject);
  const selected = rows.flatMap(setOf);
  const sets =
    selected.length + claims.length > 0
      ? selected
      : [await selectedSet(worker, args[0], vscode.l10n.t('Delete'))];
  const objects = [...sets.map(setObject), ...claims];
  const target = sets[0] ?? rows.find((row) => row.kind === 'claim');
  await deleteObjects(deps, objects, {
    ...(target ? { target } : {}),
    ...(claims.length > 0
      ? {}
      : {
          alternative: {
            action: vscode.l10n.t('Delete, Keep Pods'),
            detail: vscode.l10n.t(
              '"Delete, Keep Pods" deletes only the numbered objects above. Their pods keep running, but will no longer be re-created if they are deleted. If you later create a workload with the same selector, it adopts the pods.',
            ),
            kubectl: sets.map((set) => ['-n', set.namespace, 'delete', setPath(set), '--cascade=orphan']),
            run: (dryRun) =>
              forEachSelected(
                sets,
                ({ name }) => name,
                (set) => worker.request(deleteRequests.orphanPods, { set, dryRun }),
              ),
          },
        }),
  });
}

function setObject({ kind, namespace, name, uid }: SetRef): ManifestObject {
  return { apiVersion: 'apps/v1', kind, namespace, name, uid, text: '' };
}

/** Returns the claim that a row represents, unless a pod uses that claim. */
function claimObject(row: Row): readonly ManifestObject[] {
  if (row.kind !== 'claim' || row.retained === undefined) return [];
  const { namespace, name, retained: uid } = row;
  return [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, text: '' }];
}
