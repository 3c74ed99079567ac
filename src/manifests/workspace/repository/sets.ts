import { memo } from '../../../base/memo.ts';
import { stringAt } from '../../yaml/nodes.ts';
import { type KubeObject, type Manifest, parse } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import type { Arrival, Listing } from './graph.ts';
import { type Layer, objectsIn, type Pass, type Patch } from './layer.ts';
import { modelOf } from './model.ts';
import { renamed, UNCHANGED } from './naming.ts';
import { keepsNames, selects, type TargetId } from './patchTarget.ts';
import { keyOf } from './uris.ts';

// Follows each set through the passes of a build. Kustomize doesn't report which files a set is made from.

export interface SetIdentity {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** A StatefulSet or DaemonSet with its final name and namespace. */
export interface OverlaySet extends SetIdentity {
  /** The resource and the patches that it is made from, with the name and namespace that they have. */
  readonly origins: readonly (Omit<SetIdentity, 'kind'> & { readonly uri: string })[];
  /** True if a patch may change it. */
  readonly isPatched: boolean;
  /** False if something that isn't modeled may rename, move or delete it. */
  readonly isCertain: boolean;
}

interface Tracked extends OverlaySet {
  /** A patch can refer to a set by an earlier name or namespace. The first is the original. */
  readonly earlier: readonly SetIdentity[];
}

/** Returns the sets that the kustomization in a folder builds from these files. */
export function setsOf(folder: string, files: readonly ManifestFile[]): readonly OverlaySet[] {
  const { graph } = modelOf(files);
  const top = graph.layerAt(folder);
  if (!top) return [];
  const tracker = new Tracker(files);
  const follow = (set: Tracked, listing: Listing): readonly Tracked[] =>
    graph
      .arrivalsFrom(listing)
      .filter(({ layer }) => layer === top)
      .flatMap((arrival) =>
        passesOf(arrival).reduce<readonly Tracked[]>((sets, pass) => tracker.pass(sets, pass), [set]),
      );
  const layers = graph.below([top]);
  const local = layers.flatMap((layer) =>
    tracker.setsIn(graph.filesOf(layer)).flatMap((set) => follow(set, { layer, role: 'resource' })),
  );
  // If no file has the set that a patch names, it comes from a remote base or a chart.
  const foreign = layers
    .toReversed()
    .flatMap((layer) =>
      tracker.missingTargets(layer).flatMap((set) => follow(set, { layer, role: 'patch' })),
    );
  return [...local, ...foreign].map(({ earlier: _, ...set }) => set);
}

function passesOf(last: Arrival): readonly Pass[] {
  const way: Arrival[] = [];
  for (let arrival: Arrival | undefined = last; arrival; arrival = arrival.previous) way.push(arrival);
  return way.reverse().flatMap(({ passes }) => passes);
}

class Tracker {
  readonly #files: ReadonlyMap<string, ManifestFile>;
  readonly #inline = new Map<Patch, Manifest>();
  /** The objects of patches that have found their set. */
  readonly #used = new Set<KubeObject>();

  constructor(files: readonly ManifestFile[]) {
    this.#files = new Map(files.map((file) => [keyOf(file.uri), file]));
  }

  setsIn(uris: readonly string[]): readonly Tracked[] {
    return uris
      .flatMap((uri) => this.#files.get(keyOf(uri)) ?? [])
      .flatMap(({ uri, manifest }) =>
        setObjects(manifest).map((object) => ({ ...track(object), origins: [originOf(object, uri)] })),
      );
  }

  missingTargets(layer: Layer): readonly Tracked[] {
    const objects = layer.patches
      .filter(({ target }) => !target)
      .flatMap((patch) => setObjects(this.#read(patch)));
    const missing = objects.filter((object) => !this.#used.has(object)).map(track);
    return [...new Map(missing.map((set) => [JSON.stringify(set), set])).values()];
  }

  pass(sets: readonly Tracked[], { patches, naming, latePatches }: Pass): readonly Tracked[] {
    const patch = (before: readonly Tracked[], one: Patch): readonly Tracked[] =>
      before.flatMap((set) => this.#patch(set, one));
    const { namespace, prefix, suffix, isCertain } = naming;
    const named = patches.reduce(patch, sets).map((set) =>
      [{ namespace }, { prefix }, { suffix }].reduce<Tracked>(
        (before, step) => ({
          ...renamed(before, { ...UNCHANGED, ...step }),
          earlier: [...before.earlier, before],
        }),
        { ...set, isCertain: set.isCertain && isCertain },
      ),
    );
    return latePatches.reduce(patch, named);
  }

  /** Returns the set after a patch, or nothing if that deletes it. */
  #patch(set: Tracked, patch: Patch): readonly Tracked[] {
    const manifest = this.#read(patch);
    const objects = setObjects(manifest);
    const isSelected = patch.target ? selects(patch.target, targetIds(set)) : undefined;
    if (isSelected === false) return [set];
    // If its target doesn't tell, a patch that has the set's name is about that set.
    const own = isSelected ? objects : objects.filter((object) => names(object, set, !patch.target));
    if (!patch.target && manifest && own.length === 0) return [set];
    for (const object of own) this.#used.add(object);
    const isSure = isSelected ?? !patch.target;
    const deletes = (isSure ? own : objects).some(({ node }) => stringAt(node, '$patch') === 'delete');
    if (deletes && isSure) return [];
    const isCertain = set.isCertain && !deletes && !patch.mayRename && keepsNames(manifest);
    return [
      { ...set, origins: [...set.origins, ...this.#originsOf(own, patch)], isPatched: true, isCertain },
    ];
  }

  #originsOf(objects: readonly KubeObject[], { file }: Patch): OverlaySet['origins'] {
    const uri = file && this.#files.get(keyOf(file))?.uri;
    return uri ? objects.map((object) => originOf(object, uri)) : [];
  }

  #read(patch: Patch): Manifest | undefined {
    const { file, text = '' } = patch;
    return file === undefined
      ? memo(this.#inline, patch, () => parse(text))
      : this.#files.get(keyOf(file))?.manifest;
  }
}

/** Returns whether a patch has a name that the set has had. */
function names({ kind, name, namespace }: KubeObject, set: Tracked, needsNamespace: boolean): boolean {
  const isIn = (id: SetIdentity): boolean =>
    !needsNamespace || (id.namespace ?? 'default') === (namespace || 'default');
  return kind === set.kind && [set, ...set.earlier].some((id) => id.name === name && isIn(id));
}

/** A target matches the original and the present name, but none in between (`resWrangler.Select`). */
function targetIds(set: Tracked): readonly TargetId[] {
  return [set, set.earlier[0] ?? set].map(({ kind, namespace = 'default', name }) => ({
    group: 'apps',
    version: 'v1',
    kind,
    namespace,
    name,
  }));
}

function track(object: KubeObject): Tracked {
  return { ...identityOf(object), origins: [], earlier: [], isPatched: false, isCertain: true };
}

function originOf({ namespace, name = '' }: KubeObject, uri: string): OverlaySet['origins'][number] {
  return { uri, namespace, name };
}

export function setObjects(manifest: Manifest | undefined): readonly KubeObject[] {
  return (manifest ? objectsIn(manifest) : []).filter(
    ({ apiVersion, kind }) => apiVersion.startsWith('apps/') && ['StatefulSet', 'DaemonSet'].includes(kind),
  );
}

export function identityOf({ kind, namespace, name = '' }: KubeObject): SetIdentity {
  return { kind, namespace: namespace || undefined, name };
}
