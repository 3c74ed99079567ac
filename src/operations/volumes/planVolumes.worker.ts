import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { compareNames } from '../../domain/names.ts';
import { dryRun } from '../../kube/api/api.ts';
import type { Json } from '../../kube/api/types.ts';
import { type Draft, patchSet, refused } from '../../plans/draft.worker.ts';
import type { AnySet, SetItem, SimulatedObject } from '../../plans/model/item.ts';
import { isClaim, isPod, stepObject, types } from '../../plans/model/item.ts';
import { merged } from '../../plans/model/mergePatch.ts';
import { isUnchecked } from '../../plans/model/model.ts';
import { parseDefinition, type SavedSet } from '../../plans/model/savedSet.ts';
import { isTemplateClaim } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { isRejection } from '../../plans/preflight/trySteps.worker.ts';
import { bytes, hasGrown, pendingSince, resize, sizePatch } from '../../plans/steps/growClaim.worker.ts';
import { isHalfDone } from '../../plans/steps/recreateSet.worker.ts';
import { retainsAll } from '../../plans/steps/retainClaims.worker.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import type { OperationOf } from '../operation.ts';
import { refusalByQuota, requested } from './growthQuota.worker.ts';
import { immutablePart, recreation, resumedCreation, revisionRisks } from './planRecreation.worker.ts';

type Claim = Json<V1PersistentVolumeClaim>;

/**
 * Plans to grow the volumes created from one claim template, including those of removed pods. Also re-creates
 * the StatefulSet, so that future claims get the new size.
 * @throws UserError if the storage class of a claim doesn't allow it to grow
 */
export async function planGrow(snapshot: Snapshot, operation: OperationOf<'grow'>): Promise<Draft> {
  const { template, size } = operation;
  const set = await snapshot.set(operation.set);
  const templates = set.raw.spec?.volumeClaimTemplates ?? [];
  const current = requested(templates.find(({ metadata }) => metadata?.name === template) ?? {});
  if (bytes(size) < current) return refused('smaller', l10n.t("Volumes can't shrink. Enter a larger size."));
  if (isUnchecked(snapshot, types.Claim, set.namespace))
    return refused(
      'forbidden',
      l10n.t("Can't list the volume claims in namespace {0}.", set.namespace ?? ''),
    );
  const all = snapshot.all.filter(({ namespace }) => namespace === set.namespace);
  const mounted = new Set(all.filter(isPod).flatMap(({ claims }) => claims));
  const claims = all
    .filter((item) => isClaim(item) && !item.isTerminating && isTemplateClaim(item.name, set, [template]))
    .filter(({ raw }) => requested(raw) < bytes(size) || !hasGrown(raw, bytes(size)))
    .sort((a, b) => compareNames(a.name, b.name));
  const refusal = refusalByQuota(snapshot, claims, size);
  if (refusal) return refusal;
  const steps: Step[] = [];
  for (const claim of claims) {
    const canonical = await tryResize(snapshot, claim, size);
    const isMounted = mounted.has(claim.name);
    const earlierPending = requested(claim.raw) < bytes(size) ? pendingSince(claim.raw) : undefined;
    steps.push({
      type: 'growClaim',
      extra: false,
      object: stepObject(claim),
      size: canonical,
      isMounted,
      earlierPending,
    });
  }
  if (bytes(size) === current) return { steps };
  const volumeClaimTemplates = templates.map((claim) =>
    claim.metadata?.name === template ? merged(claim, sizePatch(size)) : claim,
  );
  const step = recreation(snapshot, set, { volumeClaimTemplates });
  return { steps: [...steps, step], risks: revisionRisks(step) };
}

