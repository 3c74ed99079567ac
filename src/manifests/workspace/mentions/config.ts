import { GENERATE_SECRET, secretCreators } from '../../../domain/secrets.ts';
import { type Typed, within } from '../../schema/typed.ts';
import { mapAt, type MapNode, mapsAt, seqAt, stringAt } from '../../yaml/nodes.ts';
import { type Collector, type Meaning, namespaceReference } from './collector.ts';

type ConfigKind = 'Secret' | 'ConfigMap';

const generators: readonly (readonly [list: string, kind: ConfigKind])[] = [
  ['secretGenerator', 'Secret'],
  ['configMapGenerator', 'ConfigMap'],
];

/** Collects keys of Secrets and ConfigMaps, and the names of generated Secrets and ConfigMaps. */
export function collectConfig(into: Collector): void {
  const { kind, name, apiVersion } = into.object;
  if ((kind === 'Secret' || kind === 'ConfigMap') && apiVersion === 'v1' && name !== undefined) {
    collectKeys(into, kind, name);
  }
  collectGenerated(into);
  // This is no definition, because a Secret in the files takes the place of the generated one.
  const annotations = mapAt(into.object.node, 'metadata', 'annotations');
  into.field(annotations, GENERATE_SECRET, { kind: 'Secret', role: 'reference' });
  for (const mount of into.typed('VolumeMount')) collectSubPath(into, mount);
}

function collectKeys(into: Collector, kind: ConfigKind, name: string): void {
  for (const part of ['data', 'stringData', 'binaryData']) {
    const map = mapAt(into.object.node, part);
    for (const entry of map?.byKey.values() ?? []) {
      if (map) into.key(map, entry, { kind: `${kind}Key`, role: 'definition', of: name });
    }
  }
}

/** A `subPath` of a Secret or ConfigMap volume is a key. */
function collectSubPath(into: Collector, mount: Typed): void {
  const pod = within(mount, 'PodSpec');
  const name = stringAt(mount.node, 'name');
  const volume = mapsAt(pod?.node, 'volumes').find(({ map }) => stringAt(map, 'name') === name)?.map;
  const secret = mapAt(volume, 'secret');
  const source = secret ?? mapAt(volume, 'configMap');
  const of = secret ? stringAt(secret, 'secretName') : stringAt(source, 'name');
  if (of === undefined || source?.byKey.has('items')) return;
  into.field(mount.node, 'subPath', { kind: secret ? 'SecretKey' : 'ConfigMapKey', role: 'reference', of });
}

/** Collects the names of Secrets and ConfigMaps that kustomize or operators create. */
function collectGenerated(into: Collector): void {
  const { kind, node } = into.object;
  if (kind === 'Kustomization') {
    const namespace = stringAt(node, 'namespace');
    into.field(node, 'namespace', namespaceReference);
    for (const [list, generated] of generators) {
      for (const { map } of mapsAt(node, list)) {
        const own = stringAt(map, 'namespace') ?? namespace;
        into.field(map, 'name', { kind: generated, role: 'definition', namespace: own });
        collectLiterals(into, map, { kind: `${generated}Key`, role: 'definition', namespace: own });
      }
    }
  }
  for (const [maker, path] of secretCreators) {
    if (maker !== kind) continue;
    into.field(mapAt(node, ...path.slice(0, -1)), path.at(-1) ?? '', { kind: 'Secret', role: 'definition' });
  }
}

function collectLiterals(into: Collector, generator: MapNode, meaning: Meaning): void {
  const of = stringAt(generator, 'name');
  if (of === undefined) return;
  for (const list of ['literals', 'files']) {
    for (const item of seqAt(generator, list)?.items ?? []) {
      const { start, end } = item.value.range;
      const [, quote = '', key] = /^(["']?)([-\w.]+)=/.exec(into.text.slice(start, end)) ?? [];
      if (key !== undefined) into.part(item, start + quote.length, key, { ...meaning, of });
    }
  }
}
