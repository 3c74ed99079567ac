import type { Disposable } from '../../base/disposable.ts';
import { cancelled, toErrorData } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import { podsWithClaims, workloadsUsing } from '../../state/session/claimUsers.ts';
import type { Claim } from '../../state/objects/objects.ts';
import { SET_POD_LABEL } from '../../state/store/resources.ts';
import type { Session } from '../../state/session/session.ts';

/** How long to wait (ms) before asking about a new claim. Its pod is often created right after it. */
const NEW_CLAIM_DELAY_MS = 500;
/** The interval (ms) between rounds of requests. */
const INTERVAL = 10_000;
/** The minimum pause between rounds, as a multiple of the last round's duration. Matters only in large clusters. */
const MIN_PAUSE_FACTOR = 10;
/** The longest pause (ms). A round also takes long if the computer sleeps or the connection is lost. */
const MAX_PAUSE = 60_000;

/**
 * Asks the server whether anything uses the claims that visible rows would show as retained. The store can't tell, because it has only
 * sets and their pods. Lists the other pods and all workloads, one namespace at a time.
 */
export class UnusedClaims implements Disposable {
  readonly #session: Session;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #changed: () => void;
  readonly #abort = new AbortController();
  /** The claims to ask about, by UID. */
  #wanted: ReadonlyMap<string, Claim> = new Map();
  /** Whether a claim is unused, by UID. */
  readonly #answers = new Map<string, boolean>();
  #isVisible = false;
  /** When to ask about all claims again. */
  #due = 0;
  /** When to ask about the claims that have no answer. */
  #newDue = Infinity;
  #timer: Disposable | undefined;
  #reading = false;

  constructor(session: Session, clock: Clock, log: Log, changed: () => void) {
    this.#session = session;
    this.#clock = clock;
    this.#log = log;
    this.#changed = changed;
  }

  /** Returns false until the server has answered, and if pods can't be listed. */
  has({ meta }: Claim): boolean {
    return this.#answers.get(meta.uid) ?? false;
  }

  /** Selects the claims to ask about, and forgets all others. Sends requests only while `isVisible` is true. */
  want(claims: readonly Claim[], isVisible: boolean): void {
    this.#wanted = new Map(claims.map((claim) => [claim.meta.uid, claim]));
    this.#isVisible = isVisible;
    this.#schedule();
  }

  #schedule(): void {
    this.#timer?.dispose();
    for (const uid of this.#answers.keys()) if (!this.#wanted.has(uid)) this.#answers.delete(uid);
    if (this.#reading || !this.#isVisible || this.#wanted.size === 0) return;
    const now = this.#clock.now();
    const hasNew = this.#answers.size < this.#wanted.size;
    this.#newDue = hasNew ? Math.min(this.#newDue, now + NEW_CLAIM_DELAY_MS) : Infinity;
    const at = this.#answers.size === 0 ? this.#newDue : Math.min(this.#due, this.#newDue);
    this.#timer = this.#clock.after(Math.max(0, at - now), () => void this.#round());
  }

  async #round(): Promise<void> {
    this.#reading = true;
    const began = this.#clock.now();
    const isFull = began >= this.#due;
    const claims = [...this.#wanted.values()].filter(({ meta }) => isFull || !this.#answers.has(meta.uid));
    let hasFailed = false;
    for (const [namespace, own] of Map.groupBy(claims, ({ meta }) => meta.namespace)) {
      if (this.#isVisible && !(await this.#ask(namespace, own))) hasFailed = true;
    }
    const now = this.#clock.now();
    const pause = Math.min(MAX_PAUSE, Math.max(INTERVAL, MIN_PAUSE_FACTOR * (now - began)));
    if (isFull && this.#isVisible) this.#due = hasFailed ? began + INTERVAL : now + pause;
    this.#newDue = Infinity;
    this.#reading = false;
    this.#schedule();
  }

  /** Returns false if a request failed. */
  async #ask(namespace: string, claims: readonly Claim[]): Promise<boolean> {
    const used = await this.#usedIn(namespace, claims);
    if (this.#abort.signal.aborted) return false;
    let isChanged = false;
    for (const claim of claims) {
      const isUnused = used?.has(claim.meta.name) === false && !this.#session.store.isMounted(claim);
      isChanged ||= isUnused !== this.has(claim);
      this.#answers.set(claim.meta.uid, isUnused);
    }
    if (isChanged) this.#changed();
    return used !== undefined;
  }

  /** Returns the names of the claims that workloads and unwatched pods use, or undefined if a request fails. */
  async #usedIn(namespace: string, wanted: readonly Claim[]): Promise<ReadonlySet<string> | undefined> {
    const query = { labelSelector: `!${SET_POD_LABEL}` };
    const [{ client }, { signal }] = [this.#session, this.#abort];
    try {
      const pods = await podsWithClaims(client, namespace, { query, signal });
      const used = new Set(pods.flatMap(({ claims }) => claims));
      const others = wanted.map(({ meta }) => meta.name).filter((name) => !used.has(name));
      const workloads = await workloadsUsing(client, namespace, others, signal);
      return new Set([...used, ...workloads.flatMap(({ claims }) => claims)]);
    } catch (error) {
      const { code, message } = toErrorData(error);
      this.#log(code === 'bug' ? 'error' : 'info', `Can't check the claims in ${namespace}: ${message}`);
      return undefined;
    }
  }

  dispose(): void {
    this.want([], false);
    this.#abort.abort(cancelled());
  }
}
