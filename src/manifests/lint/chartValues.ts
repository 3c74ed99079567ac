// Finds a chart's values in a line of YAML. Any of them can be a password: only the templates know which, and
// not even they do if the key is misspelled.

import { memo } from '../../base/memo.ts';
import type { TextRange } from '../../base/text.ts';
import { documentAt } from '../yaml/locate.ts';
import { type MapEntry, pathOf, type ScalarNode, type YamlNode } from '../yaml/nodes.ts';
import { type Manifest, type ManifestDocument, movedRange, parse } from '../yaml/parse.ts';
import { isValueAsKey, LEADING_KEY, overlaps } from './confidentialText.ts';

const RELEASE_SIGN = /\bkind["']?: *["']?(?:HelmRelease|HelmChart|Application)|\bvaluesInline\b/;
const VALUES_KEYS = new Set(['values', 'valuesObject', 'valuesInline', 'valuesContent', 'parameters']);

/** The strings whose lines are YAML with values, such as those of an Application or a ConfigMap. */
const EMBEDDED_YAML = /\.(?:helm\.values|valuesContent)$|^(?:data|stringData)[.[]|^patches\w*\[/;

const isRelease = new WeakMap<ManifestDocument, boolean>();
const embedded = new WeakMap<ScalarNode, Manifest>();

/** Returns whether a line can have the inline values of a release, such as a HelmRelease. */
export function hasInlineValues(manifest: Manifest, line: TextRange): boolean {
  const document = documentAt(manifest, line.start);
  if (!document) return false;
  const { start, end } = document.range;
  if (!memo(isRelease, document, () => RELEASE_SIGN.test(manifest.text.slice(start, end)))) return false;
  const root = reliableRoot(document);
  return !root || entriesAt(root, line).some(({ key }) => VALUES_KEYS.has(key));
}

/** Returns everything in a line except its keys and the punctuation between them. Comments are included. */
export function allButKeys(manifest: Manifest, line: TextRange): readonly TextRange[] {
  const { keys, scalars } = tokensAt(manifest, line);
  const gaps = [line.start, ...keys.map(({ end }) => end)].flatMap((from, i) => {
    const gap = manifest.text.slice(from, keys[i]?.start ?? line.end);
    const start = /^:?(?:[\s{}[\],]|- |""(?!\S)|''(?!\S))*/.exec(gap)?.[0].length ?? 0;
    let end = gap.length;
    while (end > start && /[\s{}[\],]/.test(gap.charAt(end - 1))) end--;
    return end > start ? movedRange({ start, end }, from) : [];
  });
  // A value can start or end with punctuation.
  return [...gaps, ...scalars];
}

interface Tokens {
  /** In the order of the text. */
  readonly keys: readonly TextRange[];
  readonly scalars: readonly TextRange[];
}

function tokensAt(manifest: Manifest, line: TextRange): Tokens {
  const document = documentAt(manifest, line.start);
  const root = document && reliableRoot(document);
  if (!root) {
    const [lead = '', key] = LEADING_KEY.exec(manifest.text.slice(line.start, line.end)) ?? [];
    const keys = key === undefined ? [] : [{ start: line.start, end: line.start + lead.indexOf(':') }];
    return { keys, scalars: [] };
  }
  const scalars = nodesAt(root, line).filter((node) => node.type === 'scalar');
  const block = scalars.find(({ style, range }) => style === 'literal' && range.start < line.start);
  if (block && EMBEDDED_YAML.test(pathOf(block))) return tokensInBlock(manifest.text, block, line);
  const keys = entriesAt(root, line)
    .filter((entry) => overlaps(entry.keyRange, line) && !isValueAsKey(entry))
    .map(({ keyRange }) => keyRange);
  return {
    keys: keys.sort((a, b) => a.start - b.start),
    scalars: scalars.filter(({ text }) => text !== '').map(({ range }) => range),
  };
}

function tokensInBlock(text: string, block: ScalarNode, line: TextRange): Tokens {
  const offset = text.indexOf('\n', block.range.start) + 1;
  const inner = memo(embedded, block, () => parse(text.slice(offset, block.range.end)));
  const { keys, scalars } = tokensAt(inner, movedRange(line, -offset));
  const inFile = (range: TextRange): TextRange => movedRange(range, offset);
  return { keys: keys.map(inFile), scalars: scalars.map(inFile) };
}

function reliableRoot({ root, error, template }: ManifestDocument): YamlNode | undefined {
  return error || template ? undefined : root;
}

/** Returns a node, and those below it that have a part in the line. Doesn't follow aliases. */
function nodesAt(node: YamlNode, line: TextRange): readonly YamlNode[] {
  if (!overlaps(node.range, line)) return [];
  if (node.type === 'scalar') return [node];
  const below = node.type === 'map' ? node.entries : node.items;
  return [node, ...below.flatMap(({ value, alias }) => (alias ? [] : nodesAt(value, line)))];
}

function entriesAt(root: YamlNode, line: TextRange): readonly MapEntry[] {
  return nodesAt(root, line)
    .flatMap((node) => (node.type === 'map' ? node.entries : []))
    .filter(({ keyRange, value }) => overlaps(keyRange, line) || overlaps(value.range, line));
}
