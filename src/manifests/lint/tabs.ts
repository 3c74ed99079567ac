import type { TextEdit, TextRange } from '../../base/text.ts';
import { applyEdits } from '../../base/text.ts';
import { parse } from '../yaml/parse.ts';

interface Indented {
  readonly start: number;
  readonly indent: string;
  readonly rest: string;
}

/**
 * Replaces tabs at the start of lines with spaces. Chooses the tab width that aligns the most lines. Returns undefined if there are no such
 * tabs, or if no width results in valid YAML.
 */
export function spacesForTabs(file: string, { start, end }: TextRange): readonly TextEdit[] | undefined {
  const lines = linesOf(file.slice(start, end));
  const tabbed = lines.filter(({ indent }) => indent.includes('\t'));
  if (tabbed.length === 0) return undefined;
  const columns = new Set(lines.filter(({ indent }) => !indent.includes('\t')).flatMap(columnsOf));
  let best: readonly TextEdit[] | undefined;
  let mostAligned = -1;
  for (const width of [2, 4, 8]) {
    const aligned = tabbed.filter(({ indent }) => columns.has(expanded(indent, width).length)).length;
    if (aligned <= mostAligned) continue;
    const edits = tabbed.map(({ start: from, indent }) => ({
      range: { start: start + from, end: start + from + indent.length },
      text: expanded(indent, width),
    }));
    if (parse(applyEdits(file, edits).slice(start)).documents[0]?.error) continue;
    mostAligned = aligned;
    best = edits;
  }
  return best;
}

function linesOf(text: string): readonly Indented[] {
  return [...text.matchAll(/^([ \t]*)(\S[^\r\n]*)/gm)].map((match) => ({
    start: match.index,
    indent: match[1] ?? '',
    rest: match[2] ?? '',
  }));
}

/** Returns the column where the line's text starts. For a list item, also returns the column after the dashes. */
function columnsOf({ indent, rest }: Indented): readonly number[] {
  const dashes = /^(?:- +)+/.exec(rest)?.[0] ?? '';
  return dashes === '' ? [indent.length] : [indent.length, indent.length + dashes.length];
}

function expanded(indent: string, width: number): string {
  return indent.replaceAll('\t', ' '.repeat(width));
}
