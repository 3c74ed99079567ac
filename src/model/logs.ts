import type { PodRef, SetRef } from './rows.ts';

/** The names of containers. If empty, the first container of each pod is used. */
type Containers = readonly string[];

/** The pods whose logs are merged. These are either specific pods, or all current and future pods of a set. */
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

/** Determines which lines are shown. */
export interface LogView {
  /** See {@link parseFilter}. */
  readonly filter: string;
  readonly timestamps: boolean;
  /** While true, new lines aren't shown. Earlier lines can still be loaded. */
  readonly paused: boolean;
}

export interface OpenLog {
  readonly id: string;
  readonly of: LogPods;
  readonly range: LogRange;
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

/** Parses a filter: a text or `/regular expression/flags`. A `!` at the start excludes matching lines. */
export function parseFilter(filter: string): LogFilter {
  const isExcluding = filter.startsWith('!');
  const text = isExcluding ? filter.slice(1) : filter;
  const end = text.lastIndexOf('/');
  const flags = text.slice(end + 1);
  if (end < 2 || !text.startsWith('/') || !/^[imsu]*$/.test(flags)) return { isExcluding, text };
  return { isExcluding, text: text.slice(1, end), flags };
}

/** Text for the editor. */
export interface LogPart {
  readonly text: string;
  /**
   * If present, `text` replaces the whole log. The value is `first` if the text starts at the log's first line, and `later` if earlier
   * lines are omitted.
   */
  readonly starts?: 'first' | 'later';
  /** True if the user has changed the view. The text is then shown immediately. */
  readonly isNewView?: boolean;
}

/** Parses local times such as `10:15`, `10:15 - 10:30` or `2026-05-01 22:00 - 2026-05-02 06:00`. Returns undefined if they are invalid. */
export function parseRange(text: string, now: number): LogRange | undefined {
  const times = text.split(/ - |–/).map((part) => parseTime(part.trim(), now));
  const [since, until] = times;
  if (since === undefined || times.length > 2 || since > now) return undefined;
  if (times.length === 1) return { since };
  return until === undefined || until <= since ? undefined : { since, until };
}

/** Parses a time. If the date is omitted, assumes that the time is within the last 24 hours. */
function parseTime(text: string, now: number): number | undefined {
  const [, date, time = ''] = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d:\d\d(?::\d\d)?)$/.exec(text) ?? [];
  const today = new Date(now);
  const day = new Date(now - today.getTimezoneOffset() * 60_000).toISOString().slice(0, 10);
  const at = Date.parse(`${date ?? day}T${time}`);
  if (Number.isNaN(at)) return undefined;
  return date === undefined && at > now ? at - 24 * 60 * 60_000 : at;
}
