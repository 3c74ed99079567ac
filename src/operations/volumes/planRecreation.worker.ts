import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../base/json.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { type AnySet, isPod, refOf, type SetItem, stepObject, types } from '../../plans/model/item.ts';
import { merged } from '../../plans/model/mergePatch.ts';
import { parseDefinition, REPLACEABLE, type SavedSet } from '../../plans/model/savedSet.ts';
import { offsetIn, revisionOf } from '../../plans/model/sets.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import type { RecreateSetStep } from '../../plans/steps/recreateSet.worker.ts';
import { replaceableFields, tryCreation } from '../../plans/steps/recreateSet.worker.ts';
import { claimTemplateNames } from '../../state/needs/claims.ts';
import { trimStatefulSet } from '../../state/objects/trim.ts';
import { createRollout } from '../rollout/planRollout.worker.ts';
import { podsInRange } from '../rollout/unblocking.worker.ts';

type Spec = NonNullable<AnySet['spec']>;

/**
 * Returns the step that gives a StatefulSet the immutable fields of `wanted`, or undefined if it has them.
 * The other fields need a later step.
 * @throws UserError if the new set is invalid, or can't take over safely
 */
export async function planRecreation(
  snapshot: Snapshot,
  set: SetItem,
  wanted: Spec,
): Promise<RecreateSetStep | undefined> {
  const { object, saved } = recreation(snapshot, set, immutablePart(wanted));
  // The server validates the user's text, and adds its defaults.
  const { spec = {} } = await tryCreation(snapshot.client, object, saved, snapshot.signal);
  if (isSameJson(replaceableFields(set.raw.spec ?? {}), replaceableFields(spec))) return undefined;
  assertNoScaleDownBetween(snapshot, set, wanted);
  return recreation(snapshot, set, immutablePart(spec));
}

export function immutablePart(spec: Spec = {}, fields: readonly (keyof Spec)[] = REPLACEABLE): Spec {
  return Object.fromEntries(fields.map((field) => [field, spec[field]]));
}

/**
 * Returns the step that re-creates a StatefulSet with new values for some fields of its spec.
 * @throws UserError if a claim template is removed, or a held rollout can't be kept as it is
 */
export function recreation(snapshot: Snapshot, set: SetItem, fields: object): RecreateSetStep {
  const { client } = snapshot;
  const { kind, namespace = '', name, uid, raw } = set;
  const rollout = createRollout(snapshot, set);
  const spec = { ...raw.spec, ...fields };
  assertTemplatesKept(set, spec);
  const { partition, replicas, updateStrategy } = trimStatefulSet(raw);
  const isRolling = updateStrategy === 'RollingUpdate' && rollout.current !== rollout.update;
  const isHeld = isRolling && partition > 0;
  const pods = podsInRange(snapshot, set).filter((pod) => !pod.isTerminating && !pod.hasEnded);
  const oldPods = isRolling ? pods.filter((pod) => revisionOf(pod) === rollout.current) : [];
  // The new set starts with the old template, and would create a missing pod from it.
  if (isHeld && pods.filter((pod) => offsetIn(set, pod) >= partition).length < replicas - partition) {
    throw invalidError(
      l10n.t('Re-creating {0} now would start a missing pod with the old revision.', name),
      l10n.t('Wait for the pod, continue the rollout, or roll back first.'),
    );
  }
  const keepsRevision = isHeld || (oldPods.length > 0 && pods.length === replicas);
  const heldTemplate = keepsRevision ? rollout.templateOf(rollout.current) : undefined;
  if (isHeld && !heldTemplate) {
    throw invalidError(
      l10n.t(
        "Re-creating {0} would end the hold on its rollout, because revision {1} can't be read.",
        name,
        rollout.current,
      ),
      l10n.t('Continue the rollout or roll back first.'),
    );
  }
  const saved = {
    set: { kind, context: snapshot.context, namespace, name, uid },
    manifest: JSON.stringify({ ...raw, spec }),
    heldTemplate,
    savedAt: client.clock.date(),
  };
  return {
    type: 'recreateSet',
    extra: 'recreateSets',
    object: stepObject(set),
    saved,
    forgottenPods: heldTemplate ? [] : oldPods.map(refOf),
  };
}

/** Creates a deleted set. If it has lost a pod since, it must not start with the old template. */
export function resumedCreation(snapshot: Snapshot, saved: SavedSet): RecreateSetStep {
  const { namespace, name } = saved.set;
  const object = { ...types.StatefulSet, namespace, name };
  const step = { type: 'recreateSet', extra: false, object, saved, isResumed: true } as const;
  if (!saved.heldTemplate) return step;
  const raw = parseDefinition(saved);
  const { partition, replicas } = trimStatefulSet(raw);
  const pods = [...snapshot.items.values()]
    .filter(isPod)
    .filter((pod) => pod.namespace === namespace && offsetIn({ name, raw }, pod) >= 0)
    .filter((pod) => !pod.isTerminating && !pod.hasEnded);
  if (partition > 0 || pods.length === replicas) return step;
  const forgottenPods = pods.filter((pod) => revisionOf(pod) === raw.status?.currentRevision).map(refOf);
  return { ...step, saved: { ...saved, heldTemplate: undefined }, forgottenPods };
}

