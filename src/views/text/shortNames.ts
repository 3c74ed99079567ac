import { memo } from '../../base/memo.ts';
import { abbreviations } from './abbreviations.ts';

/** A longer word can be cut anywhere. */
const LONGEST_WORD = 14;
const SEPARATOR = /^[-./ _]/;
/** Words such as `prod`. Mistaking these is so costly that they stay even if no similar name is known. */
const STAGE =
  /^(?:(?:pre|non)-?)?(?:prod(?:uction)?|prd|live|stag(?:e|ing)|stg|dev(?:elopment)?|test|qa|uat|sandbox)\d*$/;
/** Generated words: hexadecimal ones, and those in the alphabet of `generateName`. */
const HASH = /^\W(?=.*\d)(?:[\da-f]{7,}|[b-df-hj-np-tv-xz24-9]{5,10})$/;
/** Words that a person has chosen, unlike ordinals and the suffixes of nodes and pods. */
const CHOSEN = /^\W?(?=[a-z]*[aeiou])[a-z]{3,}$/;

interface Options {
  readonly keepsStage?: boolean;
  /** How many characters of the width a shortened name leaves free, unless it needs them to be unique. */
  readonly spare?: number;
}

interface Name {
  readonly text: string;
  /** Each word starts with its separator. */
  readonly words: readonly string[];
  /** The indexes of the words at which other names go another way. */
  readonly forks: readonly number[];
}

interface Draft extends Name {
  /** The indexes of the words that stay, even if they don't fit. */
  readonly required: Set<number>;
}

/**
 * Shortens names to about `width` characters by leaving out what they share. Different names never get the
 * same result. For example, `shop-orders-prod-postgresql-primary-0` is shortened to 22 characters like this,
 * next to `shop-billing-prod-postgresql-primary-0`:
 *
 * 1. Split it into words, and find its forks, the words at which another name goes another way: `orders`.
 * 2. Keep the forks, the stage, and the last word before any domain: `…orders-prod…0`.
 * 3. Drop forks that are hashes or don't fit, if the remaining words match no other name. Here, none is.
 * 4. Fill the remaining room with words from the end: `…orders-prod…primary-0`.
 * 5. If two results are equal, keep one more word of each, and repeat step 4.
 * 6. If a result is still too wide, abbreviate its longest words. Otherwise, its end would be out of sight.
 *
 * @returns the short form of each name that has one
 */
export function shortNames(
  texts: readonly string[],
  width: number,
  { keepsStage = true, spare = 0 }: Options = {},
): ReadonlyMap<string, string> {
  const isLong = (text: string): boolean => text.length > width;
  if (!texts.some(isLong)) return new Map();
  const names = analyze([...new Set(texts)].sort());
  const isUnique = uniquenessCheck(names);
  const goal = width - spare;
  const drafts = names
    .filter(({ text }) => isLong(text))
    .map((name) => ({ ...name, required: requiredWords(name, { width: goal, keepsStage, isUnique }) }));
  const results = new Map(drafts.map((draft) => [draft.text, shorten(draft, goal)]));
  for (;;) {
    const draftsByResult = Map.groupBy(drafts, ({ text }) => results.get(text));
    const clashes = [...draftsByResult.values()].filter((group) => group.length > 1);
    if (clashes.length === 0) break;
    clashes.forEach(requireDifference);
    for (const draft of clashes.flat()) results.set(draft.text, shorten(draft, goal));
  }
  const tooWide = drafts.filter(({ text }) => widthOf(results.get(text) ?? '') > width);
  if (tooWide.length === 0) return results;
  const shorterForms = abbreviations(names.flatMap(({ words }) => words.map(withoutSeparator)));
  const taken = new Set(results.values());
  for (const draft of tooWide) {
    const result = abbreviate(draft, width, shorterForms);
    if (!taken.has(result)) results.set(draft.text, result);
    taken.add(result);
  }
  return results;
}

/** The stage in a node's name is usually that of its cluster, and would displace its pool. */
export function shortNodeNames(names: readonly string[], width: number): ReadonlyMap<string, string> {
  return shortNames(names, width, { keepsStage: false });
}

/** Shortens a name that has no siblings, wherever a text has it. */
export function withShortName(text: string, name: string, width: number): string {
  return text.replace(name, () => shortNames([name], width).get(name) ?? name);
}

/** An ellipsis is as wide as two letters. The widths of rows already allow for two of them. */
function widthOf(label: string): number {
  const ellipses = label.split('…').length - 1;
  return label.length + Math.max(0, ellipses - 2);
}

function withoutSeparator(word: string): string {
  return word.replace(SEPARATOR, '');
}

function isStage(word: string): boolean {
  return STAGE.test(withoutSeparator(word));
}

function analyze(texts: readonly string[]): readonly Name[] {
  const wordLists = texts.map(wordsOf);
  const nextWordsByStart = new Map<string, Set<string>>();
  const nextWordLists = wordLists.map((words) => {
    let start = '';
    return words.map((word) => {
      const nextWords = memo(nextWordsByStart, start, () => new Set()).add(word);
      start += word;
      return nextWords;
    });
  });
  return wordLists.map((words, i) => {
    const forks = [...words.keys()].filter((index) => (nextWordLists[i]?.[index]?.size ?? 0) > 1);
    return { text: words.join(''), words, forks };
  });
}

