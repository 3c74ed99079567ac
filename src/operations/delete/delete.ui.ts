import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { isManifestSelection } from '../../host/contributions.ts';
import { selectedSet, setOf } from '../../host/pickers.ts';
import { rowsOf } from '../../host/selection.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { namesText } from '../../plans/model/changeText.ts';
import { kindsText } from '../../plans/model/kindsText.ts';
import { isAmong } from '../../plans/model/refs.ts';
import { type ObjectRef, stepObjects } from '../../plans/model/refs.ts';
import type { Plan } from '../../plans/plan.ts';
import { deletesData, hasRisk } from '../../plans/planFacts.ts';
import { type ClusterRef, shortName } from '../../state/objects/refs.ts';
import { findTarget, sourcesText, type TargetDeps } from '../../targets/findTarget.ui.ts';
import { type DiffDeps, showFindings } from '../apply/diffManifest.ui.ts';
import { openManifests } from '../apply/manifestDocument.ui.ts';
import { commonTarget, type ConfirmDeps, confirmPlan, type Decision, type Question } from '../confirm.ui.ts';
import type { OperationOf } from '../operation.ts';
import { type DeletedObjects, deletedObjects } from '../protocol.ts';

interface DeleteDeps extends ConfirmDeps {
  readonly forwards: { portsStoppedBy(deletion: DeletedObjects): readonly number[] };
}

/** *Delete Manifest Objects* sends all its requests, and then waits until all are gone. */
export async function deleteManifest(
  deps: DeleteDeps & TargetDeps & DiffDeps,
  ...args: readonly unknown[]
): Promise<void> {
  const title = vscode.l10n.t('Delete Manifest Objects');
  const target = await findTarget(deps, args, { title, changes: true, needs: 'names' });
  const manifests = await openManifests(target, deps.worker, 'names');
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const { where } = target;
  await deleteObjects(deps, where, { objects, namespace: where.namespace }, { sources: sourcesText(target) });
  // The server's errors may have been about the deleted objects, such as a field that can't change.
  showFindings(deps, manifests, []);
}

