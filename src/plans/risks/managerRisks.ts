import * as l10n from '@vscode/l10n';
import { managerOf, managerText, type Manager } from '../../state/objects/managers.ts';
import type { Risk } from '../model/consequences.ts';
import { isSet, refOf, type AnySet, type Item } from '../model/item.ts';
import type { Fate, Model } from '../model/model.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Prediction } from './prediction.ts';
import type { OperatorState, SimulatedChange } from './relatedObjects.ts';

interface ManagedChange {
  readonly item: Item;
  readonly before: AnySet;
  /** `kubectl` stands for its server-side apply, which conflicts with a change just as Helm's does. */
  readonly manager: Manager | { readonly type: 'kubectl' };
  readonly action: 'delete' | 'recreate' | 'update';
  /** False for a manifest or an edit, which may have fields that an operator leaves alone, and for Resume. */
  readonly fightsOperator: boolean;
}

/** Returns the managed objects that the steps change. Replacing pods leaves a manager nothing to undo. */
export function* managedChanges({ steps, model }: SimulatedChange): Iterable<ManagedChange> {
  const writes = Map.groupBy(steps, ({ object }) => object.uid);
  const isResumed = steps.some((step) => step.type === 'recreateSet' && step.isResumed);
  const isApply = steps.some(({ type }) => type === 'apply');
  for (const [item, fate] of model.fates) {
    const ownSteps = writes.get(item.uid);
    const before = model.state.items.get(item.uid)?.raw;
    const action = actionOf(fate);
    if (!ownSteps || !before || !action || ownSteps.some(isRestart)) continue;
    const mayConflict = isSet(item) && action !== 'delete' && !isApply;
    const manager = managerOf(item.kind, item.raw.metadata) ?? (mayConflict && serverSideKubectl(before));
    if (!manager || !isConcerned(model, manager, item)) continue;
    const fightsOperator = !isResumed && (action !== 'update' || ownSteps.some(steersPods));
    yield { item, before, manager, action, fightsOperator };
  }
}

function actionOf({ isDeleted, successor, changes = [] }: Fate): ManagedChange['action'] | undefined {
  if (isDeleted) return 'delete';
  if (successor) return 'recreate';
  return changes.length > 0 ? 'update' : undefined;
}

/** A restart patches only the metadata of the pod template. */
function isRestart(step: Step): boolean {
  const template = step.type === 'patch' ? (step.patch as AnySet).spec?.template : undefined;
  return template !== undefined && template.spec === undefined;
}

/** Returns whether a step scales a set, rolls it back, or moves its partition. */
function steersPods(step: Step): boolean {
  const spec = step.type === 'patch' ? (step.patch as AnySet).spec : undefined;
  return (spec?.replicas ?? spec?.template ?? spec?.updateStrategy) !== undefined;
}

function serverSideKubectl({ metadata }: AnySet): ManagedChange['manager'] | undefined {
  const isApplied = metadata?.managedFields?.some(
    ({ manager, operation }) => manager === 'kubectl' && operation === 'Apply',
  );
  return isApplied ? { type: 'kubectl' } : undefined;
}

/** An owner counts as an operator only for a set, and only if the change doesn't delete it, too. */
function isConcerned({ fates }: Model, manager: ManagedChange['manager'], item: Item): boolean {
  if (manager.type !== 'operator') return true;
  const isOwner = ({ kind, name }: Item): boolean => kind === manager.kind && name === manager.name;
  return isSet(item) && ![...fates].some(([other, { isDeleted }]) => isDeleted && isOwner(other));
}

export function deletesClaims({ spec = {} }: AnySet, when: 'whenScaled' | 'whenDeleted'): boolean {
  const { persistentVolumeClaimRetentionPolicy: policy, volumeClaimTemplates = [] } = spec;
  return policy?.[when] === 'Delete' && volumeClaimTemplates.length > 0;
}

export function managerName(manager: ManagedChange['manager']): string {
  return manager.type === 'kubectl' ? 'kubectl apply --server-side' : managerText(manager);
}

/** Says who manages the changed objects, and refuses to fight a running operator. */
export function* managerRisks(prediction: Prediction): Iterable<Risk> {
  const reported = new Set<string>();
  for (const { item, before, manager, action, fightsOperator } of managedChanges(prediction)) {
    const state = prediction.related.operators.get(item.uid);
    const after: AnySet = item.raw;
    const growth = (after.spec?.replicas ?? 1) - (before.spec?.replicas ?? 1);
    if (growth > 0 && deletesClaims(after, 'whenScaled') && state?.type !== 'gone')
      yield revertedGrowthText(item.name);
    const isRefused = manager.type === 'operator' && fightsOperator && !state;
    const key = JSON.stringify([manager, action, state, isRefused]);
    if (reported.has(key)) continue;
    reported.add(key);
    const objects = [refOf(item)];
    if (isRefused) {
      const values = { action, isScaled: growth !== 0, takesClaims: deletesClaims(before, 'whenDeleted') };
      yield { code: 'managed', level: 'refusal', message: refusalText(manager, values), objects };
    } else yield { code: 'managed', level: 'other', message: managedText(manager, action, state), objects };
  }
}

function revertedGrowthText(set: string): Risk {
  const message = l10n.t(
    "When the manager of {0} reverts this change, the new pods' claims are deleted (whenScaled: Delete).",
    set,
  );
  return { code: 'retention', level: 'data', message };
}

function refusalText(
  manager: Manager,
  values: Pick<ManagedChange, 'action'> & { readonly isScaled: boolean; readonly takesClaims: boolean },
): string {
  const { kind, replicasField } = manager;
  const sentences = [l10n.t('Managed by {0}.', managerText(manager))];
  if (values.action === 'delete') {
    sentences.push(l10n.t('Its operator would create it again. Delete the {0} instead.', kind));
    if (values.takesClaims) sentences.push(l10n.t('That also deletes the claims (whenDeleted: Delete).'));
  } else if (values.isScaled && replicasField !== undefined)
    sentences.push(
      l10n.t('Its operator would revert this change. Set {0} of the {1} instead.', replicasField, kind),
    );
  else sentences.push(l10n.t('Its operator would revert this change. Change the {0} instead.', kind));
  return sentences.join(' ');
}

function managedText(
  manager: ManagedChange['manager'],
  action: ManagedChange['action'],
  state?: OperatorState,
): string {
  const name = managerName(manager);
  if (state?.type === 'gone') return l10n.t('Managed by {0}, which no longer exists.', name);
  if (state?.type === 'terminating') return l10n.t('Managed by {0}, which is being deleted.', name);
  if (state?.type === 'paused')
    return l10n.t(
      'Managed by {0}. Its operator is paused ({1}), and may undo this change later.',
      name,
      state.mark,
    );
  if (manager.type === 'operator') return l10n.t('Managed by {0}. Its operator may undo this change.', name);
  if (action === 'delete') return l10n.t('Managed by {0}. Its next deployment may undo this deletion.', name);
  if (action === 'recreate')
    return l10n.t(
      'Managed by {0}. Its next deployment may fail or undo this change, unless its source has it, too.',
      name,
    );
  return l10n.t('Managed by {0}. Its next deployment may undo this change or need --force-conflicts.', name);
}
