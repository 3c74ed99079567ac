import type { TextRange } from '../../base/text.ts';

export interface DocumentRange extends TextRange {
  /** The start of the comments before the document's `---`. Without comments, this is the same as `start`. */
  readonly lead: number;
}

const marker = /^(?:---|\.\.\.)(?=[ \t\r\n]|$)/gm;
const nothing = /(?:---|\.\.\.|\uFEFF)?[ \t]*(?:#[^\r\n]*)?(?:\r|\n|$)/y;

/**
 * Splits a file into documents that can be parsed separately. Each starts with its `---` line. Comment-only
 * documents are left out. In YAML, `---` at the start of a line always separates documents, even inside block
 * scalars and quotes.
 */
export function splitDocuments(text: string): DocumentRange[] {
  const cuts = [0];
  for (const match of text.matchAll(marker))
    cuts.push(match[0] === '---' ? match.index : nextLine(text, match.index));
  const pieces: DocumentRange[] = [];
  let lead: number | undefined;
  cuts.forEach((start, i) => {
    const end = cuts[i + 1] ?? text.length;
    if (isEmpty(text, start, end)) {
      lead ??= start;
      return;
    }
    pieces.push({ lead: lead ?? start, start, end });
    lead = undefined;
  });
  return pieces;
}

function nextLine(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end < 0 ? text.length : end + 1;
}

/** Returns whether a part of the text has only markers, comments and whitespace. */
function isEmpty(text: string, start: number, end: number): boolean {
  let position = start;
  while (position < end) {
    nothing.lastIndex = position;
    if (!nothing.test(text)) return false;
    position = Math.max(nothing.lastIndex, position + 1);
  }
  return true;
}
