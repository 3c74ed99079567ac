import * as l10n from '@vscode/l10n';
import { YAMLException } from 'js-yaml';
import { applyEdits, type TextRange } from '../../base/text.ts';
import { Composer, readEvents, TooComplex, type YamlProblem } from './compose.ts';
import {
  type JsonValue,
  mapAt,
  type MapEntry,
  type MapNode,
  type Parent,
  seqAt,
  type SeqItem,
  type SeqNode,
  stringAt,
  toJs,
  walk,
  type YamlNode,
} from './nodes.ts';
import { fenceEdits, hasNoBreakSpace, isMisread, noBreakSpaceEdits } from './pasted.ts';
import { hasPlaceholder, replacePlaceholders } from './placeholders.ts';
import { type DocumentRange, splitDocuments } from './split.ts';
import { hasStatements, type TemplateSign, templateSign } from './template.ts';

export function movedRange(range: TextRange, by: number): TextRange {
  return { start: range.start + by, end: range.end + by };
}

/** Copies a document's tree and shifts every range by a fixed offset, in UTF-16 units. */
class Mover {
  readonly #by: number;
  readonly #copies = new Map<YamlNode, YamlNode>();

  constructor(by: number) {
    this.#by = by;
  }

  /** Copies a node, its parents and the targets of its aliases. Each node is copied only once. */
  node(original: YamlNode): YamlNode {
    const known = this.#copies.get(original);
    if (known) return known;
    const parent = original.parent && {
      node: this.node(original.parent.node) as Parent['node'],
      step: original.parent.step,
    };
    // Copying the parent can also copy this node.
    return this.#copies.get(original) ?? this.#copy(original, parent);
  }

