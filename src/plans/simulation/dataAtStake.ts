import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import type { Effect } from '../model/consequences.ts';
import { groupOf, hasType, isClaim, isPod, type SimulatedObject, types } from '../model/item.ts';
import {
  type ClusterState,
  isUnchecked,
  type Model,
  reclaimPolicyOf,
  type Unchecked,
  volumeOf,
} from '../model/model.ts';
import type { Future } from './future.ts';

export function deletesClaimOrData(effect: Effect): boolean {
  return effect.action === 'delete' && (effect.losesData || isClaim(effect));
}

/** Returns whether deleting a cluster-scoped object can delete data that couldn't be read. */
export function hasUnknownContents(state: ClusterState, item: SimulatedObject): boolean {
  if (item.namespace !== undefined || hasType(item, types.Volume)) return false;
  // The pods of a deleted node are deleted, too (pkg/controller/podgc).
  if (hasType(item, types.Node)) return true;
  if (hasType(item, types.Namespace)) return isUnchecked(state, types.Claim, item.name);
  const isInstance = ({ resource }: Unchecked): boolean =>
    hasType(item, types.Definition) &&
    (item.name.startsWith(`${resource}.`) || item.name.endsWith(`.${resource.split('/')[0]}`));
  // It may own namespaces or claims.
  return (
    isUnchecked(state, types.Namespace) || isUnchecked(state, types.Claim) || state.unchecked.some(isInstance)
  );
}

export function isSnapshot(item: Pick<SimulatedObject, 'apiVersion' | 'kind'>): boolean {
  return groupOf(item) === 'snapshot.storage.k8s.io' && /^VolumeSnapshot(Content)?$/.test(item.kind);
}

/** Returns whether a claim's volume is known to be gone. Lost can also mean that it has another claim. */
export function hasLostVolume(state: ClusterState, claim: SimulatedObject | undefined): boolean {
  const name = volumeOf(claim);
  return (
    (claim?.raw as Json<V1PersistentVolumeClaim> | undefined)?.status?.phase === 'Lost' &&
    !isUnchecked(state, types.Volume) &&
    ![...state.items.values()].some((item) => item.name === name && hasType(item, types.Volume))
  );
}

/** Returns whether deleting an object loses data. An unread volume is assumed to go with its claim. */
export function holdsData(model: Model, item: SimulatedObject): boolean {
  if (hasType(item, types.Volume)) return reclaimPolicyOf(item) !== 'Retain';
  if (!isClaim(item)) return isSnapshot(item) || model.changeOf(item).cause === 'definition';
  if (hasLostVolume(model.state, item)) return false;
  return volumeOf(item) !== undefined && reclaimPolicyOf(model.boundVolume(item)) !== 'Retain';
}

/** Returns the claims that stay, of the pods that the change deletes. */
export function keptClaims({ model }: Future, effects: readonly Effect[]): readonly SimulatedObject[] {
  const uids = new Set(effects.filter(({ condition }) => condition !== 'rollout').map(({ uid }) => uid));
  const pods = model
    .deleted()
    .filter(isPod)
    .filter(({ uid }) => uids.has(uid));
  const claims = new Set(pods.flatMap((pod) => model.claimsOf(pod)));
  return [...claims].filter((claim) => !claim.isTerminating && model.original(claim));
}
