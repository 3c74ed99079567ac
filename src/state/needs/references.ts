import type { V1Container, V1PodSpec, V1Volume } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';

/** An object in the pod's namespace that a pod refers to. For claims, see claims.ts. */
interface PodReference {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** The key that a variable has its value from. Undefined for `envFrom` and volumes. */
  readonly key: string | undefined;
  /** True for variables and mounts with a `subPath`, which the kubelet reads only when a container starts. */
  readonly isReadOnce: boolean;
}

type Source = Pick<PodReference, 'kind' | 'name' | 'key'>;

/** Returns the ConfigMaps and Secrets that a pod's containers read, once for each use. Omits projected volumes. */
export function referencesOf(spec: Json<V1PodSpec> | undefined): readonly PodReference[] {
  const { containers = [], initContainers = [], volumes = [] } = spec ?? {};
  return [...containers, ...initContainers].flatMap((container) => [
    ...variableReferences(container),
    ...mountReferences(container, volumes),
  ]);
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

function mountReferences(
  { volumeMounts = [] }: Json<V1Container>,
  volumes: readonly Json<V1Volume>[],
): readonly PodReference[] {
  return volumeMounts.flatMap(({ name, subPath, subPathExpr }) => {
    const volume = volumes.find((one) => one.name === name);
    const sources = [
      ...sourceOf('ConfigMap', volume?.configMap),
      ...sourceOf('Secret', { name: volume?.secret?.secretName }),
    ];
    const isReadOnce = Boolean(subPath ?? subPathExpr);
    return sources.map((source) => ({ ...source, isReadOnce }));
  });
}

/** Returns no source if the field isn't set. */
function sourceOf(
  kind: Source['kind'],
  field: { readonly name?: string | undefined; readonly key?: string } | undefined,
): readonly Source[] {
  return field?.name ? [{ kind, name: field.name, key: field.key }] : [];
}
