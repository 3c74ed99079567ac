import type { V1PersistentVolume } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { nameKey, type SetItem, type SimulatedObject, types } from '../../plans/model/item.ts';
import { isUnchecked, reclaimPolicyOf, volumeOf } from '../../plans/model/model.ts';
import type { ObjectRef } from '../../plans/model/refs.ts';
import { isTemplateClaim } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { claimsOpenedBy, generatedSecretOf } from '../../plans/risks/generatedSecretRisks.ts';
import { workloadUsesClaim } from '../../state/needs/claims.ts';

/**
 * Returns the generated Secrets of the sets that have a volume which outlives its claim, or has already done
 * so. Notes in the snapshot if volumes can't be listed.
 * @param retainsAll true if the plan retains the volumes of the claims that it deletes
 */
export async function findRetainedPasswords(
  snapshot: Snapshot,
  sets: readonly SetItem[],
  retainsAll = false,
): Promise<readonly ObjectRef[]> {
  if (!sets.some(generatedSecretOf)) return [];
  const volumes = await snapshot.list(types.Volume, undefined, (one) => reclaimPolicyOf(one) === 'Retain');
  const passwords = new Map<string, ObjectRef>();
  for (const set of sets) {
    const secret = generatedSecretOf(set);
    if (!secret) continue;
    const claims = claimsOpenedBy(snapshot, set);
    const isOfSet = ({ raw }: SimulatedObject): boolean => {
      const { namespace, name = '' } = (raw as Json<V1PersistentVolume>).spec?.claimRef ?? {};
      return (
        namespace === set.namespace &&
        (claims.some((claim) => claim.name === name) ||
          isTemplateClaim(name, set) ||
          workloadUsesClaim(set.name, set.raw.spec ?? {}, name))
      );
    };
    if (!volumes.some(isOfSet) && !(retainsAll && claims.some(volumeOf))) continue;
    await snapshot.loadMetadata(types.Secret, set.namespace);
    const live = snapshot.all.find((item) => nameKey(item) === nameKey(secret));
    if (live ?? isUnchecked(snapshot, types.Secret, set.namespace))
      passwords.set(nameKey(secret), live ?? secret);
  }
  return [...passwords.values()];
}
