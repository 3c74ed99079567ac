import { memo } from '../../../base/memo.ts';
import { isKustomization, uriOfPath } from '../../yaml/kustomization.ts';
import { at, mapsAt, scalarsAt, scalarsIn, seqAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import { type KubeObject, type Manifest, parse } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import { type Naming, UNCHANGED } from './naming.ts';

// Reads one kustomization. The order of its steps is that of `configureBuiltinTransformers` in Kustomize.

export interface Patch {
  /** The URI of its file, unless it is inline. */
  readonly file?: string | undefined;
  readonly text?: string | undefined;
  readonly target?: YamlNode | undefined;
  readonly mayRename?: boolean;
}

/** What a kustomization does to the objects that it has gathered. */
export interface Pass {
  readonly patches: readonly Patch[];
  readonly naming: Naming;
  /** These run after the naming. */
  readonly latePatches: readonly Patch[];
}

/** A kustomization or a component. Its lists have URIs. */
export interface Layer extends Pass {
  readonly uri: string;
  readonly node: YamlNode | undefined;
  readonly isReadable: boolean;
  /** True if it can't be read, and its text doesn't rule out that it has bases. */
  readonly mayHideBases: boolean;
  /** Files, and the folders of bases. */
  readonly resources: readonly string[];
  readonly components: readonly string[];
  /** The files of generators, charts and plugins. If the layer can't be read: all that its text may name. */
  readonly inputs: readonly string[];
}

// A workspace can have thousands of kustomizations, and an edit changes only one.
const layers = new WeakMap<Manifest, Layer | null>();

/** Finds a kustomization by its kind, or by its file name, because `kind` is optional. */
export function layerIn(file: ManifestFile): Layer | null {
  return memo(layers, file.manifest, () => {
    const object = objectsIn(file.manifest).find(
      ({ apiVersion, kind }) =>
        ['Kustomization', 'Component'].includes(kind) && /^$|^kustomize\.config\./.test(apiVersion),
    );
    return object || isKustomization(file.uri)
      ? readLayer(file, object?.node ?? file.manifest.documents[0]?.root)
      : null;
  });
}

export function objectsIn({ documents }: Manifest): readonly KubeObject[] {
  return documents.flatMap(({ objects }) => objects);
}

function readLayer({ uri, manifest }: ManifestFile, node: YamlNode | undefined): Layer {
  const isReadable = node?.type === 'map' && !manifest.documents.some(({ error }) => error);
  const items = (...keys: readonly string[]) =>
    keys.flatMap((key) => seqAt(node, key)?.items ?? []).map(({ value }) => value);
  const files = (...keys: readonly string[]) =>
    items(...keys).flatMap((item) => patchAt(item, uri).file ?? []);
  const words = isReadable ? [] : manifest.text.split(/[\s,'"[\]{}]+/).filter((word) => /[a-z]/i.test(word));
  return {
    uri,
    node,
    isReadable,
    mayHideBases: !isReadable && /resources|bases|components|^\s*$/.test(manifest.text),
    resources: files('resources', 'bases', 'crds'),
    components: files('components'),
    inputs: [
      ...generatorPaths(node)
        .concat(words)
        .flatMap((path) => uriOfPath(path, uri) ?? []),
      ...files('generators', 'transformers', 'replacements', 'configurations'),
    ],
    patches: patchesIn(node, uri, ['patchesStrategicMerge', 'patches']),
    naming: {
      ...UNCHANGED,
      namespace: stringAt(node, 'namespace') || undefined,
      prefix: stringAt(node, 'namePrefix') ?? '',
      suffix: stringAt(node, 'nameSuffix') ?? '',
      isCertain: isReadable && !manifest.templated && !items('replacements').some(mayReplaceName),
    },
    latePatches: patchesIn(node, uri, ['patchesJson6902']),
  };
}

/** Reads the patches of a kustomization, or of an object with the same fields. */
export function patchesIn(
  node: YamlNode | undefined,
  from: string,
  keys: readonly string[] = ['patchesStrategicMerge', 'patches', 'patchesJson6902'],
): readonly Patch[] {
  return keys.flatMap((key) => seqAt(node, key)?.items ?? []).map(({ value }) => patchAt(value, from));
}

function generatorPaths(node: YamlNode | undefined): readonly string[] {
  const entries = ['configMapGenerator', 'secretGenerator', 'helmCharts'].flatMap((key) => mapsAt(node, key));
  const paths = entries.flatMap(({ map }) =>
    ['files', 'envs', 'env', 'valuesFile', 'additionalValuesFiles'].flatMap((key) => scalarsIn(at(map, key))),
  );
  // A generator's file can be written as `key=path`.
  return paths.map(({ text }) => text.slice(text.indexOf('=') + 1));
}

/** Reads an item that is a path or an inline text, or a map with one of them. */
function patchAt(item: YamlNode, from: string): Patch {
  const scalar = item.type === 'scalar' ? item.text : undefined;
  const isInline = scalar !== undefined && /\n|^\{/.test(scalar);
  const path = isInline ? undefined : (scalar ?? stringAt(item, 'path'));
  return {
    file: path === undefined ? undefined : uriOfPath(path, from),
    text: isInline
      ? scalar
      : (stringAt(item, 'patch') ?? stringAt(item, 'jsonOp') ?? stringAt(item, 'patches')),
    target: at(item, 'target'),
    mayRename: at(item, 'options') !== undefined,
  };
}

/** The fields of a replacement in a file of its own aren't known. */
function mayReplaceName(replacement: YamlNode): boolean {
  const paths = mapsAt(replacement, 'targets').flatMap(({ map }) => scalarsAt(map, 'fieldPaths'));
  return paths.length === 0 || paths.some(({ text }) => /^metadata(?:\.name(?:space)?)?$/.test(text));
}

export function isPlugin({ apiVersion }: KubeObject): boolean {
  return apiVersion === 'builtin';
}

const PATCHING_PLUGIN = /^Patch(?:StrategicMerge|Json6902)?Transformer$/;
const HARMLESS_PLUGIN = /^(?:Label|Annotations|ImageTag|ReplicaCount)Transformer$/;

/** Adds what the layer's `transformers` do. Their paths start at the kustomization. */
export function withPlugins(layer: Layer, manifestAt: (uri: string) => Manifest | undefined): Layer {
  const configurations = scalarsAt(layer.node, 'transformers').map((item) => {
    const { file, text = '' } = patchAt(item, layer.uri);
    return file === undefined ? parse(text) : manifestAt(file);
  });
  if (configurations.length === 0) return layer;
  const plugins = configurations.flatMap((manifest) => (manifest ? objectsIn(manifest) : []));
  const patches = plugins
    .filter(({ kind }) => PATCHING_PLUGIN.test(kind))
    .flatMap(({ node }) => [node, ...scalarsAt(node, 'paths')])
    .map((item) => patchAt(item, layer.uri))
    .filter(({ file, text }) => file ?? text);
  const isUnderstood = (plugin: KubeObject): boolean =>
    isPlugin(plugin) && (PATCHING_PLUGIN.test(plugin.kind) || HARMLESS_PLUGIN.test(plugin.kind));
  const isCertain = layer.naming.isCertain && configurations.every(Boolean) && plugins.every(isUnderstood);
  return {
    ...layer,
    naming: { ...layer.naming, isCertain },
    latePatches: [...layer.latePatches, ...patches],
  };
}

export function patchFilesOf({ patches, latePatches }: Pass): readonly string[] {
  return [...patches, ...latePatches].flatMap(({ file }) => file ?? []);
}

/** Kustomize builds neither a component, nor a kustomization with another file name. */
export function isBuildable({ uri, node }: Layer): boolean {
  return isKustomization(uri) && stringAt(node, 'kind') !== 'Component';
}

const COLLECTING_FIELDS = new Set(['apiVersion', 'kind', 'metadata', 'resources', 'bases']);

export function changesNothing({ node, isReadable }: Layer): boolean {
  return isReadable && node?.type === 'map' && node.entries.every(({ key }) => COLLECTING_FIELDS.has(key));
}
