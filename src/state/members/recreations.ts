import { LRUCache } from 'lru-cache';
import type { Pod } from '../objects/objects.ts';
import { estimateStateStart, ROUNDING_MS } from './podHistory.ts';
import { podState } from './podState.ts';

interface Deletion {
  readonly podUid: string;
  /** When the pod began to terminate (ms since 1970). */
  readonly since: number;
  /** When it was seen to be gone. */
  readonly goneAt?: number;
}

const MAX_ENTRIES = 10_000;

/**
 * Controllers replace a pod at once. If its successor is created later than this (ms), the set may not have
 * wanted a pod in between, or the watch was interrupted.
 */
const MAX_VACANCY = 10_000;

/**
 * Measures how long the last re-creation of each pod took: from the deletion of the old pod until the new one
 * is ready. Pods are identified by the key of their row, because the UID changes. Times are in ms since 1970.
 */
export class Recreations {
  readonly #deletions = new LRUCache<string, Deletion>({ max: MAX_ENTRIES });
  readonly #durations = new LRUCache<string, number>({ max: MAX_ENTRIES });

  /** Whether a pod was deleted, and its successor isn't ready yet. */
  get isWaiting(): boolean {
    return this.#deletions.size > 0;
  }

  changed(key: string, pod: Pod, now: number): void {
    const { state } = podState(pod, now, 0);
    if (state === 'terminating') return void this.#deletionOf(key, pod, now);
    const deletion = this.#deletions.peek(key);
    if (state !== 'ready' || !deletion || deletion.podUid === pod.meta.uid) return;
    this.#deletions.delete(key);
    const { since, goneAt } = deletion;
    const { created } = pod.meta;
    // After an outage, a deletion can be noticed when the successor already exists.
    const isReplacement =
      created > since - ROUNDING_MS && Math.abs(created - (goneAt ?? created)) <= MAX_VACANCY;
    const readyAt = estimateStateStart(pod, state, now);
    if (isReplacement && readyAt > since) this.#durations.set(key, readyAt - since);
  }

  removed(key: string, pod: Pod, now: number): void {
    this.#deletions.set(key, { ...this.#deletionOf(key, pod, now), goneAt: now });
  }

  /** Records that a pod has no successor, as after a scale-down. */
  forget(key: string): void {
    this.#deletions.delete(key);
    this.#durations.delete(key);
  }

  /** Returns the duration in ms, or undefined if no re-creation was observed or one is in progress. */
  duration(key: string): number | undefined {
    return this.#durations.peek(key);
  }

  #deletionOf(key: string, pod: Pod, now: number): Deletion {
    const known = this.#deletions.peek(key);
    if (known?.podUid === pod.meta.uid) return known;
    const deletion = { podUid: pod.meta.uid, since: estimateStateStart(pod, 'terminating', now) };
    this.#durations.delete(key);
    this.#deletions.set(key, deletion);
    return deletion;
  }
}
