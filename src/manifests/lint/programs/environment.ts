import { memo } from '../../../base/memo.ts';
import type { ReadConfigMap } from '../../../systems/configMaps.ts';
import type { Fields } from '../../../systems/container.ts';
import { base64Stop, decodeBase64 } from '../../schema/formats/base64.ts';
import { at, mapAt, mapsAt, scalarAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import type { ContainerView } from '../../yaml/objects.ts';
import type { RuleContext } from '../rule.ts';

export interface Variable {
  /** The name in `env`, or the item of `envFrom`. */
  readonly node: YamlNode;
  readonly isImported?: boolean;
  /** A function, because the result of a rule that reads other objects isn't cached. */
  readonly value: () => string | undefined;
}

/** Returns the data of a ConfigMap or Secret. Empty if the manifests don't determine its keys. */
export function readConfigData(
  { scope, object }: RuleContext,
  kind: string,
  name = '',
): ReadonlyMap<string, string | undefined> {
  const generator = kind === 'Secret' ? 'secretGenerator' : 'configMapGenerator';
  if (scope.repository.generated.has(`${generator}/${name}`)) return new Map();
  const all = scope.named(kind, object.namespace, name);
  const [only, other] = scope.closest(all);
  if (!only || other || only.file.manifest.templated) return new Map();
  if (all.some(({ file }) => scope.repository.listsAsPatch(file.uri))) return new Map();
  const entries = ['data', 'stringData'].flatMap((part) =>
    (mapAt(only.object.node, part)?.entries ?? []).map(({ key, value }) => {
      const text = stringAt(value) ?? '';
      if (kind !== 'Secret') return [key, text] as const;
      const isEncoded = part === 'data' && base64Stop(text) === undefined;
      // An empty value in a Secret is usually filled in later.
      return [key, (isEncoded ? new TextDecoder().decode(decodeBase64(text)) : text) || undefined] as const;
    }),
  );
  return new Map(entries.every(([key]) => /^[\w.-]+$/.test(key)) ? entries : []);
}

/** Returns a function that reads the ConfigMaps which belong to an object's application. */
export function configMapReader(context: RuleContext): ReadConfigMap {
  const known = new Map<string, Fields | null>();
  const read = (name: string): Fields | null => {
    const data = readConfigData(context, 'ConfigMap', name);
    return data.size > 0 && isNearby(context, 'ConfigMap', name) ? Object.fromEntries(data) : null;
  };
  return (name) => memo(known, name, () => read(name)) ?? undefined;
}

/** A distant object may belong to another application. */
function isNearby({ scope, object }: RuleContext, kind: string, name: string): boolean {
  return scope.named(kind, object.namespace, name).some((source) => scope.isTogether(source));
}

/** Returns the known files of the ConfigMaps that a container of a set mounts, as pairs of key and text. */
export function mountedFiles(context: RuleContext, { mounts }: ContainerView) {
  return (context.set?.volumes ?? [])
    .filter(({ name, node }) => at(node, 'configMap') && mounts.some((mount) => mount.name?.value === name))
    .flatMap(({ node }) => [...readConfigData(context, 'ConfigMap', stringAt(node, 'configMap', 'name'))]);
}

/** Once a container has imported this many variables, its remaining sources count as unknown. */
const MAX_IMPORTS = 1000;

/** Returns the variables from `envFrom`, and those of its items that may add others. */
export function resolveEnvFrom(context: RuleContext, container: YamlNode) {
  const variables = new Map<string, Variable>();
  const unknown: YamlNode[] = [];
  let imports = 0;
  for (const { map } of mapsAt(container, 'envFrom')) {
    if (imports >= MAX_IMPORTS) {
      unknown.push(map);
      continue;
    }
    const [kind, field] = at(map, 'secretRef') ? ['Secret', 'secretRef'] : ['ConfigMap', 'configMapRef'];
    const name = stringAt(map, field, 'name') ?? '';
    const data = readConfigData(context, kind, name);
    imports += data.size;
    if (data.size === 0 || !isNearby(context, kind, name)) unknown.push(map);
    for (const [key, text] of data)
      variables.set((stringAt(map, 'prefix') ?? '') + key, {
        node: map,
        isImported: true,
        value: () => text,
      });
  }
  return { variables, unknown };
}

/** Returns the variables from `envFrom` and `env`. They are incomplete if a source isn't in the manifests. */
export function resolveEnvironment(context: RuleContext, container: ContainerView) {
  const { variables, unknown } = resolveEnvFrom(context, container.node);
  const isComplete = unknown.length === 0 && at(container.node, 'envFrom')?.type !== 'scalar';
  for (const { node, name = '', value, secret } of container.env) {
    const ref = at(node, 'valueFrom', secret ? 'secretKeyRef' : 'configMapKeyRef');
    const data = () => readConfigData(context, secret ? 'Secret' : 'ConfigMap', stringAt(ref, 'name'));
    const hasOnlyName = node.entries.length <= 1;
    variables.set(name, {
      node: scalarAt(node, 'name') ?? node,
      value: () => {
        if (ref) return data().get(stringAt(ref, 'key') ?? '');
        return hasOnlyName ? '' : value?.text;
      },
    });
  }
  return { variables, isComplete };
}
