import { LRUCache } from 'lru-cache';
import type { Clock } from './timers.ts';

const MAX_ENTRIES = 1000;

type Entries = LRUCache<string, { readonly value: unknown }, () => Promise<unknown>>;

/** Caches results for a limited time, separately for each owner, such as the client of an API server. */
export class ExpiringCache {
  readonly #ttl: number;
  readonly #owners = new WeakMap<object, Entries>();

  /** `ttl` is the time in ms from the arrival of a result until it expires. */
  constructor(ttl: number) {
    this.#ttl = ttl;
  }

  /** Returns the cached result, or calls `load`. Concurrent callers share a call. Errors aren't cached. */
  async get<T>(owner: { readonly clock: Clock }, key: string, load: () => Promise<T>): Promise<T> {
    const entries: Entries =
      this.#owners.get(owner) ??
      new LRUCache({
        max: MAX_ENTRIES,
        ttl: this.#ttl,
        ttlResolution: 0,
        // The library treats the time 0 as "never expires".
        perf: { now: () => owner.clock.now() + 1 },
        ignoreFetchAbort: true,
        fetchMethod: async (_key, _stale, { context }) => ({ value: await context() }),
      });
    this.#owners.set(owner, entries);
    return (await entries.forceFetch(key, { context: load })).value as T;
  }

  clear(owner: object): void {
    this.#owners.delete(owner);
  }
}
