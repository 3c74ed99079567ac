import { findValues } from '../../base/knownValues.ts';
import { MASK, maskCredentials, maskRanges, maskValues } from '../../base/mask.ts';
import { memo } from '../../base/memo.ts';
import type { TextRange } from '../../base/text.ts';
import { enums } from '../schema/enums.ts';
import { base64Stop, decodeBase64, decodeText } from '../schema/formats/base64.ts';
import { documentAt, nodeAt } from '../yaml/locate.ts';
import { scalarsIn } from '../yaml/nodes.ts';
import type { Manifest } from '../yaml/parse.ts';
import { allButKeys, hasInlineValues } from './chartValues.ts';
import { type Confidential, confidentialParts, overlaps } from './confidentialText.ts';
import type { Finding } from './rule.ts';

type Texts = Pick<Finding, 'message' | 'path' | 'range'>;

interface Place {
  readonly range: TextRange;
  /** True if the range is in the values of a chart. */
  readonly isInValues?: boolean;
}

/** A line without its confidential parts, and the place of a finding in it. */
export interface Excerpt extends TextRange {
  readonly text: string;
}

/**
 * Keeps the values of Secrets and credentials out of findings that leave the editor. Rules quote what they
 * like: a value is masked at its own place however it looks, and elsewhere if it is distinct.
 */
export class FindingMask {
  readonly #learned = new WeakSet<Manifest>();
  readonly #values = new Set<string>();
  /** The names of objects and images. A Secret often repeats them, and messages need them. */
  readonly #names = new Set<string>();
  readonly #paths = new Set<string>();
  #distinct: readonly string[] | undefined;

