import type { RiskLevel } from '../dialog/riskType.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { isClaim, isPod, type Type, types } from '../model/item.ts';
import { type ClusterState, isUnchecked, type Unchecked, volumeOf } from '../model/model.ts';
import { hidesDataLoss } from '../model/unreadData.ts';
import type { Future } from '../simulation/future.ts';
import { isPlacementChange } from '../simulation/rollout.ts';
import { isTooLarge } from '../simulation/statefulSetController.ts';

/** Finds out whether it is unknown if the new pods can start. */
export function* uncheckedPods({ model, rollouts }: Future): Iterable<Risk> {
  const { state } = model;
  for (const { set } of rollouts.filter(isTooLarge))
    yield { code: 'unchecked', type: 'replicas', objects: [set] };
  const unanswered = [...model.checks]
    .map(([key, { type }]) => ({ type, ...state.checkResults.get(key) }))
    .filter((result) => result.isUnchecked);
  const missing = new Set(unanswered.flatMap(({ missingPermission }) => missingPermission ?? []));
  const hasVolumes = model.newPods.some((pod) => model.claimsOf(pod).some(volumeOf));
  const isDenied = (type: Type): boolean =>
    state.unchecked.some(({ resource, failure }) => resource === type.resource && !failure);
  // The pods of a DaemonSet ask for no check of the nodes, because their controller has chosen one.
  const lacksNodes = model.newPods.some(({ node }) => node !== undefined) && isUnchecked(state, types.Node);
  if (lacksNodes && isDenied(types.Node)) missing.add(`list ${types.Node.resource}`);
  const lacksVolumes = hasVolumes && isUnchecked(state, types.Volume);
  if (lacksVolumes && isDenied(types.Volume)) missing.add(`get ${types.Volume.resource}`);
  const includesPlacement = lacksNodes || lacksVolumes || unanswered.some(({ type }) => type === 'nodes');
  if (!includesPlacement && unanswered.length === 0) return;
  yield {
    code: 'unchecked',
    type: 'new-pods',
    permissions: [...missing],
    hasFailed: unanswered.some(({ hasFailed }) => hasFailed),
    includesAdmission: unanswered.some(({ type }) => type === 'admission'),
    includesPlacement,
  };
}

/** Groups the kinds that couldn't be read by what depends on them. */
export function* uncheckedKinds(future: Future): Iterable<Risk> {
  const { unchecked } = future.model.state;
  const groups = Map.groupBy(unchecked, (kind) => levelOfUnread(kind, future));
  for (const [endangers, kinds] of groups) {
    const resources = [...new Set(kinds.map(({ resource }) => resource))];
    const isForbidden = kinds.every((kind) => kind.isForbidden);
    const hasFailed = kinds.some(({ failure }) => failure);
    yield { code: 'unchecked', type: 'kinds', resources, isForbidden, hasFailed, endangers };
  }
}

/** The dialog names every read that has failed. */
function levelOfUnread(kind: Unchecked, future: Future): RiskLevel {
  if (hidesDataLoss(future.model, kind)) return 'data';
  return endangeredBy(kind, future) || (kind.failure ? 'other' : 'detail');
}

/** A role lacks the same permissions in every plan. That is news only if it can hide a loss. */
function endangeredBy(
  { resource, namespace, isForbidden }: Unchecked,
  { model, rollouts }: Future,
): RiskLevel | false {
  const deleted = model.deleted();
  if (resource === types.Volume.resource) return false;
  if (resource === types.Node.resource) return rollouts.some(isPlacementChange) && 'availability';
  if (namespace !== undefined) {
    if (resource === types.Pod.resource) return 'data';
    if (resource === types.Claim.resource)
      return deleted.some((item) => !isPod(item) || item.claims.length > 0) && 'data';
    if (resource === types.Budget.resource)
      return !isForbidden && model.timeline.some(({ change }) => change < 0) && 'availability';
  }
  if (isForbidden && !hasUnreadClaimOwner(model.state)) return false;
  // Other kinds rarely depend on pods.
  return deleted.some((item) => !isPod(item) && !isClaim(item)) && 'other';
}

function hasUnreadClaimOwner({ items }: ClusterState): boolean {
  return [...items.values()].filter(isClaim).some(({ owners }) => owners.some(({ uid }) => !items.has(uid)));
}
