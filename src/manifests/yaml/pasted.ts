import type { TextEdit } from '../../base/text.ts';
import type { YamlNode } from './nodes.ts';

// What copying from a web page adds to a manifest.

const NO_BREAK_SPACES = /[\u00a0\u2007\u202f]/g;

/** The part of a line before its value: the indentation, dashes, a key, and the spaces after its colon. */
const STRUCTURE = /^(?<indent> *(?:- +)*)(?:["']?[\w./-]+["']?:(?: +|$))?/;

const OPENS_BLOCK_SCALAR = /^[|>][-+\d]* *(?:#.*)?$/;

export function hasNoBreakSpace(text: string): boolean {
  return text.search(NO_BREAK_SPACES) >= 0;
}

/** No-break spaces can be valid YAML: an indentation joins its key, and a map or list becomes a string. */
export function isMisread(node: YamlNode): boolean {
  if (node.type === 'map') return node.entries.some(({ key }) => hasNoBreakSpace(key.charAt(0)));
  if (node.type !== 'scalar' || node.style !== 'plain' || node.parent?.node.type !== 'map') return false;
  return hasNoBreakSpace(/^(?:-|[\w./-]+:)(.)/.exec(node.text)?.[1] ?? '');
}

/** Returns the edits that turn no-break spaces into spaces, except in values and comments. */
export function noBreakSpaceEdits(text: string): readonly TextEdit[] {
  if (!hasNoBreakSpace(text)) return [];
  const edits: TextEdit[] = [];
  /** In a block scalar: the column of its key, and that of its first line. */
  let block: { readonly parent: number; indent?: number } | undefined;
  for (const { 0: written, index: start } of text.matchAll(/^.+/gm)) {
    const line = written.replace(NO_BREAK_SPACES, ' ');
    const column = line.search(/[^ ]|$/);
    let length = column;
    if (block && column > block.parent && column < line.length) {
      length = Math.min(column, (block.indent ??= column));
    } else if (column < line.length) {
      const { 0: structure = '', groups: { indent = '' } = {} } = STRUCTURE.exec(line) ?? {};
      length = structure.length;
      const parent = structure === indent ? column : indent.length;
      block = OPENS_BLOCK_SCALAR.test(line.slice(length)) ? { parent } : undefined;
    }
    if (hasNoBreakSpace(written.slice(0, length)))
      edits.push({ range: { start, end: start + length }, text: line.slice(0, length) });
  }
  return edits;
}

/** Returns the edits that remove the lines of a Markdown code fence. */
export function fenceEdits(text: string): readonly TextEdit[] {
  return [...text.matchAll(/^```.*(?:\r?\n)?/gm)].map(({ 0: line, index: start }) => ({
    range: { start, end: start + line.length },
    text: '',
  }));
}
