import { memo } from '../../base/memo.ts';
import { addTo } from '../../base/multiMap.ts';
import { type MapNode, mapsAt, scalarAt } from '../yaml/nodes.ts';
import { setOf } from '../yaml/objects.ts';
import type { KubeObject } from '../yaml/parse.ts';
import { Candidates, closest, hasNamespace, mayShareAnyNamespace, shared } from './closest.ts';
import type { ManifestFile } from './file.ts';
import { type FileNames, namesIn } from './fileNames.ts';
import {
  type HostCondition,
  isClusterWide,
  keyOf,
  type Occurrence,
  placeOf,
  type PodSelection,
} from './occurrence.ts';
import { modelOf, type Namespaces, type RepositoryModel } from './repository/model.ts';
import { type Affixes, movedNamespace } from './repository/naming.ts';
import { folderOf } from './repository/uris.ts';
import { workloadOf } from './workloads.ts';

/** The place from which a name is resolved. */
export interface NameContext extends Partial<Pick<Occurrence, 'namespace' | 'qualifiedBy' | 'of' | 'pod'>> {
  readonly file: ManifestFile;
}

/** The definitions of a name, without those that only patch another one. */
interface DefinedObjects {
  readonly candidates: Candidates<Occurrence>;
  readonly byNamespace: ReadonlyMap<string | undefined, readonly Occurrence[]>;
}

/** Resolves the names in a set of files. Cheap to create, because the names in each file are cached. */
export class Names {
  readonly files: readonly ManifestFile[];
  readonly repository: RepositoryModel;
  readonly #files: readonly FileNames[];
  readonly #byUri: ReadonlyMap<string, FileNames>;
  readonly #objects = new Map<string, DefinedObjects>();
  readonly #labels = new Map<readonly Occurrence[], Candidates<Occurrence>>();
  readonly #keptNames = new Map<Occurrence, Readonly<Record<'all' | 'unchanged', Namespaces>>>();
  readonly #selected = new Map<PodSelection, ReadonlySet<KubeObject>>();
  readonly #definitionsByOccurrence = new Map<Occurrence, readonly Occurrence[]>();
  readonly #definitions = new Map<string, readonly Occurrence[]>();
  readonly #near = new Map<string, readonly Occurrence[]>();
  readonly #hosts = new Map<string, boolean>();
  readonly #byPod = new Map<string, ReadonlyMap<MapNode | undefined, readonly Occurrence[]>>();

  constructor(files: readonly ManifestFile[]) {
    this.files = files;
    this.#files = files.map(namesIn);
    this.#byUri = new Map(this.#files.map((names) => [names.file.uri, names]));
    this.repository = modelOf(files);
  }

  /** Returns the names in a file. Host names are included only if they match an object. */
  in(uri: string): readonly Occurrence[] {
    return this.#byUri.get(uri)?.all.filter((occurrence) => this.#isName(occurrence)) ?? [];
  }

  /** Returns the innermost name at an offset. Prefers a definition to a reference with the same range. */
  at(uri: string, offset: number): Occurrence | undefined {
    const found = this.in(uri).filter((occurrence) => {
      const { start, end } = placeOf(occurrence);
      return start <= offset && offset <= end;
    });
    const size = (occurrence: Occurrence): number => {
      const { start, end } = placeOf(occurrence);
      return (end - start) * 2 + (occurrence.role === 'definition' ? 0 : 1);
    };
    return found.sort((a, b) => size(a) - size(b))[0];
  }

  /** Returns a definition that an occurrence would refer to, or collide with, if it had another name. */
  definitionNamed(name: string, occurrence: Occurrence): Occurrence | undefined {
    const { kind, file, pod } = occurrence;
    const visible = this.#definitionsOf(keyOf({ ...occurrence, name })).filter(
      (other) => (!pod || other.pod === pod) && (isClusterWide(kind) || this.#reaches(occurrence, other)),
    );
    return closest(visible, file.uri, this.repository)[0];
  }

