import { listFirst, type ListOptions, METADATA_LIST } from './list.ts';
import type { RawObject } from './types.ts';

type Metadata = NonNullable<RawObject['metadata']>;
type Collection = Omit<ListOptions<Metadata>, 'trim' | 'accept' | 'protobuf'>;

/** The end of a list path, with or without a namespace. */
const SCOPE_AND_PLURAL = /(?:\/namespaces\/([^/]+))?\/([^/]+)$/;

const MAX_NAMESPACES = 8;

/**
 * Remembers a few objects that a watch has seen, to recognize the server's history after an interruption.
 *
 * A server accepts a watch from any version that hasn't expired. If the cluster was re-created or etcd was
 * restored, that version is in the future or belongs to other changes, and the watch silently misses objects.
 */
export class WatchHistory {
  /** Objects whose UIDs a new cluster lacks, by namespace, so that they are rarely deleted together. */
  readonly #existing = new Map<string | undefined, Metadata>();
  /** The object that has changed last. A restore undoes that change. */
  #latest: Metadata | undefined;
  #isLatestDeleted = false;

  /** Notes an object of the list from which the watch starts. */
  listed(object: Metadata): void {
    this.#remember(object);
    if (Number(object.resourceVersion) > Number(this.#latest?.resourceVersion ?? 0)) this.#latest = object;
  }

  changed(object: Metadata, isDeleted: boolean): void {
    this.#latest = object;
    this.#isLatestDeleted = isDeleted;
    if (this.#existing.get(object.namespace)?.uid === object.uid) this.#existing.delete(object.namespace);
    if (!isDeleted) this.#remember(object);
  }

  #remember(object: Metadata): void {
    if (this.#existing.size < MAX_NAMESPACES && !this.#existing.has(object.namespace))
      this.#existing.set(object.namespace, object);
  }

  /**
   * Returns whether a watch can continue at `version`. Needs only the permission to list.
   * @throws UserError (`gone`) if the objects have changed, and the server no longer knows that version
   */
  async continuesAt(version: string, collection: Collection): Promise<boolean> {
    const latest = this.#latest;
    if (latest && !this.#isLatestDeleted) return hadAt(version, about(latest, collection), latest);
    const [existing] = this.#existing.values();
    // If no object is known to exist, only an empty collection proves that nothing was missed.
    if (!existing) return hadAt(version, withoutScan(collection), undefined);
    if (latest && !(await hadAt(version, about(latest, collection), undefined))) return false;
    return hadAt(version, about(existing, collection), existing);
  }
}

/** For a field selector, the server scans all events in etcd. Then only its version is worth reading. */
function withoutScan(collection: Collection): Collection {
  if (collection.query?.['fieldSelector'] === undefined) return collection;
  const [, namespace = 'default'] = SCOPE_AND_PLURAL.exec(collection.path) ?? [];
  return about({ namespace, name: 'none' }, collection);
}

/** Narrows a collection to one name. With the namespace in the path, the server reads a single key. */
function about({ namespace, name = '' }: Metadata, { path, query, ...rest }: Collection): Collection {
  const fieldSelector = [query?.['fieldSelector'] ?? [], `metadata.name=${name}`].flat().join();
  const scope = namespace ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  return { ...rest, path: path.replace(SCOPE_AND_PLURAL, `${scope}/$2`), query: { ...query, fieldSelector } };
}

/** Returns whether the server has reached `version`, and the collection had this object then, or none. */
async function hadAt(
  version: string,
  collection: Collection,
  object: Metadata | undefined,
): Promise<boolean> {
  const trim = (raw: unknown): Metadata | undefined => (raw as RawObject).metadata;
  const request = { ...collection, accept: METADATA_LIST, trim };
  const isExpected = ([found]: readonly Metadata[]): boolean =>
    found?.uid === object?.uid && found?.resourceVersion === object?.resourceVersion;
  // Read the present first: the server waits for a future version, and forgets past ones after five minutes.
  const present = await listFirst(request, 1);
  if (Number(present.resourceVersion) < Number(version)) return false;
  if (isExpected(present.objects)) return true;
  const query = { ...collection.query, resourceVersion: version, resourceVersionMatch: 'Exact' };
  return isExpected((await listFirst({ ...request, query }, 1)).objects);
}
