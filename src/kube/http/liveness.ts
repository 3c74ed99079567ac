import type { Socket } from 'node:net';
import type { Disposable } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import type { Clock } from '../../base/timers.ts';

// Times are in seconds. They count checks, so that a connection gets its chance after the computer has slept.

/** The interval between pings. They also keep gateways from cutting a quiet connection. */
const PING_INTERVAL = 3;
/** After this silence, a new connection finds out whether the server responds at all. */
const SUSPECT_AFTER = 5;
/** An answer to a ping may arrive this much later than the answer on that new connection. */
const GRACE = 2;
/** After this silence, the data of the views counts as stale. */
const STALE_AFTER = 15;
/** After this silence, any connection is dead. It covers a stall of a minute. */
const DEAD_AFTER = 65;

/** A connection that can be quiet for hours. */
export interface Monitored {
  readonly socket: Socket;
  /** True if its streams continue on a new connection without a loss, like watches and logs. */
  readonly isReplaceable: boolean;
  /** Asks the server for a sign of life. Returns false if even a healthy connection may not answer now. */
  ping(): boolean;
}

interface Entry extends Monitored {
  received: number;
  silence: number;
  expectsAnswer: boolean;
  /** The silence at which a later connection was answered, although this one should have been first. */
  overtakenAt: number | undefined;
}

/**
 * Decides which connections to an API server are dead, and destroys them. Any byte that arrives is a sign of
 * life, because the answer to a ping can wait behind a lot of data. Silence alone proves little: the network
 * may have stalled, and then deliver everything.
 */
export class Liveness implements Disposable {
  readonly #clock: Clock;
  readonly #isReachable: () => Promise<boolean>;
  readonly #entries = new Set<Entry>();
  readonly #changed = new Emitter<void>();
  #timer: Disposable | undefined;
  #checks = 0;
  #isProbing = false;
  #isStale = false;

  /** Fires when {@link isStale} changes. */
  readonly onDidChange = this.#changed.event;

  /** `isReachable` must use a new connection. */
  constructor(clock: Clock, isReachable: () => Promise<boolean>) {
    this.#clock = clock;
    this.#isReachable = isReachable;
  }

  /** True while a connection for watches has been silent for so long that they may have missed changes. */
  get isStale(): boolean {
    return this.#isStale;
  }

  /** Watches a connection until it closes. */
  add(connection: Monitored): void {
    const { socket } = connection;
    const start = { received: socket.bytesRead, silence: 0, expectsAnswer: true, overtakenAt: undefined };
    const entry: Entry = { ...connection, ...start };
    this.#entries.add(entry);
    socket.once('close', () => this.#entries.delete(entry));
    this.#timer ??= this.#clock.after(1_000, () => this.#check());
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#entries.clear();
    this.#changed.dispose();
  }

  #check(): void {
    const entries = [...this.#entries];
    this.#timer = entries.length > 0 ? this.#clock.after(1_000, () => this.#check()) : undefined;
    this.#checks++;
    for (const entry of entries) {
      countSilence(entry);
      if (this.#checks % PING_INTERVAL === 0) entry.expectsAnswer = entry.ping();
      const code = causeOfDeath(entry);
      if (code) entry.socket.destroy(Object.assign(new Error('The connection is silent'), { code }));
    }
    void this.#probe(entries.filter(isSuspect));
    const isStale = entries.some(({ isReplaceable, silence }) => isReplaceable && silence >= STALE_AFTER);
    if (isStale === this.#isStale) return;
    this.#isStale = isStale;
    this.#changed.fire();
  }

  /** A reachable server clears a connection that can't answer, and counts against one that could. */
  async #probe(suspects: readonly Entry[]): Promise<void> {
    if (this.#isProbing || suspects.length === 0) return;
    this.#isProbing = true;
    const before = suspects.map(({ received }) => received);
    const isReachable = await this.#isReachable();
    this.#isProbing = false;
    if (!isReachable) return;
    for (const entry of this.#entries) if (!entry.expectsAnswer) entry.silence = 0;
    for (const [i, entry] of suspects.entries())
      if (entry.expectsAnswer && entry.received === before[i]) entry.overtakenAt = entry.silence;
  }
}

function countSilence(entry: Entry): void {
  if (entry.socket.bytesRead === entry.received) {
    entry.silence++;
    return;
  }
  entry.received = entry.socket.bytesRead;
  entry.silence = 0;
  entry.overtakenAt = undefined;
}

function isSuspect({ silence, isReplaceable, expectsAnswer, overtakenAt }: Entry): boolean {
  return silence >= SUSPECT_AFTER && overtakenAt === undefined && (isReplaceable || !expectsAnswer);
}

/** Returns the error code for a dead connection. After a reset, watches and reads reconnect silently. */
function causeOfDeath({ silence, isReplaceable, expectsAnswer, overtakenAt }: Entry): string | undefined {
  if (silence >= DEAD_AFTER) return 'ETIMEDOUT';
  // After a stall, TCP can take many seconds to resume, so being overtaken doesn't end a port forward.
  if (!isReplaceable) return undefined;
  if (overtakenAt !== undefined && silence >= overtakenAt + GRACE) return 'ECONNRESET';
  // Without pings, nothing could show later whether the connection has survived the outage.
  return !expectsAnswer && silence >= STALE_AFTER ? 'ETIMEDOUT' : undefined;
}
