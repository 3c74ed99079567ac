import { memo } from '../../base/memo.ts';
import { addTo } from '../../base/multiMap.ts';
import { mapAt, type MapNode, stringAt, walk } from '../yaml/nodes.ts';
import { setOf, type SetView } from '../yaml/objects.ts';
import type { KubeObject, Manifest, ManifestDocument } from '../yaml/parse.ts';
import { closest, mayShareAnyNamespace } from './closest.ts';
import type { ManifestFile } from './file.ts';
import { objectsIn } from './repository/layer.ts';
import { modelOf, type RepositoryModel } from './repository/model.ts';
import { isPatchFile } from './repository/patchFile.ts';
import { folderOf, keyOf } from './repository/uris.ts';
import { hasAll, labelsIn, selects, type Workload, workloadOf } from './workloads.ts';

export interface Located {
  readonly object: KubeObject;
  readonly file: ManifestFile;
}

export interface LocatedWorkload extends Located {
  readonly workload: Workload;
}

export interface LocatedSet {
  readonly set: SetView;
  readonly file: ManifestFile;
}

const claims = new WeakMap<ManifestDocument, readonly string[]>();

function claimNamesIn(document: ManifestDocument): readonly string[] {
  const { root, objects } = document;
  if (!root || objects.length === 0) return [];
  return memo(claims, document, () => [...walk(root)].flatMap((node) => stringAt(node, 'claimName') ?? []));
}

/** Returns the keys by which an object can be found; see {@link Scope.by}. */
export type KeysOf = (object: KubeObject) => Iterable<string | undefined>;

class Index {
  readonly byKind = new Map<string, Located[]>();
  readonly byName = new Map<string, Located[]>();
  readonly workloads: LocatedWorkload[] = [];
  readonly byLabel = new Map<string, LocatedWorkload[]>();
  /** StatefulSets by their `serviceName`. */
  readonly byService = new Map<string, LocatedSet[]>();
  /** By {@link keyOf}. */
  readonly manifests = new Map<string, Manifest>();
  readonly byFolder = new Map<string, string[]>();
  readonly #positions = new Map<string, Map<KeysOf, ReadonlyMap<string, readonly number[]>>>();
  readonly #files: readonly ManifestFile[];
  #repository: RepositoryModel | undefined;
  #claimNames: ReadonlyMap<string, readonly { readonly file: ManifestFile }[]> | undefined;

  get repository(): RepositoryModel {
    return (this.#repository ??= modelOf(this.#files));
  }

  get claimNames(): ReadonlyMap<string, readonly { readonly file: ManifestFile }[]> {
    const uses = (file: ManifestFile) =>
      [...new Set(file.manifest.documents.flatMap(claimNamesIn))].map((name) => ({ name, file }));
    return (this.#claimNames ??= Map.groupBy(this.#files.flatMap(uses), ({ name }) => name));
  }

  constructor(files: readonly ManifestFile[]) {
    this.#files = files;
    for (const file of files) {
      this.manifests.set(keyOf(file.uri), file.manifest);
      addTo(this.byFolder, folderOf(file.uri), file.uri);
      for (const object of objectsIn(file.manifest)) this.#add({ object, file });
    }
  }

  by(kind: string, keysOf: KeysOf, keys: readonly string[]): readonly Located[] {
    const all = this.byKind.get(kind);
    if (!all) return [];
    const positions = this.#positionsOf(kind, keysOf);
    return [...new Set(keys.flatMap((key) => positions.get(key) ?? []))]
      .sort((a, b) => a - b)
      .map((position) => all[position] as Located);
  }

  #positionsOf(kind: string, keysOf: KeysOf): ReadonlyMap<string, readonly number[]> {
    const known = memo(this.#positions, kind, () => new Map());
    return memo(known, keysOf, () => {
      const built = new Map<string, number[]>();
      this.byKind.get(kind)?.forEach(({ object }, position) => {
        for (const key of keysOf(object)) if (key !== undefined) addTo(built, key, position);
      });
      return built;
    });
  }

  #add(located: Located): void {
    const { object } = located;
    addTo(this.byKind, object.kind, located);
    if (object.name !== undefined) addTo(this.byName, `${object.kind}/${object.name}`, located);
    const workload = workloadOf(object);
    if (!workload) return;
    const set = object.kind === 'StatefulSet' ? setOf(object) : undefined;
    const service = set?.serviceName?.value;
    if (set && typeof service === 'string') addTo(this.byService, service, { set, file: located.file });
    const locatedWorkload = { ...located, workload };
    this.workloads.push(locatedWorkload);
    for (const [key, value] of workload.labels) addTo(this.byLabel, `${key}=${value}`, locatedWorkload);
  }
}

interface Indexed {
  readonly files: readonly ManifestFile[];
  readonly index: Index;
}

// A cache of indexes, keyed by the first file's manifest. An edit creates a new array of files, but usually
// keeps the first manifest.
const indexes = new WeakMap<Manifest, Indexed>();

function indexFiles(files: readonly ManifestFile[]): Index {
  const first = files[0]?.manifest;
  const known = first && indexes.get(first);
  if (known && areSame(known.files, files)) return known.index;
  const index = new Index(files);
  if (first) indexes.set(first, { files, index });
  return index;
}

function areSame(a: readonly ManifestFile[], b: readonly ManifestFile[]): boolean {
  if (a === b) return true;
  return (
    a.length === b.length &&
    a.every(({ manifest, uri }, i) => manifest === b[i]?.manifest && uri === b[i]?.uri)
  );
}

/** Limits the objects in `Scope.together`, so that a huge folder doesn't slow down each of its files. */
const MAX_TOGETHER = 500;

/** Finds the objects that references can point to: first in the current file, then in the others. */
export class Scope {
  readonly repository: RepositoryModel;
  readonly #uri: string;
  readonly #own: Index;
  /** An index of all files. Lookups in this index skip the current file, which has its own index. */
  readonly #all: Index;
  readonly #named = new Map<string, readonly Located[]>();
  readonly #anywhere = new Map<string, readonly Located[]>();
  readonly #byKeys = new Map<KeysOf, Map<string, readonly Located[]>>();
  readonly #governed = new Map<string, readonly LocatedSet[]>();
  /** The positions in the result of a lookup, by namespace. */
  readonly #namespaces = new WeakMap<object, ReadonlyMap<string | undefined, readonly number[]>>();
  readonly #labelled = new Map<string, readonly LocatedWorkload[]>();
  #together: readonly Located[] | undefined;
  #applied: ReadonlySet<string> | undefined;
  #isPatch: boolean | undefined;

