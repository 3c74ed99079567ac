import type { V1PodSpec, V1StatefulSetSpec, V1Volume } from '@kubernetes/client-node';
import { claimBase, claimName, parseOrdinal } from '../../domain/names.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Reason } from '../causes/reason.ts';
import type { Claim } from '../objects/objects.ts';

// Which volume claims a pod uses. A claim is named in a volume, belongs to a generic ephemeral volume, or
// comes from a claim template.

type Volume = Json<V1Volume>;
type PodSpec = Json<V1PodSpec>;
type SetSpec = Json<V1StatefulSetSpec>;

/** Shared by all pods without claims, to save memory. */
const NO_CLAIMS: readonly string[] = Object.freeze([]);

/** Returns whether a volume gets its storage from a claim. */
export function hasClaim(volume: Volume): boolean {
  return Boolean(volume.persistentVolumeClaim ?? volume.ephemeral);
}

/** Returns the name of a volume's claim, or ''. Follows `VolumeClaimName` in k8s.io/component-helpers. */
export function claimOfVolume(podName: string, volume: Volume): string {
  if (volume.ephemeral) return `${podName}-${volume.name}`;
  return volume.persistentVolumeClaim?.claimName ?? '';
}

/** Returns the names of all claims of a pod, in the order of its volumes. They may not exist yet. */
export function claimsOfPod(podName: string, spec: PodSpec | undefined): readonly string[] {
  const volumes = spec?.volumes?.filter(hasClaim) ?? [];
  if (volumes.length === 0) return NO_CLAIMS;
  return volumes.map((volume) => claimOfVolume(podName, volume));
}

/** Returns the claims of generic ephemeral volumes. They are created after the pod, and deleted with it. */
export function ephemeralClaimsOfPod(podName: string, spec: PodSpec | undefined): readonly string[] {
  const volumes = spec?.volumes?.filter((volume) => volume.ephemeral) ?? [];
  return volumes.map((volume) => claimOfVolume(podName, volume));
}

export function claimTemplateNames(spec: SetSpec | undefined): readonly string[] {
  return (spec?.volumeClaimTemplates ?? []).flatMap(({ metadata }) => metadata?.name ?? []);
}

/**
 * Returns the volumes that a set's controller gives the pod of an ordinal. Claim templates replace the
 * volumes of the same name in `spec` (`updateStorage` in pkg/controller/statefulset).
 */
export function volumesOfOrdinal(
  setName: string,
  ordinal: number,
  templates: readonly string[],
  spec: PodSpec | undefined,
): readonly Volume[] {
  const fromTemplates = templates.map((name) => ({
    name,
    persistentVolumeClaim: { claimName: claimName(name, setName, ordinal) },
  }));
  return [...fromTemplates, ...volumesBesides(templates, spec)];
}

function volumesBesides(templates: readonly string[], spec: PodSpec | undefined): readonly Volume[] {
  return (spec?.volumes ?? []).filter(({ name = '' }) => !templates.includes(name));
}

/**
 * Returns whether the next pods of a workload of any kind will use an existing claim. The claims of ephemeral
 * volumes don't count, because each pod gets new ones.
 */
export function workloadUsesClaim(workloadName: string, spec: SetSpec, claim: string): boolean {
  const templates = claimTemplateNames(spec);
  const volumes = volumesBesides(templates, spec.template?.spec);
  if (volumes.some((volume) => volume.persistentVolumeClaim?.claimName === claim)) return true;
  const start = spec.ordinals?.start ?? 0;
  const end = start + (spec.replicas ?? 1);
  return templates.some((template) => {
    const ordinal = parseOrdinal(claimBase(template, workloadName), claim);
    return ordinal !== undefined && ordinal >= start && ordinal < end;
  });
}

/** Returns why no new pod can ever use a claim: it is being deleted, or has lost its volume. */
export function claimObstacle({ meta, phase }: Claim): Reason | undefined {
  const deleting = meta.deleting !== undefined;
  return deleting || phase === 'Lost' ? { type: 'claim', name: meta.name, phase, deleting } : undefined;
}