  /** Adds the values of a file, because a finding in another file can quote them. */
  learn(manifest: Manifest): void {
    if (this.#learned.has(manifest)) return;
    this.#learned.add(manifest);
    this.#distinct = undefined;
    for (const document of manifest.documents) {
      const parts = confidentialParts(document, manifest.text);
      for (const value of parts.flatMap(({ value }) => spellings(value ?? ''))) this.#values.add(value);
    }
    for (const name of namesIn(manifest)) this.#names.add(name);
  }

  /** Adds the path of a file, because the errors of Helm and Kustomize quote it. */
  learnPath(path: string): void {
    this.#paths.add(path);
  }

  get #distinctValues(): readonly string[] {
    if (this.#distinct) return this.#distinct;
    const names = [...this.#names].join('\n');
    this.#distinct = [...this.#values].filter((value) => isDistinct(value) && !names.includes(value));
    return this.#distinct;
  }

  /** Masks a text that has no place, such as the error of Helm. */
  text(text: string): string {
    return maskCredentials(text, this.#distinctValues);
  }

  /** Masks the message and the path. The finding's range must refer to `manifest`. */
  finding<T extends Texts>(finding: T, manifest: Manifest): T {
    this.learn(manifest);
    const isPublic = (piece: string): boolean => isInAny(this.#names, piece) || isInAny(this.#paths, piece);
    const { path, message } = withoutOwnValues(finding, manifest, isPublic);
    // Without a path, the message comes from a parser, Helm or Kustomize.
    const values = this.#distinctValues;
    return path === ''
      ? { ...finding, message: withoutParts(maskValues(maskUrls(message), values), values, 7, isPublic) }
      : { ...finding, message: maskValues(message, values), path: maskValues(path, values) };
  }

  /**
   * Returns a line of the file, with the finding's place in it. Of a chart's values, it has only the keys.
   * @param more further confidential ranges of the file
   */
  excerpt(manifest: Manifest, line: TextRange, finding: Place, more: readonly TextRange[]): Excerpt {
    const { range: marked, isInValues } = finding;
    const text = manifest.text.slice(line.start, line.end);
    const values = isInValues || hasInlineValues(manifest, line) ? allButKeys(manifest, line) : [];
    const own = [...partsAt(manifest, marked), ...values, ...more]
      .filter((part) => overlaps(part, line))
      .map(({ start, end }) => ({ start: Math.max(0, start - line.start), end: end - line.start }));
    const ranges = [...own, ...findValues(text, this.#distinctValues)];
    // A comment can have the decoded value.
    const comment = text.indexOf(
      ' #',
      own.reduce((last, { end }) => Math.max(last, end), 0),
    );
    if (ranges.length > 0 && comment >= 0) ranges.push({ start: comment + 1, end: text.length });
    const lengthUpTo = (offset: number): number =>
      maskRanges(
        text.slice(0, offset),
        ranges.filter(({ start }) => start < offset),
      ).length;
    const start = marked.start - line.start;
    const isInside = ranges.some((range) => range.start < start && start < range.end);
    return {
      text: maskRanges(text, ranges),
      start: lengthUpTo(start) - (isInside ? MASK.length : 0),
      end: lengthUpTo(Math.min(marked.end, line.end) - line.start),
    };
  }
}

const namesOfManifests = new WeakMap<Manifest, ReadonlySet<string>>();

function namesIn(manifest: Manifest): ReadonlySet<string> {
  return memo(namesOfManifests, manifest, () => {
    const names = new Set<string>();
    for (const document of manifest.documents) {
      const parts = confidentialParts(document, manifest.text);
      const hidden = new Set(parts.map(({ value, start }) => `${start} ${value}`));
      for (const { parent, text, range } of scalarsIn(document.root)) {
        const step = String(parent?.step);
        const isName = /^(?:name|namespace|image)$|[a-z]Name$/.test(step) && /^[a-z\d./:-]+$/.test(text);
        if (isName && !/user/i.test(step) && !hidden.has(`${range.start} ${text}`)) names.add(text);
      }
    }
    return names;
  });
}

function isInAny(texts: ReadonlySet<string>, piece: string): boolean {
  return texts.values().some((text) => text.includes(piece));
}

/**
 * Masks the confidential values that a finding is about, and any part of them.
 * @param isName returns whether a text is part of a name, and so reveals nothing
 */
export function withoutOwnValues<T extends Texts>(
  finding: T,
  manifest: Manifest,
  isName = (piece: string): boolean => isInAny(namesIn(manifest), piece),
): T {
  const parts = finding.path === '' ? partsAt(manifest, finding.range) : markedParts(manifest, finding.range);
  if (parts.length === 0) return finding;
  const values = parts.flatMap(({ start, end, value }) =>
    spellings(value ?? manifest.text.slice(start, end)).filter((text) => !/^(?:true|false)$/.test(text)),
  );
  const path = maskValues(
    finding.path,
    values.filter((value) => /[^\w.-]/.test(value)),
  );
  // A finding can mark a harmless part of a script that also has a password.
  const isHarmless = finding.path !== '' && !parts.some((part) => overlaps(part, finding.range));
  const marked = isHarmless ? manifest.text.slice(finding.range.start, finding.range.end) : '';
  const isPublic = (piece: string): boolean => marked.includes(piece) || isName(piece);
  const message = withoutParts(
    maskValues(finding.message, values.filter(isDistinct)),
    values,
    5,
    isPublic,
    path,
  );
  return { ...finding, path, message };
}

/** Masks the values of a chart in the words of Helm or a template. An ordinary word must be in quotes. */
export function withoutChartValues(message: string, values: readonly string[]): string {
  const unquoted = message.replace(/"([^"]+)"/g, (quotation, text: string) =>
    values.includes(text) ? `"${MASK}"` : quotation,
  );
  return maskValues(unquoted, values.filter(isDistinct));
}

/** Returns the confidential parts in a range. The key of a value with several lines stands for that value. */
export function markedParts(manifest: Manifest, range: TextRange): readonly Confidential[] {
  const node = nodeAt(manifest, range.start)?.node;
  const value = node?.type === 'scalar' ? node.range : range;
  return partsAt(manifest, range).filter((part) => overlaps(part, range) || overlaps(part, value));
}

function partsAt(manifest: Manifest, { start }: TextRange): readonly Confidential[] {
  const document = documentAt(manifest, start);
  return document ? confidentialParts(document, manifest.text) : [];
}

/** Returns a value, and the text that it encodes. Long ones are files, which nothing quotes as a whole. */
function spellings(value: string): readonly string[] {
  const decoded = base64Stop(value) === undefined ? decodeText(decodeBase64(value)) : undefined;
  return [value, decoded ?? ''].map((text) => text.trim().slice(0, 200)).filter(Boolean);
}

const ENUM_VALUES = new Set(
  Object.values(enums).flatMap((type) => Object.values(type).flatMap(({ values }) => values)),
);

/** A mask on an ordinary word or a small number would garble messages, and reveal it by its position. */
function isDistinct(value: string): boolean {
  return value.length >= 6 && !ENUM_VALUES.has(value) && !/^[A-Za-z][a-z]{0,13}$|^\$[({]|^\{\{/.test(value);
}

function maskUrls(message: string): string {
  return message.replace(/\S+/g, (word) => (word.includes('://') ? maskCredentials(word) : word));
}

const QUOTATION_OR_WORD = /(?<=")[^\s"][^"]*(?=")|[^\s"'`()[\],]+/g;

/**
 * Masks the quotations and words that share `length` characters with a value, because a message can shorten,
 * escape or correct it. An ordinary word must be the whole value. The keys in `path` are public.
 * Characters that are public anyway don't count: values often contain the name of an application or stage.
 */
function withoutParts(
  message: string,
  values: readonly string[],
  length: number,
  isPublic: (piece: string) => boolean,
  path = '',
): string {
  const all = values.join('\n');
  const isRevealing = (piece: string): boolean => all.includes(piece) && !isPublic(piece);
  return message.replace(QUOTATION_OR_WORD, (match, at: number) => {
    const isQuoted = message[at - 1] === '"';
    const word = isQuoted ? match : match.replace(/[.:]$/, '');
    if (word.length < 2 || path.includes(word) || /^(?:password|secret|token)$/i.test(word)) return match;
    const pieces = Array.from({ length: word.length - length + 1 }, (_, i) => word.slice(i, i + length));
    const isOrdinary = !isQuoted && /^[A-Za-z][a-z]*$/.test(word);
    const isPart = values.includes(word) || (!isOrdinary && pieces.some(isRevealing));
    return isPart ? MASK + match.slice(word.length) : match;
  });
}
