// Finds the values of Secrets and credentials in YAML, also where a mistake has put them in the wrong place.

import { findValues } from '../../base/knownValues.ts';
import { credentialsIn, findCredentials, isCredentialName } from '../../base/mask.ts';
import { memo } from '../../base/memo.ts';
import type { TextRange } from '../../base/text.ts';
import {
  at,
  isNull,
  itemsOrSelf,
  type MapEntry,
  type MapNode,
  type ScalarNode,
  scalarsIn,
  stringAt,
  walk,
  type YamlNode,
} from '../yaml/nodes.ts';
import { type ManifestDocument, movedRange } from '../yaml/parse.ts';

/** A part of a file that must not leave the editor. */
export interface Confidential extends TextRange {
  /** The decoded value. Absent if the YAML is too broken to tell. */
  readonly value?: string;
}

const partsOfDocuments = new WeakMap<ManifestDocument, readonly Confidential[]>();

/** Returns the confidential parts of a document, unsorted and overlapping. `text` is the whole file. */
export function confidentialParts(document: ManifestDocument, text: string): readonly Confidential[] {
  return memo(partsOfDocuments, document, () => {
    const { root, error, template, problems, range } = document;
    const parsed = root && !template ? [...walk(root)].flatMap((node) => partsOf(node, text)) : [];
    const isReliable = root && !error && !template && problems.length === 0;
    return [...parsed, ...(isReliable ? variableValues(text, range) : inUnparsedText(text, range))];
  });
}

export function overlaps(a: TextRange, b: TextRange): boolean {
  return a.start < b.end && b.start < a.end;
}

function partsOf(node: YamlNode, text: string): readonly Confidential[] {
  if (node.type === 'map') return confidentialEntries(node).flatMap((entry) => wholeValue(entry, text));
  const { start, end } = node.range;
  // A patch or a template can be a string. Its lines are YAML.
  if (node.type === 'scalar' && node.text.includes('\n') && SECRET_SIGN.test(node.text))
    return inUnparsedText(text, node.range);
  // In a command, a password and its flag can be two items.
  const words = itemsOrSelf(node).flatMap((item) => (item.type === 'scalar' ? item.text : []));
  const line = words.join(' ');
  if (line.length < 16 && !/[ =:]/.test(line)) return [];
  return credentialsIn(line).flatMap((value) => {
    const ranges = findValues(text.slice(start, end), [value]).map((range) => movedRange(range, start));
    // An escape or a line break can disguise the value.
    return (ranges.length > 0 ? ranges : [node.range]).map((range) => ({ ...range, value }));
  });
}

const PUBLIC_FIELDS = new Set(['apiVersion', 'kind', 'type', 'immutable', 'metadata', 'sops']);
const PUBLIC_METADATA = new Set(['name', 'generateName', 'namespace', 'labels']);

function confidentialEntries(map: MapNode): readonly MapEntry[] {
  const { entries, parent } = map;
  if (isSecret(map)) return entries.filter(({ key }) => !PUBLIC_FIELDS.has(key));
  if (parent?.step === 'metadata' && isSecret(parent.node))
    return entries.filter(({ key }) => !PUBLIC_METADATA.has(key));
  const hasCredentialName = isCredentialName(stringAt(map, 'name') ?? '');
  const isVariable = hasCredentialName && parent?.node.parent?.step === 'env';
  const holdsValue = hasCredentialName || DATA_PATH.test(stringAt(map, 'path') ?? '');
  return entries.filter(({ key, value }) => {
    if (key === 'stringData' || (key === 'value' && holdsValue)) return true;
    if (key === 'literals') return parent?.node.parent?.step === 'secretGenerator';
    if (value.type !== 'scalar' || isSwitch(value)) return false;
    return isCredentialName(key) || (isVariable && key !== 'name');
  });
}

/** The path of a JSON patch. */
const DATA_PATH = /^\/(?:data|stringData)\b/;

function isSecret(node: YamlNode): boolean {
  // A reference to a Secret has a kind, too, but its name is beside it.
  const isReference = node.parent !== undefined && at(node, 'name') !== undefined && !at(node, 'data');
  return /^secrets?$/i.test(stringAt(node, 'kind') ?? '') && !isReference;
}

function isSwitch({ text }: ScalarNode): boolean {
  return /^(?:true|false|yes|no|)$/i.test(text);
}