  #copy(original: YamlNode, parent: Parent | undefined): YamlNode {
    const range = movedRange(original.range, this.#by);
    if (original.type === 'scalar') {
      const copy = { ...original, range, parent };
      this.#copies.set(original, copy);
      return copy;
    }
    if (original.type === 'seq') {
      const items: SeqItem[] = [];
      const copy: SeqNode = { ...original, range, parent, items };
      this.#copies.set(original, copy);
      original.items.forEach((item, step) => items.push(this.#held(item, { node: copy, step })));
      return copy;
    }
    return this.#copyMap(original, range, parent);
  }

  #copyMap(original: MapNode, range: TextRange, parent: Parent | undefined): MapNode {
    const entries: MapEntry[] = [];
    const duplicates: MapEntry[] = [];
    const byKey = new Map<string, MapEntry>();
    const copy: MapNode = { ...original, range, parent, entries, duplicates, byKey };
    this.#copies.set(original, copy);
    const copies = new Map<MapEntry, MapEntry>();
    for (const entry of original.entries) {
      const made = this.#entry(entry, copy);
      copies.set(entry, made);
      entries.push(made);
    }
    for (const entry of original.duplicates) duplicates.push(copies.get(entry) ?? this.#entry(entry, copy));
    for (const [key, entry] of original.byKey) byKey.set(key, copies.get(entry) ?? this.#entry(entry, copy));
    return copy;
  }

  #entry(entry: MapEntry, map: MapNode): MapEntry {
    const { key, keyRange } = entry;
    return { key, keyRange: movedRange(keyRange, this.#by), ...this.#held(entry, { node: map, step: key }) };
  }

  #held({ value, alias }: SeqItem, parent: Parent): SeqItem {
    if (alias) return { value: this.node(value), alias: movedRange(alias, this.#by) };
    return { value: this.#copies.get(value) ?? this.#copy(value, parent) };
  }
}

/** A syntax error, with a message that is usually the parser's, and the range of the offending token. */
export interface SyntaxProblem {
  readonly reason: string;
  readonly range: TextRange;
  /** True if the document was skipped because it would take too long to process. It may still be valid. */
  readonly tooComplex?: true;
  /** True if the cause is a Markdown fence or no-break spaces. No parser reads these as they were meant. */
  readonly isPasted?: true;
}

/** One Kubernetes object: a document's root, or an item of a `kind: List`. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** The value of `metadata.name`. Undefined if the name is missing or isn't a string. */
  readonly name: string | undefined;
  readonly namespace: string | undefined;
  readonly node: MapNode;
  readonly document: ManifestDocument;
  toJs(): JsonValue;
}

export interface ManifestDocument {
  /** The index in the file, starting at 0. Empty documents don't count. */
  readonly index: number;
  /** The range from this document's `---` line to the start of the next document. */
  readonly range: TextRange;
  /** The start offset of any comments that precede the document's `---`. */
  readonly lead: number;
  /** After a syntax error, `root` has whatever could be parsed without the invalid line. */
  readonly error?: SyntaxProblem;
  /** Evidence that the document is a template. */
  readonly template?: TemplateSign;
  /** False if the document certainly has no placeholders, which saves searching its values. */
  readonly mayHavePlaceholders?: boolean;
  /** Constructs that YAML parsers accept but Kubernetes rejects. */
  readonly problems: readonly YamlProblem[];
  readonly root?: YamlNode;
  readonly objects: readonly KubeObject[];
}

export interface Manifest {
  readonly text: string;
  readonly documents: readonly ManifestDocument[];
  /** True for a template, such as Helm's. It isn't checked, because it is YAML only after rendering. */
  readonly templated: boolean;
}

/** The size limit of a manifest, and of the output of Helm and Kustomize. */
export const MAX_MANIFEST_MB = 32;

/**
 * Parses a file. Never throws; errors are recorded in the returned documents. Unchanged documents are reused
 * from `before`, even if they have moved.
 */
export function parse(text: string, before?: Manifest): Manifest {
  const known =
    before && Map.groupBy(before.documents, ({ range }) => before.text.slice(range.start, range.end));
  const documents = splitDocuments(text).map((piece, index) => {
    const same = known?.get(text.slice(piece.start, piece.end))?.shift();
    return same ? moveDocument(same, piece, index) : parseDocument(text, piece, index);
  });
  const templated = documents.some(({ template }) => template);
  return { text, documents, templated };
}

function moveDocument(document: ManifestDocument, piece: DocumentRange, index: number): ManifestDocument {
  const by = piece.start - document.range.start;
  if (by === 0 && index === document.index && piece.lead === document.lead) return document;
  const { error, problems, root } = document;
  return complete({
    ...document,
    index,
    range: { start: piece.start, end: piece.end },
    lead: piece.lead,
    problems: problems.map((problem) => ({ ...problem, range: movedRange(problem.range, by) })),
    error: error && { ...error, range: movedRange(error.range, by) },
    root: root && by !== 0 ? new Mover(by).node(root) : root,
  });
}

function complete(parts: Omit<ManifestDocument, 'objects'>): ManifestDocument {
  const document = { ...parts, objects: [] as KubeObject[] };
  if (parts.root) document.objects.push(...readObjects(parts.root, document));
  return document;
}

interface Composed {
  readonly root: YamlNode | undefined;
  readonly problems: readonly YamlProblem[];
}

function compose(text: string, base: number): Composed {
  const composer = new Composer(text, base);
  for (const event of readEvents(text)) composer.add(event);
  return composer;
}

function parseDocument(file: string, piece: DocumentRange, index: number): ManifestDocument {
  const text = file.slice(piece.start, piece.end);
  const range = { start: piece.start, end: piece.end };
  let composed: Composed = { root: undefined, problems: [] };
  let error: SyntaxProblem | undefined;
  let template: TemplateSign | undefined;
  try {
    composed = compose(text, piece.start);
  } catch (thrown) {
    if (thrown instanceof TooComplex) {
      const found = tokenAt(text, thrown.offset);
      const token = { start: found.start, end: Math.min(found.end, found.start + 60) };
      error = { reason: thrown.message, range: movedRange(token, piece.start), tooComplex: true };
      return complete({ index, range, lead: piece.lead, problems: [], error });
    }
    const at = syntaxError(thrown);
    const recovered = recover(text, at, piece.start);
    error = { reason: at.reason, range: faultAt(text, at, recovered.offset, piece.start) };
    composed = { root: recovered.value, problems: [] };
    template = templateSign(file, { range, fault: error.range }, (line) => isYaml(line.trim()));
  }
  const isInvalid = error !== undefined || composed.problems.length > 0;
  const mayHavePlaceholders = hasPlaceholder(text);
  if (hasStatements(file, { start: piece.lead, end: piece.end }, composed.root)) template = 'line';
  if (mayHavePlaceholders && isInvalid && isYaml(withoutPlaceholders(text)))
    template ??= error ? 'fault' : 'line';
  const { problems, root } = composed;
  const document = { index, range, lead: piece.lead, problems, error, template, mayHavePlaceholders, root };
  return complete({ ...document, ...pasteFault(text, document) });
}

/** Returns the first error that comes from copying the text from a web page. */
export function pasteError({ documents }: Manifest): SyntaxProblem | undefined {
  return documents.find(({ error }) => error?.isPasted)?.error;
}

/** Names what a web page has added as the only error, and reads the document as it was meant. */
function pasteFault(
  text: string,
  { range: { start }, error, root }: Pick<ManifestDocument, 'range' | 'error' | 'root'>,
): Pick<ManifestDocument, 'error' | 'root'> | undefined {
  if (!error && !(root && hasNoBreakSpace(text) && [...walk(root)].some(isMisread))) return undefined;
  const [fences, spaces] = [fenceEdits(text), noBreakSpaceEdits(text)];
  const first = fences[0] ?? spaces[0];
  if (!first) return undefined;
  const blanked = fences.map(({ range }) => ({
    range,
    text: text.slice(range.start, range.end).replace(/./g, ' '),
  }));
  const meant = tryCompose(applyEdits(text, [...blanked, ...spaces]), start);
  // They aren't the cause if the same error remains without them.
  if (typeof meant === 'number' && meant === tryCompose(text, start)) return undefined;
  const reason = fences[0]
    ? l10n.t("a Markdown fence (```) isn't part of the manifest")
    : l10n.t('no-break spaces (U+00A0) in place of spaces');
  const token = fences[0] ? tokenAt(text, first.range.start) : first.range;
  return {
    error: { reason, range: movedRange(token, start), isPasted: true },
    root: typeof meant === 'number' ? undefined : meant.value,
  };
}

/** Returns the parsed value, or the offset of the syntax error. */
function tryCompose(text: string, base: number): { value: YamlNode | undefined } | number {
  try {
    return { value: compose(text, base).root };
  } catch (thrown) {
    return thrown instanceof TooComplex ? thrown.offset : syntaxError(thrown).offset;
  }
}

/** Removes the lines that are placeholders, and replaces other placeholders with a word. */
function withoutPlaceholders(text: string): string {
  return replacePlaceholders(text, '_').replace(/^[ \t_]+$/gm, '');
}

function isYaml(text: string): boolean {
  try {
    return compose(text, 0).problems.length === 0;
  } catch (thrown) {
    if (thrown instanceof TooComplex || thrown instanceof YAMLException) return false;
    throw thrown;
  }
}

interface SyntaxFault {
  readonly reason: string;
  readonly offset: number;
}

function syntaxError(thrown: unknown): SyntaxFault {
  if (!(thrown instanceof YAMLException)) throw thrown;
  // An unquoted password that starts with `!` is a tag, so don't quote tags.
  const reason = thrown.reason.replace(/^((?:undeclared )?tag [a-z ]+)(?:: | ").*/, '$1');
  return { reason, offset: thrown.mark?.position ?? 0 };
}

/**
 * Returns the range of the invalid token. Prefers an unclosed bracket on an earlier line, because the parser
 * reports where parsing stopped, not where the mistake is.
 */
function faultAt(text: string, fault: SyntaxFault, offset: number, base: number): TextRange {
  const flow = /\bflow (?:collection|sequence|mapping)\b/.test(fault.reason);
  const open = flow ? openBracket(text, fault.offset) : undefined;
  if (open !== undefined) return { start: base + open, end: base + open + 1 };
  const tabs = /\b(?:tab|indentation)\b/.test(fault.reason) ? tabsAt(text, offset) : undefined;
  return movedRange(tabs ?? tokenAt(text, offset), base);
}

/** Returns the tabs that indent the line at `offset`. At the end of a line, checks the next line, too. */
function tabsAt(text: string, offset: number): TextRange | undefined {
  const line = text.lastIndexOf('\n', offset - 1) + 1;
  const found = /^ *\t+/.exec(text.slice(line, offset + 1));
  if (found) return { start: line + found[0].indexOf('\t'), end: line + found[0].length };
  const next = text.indexOf('\n', offset) + 1;
  const then = next > 0 && text.slice(offset, next).trim() === '' ? /^ *\t+/.exec(text.slice(next)) : null;
  return then ? { start: next + then[0].indexOf('\t'), end: next + then[0].length } : undefined;
}

/** Finds the innermost bracket that is still open at `offset`, if it is on an earlier line. */
function openBracket(text: string, offset: number): number | undefined {
  let closed = 0;
  let lines = 0;
  for (let i = Math.min(offset, text.length) - 1; i >= 0; i--) {
    const c = text.charAt(i);
    if (c === '\n') lines++;
    else if (c === ']' || c === '}') closed++;
    else if (c !== '[' && c !== '{') continue;
    else if (closed > 0) closed--;
    else if (/[\s,:[{-]/.test(text.charAt(i - 1) || ' ')) return lines > 0 ? i : undefined;
  }
  return undefined;
}

/** Returns the token at `offset`. In whitespace, returns the previous token. */
function tokenAt(text: string, offset: number): TextRange {
  let start = Math.max(0, Math.min(offset, text.length));
  while (start > 0 && (start >= text.length || /\s/.test(text.charAt(start)))) start--;
  while (start > 0 && !/\s/.test(text.charAt(start - 1))) start--;
  let end = Math.min(start + 1, text.length);
  while (end < text.length && !/\s/.test(text.charAt(end))) end++;
  return { start, end };
}

function readObjects(root: YamlNode, document: ManifestDocument): KubeObject[] {
  const object = readObject(root, document);
  if (!object) return [];
  // Like kubectl, treat an object as a list if its kind ends in `List` and it has `items` (meta.IsListType).
  const items = object.kind.endsWith('List') ? seqAt(root, 'items') : undefined;
  if (!items) return [object];
  return items.items.filter(({ alias }) => !alias).flatMap(({ value }) => readObject(value, document) ?? []);
}

function readObject(node: YamlNode, document: ManifestDocument): KubeObject | undefined {
  const apiVersion = stringAt(node, 'apiVersion');
  const kind = stringAt(node, 'kind');
  if (node.type !== 'map' || apiVersion === undefined || kind === undefined) return undefined;
  const metadata = mapAt(node, 'metadata');
  return {
    apiVersion,
    kind,
    name: stringAt(metadata, 'name'),
    namespace: stringAt(metadata, 'namespace'),
    node,
    document,
    toJs: () => toJs(node),
  };
}

/**
 * Recovers from a syntax error by blanking the invalid line, the line before it, or both. Offsets stay the
 * same. Also returns the error's likely `offset`, because parsers report a missing colon one line too late.
 */
function recover(text: string, fault: SyntaxFault, base: number): { value?: YamlNode; offset: number } {
  const read = (patched: string) => tryCompose(patched, base);
  const line = lineAt(text, fault.offset);
  if (!line) return { value: undefined, offset: fault.offset };
  const before = line.start > 0 ? lineAt(text, line.start - 1) : undefined;
  const runsOn = before && before.indent <= line.indent && lacksColon(text.slice(before.start, before.end));
  const offset =
    runsOn && /indentation|multiline key/.test(fault.reason) ? startOf(text, before) : fault.offset;
  const without = blank(text, line);
  const first = read(without);
  if (typeof first !== 'number') return { value: first.value, offset };
  if (!before) return { value: undefined, offset };
  const second = read(blank(text, before));
  if (typeof second !== 'number') return { value: second.value, offset: startOf(text, before) };
  const third = read(blank(without, before));
  if (typeof third !== 'number') return { value: third.value, offset };
  const elsewhere = lineAt(without, first);
  const fourth = elsewhere ? read(blank(without, elsewhere)) : first;
  return { value: typeof fourth === 'number' ? undefined : fourth.value, offset };
}

/**
 * Returns whether a line seems to be missing a colon, or missing the space after a colon or dash. In that
 * case, the parser treats the next line as part of the same scalar and reports the error there.
 */
function lacksColon(line: string): boolean {
  if (/^\s*-\s[^:]*$/.test(line)) return false;
  return /^\s*-[^\s-]/.test(line) || (/^\s*[^\s#]/.test(line) && !/:(?:\s|$)/.test(line));
}

/** Returns the offset where a line's content starts, after any leading dashes. */
function startOf(text: string, { start, end }: Line): number {
  return start + (/^\s*(?:-\s+)*/.exec(text.slice(start, end))?.[0].length ?? 0);
}

interface Line {
  readonly start: number;
  readonly end: number;
  readonly indent: number;
}

/** Returns the line at `offset`. If that line is blank, returns the nearest line above that has text. */
function lineAt(text: string, offset: number): Line | undefined {
  let from = Math.max(0, Math.min(offset, text.length));
  for (;;) {
    const start = from === 0 ? 0 : text.lastIndexOf('\n', from - 1) + 1;
    const newline = text.indexOf('\n', start);
    const end = newline < 0 ? text.length : newline;
    const indent = text.slice(start, end).search(/\S/);
    if (indent >= 0) return { start, end, indent };
    if (start === 0) return undefined;
    from = start - 1;
  }
}

function blank(text: string, line: Line): string {
  return text.slice(0, line.start) + ' '.repeat(line.end - line.start) + text.slice(line.end);
}