/** Deletes the selected sets and retained claims. The user can keep a set's claims or pods. */
export async function deleteRows(deps: DeleteDeps, ...args: readonly unknown[]): Promise<void> {
  const rows = rowsOf(args[0], args[1]);
  const claims = rows.flatMap((row) =>
    row.type === 'claim' && row.retained !== undefined
      ? { ...row, apiVersion: 'v1', kind: 'PersistentVolumeClaim', uid: row.retained }
      : [],
  );
  const sets = rows.flatMap(setOf).map((set) => ({ ...set, apiVersion: 'apps/v1' }));
  const [first, ...more] = [...sets, ...claims];
  const all = [
    first ?? {
      ...(await selectedSet(deps.worker, args[0], vscode.l10n.t('Delete Workload'))),
      apiVersion: 'apps/v1',
    },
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
  let pods: PodChoice = claims.length === 0 ? 'ask' : 'delete';
  if (isManifestSelection(args[0]) && args[0].keepsPods) pods = 'keep';
  const name = more.length === 0 ? all[0].name : undefined;
  await deleteObjects(
    deps,
    commonTarget(all),
    { objects, namespace: all[0].namespace },
    { pods, selection: all, name },
  );
}

type PodChoice = 'delete' | 'keep' | 'ask';

interface DeletionOptions extends Pick<Question, 'selection' | 'name'> {
  readonly pods?: PodChoice;
  /** The files or kustomizations that the question must name. */
  readonly sources?: string | undefined;
}

async function deleteObjects(
  deps: DeleteDeps,
  target: ClusterRef,
  wanted: Pick<OperationOf<'delete'>, 'objects' | 'namespace'>,
  { pods = 'delete', selection = [], name, sources }: DeletionOptions,
): Promise<void> {
  const deletion = { type: 'delete', ...wanted } as const;
  const isSelected = (object: ObjectRef): boolean => isAmong(wanted.objects, object);
  const selected = ({ steps }: Plan): readonly ObjectRef[] => {
    const deleted = stepObjects(steps, 'delete');
    // If the selected objects are gone, their claims can be left.
    return deleted.some(isSelected) ? deleted.filter(isSelected) : deleted;
  };
  const what = (plan: Plan): string => subjectText(selected(plan));
  const common = {
    target,
    selection,
    name,
    message: (place, plan) =>
      sources === undefined
        ? vscode.l10n.t('Delete {0} in {1}?', what(plan), place)
        : vscode.l10n.t('Delete {0} of {1} in {2}?', what(plan), sources, place),
    detail: (plan, cluster) => forwardsText(deps.forwards.portsStoppedBy(deletedObjects(cluster, plan))),
    known: (plan) => ({ deleted: [mainObject(selected(plan)) ?? []].flat() }),
  } satisfies Partial<Question>;
  const all: Question = {
    ...common,
    operation: { ...deletion, keep: 'nothing' },
    losingAction: vscode.l10n.t('Delete with Data'),
    action: (plan) =>
      plan.steps.some(({ object }) => !isSelected(object) && object.kind !== 'Secret')
        ? vscode.l10n.t('Delete with Claims')
        : vscode.l10n.t('Delete'),
  };
  const keepPods: Question = {
    ...common,
    operation: { ...deletion, keep: 'pods' },
    action: vscode.l10n.t('Delete Without Pods'),
  };
  const keepData: Question = {
    ...common,
    operation: { ...deletion, keep: 'data' },
    action: keepingLabel,
    // If only data is left, there is nothing to choose.
    onPlan: (plan) => (plan.steps.length === 0 && plan.kept.length > 0 ? all : undefined),
    decision: (plan) => kindOfDeletion(plan, all, pods === 'ask' ? keepPods : undefined),
  };
  const { steps } = await confirmPlan(deps, pods === 'keep' ? keepPods : keepData);
  if (steps.length > 0) return;
  throw new UserError({
    code: 'not-found',
    message: vscode.l10n.t(
      'Nothing to delete in {0}: these objects are gone, or are already being deleted.',
      shortName(target),
    ),
  });
}

function forwardsText(ports: readonly number[]): string | undefined {
  if (ports.length === 0) return undefined;
  const list = namesText(ports.map(String), 3);
  return ports.length === 1
    ? vscode.l10n.t('Your port forward on local port {0} stops.', list)
    : vscode.l10n.t('Your port forwards on local ports {0} stop.', list);
}

/** Returns the only object, or the namespace that contains all others. */
function mainObject(objects: readonly ObjectRef[]): ObjectRef | undefined {
  const contains = (outer: ObjectRef, inner: ObjectRef): boolean =>
    outer === inner || (outer.kind === 'Namespace' && outer.name === inner.namespace);
  return objects.find((outer) => objects.every((inner) => contains(outer, inner)));
}

function subjectText(objects: readonly ObjectRef[]): string {
  const main = mainObject(objects);
  return main ? kindsText([main], {}) : vscode.l10n.t('{0} objects', objects.length);
}

function mayOthersDelete(plan: Plan): boolean {
  return hasRisk(plan, 'claims-at-risk', 'unknown-controller');
}

/** Labels the deletion that skips data. Promises to keep the claims only if the plan does. */
function keepingLabel(plan: Plan): string {
  return keepsClaims(plan) ? vscode.l10n.t('Delete, Keep Claims') : vscode.l10n.t('Delete');
}

function keepsClaims(plan: Plan): boolean {
  const isAtRisk = deletesData(plan) || mayOthersDelete(plan);
  return plan.kept.some(({ kind }) => kind !== 'Secret') && !isAtRisk;
}

/** Offers the deletions that differ from `plan`, which is the one that skips data. */
function kindOfDeletion(plan: Plan, all: Question, keepPods: Question | undefined): Decision | undefined {
  const atRisk = plan.risks
    .filter(({ code }) => code === 'claims-at-risk')
    .flatMap(({ objects = [] }) => objects);
  const remaining = [...plan.kept, ...(plan.skipped ?? []), ...atRisk];
  const skipped = [...new Map(remaining.map((object) => [object.uid, object])).values()];
  const hasData = skipped.length > 0;
  const data = kindsText(skipped, { maxNames: 3, maxLength: 70 });
  const others: Decision['choices'][number][] = [];
  if (hasData) {
    // Claims at risk can belong to objects that the user hasn't selected.
    const detail =
      atRisk.length > 0
        ? vscode.l10n.t('May also delete {0}', data)
        : vscode.l10n.t('Also deletes {0}', data);
    others.push({ label: vscode.l10n.t('Delete with Data'), detail, instead: all });
  }
  if (keepPods && plan.effects.some(({ kind }) => kind === 'Pod')) {
    const detail = vscode.l10n.t('The pods keep running without their workload');
    others.push({ label: vscode.l10n.t('Delete Without Pods'), detail, instead: keepPods });
  }
  if (others.length === 0) return undefined;
  let detail = vscode.l10n.t('Also deletes the pods');
  if (hasData && mayOthersDelete(plan)) detail = vscode.l10n.t('Skips {0}, but others may delete data', data);
  else if (hasData) detail = vscode.l10n.t("Doesn't delete {0}", data);
  return {
    placeHolder: vscode.l10n.t('Select what to delete'),
    choices: [{ label: keepingLabel(plan), detail }, ...others],
  };
}
