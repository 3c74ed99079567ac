import type { Pod, Warning } from '../objects/objects.ts';
import { readySince } from '../members/podState.ts';
import type { Reason } from '../rows/rows.ts';

export type WarningsOf = (uid: string) => readonly Warning[];

/** After the first 25 events of an object, client-go sends only one every five minutes (tools/record/events_cache.go). */
const MAX_EVENT_INTERVAL = 5 * 60_000;

export function latestReason(
  warnings: readonly Warning[],
  matches: (warning: Warning) => boolean,
): readonly Reason[] {
  const [latest] = newestWarnings(warnings.filter(matches), 1);
  return latest ? [{ code: 'event', reason: latest.reason, message: latest.message }] : [];
}

/**
 * Returns why the controller can't create a missing pod. Prefers an event about this pod. An event about another pod also counts, because
 * the controller stops at the first failure. Such an event is ignored if a pod has been created since.
 */
export function creationFailure(
  warnings: readonly Warning[],
  pods: readonly Pod[],
  isAbout: (warning: Warning) => boolean,
): readonly Reason[] {
  const own = latestReason(warnings, isAbout);
  if (own.length > 0 || warnings.length === 0) return own;
  const created = pods.reduce((latest, pod) => Math.max(latest, pod.meta.created), 0);
  return latestReason(
    warnings,
    ({ reason, last }) => reason === 'FailedCreate' && created <= last + MAX_EVENT_INTERVAL,
  );
}

/** Times are rounded to seconds. In a tie, the name decides: it ends with the time of the first occurrence, which is usually the cause. */
export function newestWarnings(warnings: readonly Warning[], limit: number): readonly Warning[] {
  return [...warnings]
    .sort((a, b) => b.last - a.last || (a.meta.name < b.meta.name ? -1 : 1))
    .slice(0, limit);
}

/** Returns whether the pod has been scheduled or become Ready since the warning. The Ready timestamp is rounded down to seconds. */
export function isResolved({ reason, last }: Warning, pod: Pod): boolean {
  if (reason === 'FailedScheduling' && pod.nodeName !== undefined) return true;
  return last < (readySince(pod) ?? -Infinity) + 1000;
}