function wordsOf(text: string): readonly string[] {
  return splitWords(text).flatMap((word) =>
    word.length > LONGEST_WORD && !isStage(word) ? piecesOf(word) : word,
  );
}

/** A counter such as that of `vmss000002` is a word, too. A stage such as `non-prod` is one word. */
function splitWords(text: string): readonly string[] {
  const words: string[] = [];
  for (const word of text.split(/(?=[-./ _])|(?<=[a-z])(?=000)/)) {
    const joined = `${words.at(-1) ?? ''}${word}`;
    if (isStage(joined)) words.splice(-1, 1, joined);
    else words.push(word);
  }
  return words;
}

function piecesOf(word: string): readonly string[] {
  return word.match(/(?:pre|non)?prod|staging|./g) ?? [];
}

/** A domain doesn't end with a digit. */
function lastWordIndex({ text, words }: Name): number {
  const domainIndex = /\d$/.test(text) ? -1 : words.findIndex((word) => word.startsWith('.'));
  return (domainIndex > 0 ? domainIndex : words.length) - 1;
}

/** Returns a function that says whether only one of the names has all the given words. */
function uniquenessCheck(names: readonly Name[]): (words: readonly string[]) => boolean {
  const namesByWord = new Map<string, Set<Name>>();
  const namesWith = (word: string) => memo(namesByWord, withoutSeparator(word), () => new Set());
  for (const name of names) for (const word of name.words) namesWith(word).add(name);
  return (words) => {
    const [rarest = [], ...others] = words.map(namesWith).sort((a, b) => a.size - b.size);
    let count = 0;
    for (const name of rarest) if (others.every((some) => some.has(name)) && ++count > 1) return false;
    return true;
  };
}

interface Rules {
  readonly width: number;
  readonly keepsStage: boolean;
  readonly isUnique: (words: readonly string[]) => boolean;
}

/** Returns the indexes of the words that a name must keep: steps 2 and 3 of {@link shortNames}. */
function requiredWords(name: Name, { width, keepsStage, isUnique }: Rules): Set<number> {
  const { words, forks } = name;
  const last = lastWordIndex(name);
  const stages = keepsStage ? [...words.keys()].filter((index) => isStage(words[index] ?? '')) : [];
  const required = new Set([...forks, ...stages, last]);
  const giveUp = (index: number): void => {
    required.delete(index);
    if (!isUnique(words.filter((_, i) => required.has(i)))) required.add(index);
  };
  const optional = forks.filter((index) => index !== last && !stages.includes(index));
  const hashes = optional.filter((index) => isHash(name, index));
  hashes.forEach(giveUp);
  const chosen = optional.filter((index) => !hashes.includes(index));
  // An ordinal or a suffix means nothing without the word that says whose it is, such as a node's pool.
  if (!CHOSEN.test(words[last] ?? '')) chosen.pop();
  for (const index of chosen.toReversed()) if (joinWords(words, required).length > width) giveUp(index);
  return required;
}

function isHash({ words }: Name, index: number): boolean {
  return HASH.test(words[index] ?? '');
}

/** Fills the remaining room with the words before the last one. */
function shorten(draft: Draft, width: number): string {
  const kept = new Set(draft.required);
  let result = joinWords(draft.words, kept);
  for (let index = lastWordIndex(draft); index >= 0; index--) {
    if (kept.has(index) || isHash(draft, index)) continue;
    const longer = joinWords(draft.words, kept.add(index));
    if (longer.length > width) break;
    result = longer;
  }
  return result;
}

/** Replaces each run of the other words with an ellipsis. It also stands for the separators around them. */
function joinWords(words: readonly string[], kept: ReadonlySet<number>): string {
  const text = words.map((word, index) => (kept.has(index) ? word : '…')).join('');
  return text.replaceAll(/…+[-./ _]?/g, '…');
}

/** Makes names with the same short form keep one more word: one that differs, if possible. */
function requireDifference(drafts: readonly Draft[]): void {
  for (const draft of drafts) {
    const other = draft === drafts[0] ? drafts[1] : drafts[0];
    const optional = [...draft.words.keys()].filter((index) => !draft.required.has(index));
    const index = optional.find((i) => draft.words[i] !== other?.words[i]) ?? optional[0];
    if (index !== undefined) draft.required.add(index);
  }
}

/** Step 6 of {@link shortNames}. Ordinals, suffixes and hashes stay whole. */
function abbreviate(draft: Draft, width: number, shorterForms: (word: string) => readonly string[]): string {
  const words = [...draft.words];
  const last = lastWordIndex(draft);
  const steps = [...draft.required].flatMap((index) => {
    const word = words[index] ?? '';
    if (isHash(draft, index) || (index === last && !CHOSEN.test(word))) return [];
    const separator = SEPARATOR.exec(word)?.[0] ?? '';
    // `production` becomes `prod…`, which loses nothing, and so comes first. `products` must not.
    return shorterForms(withoutSeparator(word))
      .filter((form) => isStage(word) === isStage(form.replace(/…$/, '')))
      .map((form) => ({
        index,
        text: form.startsWith('…') ? form : separator + form,
        rank: isStage(word) ? LONGEST_WORD : form.length,
      }));
  });
  for (const { index, text } of steps.sort((a, b) => b.rank - a.rank || a.index - b.index)) {
    if (widthOf(joinWords(words, draft.required)) <= width) break;
    words[index] = text;
  }
  return joinWords(words, draft.required);
}
