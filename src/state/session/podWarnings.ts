import type { Disposable } from '../../base/disposable.ts';
import { toErrorData } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { memberAt, podsAt } from '../members/member.ts';
import type { Pod } from '../objects/objects.ts';
import { trimWarning } from '../objects/trim.ts';
import { parseKey } from '../rows/keys.ts';
import type { Session } from './session.ts';

/** How long to wait (ms) before reading the events of a pod that is starting. */
const STARTING_DELAY_MS = 3_000;
/** How often (ms) to reread a pod's events. */
const INTERVAL = 20_000;
/** How often (ms) to reread the events of an urgent pod. */
const SHORT_INTERVAL = 2_000;
/** The maximum number of pods to read events for. This is about as many as fit on a screen. */
const MAX_PODS = 50;

/**
 * Reads the Warning events of visible pods when nothing else explains why they aren't ready.
 * Events can reveal a failed mount or probe, for example.
 * Events aren't watched, because in a large cluster that would cost more than all other watches combined.
 */
export class PodWarnings implements Disposable {
  readonly #session: Session;
  readonly #clock: Clock;
  readonly #log: Log;
  #urgent: ReadonlySet<string> = new Set();
  /** When to read each pod's events next, by the pod's UID. */
  #due: ReadonlyMap<string, number> = new Map();
  #timer: Disposable | undefined;
  #reading = false;

  constructor(session: Session, clock: Clock, log: Log) {
    this.#session = session;
    this.#clock = clock;
    this.#log = log;
  }

  /** Selects the pods to read events for, by UID. Events for `urgent` pods are read immediately. */
  want(pods: ReadonlySet<string>, urgent: ReadonlySet<string>): void {
    const now = this.#clock.now();
    const due = (uid: string): number =>
      urgent.has(uid) && !this.#urgent.has(uid) ? now : (this.#due.get(uid) ?? now + STARTING_DELAY_MS);
    this.#due = new Map([...urgent, ...pods].slice(0, MAX_PODS).map((uid) => [uid, due(uid)]));
    this.#urgent = urgent;
    this.#schedule();
  }

  #schedule(): void {
    this.#timer?.dispose();
    this.#timer = undefined;
    const [next] = [...this.#due].sort(([, a], [, b]) => a - b);
    if (!next || this.#reading) return;
    const [uid, at] = next;
    this.#timer = this.#clock.after(Math.max(0, at - this.#clock.now()), () => void this.#read(uid));
  }

  async #read(uid: string): Promise<void> {
    this.#reading = true;
    const pod = this.#session.store.pod(uid);
    const forbidden = pod && this.#session.denied('statefulsetWarnings', pod.meta.namespace);
    if (pod && !forbidden) await readWarnings(this.#session, pod, this.#log);
    this.#reading = false;
    const interval = this.#urgent.has(uid) ? SHORT_INTERVAL : INTERVAL;
    if (this.#due.has(uid)) this.#due = new Map(this.#due).set(uid, this.#clock.now() + interval);
    this.#schedule();
  }

  dispose(): void {
    this.#due = new Map();
    this.#timer?.dispose();
  }
}

/** Reads the Warning events of a pod when its row is expanded. Never fails. */
export async function loadPodWarnings(session: Session, key: string, log: Log): Promise<void> {
  const pod = podOfRow(session, key);
  if (pod) await readWarnings(session, pod, log);
}

/** Stores the warnings of a pod. Errors are only logged, because the user may lack the permission to read events. */
async function readWarnings(session: Session, { meta }: Pod, log: Log): Promise<void> {
  const { uid, namespace, name } = meta;
  try {
    const list = await session.client.json<{ items?: readonly unknown[] }>({
      path: apiPath('v1', 'events', { namespace }),
      query: { fieldSelector: `involvedObject.uid=${uid},type=Warning`, limit: 100 },
      timeout: 2_000,
    });
    session.store.setWarnings(uid, (list.items ?? []).map(trimWarning));
  } catch (error) {
    const { code, message } = toErrorData(error);
    const stack = error instanceof Error ? error.stack : undefined;
    log(
      code === 'bug' ? 'error' : 'debug',
      `Events of ${name}: ${code === 'bug' ? (stack ?? message) : message}`,
    );
  }
}

function podOfRow({ store }: Session, key: string): Pod | undefined {
  const parsed = parseKey(key);
  if (parsed?.kind !== 'ordinal' && parsed?.kind !== 'nodeMember') return undefined;
  const set = store.set(parsed.uid);
  if (!set) return undefined;
  const member = memberAt(set.kind, set.meta.name, parsed.kind === 'ordinal' ? parsed.ordinal : parsed.node);
  return podsAt(store, set.meta.namespace, member).find(({ meta }) => meta.owner?.uid === parsed.uid);
}
