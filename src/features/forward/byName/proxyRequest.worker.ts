import { createHash, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import * as l10n from '@vscode/l10n';
import { UserError, type ErrorData, type ErrorCode, cancelled } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import { HttpExchange, isHeader, LONGEST_HEAD, response } from './httpExchange.worker.ts';

/** Reads the first bytes from a paused socket. Reads reject with `cancelled` if the client hangs up. */
export class FirstBytes {
  readonly #socket: Socket;
  #read: Buffer = Buffer.alloc(0);

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  async peek(): Promise<number> {
    while (this.#read.length === 0) await this.#more();
    return this.#read[0] as number;
  }

  async take(count: number): Promise<Buffer> {
    while (this.#read.length < count) await this.#more();
    const taken = this.#read.subarray(0, count);
    this.#read = this.#read.subarray(count);
    return taken;
  }

  /** Takes the bytes through `end`. Returns undefined if `end` isn't within `limit` bytes. */
  async takeThrough(end: string, limit: number): Promise<Buffer | undefined> {
    for (let from = 0; ;) {
      const at = this.#read.indexOf(end, from);
      if (at >= 0 && at + end.length <= limit) return this.take(at + end.length);
      if (this.#read.length >= limit) return undefined;
      from = Math.max(0, this.#read.length - end.length);
      await this.#more();
    }
  }

  write(bytes: Buffer): void {
    this.#socket.write(bytes);
  }

  /** Puts the remaining bytes back into the socket, preceded by `before`. */
  release(before?: Buffer): void {
    const rest = before ? Buffer.concat([before, this.#read]) : this.#read;
    if (rest.length > 0) this.#socket.unshift(rest);
    this.#read = Buffer.alloc(0);
  }

  async #more(): Promise<void> {
    for (;;) {
      const chunk = this.#socket.read() as Buffer | null;
      if (chunk) {
        this.#read = Buffer.concat([this.#read, chunk]);
        return;
      }
      if (this.#socket.readableEnded || this.#socket.destroyed) throw cancelled();
      await new Promise<void>((resolve) => {
        const events = ['readable', 'end', 'close'];
        const done = (): void => {
          for (const event of events) this.#socket.off(event, done);
          resolve();
        };
        for (const event of events) this.#socket.on(event, done);
      });
    }
  }
}

/** A client's request to connect to a host, with the possible responses in its protocol. */
export interface ProxyRequest {
  readonly host: string;
  readonly port: number;
  /** The response to send before the pod's data. */
  readonly accepted: Buffer;
  rejected(error: ErrorData): Buffer;
  /** Present for plain HTTP requests. */
  readonly exchange?: HttpExchange | undefined;
}

/** Thrown when a client violates the protocol or has no valid password. */
export class InvalidClient extends UserError {
  readonly response: Buffer;

  constructor(message: string, response: Buffer) {
    super({ code: 'invalid', message });
    this.response = response;
  }
}

function wrongPassword(response: Buffer): InvalidClient {
  return new InvalidClient(l10n.t('Rejected a client with a missing or wrong password'), response);
}

/** Checks the password in constant time. */
function isPassword(text: Buffer, password: string): boolean {
  const hash = (value: string | Buffer): Buffer => createHash('sha256').update(value).digest();
  return timingSafeEqual(hash(text), hash(password));
}

const LINGER = 2_000; // ms for the client to read the response

/** Sends a final response. Drains the socket, because unread data causes a reset that can overtake it. */
export function endWith(socket: Socket, response: Buffer, clock: Clock): void {
  const timer = clock.after(LINGER, () => socket.resetAndDestroy());
  socket.once('close', () => timer.dispose());
  socket.resume().end(response);
}

const STATUSES: Partial<Record<ErrorCode, string>> = {
  forbidden: '403 Forbidden',
  timeout: '504 Gateway Timeout',
};

/**
 * Reads an HTTP proxy request (RFC 9110, section 7), which is either a CONNECT or a request for an `http://`
 * URL. For a URL, only the first request is forwarded, because the next one on the same connection could be
 * for another host.
 * @throws InvalidClient
 */
export async function readHttpRequest(
  client: FirstBytes,
  password: string | undefined,
): Promise<ProxyRequest> {
  const head = await client.takeThrough('\r\n\r\n', LONGEST_HEAD);
  if (!head) throw invalid('431 Request Header Fields Too Large');
  const [first = '', ...headers] = head.toString('latin1').slice(0, -4).split('\r\n');
  const [, method = '', target = '', version = ''] =
    /^([!-~]+) ([!-~\x80-\xff]+) HTTP\/1\.([01])$/.exec(first) ?? [];
  const isConnect = method === 'CONNECT';
  const [authority = '', path] = isConnect ? [target, ''] : splitAddress(target);
  const to = parseAuthority(authority, isConnect ? undefined : 80);
  if (!to || !headers.every(isHeader)) throw invalid('400 Bad Request');
  if (password !== undefined && !isPassword(passwordIn(headers), password)) {
    const challenge = 'Proxy-Authenticate: Basic realm="Kube Sets"';
    throw wrongPassword(response('407 Proxy Authentication Required', 'Password required', challenge));
  }
  return {
    ...to,
    accepted: Buffer.from(isConnect ? 'HTTP/1.1 200 Connection established\r\n\r\n' : ''),
    rejected: ({ code, message }: ErrorData) => response(STATUSES[code] ?? '502 Bad Gateway', message),
    exchange: isConnect
      ? undefined
      : passOn(client, `${method} ${path} HTTP/1.${version}`, authority, headers),
  };
}

/** Strips the proxy headers from a request, and puts it back into the socket for the pod. */
function passOn(
  client: FirstBytes,
  first: string,
  authority: string,
  headers: readonly string[],
): HttpExchange {
  const body = parseBodyLength(headers, first.endsWith('1.1'));
  const isUpgrade = headers.some((line) => /^connection:(?:.*,)?[\t ]*upgrade[\t ]*(?:,|$)/i.test(line));
  const kept = headers.filter((line) => !/^(?:host|proxy-[a-z-]+|connection|keep-alive):/i.test(line));
  const lines = [first, `Host: ${authority}`, ...kept, `Connection: ${isUpgrade ? 'Upgrade' : 'close'}`];
  const head = Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
  client.release(head);
  return new HttpExchange({ head: head.length, body, isUpgrade });
}

/** Returns the body's length. Rejects one that the pod could read differently (RFC 9112, section 6.3). */
function parseBodyLength(headers: readonly string[], mayBeChunked: boolean): number | 'chunked' {
  const [line, ...others] = headers.filter((header) =>
    /^(?:content-length|transfer-encoding):/i.test(header),
  );
  if (line === undefined) return 0;
  if (others.length === 0) {
    if (mayBeChunked && /^transfer-encoding:[\t ]*chunked[\t ]*$/i.test(line)) return 'chunked';
    const length = /^content-length:[\t ]*(\d{1,15})[\t ]*$/i.exec(line)?.[1];
    if (length !== undefined) return Number(length);
  }
  throw invalid('400 Bad Request', l10n.t('Rejected an invalid HTTP request'));
}

function splitAddress(target: string): readonly [authority: string | undefined, path: string] {
  const [, authority, path = ''] = /^http:\/\/([^/?#@]+)([/?].*)?$/i.exec(target) ?? [];
  return [authority, path.startsWith('/') ? path : `/${path}`];
}

function parseAuthority(
  authority: string,
  defaultPort: number | undefined,
): { readonly host: string; readonly port: number } | undefined {
  const [, host = '', digits] = /^(\[[\da-f:.]+\]|[^:[\]]+)(?::(\d{1,5}))?$/i.exec(authority) ?? [];
  const port = digits === undefined ? defaultPort : Number(digits);
  if (host === '' || port === undefined || port > 65_535) return undefined;
  return { host: host.replace(/^\[|\]$/g, ''), port };
}

/** Returns the password from `Proxy-Authorization: Basic <base64 of user:password>`. */
function passwordIn(headers: readonly string[]): Buffer {
  const given = headers.map((line) => /^proxy-authorization:[\t ]*basic[\t ]+([\w+/=]+)$/i.exec(line)?.[1]);
  const pair = Buffer.from(given.find(Boolean) ?? '', 'base64');
  return pair.subarray(pair.indexOf(':') + 1);
}

function invalid(
  status: string,
  message = l10n.t("Rejected a request that isn't a proxy request"),
): InvalidClient {
  return new InvalidClient(message, response(status, message));
}

const VERSION = 5;
const NO_AUTHENTICATION = 0;
const PASSWORD = 2;
const NO_ACCEPTABLE_METHOD = 0xff;
const CONNECT = 1;

/** The length of an IP address in bytes, keyed by SOCKS address type. */
const ADDRESSES: Readonly<Record<number, number>> = { 1: 4, 4: 16 };
const DOMAIN_NAME = 3;

/** The SOCKS reply code for each error (RFC 1928, section 6). */
const REPLIES: Partial<Record<ErrorCode, number>> = {
  forbidden: 2, // not allowed by ruleset
  'not-found': 4, // host unreachable
  gone: 4,
  timeout: 4,
  'no-such-member': 5, // connection refused
};
const GENERAL_FAILURE = 1;

/**
 * Reads a SOCKS5 request (RFC 1928). If `password` is set, the client must authenticate (RFC 1929). Any user
 * name is accepted.
 * @throws InvalidClient
 */
export async function readSocksRequest(
  client: FirstBytes,
  password: string | undefined,
): Promise<ProxyRequest> {
  const [, count = 0] = await client.take(2);
  const offered = await client.take(count);
  const accepted = password === undefined ? [NO_AUTHENTICATION, PASSWORD] : [PASSWORD];
  const method = accepted.find((method) => offered.includes(method));
  if (method === undefined) throw wrongPassword(Buffer.of(VERSION, NO_ACCEPTABLE_METHOD));
  client.write(Buffer.of(VERSION, method));
  if (method === PASSWORD) await authenticate(client, password);

  const [version, command, , type = 0] = await client.take(4);
  if (version !== VERSION) throw unsupported(GENERAL_FAILURE);
  if (command !== CONNECT) throw unsupported(7);
  const length = type === DOMAIN_NAME ? (await client.take(1))[0] : ADDRESSES[type];
  if (length === undefined) throw unsupported(8);
  const address = await client.take(length);
  const port = (await client.take(2)).readUInt16BE();
  return {
    host: type === DOMAIN_NAME ? address.toString('latin1') : formatAddress(address),
    port,
    accepted: reply(0),
    rejected: ({ code }) => reply(REPLIES[code] ?? GENERAL_FAILURE),
  };
}

async function authenticate(client: FirstBytes, password: string | undefined): Promise<void> {
  const [, nameLength = 0] = await client.take(2);
  await client.take(nameLength);
  const [length = 0] = await client.take(1);
  const given = await client.take(length);
  if (password !== undefined && !isPassword(given, password)) throw wrongPassword(Buffer.of(1, 1));
  client.write(Buffer.of(1, 0));
}

/** Returns a reply. The bound address is all zeros, because clients don't use it for CONNECT. */
function reply(code: number): Buffer {
  return Buffer.of(VERSION, code, 0, 1, 0, 0, 0, 0, 0, 0);
}

function unsupported(code: number): InvalidClient {
  return new InvalidClient(l10n.t('Unsupported SOCKS request'), reply(code));
}

function formatAddress(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  return (bytes.toString('hex').match(/.{4}/g) ?? []).join(':');
}
