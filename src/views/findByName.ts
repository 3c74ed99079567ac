import { compareNames } from '../domain/names.ts';
import { compareEvents, type RecentEvent } from '../state/members/recentEvents.ts';
import type { Pod } from '../state/objects/objects.ts';
import type { SetRef } from '../state/objects/refs.ts';

interface Match {
  readonly set: SetRef;
  readonly pod?: Pod;
}

const MAX_MATCHES = 100;

/** Puts the sets with an event first, the most important one at the top. The others keep their order. */
export function recentFirst(
  sets: readonly SetRef[],
  eventOf: (set: SetRef) => RecentEvent | undefined,
): readonly SetRef[] {
  return sets
    .map((set) => ({ set, event: eventOf(set) }))
    .sort(({ event: a }, { event: b }) => (a && b ? compareEvents(a, b) : Number(!a) - Number(!b)))
    .map(({ set }) => set);
}

/**
 * Returns the sets and pods whose namespace or name contains each word of `text`. Exact names come first,
 * then sets, then pods. Without words, returns only sets. Sorts only the pods that it may return, because
 * there can be 150,000.
 */
export function findByName(
  text: string,
  sets: readonly SetRef[],
  podsOf: (set: SetRef) => readonly Pod[],
): readonly Match[] {
  const words = text
    .toLowerCase()
    .split(/[\s/]+/)
    .filter(Boolean);
  const exact: Match[] = [];
  const otherSets: Match[] = [];
  const otherPods: Match[] = [];
  for (const set of sets) {
    const wanted = words.filter((word) => !set.namespace.includes(word));
    const matches = (name: string): boolean => wanted.every((word) => name.includes(word));
    if (matches(set.name)) (words.includes(set.name) ? exact : otherSets).push({ set });
    if (words.length === 0) continue;
    const pods = podsOf(set).filter(({ meta }) => matches(meta.name));
    if (otherPods.length < MAX_MATCHES) pods.sort((a, b) => compareNames(a.meta.name, b.meta.name));
    for (const pod of pods) {
      const group = words.includes(pod.meta.name) ? exact : otherPods;
      if (group.length < MAX_MATCHES) group.push({ set, pod });
    }
  }
  return [...exact, ...otherSets, ...otherPods].slice(0, MAX_MATCHES);
}
