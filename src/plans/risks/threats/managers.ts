import * as l10n from '@vscode/l10n';
import { managerText } from '../../../state/objects/managers.ts';
import { isSet } from '../../model/item.ts';
import type { AnySet, SetItem } from '../../model/item.ts';
import type { Model } from '../../model/model.ts';
import type { ManagedChange } from '../managerRisks.ts';
import type { SimulatedChange, Threat, ManagerState } from '../surroundings.ts';
import {
  claimsGivenUp,
  claimsOf,
  hasUnknownClaims,
  mayUseClaims,
  policyOf,
  replicasOf,
  templateClaims,
} from './claims.ts';

// Threats from the manager of a set, when it reverts a change.

/** Finds the claims that go when the manager of a set reacts to its change. */
export function reaction(
  change: SimulatedChange,
  managed: ManagedChange,
  state: ManagerState | undefined,
): readonly Threat[] {
  const { model } = change;
  const { item: set, manager } = managed;
  if (!isSet(set) || state?.type === 'gone' || managed.change === 'pods') return [];
  const who = managerText(manager);
  const isIncomplete = hasUnknownClaims(model, set) && mayUseClaims(set);
  if (state?.type === 'terminating') {
    const reason = l10n.t('{0} is being deleted, and its operator may clean up after it.', who);
    return [{ reason, objects: claimsOf(model, set), isIncomplete }];
  }
  if (managed.change === 'delete') return [];
  if (mayReplace(managed, state) && policyOf(set.raw).whenDeleted === 'Delete') {
    const reason = l10n.t('{0} may delete and re-create {1}, which has whenDeleted: Delete.', who, set.name);
    return [{ reason, objects: templateClaims(model, set), isIncomplete }];
  }
  return [...scalingReactions(model, { ...managed, item: set }, state)];
}

/** Prometheus Operator, for example, deletes a set that it can't update. */
function mayReplace({ manager, change }: ManagedChange, state: ManagerState | undefined): boolean {
  if (state?.type === 'replaces') return true;
  return change === 'immutable' && (manager.type === 'operator' || state?.type === 'unknown');
}

function* scalingReactions(
  model: Model,
  { item: set, manager }: ManagedChange & { readonly item: SetItem },
  state: ManagerState | undefined,
): Iterable<Threat> {
  const who = managerText(manager);
  const before: AnySet = model.state.items.get(set.uid)?.raw ?? set.raw;
  const reused = claimsGivenUp(model, set, set.raw, before);
  const growth = replicasOf(set.raw) - replicasOf(before);
  const isUnknown = hasUnknownClaims(model, set);
  if ([before, set.raw].some((one) => policyOf(one).whenScaled === 'Delete')) {
    const reason = l10n.t('{0} may scale {1} down again, which has whenScaled: Delete.', who, set.name);
    yield { reason, objects: reused, isIncomplete: isUnknown && growth > 0 };
  }
  if (manager.type !== 'operator' || state?.type === 'paused') return;
  const reason = l10n.t('The operator of {0} may clean up after removed pods.', who);
  const objects = [...reused, ...claimsGivenUp(model, set, before, set.raw)];
  yield { reason, objects, isIncomplete: isUnknown && growth !== 0 };
}
