import type { V1PodSpec } from '@kubernetes/client-node';
import type { Json } from '../../../src/kube/api/types.ts';
import { findPodReferences, type PodReference } from '../../../src/state/needs/references.ts';

/** Returns the keys of a Secret or ConfigMap in the pod's namespace, or undefined if it doesn't exist. */
export type ReadKeys = (reference: PodReference) => Promise<readonly string[] | undefined>;

/** The warning with which a kubelet reports that a pod can't start. */
export interface Obstacle {
  readonly reason: 'FailedMount' | 'Failed';
  readonly message: string;
  /** The container whose variables are incomplete. A volume holds up all containers. */
  readonly container?: string;
}

/** Returns the first Secret, ConfigMap or key that a pod lacks, in the order and the words of a kubelet. */
export async function findObstacle(
  namespace: string,
  { volumes = [], initContainers = [], containers }: Json<V1PodSpec>,
  readKeys: ReadKeys,
): Promise<Obstacle | undefined> {
  const findMissing = async (
    spec: Json<V1PodSpec>,
    describeKey: (reference: PodReference) => string,
  ): Promise<string | undefined> => {
    for (const reference of findPodReferences(spec).filter(({ isOptional }) => !isOptional)) {
      const { kind, name, key } = reference;
      const keys = await readKeys(reference);
      if (!keys) return `${kind.toLowerCase()} "${name}" not found`;
      if (key !== undefined && !keys.includes(key)) return describeKey(reference);
    }
    return undefined;
  };
  const all = [...initContainers, ...(containers ?? [])];
  const mounts = all.map(({ name, volumeMounts }) => ({ name, volumeMounts }));
  for (const volume of volumes) {
    const missing = await findMissing({ containers: mounts, volumes: [volume] }, ({ kind, key }) =>
      kind === 'Secret'
        ? `references non-existent secret key: ${key}`
        : `configmap references non-existent config key: ${key}`,
    );
    if (missing === undefined) continue;
    const message = `MountVolume.SetUp failed for volume "${volume.name}" : ${missing}`;
    return { reason: 'FailedMount', message };
  }
  for (const container of all) {
    const message = await findMissing(
      { containers: [container] },
      ({ kind, name, key }) => `couldn't find key ${key} in ${kind} ${namespace}/${name}`,
    );
    if (message !== undefined) return { reason: 'Failed', message, container: container.name };
  }
  return undefined;
}
