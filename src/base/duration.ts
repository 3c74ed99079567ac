const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const YEAR = 365 * DAY;

/** Units for durations below `limit`. */
interface Step {
  readonly limit: number;
  readonly unit: readonly [ms: number, letter: string];
  readonly rest?: readonly [ms: number, letter: string];
}

const STEPS: readonly Step[] = [
  { limit: 2 * MINUTE, unit: [SECOND, 's'] },
  { limit: 10 * MINUTE, unit: [MINUTE, 'm'], rest: [SECOND, 's'] },
  { limit: 3 * HOUR, unit: [MINUTE, 'm'] },
  { limit: 8 * HOUR, unit: [HOUR, 'h'], rest: [MINUTE, 'm'] },
  { limit: 2 * DAY, unit: [HOUR, 'h'] },
  { limit: 8 * DAY, unit: [DAY, 'd'], rest: [HOUR, 'h'] },
  { limit: 2 * YEAR, unit: [DAY, 'd'] },
  { limit: 8 * YEAR, unit: [YEAR, 'y'], rest: [DAY, 'd'] },
  { limit: Infinity, unit: [YEAR, 'y'] },
];

/** Formats ms like kubectl's AGE: `95s`, `5m10s`, `3h`, `7d4h` (HumanDuration in k8s.io/apimachinery). */
export function formatDuration(ms: number): string {
  if (ms <= -2 * SECOND) return '<invalid>';
  if (ms < 0) return '0s';
  const { unit, rest } = STEPS.find((step) => ms < step.limit) as Step;
  const whole = Math.floor(ms / unit[0]);
  const left = rest ? Math.floor((ms - whole * unit[0]) / rest[0]) : 0;
  return rest && left > 0 ? `${whole}${unit[1]}${left}${rest[1]}` : `${whole}${unit[1]}`;
}

/** Formats ms since 1970 for the user's locale. Omits today's date. A `short` time has no seconds. */
export function timeText(at: number, timeStyle: 'short' | 'medium' = 'medium'): string {
  const time = new Date(at);
  if (time.toDateString() === new Date().toDateString())
    return time.toLocaleTimeString(undefined, { timeStyle });
  return time.toLocaleString(undefined, { dateStyle: 'medium', timeStyle });
}
