import { DisposableStore } from '../../base/disposable.ts';
import { memo } from '../../base/memo.ts';
import { Throttle } from '../../base/timers.ts';
import { needsEvidence } from '../../state/causes/podReasons.ts';
import { Investigator } from '../../state/evidence/investigator.ts';
import { isMember, isSetRow, type PodRow, type Row, type SetRow } from '../rows/rows.ts';
import { Poller, type Target } from './poller.worker.ts';
import type { ExpandedRow, PollContext, RowPoll, Screen } from './rowPoll.worker.ts';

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

/** A pod that isn't ready, a member without a pod, or a set whose revisions are needed. */
interface Suspect {
  /** The UID of the pod, or else that of the set. */
  readonly uid: string;
  readonly member?: string;
  /** If set, each generation of the set is investigated without the usual pause. */
  readonly generation?: number;
  /** The time (ms) until the first investigation. */
  readonly delay: number;
  /** Whether the pod blocks a rolling update for an unknown reason. */
  readonly isUrgent?: boolean;
}

export function findSuspects(row: Row): readonly Suspect[] {
  if (isSetRow(row)) return [...findSuspectsInSet(row), ...suspectTemplate(row)];
  return isMember(row) ? [...suspectPod(row), ...suspectTemplate(row)] : [];
}

function suspectPod(row: PodRow): readonly Suspect[] {
  if (!row.pod || !needsEvidence(row)) return [];
  return [{ uid: row.pod.ref.uid, delay: row.state === 'failing' ? 0 : STARTING_DELAY_MS }];
}

function suspectTemplate(row: SetRow | PodRow): readonly Suspect[] {
  if (row.set && row.needsCurrentHash) return [{ uid: row.set.uid, delay: 0 }];
  if (!isSetRow(row)) return [];
  if (row.comparesRevisionsOf) return [{ uid: row.set.uid, generation: row.comparesRevisionsOf, delay: 0 }];
  return row.needsHistory ? [{ uid: row.set.uid, delay: STARTING_DELAY_MS }] : [];
}

function findSuspectsInSet(row: SetRow): readonly Suspect[] {
  if (!row.unready) return [];
  const { state, reason, podUid, member, isProblem, others = [] } = row.unready;
  const more = others.map((uid) => ({ uid, delay: STARTING_DELAY_MS }));
  if (podUid === undefined) {
    const isUnexplained = !reason || ['found', 'notObserved', 'failed'].includes(reason.type);
    return isUnexplained ? [{ uid: row.set.uid, member, delay: MISSING_DELAY_MS }, ...more] : more;
  }
  if (!needsEvidence({ state, reasons: reason ? [reason] : [] })) return more;
  const isUrgent = row.type === 'statefulset' && row.blocked?.pod === member && reason?.type === 'startingUp';
  return [{ uid: podUid, isUrgent, delay: isProblem || isUrgent ? 0 : STARTING_DELAY_MS }, ...more];
}

type SuspectTarget = Suspect & Target;

/**
 * Investigates the visible pods that aren't ready, one at a time, and the evictions in a namespace after a
 * pod was evicted there. Events of pods aren't watched, because in a large cluster that would cost more than
 * all other watches combined.
 */
export class Investigations extends DisposableStore implements RowPoll {
  readonly #session: PollContext['session'];
  readonly #poller: Poller<SuspectTarget>;
  /** The suspects below each expanded row, cached because it can have thousands of children. */
  readonly #suspects = new WeakMap<ExpandedRow, readonly Suspect[]>();

  constructor(context: PollContext) {
    super();
    const { session, clock, log } = context;
    this.#session = session;
    this.#poller = this.add(
      new Poller<SuspectTarget>(context, {
        name: 'Investigation',
        read: (suspect) => new Investigator(session, log).suspect(suspect),
        pause: (_outcome, { isUrgent }) => (isUrgent ? SHORT_INTERVAL : INTERVAL),
        startsOver: (suspect, before) => !before || hasWorsened(suspect, before),
      }),
    );
    const evicted = new Set<string>();
    const read = this.add(
      new Throttle(clock, SHORT_INTERVAL, () => {
        for (const namespace of evicted) void new Investigator(session, log).evictions(namespace);
        evicted.clear();
      }),
    );
    this.add(
      session.store.onDidChange(({ pods, gone }) => {
        for (const { reason, meta } of [...pods, ...gone])
          if (reason === 'Evicted') evicted.add(meta.namespace);
        if (evicted.size > 0) read.request();
      }),
    );
  }

  follow(screen: Screen): void {
    this.#investigate(this.#suspectsOn(screen));
  }

  /** Like {@link follow}, for rows whose cause is shown elsewhere. */
  followRows(rows: readonly Row[]): void {
    this.#investigate(rows.flatMap(findSuspects));
  }

  #investigate(all: readonly Suspect[]): void {
    // Failed reads would replace the last known causes.
    if (this.#session.interruptedAt !== undefined) return this.#poller.want([]);
    const suspects = all.toSorted((a, b) => Number(!a.isUrgent) - Number(!b.isUrgent) || a.delay - b.delay);
    const targets = new Map<string, SuspectTarget>();
    for (const suspect of suspects) {
      if (targets.size === MAX_PODS) break;
      const id = `${suspect.uid}/${suspect.member ?? suspect.generation ?? ''}`;
      // A pod can be a suspect of its own row and of that of its set.
      if (!targets.has(id)) targets.set(id, { ...suspect, id });
    }
    this.#poller.want([...targets.values()]);
  }

  #suspectsOn({ visibleViews, expanded, onPages }: Screen): readonly Suspect[] {
    const ofViews = visibleViews.flatMap((view) => {
      // The number of investigations is limited, so the sets that the top rows only summarize come last.
      const rootLast = [...expanded[view]].sort(([a], [b]) => Number(a === '') - Number(b === ''));
      return rootLast.flatMap(([, row]) => this.#suspectsBelow(row));
    });
    return [...onPages.flatMap(findSuspects), ...ofViews];
  }

  #suspectsBelow(row: ExpandedRow): readonly Suspect[] {
    return memo(this.#suspects, row, () => [...row.children, ...row.summarized].flatMap(findSuspects));
  }
}

function hasWorsened(suspect: Suspect, before: Suspect): boolean {
  const hasBecomeUrgent = suspect.isUrgent === true && !before.isUrgent;
  return hasBecomeUrgent || suspect.delay < before.delay;
}
