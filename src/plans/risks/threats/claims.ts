import { MultiMap } from '../../../base/multiMap.ts';
import { parsePodName } from '../../../domain/names.ts';
import { workloadUsesClaim } from '../../../state/needs/claims.ts';
import { isTemplateClaim } from '../../model/claimTemplates.ts';
import { hasType, isClaim, isPod, isSet, types } from '../../model/item.ts';
import type { AnySet, Item, SetItem } from '../../model/item.ts';
import { isUnchecked, type Model } from '../../model/model.ts';

// Finds the claims of pods and sets.

/** Returns the objects as they were read, including those that were read after the simulation. */
export function existing({ state }: Model): readonly Item[] {
  return [...state.items.values()];
}

/** Returns an object and everything that goes with it, directly or not: through owner references, and through `takenWith`. */
export function withDependents(
  model: Model,
  first: Item,
  takenWith: (item: Item) => readonly Item[] = () => [],
): readonly Item[] {
  const dependents = new MultiMap<Item>();
  for (const item of existing(model)) {
    for (const { uid } of item.owners) dependents.add(uid, item);
  }
  // Iterating over a Set also visits what is added meanwhile.
  const taken = new Set([first]);
  for (const item of taken) {
    for (const other of [...dependents.get(item.uid), ...takenWith(item)]) taken.add(other);
  }
  return [...taken];
}

/** Returns the claims that a pod or set uses, including the retained claims of a set. */
export function claimsOf(model: Model, user: Item): readonly Item[] {
  const isUsed = ({ name }: Item): boolean => {
    if (isPod(user)) return user.claims.includes(name);
    if (isSet(user))
      return isTemplateClaim(name, user) || workloadUsesClaim(user.name, user.raw.spec ?? {}, name);
    // Only the metadata of this set was read.
    const isStatefulSet = hasType(user, types.StatefulSet);
    return isStatefulSet && parsePodName(name)?.parent.endsWith(`-${user.name}`) === true;
  };
  return existing(model).filter((item) => item.namespace === user.namespace && isClaim(item) && isUsed(item));
}

export function hasUnknownClaims({ state }: Model, { namespace }: Item): boolean {
  return isUnchecked(state, types.Claim, namespace);
}

export function replicasOf({ spec }: AnySet): number {
  return spec?.replicas ?? 1;
}

export function mayUseClaims(workload: Item): boolean {
  return isPod(workload) ? workload.claims.length > 0 : hasType(workload, types.StatefulSet);
}

export function policyOf(set: AnySet | undefined): {
  readonly whenScaled?: string;
  readonly whenDeleted?: string;
} {
  return set?.spec?.persistentVolumeClaimRetentionPolicy ?? {};
}

export function templateClaims(model: Model, set: SetItem & Item): readonly Item[] {
  return claimsOf(model, set).filter(({ name }) => isTemplateClaim(name, set));
}

/** Returns the existing claims that a set uses with the spec `from`, but not with `to`. */
export function claimsGivenUp(model: Model, set: SetItem & Item, from: AnySet, to: AnySet): readonly Item[] {
  const uses = ({ spec = {} }: AnySet, { name }: Item): boolean => workloadUsesClaim(set.name, spec, name);
  return templateClaims(model, set).filter((claim) => uses(from, claim) && !uses(to, claim));
}
