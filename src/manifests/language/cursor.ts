import type { TextRange } from '../../base/text.ts';
import type { Path, PathStep } from '../yaml/nodes.ts';
import { closingQuote } from '../yaml/scalars.ts';
import { splitDocuments } from '../yaml/split.ts';
import { type Line, opensBlock, opensText, parseLines, unquoted, withoutComment } from './lines.ts';

/** The YAML structure around an offset. It doesn't rely on the parser, so syntax errors don't matter. */
export interface Cursor {
  readonly document: TextRange;
  readonly apiVersion: string | undefined;
  readonly kind: string | undefined;
  /** The path from the document's root to the object. Empty unless the object is an item of a List. */
  readonly object: Path;
  /** The path from the object to the current map, list item or value. */
  readonly path: Path;
  /** `item` means the start of a list item, where either a key or a value is valid. */
  readonly expects: 'key' | 'item' | 'value';
  /** The other keys of the current map, with the text of their values. */
  readonly keys: ReadonlyMap<string, string>;
  readonly range: TextRange;
  /** The part of `range` before the offset. */
  readonly typed: string;
  /** Whether the current key already has a colon. */
  readonly colon: boolean;
  /** The whitespace to insert before a completion. */
  readonly lead: string;
  /** The column of the current map's keys. */
  readonly column: number;
  readonly flow: boolean;
  /** An alternative cursor inside the previous list item, if the offset is directly below its dash. */
  readonly item?: Cursor;
}

/** A map that encloses the cursor. Its keys start at `column`, and one of them is on `line`. */
interface Frame {
  readonly line: number;
  readonly column: number;
}

interface Ancestry {
  readonly path: Path;
  /** The enclosing maps, the innermost first. */
  readonly frames: readonly Frame[];
  /** The line of the outermost bracket that encloses the offset. Undefined outside brackets. */
  readonly bracket: number | undefined;
}

/** Returns undefined where nothing can be completed, such as in comments and block scalars. */
export function cursorAt(text: string, offset: number): Cursor | undefined {
  const document = documentAround(text, offset);
  const lines = parseLines(text, document);
  const index = lines.findLastIndex((line) => line.start <= offset);
  const line = lines[index];
  if (!line || isComment(text, line, offset)) return undefined;
  const here: Here = { text, document, lines, index, line, offset };
  if (line.indent < 0) return line.start === line.end || isBlank(text, line) ? onBlank(here) : undefined;
  const hasText = line.key !== undefined || line.value !== '';
  const start = hasText ? line.column : (line.dashes.at(-1) ?? 0) + 1;
  if (offset < line.start + start || offset > line.end) return undefined;
  if (line.key === undefined) return onToken(here);
  return offset <= line.keyRange.end ? onKey(here) : onValue(here);
}

interface Here {
  readonly text: string;
  readonly document: TextRange;
  readonly lines: readonly Line[];
  readonly index: number;
  readonly line: Line;
  readonly offset: number;
}

function documentAround(text: string, offset: number): TextRange {
  const pieces = splitDocuments(text);
  const piece = pieces.findLast(({ start }) => start <= offset);
  const first = pieces[0];
  if (!piece) return { start: 0, end: first && first.start > 0 ? first.start : text.length };
  // `splitDocuments` omits empty documents.
  const own = text.lastIndexOf('\n---', offset - 1);
  if (own >= piece.start && own < offset) return { start: own + 1, end: piece.end };
  return piece;
}

function isBlank(text: string, line: Line): boolean {
  return /^[ \uFEFF]*$/.test(text.slice(line.start, line.end));
}

function isComment(text: string, line: Line, offset: number): boolean {
  const before = text.slice(line.start, offset);
  return withoutComment(before).length < before.trimEnd().length || /^\s*#/.test(before);
}

function onBlank(here: Here): Cursor | undefined {
  const { line, offset, index } = here;
  const column = offset - line.start;
  const range = { start: offset, end: offset };
  const item = inItemAbove(here, column, range);
  const climbed = climb(here, index, column);
  if (!climbed || !fits(here, column, climbed)) return item;
  if (climbed.bracket !== undefined) return inBrackets(here, climbed);
  return {
    ...complete(here, climbed, { expects: 'key', range, colon: false, column }),
    ...(item && { item }),
  };
}

