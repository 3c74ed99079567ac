// Helm has no source maps. To get one, we render a copy of the chart whose lines end with comments that name
// their origin. The linter never sees that output, because a comment can change a checksum or a multi-line
// string.
import { memo } from '../../base/memo.ts';
import { applyEdits, LineMap, type TextEdit } from '../../base/text.ts';
import { indents, OUTPUT, type TemplateLine, templateLines } from './goTemplate.ts';

/** A line of a template: the index of its source, and its index in `templateLines`. */
export interface Marker {
  readonly source: number;
  readonly line: number;
}

/** The origin of a rendered line. */
export interface Origin {
  /** The template in Helm's comment `# Source:`, such as `db/templates/service.yaml`. */
  readonly template: string;
  /** The line that has printed it, followed by the line that includes that one. Empty if unknown. */
  readonly markers: readonly Marker[];
}

/** `b` means that the line prints a block of lines, and `d` that it is part of a named template. */
const MARKER = / #@(\d+):(\d+)(b?)(d?)@/g;

/** Appends a marker to each line that prints a field, an item, or a block. */
export function withMarkers(text: string, source: number): string {
  const lines = templateLines(text);
  const edits = lines.flatMap((line, index): TextEdit[] => {
    const isNamed = line.scopes[0]?.startsWith('define');
    // A named template can print a part of a string, which a comment would break.
    const isBlock = indents(line) || (!isNamed && line.literal.trim() === OUTPUT);
    if (!isBlock && (!isEntry(line) || continues(line, lines[index + 1]))) return [];
    // A line that starts with a condition prints nothing if that is false.
    const at = /^\s*\{\{-?\s*(?:if|else|with|range)\b/.test(text.slice(line.start, line.outputEnd))
      ? line.outputEnd
      : line.end;
    if (text.slice(line.start, at).trimEnd().endsWith('-}}')) return [];
    const flags = `${isBlock ? 'b' : ''}${isNamed ? 'd' : ''}`;
    return [{ range: { start: at, end: at }, text: ` #@${source}:${index}${flags}@` }];
  });
  return applyEdits(text, edits);
}

function isEntry({ literal }: TemplateLine): boolean {
  return /^(?:-\s|[^\s#]+:(?:\s|$))/.test(literal.trimStart());
}

/** Returns whether a plain scalar continues on the next line. A comment would end it. */
function continues({ literal }: TemplateLine, next: TemplateLine | undefined): boolean {
  if (!next || isEntry(next) || /:\s*$|\s[|>][-+\d]*\s*$/.test(literal)) return false;
  const indent = next.literal.search(/\S/);
  return indent > literal.search(/\S/) && !['#', OUTPUT].includes(next.literal.charAt(indent));
}

interface Line {
  /** The text up to the first colon, which is the same in both outputs. */
  readonly key: string;
  readonly markers: readonly (Marker & { readonly isBlock: boolean; readonly isNamed: boolean })[];
  /** The number of markers that are followed by text, because an action has removed the line break. */
  readonly joined: number;
}

/** How many lines the marked output may have in addition, at one place. */
const LOOKAHEAD = 20;

/** Returns a function that finds the origin of an offset in `text`. */
export function mapOrigins(text: string, marked: string): (offset: number) => Origin {
  const origins: (Origin | undefined)[] = [];
  const markedLines = linesByTemplate(marked);
  for (const [template, { lines, indexes }] of linesByTemplate(text)) {
    const others = markedLines.get(template)?.lines ?? [];
    const markers = assignMarkers(others);
    let next = 0;
    for (const [i, { key }] of lines.entries()) {
      const isInStep = others[next]?.key === key;
      const skipped = isInStep
        ? 0
        : others.slice(next, next + LOOKAHEAD).findIndex((other) => other.key === key);
      next += skipped + 1;
      origins[indexes[i] ?? 0] = { template, markers: (skipped >= 0 && markers[next - 1]) || [] };
    }
  }
  const lines = new LineMap(text);
  return (offset) => {
    let { line } = lines.positionAt(offset);
    while (line > 0 && !origins[line]) line--;
    return origins[line] ?? { template: '', markers: [] };
  };
}

/** The marker of a block is on its last line, so this goes backward. */
function assignMarkers(lines: readonly Line[]): readonly (readonly Marker[])[] {
  const found: Marker[][] = [];
  let block: Marker | undefined;
  let include: Marker | undefined;
  const pass = (markers: Line['markers']): void => {
    for (const marker of markers.toReversed()) {
      block = marker.isBlock ? marker : undefined;
      if (!marker.isNamed) include = block;
    }
  };
  for (const { markers, joined } of lines.toReversed()) {
    pass(markers.slice(joined));
    const own = markers[joined] ?? block ?? markers[0] ?? include;
    if (!own) found.push([]);
    else found.push(include && include !== own ? [own, include] : [own]);
    pass(markers.slice(0, joined));
  }
  return found.reverse();
}

/** The lines with content that a template has printed, and their numbers in the output. */
interface Printed {
  readonly lines: Line[];
  readonly indexes: number[];
}

function linesByTemplate(text: string): ReadonlyMap<string, Printed> {
  const found = new Map<string, Printed>();
  // Objects repeat most of their lines.
  const known = new Map<string, Line | false>();
  let template = '';
  let previous = '';
  text.split(/\r\n|\n|\r/).forEach((written, index) => {
    if (previous === '---' && written.startsWith('# Source: ')) template = written.slice('# Source: '.length);
    previous = written;
    const line = memo(known, written, () => readLine(written));
    if (!line) return;
    const printed = memo(found, template, () => ({ lines: [], indexes: [] }));
    printed.lines.push(line);
    printed.indexes.push(index);
  });
  return found;
}

/** Returns false for a line without content. */
function readLine(line: string): Line | false {
  const bare = line.replace(MARKER, '');
  const key = bare.split(':')[0]?.trimEnd() ?? '';
  const markers = [...line.matchAll(MARKER)].map(([, source, at, block, named]) => ({
    source: Number(source),
    line: Number(at),
    // A line that is neither a field nor an item ends a string with several lines.
    isBlock: block === 'b' || !/:|^\s*-/.test(bare),
    isNamed: named === 'd',
  }));
  const joined = line.split(/ #@\d+:\w+@/).findLastIndex((part, i) => i === 0 || part.trim() !== '');
  const isContent = key !== '' && key !== '---' && !key.startsWith('# Source');
  return (isContent || markers.length > 0) && { key, markers, joined };
}
