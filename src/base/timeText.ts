/** Formats a time (ms since 1970) for the user's locale. Omits the date if it is today. A `short` time has no seconds. */
export function timeText(at: number, timeStyle: 'short' | 'medium' = 'medium'): string {
  const time = new Date(at);
  if (time.toDateString() === new Date().toDateString())
    return time.toLocaleTimeString(undefined, { timeStyle });
  return time.toLocaleString(undefined, { dateStyle: 'medium', timeStyle });
}
