import { LRUCache } from 'lru-cache';
import type { MemberState } from './memberState.ts';

interface Deletion {
  readonly podUid: string;
  /** When the deletion was observed (ms). */
  readonly since: number;
}

const MAX_ENTRIES = 10_000;

/**
 * Measures how long the last re-creation of each pod took: from the deletion of the old pod until the new one
 * is ready. Pods are identified by the key of their row, because the UID changes.
 */
export class Recreations {
  readonly #deletions = new LRUCache<string, Deletion>({ max: MAX_ENTRIES });
  readonly #durations = new LRUCache<string, number>({ max: MAX_ENTRIES });

  /** Whether a pod was deleted, and its successor isn't ready yet. */
  get isWaiting(): boolean {
    return this.#deletions.size > 0;
  }

  changed(key: string, podUid: string, state: MemberState, now: number): void {
    if (state === 'terminating') return this.removed(key, podUid, now);
    const deletion = this.#deletions.peek(key);
    if (state !== 'ready' || !deletion || deletion.podUid === podUid) return;
    this.#deletions.delete(key);
    this.#durations.set(key, now - deletion.since);
  }

  removed(key: string, podUid: string, now: number): void {
    if (this.#deletions.peek(key)?.podUid === podUid) return;
    this.#durations.delete(key);
    this.#deletions.set(key, { podUid, since: now });
  }

  /** Returns the duration in ms, or undefined if no re-creation was observed or one is in progress. */
  duration(key: string): number | undefined {
    return this.#durations.peek(key);
  }
}