/** Returns the size in canonical form. Adds the storage class to an error, because the server omits it. */
async function tryResize(
  { client, signal }: Snapshot,
  claim: SimulatedObject,
  size: string,
): Promise<string> {
  try {
    return await resize(dryRun(client), claim, size, signal);
  } catch (error) {
    const { spec: { storageClassName } = {}, status } = claim.raw as Claim;
    if (!isRejection(error)) throw error;
    if (!storageClassName || status?.phase !== 'Bound') {
      const message = l10n.t("Claim {0} can't grow: {1}", claim.name, error.message);
      throw new UserError({ code: error.code, message });
    }
    // The dry run of the step reports any other rejection.
    if (!error.message.includes('must support resize')) return size;
    throw new UserError({
      ...error.toData(),
      message: l10n.t("Storage class {0} doesn't allow claim {1} to grow.", storageClassName, claim.name),
      remedy: l10n.t(
        'If its driver supports expansion, set allowVolumeExpansion to true in the storage class.',
      ),
    });
  }
}

/** Plans the rest of an interrupted re-creation. It has no steps if the set exists again. */
export async function planResume(snapshot: Snapshot, { saved }: OperationOf<'resume'>): Promise<Draft> {
  const { name, uid } = saved.set;
  const live = await liveSet(snapshot, saved);
  const definition = parseDefinition(saved);
  if (!live) {
    const step = resumedCreation(snapshot, saved);
    return {
      steps: [step],
      risks: [{ code: 'saved-definition', set: name, savedAt: saved.savedAt }, ...revisionRisks(step)],
    };
  }
  if (live.isTerminating)
    return refused('terminating', l10n.t('{0} is still being deleted. Try again in a moment.', name));
  const { spec = {} } = definition;
  if (live.uid === uid) {
    // Keep what others have changed since.
    const fields = { ...immutablePart(spec), ...ownPolicyChange(live, saved) };
    const step = recreation(snapshot, live, fields);
    return { steps: [{ ...step, extra: false, isResumed: true }], risks: revisionRisks(step) };
  }
  if (!isHalfDone(live.raw, saved)) return { steps: [] };
  const { template, updateStrategy } = saved.heldTemplate ? spec : (live.raw.spec ?? {});
  const manifest = JSON.stringify({ ...definition, spec: { ...live.raw.spec, template, updateStrategy } });
  const object = stepObject(live);
  return {
    steps: [{ type: 'recreateSet', extra: false, object, saved: { ...saved, manifest }, isResumed: true }],
  };
}

/** Plans to undo an interrupted re-creation. It has a risk if the saved definition is still needed. */
export async function planDiscard(snapshot: Snapshot, { saved }: OperationOf<'discard'>): Promise<Draft> {
  const live = await liveSet(snapshot, saved);
  if (!live || live.isTerminating || (saved.heldTemplate && isHalfDone(live.raw, saved)))
    return { steps: [], risks: [{ code: 'only-copy', set: saved.set.name }] };
  const spec = live.uid === saved.set.uid ? ownPolicyChange(live, saved) : undefined;
  return spec ? patchSet(live, { extra: 'restorePolicy', patch: { spec } }) : { steps: [] };
}

async function liveSet(snapshot: Snapshot, { set }: SavedSet): Promise<SetItem | undefined> {
  const { namespace, name } = set;
  const live = await snapshot.find({ ...types.StatefulSet, namespace, name });
  await snapshot.loadNamespace(namespace);
  return live as SetItem | undefined;
}

/** Returns the saved retention policy if our own change to `Retain` is the only one since. */
function ownPolicyChange({ raw }: SetItem, saved: SavedSet): object | undefined {
  const definition = parseDefinition(saved);
  const ignored = { ...immutablePart({}), persistentVolumeClaimRetentionPolicy: undefined };
  const rest = ({ spec }: AnySet): object => ({ ...spec, ...ignored });
  // A resumed run saves the set again, with the generation that already has this change.
  const changeCount = (raw.metadata?.generation ?? 0) - (definition.metadata?.generation ?? 0);
  const isOnlyChange = changeCount <= 1 && isSameJson(rest(raw), rest(definition));
  if (!isOnlyChange || !retainsAll(raw) || retainsAll(definition)) return undefined;
  return { persistentVolumeClaimRetentionPolicy: definition.spec?.persistentVolumeClaimRetentionPolicy };
}
