import { setImmediate } from 'node:timers/promises';
import type { Api, ApiRequest } from './api.ts';
import type { RawObject } from './types.ts';

export interface ListOptions<T> extends Pick<
  ApiRequest,
  'path' | 'query' | 'accept' | 'protobuf' | 'signal' | 'timeout'
> {
  readonly client: Api;
  readonly trim: (raw: unknown) => T | undefined;
}

export interface ListPage<T> {
  readonly objects: readonly T[];
  readonly resourceVersion: string;
  /** Whether this is the last page. */
  readonly complete: boolean;
}

/** The first page is small, so that something can be shown soon. */
const FIRST_PAGE_SIZE = 500;
/**
 * The size of later pages.
 * Larger pages would save round trips, but a page of this size already reaches `MAX_BYTES` if objects average
 * 64 KB.
 */
const PAGE_SIZE = 2_000;
/** How long (ms) objects are decoded without a pause. */
const DECODE_SLICE_MS = 1;

/**
 * Lists up to `most` objects page by page, and trims them immediately to save memory. Prefetches the next
 * page. Never sets `resourceVersion=0`, because the server would then ignore the page size.
 */
export async function* listPages<T>(
  { client, trim, ...request }: ListOptions<T>,
  most = Infinity,
): AsyncGenerator<ListPage<T>> {
  const read = (limit: number, token?: string): Promise<RawList> => {
    const query = { ...request.query, limit, continue: token };
    // Later pages are large, and HTTP/1.1 transfers them faster.
    const page = client.json<RawList>({ ...request, query, ownConnection: token !== undefined });
    // The caller gets the error when it needs the page.
    page.catch(() => undefined);
    return page;
  };
  let left = most;
  let size = Math.min(FIRST_PAGE_SIZE, left);
  for (let next: Promise<RawList> | undefined = read(size); next;) {
    const { metadata, items }: RawList = await next;
    left -= size;
    size = Math.min(PAGE_SIZE, left);
    next = metadata?.continue && left > 0 ? read(size, metadata.continue) : undefined;
    const objects = await trimAll(items ?? [], trim);
    yield { objects, resourceVersion: metadata?.resourceVersion ?? '', complete: !metadata?.continue };
  }
}

/**
 * Pauses regularly, so that the worker can answer requests and receive the next page. It reads one request
 * per turn of the event loop.
 */
async function trimAll<T>(items: Iterable<unknown>, trim: ListOptions<T>['trim']): Promise<readonly T[]> {
  const objects: T[] = [];
  let pauseAt = performance.now() + DECODE_SLICE_MS;
  for (const raw of items) {
    const object = trim(raw);
    if (object !== undefined) objects.push(object);
    if (performance.now() < pauseAt) continue;
    await setImmediate();
    pauseAt = performance.now() + DECODE_SLICE_MS;
  }
  return objects;
}

interface RawList {
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly items?: Iterable<unknown> | null;
}

/** Lists all objects. A watch can start from the returned version. */
export async function listAll<T>(options: ListOptions<T>): Promise<ListPage<T>> {
  return listFirst(options, Infinity);
}

/** Lists up to `most` objects. `complete` is true if there are no more. */
export async function listFirst<T>(options: ListOptions<T>, most: number): Promise<ListPage<T>> {
  const objects: T[] = [];
  let last: ListPage<T> | undefined;
  for await (const page of listPages(options, most)) {
    for (const object of page.objects) objects.push(object);
    last = page;
  }
  return { resourceVersion: '', complete: true, ...last, objects };
}

export const METADATA_LIST = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';

/** Returns the names in a collection. The server sends only metadata. */
export async function listNames(
  options: Omit<ListOptions<string>, 'trim' | 'accept'>,
  most: number,
): Promise<{ names: readonly string[]; complete: boolean }> {
  const trim = (raw: unknown) => (raw as RawObject).metadata?.name;
  const { objects, complete } = await listFirst({ ...options, accept: METADATA_LIST, trim }, most);
  return { names: objects, complete };
}
