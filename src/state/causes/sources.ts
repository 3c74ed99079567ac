import * as l10n from '@vscode/l10n';
import { formatDuration, timeText } from '../../base/duration.ts';
import type { Claim, Node, Pod, Warning } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import type { NetworkSources } from './networkReasons.ts';
import type { Reason } from './reason.ts';

/** The objects that can explain the state of a pod. */
export interface PodSources extends NetworkSources {
  warningsOf(uid: string): readonly Warning[];
  /** Returns undefined if the claim doesn't exist or can't be listed. */
  claim(namespace: string, name: string): Claim | undefined;
  /** All nodes, sorted. Undefined if they can't be listed. */
  readonly nodes?: readonly Node[] | undefined;
  /** Returns what was read on demand about a pod. */
  podEvidenceOf?(uid: string): PodEvidence | undefined;
  /** Returns the events about evicted pods in a namespace, if they were read. */
  evictionsLike?(pod: Pod['meta']): readonly Warning[];
  /** See `RejectedPods.of`. */
  rejectedPod?(setUid: string, member: string): Pod | undefined;
}

/**
 * Times are rounded to seconds. In a tie, the name decides: it ends with the time of the first occurrence,
 * which is usually the cause.
 */
export function newestWarnings(warnings: readonly Warning[], limit: number): readonly Warning[] {
  return warnings.toSorted((a, b) => b.last - a.last || (a.meta.name < b.meta.name ? -1 : 1)).slice(0, limit);
}

export function latestWarning(warnings: readonly Warning[], matches: (warning: Warning) => boolean) {
  return newestWarnings(warnings.filter(matches), 1)[0];
}

export function latestReason(
  warnings: readonly Warning[],
  matches: (warning: Warning) => boolean,
): readonly Reason[] {
  const latest = latestWarning(warnings, matches);
  if (!latest) return [];
  const { reason, message, container } = latest;
  return [{ type: 'event', reason, message, ...(container && { container }) }];
}

/** Formats a time (ms since 1970) like kubectl. */
export function utcText(time: number): string {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return '<invalid>';
  return date.toISOString().replace(/\.\d+/, '');
}

export function sinceText(time: number): string {
  return l10n.t('Since {0}.', timeText(time, 'short'));
}

/** Returns a duration in whole minutes, so that a row doesn't change more often. */
export function minutesText(since: number, now: number): string {
  return formatDuration(Math.max(1, Math.floor((now - since) / 60_000)) * 60_000);
}
