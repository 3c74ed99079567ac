import { logText, UserError } from '../base/errors.ts';
import type { Log } from '../base/log.ts';
import { delay, until } from '../base/waiting.ts';
import type { Cause } from '../state/causes/cause.ts';
import { Investigator } from '../state/evidence/investigator.ts';
import { SecretMask } from '../state/evidence/secretMask.ts';
import type { RecentEvent } from '../state/members/recentEvents.ts';
import type { SetObject } from '../state/objects/objects.ts';
import { type SetKind, setResources } from '../state/objects/refs.ts';
import { allSets, type Session } from '../state/session/session.ts';
import { type LiveFinding, readFindings } from '../state/session/setFindings.ts';
import { resourceNames } from '../state/store/resources.ts';
import { maskedSources, quotedPods } from './diagnosis/diagnose.worker.ts';
import { findSuspects, MISSING_DELAY_MS } from './polls/investigations.worker.ts';
import type { VolumeUsage } from './polls/volumeUsage.worker.ts';
import { explainSet, type Explanation } from './rows/explanations.ts';
import { expectedPodCount, type RowSeverity, rowSeverity } from './rows/rowCause.ts';
import type { SetRow } from './rows/rows.ts';
import type { RowSources } from './rows/rowSources.ts';
import { setRow } from './rows/setRows.ts';

/** `evidence` and `remedy` can have several lines. */
export type StatusCause = Pick<Cause, 'code' | 'summary' | 'evidence' | 'remedy'>;

/** The state of a workload, for scripts and language models. */
export interface WorkloadStatus {
  readonly kind: SetKind;
  readonly namespace: string;
  readonly name: string;
  readonly ready: number;
  readonly desired: number;
  readonly severity: RowSeverity;
  readonly cause?: StatusCause;
  /** The causes of other pods, each once. Absent if there are none. */
  readonly otherCauses?: readonly StatusCause[];
  readonly manager?: { readonly kind: string; readonly name: string };
  /** The most important event of the last day. `at` is in RFC 3339, and only a restart has a `reason`. */
  readonly recent?: { readonly type: RecentEvent['type']; readonly at: string; readonly reason?: string };
  /** The faults of its Services, budgets and placement, each with its next step. Absent if there are none. */
  readonly findings?: readonly Pick<LiveFinding, 'code' | 'message'>[];
}

const PARALLEL_READS = 8;
const ROUNDS = 3;

/**
 * Waits for the first lists of a running session, and returns the sets in its visible namespaces, sorted by
 * name.
 * @throws UserError if the server can't be reached, or if the user may list no pods, or neither kind of set
 */
export async function listedSets(session: Session, signal?: AbortSignal): Promise<readonly SetObject[]> {
  await until(session.onDidChange, () => !session.isLoading(resourceNames), signal);
  const sets = allSets(session);
  const permitted = setResources.filter((name) => session.unlisted(name) !== 'unknown');
  const failure = [...permitted, 'pods' as const].map((name) => session.failure(name)).find(Boolean);
  if (failure) throw new UserError(failure);
  return sets.flatMap(({ uid }) => session.store.set(uid) ?? []);
}

interface Investigation {
  readonly rows: readonly SetRow[];
  readonly sources: RowSources;
  /** By the UID of a set. */
  readonly findings: ReadonlyMap<string, readonly LiveFinding[]>;
  readonly mask: SecretMask;
}

/**
 * Investigates the sets, and returns their rows and findings, in which the values of Secrets are masked.
 * Nobody checks the result before it reaches a CI log or a model, so a pod's output is left out if its
 * Secrets can't be read. The session must have listed its resources.
 */
