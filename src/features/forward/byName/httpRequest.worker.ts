import * as l10n from '@vscode/l10n';
import type { ErrorCode, ErrorData } from '../../../base/errors.ts';
import type { FirstBytes } from './firstBytes.worker.ts';
import { HttpExchange, isHeader, LONGEST_HEAD, response } from './httpExchange.worker.ts';
import { InvalidClient, isPassword, wrongPassword, type ProxyRequest } from './proxyRequest.worker.ts';

const STATUSES: Partial<Record<ErrorCode, string>> = {
  forbidden: '403 Forbidden',
  timeout: '504 Gateway Timeout',
};

/**
 * Reads an HTTP proxy request (RFC 9110, section 7), which is either a CONNECT or a request for an `http://` URL. For a URL, only the first
 * request is forwarded, because the next one on the same connection could be for another host.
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

/** Strips the proxy headers from a request and pushes it back into the client's socket, so that it is sent to the pod. */
function passOn(
  client: FirstBytes,
  first: string,
  authority: string,
  headers: readonly string[],
): HttpExchange {
  const body = bodyOf(headers, first.endsWith('1.1'));
  const isUpgrade = headers.some((line) => /^connection:(?:.*,)?[\t ]*upgrade[\t ]*(?:,|$)/i.test(line));
  const kept = headers.filter((line) => !/^(?:host|proxy-[a-z-]+|connection|keep-alive):/i.test(line));
  const lines = [first, `Host: ${authority}`, ...kept, `Connection: ${isUpgrade ? 'Upgrade' : 'close'}`];
  const head = Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
  client.release(head);
  return new HttpExchange({ head: head.length, body, isUpgrade });
}

/** Returns the length of a request body. Rejects an ambiguous length, which the pod could interpret differently (RFC 9112, section 6.3). */
function bodyOf(headers: readonly string[], mayBeChunked: boolean): number | 'chunked' {
  const [line, ...others] = headers.filter((one) => /^(?:content-length|transfer-encoding):/i.test(one));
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
