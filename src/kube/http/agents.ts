import type { ClientHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { Agent, type Dispatcher } from 'undici';
import symbols from 'undici/lib/core/symbols.js';
import { cancelled } from '../../base/errors.ts';
import type { Dialer, TlsMaterial } from './dialer.ts';
import type { Liveness } from './liveness.ts';

/** The HTTP/2 flow control window. It fits 100 streams of 256 KB, so an unread one can't block others. */
const CONNECTION_WINDOW = 32 << 20;
/** How long (ms) an unused connection for streams and reads stays open. A new one takes two round trips. */
export const IDLE_MS = 60_000;

interface Pair {
  readonly tls: TlsMaterial;
  /** The agent for changes and large responses. It uses HTTP/1.1. */
  readonly requests: Agent;
  /** The agent for streams and reads. It uses HTTP/2 if the server supports it. */
  readonly streams: Agent;
}

/** The connections to an API server. They are replaced when the TLS material changes. */
export class Agents {
  readonly #dialer: Dialer;
  readonly #liveness: Liveness | undefined;
  readonly #allowH2: boolean;
  readonly #abort = new AbortController();
  #pair: Pair | undefined;

  /** Only streams need `liveness`. Without `allowH2`, they use HTTP/1.1. */
  constructor(dialer: Dialer, liveness?: Liveness, allowH2 = true) {
    this.#allowH2 = allowH2;
    this.#dialer = dialer;
    this.#liveness = liveness;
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
    const agent = new Agent({
      pipelining: 1,
      allowH2,
      ...(allowH2 && { keepAliveTimeout: IDLE_MS }),
      // undici would close a connection whose ping is late, even while data arrives.
      h2Options: { pingInterval: 0, connectionWindowSize: CONNECTION_WINDOW },
      connect: (_options, callback) => {
        this.#dialer.dial(tls, this.#abort.signal, allowH2 ? ['h2', 'http/1.1'] : undefined).then(
          (socket) => {
            if (forStreams) this.#monitor(socket);
            callback(null, socket);
          },
          (error: unknown) => callback(error as Error, null),
        );
      },
    });
    // After GOAWAY, watches continue on the old connection. undici counts them against `pipelining`, and
    // wouldn't open a new connection for waiting requests. API servers send GOAWAY to balance their load.
    agent.on('disconnect', (_origin, targets, { message }) => {
      if (message.includes('GOAWAY')) setPipelining(targets, Number.MAX_SAFE_INTEGER);
    });
    return agent.on('connect', (_origin, targets) => setPipelining(targets, 1));
  }

  #monitor(socket: Socket): void {
    // Without pings, only TCP can find a single dead connection. After 8 s, it sends up to 10 probes.
    socket.setKeepAlive(true, 8_000);
    this.#liveness?.add({ socket, isReplaceable: true, ping: () => ping(socket) });
  }
}

/** The last target is undici's `Client` for one connection. */
function setPipelining(targets: readonly Dispatcher[], pipelining: number): void {
  Object.assign(targets.at(-1) ?? {}, { pipelining });
}

/** Returns false with HTTP/1.1, or after the server's GOAWAY. undici has no public way to the session. */
function ping(socket: Socket): boolean {
  const session = Reflect.get(socket, symbols.kHTTP2Session) as ClientHttp2Session | undefined;
  if (!session || session.closed || session.destroyed) return false;
  // The answer counts when its bytes arrive.
  session.ping(() => undefined);
  return true;
}
