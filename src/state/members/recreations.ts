import type { MemberState } from './memberState.ts';

interface Deletion {
  readonly podUid: string;
  /** When the deletion was observed (ms). */
  readonly since: number;
}

const MAX_ENTRIES = 10_000;

/**
 * Measures how long the last re-creation of each pod took: from the deletion of the old pod until the new one is ready. Pods are
 * identified by the key of their row, because the UID changes.
 */
export class Recreations {
  readonly #deletions = new Map<string, Deletion>();
  readonly #durations = new Map<string, number>();

  /** Whether a pod was deleted, and its successor isn't ready yet. */
  get isWaiting(): boolean {
    return this.#deletions.size > 0;
  }

  changed(key: string, podUid: string, state: MemberState, now: number): void {
    const deletion = this.#deletions.get(key);
    if (state === 'terminating') {
      if (deletion?.podUid !== podUid) this.#begin(key, podUid, now);
      return;
    }
    if (state !== 'ready' || !deletion || deletion.podUid === podUid) return;
    this.#deletions.delete(key);
    setLimited(this.#durations, key, now - deletion.since);
  }

  removed(key: string, podUid: string, now: number): void {
    if (this.#deletions.get(key)?.podUid !== podUid) this.#begin(key, podUid, now);
  }

  /** Returns the duration in ms. Returns undefined if no re-creation was observed, or if one is in progress. */
  duration(key: string): number | undefined {
    return this.#durations.get(key);
  }

  #begin(key: string, podUid: string, now: number): void {
    this.#durations.delete(key);
    setLimited(this.#deletions, key, { podUid, since: now });
  }
}

function setLimited<T>(map: Map<string, T>, key: string, value: T): void {
  map.delete(key);
  map.set(key, value);
  if (map.size <= MAX_ENTRIES) return;
  for (const oldest of map.keys()) {
    map.delete(oldest);
    return;
  }
}
