import type {
  V1Container,
  V1DaemonSet,
  V1PodSpec,
  V1StatefulSet,
  V1Volume,
  V1VolumeMount,
} from '@kubernetes/client-node';
import { GENERATE_SECRET } from '../../domain/secrets.ts';
import type { Json } from '../../kube/api/types.ts';

/** An object in the pod's namespace that a pod refers to. For claims, see claims.ts. */
export interface PodReference {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** The key that a variable or a file has its value from. Undefined if the pod reads all keys. */
  readonly key: string | undefined;
  /** True if the pod also starts without the object or key. */
  readonly isOptional: boolean;
  /** True for variables and `subPath` mounts. The kubelet reads those only at a container's start. */
  readonly isReadOnce: boolean;
}

type Source = Pick<PodReference, 'kind' | 'name' | 'key' | 'isOptional'>;

/** Returns the ConfigMaps and Secrets that a pod's containers read, once for each variable and volume. */
export function findPodReferences(spec: Json<V1PodSpec> | undefined): readonly PodReference[] {
  const { containers = [], initContainers = [], volumes = [] } = spec ?? {};
  const allContainers = [...containers, ...initContainers];
  const mounts = allContainers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  return [...allContainers.flatMap(variableReferences), ...volumeReferences(volumes, mounts)];
}

/** Returns the names of the ConfigMaps or of the Secrets that a pod's containers read. */
export function findNames(kind: PodReference['kind'], spec: Json<V1PodSpec> | undefined): readonly string[] {
  const references = findPodReferences(spec).filter((reference) => reference.kind === kind);
  return [...new Set(references.map(({ name }) => name))];
}

/**
 * Returns the Secret that *Apply Manifest* generates for a set, with the keys that its pods require. Returns
 * undefined if they name no key, as after Kustomize has pointed them to the Secret of a generator.
 */
export function findGeneratedSecret({
  metadata,
  spec,
}: Json<V1StatefulSet> | Json<V1DaemonSet>):
  { readonly name: string; readonly keys: readonly string[] } | undefined {
  const name = metadata?.annotations?.[GENERATE_SECRET];
  if (name === undefined) return undefined;
  const references = findPodReferences(spec?.template?.spec).filter(
    (reference) => reference.kind === 'Secret' && reference.name === name && reference.key !== undefined,
  );
  // An optional key is a setting that the user may leave out, such as a URL. Random text would turn it on.
  const keys = references.flatMap(({ key, isOptional }) => (isOptional ? [] : (key ?? [])));
  return references.length > 0 ? { name, keys: [...new Set(keys)] } : undefined;
}

function variableReferences({ env = [], envFrom = [] }: Json<V1Container>): readonly PodReference[] {
  const objects = envFrom.flatMap(({ configMapRef, secretRef }) => [
    ...sourceOf('ConfigMap', configMapRef),
    ...sourceOf('Secret', secretRef),
  ]);
  const keys = env.flatMap(({ valueFrom }) => [
    ...sourceOf('ConfigMap', valueFrom?.configMapKeyRef),
    ...sourceOf('Secret', valueFrom?.secretKeyRef),
  ]);
  return [...objects, ...keys].map((source) => ({ ...source, isReadOnce: true }));
}

/** Visits each mounted volume once, however often it is mounted. */
function volumeReferences(
  volumes: readonly Json<V1Volume>[],
  mounts: readonly Json<V1VolumeMount>[],
): readonly PodReference[] {
  const mountsByVolume = Map.groupBy(mounts, ({ name }) => name);
  return volumes.flatMap((volume) => {
    const volumeMounts = mountsByVolume.get(volume.name);
    if (!volumeMounts) return [];
    const sources = [
      ...sourceOf('ConfigMap', volume.configMap),
      ...sourceOf('Secret', volume.secret && { ...volume.secret, name: volume.secret.secretName }),
      ...(volume.projected?.sources ?? []).flatMap(({ configMap, secret }) => [
        ...sourceOf('ConfigMap', configMap),
        ...sourceOf('Secret', secret),
      ]),
    ];
    const isReadOnce = volumeMounts.some(({ subPath, subPathExpr }) => Boolean(subPath ?? subPathExpr));
    return sources.map((source) => ({ ...source, isReadOnce }));
  });
}

interface Selector {
  readonly name?: string | undefined;
  readonly key?: string;
  readonly items?: readonly { readonly key?: string }[];
  readonly optional?: boolean;
}

/** Returns no source if the field isn't set. */
function sourceOf(kind: Source['kind'], field: Selector | undefined): readonly Source[] {
  const { name, key, items = [], optional: isOptional = false } = field ?? {};
  if (!name) return [];
  const keys = items.length > 0 ? items.map((item) => item.key) : [key];
  return keys.map((usedKey) => ({ kind, name, key: usedKey, isOptional }));
}
