import type { TextRange } from '../../base/text.ts';
import type { Scalar } from './scalars.ts';

/** One step in a path: a map key or a sequence index. */
export type PathStep = string | number;
export type Path = readonly PathStep[];

export type ScalarStyle = 'plain' | 'single' | 'double' | 'literal' | 'folded';

interface NodeBase {
  /** The range in the file, in UTF-16 units. Includes quotes and `|`, but not anchors or tags. */
  readonly range: TextRange;
  /** Undefined for a document's root. For an aliased node, the parent of its anchor. */
  readonly parent: Parent | undefined;
  /** The nesting depth of this node's content, with aliases expanded. */
  readonly height: number;
  /** The number of nodes, plus 1 for every 16 characters of text, with aliases expanded. */
  readonly size: number;
}

export interface Parent {
  readonly node: MapNode | SeqNode;
  readonly step: PathStep;
}

export interface ScalarNode extends NodeBase {
  readonly type: 'scalar';
  /** The value that Kubernetes reads. */
  readonly value: Scalar;
  /** The decoded text, such as `0400` or `yes`, before it becomes a number or boolean. */
  readonly text: string;
  readonly style: ScalarStyle;
}

export interface MapEntry {
  /** The key as it appears after conversion to JSON. */
  readonly key: string;
  readonly keyRange: TextRange;
  /** The entry's value. For an alias, this is the node that the alias refers to. */
  readonly value: YamlNode;
  /** The range of `*name` if the value is an alias. */
  readonly alias?: TextRange;
}

export interface MapNode extends NodeBase {
  readonly type: 'map';
  readonly flow: boolean;
  /** All entries in source order. Includes duplicates, but not `<<`. */
  readonly entries: readonly MapEntry[];
  /** The effective entries, including merged ones. The last duplicate takes precedence. */
  readonly byKey: ReadonlyMap<string, MapEntry>;
  /** The entries whose key already appeared earlier in this map. */
  readonly duplicates: readonly MapEntry[];
}

export interface SeqItem {
  readonly value: YamlNode;
  readonly alias?: TextRange;
}

export interface SeqNode extends NodeBase {
  readonly type: 'seq';
  readonly flow: boolean;
  readonly items: readonly SeqItem[];
}

export type YamlNode = ScalarNode | MapNode | SeqNode;

export type JsonValue = Scalar | readonly JsonValue[] | { readonly [key: string]: JsonValue };

function child(node: YamlNode | undefined, step: PathStep): YamlNode | undefined {
  if (node?.type === 'map') return node.byKey.get(String(step))?.value;
  if (node?.type === 'seq' && typeof step === 'number') return node.items[step]?.value;
  return undefined;
}

export function at(node: YamlNode | undefined, ...path: Path): YamlNode | undefined {
  return follow(node, path);
}

function follow(node: YamlNode | undefined, path: Path): YamlNode | undefined {
  let found = node;
  for (const step of path) found = child(found, step);
  return found;
}

export function mapAt(node: YamlNode | undefined, ...path: Path): MapNode | undefined {
  const found = follow(node, path);
  return found?.type === 'map' ? found : undefined;
}

export function seqAt(node: YamlNode | undefined, ...path: Path): SeqNode | undefined {
  const found = follow(node, path);
  return found?.type === 'seq' ? found : undefined;
}

export function scalarAt(node: YamlNode | undefined, ...path: Path): ScalarNode | undefined {
  const found = follow(node, path);
  return found?.type === 'scalar' ? found : undefined;
}

/** Returns the string at `path`. Returns undefined for values of other types. */
export function stringAt(node: YamlNode | undefined, ...path: Path): string | undefined {
  const found = follow(node, path);
  return found?.type === 'scalar' && typeof found.value === 'string' ? found.value : undefined;
}

/** Returns the maps in the sequence at `path`, skipping other items. */
export function mapsAt(
  node: YamlNode | undefined,
  ...path: Path
): readonly { map: MapNode; index: number }[] {
  const maps: { map: MapNode; index: number }[] = [];
  seqAt(node, ...path)?.items.forEach(({ value }, index) => {
    if (value.type === 'map') maps.push({ map: value, index });
  });
  return maps;
}

/** Returns the scalars in the sequence at `path`, skipping other items. */
export function scalarsAt(node: YamlNode | undefined, ...path: Path): readonly ScalarNode[] {
  return itemsOrSelf(seqAt(node, ...path)).filter((item) => item.type === 'scalar');
}

/** Returns the items of a sequence, or any other node as the only item. */
export function itemsOrSelf(node: YamlNode | undefined): readonly YamlNode[] {
  if (node?.type === 'seq') return node.items.map((item) => item.value);
  return node ? [node] : [];
}

export function entryOf(node: YamlNode): MapEntry | undefined {
  if (node.parent?.node.type !== 'map') return undefined;
  return node.parent.node.entries.find((entry) => entry.value === node && !entry.alias);
}

/** Returns the range to highlight: a scalar's value, or else the node's key or first character. */
export function tokenOf(node: YamlNode): TextRange {
  if (node.type === 'scalar' && node.style !== 'literal' && node.style !== 'folded') {
    if (node.range.end > node.range.start) return node.range;
  }
  const entry = entryOf(node);
  if (entry) return entry.keyRange;
  const first = node.type === 'map' ? node.entries[0]?.keyRange : undefined;
  return first ?? { start: node.range.start, end: Math.min(node.range.end, node.range.start + 1) };
}

export function stepsOf(node: YamlNode): Path {
  const steps: PathStep[] = [];
  for (let parent = node.parent; parent; parent = parent.node.parent) steps.unshift(parent.step);
  return steps;
}

/** Formats a path like the API server: `spec.containers[0].env`, `data[a.b]`. */
export function formatPath(path: Path): string {
  let text = '';
  for (const step of path) {
    if (typeof step === 'number') text += `[${step}]`;
    else if (/^[\w-]+$/.test(step)) text += text === '' ? step : `.${step}`;
    else text += `[${step}]`;
  }
  return text;
}

/** Returns the path of a node, or of the field at `below`, which may be missing. */
export function pathOf(node: YamlNode, ...below: Path): string {
  return formatPath([...stepsOf(node), ...below]);
}

/** Converts a node to JSON. Aliased values are shared, not copied. */
export function toJs(node: YamlNode, seen = new Map<YamlNode, JsonValue>()): JsonValue {
  if (node.type === 'scalar') return node.value;
  const known = seen.get(node);
  if (known !== undefined) return known;
  let value: JsonValue;
  if (node.type === 'seq') value = node.items.map((item) => toJs(item.value, seen));
  else value = Object.fromEntries([...node.byKey].map(([key, entry]) => [key, toJs(entry.value, seen)]));
  seen.set(node, value);
  return value;
}

/** Yields the node and everything below it, without following aliases. */
export function* walk(node: YamlNode): Generator<YamlNode> {
  const open: YamlNode[] = [node];
  for (let next = open.pop(); next; next = open.pop()) {
    yield next;
    if (next.type === 'scalar') continue;
    const below = next.type === 'map' ? next.entries : next.items;
    for (let i = below.length - 1; i >= 0; i--) {
      const held = below[i];
      if (held && !held.alias) open.push(held.value);
    }
  }
}

/** Returns the scalars that `walk` yields. */
export function scalarsIn(node: YamlNode | undefined): ScalarNode[] {
  return node ? [...walk(node)].filter((inner) => inner.type === 'scalar') : [];
}

export function isNull(node: YamlNode): boolean {
  return node.type === 'scalar' && node.value === null;
}
