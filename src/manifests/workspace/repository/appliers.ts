import { addTo } from '../../../base/multiMap.ts';
import { isKustomization, uriOfPath } from '../../yaml/kustomization.ts';
import type { ManifestFile } from '../file.ts';
import { mayBeAt } from './checkout.ts';
import { type Applier, appliersIn, isRoot } from './gitOps.ts';
import { isArgoOverride, patchesOf, type PatchSources, type PossiblePatch } from './gitOpsPatches.ts';
import { inAnyNamespace } from './naming.ts';
import { folderOf, foldersAbove, keyOf } from './uris.ts';

type Patches = ReadonlyMap<Applier, readonly PossiblePatch[]>;
type Cause = Pick<PossiblePatch, 'type' | 'file'>;

/** Finds the appliers of files and folders. One that a patch may target has no known fields. */
export class Appliers {
  #byFolder = new Map<string, Applier[]>();
  readonly #withKustomization: ReadonlySet<string>;
  readonly #folders: ReadonlySet<string>;

  /** @param uris the files that are known to exist */
  constructor(
    files: readonly ManifestFile[],
    uris: readonly string[],
    sources: Omit<PatchSources, 'appliersOf'>,
  ) {
    const isPatch = ({ file }: Applier): boolean =>
      sources.graph.listingsOf(file.uri).some(({ role }) => role === 'patch');
    const all = appliersIn(files);
    const written = all.filter((applier) => !isPatch(applier));
    const known = all.length === 0 ? [] : uris.map(keyOf);
    this.#withKustomization = new Set(known.filter(isKustomization).map(folderOf));
    this.#folders = new Set(
      [...new Set(known.map(folderOf))].flatMap((folder) => [folder, ...foldersAbove(folder)]),
    );
    const search = (parents: readonly Applier[]): Patches => {
      this.#index(parents);
      return findPatches(written, { ...sources, appliersOf: (uri) => this.of(uri)?.appliers ?? [] });
    };
    const first = search(written);
    // In a folder that a patch gives it, an applier may patch further ones.
    const moved = written.flatMap((applier) => atPossiblePaths(applier, first.get(applier) ?? []));
    const patches = moved.length > written.length ? search(moved) : first;
    const overrides = new Map(known.filter(isArgoOverride).map((uri) => [folderOf(uri), uri]));
    const overrideOf = (applier: Applier): Cause | undefined => {
      const file =
        applier.tool === 'Argo CD' && overrides.size > 0 && overrides.get(this.#folderOf(applier) ?? '');
      return file ? { type: 'patch', file } : undefined;
    };
    this.#index([
      ...written.flatMap((applier) => {
        const own = patches.get(applier) ?? [];
        const cause = own[0] ?? overrideOf(applier);
        return cause ? atPossiblePaths(applier, own).map((one) => unknown(one, cause)) : applier;
      }),
      // The object of a patch may come from a remote base. Without a path, it doesn't mean the root.
      ...all
        .filter((applier) => isPatch(applier) && !isRoot(applier.path ?? ''))
        .map((applier) => unknown(applier, { type: 'patch', file: applier.file.uri })),
    ]);
  }

  #index(appliers: readonly Applier[]): void {
    this.#byFolder = new Map();
    for (const applier of appliers) {
      const folder = this.#folderOf(applier);
      if (folder !== undefined) addTo(this.#byFolder, folder, applier);
    }
  }

  #folderOf(applier: Applier): string | undefined {
    return candidatesFor(applier).findLast((one) => this.#folders.has(one));
  }

  names(folder: string): boolean {
    return this.#byFolder.has(keyOf(folder));
  }

  /**
   * Returns the appliers of a kustomization, or of a manifest that no kustomization lists. `folder` is the
   * innermost one that they name.
   */
  of(uri: string): { readonly folder: string; readonly appliers: readonly Applier[] } | undefined {
    if (this.#byFolder.size === 0) return undefined;
    let innermost: string | undefined;
    const appliers: Applier[] = [];
    for (const [depth, folder] of foldersAbove(uri).entries()) {
      const key = keyOf(folder);
      const isBuilt = this.#withKustomization.has(key);
      // A folder with a kustomization is deployed only through that.
      if (isBuilt && !(depth === 0 && isKustomization(uri))) break;
      const inner = keyOf(uri).slice(key.length + 1);
      appliers.push(...(this.#byFolder.get(key)?.filter((one) => isBuilt || one.selects(inner)) ?? []));
      if (appliers.length > 0) innermost ??= folder;
    }
    return innermost === undefined ? undefined : { folder: innermost, appliers };
  }
}

/**
 * A path starts at the root of a Git repository. That can be any folder around the applier, because people
 * copy whole repositories into others. Returns the innermost first.
 */
function candidatesFor({ file: { uri, checkout }, path, urls }: Applier): readonly string[] {
  const isElsewhere = checkout && urls.length > 0 && !urls.some((url) => mayBeAt(checkout, url));
  if (path === undefined || isElsewhere || (!checkout && isRoot(path))) return [];
  return foldersAbove(uri)
    .filter((folder) => keyOf(folder).length >= keyOf(checkout?.root ?? '').length)
    .flatMap((folder) => uriOfPath(`./${path}/`.replace(/\/+/g, '/'), `${folder}/`) ?? [])
    .map((found) => keyOf(folderOf(found)));
}

function atPossiblePaths(applier: Applier, patches: readonly PossiblePatch[]): readonly Applier[] {
  const urls = patches.some(({ maySetSource }) => maySetSource) ? [] : applier.urls;
  const paths = new Set([applier.path, ...patches.flatMap((patch) => patch.paths)]);
  return [...paths].map((path) => ({ ...applier, path, urls }));
}

function unknown(applier: Applier, { type, file }: Cause): Applier {
  return {
    ...applier,
    naming: inAnyNamespace(applier.naming),
    difference: { type, file },
    selects: () => true,
  };
}

/** An applier that may get patches of its own may pass them on to the appliers that it deploys. */
function findPatches(appliers: readonly Applier[], sources: PatchSources): Patches {
  const found = new Map<Applier, PossiblePatch[]>();
  // By the parent's object, because that has an applier for each of its paths.
  const children = new Map<Applier['object'], Applier[]>();
  const passing = new Map<Applier, PossiblePatch>();
  for (const applier of appliers) {
    const { patches, parents } = patchesOf(applier, sources);
    found.set(applier, [...patches]);
    for (const parent of parents) addTo(children, parent.object, applier);
    const adding = patches.find(({ mayAddPatches }) => mayAddPatches);
    if (adding) passing.set(applier, { ...adding, paths: [], maySetSource: false });
  }
  // The loop also visits the appliers that it adds.
  for (const [parent, patch] of passing) {
    for (const child of children.get(parent.object) ?? []) {
      addTo(found, child, patch);
      if (!passing.has(child)) passing.set(child, patch);
    }
  }
  return found;
}
