import { memo } from '../../base/memo.ts';
import type { ManifestFile } from './file.ts';
import type { Namespaces, RepositoryModel } from './repository/model.ts';
import { folderOf, keyOf } from './repository/uris.ts';

// Environments often reuse the same names, so a name means its closest definition.

interface InFile {
  readonly file: ManifestFile;
}

/** Finds the closest among many candidates, without looking at all of them for each question. */
export class Candidates<T extends InFile> {
  readonly #all: readonly T[];
  readonly #model: RepositoryModel;
  readonly #positions: ReadonlyMap<string, readonly number[]>;
  #byFolder: ReadonlyMap<string, readonly T[]> | undefined;

  constructor(all: readonly T[], model: RepositoryModel) {
    this.#all = all;
    this.#model = model;
    this.#positions = Map.groupBy(all.keys(), (i) => keyOf((all[i] as T).file.uri));
  }

  /**
   * Prefers candidates in the same file, then in the nearest kustomization that includes the file, then in
   * the same folder. Otherwise, accepts a candidate only if there are no others.
   * @param anywhere has at least all candidates that fit
   */
  closest(
    from: string,
    fits: (candidate: T) => boolean = () => true,
    anywhere: Iterable<T> = this.#all,
  ): readonly T[] {
    if (this.#all.length === 0) return [];
    const own = this.inFiles(new Set([keyOf(from)])).filter(fits);
    if (own.length > 0) return own;
    for (const ring of this.#model.beside(from)) {
      const applied = this.inFiles(ring).filter(fits);
      if (applied.length > 0) return applied;
    }
    const beside = this.inFolderOf(from).filter(fits);
    if (beside.length > 0) return beside;
    const found = new Set<T>();
    for (const candidate of anywhere) if (fits(candidate) && found.add(candidate).size > 1) return [];
    return [...found];
  }

  /** Keeps the order of the candidates. */
  inFiles(keys: ReadonlySet<string>): readonly T[] {
    const shared =
      keys.size < this.#positions.size
        ? [...keys]
        : [...this.#positions.keys()].filter((key) => keys.has(key));
    return shared
      .flatMap((key) => this.#positions.get(key) ?? [])
      .sort((a, b) => a - b)
      .map((i) => this.#all[i] as T);
  }

  inFolderOf(uri: string): readonly T[] {
    this.#byFolder ??= Map.groupBy(this.#all, ({ file }) => folderOf(file.uri));
    return this.#byFolder.get(folderOf(uri)) ?? [];
  }
}

/** Like {@link Candidates.closest}, for a single question. */
export function closest<T extends InFile>(
  found: readonly T[],
  from: string,
  model: RepositoryModel,
): readonly T[] {
  return found.length <= 1 ? found : new Candidates(found, model).closest(from);
}

const sets = new WeakMap<Namespaces, ReadonlySet<string | undefined>>();

/** A base can have thousands of namespaces. */
export function hasNamespace(namespaces: Namespaces, wanted: string | undefined): boolean {
  return namespaces.length < 8
    ? namespaces.includes(wanted)
    : memo(sets, namespaces, () => new Set(namespaces)).has(wanted);
}

/** Returns the namespaces that both lists have, lazily. */
export function shared(a: Namespaces, b: Namespaces): IteratorObject<string | undefined> {
  const [fewer, more] = a.length < b.length ? [a, b] : [b, a];
  return fewer.values().filter((namespace) => hasNamespace(more, namespace));
}

export function mayShareAnyNamespace(a: Namespaces, b: Namespaces): boolean {
  return hasNamespace(a, undefined) || hasNamespace(b, undefined) || shared(a, b).some(() => true);
}
