import type { Phase } from '../../../state/members/podHistory.ts';
import type { Timeline } from '../page.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** The time ranges that users can choose, in ms. */
export const RANGES = [5 * MINUTE, 15 * MINUTE, HOUR, 6 * HOUR, 24 * HOUR] as const;

/** The part of a phase that is visible. */
export interface Segment {
  readonly phase: Phase;
  readonly from: number;
  readonly to: number;
}

/** The longest gap within a series of changes. A crashing container restarts every five minutes. */
const SERIES_GAP = 10 * MINUTE;

/** Returns a range that fits the latest series of changes and current problems, or else one hour. */
export function suggestRange(timelines: readonly Timeline[], now: number, revision?: string): number {
  const day = 24 * HOUR;
  const changes = timelines
    .flatMap(({ phases }) => {
      // The start of a pod with an older revision isn't part of the rollout.
      const started = phases.findIndex((phase) => phase.state === 'ready' && phase.revision !== revision);
      return phases.slice(started + 1).map((phase) => ({
        age: now - phase.since,
        isProblem: phase === phases.at(-1) && phase.state !== 'ready',
      }));
    })
    .filter(({ age }) => age < day)
    .sort((a, b) => a.age - b.age);
  let oldest = changes[0]?.age;
  if (oldest === undefined) return HOUR;
  for (const { age, isProblem } of changes) if (isProblem || age - oldest <= SERIES_GAP) oldest = age;
  return Math.min(day, Math.max(MINUTE / 2, oldest * 1.25));
}

export function segments(phases: readonly Phase[], from: number, now: number): readonly Segment[] {
  return phases.flatMap((phase, i) => {
    const next = phases[i + 1];
    const to = next?.since ?? now;
    if (to <= from && next) return [];
    return [{ phase, from: Math.max(from, phase.since), to: Math.max(from, to) }];
  });
}

const STEPS = [10_000, 30_000, MINUTE, 2 * MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR, 2 * HOUR, 6 * HOUR];

/**
 * Returns up to `most` axis ticks, placed at round times. `step` is the time between two ticks. `offset` is
 * local time minus UTC. Both are in ms.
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
