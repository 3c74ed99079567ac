import type { TextRange } from '../../base/text.ts';
import { closingQuote } from '../yaml/scalars.ts';

/**
 * A line in YAML's block style. The document can contain syntax errors. Columns start at 0. Offsets count
 * from the start of the file.
 */
export interface Line extends TextRange {
  /** The column where the line's text starts, or -1 for blank lines, comments and document markers. */
  readonly indent: number;
  /** The column of each leading dash. */
  readonly dashes: readonly number[];
  /** The column where the content starts, after any leading dashes. */
  readonly column: number;
  readonly key: string | undefined;
  readonly keyRange: TextRange;
  /** The text after the colon, or the whole line if it has no key. Comments are removed. */
  readonly value: string;
  readonly valueStart: number;
}

const quotedKey = /^("(?:[^"\\]|\\.)*"|'(?:[^']|'')*')[ \t]*:(?=[ \t]|$)/;
const plainKey = /^[^\s#'"[\]{},&*!|>%@`]/;
/** Matches the colon after a plain key, or the start of a comment. */
const keyEnd = /:(?=[ \t]|$)|(?<=\s)#/;

export function parseLines(text: string, { start, end }: TextRange): Line[] {
  const lines: Line[] = [];
  for (let at = start; at <= end;) {
    const found = text.indexOf('\n', at);
    const next = found < 0 || found >= end ? end + 1 : found + 1;
    let stop = Math.min(next - 1, end);
    if (text.charAt(stop - 1) === '\r' && stop > at) stop--;
    lines.push(parseLine(text, at, stop));
    at = next;
  }
  return lines;
}

function parseLine(text: string, start: number, end: number): Line {
  const whole = text.slice(start, end);
  const indent = whole.search(/[^ \uFEFF]/);
  const rest = indent < 0 ? '' : whole.slice(indent);
  if (rest.trim() === '' || rest.startsWith('#') || /^(?:---|\.\.\.)(?:\s|$)/.test(whole)) {
    const nowhere = { start: end, end };
    return {
      start,
      end,
      indent: -1,
      dashes: [],
      column: -1,
      key: undefined,
      keyRange: nowhere,
      value: '',
      valueStart: end,
    };
  }
  const dashes: number[] = [];
  let column = indent;
  for (let dash; (dash = /^-(?:[ \t]+|$)/.exec(whole.slice(column))); column += dash[0].length) {
    dashes.push(column);
    if (column + dash[0].length >= whole.length && dash[0].length === 1) {
      column += 2;
      break;
    }
  }
  const { colon = 0, written } = parseKey(whole.slice(column)) ?? {};
  const from = column + colon;
  const blanks = colon > 0 ? (/^[ \t]*/.exec(whole.slice(from))?.[0].length ?? 0) : 0;
  const valueStart = Math.min(start + from + blanks, end);
  return {
    start,
    end,
    indent,
    dashes,
    column,
    key: written === undefined ? undefined : unquoted(written),
    keyRange: { start: start + column, end: start + column + (written?.length ?? 0) },
    value: withoutComment(text.slice(valueStart, end)),
    valueStart,
  };
}

/** Returns the key that `text` starts with, and the offset just past the colon. */
function parseKey(text: string): { readonly written: string; readonly colon: number } | undefined {
  const quoted = quotedKey.exec(text);
  if (quoted) return { written: quoted[1] ?? '', colon: quoted[0].length };
  if (!plainKey.test(text)) return undefined;
  const end = 1 + text.slice(1).search(keyEnd);
  if (text.charAt(end) !== ':' || end === 0) return undefined;
  return { written: text.slice(0, end).trimEnd(), colon: end + 1 };
}

export function unquoted(text: string): string {
  const inner = /^(["'])([^]*?)\1?$/.exec(text);
  return inner ? (inner[2] ?? '') : text;
}

/** Removes a comment, which starts with a `#` after whitespace and outside quotes. */
export function withoutComment(text: string): string {
  let unclosed = '';
  for (let at = 0; at < text.length; at++) {
    const c = text.charAt(at);
    if (c === '#' && !/\S/.test(text.charAt(at - 1))) return text.slice(0, at).trimEnd();
    if ((c !== '"' && c !== "'") || unclosed.includes(c)) continue;
    const end = closingQuote(text, at);
    // Remember that this quote is never closed, to avoid searching again.
    if (end === undefined) unclosed += c;
    else at = end - 1;
  }
  return text.trimEnd();
}

/**
 * Returns whether a key's value can start on the next line. This is possible if `value` is empty, or has only
 * an anchor or tag.
 */
export function opensBlock(value: string): boolean {
  return /^(?:[&!]\S*(?:\s+|$))*$/.test(value);
}

export function opensText(value: string): boolean {
  return /^(?:[&!]\S*\s+)*[|>][-+\d]*$/.test(value);
}
