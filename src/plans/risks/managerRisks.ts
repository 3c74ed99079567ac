import * as l10n from '@vscode/l10n';
import { managerOf, managerText, type Manager } from '../../state/objects/managers.ts';
import { claimTemplatesOf } from '../model/claimTemplates.ts';
import type { Operation } from '../../operations/operation.ts';
import { isSet, refOf, type Item, type SetItem } from '../model/item.ts';
import type { Fate, Model } from '../model/model.ts';
import type { Prediction } from './prediction.ts';
import type { ManagerState, SimulatedChange } from './surroundings.ts';
import type { Risk } from '../dialog/riskTypes.ts';

/** What a change does to a managed object. `pods` means that only pods are replaced. */
type Change = 'delete' | 'immutable' | 'replicas' | 'partition' | 'rollBack' | 'fields' | 'pods';

export interface ManagedChange {
  readonly operation: Operation;
  readonly item: Item;
  readonly manager: Manager;
  readonly change: Change;
}

/** Returns the affected objects that have a manager, unless the change deletes the operator's resource, too. */
export function managedChanges({
  operation,
  steps,
  model,
  rollouts,
}: SimulatedChange): readonly ManagedChange[] {
  const targets = new Set(steps.map(({ object }) => object.uid));
  const changed = [...model.fates].flatMap(([item, { isCreated }]) =>
    !isCreated && targets.has(item.uid) ? item : [],
  );
  return [...new Set([...rollouts.map(({ set }) => set), ...changed])].flatMap((item) => {
    const manager = managerOf(item.kind, item.raw.metadata);
    const fate = model.fates.get(item) ?? {};
    if (!manager || fate.isCreated || (fate.isDeleted && !targets.has(item.uid))) return [];
    if (manager.type === 'operator' && (!isSet(item) || isDeleted(model, manager))) return [];
    return { operation, item, manager, change: changeOf(operation, fate) };
  });
}

/** Returns whether a running operator would undo the change. */
export function fightsOperator({ operation, manager, change }: ManagedChange): boolean {
  return (
    manager.type === 'operator' && change !== 'pods' && change !== 'fields' && operation.type !== 'resume'
  );
}

/** Says what the managers of the affected objects will do to a change, and how to make it last. Refuses to fight a running operator. */
export function* managerRisks(prediction: Prediction): Iterable<Risk> {
  const { model, surroundings } = prediction;
  const said = new Set<string>();
  for (const managed of managedChanges(prediction)) {
    const { item, manager, change } = managed;
    const state = surroundings.managers.get(item.uid);
    const text = (state && stateText(managed, state)) ?? consequence(managed);
    const sentences = [
      l10n.t('Managed by {0}.', managerText(manager)),
      text,
      state?.type !== 'gone' && deletionWarning(model, managed),
    ];
    const message = sentences.filter(Boolean).join(' ');
    if (said.has(message)) continue;
    said.add(message);
    yield { ...classify(managed, state), message, objects: [refOf(item)] };
    if (change === 'replicas' && isSet(item) && state?.type !== 'gone')
      yield* revertedGrowth(item, model.fates.get(item) ?? {});
  }
}

/** Users are told to delete a set through its manager, which doesn't detach the claims first. */
function deletionWarning({ state }: Model, { item, change }: ManagedChange): string | undefined {
  const before = state.items.get(item.uid);
  if (change !== 'delete' || !before || !isSet(before) || claimTemplatesOf(before).length === 0)
    return undefined;
  if (before.raw.spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted !== 'Delete') return undefined;
  return l10n.t('If its manager deletes it, its claims are deleted, too (whenDeleted: Delete).');
}

function* revertedGrowth({ name, raw }: SetItem, { changes = [] }: Fate): Iterable<Risk> {
  const grows = changes.some(({ path, from, to }) => path === 'spec.replicas' && Number(to) > Number(from));
  const { persistentVolumeClaimRetentionPolicy: policy, volumeClaimTemplates = [] } = raw.spec ?? {};
  if (!grows || policy?.whenScaled !== 'Delete' || volumeClaimTemplates.length === 0) return;
  const message = l10n.t(
    "When the manager of {0} reverts this change, the new pods' claims are deleted (whenScaled: Delete).",
    name,
  );
  yield { code: 'retention', level: 'data', message };
}

function isDeleted({ fates }: Model, { kind, name }: Manager): boolean {
  return [...fates].some(
    ([item, fate]: [Item, Fate]) => fate.isDeleted && item.kind === kind && item.name === name,
  );
}

function changeOf({ type }: Operation, { isDeleted, successor, changes = [] }: Fate): Change {
  if (isDeleted) return 'delete';
  if (successor) return 'immutable';
  if (type === 'scale') return 'replicas';
  if (type === 'hold' || type === 'continue') return 'partition';
  if (type === 'rollBack') return 'rollBack';
  return type === 'restart' || changes.length === 0 ? 'pods' : 'fields';
}

