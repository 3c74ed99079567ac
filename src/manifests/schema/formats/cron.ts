import * as l10n from '@vscode/l10n';

// The syntax of cron schedules follows `ParseStandard` in github.com/robfig/cron: five fields, or a word that
// starts with `@`.

interface Field {
  readonly name: () => string;
  readonly least: number;
  readonly most: number;
  readonly words: readonly string[];
}

const fields: readonly Field[] = [
  { name: () => l10n.t('minute'), least: 0, most: 59, words: [] },
  { name: () => l10n.t('hour'), least: 0, most: 23, words: [] },
  { name: () => l10n.t('day of month'), least: 1, most: 31, words: [] },
  {
    name: () => l10n.t('month'),
    least: 1,
    most: 12,
    words: ['', 'jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'],
  },
  {
    name: () => l10n.t('day of week'),
    least: 0,
    most: 6,
    words: ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'],
  },
];

const cronWords = ['@yearly', '@annually', '@monthly', '@weekly', '@daily', '@midnight', '@hourly'];
const duration = /^[-+]?(?:0|(?:(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:ns|us|µs|μs|ms|s|m|h))+)$/;

/** Returns what is wrong with a schedule, as a clause. */
export function cronFault(schedule: string): string | undefined {
  // This check comes from `validateScheduleFormat`.
  if (schedule.includes('TZ')) return l10n.t('set the time zone in timeZone instead');
  if (schedule.startsWith('@')) return wordFault(schedule);
  const parts = schedule.split(/\s+/).filter((part) => part !== '');
  if (parts.length !== 5) {
    return l10n.t(
      'expected 5 fields (minute, hour, day of month, month, day of week), found {0}',
      parts.length,
    );
  }
  for (const [i, field] of fields.entries()) {
    for (const range of (parts[i] ?? '').split(',')) {
      const fault = range === '' ? undefined : rangeFault(range, field);
      if (fault !== undefined) return fault;
    }
  }
  return undefined;
}

function wordFault(schedule: string): string | undefined {
  if (cronWords.includes(schedule)) return undefined;
  if (!schedule.startsWith('@every ')) return l10n.t('use one of {0}', cronWords.join(', '));
  return duration.test(schedule.slice('@every '.length))
    ? undefined
    : l10n.t('write the interval like 1h30m');
}

/** Checks `*`, `5` or `1-5`, optionally with `/step`. */
function rangeFault(range: string, field: Field): string | undefined {
  const parts = range.split('/');
  const step = parts.length === 2 ? plainNumber(parts[1] ?? '') : 1;
  const ends = parseRange(parts[0] ?? '', field, parts.length === 2);
  if (parts.length > 2 || !ends || step === undefined || step === 0) {
    return l10n.t('"{0}" isn\'t a valid {1}', range, field.name());
  }
  const [start, end] = ends;
  if (start < field.least || end > field.most) {
    return l10n.t('{0} must be between {1} and {2}', field.name(), field.least, field.most);
  }
  return start > end ? l10n.t('the range {0} ends before it starts', range) : undefined;
}

/**
 * Returns the first and last values of a range. Ignores any text after `*`, as the Go parser does. A single
 * number with a step, such as `5/10`, means a range from that number to the maximum.
 */
function parseRange(text: string, field: Field, stepped: boolean): readonly [number, number] | undefined {
  const ends = text.split('-');
  if (ends[0] === '*' || ends[0] === '?') return [field.least, field.most];
  const start = parseValue(ends[0] ?? '', field);
  const end = stepped && ends.length === 1 ? field.most : parseValue(ends.at(-1) ?? '', field);
  return start === undefined || end === undefined || ends.length > 2 ? undefined : [start, end];
}

function plainNumber(text: string): number | undefined {
  return /^\+?[0-9]{1,18}$/.test(text) ? Number(text) : undefined;
}

function parseValue(text: string, { words }: Field): number | undefined {
  const word = text === '' ? -1 : words.indexOf(text.toLowerCase());
  return word >= 0 ? word : plainNumber(text);
}

/** Returns the schedule that was probably meant, or all macros if the text starts with `@`. */
export function meantSchedule(schedule: string): string | readonly string[] | undefined {
  if (schedule.startsWith('@')) return cronWords;
  const parts = schedule.trim().split(/\s+/);
  // If there are six fields, the first one is the seconds.
  const five = parts.length === 6 ? parts.slice(1) : parts;
  const days = five[4]?.replace(/^7$/, '0') ?? '';
  const meant = [...five.slice(0, 4), days].join(' ');
  return meant !== schedule && cronFault(meant) === undefined ? meant : undefined;
}