/** Says so if a re-creation can't keep the old revision of an unfinished rollout. */
export function revisionRisks({ forgottenPods: objects = [] }: RecreateSetStep): readonly Risk[] {
  return objects.length > 0 ? [{ code: 'revision-forgotten', objects }] : [];
}

function assertTemplatesKept({ name, raw }: SetItem, { volumeClaimTemplates }: Spec): void {
  // The server hasn't validated the new templates yet.
  const names = [volumeClaimTemplates].flat().map((template) => template?.metadata?.name);
  const removed = claimTemplateNames(raw.spec ?? {}).find((template) => !names.includes(template));
  if (removed === undefined) return;
  throw invalidError(
    l10n.t(
      'Claim template "{0}" can\'t be removed or renamed: the pods of {1} would restart without their data.',
      removed,
      name,
    ),
    l10n.t('Keep the template, or create another StatefulSet and copy the data.'),
  );
}

/**
 * A dry run on the old set would reject the mounts of new claim templates. Returns functions that add a
 * volume for each to the request, and remove them from the response.
 */
export function standInVolumes(old: Spec = {}, wanted: Spec = {}) {
  const volumesOf = (spec: Spec = {}) => spec.template?.spec?.volumes ?? [];
  const volumeIn = (spec: Spec, name: string) => volumesOf(spec).find((volume) => volume.name === name);
  const names = claimTemplateNames(wanted).filter(
    (name) => !claimTemplateNames(old).includes(name) && !volumeIn(wanted, name),
  );
  // A copy of an existing volume can't clash with it.
  const added = names.map(
    (name) => volumeIn(old, name) ?? { name, persistentVolumeClaim: { claimName: name } },
  );
  const withVolumes = (set: AnySet, volumes: readonly object[]): AnySet => {
    const spec = { volumes: volumes.length > 0 ? volumes : null };
    return names.length === 0 ? set : (merged(set, { spec: { template: { spec } } }) as AnySet);
  };
  return {
    addTo: (request: AnySet) => withVolumes(request, [...volumesOf(wanted), ...added]),
    removeFrom: (response: AnySet) =>
      withVolumes(
        response,
        volumesOf(response.spec).filter(({ name = '' }) => !names.includes(name)),
      ),
  };
}

/** Says that a set is re-created, and what that means for its claims and DNS names. */
export function recreationRisks(step: RecreateSetStep, { spec: old = {} }: AnySet = {}): readonly Risk[] {
  const { object, saved } = step;
  const { spec = {} } = parseDefinition(saved);
  const [from, to] = [old, spec].map((version) => replaceableFields(version).volumeClaimTemplates);
  const addsTemplate = claimTemplateNames(spec).length > claimTemplateNames(old).length;
  const changesClass = spec.volumeClaimTemplates?.some((template) =>
    old.volumeClaimTemplates?.some(
      ({ metadata, spec: before }) =>
        metadata?.name === template.metadata?.name &&
        before?.storageClassName !== template.spec?.storageClassName,
    ),
  );
  const risk: Risk = {
    code: 'immutable',
    set: object.name,
    addsTemplate,
    changesClass,
    changesTemplate: !isSameJson(from, to),
  };
  const risks = [risk, ...revisionRisks(step)];
  if (!old.serviceName || old.serviceName === spec.serviceName) return risks;
  const pod = `${object.name}-${old.ordinals?.start ?? 0}`;
  const newName = spec.serviceName ? `${pod}.${spec.serviceName}` : undefined;
  return [...risks, { code: 'dns-names', from: `${pod}.${old.serviceName}`, to: newName }];
}

/**
 * A re-created set gets its other changes in a second step. With `Parallel`, it would finish a blocked
 * scale-down before that.
 * @throws UserError if it could then delete pods or claims that `wanted` keeps
 */
function assertNoScaleDownBetween(snapshot: Snapshot, set: SetItem, wanted: Spec): void {
  const { spec: old = {} } = set.raw;
  if (wanted.podManagementPolicy !== 'Parallel' || old.podManagementPolicy === 'Parallel') return;
  if (snapshot.podsOf(set).every((pod) => offsetIn(set, pod) >= 0)) return;
  const fields = ['replicas', 'ordinals', 'persistentVolumeClaimRetentionPolicy'] as const;
  const changed = fields.find((field) => !isSameJson(old[field], wanted[field]));
  if (changed === undefined) return;
  throw invalidError(
    l10n.t('{0} is scaling down, and Parallel would finish that before {1} changes.', set.name, changed),
    l10n.t('Change {0} first, and podManagementPolicy afterward.', changed),
  );
}
