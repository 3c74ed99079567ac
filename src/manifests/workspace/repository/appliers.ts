import { addTo } from '../../../base/multiMap.ts';
import { isKustomization, uriOfPath } from '../../yaml/kustomization.ts';
import type { ManifestFile } from '../file.ts';
import { mayBeAt } from './checkout.ts';
import { type Applier, appliersIn, isRoot } from './gitOps.ts';
import { isArgoOverride, patchesOf, type PatchSources, type PossiblePatch } from './gitOpsPatches.ts';
import { UNKNOWN } from './naming.ts';
import { folderOf, foldersAbove, keyOf } from './uris.ts';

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
    const written = appliersIn(files);
    const known = written.length === 0 ? [] : uris.map(keyOf);
    this.#withKustomization = new Set(known.filter(isKustomization).map(folderOf));
    this.#folders = new Set(
      [...new Set(known.map(folderOf))].flatMap((folder) => [folder, ...foldersAbove(folder)]),
    );
    this.#index(written);
    const patches = findPatches(written, { ...sources, appliersOf: (uri) => this.of(uri)?.appliers ?? [] });
    const overrides = new Map(known.filter(isArgoOverride).map((uri) => [folderOf(uri), uri]));
    this.#index(
      written.flatMap((applier) => {
        const own = patches.get(applier) ?? [];
        const isOverridden = applier.tool === 'Argo CD' && overrides.size > 0;
        const file =
          own[0]?.file ?? (isOverridden ? overrides.get(this.#folderOf(applier) ?? '') : undefined);
        if (file === undefined) return applier;
        const difference = { type: 'patch', file } as const;
        const paths = new Set([applier.path, ...own.flatMap((patch) => patch.paths)]);
        return [...paths].map((path) => ({
          ...applier,
          path,
          naming: UNKNOWN,
          difference,
          selects: () => true,
        }));
      }),
    );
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

  /** Returns the appliers of a kustomization, or of a manifest that no kustomization lists. */
  of(uri: string): { readonly folder: string; readonly appliers: readonly Applier[] } | undefined {
    if (this.#byFolder.size === 0) return undefined;
    for (const [depth, folder] of foldersAbove(uri).entries()) {
      const key = keyOf(folder);
      // A folder with a kustomization is deployed only through that.
      if (this.#withKustomization.has(key) && !(depth === 0 && isKustomization(uri))) return undefined;
      const inner = keyOf(uri).slice(key.length + 1);
      const isBuilt = this.#withKustomization.has(key);
      const appliers = this.#byFolder.get(key)?.filter((one) => isBuilt || one.selects(inner)) ?? [];
      if (appliers.length > 0) return { folder, appliers };
    }
    return undefined;
  }
}

/**
 * A path starts at the root of a Git repository. That can be any folder around the applier, because people
 * copy whole repositories into others. Returns the innermost first.
 */
function candidatesFor({ file: { uri, checkout }, path, urls }: Applier): readonly string[] {
  const isElsewhere = checkout && urls.length > 0 && !urls.some((url) => mayBeAt(checkout, url));
  if (isElsewhere || (!checkout && isRoot(path))) return [];
  return foldersAbove(uri)
    .filter((folder) => keyOf(folder).length >= keyOf(checkout?.root ?? '').length)
    .flatMap((folder) => uriOfPath(`./${path}/`.replace(/\/+/g, '/'), `${folder}/`) ?? [])
    .map((found) => keyOf(folderOf(found)));
}

/** An applier that may get patches of its own may pass them on to the appliers that it deploys. */
function findPatches(
  appliers: readonly Applier[],
  sources: PatchSources,
): ReadonlyMap<Applier, readonly PossiblePatch[]> {
  const found = new Map<Applier, PossiblePatch[]>();
  const children = new Map<Applier, Applier[]>();
  const passing = new Map<Applier, PossiblePatch>();
  for (const applier of appliers) {
    const { patches, parents } = patchesOf(applier, sources);
    found.set(applier, [...patches]);
    for (const parent of parents) addTo(children, parent, applier);
    const adding = patches.find(({ mayAddPatches }) => mayAddPatches);
    if (adding) passing.set(applier, { ...adding, paths: [] });
  }
  // The loop also visits the appliers that it adds.
  for (const [parent, patch] of passing) {
    for (const child of children.get(parent) ?? []) {
      addTo(found, child, patch);
      if (!passing.has(child)) passing.set(child, patch);
    }
  }
  return found;
}
