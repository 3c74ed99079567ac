import type { Disposable } from '../../../base/disposable.ts';
import { cancelled } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import type { PodSocket } from '../../../kube/http/webSocket.ts';
import type { PresentPod } from '../types.ts';
import type { Carrier } from './carrier.worker.ts';
import { Tunnel } from './tunnel.worker.ts';

/** The time (ms) until an idle tunnel is closed. The last one stays, because it needs no new credentials. */
const IDLE_TIMEOUT_MS = 30_000;
/** Enough for a driver's two monitoring connections, and a pool of ten. */
const MAX_IDLE = 12;
/** If opening a tunnel takes longer (ms), clients notice it. */
const SLOW_OPEN_MS = 200;
const PING_TIMEOUT_MS = 2_000; // ms for the kubelet to respond through an idle tunnel, whose connection may be dead

/** Opens a tunnel's WebSocket to a pod. @throws UserError */
type OpenSocket = (pod: PresentPod, signal: AbortSignal) => Promise<PodSocket>;

/** A pool of tunnels to a pod. Each carries one connection at a time, and then waits for reuse. */
export class TunnelPool implements Disposable {
  readonly #clock: Clock;
  readonly #openSocket: OpenSocket;
  /** All tunnels, with their sandboxes. */
  readonly #tunnels = new Map<Tunnel, string>();
  /** Idle tunnels with their timers, in the order in which they became idle. */
  readonly #idle = new Map<Tunnel, Disposable>();
  #spare: { readonly sandbox: string; readonly tunnel: Promise<Tunnel | undefined> } | undefined;
  #abort = new AbortController();
  /** How long (ms) the last tunnel took to open. */
  #openTime = 0;
  /** The sandbox that has had a connection. */
  #used: string | undefined;

  constructor(clock: Clock, openSocket: OpenSocket) {
    this.#clock = clock;
    this.#openSocket = openSocket;
  }

  /** Opens a tunnel in advance, unless there is an idle one. */
  warm(pod: PresentPod): void {
    if (this.#spare || [...this.#idle.keys()].some((tunnel) => this.#tunnels.get(tunnel) === pod.sandbox))
      return;
    const tunnel = this.#open(pod, this.#abort.signal).then(
      (opened) => {
        if (this.#spare === spare) {
          this.#spare = undefined;
          this.#park(opened);
        }
        return opened;
      },
      () => {
        // Ignore the error. The next connection will run into it again and report it.
        if (this.#spare === spare) this.#spare = undefined;
        return undefined;
      },
    );
    const spare = { sandbox: pod.sandbox, tunnel };
    this.#spare = spare;
  }

  /** Opens a connection to a pod's port. Rejects with a `UserError` or the signal's reason. */
  async take(pod: PresentPod, port: number, signal: AbortSignal): Promise<Carrier> {
    const isFirst = this.#used !== pod.sandbox;
    this.#used = pod.sandbox;
    const carrier = await this.#connect(pod, port, signal);
    if (isFirst && this.#openTime > SLOW_OPEN_MS) this.#fill(pod);
    return carrier;
  }

  async #connect(pod: PresentPod, port: number, signal: AbortSignal): Promise<Carrier> {
    const used = this.#takeIdle(pod.sandbox);
    const carrier = used && (await this.#tryOpen(used, port, signal));
    if (carrier) return carrier;
    // What has ended one idle tunnel, such as a sleep, has probably ended all.
    if (used) for (const idle of [...this.#idle.keys()]) idle.terminate();
    const tunnel = (await this.#takeSpare(pod.sandbox, signal)) ?? (await this.#open(pod, signal));
    return tunnel.open(port, signal);
  }

  /** After their first connection, drivers and browsers open several at once. Each needs its own tunnel. */
  #fill(pod: PresentPod): void {
    for (let count = this.#tunnels.size; count < MAX_IDLE; count++) {
      this.#open(pod, this.#abort.signal).then(
        (tunnel) => this.#park(tunnel),
        () => undefined, // The next connection will run into the error again, and report it.
      );
    }
  }

  /** Closes the tunnels to every other sandbox, once their connections have ended. */
  keepOnly(sandbox: string | undefined): void {
    for (const [tunnel, of] of [...this.#tunnels]) if (of !== sandbox) tunnel.retire();
    if ((this.#spare?.sandbox ?? this.#used ?? sandbox) === sandbox) return;
    this.#used = undefined;
    this.#spare = undefined;
    this.#abort.abort(cancelled());
    this.#abort = new AbortController();
  }

  dispose(): void {
    this.#spare = undefined;
    this.#abort.abort(cancelled());
    for (const tunnel of [...this.#tunnels.keys()]) tunnel.terminate();
  }

  async #open(pod: PresentPod, signal: AbortSignal): Promise<Tunnel> {
    const started = this.#clock.now();
    const socket = await this.#openSocket(pod, signal);
    this.#openTime = this.#clock.now() - started;
    const tunnel = new Tunnel(socket, {
      clock: this.#clock,
      onIdle: (idle) => this.#park(idle),
      onClosed: (closed) => {
        this.#idle.get(closed)?.dispose();
        this.#idle.delete(closed);
        this.#tunnels.delete(closed);
      },
    });
    this.#tunnels.set(tunnel, pod.sandbox);
    if (signal.aborted) {
      tunnel.terminate();
      throw signal.reason;
    }
    return tunnel;
  }

  /** Opens a connection in an idle tunnel. Returns undefined if the tunnel is dead. */
  async #tryOpen(tunnel: Tunnel, port: number, signal: AbortSignal): Promise<Carrier | undefined> {
    const stale = this.#clock.after(PING_TIMEOUT_MS, () => tunnel.terminate());
    try {
      return await tunnel.open(port, signal);
    } catch {
      // If the problem persists, the next tunnel reports it.
      signal.throwIfAborted();
      return undefined;
    } finally {
      stale.dispose();
    }
  }

  #takeIdle(sandbox: string): Tunnel | undefined {
    const found = [...this.#idle].reverse().find(([tunnel]) => this.#tunnels.get(tunnel) === sandbox);
    if (!found) return undefined;
    const [tunnel, expiry] = found;
    expiry.dispose();
    this.#idle.delete(tunnel);
    return tunnel;
  }

  async #takeSpare(sandbox: string, signal: AbortSignal): Promise<Tunnel | undefined> {
    const spare = this.#spare;
    if (spare?.sandbox !== sandbox) return undefined;
    this.#spare = undefined;
    const tunnel = await spare.tunnel;
    if (!signal.aborted) return tunnel;
    if (tunnel) this.#park(tunnel);
    throw signal.reason;
  }

  #park(tunnel: Tunnel): void {
    if (this.#idle.size >= MAX_IDLE || this.#abort.signal.aborted) return tunnel.terminate();
    const expiry = this.#clock.after(IDLE_TIMEOUT_MS, () => {
      if (this.#idle.size === 1) return;
      this.#idle.delete(tunnel);
      tunnel.terminate();
    });
    this.#idle.set(tunnel, expiry);
  }
}
