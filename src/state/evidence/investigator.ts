import type { Log } from '../../base/log.ts';
import type { Pod, Warning } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { trimWarning, trimWarningMasking } from '../objects/trim.ts';
import type { Session } from '../session/session.ts';
import { Reads } from './reads.ts';
import { readSchedulingEvidence } from './scheduling.ts';
import { hasReplacedReadyPod, investigateHistory, investigateVacancy } from './sets.ts';
import { readStartEvidence } from './start.ts';

/** The result of investigating a pod. */
export interface Examination {
  readonly warnings: readonly Warning[];
  readonly evidence: PodEvidence;
  /** True if a log or the warnings come from the store, and weren't read again. */
  readonly hasStoredOutput: boolean;
}

/** Reads what the store lacks to explain a pod or set at its current stage. Records failed reads. */
export class Investigator {
  readonly #reads: Reads;

  /** Without `rereadsLogs`, the log of a run that has ended is read only once. */
  constructor(session: Session, log: Log, { rereadsLogs = false } = {}) {
    this.#reads = new Reads(session, log, rereadsLogs);
  }

  /** Investigates the pod or set with this UID. For a set: its missing `member`, or else its template. */
  async suspect({ uid, member }: { readonly uid: string; readonly member?: string }): Promise<void> {
    const { store } = this.#reads.session;
    const [pod, set] = [store.pod(uid), store.set(uid)];
    if (set)
      return member === undefined
        ? investigateHistory(this.#reads, set)
        : investigateVacancy(this.#reads, set, member);
    if (!pod) return;
    const { warnings, evidence } = await this.examine(pod);
    store.setWarnings(uid, warnings, evidence);
  }

  /** Reads the evidence about a pod, and masks its `credentials` in it. Stores nothing. */
  async examine(pod: Pod): Promise<Examination> {
    const { store } = this.#reads.session;
    const { uid } = pod.meta;
    const events = await this.#reads.events(pod.meta.namespace, `involvedObject.uid=${uid}`);
    const ofType = (wanted: string) =>
      events
        ?.filter(({ type }) => type === wanted)
        .map((event) => trimWarningMasking(event, pod.credentials));
    const warnings = ofType('Warning') ?? store.warningsOf(uid);
    const known = store.podEvidenceOf(uid);
    const progress = ofType('Normal') ?? known?.progress;
    const more = await (pod.nodeName === undefined
      ? readSchedulingEvidence(this.#reads, pod, progress)
      : readStartEvidence(this.#reads, pod, warnings));
    const hasReplaced = known?.hasReplacedReadyPod === true || (await hasReplacedReadyPod(this.#reads, pod));
    const evidence = { progress, hasReplacedReadyPod: hasReplaced, ...more, failedReads: this.#reads.failed };
    const hasOldLog = more.logs?.some((log) => known?.logs?.includes(log)) ?? false;
    const hasOldWarnings = !events && warnings.length > 0;
    return { warnings, evidence, hasStoredOutput: hasOldLog || hasOldWarnings };
  }

  /** Reads the evictions in a namespace, or in all of them. */
  async evictions(namespace: string | undefined): Promise<void> {
    const events = await this.#reads.events(namespace, 'reason=Evicted,involvedObject.kind=Pod', 500);
    for (const [name, some] of Map.groupBy(events?.map(trimWarning) ?? [], ({ meta }) => meta.namespace))
      this.#reads.session.store.setEvictions(name, some);
  }
}
