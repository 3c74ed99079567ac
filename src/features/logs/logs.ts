import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';

/** The names of one container or of all. If empty, the first container of each pod is used. */
export type Containers = readonly string[];

/** Returns whether the choice is *All containers*, which includes those that an update adds later. */
export function isAll(containers: Containers): boolean {
  return containers.length > 1;
}

/** The pods whose logs are merged: specific ones, or all current and future pods of a set. */
export type LogPods =
  | { readonly pods: readonly { readonly pod: PodRef; readonly containers: Containers }[] }
  | { readonly set: SetRef; readonly containers: Containers };

/** The lines that are requested from the server. Times in ms since 1970. */
export interface LogRange {
  /** The start time. If 0, all lines are requested. If omitted, only the latest lines are requested. */
  readonly since?: number;
  /** The end time. If omitted, new lines keep streaming. */
  readonly until?: number;
  /** Requests the log from before the container's last restart. */
  readonly previous?: boolean;
}

export function isFollowed({ previous, until }: LogRange = {}): boolean {
  return !previous && until === undefined;
}

/** Says which lines a range leaves out. */
export function rangeTexts({ since, until, previous }: LogRange): readonly string[] {
  const time = (at: number): string => new Date(at).toISOString();
  return [
    ...(previous ? [l10n.t('Only lines from before the last restart')] : []),
    ...(since ? [l10n.t('Only lines since {0}', time(since))] : []),
    ...(until === undefined ? [] : [l10n.t('Only lines until {0}', time(until))]),
  ];
}

/** What a tab shows. It never changes, because Kubernetes may no longer have the lines that were read. */
export interface LogSource {
  /** The start of the tab's title, such as `web-0`. */
  readonly name: string;
  readonly of: LogPods;
  readonly range: LogRange;
}

export function refsOf(of: LogPods): readonly (PodRef | SetRef)[] {
  return 'set' in of ? [of.set] : of.pods.map(({ pod }) => pod);
}

/** Returns a text that is the same for two sources if they have the same lines. */
export function sourceId({ of, range: { since, until, previous = false } }: LogSource): string {
  const parts = 'set' in of ? [{ ref: of.set, ...of }] : of.pods.map((one) => ({ ref: one.pod, ...one }));
  // *All containers* is the same log after an update has added one.
  const names = parts.map(({ ref, containers }) => [
    ref.context,
    ref.namespace,
    ref.name,
    isAll(containers) || containers,
  ]);
  return JSON.stringify(['set' in of && of.set.kind, names, since, until, previous]);
}

/** Returns the first lines of a tab or saved file: one notice for each namespace and container. */
export function headingOf(of: LogPods): readonly string[] {
  const line = (subject: string, place: string): string => `[${visible(`${subject} · ${place}`)}]`;
  if ('set' in of) return [line(`${of.set.kind} ${of.set.name}`, placeText(of.set, of.containers))];
  const byPlace = Map.groupBy(of.pods, ({ pod, containers }) => placeText(pod, containers));
  return [...byPlace].map(([place, pods]) => {
    const names = pods.map(({ pod }) => pod.name).join(', ');
    return line(pods.length === 1 ? l10n.t('Pod {0}', names) : l10n.t('Pods {0}', names), place);
  });
}

function placeText({ context, namespace }: PodRef | SetRef, containers: Containers): string {
  const [name] = containers;
  const one = name === undefined ? l10n.t('first container') : l10n.t('container {0}', name);
  const chosen = isAll(containers) ? l10n.t('all containers') : one;
  return l10n.t('{0} · namespace {1} · context {2}', chosen, namespace, context);
}

/** Returns whether each line starts with the name of its pod. */
export function isMerged(of: LogPods): boolean {
  return 'set' in of || of.pods.length > 1 || of.pods.some(({ containers }) => isAll(containers));
}

/**
 * Returns the title of a tab, such as `web-0.previous.log` or `web.since-10h15 (prod).pods.log`. *Save Log*
 * proposes it as a file name, so it has no colon. `marks` tell it from other tabs.
 */
export function logTitle({ name, of, range }: LogSource, now: number, marks: readonly string[] = []): string {
  const parts = [name, range.previous && 'previous', timesInTitle(range, now)].filter(Boolean);
  return `${parts.join('.')}${marks.length > 0 ? ` (${marks.join(', ')})` : ''}${isMerged(of) ? '.pods' : ''}.log`;
}

function timesInTitle({ since, until }: LogRange, now: number): string {
  if (since === undefined) return '';
  if (until !== undefined) return `${localTime(since, now)}-to-${localTime(until, since)}`;
  return since === 0 ? 'everything' : `since-${localTime(since, now)}`;
}

/** Returns `10h15`, or `2026-05-01-10h15` unless that is on the same day as `base`. */
function localTime(at: number, base: number): string {
  const local = (ms: number): string =>
    new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString();
  const [date, time] = [local(at).slice(0, 10), local(at).slice(11, 16).replace(':', 'h')];
  return local(base).startsWith(date) ? time : `${date}-${time}`;
}

