import { DisposableStore, type Disposable } from '../../base/disposable.ts';
import type { Log } from '../../base/log.ts';
import { Coalescer, type Clock } from '../../base/timers.ts';
import { needsFindings } from '../../state/causes/podReasons.ts';
import { memberAt, podsAt } from '../../state/members/member.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { parseKey } from '../rows/keys.ts';
import { isSetRow, type Row, type SetRow } from '../rows/rows.ts';
import { Investigator } from '../../state/session/investigator.ts';
import type { Session } from '../../state/session/session.ts';

/** How long to wait (ms) before investigating a pod that is starting. */
const STARTING_DELAY_MS = 3_000;
/** How long (ms) a pod may be missing before the server is asked for it. */
export const MISSING_DELAY_MS = 5_000;
/** How often (ms) to investigate again. */
const INTERVAL = 20_000;
/** How often (ms) to investigate an urgent pod. */
const SHORT_INTERVAL = 2_000;
/** The maximum number of pods to investigate. This is about as many as fit on a screen. */
const MAX_PODS = 50;

/** A pod that isn't ready, or a member without a pod. */
export interface Suspect {
  /** The key of the row that shows it. */
  readonly key: string;
  /** The UID of the pod, or that of the set if `member` is missing. */
  readonly uid: string;
  readonly member?: string;
  /** Whether the cause needs findings. Otherwise, only the rows below the pod need its events. */
  readonly isUnexplained: boolean;
  /** The time (ms) until the first investigation. */
  readonly delay: number;
  /** Whether the pod blocks a rolling update for an unknown reason. */
  readonly isUrgent?: boolean;
}

export function suspectsOf(row: Row): readonly Suspect[] {
  if (isSetRow(row)) return suspectsOfSet(row);
  if (!('reasons' in row) || !row.pod) return [];
  const isUnexplained = needsFindings(row);
  if (row.state === 'ready' && !isUnexplained) return [];
  return [
    {
      key: row.key,
      uid: row.pod.ref.uid,
      isUnexplained,
      delay: row.state === 'failing' ? 0 : STARTING_DELAY_MS,
    },
  ];
}

function suspectsOfSet(row: SetRow): readonly Suspect[] {
  if (!row.unready) return [];
  const { state, reason, podUid, member, isProblem, others = [] } = row.unready;
  const common = { key: row.key, isUnexplained: true, delay: STARTING_DELAY_MS };
  if (podUid === undefined) {
    const isUnexplained = !reason || reason.code === 'found' || reason.code === 'notObserved';
    return isUnexplained ? [{ ...common, uid: row.set.uid, member, delay: MISSING_DELAY_MS }] : [];
  }
  const more = others.map((uid) => ({ ...common, uid }));
  if (!needsFindings({ state, reasons: reason ? [reason] : [] })) return more;
  const isUrgent = row.kind === 'statefulset' && row.blocked?.pod === member && reason?.code === 'startingUp';
  return [{ ...common, uid: podUid, isUrgent, ...((isProblem || isUrgent) && { delay: 0 }) }, ...more];
}

const idOf = ({ uid, member = '' }: Suspect): string => `${uid}/${member}`;

/**
 * Investigates the visible pods that aren't ready, one at a time, and the evictions in a namespace after a pod was evicted there. Events
 * of pods aren't watched, because in a large cluster that would cost more than all other watches combined.
 */
export class Investigations implements Disposable {
  readonly #investigator: Investigator;
  readonly #clock: Clock;
  readonly #store = new DisposableStore();
  #wanted: ReadonlyMap<string, Suspect> = new Map();
  /** When to investigate each suspect next. */
  #due = new Map<string, number>();
  #timer: Disposable | undefined;
  #isBusy = false;

  constructor(session: Session, clock: Clock, log: Log) {
    this.#investigator = new Investigator(session, log);
    this.#clock = clock;
    const evicted = new Set<string>();
    const read = this.#store.add(
      new Coalescer(clock, SHORT_INTERVAL, () => {
        for (const namespace of evicted) void this.#investigator.evictions(namespace);
        evicted.clear();
      }),
    );
    this.#store.add(
      session.store.onDidChange(({ pods, gone }) => {
        for (const { reason, meta } of [...pods, ...gone])
          if (reason === 'Evicted') evicted.add(meta.namespace);
        if (evicted.size > 0) read.request();
      }),
    );
  }

  want(suspects: readonly Suspect[]): void {
    const now = this.#clock.now();
    const wanted = new Map<string, Suspect>();
    // A pod can be wanted by its own row and by that of its set.
    for (const one of suspects.toSorted(
      (a, b) => Number(!a.isUrgent) - Number(!b.isUrgent) || a.delay - b.delay,
    ))
      if (wanted.size < MAX_PODS && !wanted.has(idOf(one))) wanted.set(idOf(one), one);
    const due = ([id, { delay, isUrgent }]: [string, Suspect]): [string, number] => {
      const before = this.#wanted.get(id);
      const isSame = before && before.delay <= delay && (before.isUrgent || !isUrgent);
      return [id, (isSame ? this.#due.get(id) : undefined) ?? now + delay];
    };
    this.#due = new Map([...wanted].map(due));
    this.#wanted = wanted;
    this.#schedule();
  }

  #schedule(): void {
    this.#timer?.dispose();
    this.#timer = undefined;
    const [next] = [...this.#due].sort(([, a], [, b]) => a - b);
    if (!next || this.#isBusy) return;
    const [id, at] = next;
    this.#timer = this.#clock.after(Math.max(0, at - this.#clock.now()), () => void this.#investigate(id));
  }

  async #investigate(id: string): Promise<void> {
    const suspect = this.#wanted.get(id);
    this.#isBusy = true;
    if (suspect) await this.#investigator.suspect(suspect);
    this.#isBusy = false;
    const interval = this.#wanted.get(id)?.isUrgent ? SHORT_INTERVAL : INTERVAL;
    if (this.#due.has(id)) this.#due.set(id, this.#clock.now() + interval);
    this.#schedule();
  }

  dispose(): void {
    this.#due = new Map();
    this.#timer?.dispose();
    this.#store.dispose();
  }
}

/** Reads the events of a pod when its row is expanded. Never fails. */
export async function loadPodWarnings(session: Session, key: string, log: Log): Promise<void> {
  const pod = podOfRow(session, key);
  if (pod) await new Investigator(session, log).suspect({ uid: pod.meta.uid });
}

function podOfRow({ store }: Session, key: string): Pod | undefined {
  const parsed = parseKey(key);
  if (parsed?.kind !== 'ordinal' && parsed?.kind !== 'nodeMember') return undefined;
  const set = store.set(parsed.uid);
  if (!set) return undefined;
  const member = memberAt(set.kind, set.meta.name, parsed.kind === 'ordinal' ? parsed.ordinal : parsed.node);
  return podsAt(store, set.meta.namespace, member).find(({ meta }) => meta.owner?.uid === parsed.uid);
}
