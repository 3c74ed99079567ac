import * as l10n from '@vscode/l10n';
import { DisposableStore } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { cancelled, UserError } from '../../base/errors.ts';
import { memo } from '../../base/memo.ts';
import type { Clock } from '../../base/timers.ts';
import { until } from '../../base/waiting.ts';
import { type Member, memberOf, podsAt, predecessorsOf, successor } from '../../state/members/member.ts';
import type { Pod } from '../../state/objects/objects.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import { podGone } from '../../state/session/stream.ts';
import { followLog, noticeLine } from './followLog.worker.ts';
import type { LogLine } from './logLines.ts';
import type { LogMerge, MergeSource } from './logMerge.worker.ts';
import { isFollowed, type LogRange } from './logs.ts';

/** Interval (ms) at which to check whether the pod still exists. */
const CHECK_INTERVAL = 500;
/** The time (ms) that puts a notice after a line when logs are merged. */
const NOTICE_STEP = 0.01;

/** The facts that identify the successors of a pod. */
export interface Lineage {
  readonly member: Member;
  readonly predecessors: readonly string[];
}

/** The names of containers. Undefined stands for the first container of a pod. */
export type ContainerNames = readonly (string | undefined)[];

/**
 * - `following`: reads the logs of `pod`.
 * - `waiting`: `pod` has ended, and has no successor yet.
 * - `failed`: none of the logs of `pod` could be read. A successor is still followed.
 * - `ended`: the range has ended, or another log follows the successor.
 */
type State = 'following' | 'waiting' | 'failed' | 'ended';

interface Deps {
  readonly session: Session;
  readonly clock: Clock;
  readonly merge: Pick<LogMerge, 'add'>;
  readonly range: LogRange;
  /** The number of existing lines to read from each container. */
  readonly tail?: number;
  /** Whether each line is labeled with its container. */
  readonly isEachNamed: boolean;
  /** Whether the pod's name is followed by its namespace, as in `db-0.prod`. */
  readonly isNamespaceNamed: boolean;
  /** The lineage of each followed pod by its UID, for reading another range after the pod is gone. */
  readonly lineages: Map<string, Lineage>;
  /** Returns the containers to follow in a successor. */
  readonly containersOf: (pod: Pod) => ContainerNames;
  /** Called if a container's log can't be read. Returns true if the caller reports the error. */
  readonly takesError: (error: UserError) => boolean;
  readonly needsSuccessor: () => boolean;
  readonly onDidChangeState: () => void;
}

/** Follows containers of a pod. When the pod is re-created, continues with those of the new pod. */
export class MemberLog {
  readonly #deps: Deps;
  readonly #inputs = new Map<string | undefined, MergeSource>();
  /** The time of the newest line or notice about a pod. */
  #latest = 0;
  state: State = 'following';
  pod: PodRef;
  containers: ContainerNames;

  constructor(deps: Deps, pod: PodRef, containers: ContainerNames) {
    this.#deps = deps;
    this.pod = pod;
    this.containers = containers;
  }

  /**
   * Resolves in the state `ended`, and rejects when the signal aborts.
   * @param fromStart whether the pod is newer than the log, so that all its lines are new
   */
  async follow(fromStart: boolean, signal: AbortSignal): Promise<void> {
    const { session, range, lineages, needsSuccessor } = this.#deps;
    try {
      for (;;) {
        const { name, uid } = this.pod;
        const result = await this.#followPod(fromStart, signal);
        const lineage = lineages.get(uid) ?? { member: { type: 'pod', name }, predecessors: [] };
        if (result === 'wasGone') {
          this.#report(l10n.t('The lines of the deleted pod {0} are no longer available.', this.#label));
          const current = !fromStart && (await currentPod(session, this.pod, lineage, signal));
          if (current) {
            this.#continueWith(current);
            continue;
          }
        }
        if (!isFollowed(range)) break;
        if (!needsSuccessor()) {
          if (result !== 'failed') this.#report(l10n.t('Pod {0} has ended.', this.#label));
          break;
        }
        if (result !== 'failed')
          this.#report(l10n.t('Pod {0} has ended. Waiting for its replacement…', this.#label));
        this.#enter(result === 'failed' ? 'failed' : 'waiting');
        const { member, predecessors } = lineage;
        this.#continueWith(await successor(session.store, this.pod, member, signal, predecessors));
        fromStart = true;
      }
    } finally {
      for (const input of this.#inputs.values()) input.dispose();
    }
    this.#enter('ended');
  }

  get #label(): string {
    const { name, namespace } = this.pod;
    return this.#deps.isNamespaceNamed ? `${name}.${namespace}` : name;
  }

