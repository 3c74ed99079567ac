import * as l10n from '@vscode/l10n';
import { namesText, objectsText } from '../../model/changeText.ts';
import type { Risk } from '../../model/consequences.ts';
import { hasType, isClaim, refOf, types, type Item } from '../../model/item.ts';
import { reclaimPolicyOf, volumeOf, type Model } from '../../model/model.ts';
import type { ObjectRef } from '../../model/refs.ts';
import type { Prediction } from '../prediction.ts';
import type { ExternalDeletion, KnownRule, RelatedObjects, SimulatedChange } from '../relatedObjects.ts';
import { finalizerDeletions, resourceDeletions, revisionDeletions } from './ownership.ts';
import { autoscalerDeletions, managerDeletions, scaleDownDeletions } from './policy.ts';

/** Returns what others may delete, of the objects that the simulation keeps. docs/plans.md has the rules. */
export function findExternalDeletions(
  change: SimulatedChange,
  operators: RelatedObjects['operators'],
): readonly ExternalDeletion[] {
  const deleted = [...change.model.fates].filter(([, { isDeleted }]) => isDeleted);
  const gone = new Set(deleted.map(([{ uid }]) => uid));
  const stays = ({ uid, isTerminating }: Item): boolean => !isTerminating && !gone.has(uid);
  return [
    ...resourceDeletions(change),
    ...finalizerDeletions(change),
    ...revisionDeletions(change),
    ...managerDeletions(change, operators),
    ...autoscalerDeletions(change),
    ...scaleDownDeletions(change),
  ].map((deletion) => ({ ...deletion, objects: deletion.objects.filter(stays) }));
}

export function claimsIn(deletions: readonly ExternalDeletion[]): readonly Item[] {
  return [...new Set(deletions.flatMap(({ objects }) => objects.filter(isClaim)))];
}

/** Returns the volumes of these claims that were read, as the change leaves them. */
function boundVolumes(model: Model, claims: readonly Item[]): readonly Item[] {
  const names = new Set(claims.map(volumeOf));
  return [...model.state.items.values()]
    .filter((item) => hasType(item, types.Volume) && names.has(item.name))
    .map((volume) => model.find(volume) ?? volume);
}

const isRetained = (volume: Item): boolean => reclaimPolicyOf(volume) === 'Retain';

export function volumesAtRisk({ model, externalDeletions }: Prediction): readonly Item[] {
  return boundVolumes(model, claimsIn(externalDeletions)).filter((volume) => !isRetained(volume));
}

/** Returns those of the objects that a plan can promise to keep. */
export function certainlyKept(prediction: Prediction, objects: readonly ObjectRef[]): readonly ObjectRef[] {
  const { externalDeletions } = prediction;
  const atRisk = [...externalDeletions.flatMap((deletion) => deletion.objects), ...volumesAtRisk(prediction)];
  const uids = new Set(atRisk.map(({ uid }) => uid));
  const isUnknown = externalDeletions.some(({ rule }) => rule === 'unknown');
  return objects.filter((object) => !uids.has(object.uid ?? '') && !(isUnknown && isClaim(object)));
}

interface ClaimValues {
  readonly objects: readonly ObjectRef[];
  readonly areVolumesRetained: boolean;
  /** False if some claims or volumes are unknown, so that they can't be retained. */
  readonly areVolumesKnown: boolean;
}

function claimValues(model: Model, deletions: readonly ExternalDeletion[]): ClaimValues {
  const claims = claimsIn(deletions);
  const volumes = boundVolumes(model, claims);
  // A claim without a volume has no data.
  const bound = claims.filter((claim) => volumeOf(claim) !== undefined || !('spec' in claim.raw));
  const areVolumesKnown =
    volumes.length === bound.length && !deletions.some(({ isIncomplete }) => isIncomplete);
  const areVolumesRetained = areVolumesKnown && volumes.length > 0 && volumes.every(isRetained);
  return { objects: claims.map(refOf), areVolumesRetained, areVolumesKnown };
}

function mayReachClaims({ objects, isIncomplete = false }: ExternalDeletion): boolean {
  return isIncomplete || objects.some(isClaim);
}

export function* claimsAtRisk({ model, externalDeletions }: Prediction): Iterable<Risk> {
  for (const deletion of externalDeletions.filter(mayReachClaims)) {
    if (deletion.rule !== 'unknown')
      yield claimsAtRiskText({ ...deletion, ...claimValues(model, [deletion]) });
  }
}

export function* unknownControllers({ model, externalDeletions }: Prediction): Iterable<Risk> {
  const deletions = externalDeletions.filter((deletion) => deletion.rule === 'unknown');
  if (deletions.length === 0) return;
  yield unknownControllerText({
    ...claimValues(model, deletions),
    actors: [...new Set(deletions.map(({ actor }) => actor))].sort(),
    isDangerous: deletions.some((deletion) => deletion.isDeletion || mayReachClaims(deletion)),
  });
}

function claimsAtRiskText(values: ClaimValues & KnownRule): Risk {
  const { rule, actor = '', set = '', objects, areVolumesRetained } = values;
  const reason = {
    ownership: l10n.t('The controller of {0} may delete the objects that belong to it.', actor),
    whenDeleted: l10n.t('{0} may delete and re-create {1}, which has whenDeleted: Delete.', actor, set),
    whenScaled: l10n.t('{0} may scale {1} down, which has whenScaled: Delete.', actor, set),
    uncheckedAutoscaler: l10n.t(
      "Couldn't check whether an autoscaler scales {0} down, which has whenScaled: Delete.",
      set,
    ),
    scaleDown: l10n.t('{0} has whenScaled: Delete and a stalled scale-down, which may now continue.', set),
  }[rule];
  const claims =
    objects.length > 0 && l10n.t('These volume claims may be deleted: {0}.', objectsText(objects));
  const message = [reason, claims, volumesText(values)].filter(Boolean).join(' ');
  const headline = areVolumesRetained
    ? l10n.t('Volume claims may be deleted.')
    : l10n.t('Volume data may be lost.');
  return { code: 'claims-at-risk', level: 'data', message, headline, objects, areVolumesRetained };
}

function unknownControllerText(
  values: ClaimValues & { readonly actors: readonly string[]; readonly isDangerous: boolean },
): Risk {
  const { actors, isDangerous, objects, areVolumesRetained } = values;
  const headline =
    actors.length === 1
      ? l10n.t("Kube Sets can't predict what the controller of {0} does.", namesText(actors))
      : l10n.t("Kube Sets can't predict what the controllers of {0} do.", namesText(actors, 2));
  const claims = [
    l10n.t('The effect on these volume claims is unknown: {0}.', objectsText(objects)),
    volumesText(values),
  ];
  const message = [headline, ...(objects.length > 0 ? claims : [])].filter(Boolean).join(' ');
  const risk = { code: 'unknown-controller', message, objects, areVolumesRetained };
  return isDangerous ? { ...risk, level: 'data', headline } : { ...risk, level: 'other' };
}

function volumesText({ areVolumesRetained, areVolumesKnown }: ClaimValues): string | undefined {
  if (areVolumesRetained) return l10n.t('Their data stays in PersistentVolumes (reclaim policy Retain).');
  return areVolumesKnown ? undefined : l10n.t("Can't check or retain all volumes.");
}
