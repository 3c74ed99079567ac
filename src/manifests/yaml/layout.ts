import { dump } from 'js-yaml';
import { walk, type Json, type MapEntry, type SeqItem, type YamlNode } from './nodes.ts';
import { resolvePlain } from './scalars.ts';

export function eolOf(text: string): string {
  return /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';
}

export function lineStart(text: string, offset: number): number {
  let at = offset;
  while (at > 0 && !/[\r\n]/.test(text.charAt(at - 1))) at--;
  return at;
}

export function lineEnd(text: string, offset: number): number {
  let at = offset;
  while (at < text.length && !/[\r\n]/.test(text.charAt(at))) at++;
  return at;
}

export function nextLine(text: string, offset: number): number {
  const end = lineEnd(text, offset);
  return end + (text.startsWith('\r\n', end) ? 2 : end < text.length ? 1 : 0);
}

export function columnOf(text: string, offset: number): number {
  const start = lineStart(text, offset);
  // A byte order mark has a meaning only at the start of the file. Elsewhere, it is part of a key.
  return offset - start - (start === 0 && text.startsWith('\uFEFF') ? 1 : 0);
}

/** Returns the offset where a key in a block map starts, including any leading anchor or tag. */
export function markedStart(text: string, keyStart: number): number {
  const words = text.slice(lineStart(text, keyStart), keyStart).split(/(?<=[ \t])(?=[^ \t])/);
  let start = keyStart;
  for (let word = words.pop(); word !== undefined && /^[&!].*[ \t]$/.test(word); word = words.pop())
    start -= word.length;
  return start;
}

export function keyColumn(text: string, keyStart: number): number {
  return columnOf(text, markedStart(text, keyStart));
}

export function endOf(held: MapEntry | SeqItem): number {
  const end = held.alias?.end ?? held.value.range.end;
  return 'keyRange' in held ? Math.max(end, held.keyRange.end) : end;
}

/** Returns whether `node` is inside `[…]` or `{…}`, where commas and brackets end a plain scalar. */
export function inFlow(node: YamlNode): boolean {
  for (let next: YamlNode | undefined = node; next; next = next.parent?.node) {
    if (next.kind !== 'scalar' && next.flow) return true;
  }
  return false;
}

/** Returns whether sequence dashes line up with the parent key, as in kubectl's output. Defaults to true. */
export function sequencesAtKey(text: string, root: YamlNode): boolean {
  for (const node of walk(root)) {
    if (node.kind !== 'seq' || node.flow || node.parent?.node.kind !== 'map') continue;
    const { step, node: map } = node.parent;
    const entry = map.entries.find((candidate) => candidate.key === step);
    if (entry) return columnOf(text, entry.keyRange.start) === columnOf(text, node.range.start);
  }
  return true;
}

export interface Style {
  readonly eol: string;
  readonly atKey: boolean;
}

export function styleOf(text: string, root: YamlNode): Style {
  return { eol: eolOf(text), atKey: sequencesAtKey(text, root) };
}

/** Formats a value in block style. Every line except the first is indented to `column`. */
export function blockText(value: Json, column: number, style: Style): string {
  const text = dump(value, { indent: 2, seqNoIndent: style.atKey, lineWidth: -1, noRefs: true });
  return text.trimEnd().replaceAll('\n', style.eol + ' '.repeat(column));
}

export function flowText(value: Json): string {
  return dump([value], { flowLevel: 0, lineWidth: -1, noRefs: true }).trim().slice(1, -1);
}

/** Formats a scalar on one line, with quotes only if necessary. */
export function scalarText(value: string | number | boolean | null, flow: boolean): string {
  if (typeof value !== 'string') return String(value);
  const text = flow || /[\r\n]/.test(value) ? flowText(value) : dump(value, { lineWidth: -1 }).trim();
  const plain = !/^['"]/.test(text);
  return plain && resolvePlain(text) !== value ? `'${value.replaceAll("'", "''")}'` : text;
}
