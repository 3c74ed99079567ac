import { toErrorData } from '../../base/errors.ts';
import type { Disposable } from '../../base/disposable.ts';
import type { Log } from '../../base/log.ts';
import type { Session } from '../../state/session/session.ts';

/** The latest answer to a request. Both fields are absent until the first one arrives. */
export interface Read<T> {
  readonly value?: T | undefined;
  /** Why the latest request failed. */
  readonly problem?: string;
}

interface Entry extends Read<unknown> {
  /** When to send the request again, in ms of the clock. Infinity while it is running. */
  readonly due: number;
  /** The pause (ms) after the latest request, if it failed. */
  readonly pause?: number;
}

/** The interval (ms) between requests. */
const INTERVAL = 5_000;
/** The pause after a failure doubles up to this time (ms). A forbidden request starts with it. */
const MAX_PAUSE = 60_000;

/** Polls the objects that a page needs and that aren't watched. A page never waits for them. */
export class Reads implements Disposable {
  readonly #session: Pick<Session, 'client' | 'state'>;
  readonly #log: Log;
  readonly #changed: () => void;
  readonly #abort = new AbortController();
  readonly #entries = new Map<string, Entry>();
  readonly #used = new Set<string>();

  constructor(session: Pick<Session, 'client' | 'state'>, log: Log, changed: () => void) {
    this.#session = session;
    this.#log = log;
    this.#changed = changed;
  }

  /** Returns the latest answer for `key`, and calls `read` if it is outdated. `interval` is the time in ms for which an answer is current. */
  get<T>(key: string, read: (signal: AbortSignal) => Promise<T>, interval = INTERVAL): Read<T> {
    const { client, state } = this.#session;
    const entry = this.#entries.get(key);
    this.#used.add(key);
    const isConnected = state.watch.type !== 'idle' && state.watch.type !== 'retrying';
    if (isConnected && (entry?.due ?? 0) <= client.clock.now()) void this.#read(key, read, interval);
    return (entry ?? {}) as Read<T>;
  }

  /** Forgets the answers that nobody has asked for since the last call. */
  sweep(): void {
    for (const key of this.#entries.keys()) if (!this.#used.has(key)) this.#entries.delete(key);
    this.#used.clear();
  }

  async #read(key: string, read: (signal: AbortSignal) => Promise<unknown>, interval: number): Promise<void> {
    const { clock } = this.#session.client;
    const before = this.#entries.get(key);
    this.#entries.set(key, { ...before, due: Infinity });
    try {
      const value = await read(this.#abort.signal);
      this.#entries.set(key, { value, due: clock.now() + interval });
    } catch (error) {
      if (this.#abort.signal.aborted) return;
      const { code, message } = toErrorData(error);
      if (code === 'bug') this.#log('error', `${key}: ${error instanceof Error ? error.stack : message}`);
      const pause =
        code === 'forbidden' ? MAX_PAUSE : Math.min(MAX_PAUSE, 2 * (before?.pause ?? INTERVAL / 2));
      this.#entries.set(key, { value: before?.value, problem: message, due: clock.now() + pause, pause });
    }
    this.#changed();
  }

  dispose(): void {
    this.#abort.abort();
  }
}
