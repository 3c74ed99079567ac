import { memo } from '../../base/memo.ts';
import { addTo } from '../../base/multiMap.ts';
import { isKustomization, kustomizationNames, uriOfPath } from '../yaml/kustomization.ts';
import { at, mapsAt, scalarsIn, seqAt, stringAt, type YamlNode } from '../yaml/nodes.ts';

export interface WrittenKustomization {
  readonly uri: string;
  readonly node: YamlNode;
}

/** The text that `namePrefix` and `nameSuffix` add to a name. */
export interface Affixes {
  readonly prefix: string;
  readonly suffix: string;
}

interface Build extends Affixes {
  readonly namespace: string | undefined;
}

interface Kustomization extends WrittenKustomization {
  /** The files that the kustomization applies: its own resources and those of its bases. */
  readonly applied: ReadonlySet<string>;
  readonly resources: ReadonlySet<string>;
  readonly patches: ReadonlySet<string>;
  /** The resources that are kustomizations themselves. */
  readonly bases: readonly Kustomization[];
}

/**
 * The relations between files and kustomizations. Paths are relative to the URI of the kustomization. Remote
 * and unknown resources are ignored.
 */
export class Kustomizations {
  /** The objects of all generators, such as `secretGenerator/db`. */
  readonly generated = new Set<string>();
  /** For each file, the kustomizations that list it as a resource or patch. */
  readonly #listedBy = new Map<string, Kustomization[]>();
  /** For each file, the kustomizations that give it to a generator or a chart. */
  readonly #readBy = new Map<string, Kustomization[]>();
  readonly #inFolder = new Map<string, Kustomization[]>();
  /** For each kustomization, the kustomizations that include it. */
  readonly #includedBy = new Map<Kustomization, Kustomization[]>();
  readonly #builds = new Map<string, readonly Build[]>();
  readonly #levels = new Map<string, readonly (readonly Kustomization[])[]>();

