import type { V1PersistentVolumeClaim } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../kube/api/types.ts';
import type { Refusal, Risk } from '../dialog/riskTypes.ts';
import type { Effect } from '../model/consequences.ts';
import { isClaim, isPod, type SetItem, types } from '../model/item.ts';
import { isUnchecked, reclaimPolicyOf, volumeOf } from '../model/model.ts';
import { hasLostVolume, hasUnknownContents } from '../simulation/dataAtStake.ts';
import { lacksClaims } from '../simulation/statefulSetController.ts';
import { isDeletion } from './futures.ts';
import type { Forecast } from './prediction.ts';

// What a change does to claims and their volumes.

/** Refuses to delete a claim that a remaining pod or workload needs. */
export function* claimsInUse({ steps, model, claimUsers }: Forecast): Iterable<Refusal> {
  if (!isDeletion({ steps })) return;
  const leaving = new Set(model.deleted().map(({ uid }) => uid));
  for (const claim of model.deleted({ exceptTerminating: true }).filter(isClaim)) {
    const users = [
      ...model.usersOf(claim).filter(({ isTerminating }) => !isTerminating),
      ...claimUsers.filter(
        ({ uid, namespace, claims }) =>
          namespace === claim.namespace && claims.includes(claim.name) && !leaving.has(uid),
      ),
    ];
    for (const { kind, name, uid } of users) {
      const message = l10n.t(
        '{0} {1} uses volume claim {2}. Keep the claim, or first change or delete the pod or workload that uses it.',
        kind,
        name,
        `${claim.namespace}/${claim.name}`,
      );
      const user = { apiVersion: '', kind, name, uid };
      yield { code: 'claim-in-use', level: 'refusal', message, objects: [user] };
    }
    if (isUnchecked(model.state, types.Pod, claim.namespace)) {
      const message = l10n.t(
        "Can't check whether a pod uses volume claim {0}: no permission to list pods.",
        claim.name,
      );
      yield { code: 'claim-in-use', level: 'refusal', message };
    }
  }
}

export function* dataLoss({ effects, model, rollouts }: Forecast): Iterable<Risk> {
  const lost = effects.filter(({ losesData, cause }) => losesData && cause !== 'reclaim');
  const ephemeral = model.ephemeralClaimUids();
  const claims = Map.groupBy(lost.filter(isClaim), ({ cause, uid }) => {
    if (cause === 'terminating') return 'terminating';
    return ephemeral.has(uid) ? 'ephemeral' : 'claims';
  });
  const isReclaimPolicyUnknown = isUnchecked(model.state, types.Volume);
  const withSize = (claim: Effect) => {
    const raw: Json<V1PersistentVolumeClaim> | undefined = model.state.items.get(claim.uid ?? '')?.raw;
    return { ...claim, size: raw?.status?.capacity?.['storage'] };
  };
  for (const [type, objects] of claims)
    yield { code: 'data-loss', type, objects: objects.map(withSize), isReclaimPolicyUnknown };
  const others = lost.filter((effect) => !isClaim(effect));
  for (const objects of Map.groupBy(others, ({ kind }) => kind).values())
    yield { code: 'data-loss', type: 'objects', objects };
  for (const item of model.deleted()) {
    if (hasUnknownContents(model.state, item)) yield { code: 'data-loss', type: 'contents', objects: [item] };
  }
  for (const { set } of rollouts) {
    const { replicas = 1, persistentVolumeClaimRetentionPolicy: policy } = set.raw.spec ?? {};
    const shrinks = replicas < (model.original(set)?.raw.spec?.replicas ?? 0);
    if (shrinks && policy?.whenScaled === 'Delete' && isUnchecked(model.state, types.Pod, set.namespace))
      yield { code: 'data-loss', type: 'scale-down', objects: [set] };
  }
}

export function* releasedVolumes({ effects, model }: Forecast): Iterable<Risk> {
  const deleted = effects.filter(({ action, losesData }) => action === 'delete' && !losesData);
  const bound = deleted
    .filter(isClaim)
    .flatMap(({ uid = '' }) => model.state.items.get(uid) ?? [])
    .filter(volumeOf);
  const lost = bound.filter((claim) => hasLostVolume(model.state, claim));
  if (lost.length > 0) yield { code: 'volume-gone', objects: lost };
  const objects = bound
    .filter((claim) => !lost.includes(claim))
    .map((claim) => ({ ...claim, volume: volumeOf(claim) }));
  if (objects.length > 0) yield { code: 'volume-released', objects };
}

/** Finds policies that now delete data, even if nothing is deleted yet. */
export function* retention({ model, rollouts, steps }: Forecast): Iterable<Risk> {
  // Resume gives a set its own policy back. That is worth a warning only if it explains a loss.
  const isResumed = steps.some((step) => step.type === 'recreateSet' && step.isResumed);
  if (isResumed && !model.deleted({ exceptTerminating: true }).some(isClaim)) return;
  const policiesOf = (set: SetItem | undefined) => set?.raw.spec?.persistentVolumeClaimRetentionPolicy ?? {};
  for (const { set, initialPods } of rollouts) {
    const before = model.original(set);
    if (!before && initialPods.length === 0) continue;
    for (const policy of ['whenDeleted', 'whenScaled'] as const) {
      if (policiesOf(set)[policy] === 'Delete' && policiesOf(before)[policy] !== 'Delete')
        yield { code: 'retention', name: set.name, policy };
    }
  }
  for (const [volume, { isCreated, isDeleted }] of model.changed) {
    const policy = reclaimPolicyOf(volume);
    if (isCreated || isDeleted || policy === reclaimPolicyOf(model.original(volume))) continue;
    if (policy === 'Delete' || policy === 'Recycle') yield { code: 'retention', name: volume.name, policy };
  }
}

/** Finds the claims that are being deleted, but that other pods still keep. */
export function* terminatingClaims({ model }: Forecast): Iterable<Risk> {
  const deleted = model.deleted();
  const ofPods = deleted.filter(isPod).flatMap((pod) => model.claimsOf(pod));
  for (const claim of new Set([...ofPods, ...deleted.filter(isClaim)])) {
    if (!claim.isTerminating || !model.items.has(claim.uid)) continue;
    const objects = model.usersOf(claim).filter(({ isScheduled }) => isScheduled);
    yield { code: 'claim-terminating', claim: claim.name, objects };
  }
}

export function* newClaimTemplates({ rollouts }: Forecast): Iterable<Risk> {
  for (const rollout of rollouts) {
    const pods = rollout.pods.filter((pod) => lacksClaims(rollout, pod));
    if (pods.length > 0) yield { code: 'claim-template', set: rollout.set.name, objects: pods };
  }
}
