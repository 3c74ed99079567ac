import type { TextRange } from '../../../base/text.ts';
import type { MapEntry, MapNode, ScalarNode, SeqItem, SeqNode } from '../../yaml/nodes.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import { successorOf } from '../../schema/kinds.ts';
import { typedOf, type Typed, type TypedObject } from '../../schema/typed.ts';
import type { Mention } from '../occurrence.ts';

/** The meaning of a name, without its position. */
export type Meaning = Pick<Mention, 'kind' | 'role'> &
  Partial<Pick<Mention, 'namespace' | 'pod' | 'of' | 'selecting' | 'host'>>;

export class Collector {
  readonly object: KubeObject;
  readonly mentions: Mention[] = [];
  readonly text: string;
  readonly #parts: TypedObject;

  constructor(object: KubeObject, text: string) {
    // Removed API versions aren't in the schema, but their successors have the same fields.
    const apiVersion = successorOf(object.apiVersion, object.kind) || object.apiVersion;
    this.#parts = typedOf(apiVersion === object.apiVersion ? object : { ...object, apiVersion });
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
    this.#add(value, value.value, this.#inner(value.range, value.value), alias, meaning);
  }

  key(map: MapNode, entry: MapEntry, meaning: Meaning): void {
    // For a key that was merged with `<<`, use the position of its definition.
    const alias = map.entries.includes(entry) ? undefined : entry.alias;
    this.#add(entry, entry.key, this.#inner(entry.keyRange, entry.key), alias, meaning);
  }

  /** Adds a name that is a substring of a scalar. `start` is an offset in the file. */
  part(node: ScalarNode, alias: TextRange | undefined, start: number, name: string, meaning: Meaning): void {
    this.#add(node, name, { start, end: start + name.length }, alias, meaning, true);
  }

  #add(
    written: Mention['written'],
    name: string,
    range: TextRange,
    alias: TextRange | undefined,
    meaning: Meaning,
    part?: true,
  ): void {
    this.mentions.push({
      namespace: this.object.namespace,
      ...meaning,
      name,
      object: this.object,
      range,
      written,
      ...(alias ? { alias } : {}),
      ...(part ? { part } : {}),
    });
  }

  /** Returns the range without quotes, unless the text contains escapes. */
  #inner(range: TextRange, value: string): TextRange {
    const quoted = /^['"]/.test(this.text.charAt(range.start));
    const inner = { start: range.start + 1, end: range.end - 1 };
    return quoted && this.text.slice(inner.start, inner.end) === value ? inner : range;
  }
}
