import type { Phase, Timeline } from '../model/map.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** The time ranges that users can choose, in ms. */
export const RANGES = [5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, 24 * HOUR] as const;

/** The part of a phase that is visible. */
export interface Segment {
  readonly phase: Phase;
  readonly from: number;
  readonly to: number;
  readonly isLast: boolean;
}

/** Returns the shortest range that shows all changes from the last 24 hours. Returns one hour if there were none. */
export function suggestRange(timelines: Iterable<Timeline>, now: number): number {
  const day = RANGES[RANGES.length - 1] as number;
  let oldest = Infinity;
  for (const { phases } of timelines) {
    for (const { since } of phases) if (now - since < day) oldest = Math.min(oldest, since);
  }
  return oldest === Infinity ? HOUR : (RANGES.find((range) => now - oldest < range * 0.95) ?? day);
}

export function segments(phases: readonly Phase[], from: number, now: number): readonly Segment[] {
  return phases.flatMap((phase, i) => {
    const next = phases[i + 1];
    const to = next?.since ?? now;
    if (to <= from && next) return [];
    return [{ phase, from: Math.max(from, phase.since), to: Math.max(from, to), isLast: !next }];
  });
}

const STEPS = [10_000, 30_000, MINUTE, 2 * MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 2 * HOUR, 6 * HOUR];

/**
 * Returns up to `most` axis ticks, placed at round times. `step` is the time between two ticks. `offset` is local time minus UTC. Both are
 * in ms.
 */
export function ticks(
  [from, to]: readonly [number, number],
  most: number,
  offset: number,
): { readonly step: number; readonly times: readonly number[] } {
  const step = STEPS.find((size) => (to - from) / size <= most) ?? 6 * HOUR;
  const times: number[] = [];
  for (let at = Math.ceil((from + offset) / step) * step - offset; at <= to; at += step) times.push(at);
  return { step, times };
}
