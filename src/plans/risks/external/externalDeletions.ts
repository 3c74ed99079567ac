import type { ClaimValues } from '../../dialog/managerRiskTypes.ts';
import type { Risk } from '../../dialog/riskTypes.ts';
import { hasType, isClaim, type SimulatedObject, types } from '../../model/item.ts';
import { type Model, reclaimPolicyOf, volumeOf } from '../../model/model.ts';
import type { ObjectRef } from '../../model/refs.ts';
import type { Future } from '../../simulation/future.ts';
import type { ExternalDeletion, Forecast, RelatedObjects } from '../prediction.ts';
import { finalizerDeletions, resourceDeletions, revisionDeletions } from './ownership.ts';
import { autoscalerDeletions, managerDeletions, scaleDownDeletions } from './policy.ts';

/** Returns what others may delete, of the objects that the simulation keeps. See docs/plan-reference.md. */
export function findExternalDeletions(
  change: Future,
  operators: RelatedObjects['operators'],
): readonly ExternalDeletion[] {
  const gone = new Set(change.model.marked('isDeleted').map(({ uid }) => uid));
  const stays = ({ uid, isTerminating }: SimulatedObject): boolean => !isTerminating && !gone.has(uid);
  return [
    ...resourceDeletions(change),
    ...finalizerDeletions(change),
    ...revisionDeletions(change),
    ...managerDeletions(change, operators),
    ...autoscalerDeletions(change),
    ...scaleDownDeletions(change),
  ].map((deletion) => ({ ...deletion, objects: deletion.objects.filter(stays) }));
}

export function claimsIn(deletions: readonly ExternalDeletion[]): readonly SimulatedObject[] {
  return [...new Set(deletions.flatMap(({ objects }) => objects.filter(isClaim)))];
}

/** Returns the volumes of these claims that were read, as the change leaves them. */
function boundVolumes(model: Model, claims: readonly SimulatedObject[]): readonly SimulatedObject[] {
  const names = new Set(claims.map(volumeOf));
  return [...model.state.items.values()]
    .filter((item) => hasType(item, types.Volume) && names.has(item.name))
    .map((volume) => model.find(volume) ?? volume);
}

const isRetained = (volume: SimulatedObject): boolean => reclaimPolicyOf(volume) === 'Retain';

export function volumesAtRisk({ model, externalDeletions }: Forecast): readonly SimulatedObject[] {
  return boundVolumes(model, claimsIn(externalDeletions)).filter((volume) => !isRetained(volume));
}

/** Returns those of the objects that a plan can promise to keep. */
export function certainlyKept(forecast: Forecast, objects: readonly ObjectRef[]): readonly ObjectRef[] {
  const { externalDeletions } = forecast;
  const atRisk = [...externalDeletions.flatMap((deletion) => deletion.objects), ...volumesAtRisk(forecast)];
  const uids = new Set(atRisk.map(({ uid }) => uid));
  const isUnknown = externalDeletions.some(({ rule }) => rule === 'unknown');
  return objects.filter((object) => !uids.has(object.uid ?? '') && !(isUnknown && isClaim(object)));
}

function claimValues(model: Model, deletions: readonly ExternalDeletion[]): ClaimValues {
  const claims = claimsIn(deletions);
  const volumes = boundVolumes(model, claims);
  // A claim without a volume has no data.
  const bound = claims.filter((claim) => volumeOf(claim) !== undefined || !('spec' in claim.raw));
  const areVolumesKnown =
    volumes.length === bound.length && !deletions.some(({ isIncomplete }) => isIncomplete);
  const areVolumesRetained = areVolumesKnown && volumes.length > 0 && volumes.every(isRetained);
  return { objects: claims, areVolumesRetained, areVolumesKnown, canRetain: !volumes.every(isRetained) };
}

function mayReachClaims({ objects, isIncomplete = false }: ExternalDeletion): boolean {
  return isIncomplete || objects.some(isClaim);
}

export function* claimsAtRisk({ model, externalDeletions }: Forecast): Iterable<Risk> {
  for (const deletion of externalDeletions.filter(mayReachClaims)) {
    if (deletion.rule !== 'unknown')
      yield { code: 'claims-at-risk', ...deletion, ...claimValues(model, [deletion]) };
  }
}

export function* unknownControllers({ model, externalDeletions }: Forecast): Iterable<Risk> {
  const deletions = externalDeletions.filter((deletion) => deletion.rule === 'unknown');
  if (deletions.length === 0) return;
  yield {
    code: 'unknown-controller',
    ...claimValues(model, deletions),
    actors: [...new Set(deletions.map(({ actor }) => actor))].sort(),
    isDangerous: deletions.some((deletion) => deletion.isDeletion || mayReachClaims(deletion)),
  };
}
