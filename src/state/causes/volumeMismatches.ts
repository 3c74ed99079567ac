import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../kube/api/types.ts';
import { parseAmount } from '../needs/requests.ts';
import type { Pod } from '../objects/objects.ts';
import type { VolumeMismatch } from '../objects/podEvidence.ts';
import { found, lookUpCause } from './cause.ts';
import type { Reason } from './reason.ts';
import type { PodSources } from './sources.ts';
import type { CauseCode } from './table.ts';

// Why a claim isn't bound to an existing volume, as in k8s.io/component-helpers/storage/volume.

type RawClaim = Json<V1PersistentVolumeClaim>;
type RawVolume = Json<V1PersistentVolume>;

/** What Kubernetes reports if no existing volume fits, and nothing provisions one. */
const NO_VOLUME: readonly CauseCode[] = [
  'storage-class-missing',
  'no-default-storage-class',
  'no-matching-volume',
  'claim-unbound',
];

/** Returns undefined if a volume fits, or if none seems to be meant for the claim. */
export function findVolumeMismatch(claim: RawClaim, all: readonly RawVolume[]): VolumeMismatch | undefined {
  const { volumeName } = claim.spec ?? {};
  const volumes = all.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  const candidates = volumeName
    ? volumes.filter(({ metadata }) => metadata?.name === volumeName)
    : closest(claim, volumes);
  const mismatches = candidates.map((volume) => {
    const obstacle = obstacleOf(claim, volume);
    const names = { uid: claim.metadata?.uid ?? '', volume: volume.metadata?.name ?? '' };
    return obstacle && { ...names, isNamed: Boolean(volumeName), obstacle };
  });
  return mismatches.includes(undefined) ? undefined : mismatches[0];
}

/** Returns the claim's earlier volumes, newest first, and then the unused, handwritten ones of its class. */
function closest(claim: RawClaim, volumes: readonly RawVolume[]): readonly RawVolume[] {
  const createdAt = ({ metadata }: RawVolume): number => new Date(metadata?.creationTimestamp ?? 0).getTime();
  const own = volumes.filter(
    (volume) => isEarlierVolume(volume, claim) || (isReserved(volume, claim) && !volume.spec?.claimRef?.uid),
  );
  const ofClass = volumes.filter(
    ({ spec, metadata }) =>
      (spec?.storageClassName ?? '') === claim.spec?.storageClassName &&
      !metadata?.annotations?.['pv.kubernetes.io/provisioned-by'],
  );
  // A selector's labels aren't compared, so the claim may exclude the others.
  const others = claim.spec?.selector
    ? []
    : [...ofClass.filter(({ spec }) => !spec?.claimRef), ...ofClass.filter(isReleased)];
  return [...own.toSorted((a, b) => createdAt(b) - createdAt(a)), ...others];
}

/** Returns whether a volume was retained when a claim of this name was deleted. */
export function isEarlierVolume(volume: RawVolume, claim: RawClaim): boolean {
  return isReleased(volume) && isReserved(volume, claim);
}

function isReleased({ status, spec }: RawVolume): boolean {
  return status?.phase === 'Released' && spec?.persistentVolumeReclaimPolicy === 'Retain';
}

export function isReserved({ spec }: RawVolume, { metadata }: RawClaim): boolean {
  return spec?.claimRef?.name === metadata?.name && spec?.claimRef?.namespace === metadata?.namespace;
}

function obstacleOf(claim: RawClaim, volume: RawVolume): VolumeMismatch['obstacle'] | undefined {
  const { claimRef } = volume.spec ?? {};
  const isOurs = isReserved(volume, claim) && (claimRef?.uid ?? claim.metadata?.uid) === claim.metadata?.uid;
  if (claimRef && !isOurs)
    return {
      type: isReleased(volume) ? 'released' : 'taken',
      claimRef: `${claimRef.namespace}/${claimRef.name}`,
    };
  const difference = differences(claim, volume).find(
    ({ field, fits }) => !fits && !(isOurs && field === 'storageClassName'),
  );
  return (
    difference && { type: 'field', field: difference.field, have: difference.have, want: difference.want }
  );
}

function differences({ spec: wanted = {} }: RawClaim, { spec = {} }: RawVolume) {
  const equal = (field: string, have: string, want: string) => ({ field, have, want, fits: have === want });
  const [capacity = '', request = ''] = [spec.capacity?.['storage'], wanted.resources?.requests?.['storage']];
  const [modes = [], wantedModes = []] = [spec.accessModes, wanted.accessModes];
  return [
    { field: 'capacity', have: capacity, want: request, fits: parseAmount(capacity) >= parseAmount(request) },
    {
      field: 'accessModes',
      have: modes.join(', '),
      want: wantedModes.join(', '),
      fits: wantedModes.every((mode) => modes.includes(mode)),
    },
    equal('volumeMode', spec.volumeMode ?? 'Filesystem', wanted.volumeMode ?? 'Filesystem'),
    equal('storageClassName', spec.storageClassName ?? '', wanted.storageClassName ?? ''),
  ];
}

/** Puts first the existing volume that a pending pod's claim can't use. */
export function withVolumeMismatch(
  pod: Pod,
  reasons: readonly Reason[],
  sources: PodSources,
): readonly Reason[] {
  const { volumeMismatches = [] } = sources.podEvidenceOf?.(pod.meta.uid) ?? {};
  const [first] = reasons;
  if (!first || volumeMismatches.length === 0) return reasons;
  const { code, object } = lookUpCause(first);
  const own = (object ? [object.name] : pod.claims).flatMap((name) => {
    const claim = sources.claim(pod.meta.namespace, name);
    const mismatch = volumeMismatches.find(({ uid }) => uid === claim?.meta.uid);
    const explains = mismatch && claim?.phase === 'Pending' && (mismatch.isNamed || NO_VOLUME.includes(code));
    return explains ? mismatchReason(mismatch, pod.meta.namespace, name) : [];
  });
  return [...own, ...reasons];
}

function mismatchReason({ volume, obstacle }: VolumeMismatch, namespace: string, claim: string): Reason {
  const object = { kind: 'PersistentVolumeClaim', name: claim } as const;
  if (obstacle.type === 'field') {
    const { field, have, want } = obstacle;
    const evidence = l10n.t(
      'PersistentVolume {0} has {1} "{2}", but claim {3} asks for "{4}".',
      volume,
      field,
      have,
      claim,
      want,
    );
    return found('volume-mismatch', { volume, field }, evidence, object);
  }
  const { type, claimRef } = obstacle;
  if (type === 'taken') {
    const evidence = l10n.t(
      'Claim {0} asks for PersistentVolume {1}, whose claimRef is {2}.',
      claim,
      volume,
      claimRef,
    );
    return found('volume-taken', { volume, claimRef }, evidence, object);
  }
  const evidence = l10n.t(
    'PersistentVolume {0} is Released. Its claimRef still refers to the deleted claim {1}.',
    volume,
    claimRef,
  );
  return claimRef === `${namespace}/${claim}`
    ? found('own-volume-released', { volume }, evidence, object)
    : found('other-volume-released', { volume, claimRef }, evidence, object);
}
