// Finds known values in a text, also in the encodings in which programs print them.

import { memo } from './memo.ts';
import type { TextRange } from './text.ts';

/** A shorter value counts only as a whole word, because it can be a part of another word by chance. */
const DISTINCT_LENGTH = 8;

const PREFIX_LENGTH = 4;

/** Lets a search take the same time for thousands of values as for one. */
interface Index {
  readonly spellings: ReadonlySet<string>;
  /** The lengths of the spellings that start with a prefix. A short spelling is its own prefix. */
  readonly lengths: ReadonlyMap<string, ReadonlySet<number>>;
  readonly prefixLengths: ReadonlySet<number>;
}

const indexes = new WeakMap<readonly string[], Index>();

function indexOf(values: readonly string[]): Index {
  const spellings = new Set(values.flatMap(spellingsOf));
  const lengths = new Map<string, Set<number>>();
  for (const spelling of spellings)
    memo(lengths, spelling.slice(0, PREFIX_LENGTH), () => new Set()).add(spelling.length);
  return { spellings, lengths, prefixLengths: new Set([...lengths.keys()].map(({ length }) => length)) };
}

/** Returns where the values are in a text. The ranges are unsorted, and can overlap. */
export function findValues(text: string, values: readonly string[]): readonly TextRange[] {
  if (values.length === 0) return [];
  const { spellings, lengths, prefixLengths } = memo(indexes, values, () => indexOf(values));
  const ranges: TextRange[] = [];
  for (const prefixLength of prefixLengths) {
    for (let start = 0; start + prefixLength <= text.length; start++) {
      for (const length of lengths.get(text.slice(start, start + prefixLength)) ?? []) {
        const range = { start, end: start + length };
        const isFound = range.end <= text.length && spellings.has(text.slice(start, range.end));
        if (isFound && (length >= DISTINCT_LENGTH || isWholeWord(text, range))) ranges.push(range);
      }
    }
  }
  return ranges;
}

/** A word can also start after a flag or an escape, such as `-p`, `\n` or `%3A`. */
function isWholeWord(text: string, { start, end }: TextRange): boolean {
  const startsWord = /(?:^|[^a-z\d]|[-\\][a-z]|%[\da-f]{2})$/i.test(text.substring(start - 3, start));
  return startsWord && !/[a-z\d]/i.test(text.charAt(end));
}

function spellingsOf(original: string): readonly string[] {
  const value = original.trim().toWellFormed();
  if (value === '') return [];
  const inShell = [`'\\''`, `'"'"'`, "\\'", "''"].map((quote) => value.replaceAll("'", quote));
  const inJson = [value, ...inShell].flatMap(jsonSpellings);
  // An error can quote JSON that has JSON in a string.
  const inNestedJson = inJson.map(escaped).flatMap((spelling) => [spelling, escaped(spelling)]);
  return [value, ...inShell, ...inJson, ...inNestedJson, ...urlSpellings(value), ...byteSpellings(value)];
}

function escaped(value: string): string {
  return JSON.stringify(value).slice(1, -1);
}

/** Returns a value as JavaScript, Go, Python and PHP write it in JSON. */
function jsonSpellings(value: string): readonly string[] {
  const json = escaped(value);
  const escape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const ascii = json.replace(/[^ -~]/g, escape);
  return [json, json.replace(/[<>&]/g, escape), ascii, ascii.replaceAll('/', '\\/')];
}

/** Libraries differ in the characters that they leave as they are. */
function urlSpellings(value: string): readonly string[] {
  const component = encodeURIComponent(value);
  const strict = component.replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
  return [
    component,
    encodeURI(value),
    strict,
    strict.replaceAll('%20', '+'),
    strict.replaceAll('%2F', '/'),
    strict.replace(/%(?:2[46BC]|3[BD])/g, decodeURIComponent),
    strict.replace(/%../g, (escape) => escape.toLowerCase()),
  ];
}

/** Returns a value in base64, alone and as a part of a longer text, and as a list of bytes. */
function byteSpellings(value: string): readonly string[] {
  const bytes = [...new TextEncoder().encode(value)];
  const binary = bytes.map((byte) => String.fromCharCode(byte)).join('');
  // The characters at both ends also depend on the neighboring bytes.
  const middles = [0, 1, 2].map((offset) => {
    const start = Math.ceil((offset * 4) / 3);
    const end = Math.floor(((offset + bytes.length) * 4) / 3);
    return btoa(' '.repeat(offset) + binary).slice(start, end);
  });
  const parts = [...middles, bytes.join(' ')].filter(({ length }) => length >= DISTINCT_LENGTH);
  return [btoa(binary), btoa(`${binary}\n`), ...parts];
}
