import { workloadUsesClaim } from '../../state/needs/claims.ts';
import { selects } from '../../state/needs/placement.ts';
import { findGeneratedSecret } from '../../state/needs/references.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import {
  hasType,
  isClaim,
  isSet,
  nameKey,
  type SetItem,
  type SimulatedObject,
  types,
} from '../model/item.ts';
import { type ClusterState, isUnchecked, type Model, reclaimPolicyOf, volumeOf } from '../model/model.ts';
import type { ObjectRef } from '../model/refs.ts';
import { isTemplateClaim } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';

// A generated password exists only in the cluster, so it has to live as long as the data that it opens.

export function generatedSecretOf({ raw, namespace }: SetItem): ObjectRef | undefined {
  const name = findGeneratedSecret(raw)?.name;
  return name === undefined ? undefined : { ...types.Secret, namespace, name };
}

/** Returns the claims that a set's password may open. Those of an earlier name still have its labels. */
export function claimsOpenedBy({ items }: ClusterState, set: SetItem): readonly SimulatedObject[] {
  const { spec = {} } = set.raw;
  return [...items.values()]
    .filter((item) => isClaim(item) && item.namespace === set.namespace)
    .filter(
      (claim) =>
        isTemplateClaim(claim.name, set) ||
        workloadUsesClaim(set.name, spec, claim.name) ||
        selects(spec.selector, claim),
    );
}

export function deletedPasswords({ model }: Future): Iterable<Risk> {
  return deletedPasswordsOf(model, [...model.state.items.values()].filter(isSet));
}

/**
 * Finds the generated Secrets that are deleted while volumes of these sets stay.
 * @param retainsVolumes true if steps that the model lacks will retain the volumes
 */
export function* deletedPasswordsOf(
  model: Model,
  sets: readonly SetItem[],
  retainsVolumes = false,
): Iterable<Risk> {
  const deleted = model.deleted();
  const deletedUids = new Set(deleted.map(({ uid }) => uid));
  const keepsVolume = (claim: SimulatedObject): boolean =>
    retainsVolumes || !deletedUids.has(claim.uid) || reclaimPolicyOf(model.boundVolume(claim)) === 'Retain';
  for (const set of sets) {
    const secret = generatedSecretOf(set);
    // The Secrets of a namespace go with it, even if they couldn't be read.
    const takesSecret = (item: SimulatedObject): boolean =>
      hasType(item, types.Namespace)
        ? item.name === set.namespace
        : nameKey(item) === (secret && nameKey(secret));
    if (!secret || !deleted.some(takesSecret)) continue;
    const boundClaims = claimsOpenedBy(model.state, set).filter((claim) => volumeOf(claim) !== undefined);
    const isCertain = boundClaims.some(keepsVolume);
    if (isCertain || (boundClaims.length > 0 && isUnchecked(model.state, types.Volume)))
      yield { code: 'password-deleted', namespace: set.namespace, name: secret.name, isCertain };
  }
}