function inItemAbove(here: Here, column: number, range: TextRange): Cursor | undefined {
  const { lines, line, index } = here;
  const above = lines.findLast(({ indent }, i) => i < index && indent >= 0 && indent <= column);
  if (above?.key === undefined || above.dashes.at(-1) !== column) return undefined;
  const indented = line.indent < 0 ? line : { ...line, indent: above.column, column: above.column };
  const inItem = { ...here, lines: lines.with(index, indented) };
  const climbed = climb(inItem, index, above.column);
  if (!climbed || climbed.bracket !== undefined || !fits(inItem, above.column, climbed)) return undefined;
  const lead = ' '.repeat(above.column - column);
  return complete(inItem, climbed, { expects: 'key', range, colon: false, column: above.column, lead });
}

function onToken(here: Here): Cursor | undefined {
  const { line, index, offset } = here;
  const start = line.start + Math.min(line.column, line.end - line.start);
  const range = { start, end: Math.max(start, Math.min(line.end, start + line.value.length)) };
  const climbed = climb(here, index, line.column);
  if (!climbed) return undefined;
  if (climbed.bracket !== undefined) return inBrackets(here, climbed);
  if (/^[[{]/.test(line.value)) return inFlow(here, climbed, start);
  const afterDash = line.dashes.length > 0;
  const lead = offset - line.start - 1 === line.dashes.at(-1) ? ' ' : '';
  if (offset > range.end && lead === '' && range.end > range.start) return undefined;
  const place = {
    range: offset > range.end || lead ? { start: offset, end: offset } : range,
    column: line.column,
  };
  if (afterDash) return complete(here, climbed, { ...place, expects: 'item', colon: false, lead });
  if (/\s/.test(line.value)) return complete(here, climbed, { ...place, expects: 'value', colon: false });
  const item = inItemAbove(here, line.column, place.range);
  if (!fits(here, line.column, climbed)) {
    return item ?? complete(here, climbed, { ...place, expects: 'value', colon: false });
  }
  return { ...complete(here, climbed, { ...place, expects: 'key', colon: false }), ...(item && { item }) };
}

function onKey(here: Here): Cursor | undefined {
  const { line, index } = here;
  const climbed = climb(here, index, line.column);
  if (!climbed) return undefined;
  if (climbed.bracket !== undefined) return inBrackets(here, climbed);
  const place = { expects: 'key', range: line.keyRange, colon: true, column: line.column } as const;
  const found = complete(here, climbed, place);
  const others = [...found.keys].filter(([key]) => key !== line.key);
  return { ...found, keys: new Map(others) };
}

function onValue(here: Here): Cursor | undefined {
  const { text, line, index, offset } = here;
  const climbed = climb(here, index, line.column);
  if (!climbed || line.key === undefined) return undefined;
  if (climbed.bracket !== undefined) return inBrackets(here, climbed);
  const own = { ...climbed, path: [...climbed.path, line.key] };
  if (opensText(line.value)) return undefined;
  if (/^[[{]/.test(line.value)) return inFlow(here, own, line.valueStart);
  const colon = text.indexOf(':', line.keyRange.end) + 1;
  if (offset < colon) return undefined;
  const end = line.valueStart + line.value.length;
  if (offset > end && line.value !== '') return undefined;
  const lead = offset === colon ? ' ' : '';
  const range =
    offset < line.valueStart || line.value === ''
      ? { start: offset, end: offset }
      : { start: line.valueStart, end };
  return complete(here, own, { expects: 'value', range, colon: false, column: line.column, lead });
}

function inBrackets(here: Here, climbed: Ancestry): Cursor | undefined {
  const line = here.lines[climbed.bracket ?? -1];
  return line && inFlow(here, climbed, line.valueStart);
}

function inFlow(here: Here, climbed: Ancestry, start: number): Cursor | undefined {
  const place = flowAt(here.text, start, here.document.end, here.offset);
  if (!place) return undefined;
  const { steps, keys, ...rest } = place;
  const found = complete(here, { ...climbed, path: [...climbed.path, ...steps] }, { ...rest, column: 0 });
  return { ...found, keys, flow: true };
}

function complete(
  here: Here,
  { path, frames }: Ancestry,
  place: Pick<Cursor, 'expects' | 'range' | 'colon' | 'column'> & { readonly lead?: string },
): Cursor {
  const { text, document, lines, offset } = here;
  const outer = frames.at(-1);
  const keysOf = (frame: typeof outer) => (frame ? keysAt(lines, frame) : new Map<string, string>());
  const top = keysOf(outer);
  const listed =
    /List$/.test(unquoted(top.get('kind') ?? '')) && path[0] === 'items' && typeof path[1] === 'number';
  const own = listed ? keysOf(frames.at(-2)) : top;
  const innermost = frames[0];
  const value = (key: string): string | undefined => unquoted(own.get(key) ?? '') || undefined;
  return {
    document,
    apiVersion: value('apiVersion'),
    kind: value('kind'),
    object: listed ? path.slice(0, 2) : [],
    path: listed ? path.slice(2) : path,
    keys: innermost ? keysAt(lines, innermost) : new Map<string, string>(),
    typed: text.slice(place.range.start, offset),
    flow: false,
    lead: '',
    ...place,
  };
}

/** Yields the lines above `from` that contain YAML, the nearest first. */
function* linesAbove(lines: readonly Line[], from: number): Generator<readonly [line: Line, index: number]> {
  for (let i = from - 1; i >= 0; i--) {
    const line = lines[i];
    if (line && line.indent >= 0) yield [line, i];
  }
}

/** Finds the path to the map whose keys start at column `at`, unless the indentation is invalid. */
function climb({ lines }: Here, from: number, at: number): Ancestry | undefined {
  const steps: PathStep[] = [];
  const frames: Frame[] = [{ line: from, column: at }];
  let bracket: number | undefined;
  let index = from;
  let column = at;
  let dashes: readonly number[] = at === lines[from]?.column ? lines[from].dashes : [];
  // The parser rejects lists that are nested this deeply.
  if (dashes.length > 100) return undefined;
  for (;;) {
    const up = dashes.length > 0 ? findList(lines, index, dashes) : findOwner(lines, index, column);
    if (!up) return undefined;
    if (up.count !== undefined) steps.push(up.count);
    if (up.owner === 'none') return { path: steps.reverse(), frames, bracket };
    const line = lines[up.owner];
    if (!line) return undefined;
    index = up.owner;
    dashes = up.dashes ?? line.dashes;
    if (up.same) continue;
    if (line.key === undefined) return undefined;
    if (/^[[{]/.test(line.value)) {
      bracket = index;
      steps.length = 0;
      frames.length = 0;
    } else if (!opensBlock(line.value)) return undefined;
    steps.push(line.key);
    column = line.column;
    frames.push({ line: index, column });
  }
}

/** A step towards the root. */
interface Up {
  /** The index of the line that contains the parent key or list item. */
  readonly owner: number | 'none';
  /** The item's index, if the parent is a list. */
  readonly count?: number;
  /** True if the parent on line `owner` is a list item rather than a key. */
  readonly same?: boolean;
  readonly dashes?: readonly number[];
}

/** Finds the key or list item that contains the map at this column. */
function findOwner(lines: readonly Line[], from: number, column: number): Up | undefined {
  for (const [line, owner] of linesAbove(lines, from)) {
    if (line.dashes.length > 0 && line.column === column) return { owner, same: true };
    if (line.indent >= column) continue;
    return line.column < column ? { owner } : undefined;
  }
  return { owner: 'none' };
}

/** Returns the index of a list item, and the line where the list's parent starts. */
function findList(lines: readonly Line[], from: number, dashes: readonly number[]): Up {
  if (dashes.length > 1) return { owner: from, count: 0, same: true, dashes: dashes.slice(0, -1) };
  const [dash = 0] = dashes;
  let count = 0;
  for (const [line, owner] of linesAbove(lines, from)) {
    if (line.indent > dash) continue;
    if (line.dashes.includes(dash)) count++;
    else if (line.column <= dash) return { owner, count };
  }
  return { owner: 'none', count };
}

function keysAt(lines: readonly Line[], { line: from, column }: Frame): ReadonlyMap<string, string> {
  const keys = new Map<string, string>();
  const first = findFirstLine(lines, from, column);
  for (let i = first; i < lines.length; i++) {
    const line = lines[i];
    if (!line || line.indent < 0) continue;
    if (i > first && line.indent < column) break;
    const isOwn = line.column === column && (line.dashes.length === 0 || i === first);
    if (isOwn && line.key !== undefined) keys.set(line.key, line.value);
  }
  return keys;
}

/** Returns the first line of the map that contains the line `from`. */
function findFirstLine(lines: readonly Line[], from: number, column: number): number {
  let first = from;
  for (const [line, index] of linesAbove(lines, from + 1)) {
    if (line.indent < column && line.column !== column) break;
    first = index;
    if (line.dashes.length > 0 && line.column === column) break;
  }
  return first;
}

/** Returns whether a key can be inserted at this column without changing the surrounding structure. */
function fits({ lines, index }: Here, column: number, { frames }: Ancestry): boolean {
  const after = lines.slice(index + 1).find((line) => line.indent >= 0);
  if (after && after.indent > column) return false;
  if (after && after.indent === column && after.dashes.length > 0) return isList(lines, index, column);
  // Look for another line of the same map.
  let deeper = false;
  for (const [line] of linesAbove(lines, index)) {
    if (line.column === column || line.indent === column) return true;
    if (line.indent < column) break;
    deeper = true;
  }
  if (deeper) return false;
  if (after && after.indent >= column) return after.column === column;
  // The map is still empty, so the next line can't be indented more than the map's parent.
  const outer = frames[1]?.column;
  return outer === undefined ? column === 0 : !after || after.indent <= outer;
}

/** Returns whether the lines above are list items at this column. */
function isList(lines: readonly Line[], index: number, column: number): boolean {
  for (const [line] of linesAbove(lines, index)) {
    if (line.indent < column) return true;
    if (line.indent === column && line.dashes.length === 0) return false;
  }
  return false;
}

/** The context of an offset inside brackets. */
export interface FlowPlace {
  /** The path from the outermost bracket to the current map, item or value. */
  readonly steps: readonly PathStep[];
  readonly expects: 'key' | 'item' | 'value';
  readonly keys: ReadonlyMap<string, string>;
  /** The token at the offset. */
  readonly range: TextRange;
  readonly colon: boolean;
}

interface Open {
  readonly list: boolean;
  readonly keys: Map<string, string>;
  items: number;
  key: string | undefined;
  /** The start of the current token. */
  from: number;
}

interface Found {
  readonly open: Open;
  readonly steps: readonly PathStep[];
  readonly expects: FlowPlace['expects'];
  readonly from: number;
}

/** Parses the flow collection that opens at `start`. Returns undefined if `offset` is outside it. */
function flowAt(text: string, start: number, end: number, offset: number): FlowPlace | undefined {
  const stack: Open[] = [];
  let found: Found | undefined;
  for (let at = start; at <= end; at++) {
    const c = at < end ? text.charAt(at) : '';
    const quote = c === '"' || c === "'";
    const close = quote ? (closingQuote(text, at, end) ?? lineEnd(text, at, end)) : at + 1;
    if (offset >= at && offset < close) found = placeOf(stack);
    const top = stack.at(-1);
    if (c === '[' || c === '{') {
      stack.push({ list: c === '[', keys: new Map(), items: 0, key: undefined, from: at + 1 });
    } else if (top && endsToken(text, at, c, top)) {
      settle(text, top, at);
      if (found?.open === top) return tokenOf(text, found, top, at, offset);
      next(text, stack, top, at);
    }
    if (stack.length === 0) return undefined;
    at = close - 1;
  }
  return undefined;
}

function endsToken(text: string, at: number, c: string, top: Open): boolean {
  if (c === ':') {
    return !top.list && top.key === undefined && /[\s,"'\]}]|^$/.test(text.charAt(at + 1));
  }
  return c === '' || c === ',' || c === ']' || c === '}';
}

/** A colon starts a value, a comma starts the next entry, and a bracket ends the collection. */
function next(text: string, stack: Open[], top: Open, at: number): void {
  const c = text.charAt(at);
  if (c === ':') Object.assign(top, { key: unquoted(text.slice(top.from, at).trim()), from: at + 1 });
  else if (c === ',') Object.assign(top, { items: top.items + 1, key: undefined, from: at + 1 });
  else stack.pop();
}

function placeOf(stack: readonly Open[]): Found | undefined {
  const top = stack.at(-1);
  if (!top) return undefined;
  const steps: PathStep[] = [];
  for (const { list, items, key } of stack) {
    if (list) steps.push(items);
    else if (key !== undefined) steps.push(key);
  }
  return { open: top, steps, expects: expectedIn(top), from: top.from };
}

function expectedIn({ list, key }: Open): 'item' | 'key' | 'value' {
  if (list) return 'item';
  return key === undefined ? 'key' : 'value';
}

function settle(text: string, open: Open, at: number): void {
  if (open.key !== undefined) open.keys.set(open.key, text.slice(open.from, at).trim());
}

function tokenOf(text: string, found: Found, top: Open, end: number, offset: number): FlowPlace | undefined {
  const token = text.slice(found.from, end);
  const start = found.from + (token.length - token.trimStart().length);
  const stop = start + token.trim().length;
  const nothing = start >= stop;
  // Inserting a completion next to an existing token would require a comma.
  if (!nothing && (offset < start || offset > stop || /[\r\n]/.test(token.trim()))) return undefined;
  const range = nothing ? { start: offset, end: offset } : { start, end: stop };
  const colon = text.charAt(end) === ':';
  return { steps: found.steps, expects: found.expects, keys: top.keys, range, colon };
}

function lineEnd(text: string, at: number, end: number): number {
  const newline = text.indexOf('\n', at);
  return newline < 0 ? end : Math.min(newline, end);
}
