import * as l10n from '@vscode/l10n';
import { objectsText } from '../../model/changeText.ts';
import { hasType, isClaim, refOf, types } from '../../model/item.ts';
import type { Item } from '../../model/item.ts';
import { reclaimPolicyOf, volumeOf, type Model } from '../../model/model.ts';
import { managedChanges } from '../managerRisks.ts';
import type { Prediction } from '../prediction.ts';
import type { SimulatedChange, Surroundings, Threat } from '../surroundings.ts';
import { autoscalings, unknownAutoscalings } from './autoscalers.ts';
import { existing } from './claims.ts';
import { expiringJobs, oldRevisions, stalledScaleDowns } from './controllers.ts';
import { prunings } from './gitOps.ts';
import { reaction } from './managers.ts';
import { cleanups, finalizedRecreations, shrinkingResources } from './operators.ts';
import type { Risk } from '../../dialog/riskTypes.ts';

// Which claims can somebody else delete as a result of a change? Nobody can ask an operator, so every doubt counts as a threat.

/** Returns the threats to the claims and sets that Kubernetes itself would keep. */
export function threatsOf(
  change: SimulatedChange,
  { managers, pruners }: Pick<Surroundings, 'managers' | 'pruners'>,
): readonly Threat[] {
  const { model } = change;
  const threats = [
    ...prunings(model, pruners),
    ...cleanups(change),
    ...finalizedRecreations(change),
    ...shrinkingResources(change),
    ...autoscalings(change),
    ...unknownAutoscalings(change),
    ...oldRevisions(change),
    ...expiringJobs(change),
    ...stalledScaleDowns(change),
    ...managedChanges(change).flatMap((managed) => reaction(change, managed, managers.get(managed.item.uid))),
  ];
  const gone = new Set([...model.fates].flatMap(([{ uid }, { isDeleted }]) => (isDeleted ? uid : [])));
  const stays = ({ uid, isTerminating }: Item): boolean => !isTerminating && !gone.has(uid);
  return threats
    .map((threat) => ({ ...threat, objects: [...new Set(threat.objects)].filter(stays) }))
    .filter((threat) => mayReachClaims(threat) || threat.objects.some(isAnySet));
}

function mayReachClaims({ objects, isIncomplete }: Threat): boolean {
  return isIncomplete === true || objects.some(isClaim);
}

/** Includes the sets of which only the metadata was read. */
function isAnySet(item: Item): boolean {
  return hasType(item, types.StatefulSet) || hasType(item, types.DaemonSet);
}

/** Returns the PersistentVolumes of the threatened claims, as far as they were read. They have the reclaim policy that the change gives them. */
export function threatenedVolumes(model: Model, threats: readonly Threat[]): readonly Item[] {
  const claims = threats.flatMap(({ objects }) => objects.filter(isClaim));
  const names = new Set(claims.map(volumeOf));
  return existing(model)
    .filter((item) => hasType(item, types.Volume) && names.has(item.name))
    .map((volume) => model.find(volume) ?? volume);
}

/** Returns the UIDs of the objects that a plan can't promise to keep. */
export function threatenedUids({ model, threats }: Prediction): ReadonlySet<string> {
  const volumes = threatenedVolumes(model, threats).filter((one) => reclaimPolicyOf(one) !== 'Retain');
  return new Set([...threats.flatMap(({ objects }) => objects), ...volumes].map(({ uid }) => uid));
}

export function* claimsAtRisk({ model, operation, threats: all }: Prediction): Iterable<Risk> {
  for (const [reason, threats] of Map.groupBy(all.filter(mayReachClaims), (threat) => threat.reason)) {
    const claims = [...new Set(threats.flatMap(({ objects }) => objects.filter(isClaim)))];
    const isIncomplete = threats.some((threat) => threat.isIncomplete);
    const retained = threatenedVolumes(model, threats).filter((one) => reclaimPolicyOf(one) === 'Retain');
    // A claim without a volume has no data.
    const bound = claims.filter((claim) => volumeOf(claim) !== undefined || !('spec' in claim.raw));
    const isRetained = !isIncomplete && retained.length > 0 && retained.length === bound.length;
    const sentences = [
      reason,
      claims.length > 0 && l10n.t('These volume claims may be deleted: {0}.', objectsText(claims)),
      isIncomplete && l10n.t("Couldn't check all claims and workloads."),
      isRetained && l10n.t('Their data stays in released PersistentVolumes (reclaim policy Retain).'),
      !isRetained && operation.retainVolumes && l10n.t("Can't retain all their volumes."),
    ];
    yield {
      code: 'claims-at-risk',
      level: 'data',
      message: sentences.filter(Boolean).join(' '),
      objects: claims.map(refOf),
      ...(!isRetained && { headline: l10n.t('Volume data may be lost.') }),
    };
  }
}

/** Finds the sets that a GitOps tool deletes together with its resource. */
export function* prunedSets({ operation, threats }: Prediction): Iterable<Risk> {
  const sets = new Set(threats.flatMap(({ objects }) => objects.filter(isAnySet)));
  if (operation.type !== 'delete' || sets.size === 0) return;
  yield {
    code: 'pruned',
    level: 'availability',
    message: l10n.t('These workloads may be deleted with their pods: {0}.', objectsText([...sets])),
    headline: l10n.t('The workloads that it deployed may be deleted.'),
  };
}
