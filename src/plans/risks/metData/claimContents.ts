import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import type { Json } from '../../../kube/api/types.ts';
import { isEarlierVolume, isReserved } from '../../../state/causes/volumeMismatches.ts';
import {
  hasType,
  isClaim,
  nameKey,
  type PodItem,
  type SetItem,
  type SimulatedObject,
  types,
} from '../../model/item.ts';
import { isFreeVolume, isUnchecked, type Model, volumeOf } from '../../model/model.ts';
import { claimTemplatesOf, deletesClaims, isTemplateClaim } from '../../model/sets.ts';
import type { Future } from '../../simulation/future.ts';
import type { Forecast } from '../prediction.ts';

type Claim = Json<V1PersistentVolumeClaim>;
type Volume = Json<V1PersistentVolume>;

export interface ClaimContents {
  readonly name: string;
  /**
   * - `unchecked`: the claim is new, but the PersistentVolumes couldn't be read.
   * - `anything`: it may get any of the available PersistentVolumes.
   * - `prepared`: it may exist already, or gets a volume that is meant for it, and that may be empty.
   */
  readonly holds: 'nothing' | 'data' | 'unchecked' | 'anything' | 'prepared';
  /** The PersistentVolumes that stayed when earlier claims of this name were deleted. */
  readonly released: readonly string[];
}

/** Returns what a claim of a set holds after the change. */
export function findContents(
  { model, related: { freeVolumes } }: Forecast,
  set: SetItem,
  hasExisted: boolean,
  name: string,
): ClaimContents {
  const { namespace } = set;
  const claim = model.named(types.Claim, namespace, name);
  // The pods of a new set can't use a claim that is being deleted.
  const isUsable = claim !== undefined && (hasExisted || !claim.isTerminating);
  const { spec = {} }: Claim = (isUsable ? claim.raw : templateOf(set, name)) ?? {};
  const isBound = spec.volumeName !== undefined && claim !== undefined && !model.changeOf(claim).isCreated;
  if (isBound || (spec.dataSource ?? spec.dataSourceRef)) return { name, holds: 'data', released: [] };
  if (spec.volumeName !== undefined) return { name, holds: 'prepared', released: [] };
  if (isUnchecked(model.state, types.Claim, namespace))
    return { name, holds: hasExisted ? 'data' : 'prepared', released: [] };
  if (!freeVolumes) return { name, holds: 'unchecked', released: [] };
  return {
    name,
    ...findVolumes(
      { metadata: { namespace, name }, spec },
      freeVolumes.map(({ raw }) => raw),
    ),
  };
}

/** Returns those of a pod's claims from the set's templates that were bound before the change. */
export function earlierClaims(model: Model, set: SetItem, pod: PodItem): readonly SimulatedObject[] {
  return model
    .claimsOf(pod)
    .filter((claim) => model.original(claim) && volumeOf(claim) && !claim.isTerminating)
    .filter(({ name }) => isTemplateClaim(name, set));
}

function templateOf(set: SetItem, claim: string): Claim | undefined {
  const templates = set.raw.spec?.volumeClaimTemplates ?? [];
  return templates.find(({ metadata }) => isTemplateClaim(claim, set, [metadata?.name ?? '']));
}

/** Returns what an unbound claim can get from the existing volumes, and which of them it leaves behind. */
function findVolumes(claim: Claim, volumes: readonly Volume[]): Omit<ClaimContents, 'name'> {
  const reserved = volumes.find((volume) => isReserved(volume, claim) && !volume.spec?.claimRef?.uid);
  // Only Kubernetes adds this field, when it binds a volume.
  if (reserved)
    return { holds: reserved.spec?.claimRef?.resourceVersion ? 'data' : 'prepared', released: [] };
  // Without a class, the claim may yet get the default one.
  const { storageClassName: wanted } = claim.spec ?? {};
  const fits = ({ spec = {} }: Volume): boolean =>
    !spec.claimRef && (wanted === undefined || (spec.storageClassName ?? '') === wanted);
  const released = volumes.filter((volume) => isEarlierVolume(volume, claim));
  return {
    holds: volumes.some(fits) ? 'anything' : 'nothing',
    released: released.map(({ metadata }) => metadata?.name ?? ''),
  };
}

/** Returns whether the free PersistentVolumes have to be listed, because a StatefulSet gets new claims. */
export function needsFreeVolumes({ model, rollouts }: Future): boolean {
  const isBound = (claim: SimulatedObject): boolean => volumeOf(claim) !== undefined;
  // Whoever replaces a bound claim is told what happens to its volume.
  const replaced = new Set(model.deleted().filter(isClaim).filter(isBound).map(nameKey));
  return rollouts.some(({ set, pods }) => {
    const unbound = pods.flatMap((pod) => model.claimsOf(pod)).filter((claim) => !isBound(claim));
    if (set.kind !== 'StatefulSet') return false;
    if (!model.original(set))
      return unbound.length > 0 || (pods.length === 0 && claimTemplatesOf(set).length > 0);
    const isNew = (claim: SimulatedObject): boolean =>
      !model.original(claim) && !replaced.has(nameKey(claim)) && isTemplateClaim(claim.name, set);
    // With this policy, each new pod is meant to start empty.
    return unbound.some(isNew) && !deletesClaims(set.raw, 'whenScaled');
  });
}

/** Returns the listed volumes as the change leaves them, and those that it creates. */
export function freeVolumesAfter(
  { model }: Future,
  listed: readonly SimulatedObject[],
): readonly SimulatedObject[] {
  const written = [...model.changed.keys()].filter((item) => hasType(item, types.Volume));
  const byName = new Map([...listed, ...written].map((volume) => [volume.name, volume]));
  return [...byName.values()].filter(isFreeVolume);
}
