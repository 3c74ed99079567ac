import { memo } from '../../../base/memo.ts';
import { isKustomization } from '../../yaml/kustomization.ts';
import { mapsAt, stringAt } from '../../yaml/nodes.ts';
import type { Manifest } from '../../yaml/parse.ts';
import type { ManifestFile } from '../file.ts';
import { Appliers } from './appliers.ts';
import { type Deployment, deploymentsAt, isApplied, overlaysOf, type Structure } from './deployments.ts';
import { GITOPS_GROUPS, hasGitOps } from './gitOps.ts';
import { isArgoOverride, isTellingPatch } from './gitOpsPatches.ts';
import { Graph, type Listing } from './graph.ts';
import {
  changesNothing,
  isBuildable,
  isPlugin,
  type Layer,
  layerIn,
  objectsIn,
  patchFilesOf,
  withPlugins,
} from './layer.ts';
import { followedBy, movedNamespace, type Naming } from './naming.ts';
import { Surroundings } from './surroundings.ts';
import { folderOf, keyOf } from './uris.ts';

/** The namespaces that an object can get. An undefined item can be any namespace. */
export type Namespaces = readonly (string | undefined)[];

/**
 * Tells which deployments use a file, in which role, and under which name and namespace. It knows Kustomize,
 * Flux's Kustomizations and Argo CD's Applications, and reads nothing by itself.
 */
export class RepositoryModel implements Structure {
  readonly graph: Graph;
  readonly appliers: Appliers;
  /** The objects of all generators, such as `secretGenerator/db`. */
  readonly generated = new Set<string>();
  readonly #deployments = new Map<string, readonly Deployment[]>();
  readonly #namings = new Map<string, readonly Naming[]>();
  readonly #namespaces = new Map<string, Namespaces>();
  readonly #surroundings = new Map<string, Surroundings>();
  readonly #applied = new Map<Layer, readonly string[]>();

  /** @param uris all known files. Only the `files` that {@link shapesModel} accepts are needed. */
  constructor(files: readonly ManifestFile[], uris: readonly string[]) {
    const manifests = new Map(files.map(({ uri, manifest }) => [keyOf(uri), manifest]));
    const layers = files.flatMap((file) => layerIn(file) ?? []);
    const manifestAt = (uri: string): Manifest | undefined => manifests.get(keyOf(uri));
    this.graph = new Graph(layers.map((layer) => withPlugins(layer, manifestAt)));
    this.appliers = new Appliers(files, uris, { graph: this.graph, manifestAt });
    for (const { node } of layers)
      for (const key of ['configMapGenerator', 'secretGenerator'])
        for (const { map } of mapsAt(node, key)) this.generated.add(`${key}/${stringAt(map, 'name')}`);
  }

  /** Returns the deployments through which a file is meant to reach a cluster. */
  deploymentsOf(uri: string): readonly Deployment[] {
    return memo(this.#deployments, uri, () =>
      this.graph.listingsOf(uri).length === 0
        ? deploymentsAt(this, uri)
        : overlaysOf(this, uri).flatMap((layer) => deploymentsAt(this, layer.uri, layer)),
    );
  }

  /** Returns the URIs of the top-level kustomizations that use a file. Their builds check all its uses. */
  outermost(uri: string): readonly string[] {
    return this.#usersOf(uri)
      .filter((layer) => this.graph.includersOf(layer).length === 0 && isBuildable(layer))
      .map((layer) => layer.uri);
  }

  /** Returns what takes a file to a cluster. Two files are deployed together if they share an item. */
  deployersOf(uri: string): readonly unknown[] {
    const users = this.#usersOf(uri);
    if (users.length === 0) return [keyOf(folderOf(uri)), ...(this.appliers.of(uri)?.appliers ?? [])];
    const applied = users.filter((layer) => isApplied(this, layer));
    // A kustomization that merely collects others may span several clusters.
    const isBundle = (layer: Layer): boolean =>
      !changesNothing(layer) || this.graph.basesOf(layer).length < 2;
    return [
      ...users.filter(isBundle),
      ...this.#listersOf(uri),
      ...applied.flatMap((layer) => this.appliers.of(layer.uri)?.appliers ?? []),
    ];
  }

  listsAsPatch(uri: string): boolean {
    return this.graph.listingsOf(uri).some(({ role }) => role === 'patch');
  }

  /** Returns whether the kustomizations that use a file merely list it. */
  keepsAsWritten(uri: string): boolean {
    return !this.graph.layerAt(uri) && this.#usersOf(uri).every(changesNothing);
  }

  /** Returns what each top-level kustomization and each applier does to the names in a file. */
  namingsOf(uri: string): readonly Naming[] {
    return memo(this.#namings, uri, () => {
      const listings = this.graph.listingsOf(uri);
      const namings =
        listings.length === 0
          ? deploymentsAt(this, uri).map(({ naming }) => naming)
          : listings.filter(({ role }) => role !== 'input').flatMap((listing) => this.#namingsFrom(listing));
      return [...new Map(namings.map((naming) => [JSON.stringify(naming), naming])).values()];
    });
  }

