import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { kustomizationNames, uriOfPath } from '../../manifests/yaml/kustomization.ts';
import { at, scalarsAt, seqAt, stringAt, type YamlNode } from '../../manifests/yaml/nodes.ts';
import { type KubeObject, type Manifest, parse } from '../../manifests/yaml/parse.ts';
import { objectsOf } from '../output.ts';
import type { OverlaySet } from '../protocol.ts';
import { rootOf, type Sources } from '../trace.ts';

/** A set on its way through the kustomizations. */
interface Tracked extends OverlaySet {
  /** A patch can refer to a set by an earlier name or namespace. */
  readonly earlier: readonly Identity[];
}

type Identity = Pick<OverlaySet, 'kind' | 'namespace' | 'name'>;

/**
 * Returns the StatefulSets and DaemonSets of an overlay, each with the resources and patches that it is made
 * from. Kustomize doesn't report that, so this follows `namespace`, `namePrefix` and `nameSuffix`. Patches,
 * replacements and plugins can rename sets, too, so the output has the last word.
 * @param folder the overlay's URI, with a slash at the end
 * @param output undefined if the overlay couldn't be built
 */
export function findOverlaySets(
  folder: string,
  sources: Sources,
  output: Manifest | undefined,
): readonly OverlaySet[] {
  const expected = new Layers(sources).accumulate(folder, []).map(({ earlier: _, ...set }) => set);
  if (!output) return expected;
  const built = setsIn(output).map(identityOf);
  const missing = expected.filter((set) => !built.some((other) => isSame(set, other)));
  const unexpected = built.filter((set) => !expected.some((other) => isSame(set, other)));
  return expected.flatMap((set) => {
    if (!missing.includes(set)) return set;
    const successor = findSuccessor(set, missing, unexpected);
    return successor ? { ...set, ...successor } : [];
  });
}

/** Returns what a set has become, if only one set of the output can be meant. */
function findSuccessor(
  set: Identity,
  missing: readonly Identity[],
  unexpected: readonly Identity[],
): Identity | undefined {
  const hasKind = ({ kind }: Identity): boolean => kind === set.kind;
  const hasName = (other: Identity): boolean => hasKind(other) && other.name === set.name;
  const fits = [hasName, hasKind].find(
    (test) => missing.filter(test).length === 1 && unexpected.filter(test).length === 1,
  );
  return fits && unexpected.find(fits);
}

class Layers {
  /** By the decoded URI, because URIs can spell the same path in several ways. */
  readonly #files: ReadonlyMap<string, ManifestFile>;
  /** The kustomizations that are being read. Kustomize rejects a cycle. */
  readonly #open = new Set<ManifestFile>();

  constructor(sources: Sources) {
    this.#files = new Map([...sources].map(([uri, file]) => [decodeURIComponent(uri), file]));
  }

  /** @param inherited for a component, the sets that its user has so far */
  accumulate(folder: string, inherited: readonly Tracked[]): readonly Tracked[] {
    const file = kustomizationNames.map((name) => this.#fileAt(name, folder)).find(Boolean);
    if (!file || this.#open.has(file)) return inherited;
    this.#open.add(file);
    const root = rootOf(file);
    const resources = ['resources', 'bases'].flatMap((key) => scalarsAt(root, key));
    let sets: readonly Tracked[] = [
      ...inherited,
      ...resources.flatMap(({ text }) => this.#load(text, folder)),
    ];
    for (const { text } of scalarsAt(root, 'components'))
      sets = this.accumulate(subfolder(text, folder), sets);
    for (const key of ['patchesStrategicMerge', 'patches', 'patchesJson6902'])
      for (const { value } of seqAt(root, key)?.items ?? []) sets = this.#patch(sets, value, folder);
    this.#open.delete(file);
    return sets.map((set) => ({
      ...set,
      earlier: [...set.earlier, set],
      namespace: stringAt(root, 'namespace') || set.namespace,
      name: `${stringAt(root, 'namePrefix') ?? ''}${set.name}${stringAt(root, 'nameSuffix') ?? ''}`,
    }));
  }

  #fileAt(path: string, folder: string): ManifestFile | undefined {
    return this.#files.get(decodeURIComponent(uriOfPath(path, folder) ?? ''));
  }

  #load(path: string, folder: string): readonly Tracked[] {
    const file = this.#fileAt(path, folder);
    if (!file) return this.accumulate(subfolder(path, folder), []);
    return setsIn(file.manifest).map((object) => track(object, file));
  }

  /** @param entry an item of a list of patches */
  #patch(sets: readonly Tracked[], entry: YamlNode, folder: string): readonly Tracked[] {
    const pathOrText = stringAt(entry) ?? stringAt(entry, 'path') ?? stringAt(entry, 'patch') ?? '';
    const file = this.#fileAt(pathOrText, folder);
    const objects = setsIn(file?.manifest ?? parse(pathOrText));
    const target = at(entry, 'target');
    if (!target) return objects.reduce((before, object) => mergePatch(before, object, file), sets);
    return sets.flatMap((set) => {
      const isSelected = selects(target, set);
      if (isSelected !== undefined) return isSelected ? patched(set, objects, file) : set;
      // A patch that also has the set's name is about that set.
      const namesakes = objects.filter(
        ({ kind, name }) => kind === set.kind && [set, ...set.earlier].some((id) => id.name === name),
      );
      return patched(set, namesakes, file);
    });
  }
}

