import { Agent } from 'undici';
import { cancelled } from '../../base/errors.ts';
import { type Dialer, type TlsMaterial, destroyWhenSilent, PING_INTERVAL } from './dialer.ts';

/** The HTTP/2 flow control window. It fits 100 streams of 256 KB, so an unread one can't block others. */
const CONNECTION_WINDOW = 32 << 20;

interface Pair {
  readonly tls: TlsMaterial;
  /** The agent for ordinary requests. It uses HTTP/1.1. */
  readonly requests: Agent;
  /** The agent for streams. It uses HTTP/2 if the server supports it. */
  readonly streams: Agent;
}

/** The connections to an API server. They are replaced when the TLS material changes. */
export class Agents {
  readonly #dialer: Dialer;
  readonly #isReachable: () => Promise<boolean>;
  readonly #allowH2: boolean;
  readonly #abort = new AbortController();
  #pair: Pair | undefined;

  /** `isReachable` decides whether a quiet connection is alive. Without `allowH2`, streams use HTTP/1.1. */
  constructor(dialer: Dialer, isReachable: () => Promise<boolean>, allowH2 = true) {
    this.#allowH2 = allowH2;
    this.#dialer = dialer;
    this.#isReachable = isReachable;
  }

  of(tls: TlsMaterial): Pair {
    if (this.#pair?.tls === tls) return this.#pair;
    // Let requests that are in progress finish with the old certificate.
    void this.#pair?.requests.close();
    void this.#pair?.streams.close();
    this.#pair = { tls, requests: this.#agent(tls, false), streams: this.#agent(tls, true) };
    return this.#pair;
  }

  dispose(): void {
    this.#abort.abort(cancelled());
    void this.#pair?.requests.destroy();
    void this.#pair?.streams.destroy();
  }

  #agent(tls: TlsMaterial, forStreams: boolean): Agent {
    const allowH2 = forStreams && this.#allowH2;
    return new Agent({
      pipelining: 1,
      allowH2,
      h2Options: { pingInterval: PING_INTERVAL, connectionWindowSize: CONNECTION_WINDOW },
      connect: (_options, callback) => {
        this.#dialer.dial(tls, this.#abort.signal, allowH2 ? ['h2', 'http/1.1'] : undefined).then(
          (socket) => {
            // undici closes a connection whose ping isn't answered. But it sends no pings with HTTP/1.1, or
            // after the server's GOAWAY.
            if (forStreams) destroyWhenSilent(socket, this.#isReachable);
            callback(null, socket);
          },
          (error: unknown) => callback(error as Error, null),
        );
      },
    });
  }
}
