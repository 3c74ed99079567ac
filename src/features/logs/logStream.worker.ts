import * as l10n from '@vscode/l10n';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { cancelled, UserError } from '../../base/errors.ts';
import type { Clock } from '../../base/timers.ts';
import { until } from '../../base/waiting.ts';
import { newestWarnings } from '../../state/causes/sources.ts';
import {
  type Member,
  memberOf,
  podsAt,
  positionOf,
  predecessorsOf,
  successor,
} from '../../state/members/member.ts';
import type { Pod, SetObject } from '../../state/objects/objects.ts';
import { hasEnded } from '../../state/objects/podStatus.ts';
import { type PodRef, podRef, setKinds, type SetRef } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import { podGone } from '../../state/session/stream.ts';
import type { StoreChange } from '../../state/store/storeChange.ts';
import { followLog, type LogOptions, noticeLine } from './followLog.worker.ts';
import { LogFile, save } from './logFile.worker.ts';
import type { LogLine } from './logLines.ts';
import { LogMerge } from './logMerge.worker.ts';
import { isFollowed, isMerged, type LogPart, type LogView, type OpenLog, rangeTexts, SHOWN } from './logs.ts';
import { cannotStore, LogViewer } from './logViewer.worker.ts';

/** Interval (ms) at which to check whether the pod still exists. */
const CHECK_INTERVAL = 500;

/** The facts that identify the successors of a pod. */
export interface Lineage {
  readonly member: Member;
  readonly predecessors: readonly string[];
}

interface PodLog extends LogOptions {
  /** The lineage of each followed pod by its UID, for reading another range after the pod is gone. */
  readonly lineages?: Map<string, Lineage>;
  /** The text after the pod's name in merged logs. */
  readonly suffix?: string;
  /** Called if a pod's log can't be read. Unless it rejects, the log continues with the next pod. */
  readonly onError?: (error: UserError, pod: PodRef) => Promise<void>;
  /** Called when the log of a pod has ended. If it returns false, no successor is followed. */
  readonly needsSuccessor?: () => boolean;
  readonly onSuccessor?: (pod: PodRef) => void;
}

/**
 * Follows the log of a pod. When the pod is re-created, continues with the log of the new pod. Resolves only
 * if `range` ends in the past, or no successor is needed. Rejects when the signal aborts. Also rejects if the
 * log can't be read and there is no `onError`.
 */