/** Applies a patch that names its set. If no file has that set, it comes from a remote base or a chart. */
function mergePatch(
  sets: readonly Tracked[],
  patch: KubeObject,
  file: ManifestFile | undefined,
): readonly Tracked[] {
  const { kind, namespace, name } = identityOf(patch);
  const hasIdentity = (id: Identity): boolean =>
    id.kind === kind && id.name === name && (id.namespace ?? 'default') === (namespace ?? 'default');
  const set = sets.find((one) => [one, ...one.earlier].some(hasIdentity));
  if (!set) return [...sets, ...patched(track(patch, undefined), [patch], file)];
  return sets.flatMap((one) => (one === set ? patched(one, [patch], file) : one));
}

/** Returns the set after patches, or nothing if they delete it. */
function patched(
  set: Tracked,
  patches: readonly KubeObject[],
  file: ManifestFile | undefined,
): readonly Tracked[] {
  if (patches.some(({ node }) => stringAt(node, '$patch') === 'delete')) return [];
  const origins = patches.flatMap((patch) => track(patch, file).origins);
  return [{ ...set, origins: [...set.origins, ...origins], isPatched: true }];
}

/** Returns whether a patch's `target` selects a set, or undefined if it has a selector or pattern. */
function selects(target: YamlNode, set: Tracked): boolean | undefined {
  const fields = (['kind', 'namespace', 'name'] as const).filter((field) => stringAt(target, field));
  const literals = fields.filter((field) => /^[\w.-]+$/.test(stringAt(target, field) ?? ''));
  const matches = literals.every((field) =>
    [set, ...set.earlier].some((id) => (id[field] ?? 'default') === stringAt(target, field)),
  );
  if (!matches) return false;
  const hasSelector = at(target, 'labelSelector') ?? at(target, 'annotationSelector');
  return hasSelector || literals.length < fields.length ? undefined : true;
}

function track(object: KubeObject, file: ManifestFile | undefined): Tracked {
  const { kind, namespace, name } = identityOf(object);
  const origins = file ? [{ uri: file.uri, namespace: object.namespace, name }] : [];
  return { kind, namespace, name, origins, earlier: [], isPatched: false };
}

function setsIn(manifest: Manifest): readonly KubeObject[] {
  return objectsOf(manifest).filter(
    ({ apiVersion, kind }) => apiVersion.startsWith('apps/') && ['StatefulSet', 'DaemonSet'].includes(kind),
  );
}

function identityOf({ kind, namespace, name = '' }: KubeObject): Identity {
  return { kind, namespace: namespace || undefined, name };
}

function isSame(a: Identity, b: Identity): boolean {
  return a.kind === b.kind && a.namespace === b.namespace && a.name === b.name;
}

function subfolder(path: string, folder: string): string {
  return uriOfPath(`${path.replace(/\/$/, '')}/`, folder) ?? '';
}
