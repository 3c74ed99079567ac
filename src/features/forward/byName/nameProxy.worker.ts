import type { Socket } from 'node:net';
import * as l10n from '@vscode/l10n';
import { memo } from '../../../base/memo.ts';
import type { Disposable } from '../../../base/disposable.ts';
import { Emitter, type Event } from '../../../base/emitter.ts';
import { toErrorData } from '../../../base/errors.ts';
import type { Log } from '../../../base/log.ts';
import type { Clock } from '../../../base/timers.ts';
import type { ForwardState } from '../../../views/rows/rows.ts';
import { Connections, describe, type ForwardLimits } from '../connections.worker.ts';
import { listenNear, LOOPBACK, type Listener, type WantedPort } from '../listener.worker.ts';
import { Occupancy } from '../occupancy.worker.ts';
import { Carriers } from '../tunnel/carriers.worker.ts';
import type { PodConnector } from '../types.ts';
import type { NamedMember } from './clusterNames.worker.ts';
import {
  FirstBytes,
  readHttpRequest,
  endWith,
  InvalidClient,
  type ProxyRequest,
  readSocksRequest,
} from './proxyRequest.worker.ts';

const HANDSHAKE_TIMEOUT_MS = 10_000; // ms for a client to send its request
const MAX_HANDSHAKES = 100;

interface Options extends WantedPort {
  /** The password that clients must send, or undefined if none is required. Read for each new connection. */
  readonly password: string | undefined;
  /** @throws UserError for a name that can't be reached */
  resolve(host: string, port: number): Promise<NamedMember>;
  readonly connector: PodConnector;
  readonly clock: Clock;
  readonly log?: Log;
  readonly limits?: Partial<ForwardLimits> & { readonly handshake?: number };
}

/** A SOCKS5 and HTTP proxy on a loopback address. Clients can only reach pods, and only by name. */
export class NameProxy implements Disposable {
  readonly #options: Options;
  readonly #clock: Clock;
  readonly #connections: Connections;
  readonly #carriers = new Map<string, Carriers>();
  readonly #handshakes = new Set<Socket>();
  readonly #changed = new Emitter<void>();
  #listener: Listener | undefined;
  #state: ForwardState = { type: 'starting' };
  #rejected: { readonly host: string | undefined; readonly why: string } | undefined;

  /** Fires when the state, the number of connections, the last error or the last rejected name has changed. */
  readonly onDidChange: Event<void> = this.#changed.event;

  constructor(options: Options) {
    this.#options = options;
    this.#clock = options.clock;
    const { limits, log } = options;
    const onChange = (): void => this.#changed.fire();
    this.#connections = new Connections({ clock: this.#clock, limits, log, onChange });
  }

  get state(): ForwardState {
    return this.#state;
  }

  get localPort(): number {
    return this.#listener?.port ?? this.#options.localPort;
  }

  get server(): string {
    return this.#options.connector.server;
  }

  get connections(): number {
    return this.#connections.open;
  }

  get lastError(): string | undefined {
    return this.#connections.lastError;
  }

  /** Why a client was last rejected. Cleared when a later connection to the same host succeeds. */
  get rejected(): string | undefined {
    return this.#rejected?.why;
  }

  /** Opens the local port. @throws UserError (`port-taken`) */
  async start(): Promise<void> {
    const listener = await listenNear(
      LOOPBACK,
      this.#options,
      (socket) => void this.#accept(socket),
      (error) => this.close(l10n.t('Error on the local port: {0}', error.message)),
    );
    if (this.#state.type === 'closed') return listener.close();
    this.#listener = listener;
    this.#state = { type: 'listening' };
    this.#changed.fire();
  }

  /** Closes the listener, and resets all connections. */
  close(why: string): void {
    if (this.#state.type === 'closed') return;
    this.#listener?.close();
    this.#state = { type: 'closed', why };
    for (const socket of this.#handshakes) socket.resetAndDestroy();
    this.#connections.destroy();
    for (const carriers of this.#carriers.values()) carriers.dispose();
    this.#changed.fire();
  }

  dispose(): void {
    this.close(l10n.t('Stopped'));
    this.#changed.dispose();
  }

  async #accept(socket: Socket): Promise<void> {
    // Drop the oldest client, so that idle clients without the password can't lock others out.
    const [oldest] = this.#handshakes;
    if (oldest && this.#handshakes.size >= MAX_HANDSHAKES) {
      this.#handshakes.delete(oldest);
      oldest.resetAndDestroy();
    }
    socket.on('error', () => {
      // A `close` event follows.
    });
    this.#handshakes.add(socket);
    const timer = this.#clock.after(this.#options.limits?.handshake ?? HANDSHAKE_TIMEOUT_MS, () =>
      socket.resetAndDestroy(),
    );
    let request: ProxyRequest | undefined;
    try {
      const client = new FirstBytes(socket);
      request = await readerFor(await client.peek())(client, this.#options.password);
      client.release();
      const member = await this.#options.resolve(request.host, request.port);
      if (socket.destroyed) member.member.dispose();
      else this.#serve(socket, request, member);
    } catch (error) {
      this.#reject(socket, request, error);
    } finally {
      timer.dispose();
      this.#handshakes.delete(socket);
    }
  }

  #serve(socket: Socket, request: ProxyRequest, { namespace, member, remotePort }: NamedMember): void {
    const { host } = this.#rejected ?? {};
    if (host === undefined || host === request.host) this.#setRejected(undefined);
    const { connector } = this.#options;
    const carriers = memo(this.#carriers, namespace, () => new Carriers(connector, namespace, this.#clock));
    const occupancy = new Occupancy(member, this.#clock);
    const connection = this.#connections.serve(socket, { remotePort, occupancy, carriers, request }, () =>
      member.dispose(),
    );
    member.onDidChange(() => {
      occupancy.note();
      connection.onMemberChange();
    });
  }

  #reject(socket: Socket, request: ProxyRequest | undefined, error: unknown): void {
    const data = toErrorData(error);
    if (data.code === 'bug') this.#options.log?.('error', (error as Error).stack ?? data.message);
    const response = error instanceof InvalidClient ? error.response : request?.rejected(data);
    if (socket.destroyed || !response) return void socket.destroy();
    this.#setRejected({ host: request?.host, why: describe(data) });
    endWith(socket, response, this.#clock);
  }

  #setRejected(rejected: { readonly host: string | undefined; readonly why: string } | undefined): void {
    if (this.#rejected?.why === rejected?.why) return;
    this.#rejected = rejected;
    this.#changed.fire();
  }
}

/** Detects the protocol: SOCKS starts with its version number, and HTTP with a capital letter. */
function readerFor(byte: number): typeof readSocksRequest {
  if (byte === 5) return readSocksRequest;
  if (byte >= 0x41 && byte <= 0x5a) return readHttpRequest;
  throw new InvalidClient(l10n.t('Rejected a client that uses neither SOCKS5 nor HTTP'), Buffer.alloc(0));
}