  #namingsFrom(listing: Listing): readonly Naming[] {
    return this.graph.arrivalsFrom(listing).flatMap(({ layer, naming }) => {
      if (isApplied(this, layer))
        return deploymentsAt(this, layer.uri, layer).map((one) => followedBy(naming, one.naming));
      return this.graph.includersOf(layer).length === 0 ? naming : [];
    });
  }

  /** Returns the namespaces of an object in a file, which can be one for each deployment. */
  namespacesOf(uri: string, written: string | undefined): Namespaces {
    return memo(this.#namespaces, `${written} ${uri}`, () => {
      const namings = this.namingsOf(uri);
      const unknown = namings.some(({ isCertain }) => !isCertain) ? [undefined] : [];
      return namings.length === 0
        ? [written]
        : [...new Set([...namings.map((naming) => movedNamespace(written, naming)), ...unknown])];
    });
  }

  /** Returns the namespace that all deployments give an object, or else the written one. */
  namespaceOf(uri: string, written: string | undefined): string | undefined {
    const namespaces = this.namespacesOf(uri, written);
    return namespaces.length === 1 ? namespaces[0] : written;
  }

  /** Returns the kustomizations that apply or patch these files, the innermost first. */
  around(uris: readonly string[]): readonly Layer[] {
    return this.graph.above(uris.flatMap((uri) => this.#listersOf(uri)));
  }

  /** Yields the files that each level of kustomizations applies with a file, by {@link keyOf}. */
  beside(uri: string): IteratorObject<ReadonlySet<string>> {
    return memo(this.#surroundings, uri, () => new Surroundings(this.graph, this.#listersOf(uri))).rings();
  }

  /** Returns the resources of the innermost kustomization that applies or patches a file, with its bases. */
  appliedWith(uri: string): readonly string[] | undefined {
    const [layer] = this.#listersOf(uri);
    return layer && this.resourcesOf(layer);
  }

  resourcesOf(layer: Layer): readonly string[] {
    return memo(this.#applied, layer, () =>
      this.graph.below([layer]).flatMap((one) => this.graph.filesOf(one)),
    );
  }

  /** Returns the URIs of the files that the build of a folder reads. */
  inputsOf(folder: string): readonly string[] {
    const layer = this.graph.layerAt(folder);
    return this.graph
      .below(layer ? [layer] : [])
      .flatMap((one) => [one.uri, ...this.graph.filesOf(one), ...patchFilesOf(one), ...one.inputs]);
  }

  /** Returns the URIs of the files of all generators, charts and plugins. They needn't be YAML. */
  otherInputs(): readonly string[] {
    return this.graph.layers.flatMap(({ isReadable, inputs }) => (isReadable ? inputs : []));
  }

  #listersOf(uri: string): readonly Layer[] {
    const listings = this.graph.listingsOf(uri).filter(({ role }) => role === 'resource' || role === 'patch');
    return listings.map(({ layer }) => layer);
  }

  #usersOf(uri: string): readonly Layer[] {
    return this.graph.above(this.graph.listingsOf(uri).map(({ layer }) => layer));
  }
}

/** Accepts each file that shapes the model, without parsing it. */
export function mayShapeModel(uri: string, text: string): boolean {
  return (
    isKustomization(uri) ||
    isArgoOverride(uri) ||
    isTellingPatch(text) ||
    /apiVersion: ["']?builtin/.test(text) ||
    Object.values(GITOPS_GROUPS).some((group) => text.includes(`${group}/v`))
  );
}

const parts = new WeakMap<Manifest, 'applier' | 'other' | 'none'>();

function partOf(file: ManifestFile): 'applier' | 'other' | 'none' {
  return memo(parts, file.manifest, () => {
    if (hasGitOps(file)) return 'applier';
    const { manifest } = file;
    if (layerIn(file) || objectsIn(manifest).some(isPlugin)) return 'other';
    // A JSON patch has no objects, and neither has a patch with a merge conflict.
    const lacksObjects = manifest.documents.some(({ error, root }) => error ?? root?.type === 'seq');
    return lacksObjects && mayShapeModel('', manifest.text) ? 'other' : 'none';
  });
}

/** Returns whether a file has a kustomization, a plugin's configuration, an applier or its patch. */
function shapesModel(file: ManifestFile): boolean {
  return partOf(file) !== 'none';
}

let last:
  | { readonly sources: ReadonlyMap<string, ManifestFile | undefined>; readonly model: RepositoryModel }
  | undefined;

/** Reuses the last model, because most edits change no file that shapes it. */
export function modelOf(files: readonly ManifestFile[]): RepositoryModel {
  const shaping = files.filter(shapesModel);
  // The paths of appliers depend on which folders exist.
  const counted = shaping.some((file) => partOf(file) === 'applier') ? files : shaping;
  const sourceOf = (file: ManifestFile): ManifestFile | undefined => (shapesModel(file) ? file : undefined);
  const known = last;
  const isKnown = (file: ManifestFile): boolean => {
    const [before, now] = [known?.sources.get(file.uri), sourceOf(file)];
    return (
      known?.sources.has(file.uri) === true &&
      before?.manifest === now?.manifest &&
      before?.checkout === now?.checkout
    );
  };
  if (known?.sources.size === counted.length && counted.every(isKnown)) return known.model;
  const model = new RepositoryModel(
    shaping,
    counted.map(({ uri }) => uri),
  );
  last = { sources: new Map(counted.map((file) => [file.uri, sourceOf(file)])), model };
  return model;
}
