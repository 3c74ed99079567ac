import * as l10n from '@vscode/l10n';
import { UserError } from '../base/errors.ts';

// Decodes Kubernetes' protobuf format, which servers and clients process several times faster than JSON.

/** The fields to decode, keyed by their field numbers in the generated.proto files of k8s.io/api. All other fields are skipped. */
export type Message = Readonly<Record<number, Field>>;

/** A field of a message. If the name is empty, the nested message's fields are inlined into the parent. */
type Field = readonly [name: string, type: Type, repeated?: 'repeated'];

/** A `time` is decoded to ms since 1970. `strings` and `quantities` are maps. Empty values are omitted, except for a `stringOrEmpty`. */
type Type =
  'string' | 'stringOrEmpty' | 'number' | 'boolean' | 'time' | 'strings' | 'quantities' | 'bytes' | Message;

type Value = Record<string, unknown>;

export const PROTOBUF = 'application/vnd.kubernetes.protobuf';

/** The magic bytes that precede the `Unknown` message in a response (k8s.io/apimachinery/pkg/runtime/generated.proto). */
const PREFIX = Buffer.from('k8s\0');
const UNKNOWN = (raw: Message): Message => ({ 2: ['raw', raw] });

const LIST = UNKNOWN({
  1: ['metadata', { 2: ['resourceVersion', 'string'], 3: ['continue', 'string'] }],
  2: ['items', 'bytes', 'repeated'],
});

const STATUS = UNKNOWN({
  3: ['message', 'string'],
  4: ['reason', 'string'],
  5: ['details', { 5: ['retryAfterSeconds', 'number'] }],
  6: ['code', 'number'],
});

const STRING_ENTRY: Message = { 1: ['key', 'string'], 2: ['value', 'string'] };
const QUANTITY_ENTRY: Message = { 1: ['key', 'string'], 2: ['value', { 1: ['string', 'string'] }] };
const TIME: Message = { 1: ['seconds', 'number'] };

export function isProtobuf(response: Buffer): boolean {
  return response.subarray(0, PREFIX.length).equals(PREFIX);
}

/**
 * Decodes a list into the same shape as its JSON form, except that times are numbers.
 * `items` is decoded lazily and can be iterated only once.
 */
export function decodeList(response: Buffer, item: Message): Value {
  const { raw } = new Reader(response, PREFIX.length).message(LIST, response.length) as {
    raw: { items?: Buffer[] };
  };
  return { ...raw, items: decodeEach(raw.items ?? [], item) };
}

function* decodeEach(items: readonly Buffer[], item: Message): Generator<Value> {
  for (const bytes of items) yield new Reader(bytes, 0).message(item, bytes.length);
}

/** Returns an error response as JSON. */
export function decodeStatus(response: Buffer): string {
  const { raw } = new Reader(response, PREFIX.length).message(STATUS, response.length);
  return JSON.stringify({ kind: 'Status', ...(raw as Value) });
}

function malformed(): UserError {
  return new UserError({
    code: 'server',
    message: l10n.t("The server's response isn't valid protobuf."),
    remedy: l10n.t('Check whether a proxy changes the responses of the API server.'),
  });
}

class Reader {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at: number) {
    this.#bytes = bytes;
    this.#at = at;
  }

  /** Reads the fields up to `end`. @throws UserError if the message is malformed */
  message(fields: Message, end: number): Value {
    const value: Value = {};
    while (this.#at < end) {
      const tag = this.#number();
      const field = fields[tag >>> 3];
      // Kubernetes uses only two wire types: 0 for numbers, and 2 for strings, bytes and messages.
      if ((tag & 7) === 0) {
        const number = this.#number();
        if (field) value[field[0]] = field[1] === 'boolean' ? number !== 0 : number;
        continue;
      }
      const next = this.#number() + this.#at;
      if (!((tag & 7) === 2 && next >= this.#at && next <= end)) throw malformed();
      if (field && (next > this.#at || field[1] === 'stringOrEmpty')) this.#add(value, field, next);
      this.#at = next;
    }
    return value;
  }

  #add(to: Value, [name, type, repeated]: Field, end: number): void {
    if (type === 'strings' || type === 'quantities') {
      const { key, value } = this.message(type === 'strings' ? STRING_ENTRY : QUANTITY_ENTRY, end);
      const map = (to[name] ??= {}) as Value;
      map[(key ?? '') as string] =
        type === 'strings' ? (value ?? '') : (value as Value | undefined)?.['string'];
    } else if (name === '') {
      Object.assign(to, this.#value(type, end));
    } else if (repeated) {
      ((to[name] ??= []) as unknown[]).push(this.#value(type, end));
    } else {
      to[name] = this.#value(type, end);
    }
  }

  #value(type: Type, end: number): unknown {
    switch (type) {
      case 'string':
      case 'stringOrEmpty':
        return this.#bytes.toString('utf8', this.#at, end);
      case 'bytes':
        return this.#bytes.subarray(this.#at, end);
      case 'time':
        return (this.message(TIME, end)['seconds'] as number) * 1000;
      default:
        return this.message(type as Message, end);
    }
  }

  /** Reads a varint, exact up to 2^53. */
  #number(): number {
    const first = this.#bytes[this.#at++] ?? 0;
    if (first < 128) return first;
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