  /** Returns the definitions that a reference may point to, or that share a definition's name. */
  definitions(occurrence: Occurrence): readonly Occurrence[] {
    return memo(this.#definitionsByOccurrence, occurrence, () =>
      this.#isName(occurrence) ? this.#findDefinitions(occurrence) : [],
    );
  }

  /**
   * Returns all occurrences that refer to the same thing, including the given occurrence. If the name has no
   * definition, only occurrences in the same namespace or folder count.
   */
  same(occurrence: Occurrence): readonly Occurrence[] {
    const all = this.#ofKey(keyOf(occurrence)).filter((other) => this.#isName(other));
    const definitions = new Set(this.definitions(occurrence));
    if (definitions.size === 0) {
      return all.filter((other) => this.definitions(other).length === 0 && this.#isNearby(occurrence, other));
    }
    // Most occurrences share the same list of definitions, so compare each list only once.
    const groups = Map.groupBy(all, (other) => this.definitions(other));
    const found = new Set<Occurrence>();
    for (let before = -1; before < found.size;) {
      before = found.size;
      for (const [meant, others] of groups) {
        if (!meant.some((definition) => definitions.has(definition))) continue;
        groups.delete(meant);
        for (const other of others) found.add(other);
        for (const definition of meant) definitions.add(definition);
      }
    }
    return all.filter((other) => found.has(other));
  }

  /** Returns the spellings of a name: as it is written, and as kustomizations build it. */
  spellings(occurrence: Occurrence): ReadonlyMap<string, Affixes> {
    const { kind, name } = occurrence;
    const builds = this.same(occurrence)
      .filter(({ role, object }) => role === 'definition' && object.kind === kind && kind !== 'Namespace')
      .flatMap(({ file }) => this.repository.namingsOf(file.uri));
    const all = [{ prefix: '', suffix: '' }, ...builds];
    return new Map(all.map((affixes) => [affixes.prefix + name + affixes.suffix, affixes]));
  }

  /** Returns whether a name at a place can mean the same as these occurrences, and nothing nearer. */
  mayReferTo(from: NameContext, same: ReadonlySet<Occurrence>): boolean {
    const [first] = same;
    if (!first) return false;
    const nearest = this.#nearest(from, first);
    if (nearest.length > 0) return nearest.some((definition) => same.has(definition));
    return isClusterWide(first.kind) || same.values().some((other) => this.#reaches(from, other));
  }

  /** Returns the namespaces in which a name is defined or looked up, after kustomizations have set theirs. */
  namespacesOf({ file, namespace, qualifiedBy }: NameContext): Namespaces {
    return qualifiedBy ? [namespace] : this.repository.namespacesOf(file.uri, namespace);
  }

  /** Returns whether a definition can be in the namespace in which a name is looked up. */
  #reaches(from: NameContext, definition: Occurrence): boolean {
    const namespaces = this.namespacesOf(definition);
    if (mayShareAnyNamespace(this.namespacesOf(from), namespaces)) return true;
    // Kustomize updates a field, such as a subject's namespace, if it moves the object that is named there.
    return (
      from.qualifiedBy === 'field' &&
      from.namespace === (definition.namespace ?? 'default') &&
      shared(this.namespacesOf({ file: from.file }), namespaces).some(() => true)
    );
  }

  #isNearby(occurrence: Occurrence, other: Occurrence): boolean {
    if (occurrence.pod ?? other.pod) return occurrence.pod === other.pod;
    // A label or port that has no definition matches only within the same object.
    if (occurrence.selecting ?? other.selecting) return occurrence.object === other.object;
    if (isClusterWide(occurrence.kind)) return true;
    const [ours, theirs] = [this.namespacesOf(occurrence), this.namespacesOf(other)];
    if (shareKnownNamespace(ours, theirs)) return true;
    return mayShareAnyNamespace(ours, theirs) && folderOf(occurrence.file.uri) === folderOf(other.file.uri);
  }

