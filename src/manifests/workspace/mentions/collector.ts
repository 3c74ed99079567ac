import type { TextRange } from '../../../base/text.ts';
import { successorOf } from '../../schema/kinds.ts';
import { resolveTypes, type Typed, type TypedObject } from '../../schema/typed.ts';
import type { MapEntry, MapNode, SeqItem, SeqNode } from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import type { Mention } from '../occurrence.ts';

/** The meaning of a name, without its position. */
export type Meaning = Pick<Mention, 'kind' | 'role'> &
  Partial<Pick<Mention, 'namespace' | 'qualifiedBy' | 'pod' | 'of' | 'selecting' | 'host'>>;

export const namespaceReference: Meaning = { kind: 'Namespace', role: 'reference', namespace: undefined };

export class Collector {
  readonly object: KubeObject;
  readonly mentions: Mention[] = [];
  readonly text: string;
  readonly #parts: TypedObject;

  constructor(object: KubeObject, text: string) {
    // Removed API versions aren't in the schema, but their successors have the same fields.
    const apiVersion = successorOf(object.apiVersion, object.kind) || object.apiVersion;
    this.#parts = resolveTypes(apiVersion === object.apiVersion ? object : { ...object, apiVersion });
    this.object = object;
    this.text = text;
  }

  typed(type: string): readonly Typed[] {
    return this.#parts.byType.get(type) ?? [];
  }

  /** Adds the value of a string field unless it is empty. */
  field(map: MapNode | undefined, field: string, meaning: Meaning): void {
    const entry = map?.byKey.get(field);
    if (entry) this.item(entry, meaning);
  }

  items(seq: SeqNode | undefined, meaning: Meaning): void {
    for (const item of seq?.items ?? []) this.item(item, meaning);
  }

  item({ value, alias }: SeqItem, meaning: Meaning): void {
    if (value.type !== 'scalar' || typeof value.value !== 'string' || value.value === '') return;
    const name = value.value;
    this.#add({ written: value, name, range: this.#inner(value.range, name), alias }, meaning);
  }

  key(map: MapNode, entry: MapEntry, meaning: Meaning): void {
    // For a key that was merged with `<<`, use the position of its definition.
    const alias = map.entries.includes(entry) ? undefined : entry.alias;
    const name = entry.key;
    this.#add({ written: entry, name, range: this.#inner(entry.keyRange, name), alias }, meaning);
  }

  /** Adds a name that is a substring of a scalar. `start` is an offset in the file. */
  part({ value, alias }: SeqItem, start: number, name: string, meaning: Meaning): void {
    const range = { start, end: start + name.length };
    if (value.type === 'scalar') this.#add({ written: value, name, range, alias, part: true }, meaning);
  }

  #add(place: Pick<Mention, 'written' | 'name' | 'range' | 'alias' | 'part'>, meaning: Meaning): void {
    this.mentions.push({ object: this.object, namespace: this.object.namespace, ...meaning, ...place });
  }

  /** Returns the range without quotes, unless the text contains escapes. */
  #inner(range: TextRange, value: string): TextRange {
    const quoted = /^['"]/.test(this.text.charAt(range.start));
    const inner = { start: range.start + 1, end: range.end - 1 };
    return quoted && this.text.slice(inner.start, inner.end) === value ? inner : range;
  }
}
