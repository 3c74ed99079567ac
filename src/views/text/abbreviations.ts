/** An abbreviation keeps at least this many characters. */
const FEWEST_KEPT = 2;
/** Leaving out fewer characters isn't worth an ellipsis. */
const FEWEST_OMITTED = 2;
/** Words that share this many characters at their start are easier to tell apart by their ends. */
const TELLING_START = 6;

/**
 * Returns a function that lists the abbreviations of a word that fit no other of the `words`, longest first.
 * They keep its start, as in `paym…`, or its end, as in `…mer12` next to `customer13`.
 */
export function abbreviations(words: readonly string[]): (word: string) => readonly string[] {
  const counts = new Map<string, number>();
  for (const word of new Set(words)) {
    for (let length = 1; length <= word.length; length++)
      for (const form of [start(word, length), end(word, length)])
        counts.set(form, (counts.get(form) ?? 0) + 1);
  }
  const isUnique = (form: string): boolean => counts.get(form) === 1;
  return (word) => {
    const lengths: number[] = [];
    for (let length = word.length - FEWEST_OMITTED; length >= FEWEST_KEPT; length--) lengths.push(length);
    const part = isUnique(start(word, TELLING_START)) ? start : end;
    return lengths.map((length) => part(word, length)).filter(isUnique);
  };
}

function start(word: string, length: number): string {
  return `${word.slice(0, length)}…`;
}

function end(word: string, length: number): string {
  return `…${word.slice(-length)}`;
}
