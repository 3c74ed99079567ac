import type { V1HorizontalPodAutoscaler } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../kube/api/types.ts';
import { detectManager, type Manager, managerText } from '../../state/objects/managers.ts';
import type { Managed } from '../dialog/managerRiskTypes.ts';
import { sentences } from '../dialog/riskType.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { Effect } from '../model/consequences.ts';
import { affects } from '../model/diff.ts';
import { type AnySet, hasType, isSet, nameKey, type SimulatedObject, types } from '../model/item.ts';
import type { Model, ObjectChange } from '../model/model.ts';
import { deletesClaims } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Forecast } from './prediction.ts';

interface ManagedChange extends Managed {
  readonly item: SimulatedObject;
  readonly before: AnySet;
  /** False for a manifest or an edit, which may have fields that an operator leaves alone, and for Resume. */
  readonly fightsOperator: boolean;
  readonly isRollback: boolean;
}

/** Returns the managed objects that the steps change. Replacing pods leaves a manager nothing to undo. */
export function* managedChanges({ steps, model }: Future): Iterable<ManagedChange> {
  const writes = Map.groupBy(steps, ({ object }) => object.uid);
  const isResumed = steps.some((step) => step.type === 'recreateSet' && step.isResumed);
  const isApply = steps.some(({ type }) => type === 'apply');
  for (const [item, change] of model.changed) {
    const ownSteps = writes.get(item.uid);
    const before = model.original(item)?.raw;
    const action = actionOf(change);
    if (!ownSteps || !before || !action || ownSteps.some(isRestart)) continue;
    const isSetOrEdited = isSet(item) || ownSteps.some(({ type }) => type === 'editSet');
    const mayConflict = isSetOrEdited && action !== 'delete' && !isApply;
    const manager = detectManager(item.kind, item.raw.metadata) ?? (mayConflict && serverSideKubectl(before));
    if (!manager || !isConcerned(model, manager, isSetOrEdited)) continue;
    const fightsOperator = !isResumed && (action !== 'update' || ownSteps.some(steersPods));
    yield { item, before, manager, action, fightsOperator, isRollback: ownSteps.some(isRollback) };
  }
}

function actionOf({ isDeleted, successor, changes = [] }: ObjectChange): ManagedChange['action'] | undefined {
  if (isDeleted) return 'delete';
  if (successor) return 'recreate';
  return changes.length > 0 ? 'update' : undefined;
}

/** A restart patches only the metadata of the pod template. */
function isRestart(step: Step): boolean {
  const template = step.type === 'patch' ? (step.patch as AnySet).spec?.template : undefined;
  return template !== undefined && template.spec === undefined;
}

function isRollback(step: Step): boolean {
  return step.type === 'patch' && '$patch' in ((step.patch as AnySet).spec?.template ?? {});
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

/** An owner counts as an operator only for a set or a live edit, and only if the change doesn't delete it. */
function isConcerned(model: Model, manager: ManagedChange['manager'], isSetOrEdited: boolean): boolean {
  if (manager.type !== 'operator') return true;
  const isOwner = ({ kind, name }: SimulatedObject): boolean =>
    kind === manager.kind && name === manager.name;
  return isSetOrEdited && !model.marked('isDeleted').some(isOwner);
}

/** Says who manages the changed objects, and refuses to fight a running operator. */
export function* managerRisks(forecast: Forecast): Iterable<Risk> {
  for (const { item, before, manager, action, fightsOperator, isRollback } of managedChanges(forecast)) {
    const state = forecast.related.operators.get(item.uid);
    const after: AnySet = item.raw;
    const growth = (after.spec?.replicas ?? 1) - (before.spec?.replicas ?? 1);
    if (growth > 0 && deletesClaims(after, 'whenScaled') && state?.type !== 'gone')
      yield { code: 'retention', name: item.name, policy: 'revertedGrowth' };
    if (manager.type === 'operator' && fightsOperator && !state) {
      const advice = action === 'delete' ? deletionAdvice(manager, before) : changeAdvice(manager, growth);
      const message = sentences(l10n.t('Managed by {0}.', managerText(manager)), advice);
      yield { code: 'managed', level: 'refusal', message, objects: [item] };
    } else {
      const isHelmRollback = isRollback && manager.type === 'helm';
      yield {
        code: 'managed',
        manager,
        action,
        state,
        ...(isHelmRollback && { isHelmRollback }),
        objects: [item],
      };
    }
  }
}

/** Names the managers of the sets of which only pods are replaced. */
export function* managedPods({ rollouts, steps }: Forecast): Iterable<Risk> {
  for (const { set } of rollouts) {
    const manager = detectManager(set.kind, set.raw.metadata);
    const isChanged = steps.some((step) => nameKey(step.object) === nameKey(set) && !isRestart(step));
    if (manager && !isChanged && !set.isTerminating)
      yield { code: 'managed', manager, action: 'replacePods', objects: [set] };
  }
}

function deletionAdvice({ kind }: Manager, set: AnySet): string {
  return sentences(
    l10n.t('Its operator would create it again. Delete the {0} instead.', kind),
    deletesClaims(set, 'whenDeleted') && l10n.t('That also deletes the claims (whenDeleted: Delete).'),
  );
}

function changeAdvice({ kind, replicasField }: Manager, growth: number): string {
  return growth !== 0 && replicasField !== undefined
    ? l10n.t('Its operator would revert this change. Set {0} of the {1} instead.', replicasField, kind)
    : l10n.t('Its operator would revert this change. Change the {0} instead.', kind);
}

export function* autoscalers({ effects, model }: Forecast): Iterable<Risk> {
  const scaledSets = effects.filter(({ changes = [] }) => affects(changes, 'spec', 'replicas'));
  for (const autoscaler of [...model.items.values()].filter((item) => hasType(item, types.Autoscaler))) {
    const target = (autoscaler.raw as Json<V1HorizontalPodAutoscaler>).spec?.scaleTargetRef;
    const isTarget = ({ kind, namespace, name }: Effect): boolean =>
      namespace === autoscaler.namespace && kind === target?.kind && name === target.name;
    if (!scaledSets.some(isTarget)) continue;
    const isKeda = autoscaler.owners.some(({ kind }) => kind === 'ScaledObject');
    yield { code: 'autoscaler', name: autoscaler.name, isKeda };
  }
}