  constructor(found: readonly WrittenKustomization[]) {
    const byUri = new Map(found.map((written) => [keyOf(written.uri), written]));
    const built = new Map<string, Kustomization>();
    const build = ({ uri, node }: WrittenKustomization): Kustomization => {
      const known = built.get(uri);
      if (known) return known;
      const applied = new Set<string>();
      const bases: Kustomization[] = [];
      const { resources, patches } = findNamedFiles({ uri, node });
      const kustomization = { node, uri, applied, resources, patches, bases };
      built.set(uri, kustomization); // Prevents infinite recursion if bases form a cycle.
      for (const path of resources) {
        const candidates = [path, ...kustomizationNames.map((name) => `${path.replace(/\/$/, '')}/${name}`)];
        const written = candidates.map((candidate) => byUri.get(keyOf(candidate))).find(Boolean);
        const base = written && build(written);
        if (base) bases.push(base);
        for (const file of base?.applied ?? [path]) applied.add(file);
      }
      return kustomization;
    };
    for (const layer of [...byUri.values()].map(build)) {
      for (const uri of new Set([...layer.resources, ...layer.patches]))
        addTo(this.#listedBy, keyOf(uri), layer);
      for (const uri of findNamedFiles(layer).inputs) addTo(this.#readBy, keyOf(uri), layer);
      for (const key of ['configMapGenerator', 'secretGenerator'])
        for (const { map } of mapsAt(layer.node, key)) this.generated.add(`${key}/${stringAt(map, 'name')}`);
      for (const base of new Set(layer.bases)) addTo(this.#includedBy, base, layer);
      if (isKustomization(layer.uri)) addTo(this.#inFolder, folderOf(layer.uri), layer);
    }
  }

  /**
   * Returns one predicate for each level of kustomizations that include the file, innermost first. Each
   * predicate tests whether another file is applied at that level.
   */
  beside(uri: string): readonly ((other: string) => boolean)[] {
    return this.#levelsAround(uri).map((level) => (other) => level.some(({ applied }) => applied.has(other)));
  }

  /** Returns the namespace that kustomizations set for a file, if they set exactly one. */
  namespaceOf(uri: string): string | undefined {
    const namespaces = this.namespacesOf(uri, undefined);
    return namespaces.length === 1 ? namespaces[0] : undefined;
  }

  /**
   * Returns the namespaces of an object in a file, which can be one for each overlay. It keeps the namespace
   * `written` where no kustomization sets one. An undefined item can be any namespace.
   */
  namespacesOf(uri: string, written: string | undefined): readonly (string | undefined)[] {
    const given = new Set(this.buildsOf(uri).map(({ namespace }) => namespace));
    return given.size === 0 ? [written] : [...given].map((namespace) => namespace ?? written);
  }

  /** Returns what each top-level kustomization that uses a file does to the names of its objects. */
  buildsOf(uri: string): readonly Build[] {
    return memo(this.#builds, uri, () => this.#findBuilds(uri));
  }

  #findBuilds(uri: string): readonly Build[] {
    const builds: Build[] = [];
    const seen = new Set<string>();
    const visitOutward = (layer: Kustomization, inner: Build, path: readonly Kustomization[]): void => {
      const build = {
        // The outermost kustomization takes precedence.
        namespace: stringAt(layer.node, 'namespace') ?? inner.namespace,
        prefix: (stringAt(layer.node, 'namePrefix') ?? '') + inner.prefix,
        suffix: inner.suffix + (stringAt(layer.node, 'nameSuffix') ?? ''),
      };
      const key = JSON.stringify([layer.uri, build]);
      if (seen.has(key) || path.includes(layer)) return;
      seen.add(key);
      const above = this.#includedBy.get(layer) ?? [];
      if (above.length === 0) builds.push(build);
      for (const next of above) visitOutward(next, build, [...path, layer]);
    };
    // A kustomization's own file has the objects of its generators.
    const itself = this.#inFolder.get(folderOf(uri))?.filter((layer) => layer.uri === uri);
    for (const layer of this.#listedBy.get(keyOf(uri)) ?? itself ?? [])
      visitOutward(layer, { namespace: undefined, prefix: '', suffix: '' }, []);
    return builds;
  }

  listsAsPatch(uri: string): boolean {
    return this.#listedBy.get(keyOf(uri))?.some((layer) => isPatchOf(layer, uri)) ?? false;
  }

  /** A file next to a kustomization also counts as a patch, unless it is listed as a resource. */
  isPatch(uri: string): boolean {
    if (this.listsAsPatch(uri)) return true;
    return (this.#inFolder.get(folderOf(uri)) ?? []).some(({ resources }) => !resources.has(uri));
  }

  /** Returns the kustomizations that apply or patch the file, the innermost first. */
  around(uri: string): readonly Omit<Kustomization, 'bases'>[] {
    return this.#levelsAround(uri).flat();
  }

  /** Returns the URIs of the top-level kustomizations that use a file, except components. */
  outermost(uri: string): readonly string[] {
    return this.#withIncluders(this.#usersOf(uri))
      .filter((layer) => !this.#includedBy.has(layer) && isBuildable(layer))
      .map((layer) => layer.uri);
  }

  /**
   * Returns the URIs of the kustomizations through which a file is meant to reach a cluster: the overlays
   * above it, and the kustomization that lists it, unless that is merely their base. An overlay's own
   * kustomization stands only for itself.
   */
  overlaysOf(uri: string): readonly string[] {
    const users = this.#usersOf(uri);
    if (users.some((layer) => layer.uri === uri && isOverlay(layer))) return [uri];
    // Kustomize doesn't read a kustomization with another file name.
    const isRead = (layer: Kustomization): boolean => isKustomization(layer.uri);
    const isTop = (layer: Kustomization): boolean => !this.#includedBy.get(layer)?.some(isRead);
    const reachesTopUnchanged = (layer: Kustomization): boolean =>
      this.#withIncluders([layer], (above) => isRead(above) && !replaces(above, layer)).some(isTop);
    const standsAlone = (layer: Kustomization): boolean =>
      layer.uri === uri || isPatchOf(layer, uri) || reachesTopUnchanged(layer);
    return this.#withIncluders(users)
      .filter(
        (layer) => isOverlay(layer) || (isBuildable(layer) && users.includes(layer) && standsAlone(layer)),
      )
      .map((layer) => layer.uri);
  }

  /** Returns whether the kustomizations that use a file merely list it. */
  keepsAsWritten(uri: string): boolean {
    return !isKustomization(uri) && this.#withIncluders(this.#usersOf(uri)).every(changesNothing);
  }

  /** Returns the kustomization that a file is, and those that name the file. */
  #usersOf(uri: string): readonly Kustomization[] {
    const itself = this.#inFolder.get(folderOf(uri))?.filter((layer) => layer.uri === uri);
    return [itself, this.#listedBy.get(keyOf(uri)), this.#readBy.get(keyOf(uri))].flatMap(
      (users) => users ?? [],
    );
  }

  /** Returns these kustomizations, and those that include them, as far up as `follows` accepts them. */
  #withIncluders(
    layers: readonly Kustomization[],
    follows: (above: Kustomization) => boolean = () => true,
  ): readonly Kustomization[] {
    const found = new Set(layers);
    // The loop also visits the layers that it adds, so it reaches the top level.
    for (const layer of found)
      for (const above of this.#includedBy.get(layer) ?? []) if (follows(above)) found.add(above);
    return [...found];
  }

  #levelsAround(uri: string): readonly (readonly Kustomization[])[] {
    const known = this.#levels.get(uri);
    if (known) return known;
    const levels: Kustomization[][] = [];
    const seen = new Set<Kustomization>();
    let level = this.#listedBy.get(keyOf(uri)) ?? [];
    while (level.length > 0) {
      levels.push(level);
      for (const layer of level) seen.add(layer);
      const above = new Set(level.flatMap((layer) => this.#includedBy.get(layer) ?? []));
      level = [...above].filter((layer) => !seen.has(layer));
    }
    this.#levels.set(uri, levels);
    return levels;
  }
}

/** VS Code escapes more characters of a path than `URL` does, such as `+` and `@`. */
function keyOf(uri: string): string {
  return uri.replace(/%[2-7][\dA-F]/gi, decodeURIComponent);
}

function isPatchOf({ patches }: Kustomization, uri: string): boolean {
  return patches.has(uri) || [...patches].some((patch) => keyOf(patch) === keyOf(uri));
}

function isBuildable({ uri, node }: Kustomization): boolean {
  return isKustomization(uri) && stringAt(node, 'kind') !== 'Component';
}

const COLLECTING_FIELDS = new Set(['apiVersion', 'kind', 'metadata', 'resources', 'bases']);

function changesNothing({ node }: Kustomization): boolean {
  return node.type === 'map' && node.entries.every(({ key }) => COLLECTING_FIELDS.has(key));
}

/** Returns whether an overlay is applied in place of a base. Apps with their own namespaces stay separate. */
function replaces(overlay: Kustomization, base: Kustomization): boolean {
  const hasNamespace = ({ node }: Kustomization): boolean => stringAt(node, 'namespace') !== undefined;
  const isOneOfSeveralApps =
    hasNamespace(base) && !hasNamespace(overlay) && overlay.bases.filter(isBuildable).length > 1;
  return isOverlay(overlay) && !isOneOfSeveralApps;
}

/**
 * An overlay builds on another kustomization. One that only collects several others isn't one: it changes
 * nothing, and would take all of them to the cluster. Kustomize's `examples/multibases/multi-namespace.md`
 * has one.
 */
function isOverlay(layer: Kustomization): boolean {
  const { length } = layer.bases;
  return isBuildable(layer) && (changesNothing(layer) ? length === 1 : length > 0);
}

let last: { readonly nodes: ReadonlyMap<string, YamlNode>; readonly relations: Kustomizations } | undefined;

/** Reuses the last result, because the scopes of all open files have the same kustomizations. */
export function relateKustomizations(found: readonly WrittenKustomization[]): Kustomizations {
  const known = last;
  if (known?.nodes.size === found.length && found.every(({ uri, node }) => known.nodes.get(uri) === node))
    return known.relations;
  last = { nodes: new Map(found.map(({ uri, node }) => [uri, node])), relations: new Kustomizations(found) };
  return last.relations;
}

function folderOf(uri: string): string {
  return uri.slice(0, uri.lastIndexOf('/') + 1);
}

/** The URIs that a kustomization names. */
interface NamedFiles extends Pick<Kustomization, 'resources' | 'patches'> {
  /** The files of generators, the values files of charts, and the configurations of plugins. */
  readonly inputs: readonly string[];
}

// A workspace can have thousands of kustomizations, and an edit changes only one.
const namedFiles = new WeakMap<YamlNode, NamedFiles>();

function findNamedFiles(written: WrittenKustomization): NamedFiles {
  return memo(namedFiles, written.node, () => ({
    resources: new Set(filesIn(written, ['resources', 'bases', 'components', 'crds'])),
    patches: new Set(filesIn(written, ['patches', 'patchesStrategicMerge', 'patchesJson6902'])),
    inputs: [
      ...findInputs(written),
      ...filesIn(written, ['generators', 'transformers', 'replacements', 'configurations']),
    ],
  }));
}

function findInputs({ node, uri }: WrittenKustomization): readonly string[] {
  const entries = ['configMapGenerator', 'secretGenerator', 'helmCharts'].flatMap((key) => mapsAt(node, key));
  const paths = entries.flatMap(({ map }) =>
    ['files', 'envs', 'env', 'valuesFile', 'additionalValuesFiles'].flatMap((key) => scalarsIn(at(map, key))),
  );
  // A generator's file can be written as `key=path`.
  return paths.flatMap(({ text }) => uriOfPath(text.slice(text.indexOf('=') + 1), uri) ?? []);
}

/** Returns the URIs in these lists, whose items are paths or have a `path`. Skips inline patches. */
function filesIn({ node, uri }: WrittenKustomization, keys: readonly string[]): string[] {
  const folder = folderOf(uri);
  return keys
    .flatMap((key) => seqAt(node, key)?.items ?? [])
    .flatMap(({ value }) => {
      const path = value.type === 'scalar' ? value.text : stringAt(value, 'path');
      return path === undefined || path.includes('\n') ? [] : (uriOfPath(path, folder) ?? []);
    });
}
