import type { RawData, WebSocket } from 'ws';
import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../../base/disposable.ts';
import { UserError } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import { onAbort } from '../../../base/waiting.ts';
import { KEEP, RESUME, type Carrier } from './carrier.worker.ts';
import { finFrame, openFrames, pingFrame, dataFrame, resetFrame, SpdyReader } from './spdy.worker.ts';
import { StreamPair } from './streamPair.worker.ts';

/** The number of workers in the kubelet's SPDY library (moby/spdystream `FRAME_WORKERS`). Pings are assigned to them round-robin. */
const WORKERS = 5;
/** The tunnel pings the kubelet once this many data frames are unconfirmed. */
const FRAMES_PER_PING = 8;
/**
 * The maximum number of data frames that may be queued in the kubelet.
 * When a pod isn't reading, a kubelet worker buffers up to 50 frames (`QUEUE_SIZE`).
 * Beyond that, the kubelet and the API server stop reading and no longer answer pings, so the connection would look dead.
 */
const MAX_AHEAD = 36;
/** How long (ms) the kubelet has to answer pings after a connection ends. */
const PING_TIMEOUT_MS = 5_000;

export interface TunnelHost {
  readonly clock: Clock;
  /** Called when the tunnel is ready for a connection: initially, and after each connection has fully ended. */
  onIdle(tunnel: Tunnel): void;
  onClosed(tunnel: Tunnel): void;
}

/**
 * A `SPDY/3.1+portforward.k8s.io` WebSocket to a pod. It carries one connection at a time, so that connections can't block each other. An
 * idle tunnel has no open connection inside the pod.
 * Sources: KEP-4006 (SPDY frames can span WebSocket messages) and k8s.io/cri-streaming portforward/httpstream.go (the kubelet's side).
 */
export class Tunnel {
  readonly #ws: WebSocket;
  readonly #host: TunnelHost;
  #pair: StreamPair | undefined;
  #nextStream = 1;
  #nextPing = 1;
  /** The number of unanswered pings. The next connection must wait until they are answered. */
  #pendingPings = 0;
  /** The number of data frames that may still be waiting in the kubelet. */
  #ahead = 0;
  /** The number of frames that the pending pings will confirm. These frames are included in `#ahead`. */
  #pinged = 0;
  #check: Disposable | undefined;
  /** True once the tunnel has stopped accepting connections. */
  #retired = false;
  #closed = false;
  #why: string | undefined;

  /** `ws` is open and may be paused. */
  constructor(ws: WebSocket, host: TunnelHost) {
    this.#ws = ws;
    this.#host = host;
    const reader = new SpdyReader({
      onReply: (stream) => this.#pair?.onReply(stream),
      onData: (stream, bytes) => this.#pair?.onData(stream, bytes),
      onFin: (stream) => this.#pair?.onFin(stream),
      onReset: (stream) => this.#pair?.onReset(stream),
      onPing: () => this.#onPong(),
      onGoAway: () => (this.#retired = true),
    });
    ws.on('message', (raw: RawData) => {
      // `raw` is a Buffer, because `binaryType` is `nodebuffer`.
      if (!this.#closed && !reader.push(raw as Buffer))
        this.terminate(l10n.t('Invalid response from the API server'));
    });
    ws.on('error', (error) => (this.#why ??= error.message));
    ws.on('close', () => this.#onClose());
    ws.resume();
    if (ws.readyState === ws.CLOSED) this.#onClose();
  }

  /**
   * Opens a connection to `port` in an idle tunnel.
   * Resolves when the kubelet accepts the connection, although the kubelet may still fail to reach the pod.
   * Aborting `signal` closes the tunnel.
   * @throws UserError if the tunnel fails
   */
  async open(port: number, signal: AbortSignal): Promise<Carrier> {
    if (this.#pair || this.#pendingPings > 0) throw new Error('A tunnel carries one connection at a time');
    const streams = { error: this.#nextStream, data: this.#nextStream + 2 };
    this.#nextStream += 4;
    const pair = new StreamPair(streams, {
      clock: this.#host.clock,
      send: (bytes) => {
        this.#ws.send(dataFrame(streams.data, bytes), this.#onSent);
        this.#ahead++;
        if (this.#pendingPings === 0 && this.#ahead >= FRAMES_PER_PING) this.#ping();
        return this.#ws.bufferedAmount <= KEEP && this.#ahead < MAX_AHEAD;
      },
      hasRoom: () => this.#hasRoom,
      fin: () => this.#ws.send(finFrame(streams.data)),
      pause: () => this.#ws.pause(),
      resume: () => this.#ws.resume(),
      isPaused: () => this.#ws.isPaused,
      terminate: () => this.terminate(),
      release: (clean) => this.#release(clean ? undefined : streams.data),
      taint: () => (this.#retired = true),
    });
    this.#pair = pair;
    const subscription = onAbort(signal, () => this.terminate());
    try {
      if (this.#closed) this.#fail(pair);
      else this.#ws.send(openFrames(streams, port, streams.error === 1));
      await pair.opened;
      return pair;
    } finally {
      subscription.dispose();
    }
  }

  /** Closes the tunnel as soon as it is idle. */
  retire(): void {
    this.#retired = true;
    if (!this.#pair) this.terminate();
  }

  terminate(why?: string): void {
    this.#why ??= why;
    this.#ws.resume(); // a paused WebSocket would never report its close
    this.#ws.terminate();
  }

  get #hasRoom(): boolean {
    return this.#ws.bufferedAmount <= RESUME && this.#ahead < MAX_AHEAD;
  }

  readonly #onSent = (): void => {
    if (this.#hasRoom) this.#pair?.onRoom();
  };

  /** Sends a ping through each of the kubelet's workers, after all previous frames. */
  #ping(): void {
    const frames: Buffer[] = [];
    for (let i = 0; i < WORKERS; i++, this.#nextPing += 2) frames.push(pingFrame(this.#nextPing));
    this.#ws.send(Buffer.concat(frames));
    this.#pendingPings += WORKERS;
    this.#pinged = this.#ahead;
  }

  /**
   * Ends a connection and discards its remaining data.
   * A kubelet worker hangs forever if the pod stops reading, so every worker must answer a ping before the next connection starts.
   */
  #release(toReset: number | undefined): void {
    this.#pair = undefined;
    if (this.#closed) return;
    this.#ws.resume();
    if (this.#retired || this.#ws.readyState !== this.#ws.OPEN) return this.terminate();
    if (toReset !== undefined) this.#ws.send(resetFrame(toReset));
    this.#ping();
    this.#check = this.#host.clock.after(PING_TIMEOUT_MS, () => this.terminate());
  }

  #onPong(): void {
    if (this.#pendingPings === 0 || --this.#pendingPings > 0) return;
    this.#ahead -= this.#pinged;
    if (this.#pair) {
      if (this.#ahead >= FRAMES_PER_PING) this.#ping();
      return this.#onSent();
    }
    this.#check?.dispose();
    if (this.#retired) this.terminate();
    else this.#host.onIdle(this);
  }

  #onClose(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#check?.dispose();
    this.#host.onClosed(this);
    if (this.#pair) this.#fail(this.#pair);
  }

  #fail(pair: StreamPair): void {
    pair.onLost(
      new UserError({
        code: 'unreachable',
        message: this.#why ?? l10n.t('Lost connection to the API server'),
      }),
    );
  }
}
