import { EVENT_ID, YAMLException, parseEvents, type Event } from 'js-yaml';

/** Thrown for documents that may be valid, but would take too long to process. `offset` is relative to the document. */
export class TooComplex extends Error {
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

const attempts = 20;
const maxDepth = 100;

/**
 * Parses one document into events. Like Kubernetes' parser, but unlike js-yaml, it accepts any indentation inside `[…]`, `{…}` and
 * quotes.
 *
 * @throws YAMLException, TooComplex
 */
export function readEvents(text: string): Event[] {
  let patched = text;
  for (let attempt = 0; ; attempt++) {
    try {
      const events = parseEvents(patched, { maxDepth });
      return patched === text ? events : events.map((event) => decodedFrom(text, event));
    } catch (thrown) {
      if (thrown instanceof YAMLException && thrown.reason.includes('maxDepth'))
        throw new TooComplex(`it is nested more than ${maxDepth} levels deep`, thrown.mark?.position ?? 0);
      const joined = attempt < attempts ? joinLine(patched, thrown) : undefined;
      if (joined === undefined) throw thrown;
      patched = joined;
    }
  }
}

/** Joins the invalid line to the previous one. Spaces replace the line break, so that offsets stay the same. */
function joinLine(text: string, thrown: unknown): string | undefined {
  if (!(thrown instanceof YAMLException) || thrown.reason !== 'deficient indentation') return undefined;
  const token = thrown.mark?.position ?? 0;
  let start = token;
  let broken = false;
  for (;;) {
    while (start > 0 && /\s/.test(text.charAt(start - 1)))
      broken = /[\r\n]/.test(text.charAt(--start)) || broken;
    const comment = commentEndingAt(text, start);
    if (comment === undefined) break;
    start = comment;
  }
  return broken ? text.slice(0, start) + ' '.repeat(token - start) + text.slice(token) : undefined;
}

/** Returns the start of the comment that ends at `end`. A `#` inside quotes doesn't start a comment. */
function commentEndingAt(text: string, end: number): number | undefined {
  const line = text.slice(text.lastIndexOf('\n', end - 1) + 1, end);
  let single = 0;
  let double = 0;
  for (let i = 0; i < line.length; i++) {
    const c = line.charAt(i);
    if (c === "'") single++;
    else if (c === '"') double++;
    else if (c !== '#' || single % 2 === 1 || double % 2 === 1) continue;
    else if (i === 0 || /\s/.test(line.charAt(i - 1))) return end - line.length + i;
  }
  return undefined;
}

/** Forces js-yaml to decode a multi-line quoted scalar from the original text. */
function decodedFrom(text: string, event: Event): Event {
  if (event.type !== EVENT_ID.SCALAR || event.valueStart < 0) return event;
  return /[\r\n]/.test(text.slice(event.valueStart, event.valueEnd)) ? { ...event, fast: false } : event;
}