function classify(managed: ManagedChange, state: ManagerState | undefined): Omit<Risk, 'message'> {
  if (fightsOperator(managed) && !state) return { code: 'managed', level: 'refusal' };
  if (state?.type === 'replaces') return { code: 'managed', level: 'availability' };
  const breaks = managed.change === 'immutable' && managed.manager.type !== 'operator';
  return { code: breaks ? 'breaks-deploy' : 'managed', level: 'other' };
}

/** Returns undefined if the usual text applies. */
function stateText({ manager, item }: ManagedChange, state: ManagerState): string | undefined {
  switch (state.type) {
    case 'gone':
      return l10n.t('That resource no longer exists.');
    case 'terminating':
      return l10n.t('That resource is being deleted.');
    case 'paused':
      return manager.type === 'operator'
        ? l10n.t('Its operator is paused ({0}), and may revert this change when it resumes.', state.mark)
        : l10n.t('It is suspended, and may revert this change when it resumes.');
    case 'replaces':
      return l10n.t(
        'Because of {0}, it may delete {1} with all pods and create it again. Stop it from syncing first, until its source has the same change.',
        state.mark,
        item.name,
      );
    case 'unknown':
      return manager.type === 'operator'
        ? l10n.t("Couldn't read that resource. Unless its operator is paused, it reverts this change.")
        : undefined;
  }
}

function consequence({ operation, manager, change, item: { raw } }: ManagedChange): string {
  if (manager.type === 'operator') return operatorText(manager, change);
  if (change === 'pods') return operation.type === 'restart' ? restartText(raw) : '';
  const namespace = raw.metadata?.annotations?.['meta.helm.sh/release-namespace'] ?? raw.metadata?.namespace;
  if (manager.type === 'helm') return helmText(`${manager.name} -n ${namespace}`, change);
  if (change === 'immutable')
    return l10n.t('It fails to update the StatefulSet until you make the same change in its source.');
  if (change === 'partition')
    return l10n.t(
      'If its source sets a partition, it restores that. Otherwise, its updates skip the held pods.',
    );
  if (change === 'replicas' && manager.kind !== 'Flux HelmRelease')
    return l10n.t('If its source sets replicas, it reverts this change. Make the change in Git instead.');
  if (manager.type === 'argocd')
    return l10n.t(
      'The next sync reverts this change, with selfHeal at once. Make the change in Git instead.',
    );
  return manager.kind === 'Flux HelmRelease'
    ? l10n.t(
        'The next upgrade reverts this change, with drift detection at once. Change the HelmRelease instead.',
      )
    : l10n.t(
        'The next reconciliation reverts this change. Make the change in Git instead, or suspend the Kustomization.',
      );
}

/** A manager leaves the annotation of a restart alone, unless its source has that annotation, too. */
function restartText({ metadata }: Item['raw']): string {
  const isInSource = (metadata?.managedFields ?? []).some(
    ({ operation, fieldsV1 }) =>
      operation === 'Apply' && JSON.stringify(fieldsV1).includes('"f:kubectl.kubernetes.io/restartedAt"'),
  );
  return isInSource
    ? l10n.t('Its source sets restartedAt, so the pods restart again when it restores that annotation.')
    : '';
}

function operatorText({ kind, replicasField }: Manager, change: Change): string {
  if (change === 'pods') return l10n.t('Its operator may replace pods at the same time.');
  if (change === 'delete') return l10n.t('Its operator would create it again. Delete the {0} instead.', kind);
  return change === 'replicas' && replicasField !== undefined
    ? l10n.t('Its operator would revert this change. Set {0} of the {1} instead.', replicasField, kind)
    : l10n.t('Its operator would revert this change. Change the {0} instead.', kind);
}

/** `release` is the arguments that name the release. */
function helmText(release: string, change: Change): string {
  switch (change) {
    case 'delete':
      return l10n.t(
        'The next helm upgrade creates it again. To remove the release, run helm uninstall {0}.',
        release,
      );
    case 'immutable':
      return l10n.t(
        'helm upgrade fails until the values have the same change, and so does helm rollback to an earlier revision.',
      );
    case 'partition':
      return l10n.t(
        'If the chart sets a partition, helm upgrade restores it. Otherwise, helm upgrade skips the held pods.',
      );
    case 'rollBack':
      return l10n.t(
        'The next helm upgrade reverts this change. To roll back ConfigMaps and Secrets, too, run helm rollback {0} instead.',
        release,
      );
    default:
      return l10n.t(
        'The next helm upgrade reverts this change. To keep it, change the values of the release.',
      );
  }
}