  /**
   * Creates the scope of the file `own`. Lookups return that file's objects first. `files` may include `own`.
   * Pass the same files to each scope, so that they are indexed only once.
   */
  constructor(own: ManifestFile, files: readonly ManifestFile[]) {
    this.#own = indexFiles([own]);
    this.#all = indexFiles(files);
    this.#uri = own.uri;
    const isAmongAll = this.#all.manifests.get(keyOf(own.uri)) === own.manifest;
    this.repository = isAmongAll
      ? this.#all.repository
      : modelOf([own, ...files.filter(({ uri }) => uri !== own.uri)]);
  }

  /** True if the current file is a patch, whether a kustomization lists it or not. */
  get isPatch(): boolean {
    return (this.#isPatch ??= isPatchFile(this.repository, this.#uri, (key) => this.#manifestAt(key)));
  }

  #manifestAt(key: string): Manifest | undefined {
    return this.#own.manifests.get(key) ?? this.#all.manifests.get(key);
  }

  *objects(): Generator<Located> {
    for (const same of this.#own.byKind.values()) yield* same;
    for (const same of this.#all.byKind.values()) yield* this.#elsewhere(same);
  }

  *all(kind: string): Generator<Located> {
    yield* this.own(kind);
    yield* this.#elsewhere(this.#all.byKind.get(kind));
  }

  own(kind: string): readonly Located[] {
    return this.#own.byKind.get(kind) ?? [];
  }

  /** Returns the objects for which `keysOf` yields one of `keys`. Pass a constant: it is a cache key. */
  by(kind: string, keysOf: KeysOf, ...keys: readonly string[]): readonly Located[] {
    const known = memo(this.#byKeys, keysOf, () => new Map());
    return memo(known, JSON.stringify([kind, keys]), () =>
      this.#both((index) => index.by(kind, keysOf, keys)),
    );
  }

  /**
   * Returns the part of a lookup's result that can be in a namespace. Tenants have the same names and labels,
   * so it groups each result only once. Pass the same `namespaceOf` for the same lookup.
   */
  within<T>(
    found: readonly T[],
    namespace: string | undefined,
    namespaceOf: (one: T) => string | undefined,
  ): readonly T[] {
    if (namespace === undefined || found.length === 0) return found;
    const groups = memo(this.#namespaces, found, () =>
      Map.groupBy(found.keys(), (i) => namespaceOf(found[i] as T)),
    );
    return [...(groups.get(namespace) ?? []), ...(groups.get(undefined) ?? [])]
      .sort((a, b) => a - b)
      .map((i) => found[i] as T);
  }

  #both<T extends { readonly file: ManifestFile }>(
    find: (index: Index) => readonly T[] | undefined,
  ): readonly T[] {
    const own = find(this.#own) ?? [];
    const others = this.#elsewhere(find(this.#all));
    return own.length === 0 ? others : [...own, ...others];
  }

  #elsewhere<T extends { readonly file: ManifestFile }>(found: readonly T[] = []): readonly T[] {
    return this.#all.manifests.has(keyOf(this.#uri))
      ? found.filter(({ file }) => file.uri !== this.#uri)
      : found;
  }

  /**
   * Returns the objects with this kind and name that can be in `namespace`, as seen from the file `from`. An
   * object without a namespace can be in any namespace.
   */
  named(kind: string, namespace: string | undefined, name: string, from = this.#uri): readonly Located[] {
    const asked = [kind, name, namespace, from].join(' ');
    return memo(this.#named, asked, () => {
      const own = this.#namespaceIn(from, namespace);
      return this.within(this.anywhere(kind, name), own, (located) => this.namespaceOf(located));
    });
  }

  /** Returns the closest of the objects with this kind and name that can be in `namespace`. */
  resolve(kind: string, namespace: string | undefined, name: string, from = this.#uri): readonly Located[] {
    return this.closest(this.named(kind, namespace, name, from), from);
  }

  /** Returns the objects with this kind and name in all namespaces. */
  anywhere(kind: string, name: string): readonly Located[] {
    const key = `${kind}/${name}`;
    return memo(this.#anywhere, key, () => this.#both(({ byName }) => byName.get(key)));
  }

  /** Returns the namespace that kustomizations set for an object, or else its own. */
  namespaceOf({ object, file }: { object: KubeObject; file: Pick<ManifestFile, 'uri'> }): string | undefined {
    return this.#namespaceIn(file.uri, object.namespace);
  }

  /** Returns whether an overlay can put an object in the namespace of one in the current file. */
  isReachable({ object, file }: Located, from: string | undefined): boolean {
    return mayShareAnyNamespace(
      this.repository.namespacesOf(file.uri, object.namespace),
      this.repository.namespacesOf(this.#uri, from),
    );
  }

  #namespaceIn(uri: string, written: string | undefined): string | undefined {
    return this.repository.namespaceOf(uri, written);
  }

  /**
   * Selects the candidates that a file most likely refers to, because environments in a workspace often reuse
   * the same names. Prefers candidates in the same file, then in the nearest kustomization that includes the
   * file, then in the same folder. Otherwise, accepts a candidate only if there are no others.
   */
  closest<T extends { readonly file: ManifestFile }>(found: readonly T[], from = this.#uri): readonly T[] {
    return closest(found, from, this.repository);
  }

  *workloads(): Generator<LocatedWorkload> {
    yield* this.#own.workloads;
    yield* this.#elsewhere(this.#all.workloads);
  }

  /** Returns the workloads whose pods have all the given labels. The result is empty if `labels` is empty. */
  labelled(labels: ReadonlyMap<string, string>): readonly LocatedWorkload[] {
    const pairs = [...labels].map(([key, value]) => `${key}=${value}`);
    const asked = pairs.join();
    return memo(this.#labelled, asked, () =>
      this.#both(({ byLabel }) => {
        const those = pairs.map((pair) => byLabel.get(pair) ?? []);
        const [fewest = []] = those.sort((a, b) => a.length - b.length);
        return fewest.filter(({ workload }) => hasAll(workload.labels, labels));
      }),
    );
  }

  selected(selector: MapNode | undefined): readonly LocatedWorkload[] {
    const labels = labelsIn(mapAt(selector, 'matchLabels'));
    if (!selector) return [];
    const possible = labels.size > 0 ? this.labelled(labels) : [...this.workloads()];
    return possible.filter(({ workload }) => selects(selector, workload.labels));
  }

  /** The objects that are probably applied with this file: its own, then its kustomization's or folder's. */
  get together(): readonly Located[] {
    if (this.#together) return this.#together;
    const others =
      this.repository.appliedWith(this.#uri) ?? this.#all.byFolder.get(folderOf(this.#uri)) ?? [];
    const found: Located[] = [];
    for (const uri of new Set([this.#uri, ...others])) {
      if (found.length > MAX_TOGETHER) break;
      const manifest = this.#manifestAt(keyOf(uri));
      if (!manifest) continue;
      for (const object of objectsIn(manifest)) found.push({ object, file: { uri, manifest } });
    }
    return (this.#together = found);
  }

  isTogether({ file }: Pick<Located, 'file'>): boolean {
    const applied = this.repository.appliedWith(this.#uri);
    if (!applied) return folderOf(file.uri) === folderOf(this.#uri);
    return (this.#applied ??= new Set(applied.map(keyOf))).has(keyOf(file.uri));
  }

  /** Returns the StatefulSets with this `serviceName` in all namespaces. */
  governed(service: string): readonly LocatedSet[] {
    return memo(this.#governed, service, () => this.#both(({ byService }) => byService.get(service)));
  }

  mountsClaim(name: string): boolean {
    return this.#both(({ claimNames }) => claimNames.get(name)).length > 0;
  }
}

export function mayShareNamespace(a: string | undefined, b: string | undefined): boolean {
  return a === undefined || b === undefined || a === b;
}

/** Returns whether a StatefulSet creates this claim, as `<template>-<set>-<ordinal>`. */
export function isClaimOfSet(
  scope: Scope,
  { name = '', namespace }: Pick<KubeObject, 'name' | 'namespace'>,
): boolean {
  const [, stem = ''] = /^(.*)-\d+$/.exec(name) ?? [];
  // Both names can contain dashes.
  for (let dash = stem.indexOf('-'); dash > 0; dash = stem.indexOf('-', dash + 1)) {
    const template = stem.slice(0, dash);
    for (const { object } of scope.named('StatefulSet', namespace, stem.slice(dash + 1))) {
      if (setOf(object)?.claimTemplates.some((claim) => claim.name === template)) return true;
    }
  }
  return false;
}
