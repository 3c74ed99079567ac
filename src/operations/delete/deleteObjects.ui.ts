import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { withProgress } from '../../host/notify.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { ManifestObject, Permission } from '../../kube/api/types.ts';
import type { ClusterRef } from '../../state/objects/refs.ts';
import { checkClaims, confirmChange, type ChangeAction, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { deleteDialog } from './deleteDialog.ts';
import { type DeletePlan, deleteRequests, deleteProgress } from './protocol.ts';
import type { KubectlCommand } from '../plan/kubectl.ui.ts';

let count = 0;

/** An alternative kind of deletion to offer in the dialog. */
interface Alternative extends ChangeAction {
  readonly detail: string;
}

/** Asks the user to confirm everything that will be deleted, then deletes the objects in order and waits until they are gone. */
export async function deleteObjects(
  deps: ConfirmDeps,
  objects: readonly ManifestObject[],
  options: { readonly target?: ClusterRef; readonly alternative?: Alternative } = {},
): Promise<void> {
  const { worker } = deps;
  const { target, alternative } = options;
  const plan = await worker.request(deleteRequests.planDelete, { objects, ...(target ? { target } : {}) });
  const dialog = deleteDialog(plan);
  const [first, ...others] = (dialog?.buttons ?? []).map(({ label, claims }) => ({
    action: label,
    kubectl: deletionCommands(plan, claims),
    needs: deletionNeeds(plan, claims),
    run: (dryRun: boolean) =>
      dryRun
        ? worker.request(deleteRequests.delete, { plan, claims, id: '', dryRun })
        : run(deps, plan, claims),
  }));
  if (!dialog || !first) {
    throw new UserError({
      code: 'not-found',
      message: vscode.l10n.t('Nothing to delete: none of these objects exists in {0}.', plan.context),
    });
  }
  const sets = plan.objects.flatMap(({ exists, object: { kind, namespace = '', name } }) =>
    exists && (kind === 'StatefulSet' || kind === 'DaemonSet') ? [{ kind, namespace, name } as const] : [],
  );
  const claims = await checkClaims(deps, plan, sets);
  const keepsSome = !claims.areKept && dialog.buttons.length > 1;
  await confirmChange(deps, {
    ...first,
    message: dialog.message,
    claims,
    detail: [
      ...(keepsSome
        ? [vscode.l10n.t('"{0}" can\'t keep a claim that is already being deleted.', first.action)]
        : []),
      ...dialog.detail,
      ...(alternative ? [alternative.detail] : []),
    ],
    where: dialog.where,
    others: [...others, ...(alternative ? [alternative] : [])],
    name: plan.context,
    target: plan,
  });
}

async function run(
  { worker }: { worker: WorkerClient },
  plan: DeletePlan,
  claims: 'keep' | 'delete',
): Promise<void> {
  const id = `delete-${++count}`;
  await withProgress(vscode.l10n.t('Deleting from {0}', plan.context), async (report, token) => {
    let done = 0;
    const subscription = worker.on(deleteProgress, (step) => {
      if (step.id !== id) return;
      report(step.message, ((step.done - done) / Math.max(1, step.total)) * 100);
      done = step.done;
    });
    try {
      await worker.request(deleteRequests.delete, { plan, claims, id }, token);
    } finally {
      subscription.dispose();
    }
  });
}

interface Planned {
  readonly group: string;
  /** The plural resource name, for example `statefulsets`. */
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

function deletionNeeds(plan: DeletePlan, claims: 'keep' | 'delete'): readonly Permission[] {
  return plannedOf(plan, claims).map(({ namespace, ...object }) => ({
    verb: 'delete',
    ...object,
    ...(namespace === undefined ? {} : { namespace }),
  }));
}

/**
 * Returns the kubectl commands that delete a plan's objects. Returns none if a StatefulSet's claims must be detached first,
 * because kubectl can't wait for that.
 */
function deletionCommands(plan: DeletePlan, claims: 'keep' | 'delete'): readonly KubectlCommand[] {
  if (claims === 'keep' && plan.objects.some(({ retains }) => retains)) return [];
  return plannedOf(plan, claims).map(({ group, resource, namespace, name }) => [
    ...(namespace === undefined ? [] : ['-n', namespace]),
    'delete',
    `${group === '' ? resource : `${resource}.${group}`}/${name}`,
    // Foreground deletion makes kubectl wait until the pods are gone, too.
    ...(group === 'apps' ? ['--cascade=foreground'] : []),
    '--ignore-not-found',
  ]);
}

function plannedOf({ objects, claims, deletes }: DeletePlan, choice: 'keep' | 'delete'): readonly Planned[] {
  const found = new Map<string, Planned>();
  for (const { uid, namespace, name } of claims)
    found.set(uid, { group: '', resource: 'persistentvolumeclaims', namespace, name });
  for (const { uid, object, resource } of objects) {
    if (uid === undefined || resource === undefined) continue;
    const { apiVersion, namespace, name } = object;
    const [group = ''] = apiVersion.includes('/') ? apiVersion.split('/') : [];
    found.set(uid, { group, resource, namespace, name });
  }
  return deletes[choice].flatMap((uid) => found.get(uid) ?? []);
}
