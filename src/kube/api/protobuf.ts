import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';

// Decodes Kubernetes' protobuf format, which servers and clients process several times faster than JSON.

/** The fields to decode, by their numbers in the generated.proto files of k8s.io/api. Others are skipped. */
export type Message = Readonly<Record<number, Field>>;

/** A field of a message. If the name is empty, the nested message's fields are inlined into the parent. */
type Field = readonly [name: string, type: Type, repeated?: 'repeated'];

/**
 * A `time` is decoded to ms since 1970, and a `range` to its position in the response. `strings` and
 * `quantities` are maps. Empty values are omitted, except for a `stringOrEmpty`.
 */
type Type =
  'string' | 'stringOrEmpty' | 'number' | 'boolean' | 'time' | 'strings' | 'quantities' | 'range' | Message;

type Value = Record<string, unknown>;
type Range = readonly [start: number, end: number];

interface FieldDecoder {
  readonly name: string;
  readonly type: Exclude<Type, Message> | 'message';
  readonly repeated: boolean;
  readonly fields: FieldDecoders;
}

type FieldDecoders = readonly (FieldDecoder | undefined)[];

export const PROTOBUF = 'application/vnd.kubernetes.protobuf';

/** The magic bytes before a response's `Unknown` message (k8s.io/apimachinery/pkg/runtime). */
const PREFIX = Buffer.from('k8s\0');
const UNKNOWN = (raw: Message): Message => ({ 2: ['raw', raw] });

const LIST = UNKNOWN({
  1: ['metadata', { 2: ['resourceVersion', 'string'], 3: ['continue', 'string'] }],
  2: ['items', 'range', 'repeated'],
});

const STATUS = UNKNOWN({
  3: ['message', 'string'],
  4: ['reason', 'string'],
  5: ['details', { 5: ['retryAfterSeconds', 'number'] }],
  6: ['code', 'number'],
});

const NESTED: Readonly<Record<string, Message>> = {
  strings: { 1: ['key', 'string'], 2: ['value', 'string'] },
  quantities: { 1: ['key', 'string'], 2: ['', { 1: ['value', 'string'] }] },
  time: { 1: ['seconds', 'number'] },
};

export function isProtobuf(response: Buffer): boolean {
  return response.subarray(0, PREFIX.length).equals(PREFIX);
}

/**
 * Decodes a list into the same shape as its JSON form, except that times are numbers.
 * `items` is decoded lazily and can be iterated only once.
 */
export function decodeList(response: Buffer, item: Message): Value {
  const reader = new Reader(response);
  const raw = reader.read(createDecoders(LIST), [PREFIX.length, response.length])['raw'] as Value | undefined;
  if (!raw) throw malformed();
  const ranges = (raw['items'] ?? []) as readonly Range[];
  const fields = createDecoders(item);
  function* items(): Generator<Value> {
    for (const range of ranges) yield reader.read(fields, range);
  }
  return { ...raw, items: items() };
}

/** Returns an error response as JSON. */
export function decodeStatus(response: Buffer): string {
  const { raw } = new Reader(response).read(createDecoders(STATUS), [PREFIX.length, response.length]);
  return JSON.stringify({ kind: 'Status', ...(raw as Value) });
}

function malformed(): UserError {
  return new UserError({
    code: 'server',
    message: l10n.t("The server's response isn't valid protobuf."),
    remedy: l10n.t('Check whether a proxy changes the responses of the API server.'),
  });
}

function createDecoders(message: Message): FieldDecoders {
  const fields: FieldDecoder[] = [];
  for (const [number, [name, type, repeated]] of Object.entries(message)) {
    fields[Number(number)] = {
      name,
      type: typeof type === 'string' ? type : 'message',
      repeated: repeated !== undefined,
      fields: createDecoders(typeof type === 'string' ? (NESTED[type] ?? {}) : type),
    };
  }
  return fields;
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** @throws UserError if the message is malformed */
  read(fields: FieldDecoders, [start, end]: Range): Value {
    this.#at = start;
    return this.#message(fields, end, {});
  }

  #message(fields: FieldDecoders, end: number, value: Value): Value {
    while (this.#at < end) {
      const tag = this.#number();
      const field = fields[tag >>> 3];
      // Kubernetes uses only two wire types: 0 for numbers, and 2 for strings, bytes and messages.
      if ((tag & 7) === 0) {
        const number = this.#number();
        if (field) value[field.name] = field.type === 'boolean' ? number !== 0 : number;
        continue;
      }
      const next = this.#number() + this.#at;
      if (!((tag & 7) === 2 && next >= this.#at && next <= end)) throw malformed();
      if (field && (next > this.#at || field.type === 'stringOrEmpty')) this.#add(value, field, next);
      this.#at = next;
    }
    return value;
  }

  #add(to: Value, field: FieldDecoder, end: number): void {
    const { name, type } = field;
    if (name === '') {
      this.#message(field.fields, end, to);
      return;
    }
    const value = this.#value(field, end);
    if (type === 'strings' || type === 'quantities') {
      const entry = value as { key?: string; value?: string };
      ((to[name] ??= {}) as Value)[entry.key ?? ''] = entry.value ?? '';
    } else if (!field.repeated) to[name] = value;
    else if (to[name]) (to[name] as unknown[]).push(value);
    else to[name] = [value];
  }

  #value({ type, fields }: FieldDecoder, end: number): unknown {
    if (type === 'string' || type === 'stringOrEmpty') return this.#bytes.toString(undefined, this.#at, end);
    if (type === 'range') return [this.#at, end];
    const value = this.#message(fields, end, {});
    return type === 'time' ? (value['seconds'] as number) * 1000 : value;
  }

  /** Reads a varint, exact up to 2^53. */
  #number(): number {
    const first = this.#bytes[this.#at++] ?? 0;
    return first < 128 ? first : this.#longNumber(first);
  }

  #longNumber(first: number): number {
    let value = first & 127;
    for (let factor = 128; ; factor *= 128) {
      const byte = this.#bytes[this.#at++] ?? 0;
      value += (byte & 127) * factor;
      if (byte < 128) return factor < 2 ** 63 ? value : this.#negative();
    }
  }

  /** Decodes the previous ten bytes as a negative number. */
  #negative(): number {
    let complement = 0;
    for (let i = 2; i <= 10; i++)
      complement = complement * 128 + 127 - ((this.#bytes[this.#at - i] ?? 0) & 127);
    return -1 - complement;
  }
}