export async function investigateSets(
  session: Session,
  volumes: VolumeUsage,
  sets: readonly SetObject[],
  log: Log,
  { signal, readSecrets }: { signal?: AbortSignal; readSecrets?: boolean | undefined } = {},
): Promise<Investigation> {
  const { store, client } = session;
  const sources = (): RowSources => ({
    view: store,
    now: client.clock.date(),
    unlisted: (what, namespace) => session.unlisted(what, namespace),
  });
  const current = (set: SetObject): SetObject => store.set(set.meta.uid) ?? set;
  const rows = (from = sources()): readonly SetRow[] => sets.map((set) => setRow(current(set), from));
  for (const namespace of session.namespaces ?? [undefined])
    await new Investigator(session, log).evictions(namespace);
  const suspects = rows().flatMap(findSuspects);
  if (suspects.some(({ member }) => member !== undefined))
    await delay(client.clock, MISSING_DELAY_MS, signal);
  const namespaces = sets.map(({ meta }) => meta.namespace);
  const [findings] = await Promise.all([readFindings(session, namespaces, signal), volumes.read(rows())]);
  // This comes late, because a pod can restart at any time.
  await investigate(session, log, rows, signal);
  await volumes.readClasses(rows());
  const stored = sources();
  const pods = sets
    .map(current)
    .flatMap((set) => quotedPods(set, explainSet(setRow(set, stored), stored), stored));
  const mask = new SecretMask(session, log, { readSecrets, omitsUnmasked: true });
  const masked = await maskedSources(stored, mask, pods);
  return { rows: rows(masked).map((row) => volumes.addTo(row)), sources: masked, findings, mask };
}

/** Investigates the rows, and then the pods that have changed in the meantime, such as by a restart. */
async function investigate(
  session: Session,
  log: Log,
  rows: () => readonly SetRow[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const done = new Set<string>();
  for (let round = 0; round < ROUNDS; round++) {
    const doneBefore = done.size;
    const suspects = rows().flatMap(findSuspects).values();
    const read = async (): Promise<void> => {
      for (const suspect of suspects) {
        const pod = session.store.pod(suspect.uid);
        const version = [suspect.uid, suspect.member, pod?.meta.resourceVersion].join();
        // A pod that has only just gone missing isn't overdue.
        const isNewVacancy = round > 0 && suspect.member !== undefined;
        if (signal?.aborted || done.has(version) || isNewVacancy) continue;
        done.add(version);
        await new Investigator(session, log)
          .suspect(suspect)
          .catch((error: unknown) => log('error', logText(error)));
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_READS }, read));
    if (done.size === doneBefore) return;
  }
}

export function toWorkloadStatus(
  row: SetRow,
  sources: RowSources,
  findings: readonly LiveFinding[] = [],
): WorkloadStatus {
  const { ready, manager, recent } = row;
  const { kind, namespace, name } = row.set;
  const [cause, ...otherCauses] = explainSet(row, sources).map(statusCause);
  return {
    kind,
    namespace,
    name,
    ready,
    desired: expectedPodCount(row),
    severity: rowSeverity(row),
    ...(cause && { cause }),
    ...(otherCauses.length > 0 && { otherCauses }),
    ...(manager && { manager: { kind: manager.kind, name: manager.name } }),
    ...(recent && { recent: statusEvent(recent) }),
    ...(findings.length > 0 && { findings: findings.map(statusFinding) }),
  };
}

function statusEvent(event: RecentEvent): WorkloadStatus['recent'] {
  // Kubernetes writes its times without milliseconds.
  const at = new Date(event.at).toISOString().replace('.000', '');
  return { type: event.type, at, ...(event.type === 'restart' && { reason: event.reason }) };
}

function statusFinding({ code, message, remedy }: LiveFinding) {
  return { code, message: `${message} ${remedy}` };
}

function statusCause({ cause, circumstances, logs, related, responsibleObject }: Explanation): StatusCause {
  const { code, summary, evidence, remedy } = cause;
  const lines = [
    evidence,
    ...circumstances,
    ...logs.flatMap((log) => [`${log.label}:`, ...log.lines.map((line) => `  ${line}`)]),
    ...(related ? [related.text] : []),
  ];
  return {
    code,
    summary,
    evidence: lines.join('\n'),
    remedy: responsibleObject
      ? `${remedy}\n${responsibleObject.object}: ${responsibleObject.kubectl}`
      : remedy,
  };
}