export interface LogView {
  /** See {@link parseFilter}. */
  readonly filter: string;
  readonly timestamps: boolean;
  /** Shows JSON lines as they were written. */
  readonly raw?: boolean;
  /** While true, new lines aren't shown. Earlier lines can still be loaded. */
  readonly paused: boolean;
}

export interface OpenLog {
  readonly id: string;
  readonly of: LogPods;
  readonly range: LogRange;
  /** The ID of the log from whose tab this one was opened. It knows the successors of deleted pods. */
  readonly origin?: string;
  readonly view: LogView;
  /** The folder for the temporary file that stores the full log. */
  readonly folder: string;
}

interface LogFilter {
  /** Shows only lines that don't match. */
  readonly isExcluding: boolean;
  readonly text: string;
  /** The regular expression's flags. Undefined if `text` is plain text. */
  readonly flags?: string;
}

/** Characters that a path doesn't have. A dot and `{name}` are common in paths. */
const NOT_IN_PATH = /[\s\\^$|?*+()[\]]|\{\d/;

/**
 * Parses a filter: a text or `/regular expression/flags`. A `!` at the start excludes matching lines.
 * A path such as `/api/` or `/api/ms` is a text, but `/api/i` is an expression.
 */
export function parseFilter(filter: string): LogFilter {
  const isExcluding = filter.startsWith('!');
  const text = isExcluding ? filter.slice(1) : filter;
  const end = text.lastIndexOf('/');
  const flags = text.slice(end + 1);
  const hasSlashes = end >= 2 && text.startsWith('/') && /^[imsu]*$/.test(flags);
  const isExpression = hasSlashes && (flags === 'i' || NOT_IN_PATH.test(text));
  return isExpression ? { isExcluding, text: text.slice(1, end), flags } : { isExcluding, text };
}

/** Returns the syntax error in a filter's regular expression, if there is one. */
export function filterProblem(filter: string): string | undefined {
  const { text, flags } = parseFilter(filter);
  if (flags === undefined) return undefined;
  try {
    // eslint-disable-next-line no-restricted-globals -- Only checks the syntax. Searches have a time limit.
    new RegExp(text, flags);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

export interface ShownLine {
  readonly text: string;
  /**
   * The offset after the line in the stored log, which identifies it in every view. The pieces of a long line
   * share it. It is 0 for a notice before the lines, and Infinity for one after them.
   */
  readonly end: number;
}

export interface LogPart {
  readonly text: string;
  /** The {@link ShownLine.end} of each line of `text`. Notices after the last line need none. */
  readonly ends?: readonly number[];
  /** If present, `text` replaces the whole log. `later` means that earlier lines are omitted. */
  readonly starts?: 'first' | 'later';
  /** True if the user has changed the view. The text is then shown immediately. */
  readonly isNewView?: boolean;
  /** A notice about the whole log, which the editor repeats if it omits earlier lines. */
  readonly caveat?: string;
}

/** Parses local times such as `10:15`, `10:15 - 10:30` or `2026-05-01 22:00 - 2026-05-02 06:00`. */
export function parseRange(text: string, now: number): LogRange | undefined {
  const [start = '', end, ...more] = text.split(/ - |–/).map((part) => part.trim());
  const since = [parseTime(start, now), parseTime(start, now, -1)].find((at) => at <= now);
  if (since === undefined || more.length > 0) return undefined;
  if (end === undefined) return { since };
  // A range can include midnight, unless it starts today.
  const days = parseTime('0:00', now) > since ? [0, 1] : [0];
  const until = days.map((offset) => parseTime(end, since, offset)).find((at) => at > since);
  return until === undefined ? undefined : { since, until };
}

/** Parses a time, or returns NaN. If the date is omitted, uses the date that is `days` after `base`. */
function parseTime(text: string, base: number, days = 0): number {
  const [, date, hour, rest = ''] = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d?)(:\d\d(?::\d\d)?)$/.exec(text) ?? [];
  if (hour === undefined) return NaN;
  const local = new Date(base);
  const day = new Date(Date.UTC(local.getFullYear(), local.getMonth(), local.getDate() + days));
  return Date.parse(`${date ?? day.toISOString().slice(0, 10)}T${hour.padStart(2, '0')}${rest}`);
}

/** The maximum size of the text in the editor. The character limit matters only for very long lines. */
export const SHOWN = { lines: 5_000, characters: 2 << 20 };

export function latestLines(lines: readonly ShownLine[], limit: typeof SHOWN): readonly ShownLine[] {
  const first = Math.max(0, lines.length - limit.lines);
  let from = lines.length;
  for (let size = 0; from > first; from--) {
    size += lines[from - 1]?.text.length ?? 0;
    if (size > limit.characters) break;
  }
  return from === 0 ? lines : lines.slice(from);
}
