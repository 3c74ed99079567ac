import { UserError } from '../base/errors.ts';
import type { Log } from '../base/log.ts';
import { delay, until } from '../base/waiting.ts';
import type { Cause } from '../state/causes/cause.ts';
import type { SetObject } from '../state/objects/objects.ts';
import { setResources, type SetKind } from '../state/objects/refs.ts';
import type { VolumeUsage } from './polls/volumeUsage.worker.ts';
import { pendingUpdate, podsOf, rowCause, rowSeverity, type RowSeverity } from './rows/rowCause.ts';
import type { SetRow } from './rows/rows.ts';
import { setRow } from './rows/setRows.ts';
import { MISSING_DELAY_MS, suspectsOf } from './polls/investigations.worker.ts';
import { Investigator } from '../state/session/investigator.ts';
import { allSets, type Session } from '../state/session/session.ts';
import { resourceNames } from '../state/store/resources.ts';

/** The state of a workload, for scripts and language models. */
export interface WorkloadStatus {
  readonly kind: SetKind;
  readonly namespace: string;
  readonly name: string;
  readonly ready: number;
  readonly desired: number;
  readonly severity: RowSeverity;
  /** `summary` has at most 40 characters. If it was cut, `evidence` contains the whole one. */
  readonly cause?: Pick<Cause, 'code' | 'summary' | 'evidence' | 'remedy'>;
  readonly manager?: { readonly kind: string; readonly name: string };
}

const MAX_SUMMARY = 40;
const PARALLEL_READS = 8;

/**
 * Waits for the first lists of a running session, and returns the sets in its visible namespaces, sorted by name.
 * @throws UserError if the server can't be reached, or if the user may list no pods, or neither kind of set
 */
export async function listedSets(session: Session, signal?: AbortSignal): Promise<readonly SetObject[]> {
  await until(session.onDidChange, () => !session.isLoading(resourceNames), signal);
  const sets = allSets(session);
  const permitted = setResources.filter((name) => !session.denied(name, undefined));
  const failure = [...permitted, 'pods' as const].map((name) => session.failure(name)).find(Boolean);
  if (failure) throw new UserError(failure);
  return sets.flatMap(({ uid }) => session.store.set(uid) ?? []);
}

/** Returns what the rows of these sets show, after reading the findings about their pods. The session must have listed its resources. */
export async function workloadStatuses(
  session: Session,
  volumes: VolumeUsage,
  sets: readonly SetObject[],
  log: Log,
  signal?: AbortSignal,
): Promise<readonly WorkloadStatus[]> {
  const { store, client } = session;
  const rows = (): readonly SetRow[] =>
    sets.map((set) =>
      setRow(store.set(set.meta.uid) ?? set, {
        view: store,
        now: client.clock.date(),
        unlisted: (what, namespace) => session.unlisted(what as 'pods', namespace),
      }),
    );
  const investigator = new Investigator(session, log);
  for (const namespace of session.namespaces ?? [undefined]) await investigator.evictions(namespace);
  if (
    rows()
      .flatMap(suspectsOf)
      .some(({ member }) => member !== undefined)
  )
    await delay(client.clock, MISSING_DELAY_MS, signal);
  const suspects = rows().flatMap(suspectsOf).values();
  const read = async (): Promise<void> => {
    for (const suspect of suspects) if (!signal?.aborted) await investigator.suspect(suspect);
  };
  await Promise.all([volumes.read(rows()), ...Array.from({ length: PARALLEL_READS }, read)]);
  return rows().map((row) => statusOf(volumes.addTo(row)));
}

function statusOf(row: SetRow): WorkloadStatus {
  const {
    set: { kind, namespace, name },
    ready,
    manager,
  } = row;
  const cause = rowCause(row) ?? pendingUpdate(row);
  return {
    kind,
    namespace,
    name,
    ready,
    desired: podsOf(row),
    severity: rowSeverity(row),
    ...(cause && { cause: shortened(cause) }),
    ...(manager && { manager: { kind: manager.kind, name: manager.name } }),
  };
}

function shortened({ code, summary, evidence, remedy }: Cause): NonNullable<WorkloadStatus['cause']> {
  if (summary.length <= MAX_SUMMARY) return { code, summary, evidence, remedy };
  const whole = evidence.includes(summary) ? evidence : `${summary}\n${evidence}`;
  return { code, summary: `${summary.slice(0, MAX_SUMMARY - 1)}…`, evidence: whole, remedy };
}
