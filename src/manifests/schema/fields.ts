import tables from './tables.json' with { type: 'json' };

export interface Field {
  readonly name: string;
  /** The shape of the field's value: a single value, a list, a map with arbitrary keys, or a map of lists. */
  readonly holds: 'one' | 'list' | 'map' | 'lists';
  /** The type of the value, or of each item. */
  readonly type: ScalarType | (string & {});
  /** Whether the API reference marks the field as required. The API server doesn't always enforce this. */
  readonly required: boolean;
  /** The first and last minor versions with the field. Undefined if every version of the type has it. */
  readonly since?: number;
  readonly until?: number;
}

export type ScalarType =
  'string' | 'bytes' | 'boolean' | 'int32' | 'int64' | 'double' | 'quantity' | 'intOrString' | 'time' | 'any';

/** Facts about fields, keyed by type name and then by field name. */
export type ByField<T> = Readonly<Record<string, Readonly<Record<string, T>>>>;

export const typeNames: readonly string[] = Object.keys(tables);

const parsed = new Map<string, ReadonlyMap<string, Field>>();

/** Returns the fields of a Kubernetes type such as `PodSpec`, in any known version; undefined for scalars. */
export function fieldsOf(type: string): ReadonlyMap<string, Field> | undefined {
  const known = parsed.get(type);
  if (known) return known;
  const table: string | undefined = (tables as Readonly<Record<string, string>>)[type];
  if (table === undefined) return undefined;
  const fields = new Map<string, Field>();
  for (const word of table === '' ? [] : table.split(' ')) {
    const [, name = '', holds = '', of = '', required, since, until] =
      /^(.*?):((?:\[\]|\{\})*)(\w+)(!?)(?:@(\d+)(?:-(\d+))?)?$/.exec(word) ?? [];
    fields.set(name, {
      name,
      holds: holding[holds] ?? 'one',
      type: of,
      required: required === '!',
      since: since ? Number(since) : undefined,
      until: until ? Number(until) : undefined,
    });
  }
  parsed.set(type, fields);
  return fields;
}

const holding: Readonly<Record<string, Field['holds']>> = { '[]': 'list', '{}': 'map', '{}[]': 'lists' };