  #enter(state: State): void {
    this.state = state;
    this.#deps.onDidChangeState();
  }

  #continueWith(next: Pod): void {
    const { name, uid } = next.meta;
    this.pod = { ...this.pod, name, uid };
    this.#report(l10n.t('Pod {0} was re-created.', this.#label));
    this.containers = this.#deps.containersOf(next);
    this.#enter('following');
  }

  /** Writes a notice about the pod, after the lines of all its containers. */
  #report(text: string): void {
    if (this.#latest > 0) this.#latest += NOTICE_STEP;
    void this.#input(this.containers[0]).write([{ ...noticeLine(text), at: this.#latest }]);
  }

  #input(container: string | undefined): MergeSource {
    return memo(this.#inputs, container, () => this.#deps.merge.add());
  }

  /**
   * Follows one pod until it finishes or disappears, or until its logs can't be read. `wasGone` means that
   * the pod had disappeared before.
   */
  async #followPod(fromStart: boolean, signal: AbortSignal): Promise<'ended' | 'failed' | 'wasGone'> {
    const { session, clock, range, tail, isEachNamed, lineages, takesError } = this.#deps;
    const { pod } = this;
    const watch = new PodWatch(session, pod, lineages);
    const write = this.#writer();
    const followContainer = async (container: string | undefined): Promise<'ended' | 'failed' | 'gone'> => {
      const input = this.#input(container);
      const name = isEachNamed && container !== undefined ? `${this.#label}/${container}` : this.#label;
      const onLines = (lines: readonly LogLine[]): Promise<void> => watch.writing(write(input, lines));
      const { onDidChangePod } = watch;
      const options = { pod, container, name, clock, range, tail, fromStart, onLines, onDidChangePod };
      try {
        await followLog(session.client, options, AbortSignal.any([signal, watch.gone]));
        return 'ended';
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        if (error.code === 'not-found') return 'gone';
        if (!takesError(error)) await onLines([noticeLine(`${name}: ${error.message}`)]);
        return 'failed';
      }
    };
    const results = await Promise.all(this.containers.map(followContainer)).finally(() => watch.dispose());
    if (signal.aborted) throw cancelled();
    if (results.every((result) => result === 'failed')) return 'failed';
    const wasFollowed = watch.hasWritten || (watch.isSeen && isFollowed(range));
    return results.includes('gone') && !wasFollowed ? 'wasGone' : 'ended';
  }

  /** Returns a function that writes the lines of one pod. A notice that its containers share appears once. */
  #writer(): (input: MergeSource, lines: readonly LogLine[]) => Promise<void> | undefined {
    const afterPredecessor = this.#latest > 0 ? this.#latest + NOTICE_STEP : 0;
    /** The container that wrote each notice since the pod's last line. */
    const authors = new Map<string, MergeSource>();
    return (input, lines) => {
      const last = lines.at(-1);
      if (last?.name === '') {
        const isFirst = memo(authors, last.raw, () => input) === input;
        return isFirst ? input.write([{ ...last, at: afterPredecessor }]) : undefined;
      }
      authors.clear();
      for (const { at } of lines) this.#latest = Math.max(this.#latest, at);
      return input.write(lines);
    };
  }
}

/** Returns the pod that has taken the place of a deleted pod, if there is one by now. */
async function currentPod(
  session: Session,
  { namespace, uid }: PodRef,
  { member, predecessors }: Lineage,
  signal: AbortSignal,
): Promise<Pod | undefined> {
  const isKnown = (): boolean =>
    session.listed(['pods'], namespace) || session.failure('pods', namespace) !== undefined;
  await until(session.onDidChange, isKnown, signal);
  return podsAt(session.store, namespace, member).find(
    ({ meta }) => ![uid, ...predecessors].includes(meta.uid),
  );
}

/** Watches a pod in the store while its logs are read, and records its lineage. */
class PodWatch {
  readonly #changed = new Emitter<void>();
  readonly #gone = new AbortController();
  readonly #own = new DisposableStore();
  #writes = 0;
  #isQuiet = false;
  readonly onDidChangePod = this.#changed.event;
  /** If a node is lost, the logs of its deleted pods don't end by themselves. Aborts once they are quiet. */
  readonly gone = this.#gone.signal;
  isSeen = false;
  hasWritten = false;

  constructor(session: Session, pod: PodRef, lineages: Map<string, Lineage>) {
    const { store } = session;
    const note = (known: Pod | undefined): void => {
      if (!known) return;
      this.isSeen = true;
      const before = lineages.get(pod.uid);
      // An orphaned pod of a DaemonSet no longer names its set.
      const member = before?.member.type === 'node' ? before.member : memberOf(known);
      lineages.set(pod.uid, { member, predecessors: before?.predecessors ?? predecessorsOf(store, known) });
      this.#changed.fire();
    };
    note(store.pod(pod.uid));
    this.#own.add(store.onDidChange(({ pods }) => note(pods.find(({ meta }) => meta.uid === pod.uid))));
    const check = setInterval(() => {
      // While the pods are being listed again, a missing pod may still exist.
      const isGone = this.isSeen && !store.pod(pod.uid) && session.listed(['pods'], pod.namespace);
      if (isGone && this.#isQuiet && this.#writes === 0) this.#gone.abort(podGone(pod));
      this.#isQuiet = isGone;
    }, CHECK_INTERVAL);
    this.#own.add({ dispose: () => clearInterval(check) });
  }

  /** The logs aren't quiet while they wait for a write. */
  async writing(written: Promise<void> | undefined): Promise<void> {
    this.hasWritten = true;
    this.#writes++;
    await written;
    this.#writes--;
    this.#isQuiet = false;
  }

  dispose(): void {
    this.#own.dispose();
  }
}
