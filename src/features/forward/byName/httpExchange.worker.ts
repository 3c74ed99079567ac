import * as l10n from '@vscode/l10n';

/** The maximum size of a request or response head. Also limits the line length in a chunked body. */
export const LONGEST_HEAD = 16 * 1024;

interface Framing {
  /** Length of the request's head, as the pod receives it. */
  readonly head: number;
  readonly body: number | 'chunked';
  /** Whether the client asked to switch to another protocol, such as WebSocket. */
  readonly isUpgrade: boolean;
}

/**
 * Restricts a connection to one HTTP request (RFC 9112). The client's next request must not reach the pod,
 * because it contains the proxy's password and could be for another host.
 *
 * `node:http` can't do this: it rejects methods that it doesn't know, such as Vault's LIST, and drops the
 * response if the client half-closes.
 */
export class HttpExchange {
  /** The part of the request to expect once `#left` more bytes have been read. */
  #next: 'size' | 'chunk end' | 'trailer' | 'end';
  #left: number;
  #line = '';
  #mayUpgrade: boolean;
  #isUpgraded = false;
  /** The incomplete head of the response. Undefined once the head is complete. */
  #head: Buffer | undefined = Buffer.alloc(0);

  constructor({ head, body, isUpgrade }: Framing) {
    this.#next = body === 'chunked' ? 'size' : 'end';
    this.#left = body === 'chunked' ? head : head + body;
    this.#mayUpgrade = isUpgrade;
  }

  /** Returns the part of the data that belongs to the request, or undefined if that is invalid. */
  fromClient(bytes: Buffer): Buffer | undefined {
    let at = 0;
    while (at < bytes.length && !this.#isUpgraded) {
      if (this.#left > 0) {
        const length = Math.min(this.#left, bytes.length - at);
        this.#left -= length;
        at += length;
        continue;
      }
      if (this.#next === 'end') {
        // The remaining bytes are discarded. An upgraded connection would be missing those bytes, so don't
        // allow an upgrade.
        this.#mayUpgrade = false;
        return bytes.subarray(0, at);
      }
      const end = bytes.indexOf('\n', at) + 1;
      this.#line += bytes.toString('latin1', at, end || undefined);
      at = end || bytes.length;
      if (this.#line.length > LONGEST_HEAD || (end > 0 && !this.#endLine())) return undefined;
    }
    return bytes;
  }

  /** Adds `Connection: close` to the pod's response, even if the pod would keep the connection open. */
  fromPod(bytes: Buffer): Buffer {
    if (!this.#head) return bytes;
    const all = Buffer.concat([this.#head, bytes]);
    const text = all.toString('latin1');
    const heads = /HTTP\/1\.\d (\d{3})[^]*?\n\r?\n/y;
    let from = 0;
    for (let found = heads.exec(text); found; found = heads.exec(text)) {
      const [head, status = ''] = found;
      const before = all.subarray(0, from);
      from = heads.lastIndex;
      if (status.startsWith('1') && status !== '101') continue; // the final response follows
      this.#head = undefined;
      this.#isUpgraded = status === '101' && this.#mayUpgrade;
      if (status === '101') return all;
      const kept = head.replace(/\n(?:connection|keep-alive|proxy-connection):[^\n]*/gi, '');
      const closing = kept.replace(/\r?\n\r?\n$/, '\r\nConnection: close\r\n\r\n');
      return Buffer.concat([before, Buffer.from(closing, 'latin1'), all.subarray(from)]);
    }
    const isIncomplete =
      'HTTP/1.'.startsWith(text.slice(from, from + 7)) && text.length - from < LONGEST_HEAD;
    this.#head = isIncomplete ? all.subarray(from) : undefined;
    return isIncomplete ? all.subarray(0, from) : all;
  }

  /** The response to send for an invalid request. Undefined if the pod has already responded. */
  get rejection(): Buffer | undefined {
    return this.#head && response('400 Bad Request', l10n.t('Rejected an invalid HTTP request'));
  }

  /** Handles a complete line of a chunked body. Returns false if it is invalid. */
  #endLine(): boolean {
    const line = this.#line.slice(0, -2);
    if (!this.#line.endsWith('\r\n') || /[\0\r]/.test(line)) return false;
    this.#line = '';
    switch (this.#next) {
      case 'size': {
        const size = /^([\da-f]{1,12})[\t ]*(?:;.*)?$/i.exec(line)?.[1];
        if (size === undefined) return false;
        this.#left = parseInt(size, 16);
        this.#next = this.#left === 0 ? 'trailer' : 'chunk end';
        return true;
      }
      case 'chunk end':
        this.#next = 'size';
        return line === '';
      default:
        if (line === '') this.#next = 'end';
        return line === '' || isHeader(line);
    }
  }
}

/** Returns whether a line is a well-formed header that no server could misinterpret. */
export function isHeader(line: string): boolean {
  return /^[!#$%&'*+.^_`|~\w-]+:[^\0\r\n]*$/.test(line);
}

export function response(status: string, message: string, ...headers: readonly string[]): Buffer {
  const body = `${message}\n`;
  const head = [
    `HTTP/1.1 ${status}`,
    ...headers,
    'Content-Type: text/plain; charset=utf-8',
    'X-Content-Type-Options: nosniff',
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
  ];
  return Buffer.from(`${head.join('\r\n')}\r\n\r\n${body}`);
}
