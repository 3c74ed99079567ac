/** Names up to this length always stay whole. */
const SHORT = 20;
/** A longer word can be cut anywhere. */
const LONGEST_WORD = 14;
const SEPARATOR = /^[-./ ]/;

interface Name {
  readonly text: string;
  /** Each word starts with its separator. */
  readonly words: readonly string[];
  /** The indexes of the words that stay, even if they don't fit. */
  readonly required: Set<number>;
  /** The indexes of the words at which other names go another way. */
  readonly forks: readonly number[];
}

/**
 * Shortens names to about `width` characters by leaving out what they share, so `…-alertmanager-1` keeps its
 * ordinal, and `ip-10-42-0-11…` loses its domain. A name keeps its last word (before a domain), and the word
 * that tells it from the most similar name. Different names never get the same result.
 * @returns the short form of each name that has one
 */
export function shortNames(texts: readonly string[], width: number): ReadonlyMap<string, string> {
  const isLong = (text: string): boolean => text.length > Math.max(width, SHORT);
  if (!texts.some(isLong)) return new Map();
  const names = analyze([...new Set(texts)].sort()).filter(({ text }) => isLong(text));
  for (;;) {
    const namesByResult = Map.groupBy(names, (name) => shorten(name, width));
    const clashes = [...namesByResult.values()].filter((group) => group.length > 1);
    if (clashes.length === 0)
      return new Map([...namesByResult].map(([result, [name]]) => [name?.text ?? '', result]));
    clashes.forEach(requireDifference);
  }
}

/** Shortens a name that has no siblings, wherever a text has it. */
export function withShortName(text: string, name: string, width: number): string {
  return text.replace(name, () => shortNames([name], width).get(name) ?? name);
}

function analyze(texts: readonly string[]): readonly Name[] {
  const wordLists = texts.map(wordsOf);
  const nextWordsByStart = new Map<string, Set<string>>();
  const nextWordLists = wordLists.map((words) => {
    let start = '';
    return words.map((word) => {
      const nextWords = nextWordsByStart.get(start) ?? new Set();
      nextWordsByStart.set(start, nextWords.add(word));
      start += word;
      return nextWords;
    });
  });
  return wordLists.map((words, i) => {
    const forks = [...words.keys()].filter((index) => (nextWordLists[i]?.[index]?.size ?? 0) > 1);
    const required = new Set([lastWordIndex(words), ...forks.slice(-1)]);
    return { text: words.join(''), words, required, forks };
  });
}

function wordsOf(text: string): readonly string[] {
  // A counter such as that of `vmss000002` is a word, too.
  return text
    .split(/(?=[-./ ])|(?<=[a-z])(?=000)/)
    .flatMap((word) => (word.length > LONGEST_WORD ? [...word] : word));
}

function lastWordIndex(words: readonly string[]): number {
  const domainIndex = words.findIndex((word) => word.startsWith('.'));
  return (domainIndex > 0 ? domainIndex : words.length) - 1;
}

function shorten({ words, required, forks }: Name, width: number): string {
  const kept = new Set(required);
  const keepIfFits = (index: number): boolean => {
    if (kept.has(index)) return true;
    kept.add(index);
    if (joinWords(words, kept).length > width) kept.delete(index);
    return kept.has(index);
  };
  // A first word such as `aks` says less than a later one, such as the node pool.
  const laterForks = forks.filter((index) => index > 0);
  laterForks.forEach(keepIfFits);
  if (forks.includes(0) && words[0]?.length !== 1) keepIfFits(0);
  let index = lastWordIndex(words);
  while (index >= 0 && keepIfFits(index)) index--;
  return joinWords(words, kept);
}

/** Replaces each run of the other words with an ellipsis. */
function joinWords(words: readonly string[], kept: ReadonlySet<number>): string {
  const parts = words.map((word, index) => {
    const followsGap = index > 0 && !kept.has(index - 1);
    if (!kept.has(index)) return followsGap ? '' : '…';
    return followsGap ? word.replace(SEPARATOR, '') : word;
  });
  return parts.join('');
}

/** Makes names with the same short form keep one more word: one that differs, if possible. */
function requireDifference(names: readonly Name[]): void {
  for (const name of names) {
    const other = name === names[0] ? names[1] : names[0];
    const optional = [...name.words.keys()].filter((index) => !name.required.has(index));
    const index = optional.find((i) => name.words[i] !== other?.words[i]) ?? optional[0];
    if (index !== undefined) name.required.add(index);
  }
}
