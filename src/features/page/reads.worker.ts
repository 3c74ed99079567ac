import type { Disposable } from '../../base/disposable.ts';
import type { Log } from '../../base/log.ts';
import type { Session } from '../../state/session/session.ts';
import { type Outcome, Poller, type Target } from '../../views/polls/poller.worker.ts';

/** The latest answer to a request. Both fields are absent until the first one arrives. */
export interface Read<T> {
  readonly value?: T | undefined;
  /** Why the latest request failed. */
  readonly problem?: string;
}

interface Request extends Target {
  readonly read: (signal: AbortSignal) => Promise<unknown>;
  /** The time (ms) for which an answer is current. */
  readonly interval: number;
}

/** The interval (ms) between requests. */
const INTERVAL = 5_000;
/** The pause after a failure doubles up to this time (ms). A forbidden request starts with it. */
const MAX_PAUSE = 60_000;

/** Polls the unwatched objects of a page. A page never waits for them: it asks again with each update. */
export class Reads implements Disposable {
  readonly #session: Pick<Session, 'client' | 'state'>;
  readonly #poller: Poller<Request, unknown>;
  readonly #answers = new Map<string, Read<unknown>>();
  readonly #used = new Set<string>();

  constructor(session: Pick<Session, 'client' | 'state'>, log: Log, changed: () => void) {
    this.#session = session;
    const context = { clock: session.client.clock, log };
    this.#poller = new Poller(context, {
      name: 'Page',
      read: ({ read }, signal) => read(signal),
      apply: (outcome, { id }) => {
        this.#remember(id, outcome);
        changed();
      },
      pause: pauseAfter,
      parallelReads: () => Infinity,
    });
  }

  /** Returns the latest answer for `key`, and calls `read` if it is older than `interval` (ms). */
  get<T>(key: string, read: (signal: AbortSignal) => Promise<T>, interval = INTERVAL): Read<T> {
    const { state } = this.#session;
    this.#used.add(key);
    const isConnected = state.watch.type !== 'idle' && state.watch.type !== 'retrying';
    if (isConnected) void this.#poller.refresh([{ id: key, read, interval }]);
    return (this.#answers.get(key) ?? {}) as Read<T>;
  }

  /** Calls `read` once for each `version`. Returns the previous answer until the new one arrives. */
  getVersion<T>(key: string, version: string, read: (signal: AbortSignal) => Promise<T>): Read<T> {
    const answer = this.get(`${key} ${version}`, read, Infinity);
    this.#used.add(key);
    if (answer.value !== undefined || answer.problem !== undefined) this.#answers.set(key, answer);
    return (this.#answers.get(key) ?? {}) as Read<T>;
  }

  /** Forgets the answers that nobody has asked for since the last call. */
  sweep(): void {
    for (const key of this.#answers.keys()) {
      if (this.#used.has(key)) continue;
      this.#answers.delete(key);
      this.#poller.forget(key);
    }
    this.#used.clear();
  }

  #remember(key: string, outcome: Outcome<unknown>): void {
    if (outcome.type === 'answered') this.#answers.set(key, { value: outcome.value });
    else this.#answers.set(key, { value: this.#answers.get(key)?.value, problem: outcome.error.message });
  }

  dispose(): void {
    this.#poller.dispose();
  }
}

function pauseAfter(outcome: Outcome<unknown>, { interval }: Request): number {
  if (outcome.type === 'answered') return interval;
  if (outcome.error.code === 'forbidden') return MAX_PAUSE;
  return outcome.previousPause === undefined ? INTERVAL : Math.min(MAX_PAUSE, 2 * outcome.previousPause);
}