/** Returns all values below an entry, and the keys that are really values. */
function wholeValue(entry: MapEntry, text: string): readonly Confidential[] {
  const entries = [...walk(entry.value)].flatMap((node) => (node.type === 'map' ? node.entries : []));
  const aliased = entries.flatMap(({ alias, value }) => (alias ? scalarsIn(value) : []));
  const values = [...scalarsIn(entry.value), ...aliased].filter((scalar) => !isNull(scalar));
  const keys = entries.filter(isValueAsKey).map(({ key, keyRange }) => ({ ...keyRange, value: key }));
  // YAML reads the start of a password such as `!a1` or `&a1` as a tag or an anchor.
  const prefixes = [entry, ...entries].flatMap(({ keyRange: { end } }) => {
    const [all = '', prefix = ''] = /^: +([!&]\S+)/.exec(text.slice(end, end + 200)) ?? [];
    return prefix ? { start: end + all.length - prefix.length, end: end + all.length } : [];
  });
  return [...values.flatMap(withoutName), ...keys, ...prefixes];
}

/** For example, `{pin:1234}`, or the line `PIN 1234` of an env file. */
export function isValueAsKey({ key, value }: MapEntry): boolean {
  if (value.type !== 'scalar' || value.text !== '') return /[=:]./.test(key);
  return /[^\w.-]/.test(key) || value.parent?.node.flow === true;
}

/** Returns a value, and also its part after `NAME=`, which Kustomize splits off. */
function withoutName({ range, text, parent }: ScalarNode): readonly Confidential[] {
  const values = parent?.node.type === 'seq' ? [text, text.replace(/^[^=]*=/, '')] : [text];
  return values.map((value) => ({ ...range, value }));
}

const SECRET_SIGN = /\bkind["']?: *["']?Secret\b|\bstringData\b|\bsecretGenerator\b|\bpath: *["']?\/data\b/i;
export const LEADING_KEY = /^\s*(?:- +)*(?:([\w.-]+):(?:\s+|$))?/;
const PUBLIC_LINE = /^(?:apiVersion|kind|type): [\w./-]+$/;

/** Goes by lines, because the structure is unknown. In a Secret, only keys and Helm's actions are public. */
function inUnparsedText(file: string, { start, end }: TextRange): readonly TextRange[] {
  const text = file.slice(start, end);
  const hasSecret = SECRET_SIGN.test(text);
  const lines = [...text.matchAll(/.+/g)];
  const values = lines.flatMap(({ 0: line, index }, i) => {
    const [key = '', name = ''] = LEADING_KEY.exec(line) ?? [];
    const isVariable = name === 'value' && namesCredential(lines[i + 1]?.[0]);
    const isValue = hasSecret ? !PUBLIC_LINE.test(line) : isVariable || isCredentialName(name);
    return isValue
      ? literalsIn(line.slice(key.length)).map((range) => movedRange(range, index + key.length))
      : [];
  });
  const recognized = findCredentials(text).filter(
    (range) => !text.slice(range.start, range.end).includes('{{'),
  );
  const ranges = [...values, ...recognized].map((range) => movedRange(range, start));
  return [...ranges, ...variableValues(file, { start, end })];
}

/** Finds each `value` whose nearest `name` above is that of a credential, however it is indented. */
function variableValues(file: string, { start, end }: TextRange): readonly TextRange[] {
  let isCredential = false;
  return [...file.slice(start, end).matchAll(/^([ \t-]*(name|value):[ \t]*)(.*)/gm)].flatMap((match) => {
    const [line, lead = '', key, rest = ''] = match;
    if (key === 'name') isCredential = namesCredential(line);
    if (key === 'name' || !isCredential) return [];
    isCredential = false;
    return literalsIn(rest).map((range) => movedRange(range, start + match.index + lead.length));
  });
}

function namesCredential(line = ''): boolean {
  return isCredentialName(/\bname: *["']?([\w.-]+)/.exec(line)?.[1] ?? '');
}

/** Returns the text outside a template's actions, and the strings in them other than names of templates. */
function literalsIn(text: string): readonly TextRange[] {
  return [...text.matchAll(/\{\{(?:(?!\}\}).)*(?:\}\})?|(?:(?!\{\{).)+/g)].flatMap(({ 0: part, index }) => {
    if (!part.startsWith('{{'))
      return /[^\s"'|>-]/.test(part) ? { start: index, end: index + part.length } : [];
    return [...part.matchAll(/"[^"]*"/g)]
      .filter(
        (quoted) =>
          !/(?:include|template|required|printf) $/.test(part.substring(quoted.index - 9, quoted.index)),
      )
      .map((quoted) => movedRange({ start: 1, end: quoted[0].length - 1 }, index + quoted.index));
  });
}
