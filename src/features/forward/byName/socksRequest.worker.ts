import * as l10n from '@vscode/l10n';
import type { ErrorCode } from '../../../base/errors.ts';
import type { FirstBytes } from './firstBytes.worker.ts';
import { InvalidClient, isPassword, wrongPassword, type ProxyRequest } from './proxyRequest.worker.ts';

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
 * Reads a SOCKS5 request (RFC 1928). If `password` is set, the client must authenticate (RFC 1929). Any user name is accepted.
 * @throws InvalidClient
 */
export async function readSocksRequest(
  client: FirstBytes,
  password: string | undefined,
): Promise<ProxyRequest> {
  const [, count = 0] = await client.take(2);
  const offered = await client.take(count);
  const accepted = password === undefined ? [NO_AUTHENTICATION, PASSWORD] : [PASSWORD];
  const method = accepted.find((one) => offered.includes(one));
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
