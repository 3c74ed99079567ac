import { anyOf } from '../../base/patterns.ts';

// A log doesn't mark where its entries begin, so these rules guess from the start of each line.

/** The number of characters that decide what a line is. */
const HEAD = 200;
/** The maximum number of lines between an exception and its first frame. */
const MESSAGE_LINES = 10;

/** `  at a.B.c(B.java:1)`, `  File "x.py", line 1` or `  ... 3 more` */
const FRAME = /^\s+(?:at [^\d\s]|File "|\.\.\. \d+ (?:more|common frames))/;
const CAUSE = /^\s*(?:Caused by|Suppressed): /;
const PYTHON_START = /^Traceback \(most recent call last\):/;

/** `java.io.IOException: disk full` or `thread 'main' panicked at`. Its message can have several lines. */
const EXCEPTION = anyOf(
  /^[a-zA-Z]\w*\.[\w.$]*(?:Exception|Error|Throwable)(?:\$\w+)?(?::|$)/,
  /^Exception in thread "/,
  /^thread '[^']*' (?:\(\d+\) )?panicked at /,
);

/** The other lines of stack traces that aren't indented. */
const TRACE_LINE = anyOf(
  /^\w*(?:Exception|Error)(?::|$| \[)/, // TypeError: oops
  /^(?:During handling of the above|The above exception was) /,
  /^(?:panic: |goroutine \d+ |created by |\[signal )/,
  /^[a-z][\w/-]*\.[a-z(A-Z][\w/.*)-]*(?:\(|$)/, // main.(*T).run(0x1)
  /^ ?(?:---> |--- End of )/,
  /^(?:Stack trace:|stack backtrace:|#\d+ )/,
  /^[}\]]?$/,
);

/** A line that starts with a level or JSON, or has a time near its start. */
const ENTRY = anyOf(
  /^[\s[]*(?:trace|debug|info|notice|warn|warning|error|severe|fatal|critical)\b/i,
  /^.{0,40}\d\d:\d\d:\d\d/i,
  /^\{"/i,
);

/** The lines from a match on. `position` says what the last of them was. */
export interface Entry {
  /** The indent of the match. */
  readonly indent: number;
  readonly position:
    | { readonly type: 'text' | 'matchedFrame' | 'pythonFrames' }
    | { readonly type: 'message'; readonly linesLeft: number };
}

export function beginEntry(line: string): Entry {
  const head = line.slice(0, HEAD);
  const position = FRAME.test(head) ? { type: 'matchedFrame' as const } : tracePosition(head);
  return { indent: indentOf(head), position: position ?? { type: 'text' } };
}

/** Returns the entry with one more line, if that line probably belongs to it. */
export function withProbableLine(entry: Entry, line: string): Entry | undefined {
  const position = nextPosition(entry, line.slice(0, HEAD));
  return position && { ...entry, position };
}

/** Like {@link withProbableLine}, but only for a line that can't be an entry of its own. */
export function withCertainLine(entry: Entry, line: string): Entry | undefined {
  const head = line.slice(0, HEAD);
  return entry.position.type !== 'matchedFrame' && (FRAME.test(head) || CAUSE.test(head)) ? entry : undefined;
}

function nextPosition({ indent, position }: Entry, head: string): Entry['position'] | undefined {
  // One space can be the padding of a level, as in log4j's `%5p`.
  const isDeeper = indentOf(head) > indent + 1;
  if (position.type === 'matchedFrame') return isDeeper ? position : undefined;
  const isPython = position.type === 'pythonFrames';
  // Python prints the source line of each frame, and ends with an exception of any name.
  if (isPython && indentOf(head) > 0) return position;
  const inTrace = tracePosition(head);
  if (inTrace) return isPython && inTrace.type === 'message' ? { type: 'text' } : inTrace;
  // The indented details of a message can quote a time.
  if (ENTRY.test(head) && !(position.type === 'message' && isDeeper)) return undefined;
  if (position.type === 'message' && position.linesLeft > 0)
    return { type: 'message', linesLeft: position.linesLeft - 1 };
  return isDeeper || isPython ? { type: 'text' } : undefined;
}

/** Returns undefined unless the line looks like a part of a stack trace. */
function tracePosition(head: string): Entry['position'] | undefined {
  if (PYTHON_START.test(head)) return { type: 'pythonFrames' };
  if (EXCEPTION.test(head) || CAUSE.test(head)) return { type: 'message', linesLeft: MESSAGE_LINES };
  return FRAME.test(head) || TRACE_LINE.test(head) ? { type: 'text' } : undefined;
}

function indentOf(line: string): number {
  return line.slice(0, line.length - line.trimStart().length).replaceAll('\t', '    ').length;
}
