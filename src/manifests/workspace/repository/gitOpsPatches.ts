import { memo } from '../../../base/memo.ts';
import { at, mapsAt, seqAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import { type KubeObject, type Manifest, parse } from '../../yaml/parse.ts';
import type { Applier } from './gitOps.ts';
import type { Graph } from './graph.ts';
import { type Layer, objectsIn, type Patch, patchesIn } from './layer.ts';
import { selects, type TargetId } from './patchTarget.ts';

// Finds what may change a Flux Kustomization or an Argo CD Application on its way to the cluster. It doesn't
// try to tell the result.

export interface PossiblePatch {
  /** `other` stands for anything else that may change objects, such as a plugin. */
  readonly type: 'patch' | 'other';
  /** The URI of the file that has it. */
  readonly file: string;
  /** The folders that it may give the object as its path. */
  readonly paths: readonly string[];
  /** True if it may give the object patches of its own. */
  readonly mayAddPatches: boolean;
  /** True if it may give the object another repository. */
  readonly maySetSource?: boolean;
}

export interface PatchSources {
  readonly graph: Graph;
  /** Has at least the YAML files that name an applier's API group, or that {@link isTellingPatch} accepts. */
  readonly manifestAt: (uri: string) => Manifest | undefined;
  /** Returns the appliers of a kustomization, or of a manifest that no kustomization lists. */
  readonly appliersOf: (uri: string) => readonly Applier[];
}

/** Returns whether the text of a JSON patch may set an applier's path or patches. */
export function isTellingPatch(text: string): boolean {
  return /\/spec\/(?:source|path|patches|components)/.test(text);
}

/** Argo CD merges these files of a folder into the source of its Application. */
export function isArgoOverride(uri: string): boolean {
  return /\/\.argocd-source(?:-[^/]*)?\.yaml$/.test(uri);
}

// Each patch is tested against all appliers below it.
const inline = new WeakMap<Patch, Manifest>();
const ofAppliers = new WeakMap<Applier, readonly Patch[]>();

/** Returns the patches that may target an applier, and the appliers that deploy it. */
export function patchesOf(
  { object, file }: Applier,
  { graph, manifestAt, appliersOf }: PatchSources,
): { readonly patches: readonly PossiblePatch[]; readonly parents: readonly Applier[] } {
  if (!object) return { patches: [], parents: [] };
  const users = graph.above(graph.listingsOf(file.uri).map(({ layer }) => layer));
  const components = users.flatMap((layer) => layer.components.flatMap((uri) => graph.layerAt(uri) ?? []));
  const layers = [...users, ...graph.below(components)];
  const parents = (users.length > 0 ? users : [file]).flatMap(({ uri }) => appliersOf(uri));
  const id = idOf(object, [...layers, ...parents]);
  const among = (patches: readonly Patch[], owner: string): readonly PossiblePatch[] =>
    patches.flatMap((patch) => {
      const { file, text = '', target } = patch;
      if (target && selects(target, [id]) === false) return [];
      const manifest = file === undefined ? memo(inline, patch, () => parse(text)) : manifestAt(file);
      const mayBeNamed = manifest ? mayName(manifest, id) : !/\.ya?ml$/.test(file ?? '');
      return target || mayBeNamed ? contentsOf(manifest, file ?? owner) : [];
    });
  const anything = (uri: string): PossiblePatch => ({
    type: 'other',
    file: uri,
    paths: [],
    mayAddPatches: true,
  });
  const patches = [
    ...layers.flatMap((layer) => among([...layer.patches, ...layer.latePatches], layer.uri)),
    ...parents.flatMap((parent) =>
      among(
        memo(ofAppliers, parent, () => patchesIn(parent.spec, parent.file.uri)),
        parent.file.uri,
      ),
    ),
    ...layers.filter((layer) => mayChangeOtherwise(layer, id, graph)).map(({ uri }) => anything(uri)),
    ...parents.filter(({ naming }) => !naming.isCertain).map((parent) => anything(parent.file.uri)),
  ];
  return { patches, parents };
}

/** The namespace of an applier is often set from outside, and a prefix gives it further names. */
function idOf({ apiVersion, kind, name }: KubeObject, around: readonly Pick<Layer, 'naming'>[]): TargetId {
  const [group, version] = apiVersion.split('/');
  const isRenamed = around.some(({ naming }) => naming.prefix || naming.suffix);
  return { group, version, kind, name: isRenamed ? undefined : name };
}

/** A patch without a `target` finds its object by kind and name. */
function mayName(patch: Manifest, id: TargetId): boolean {
  if (patch.templated || patch.documents.some(({ error }) => error))
    return patch.text.includes(`${id.group}/`);
  return objectsIn(patch).some(({ kind, name }) => kind === id.kind && name === (id.name ?? name));
}

/** Covers plugins, unreadable and remote parts, replacements, and the fields that `configurations` add. */
function mayChangeOtherwise({ naming, components, node }: Layer, id: TargetId, graph: Graph): boolean {
  const mayReplace = (replacement: YamlNode): boolean =>
    stringAt(replacement, 'path') !== undefined ||
    mapsAt(replacement, 'targets').some(({ map }) => selects(at(map, 'select') ?? map, [id]) !== false);
  return (
    !naming.isCertain ||
    components.some((uri) => !graph.layerAt(uri)) ||
    Boolean(seqAt(node, 'configurations')?.items.length) ||
    mapsAt(node, 'replacements').some(({ map }) => mayReplace(map))
  );
}

function contentsOf(patch: Manifest | undefined, file: string): PossiblePatch {
  const { text = '', documents = [] } = patch ?? {};
  const paths = documents.flatMap(({ root }) => [
    ...pathsIn(at(root, 'spec')),
    ...mapsAt(root)
      .filter(({ map }) => PATH_POINTER.test(stringAt(map, 'path') ?? ''))
      .flatMap(({ map }) => stringAt(map, 'value') ?? pathsIn(at(map, 'value'))),
  ]);
  const [mayAddPatches, maySetSource] = [/patches|components/.test(text), /repoURL|sourceRef/.test(text)];
  return { type: 'patch', file, paths, mayAddPatches, maySetSource };
}

/** Matches the JSON pointers of an applier's path, and of the objects around it. */
const PATH_POINTER = /^\/spec(?:\/source|\/sources(?:\/[\d-]+)?)?(?:\/path)?$/;

/** Takes an applier's `spec`, a source, or a list of sources. */
function pathsIn(node: YamlNode | undefined): readonly string[] {
  const sources = [...mapsAt(node), ...mapsAt(node, 'sources')].map(({ map }) => map);
  return [node, at(node, 'source'), ...sources].flatMap((one) => stringAt(one, 'path') ?? []);
}