  #ofKey(key: string): readonly Occurrence[] {
    return this.#files.flatMap(({ byKey }) => byKey.get(key) ?? []);
  }

  #definitionsOf(key: string): readonly Occurrence[] {
    return memo(this.#definitions, key, () => this.#ofKey(key).filter(({ role }) => role === 'definition'));
  }

  #findDefinitions(occurrence: Occurrence): readonly Occurrence[] {
    const candidates = this.#definitionsOf(keyOf(occurrence));
    switch (occurrence.kind) {
      case 'volume':
      case 'container':
      case 'port':
        if (occurrence.pod) return this.#inPod(occurrence.pod, keyOf(occurrence));
        return this.#amongSelected(occurrence, candidates);
      case 'labelKey':
      case 'labelValue':
        if (occurrence.role === 'definition') return [occurrence];
        return this.#amongSelected(occurrence, candidates);
      case 'SecretKey':
      case 'ConfigMapKey':
        return this.#keys(occurrence, candidates);
      default:
        return this.#nearest(occurrence, occurrence).filter(
          (definition) => !isInHostName(occurrence) || this.#keepsName(definition, occurrence),
        );
    }
  }

  /** Kustomize adds prefixes and suffixes to fields that refer to an object, but not to host names. */
  #keepsName(definition: Occurrence, host: Occurrence): boolean {
    const { all, unchanged } = memo(this.#keptNames, definition, () => {
      const namings = this.repository.namingsOf(definition.file.uri);
      const namespacesOf = (some: typeof namings) =>
        some.map((naming) => movedNamespace(definition.namespace, naming));
      return {
        all: namespacesOf(namings),
        unchanged: namespacesOf(namings.filter(({ prefix, suffix }) => prefix + suffix === '')),
      };
    });
    const reaches = (namespaces: Namespaces): boolean =>
      namespaces.length > 0 && mayShareAnyNamespace(this.namespacesOf(host), namespaces);
    return !reaches(all) || reaches(unchanged);
  }

  #inPod(of: MapNode, key: string): readonly Occurrence[] {
    const byPod = memo(this.#byPod, key, () => Map.groupBy(this.#definitionsOf(key), ({ pod }) => pod));
    return byPod.get(of) ?? [];
  }

  #amongSelected(occurrence: Occurrence, candidates: readonly Occurrence[]): readonly Occurrence[] {
    return candidates.filter(({ object }) =>
      occurrence.selecting?.some((selector) => this.#selectedBy(selector, occurrence).has(object)),
    );
  }

  #keys(occurrence: Occurrence, candidates: readonly Occurrence[]): readonly Occurrence[] {
    const kind = occurrence.kind === 'SecretKey' ? 'Secret' : 'ConfigMap';
    const holder = { kind, name: occurrence.of ?? '' };
    const holders = this.#nearest(occurrence, holder);
    const isIn = (key: Occurrence, { object, namespace }: Occurrence): boolean =>
      object === key.object && namespace === key.namespace;
    return candidates.filter((key) =>
      this.#isPatch(key)
        ? this.#nearest(key, holder).some((patched) => holders.includes(patched))
        : holders.some((other) => isIn(key, other)),
    );
  }

  #isPatch({ file }: Occurrence): boolean {
    return this.repository.listsAsPatch(file.uri);
  }

  #selectedBy(selecting: PodSelection, from: Occurrence): ReadonlySet<KubeObject> {
    return memo(this.#selected, selecting, () => new Set(this.#select(selecting, from)));
  }

  #select({ own, pairs, namespaces, matches }: PodSelection, from: Occurrence): readonly KubeObject[] {
    if (own) return [own];
    const { file } = from;
    const wanted = namespaces === 'own' ? this.namespacesOf(from) : namespaces;
    const labelled = this.#labelled(pairs);
    const labels = memo(this.#labels, labelled, () => new Candidates(labelled, this.repository));
    const fits = (label: Occurrence): boolean => {
      const workload = workloadOf(label.object);
      if (!workload || !matches(workload.labels)) return false;
      return wanted === 'all' || mayShareAnyNamespace(wanted, this.namespacesOf(label));
    };
    const sure = labels
      .inFolderOf(file.uri)
      .filter(
        (label) => wanted !== 'all' && shareKnownNamespace(wanted, this.namespacesOf(label)) && fits(label),
      );
    return [...labels.closest(file.uri, fits), ...sure].map(({ object }) => object);
  }

  /**
   * Narrows the search to workloads that have the first label in `pairs`. The caller checks the rest of the
   * selector. If `pairs` is empty, returns all workloads that have labels.
   */
  #labelled(pairs: PodSelection['pairs']): readonly Occurrence[] {
    for (const [of, name] of pairs) {
      if (name !== '') return this.#definitionsOf(keyOf({ kind: 'labelValue', name, of }));
    }
    const seen = new Set<KubeObject>();
    return this.#files.flatMap(({ all }) =>
      all.filter(({ kind, role, object }) => {
        if (kind !== 'labelKey' || role !== 'definition' || seen.has(object)) return false;
        seen.add(object);
        return true;
      }),
    );
  }

  /** Returns whether a possible host name matches a Service. */
  #isName(occurrence: Occurrence): boolean {
    const { host } = occurrence;
    if (!host) return true;
    const cacheKey = JSON.stringify([
      occurrence.name,
      occurrence.namespace,
      occurrence.qualifiedBy,
      occurrence.file.uri,
      host,
    ]);
    return memo(this.#hosts, cacheKey, () => this.#isHost(occurrence, host));
  }

  #isHost(occurrence: Occurrence, host: HostCondition): boolean {
    if ('set' in host) {
      const sets = this.#nearest(occurrence, { kind: 'StatefulSet', name: host.set });
      return sets.some(({ object }) => setOf(object)?.serviceName?.value === host.service);
    }
    if ('namespace' in host) {
      return this.#objectsOf(keyOf({ kind: 'Service', name: host.service })).byNamespace.has(host.namespace);
    }
    return this.#nearest(occurrence, { kind: 'Service', name: occurrence.name }).some(
      ({ object }) =>
        host.port === undefined ||
        mapsAt(object.node, 'spec', 'ports').some(({ map }) => scalarAt(map, 'port')?.value === host.port),
    );
  }

  /**
   * Returns the nearest definitions of a name. Prefers objects to their patches, and those in its namespace
   * to those without one.
   */
  #nearest(from: NameContext, named: Pick<Occurrence, 'kind' | 'name' | 'of'>): readonly Occurrence[] {
    const { file, namespace, qualifiedBy } = from;
    const key = keyOf(named);
    return memo(this.#near, JSON.stringify([key, namespace, qualifiedBy, file.uri]), () => {
      const { candidates, byNamespace } = this.#objectsOf(key);
      if (isClusterWide(named.kind)) return candidates.closest(file.uri);
      const wanted = this.namespacesOf(from);
      const mayBeAnywhere = qualifiedBy === 'field' || hasNamespace(wanted, undefined);
      const inReach = mayBeAnywhere
        ? undefined
        : [wanted, [undefined]]
            .values()
            .flatMap((some) => some)
            .flatMap((one) => byNamespace.get(one) ?? []);
      const found = candidates.closest(file.uri, (definition) => this.#reaches(from, definition), inReach);
      const equal = found.filter((definition) =>
        shared(wanted, this.namespacesOf(definition)).some(() => true),
      );
      return equal.length > 0 ? equal : found;
    });
  }

  #objectsOf(key: string): DefinedObjects {
    return memo(this.#objects, key, () => {
      const definitions = this.#definitionsOf(key);
      const all = new Candidates(definitions, this.repository);
      const patchesAnother = (definition: Occurrence): boolean =>
        this.#isPatch(definition) &&
        this.repository.beside(definition.file.uri).some((ring) => all.inFiles(ring).length > 0);
      const objects = definitions.filter((definition) => !patchesAnother(definition));
      const byNamespace = new Map<string | undefined, Occurrence[]>();
      for (const object of objects)
        for (const namespace of this.namespacesOf(object)) addTo(byNamespace, namespace, object);
      return { candidates: new Candidates(objects, this.repository), byNamespace };
    });
  }
}

function isInHostName({ kind, part, host }: Occurrence): boolean {
  return kind === 'Service' ? part === true : host !== undefined;
}

function shareKnownNamespace(a: Namespaces, b: Namespaces): boolean {
  return shared(a, b).some((namespace) => namespace !== undefined);
}