export async function followMember(session: Session, log: PodLog, signal: AbortSignal): Promise<void> {
  const { onLines, range } = log;
  let { pod, fromStart = false } = log;
  const continueWith = async ({ meta: { name, uid } }: Pod): Promise<void> => {
    pod = { ...pod, name, uid };
    log.onSuccessor?.(pod);
    await onLines([noticeLine(l10n.t('Pod {0} was re-created.', name))]);
  };
  for (;;) {
    const { lineage, error, wasGone } = await followPod(session, { ...log, pod, fromStart }, signal);
    if (wasGone)
      await onLines([
        noticeLine(l10n.t('The lines of the deleted pod {0} are no longer available.', pod.name)),
      ]);
    const current = wasGone && !fromStart && (await currentPod(session, pod, lineage, signal));
    if (current) {
      await continueWith(current);
      continue;
    }
    if (error) {
      if (!log.onError) throw error;
      await log.onError(error, pod);
    }
    if (!isFollowed(range)) return;
    if (log.needsSuccessor?.() === false) {
      if (!error) await onLines([noticeLine(l10n.t('Pod {0} has ended.', pod.name))]);
      return;
    }
    if (!error)
      await onLines([noticeLine(l10n.t('Pod {0} has ended. Waiting for its replacement…', pod.name))]);
    await continueWith(await successor(session.store, pod, lineage.member, signal, lineage.predecessors));
    fromStart = true;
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

/**
 * Follows one pod until it finishes or disappears, or until its log can't be read. `wasGone` is true if the
 * pod had disappeared before.
 */
async function followPod(
  session: Session,
  log: PodLog,
  signal: AbortSignal,
): Promise<{ lineage: Lineage; error: UserError | undefined; wasGone: boolean }> {
  const { store } = session;
  const { pod } = log;
  const gone = new AbortController();
  let lineage = log.lineages?.get(pod.uid);
  let isSeen = false;
  const note = (known: Pod | undefined): void => {
    if (!known) return;
    isSeen = true;
    // An orphaned pod of a DaemonSet no longer names its set.
    const member = lineage?.member.type === 'node' ? lineage.member : memberOf(known);
    lineage = { member, predecessors: lineage?.predecessors ?? predecessorsOf(store, known) };
    log.lineages?.set(pod.uid, lineage);
  };
  note(store.pod(pod.uid));
  let wasGone = false;
  let isActive = true;
  let isWriting = false;
  let hasWritten = false;
  let error: UserError | undefined;
  // If a node is lost, the logs of its deleted pods don't end by themselves. End them when no more lines
  // arrive.
  const check = setInterval(() => {
    // While the pods are being listed again, a missing pod may still exist.
    const isGone = isSeen && !store.pod(pod.uid) && session.listed(['pods'], pod.namespace);
    if (isGone && !isActive && !isWriting) gone.abort(podGone(pod));
    isActive = !isGone;
  }, CHECK_INTERVAL);
  const onLines = async (lines: readonly LogLine[]): Promise<void> => {
    hasWritten = true;
    isWriting = true;
    await log.onLines(lines);
    isWriting = false;
    isActive = true;
  };
  const onDidChangePod = (changed: () => void) =>
    store.onDidChange(({ pods }) => {
      const now = pods.find(({ meta }) => meta.uid === pod.uid);
      if (!now) return;
      note(now);
      changed();
    });
  try {
    const either = AbortSignal.any([signal, gone.signal]);
    const name = pod.name + (log.suffix ?? '');
    await followLog(session.client, { ...log, name, onLines, onDidChangePod }, either);
  } catch (failure) {
    if (!(failure instanceof UserError)) throw failure;
    if (failure.code === 'not-found') wasGone = !hasWritten && !(isSeen && isFollowed(log.range));
    else error = failure;
  } finally {
    clearInterval(check);
  }
  if (signal.aborted) throw cancelled();
  return {
    lineage: lineage ?? { member: { type: 'pod', name: pod.name }, predecessors: [] },
    error,
    wasGone,
  };
}

/** The maximum number of containers whose logs are merged. Each needs a connection. */
const MAX_CONTAINERS = 100;
/** The room beyond that for the new pods of nodes whose old ones are being followed. */
const MAX_SECOND_CONTAINERS = 20;
/** The minimum number of recent lines to load for each container at the start. */
const MIN_TAIL = 100;

interface Deps {
  readonly session: Session;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Shared with the logs that are opened from this one's tab. */
  readonly lineages?: Map<string, Lineage>;
  readonly send: (part: LogPart) => Promise<void>;
  /** Called once, after the last line. */
  readonly onEnd: (error: UserError | undefined) => void;
}

/** The log of one container, across the pods of a member. While a node has two pods, each has a source. */
interface LogSource {
  /** Identifies the member and the container. */
  readonly key: string;
  /** The pod that is being followed. */
  pod: PodRef;
  /** True from the end of that pod's log until it has a successor. */
  isWaiting?: boolean;
  readonly container: string | undefined;
  /** Set only in the log of a whole set. */
  readonly member: Member | undefined;
}

/** The merged log of the given pods, or of all current and future pods of a set. */
export class LogStream implements Disposable {
  readonly #deps: Deps;
  readonly #request: OpenLog;
  readonly #own = new DisposableStore();
  readonly #viewer: LogViewer;
  readonly #merge: LogMerge;
  readonly #sources = new Map<LogSource, AbortController>();
  /** The pods and containers whose logs have been read, so that none is read twice. See {@link logKey}. */
  readonly #started = new Set<string>();
  /** The logs that are still being followed. The merged log ends when none are left. */
  readonly #running = new Set<LogSource>();
  /** Fires when a source has left its pod, which can let another source start. */
  readonly #sourceChanged = this.#own.add(new Emitter<void>());
  /** The UIDs of the pods that the set had when the log was opened. All lines of other pods are new. */
  #existing: ReadonlySet<string> | undefined;
  #error: UserError | undefined;
  /** The text of the last line if it was a notice. */
  #notice = '';
  #reported = '';
  /** The notice that some logs are left out, once that has happened. */
  #caveat: string | undefined;

  constructor(deps: Deps, request: OpenLog, file: LogFile) {
    const { clock } = deps;
    const send = (part: LogPart): Promise<void> => deps.send({ ...part, caveat: this.#caveat });
    this.#deps = deps;
    this.#request = request;
    this.#viewer = new LogViewer({ file, clock, isMerged: isMerged(request.of), send }, request.view);
    this.#merge = this.#own.add(new LogMerge(clock, (lines) => this.#store(lines)));
  }

  /** Prepares a log. @throws UserError if the temporary file can't be created, or for an invalid filter */
  static async open(deps: Deps, request: OpenLog): Promise<LogStream> {
    try {
      return new LogStream(deps, request, await LogFile.create(request.folder));
    } catch (error) {
      if (error instanceof UserError) throw error;
      throw cannotStore(error as Error);
    }
  }

  show(view: LogView): Promise<void> {
    return this.#viewer.show(view);
  }

  save(path: string): Promise<void> {
    return save(path, this.#savedParts());
  }

  /** A file can be renamed, so its first lines name the range. */
  async *#savedParts(): AsyncGenerator<string> {
    for (const text of rangeTexts(this.#request.range)) yield `[${text}]\n`;
    yield* this.#viewer.all();
  }

  async flush(): Promise<void> {
    await this.#merge.flush();
    await this.#viewer.flush();
  }

  /** Stops reading. The lines that were already read can still be shown. */
  stop(): void {
    this.#own.dispose();
  }

  dispose(): void {
    this.stop();
    this.#viewer.dispose();
  }

  start(): void {
    const { of } = this.#request;
    const { session } = this.#deps;
    if ('set' in of) {
      const follow = (): void => this.#followSet(of.set, of.containers);
      const followIfChanged = ({ sets }: StoreChange): void => {
        const set = session.store.setNamed(of.set.kind, of.set.namespace, of.set.name);
        if (!set || sets.has(set.meta.uid)) follow();
      };
      this.#own.add(session.store.onDidChange(followIfChanged));
      for (const event of [session.onDidChange, this.#sourceChanged.event]) this.#own.add(event(follow));
      follow();
      return;
    }
    const sources = of.pods.flatMap(({ pod, containers }) => {
      const known = session.store.pod(pod.uid);
      const key = known ? JSON.stringify([pod.namespace, memberOf(known)]) : pod.uid;
      return sourcesOf(key, pod, containers);
    });
    this.#follow(sources);
  }

  #followSet(wanted: SetRef, containers: readonly string[]): void {
    const { session } = this.#deps;
    const { store } = session;
    if (!session.listed(['pods'], wanted.namespace)) {
      const failure = session.failure('pods', wanted.namespace);
      if (failure && this.#sources.size === 0) this.#report(failure.message);
      return;
    }
    const set = store.setNamed(wanted.kind, wanted.namespace, wanted.name);
    const pods = set ? store.podsOf(set.meta.uid) : [];
    if (set || session.listed([setKinds[wanted.kind].resource], wanted.namespace))
      this.#existing ??= new Set(pods.map(({ meta }) => meta.uid));
    // The number of logs is limited, and those of a node with two pods show why its update is stuck.
    const sources = [...Map.groupBy(pods, (pod) => positionOf(memberOf(pod)))]
      .sort(([, a], [, b]) => b.length - a.length)
      .flatMap(([position, own]) =>
        own.flatMap((pod) => sourcesOf(String(position), podRef(pod, store), containers, memberOf(pod))),
      );
    // An orphan may run forever, so don't wait for its end if the set has another pod on its node.
    for (const source of this.#sources.keys()) {
      const followed = store.pod(source.pod.uid);
      if (followed && !followed.meta.owner && sources.some(({ key }) => key === source.key))
        this.#leave(source);
    }
    this.#follow(sources);
    if (this.#sources.size === 0) this.#report(whyEmpty(wanted, set, session));
  }

  #follow(sources: readonly LogSource[]): void {
    const byKey = Map.groupBy(this.#sources.keys(), ({ key }) => key);
    // A source whose pod has ended goes on with the next pod by itself.
    const isBusy = ({ pod, isWaiting }: LogSource): boolean => {
      const known = this.#deps.session.store.pod(pod.uid);
      return !isWaiting && known !== undefined && !hasEnded(known.phase);
    };
    const added = sources.filter(
      (source) => (byKey.get(source.key) ?? []).every(isBusy) && !this.#started.has(logKey(source)),
    );
    // Leave room in the editor for each container's notice about its earlier lines.
    const tail = Math.max(MIN_TAIL, Math.floor(SHOWN.lines / sources.length) - 1);
    if (this.#sources.size + added.length > MAX_CONTAINERS) this.#leaveGone(sources);
    for (const source of added) {
      const isSecond = byKey.has(source.key);
      if (this.#sources.size >= MAX_CONTAINERS + (isSecond ? MAX_SECOND_CONTAINERS : 0)) {
        this.#caveat ??= l10n.t(
          'Only the first {0} logs are shown. To see other logs, select only their pods.',
          MAX_CONTAINERS,
        );
        this.#report(this.#caveat);
        continue;
      }
      const own = new AbortController();
      this.#sources.set(source, own);
      const fromStart = this.#existing?.has(source.pod.uid) === false;
      void this.#run(source, { tail, fromStart }, AbortSignal.any([this.#deps.signal, own.signal]));
    }
  }

  /** Stops waiting for pods on deleted nodes, to make room for other logs. */
  #leaveGone(present: readonly LogSource[]): void {
    const keys = new Set(present.map(({ key }) => key));
    for (const source of this.#sources.keys()) {
      if (source.member?.type !== 'node' || keys.has(source.key)) continue;
      if (!this.#deps.session.store.node(source.member.node)) this.#leave(source);
    }
  }

  #leave(source: LogSource): void {
    this.#sources.get(source)?.abort(cancelled());
    this.#sources.delete(source);
  }

  /** Lets a source wait for the next pod of its member, or drops it if the member has another source. */
  #needsSuccessor(source: LogSource): boolean {
    source.isWaiting = [...this.#sources.keys()].every(
      (other) => other === source || other.key !== source.key,
    );
    if (!source.isWaiting) this.#sources.delete(source);
    this.#sourceChanged.fire();
    return source.isWaiting;
  }

  async #run(
    source: LogSource,
    start: Pick<LogOptions, 'tail' | 'fromStart'>,
    signal: AbortSignal,
  ): Promise<void> {
    const { pod, container } = source;
    const { session, clock } = this.#deps;
    const { range, of } = this.#request;
    const input = this.#merge.add();
    const suffix = container !== undefined && isEachNamed(of) ? `/${container}` : '';
    const begin = (next: PodRef): void => {
      source.pod = next;
      source.isWaiting = false;
      this.#started.add(logKey(source));
      this.#running.add(source);
    };
    const end = (): void => {
      if (this.#running.delete(source) && this.#running.size === 0) this.#deps.onEnd(this.#error);
    };
    const onError = async (error: UserError, { name }: PodRef): Promise<void> => {
      if (this.#sources.size > 1) await input.write([noticeLine(`${name}${suffix}: ${error.message}`)]);
      else this.#error = error;
      end();
    };
    const onSuccessor = (next: PodRef): void => {
      begin(next);
      this.#sourceChanged.fire();
    };
    const needsSuccessor = (): boolean => this.#needsSuccessor(source);
    const lineages = 'pods' in of ? this.#deps.lineages : undefined;
    const listener = { onLines: input.write, onError, needsSuccessor, onSuccessor, lineages };
    begin(pod);
    try {
      await followMember(session, { clock, pod, container, range, suffix, ...start, ...listener }, signal);
    } catch (error) {
      this.#running.delete(source);
      if (!signal.aborted) throw error;
    } finally {
      input.dispose();
    }
    end();
  }

  async #store(lines: readonly LogLine[]): Promise<void> {
    try {
      // After a lost connection, all sources write the same notice. Show it only once.
      const distinct = lines.filter(({ name, raw }) => {
        const isNotice = name === '';
        const isRepeated = isNotice && raw === this.#notice;
        this.#notice = isNotice ? raw : '';
        return !isRepeated;
      });
      await this.#viewer.write(distinct);
    } catch (error) {
      this.#deps.onEnd(error as UserError);
    }
  }

  #report(text: string): void {
    if (text === this.#reported) return;
    this.#reported = text;
    const source = this.#merge.add();
    void source.write([noticeLine(text)]);
    source.dispose();
  }
}

function sourcesOf(
  key: string,
  pod: PodRef,
  containers: readonly string[],
  member?: Member,
): readonly LogSource[] {
  if (containers.length === 0) return [{ key, pod, container: undefined, member }];
  return containers.map((container) => ({ key: `${key}/${container}`, pod, container, member }));
}

function logKey({ pod, container = '' }: LogSource): string {
  return `${pod.uid}/${container}`;
}

/** Returns whether each line must be labeled with its container. */
function isEachNamed(of: OpenLog['of']): boolean {
  return 'set' in of ? of.containers.length > 1 : of.pods.some(({ containers }) => containers.length > 1);
}

function whyEmpty({ kind, name }: SetRef, set: SetObject | undefined, { store }: Session): string {
  if (!set) return l10n.t("{0} {1} doesn't exist. Waiting for it…", kind, name);
  const [latest] = newestWarnings(store.warningsOf(set.meta.uid), 1);
  if (latest) return l10n.t('{0} {1} has no pods: {2}', kind, name, latest.message);
  return l10n.t('{0} {1} has no pods.', kind, name);
}
