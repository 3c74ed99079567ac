import type { V1Container, V1Volume } from '@kubernetes/client-node';
import { trimEnd } from '../../base/text.ts';
import type { Json } from '../../kube/api/types.ts';
import { Expansion } from '../../systems/container.ts';

/** A key of a Secret or ConfigMap. */
export interface KeySource {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
  readonly key: string;
  /** False if the pod takes all keys of the object, so that this one may not exist. */
  readonly isNamed: boolean;
}

interface Scope {
  readonly container: Json<V1Container>;
  readonly volumes?: readonly Json<V1Volume>[] | undefined;
  /** Returns the decoded value. It is called only for the keys that the variable needs. */
  readonly readKey: (source: KeySource) => string | undefined;
}

/** Returns a variable as the container's start script sees it, or else the file that `<name>_FILE` names. */
export function readVariable(name: string, scope: Scope): string | undefined {
  const value = expandedVariable(name, scope);
  const path = value ? undefined : expandedVariable(`${name}_FILE`, scope);
  const text = path ? readFile(path, scope) : undefined;
  // The scripts read a file with $(< file), which drops line breaks at its end.
  return text === undefined ? value : trimEnd(text, '\n');
}

/** Follows `makeEnvironmentVariables` of the kubelet. Returns undefined if the value is too long. */
function expandedVariable(wanted: string, scope: Scope): string | undefined {
  const { env = [] } = scope.container;
  const expansion = new Expansion();
  // Many references can lead to the same item.
  const values = new Map<number, string | undefined>();
  const lookUp = (name: string, visibleCount?: number): string | undefined => {
    const index = env.slice(0, visibleCount).findLastIndex((variable) => variable.name === name);
    if (index < 0) return importedVariable(name, scope);
    if (!values.has(index)) values.set(index, valueAt(index));
    return values.get(index);
  };
  const valueAt = (index: number): string | undefined => {
    const { value = '', valueFrom } = env[index] ?? {};
    if (valueFrom) {
      const { secretKeyRef, configMapKeyRef } = valueFrom;
      const object = objectOf(secretKeyRef, configMapKeyRef);
      const key = (secretKeyRef ?? configMapKeyRef)?.key ?? '';
      return object && scope.readKey({ ...object, key, isNamed: true });
    }
    const referenced = new Map<string, string | undefined>();
    for (const [, name = ''] of value.matchAll(/\$\(([\w.-]+)\)/g)) referenced.set(name, lookUp(name, index));
    return expansion.expand(value, referenced);
  };
  const value = lookUp(wanted);
  return expansion.isComplete ? value : undefined;
}

/** Looks for a variable in `envFrom`, where later sources win. */
function importedVariable(name: string, { container, readKey }: Scope): string | undefined {
  for (const { prefix = '', secretRef, configMapRef } of container.envFrom?.toReversed() ?? []) {
    const object = name.startsWith(prefix) ? objectOf(secretRef, configMapRef) : undefined;
    const value = object && readKey({ ...object, key: name.slice(prefix.length), isNamed: false });
    if (value !== undefined) return value;
  }
  return undefined;
}

function readFile(path: string, { container, volumes = [], readKey }: Scope): string | undefined {
  const mount = (container.volumeMounts ?? [])
    .map((mount) => ({ ...mount, mountPath: trimEnd(mount.mountPath ?? '', '/') }))
    .filter(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`))
    .sort((a, b) => b.mountPath.length - a.mountPath.length)[0];
  const volume = volumes.find(({ name }) => name === mount?.name);
  if (!mount || !volume) return undefined;
  const inVolume = `${mount.subPath ?? ''}/${path.slice(mount.mountPath.length)}`
    .split('/')
    .filter(Boolean)
    .join('/');
  return readInVolume(volume, inVolume, readKey);
}

function readInVolume(
  { secret, configMap, projected }: Json<V1Volume>,
  inVolume: string,
  readKey: Scope['readKey'],
): string | undefined {
  const plainVolume = { secret: secret && { ...secret, name: secret.secretName }, configMap };
  for (const projection of projected?.sources ?? [plainVolume]) {
    const object = objectOf(projection.secret, projection.configMap);
    const items = (projection.secret ?? projection.configMap)?.items ?? [];
    const isNamed = items.length > 0;
    const key = isNamed ? items.find((item) => item.path === inVolume)?.key : inVolume;
    const text = object && key !== undefined ? readKey({ ...object, key, isNamed }) : undefined;
    if (text !== undefined) return text;
  }
  return undefined;
}

type Ref = { readonly name?: string | undefined } | undefined;

function objectOf(secret: Ref, configMap: Ref): Pick<KeySource, 'kind' | 'name'> | undefined {
  if (secret) return { kind: 'Secret', name: secret.name ?? '' };
  return configMap && { kind: 'ConfigMap', name: configMap.name ?? '' };
}
