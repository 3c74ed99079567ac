import * as l10n from '@vscode/l10n';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { cancelled, UserError } from '../../base/errors.ts';
import type { Clock } from '../../base/timers.ts';
import { newestWarnings } from '../../state/causes/sources.ts';
import { type Member, memberOf, positionOf } from '../../state/members/member.ts';
import { containerNames } from '../../state/members/podState.ts';
import type { Pod, SetObject } from '../../state/objects/objects.ts';
import { hasEnded } from '../../state/objects/podStatus.ts';
import { type PodRef, podRef, setKinds, type SetRef } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import type { StoreChange } from '../../state/store/storeChange.ts';
import { noticeLine } from './followLog.worker.ts';
import { LogFile, save } from './logFile.worker.ts';
import type { LogLine } from './logLines.ts';
import { LogMerge } from './logMerge.worker.ts';
import {
  type Containers,
  headingOf,
  isAll,
  isFollowed,
  isMerged,
  type LogPart,
  type LogView,
  type OpenLog,
  rangeTexts,
  refsOf,
  SHOWN,
} from './logs.ts';
import { cannotStore, LogViewer } from './logViewer.worker.ts';
import { type ContainerNames, type Lineage, MemberLog } from './memberLog.worker.ts';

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
  readonly lineages: Map<string, Lineage>;
  readonly send: (part: LogPart) => Promise<void>;
  /** Called once, after the last line. */
  readonly onEnd: (error: UserError | undefined) => void;
}

/** A pod to follow, with its successors. */
interface Target {
  /** Identifies the member. While a node has two pods, their targets have the same key. */
  readonly key: string;
  readonly pod: PodRef;
  readonly containers: Containers;
  /** Set only in the log of a whole set. */
  readonly member?: Member;
}

interface Followed extends Pick<Target, 'key' | 'member'> {
  readonly abort: AbortController;
}

/** The merged log of the given pods, or of all current and future pods of a set. */
export class LogStream implements Disposable {
  readonly #deps: Deps;
  readonly #request: OpenLog;
  readonly #own = new DisposableStore();
  readonly #viewer: LogViewer;
  readonly #merge: LogMerge;
  readonly #logs = new Map<MemberLog, Followed>();
  /** The UIDs of the pods whose logs have been read, so that none is read twice. */
  readonly #started = new Set<string>();
  /** Fires when a log has left its pod, which can let another log start. */
  readonly #logChanged = this.#own.add(new Emitter<void>());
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

  show(view: LogView, end?: number): Promise<void> {
    return this.#viewer.show(view, end);
  }

  save(path: string): Promise<void> {
    return save(path, this.#savedParts());
  }

  /** A file can be renamed, so its first lines name the source and the range. */
  async *#savedParts(): AsyncGenerator<string> {
    // Raw JSON is saved for other tools, which can't parse a heading.
    if (!this.#viewer.isRaw) for (const line of headingOf(this.#request.of)) yield `${line}\n`;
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
      for (const event of [session.onDidChange, this.#logChanged.event]) this.#own.add(event(follow));
      follow();
      return;
    }
    const targets = of.pods.map(({ pod, containers }) => {
      const known = session.store.pod(pod.uid);
      const key = known ? JSON.stringify([pod.namespace, memberOf(known)]) : pod.uid;
      return { key, pod, containers };
    });
    this.#follow(targets);
  }

  #followSet(wanted: SetRef, containers: Containers): void {
    const { session } = this.#deps;
    const { store } = session;
    if (!session.listed(['pods'], wanted.namespace)) {
      const failure = session.failure('pods', wanted.namespace);
      if (failure && this.#logs.size === 0) this.#report(failure.message);
      return;
    }
    const set = store.setNamed(wanted.kind, wanted.namespace, wanted.name);
    const pods = set ? store.podsOf(set.meta.uid) : [];
    if (set || session.listed([setKinds[wanted.kind].resource], wanted.namespace))
      this.#existing ??= new Set(pods.map(({ meta }) => meta.uid));
    // The number of logs is limited, and those of a node with two pods show why its update is stuck.
    const targets = [...Map.groupBy(pods, (pod) => positionOf(memberOf(pod)))]
      .sort(([, a], [, b]) => b.length - a.length)
      .flatMap(([position, own]) =>
        own.map((pod) => ({
          key: String(position),
          pod: podRef(pod, store),
          containers,
          member: memberOf(pod),
        })),
      );
    // An orphan may run forever, so don't wait for its end if the set has another pod on its node.
    for (const [log, { key }] of this.#logs) {
      const followed = store.pod(log.pod.uid);
      if (followed && !followed.meta.owner && targets.some((target) => target.key === key)) this.#leave(log);
    }
    this.#follow(targets);
    if (this.#logs.size === 0) this.#report(whyEmpty(wanted, set, session));
  }

  #follow(targets: readonly Target[]): void {
    const { store } = this.#deps.session;
    const byKey = Map.groupBy(this.#logs, ([, { key }]) => key);
    // A log whose pod has ended goes on with the next pod by itself.
    const isBusy = ([{ pod, state }]: readonly [MemberLog, Followed]): boolean => {
      const known = store.pod(pod.uid);
      return state !== 'waiting' && state !== 'failed' && known !== undefined && !hasEnded(known.phase);
    };
    const added = targets.filter(
      ({ key, pod }) => (byKey.get(key) ?? []).every(isBusy) && !this.#started.has(pod.uid),
    );
    const namesOf = ({ pod, containers }: Target): ContainerNames => namesIn(store.pod(pod.uid), containers);
    // Leave room in the editor for each container's notice about its earlier lines.
    const tail = Math.max(MIN_TAIL, Math.floor(SHOWN.lines / targets.flatMap(namesOf).length) - 1);
    if (this.#containerCount + added.flatMap(namesOf).length > MAX_CONTAINERS) this.#leaveGone(targets);
    let count = this.#containerCount;
    for (const target of added) {
      const limit = MAX_CONTAINERS + (byKey.has(target.key) ? MAX_SECOND_CONTAINERS : 0);
      const names = this.#fit(namesOf(target), limit - count);
      count += names.length;
      if (names.length > 0) void this.#run(target, names, tail);
    }
  }

  get #containerCount(): number {
    return this.#logs.keys().reduce((count, { containers }) => count + containers.length, 0);
  }

  /** Returns the containers for which there is room, and reports if others are left out. */
  #fit(names: ContainerNames, room: number): ContainerNames {
    if (names.length <= room) return names;
    this.#caveat ??= l10n.t(
      'Only the first {0} logs are shown. To see other logs, select only their pods.',
      MAX_CONTAINERS,
    );
    this.#report(this.#caveat);
    return names.slice(0, Math.max(0, room));
  }

  /** Stops waiting for pods on deleted nodes, to make room for other logs. */
  #leaveGone(present: readonly Target[]): void {
    const keys = new Set(present.map(({ key }) => key));
    for (const [log, { key, member }] of this.#logs) {
      if (member?.type !== 'node' || keys.has(key)) continue;
      if (!this.#deps.session.store.node(member.node)) this.#leave(log);
    }
  }

  #leave(log: MemberLog): void {
    this.#logs.get(log)?.abort.abort(cancelled());
    this.#logs.delete(log);
  }

  async #run({ key, member, pod, containers }: Target, names: ContainerNames, tail: number): Promise<void> {
    const { session, clock, lineages } = this.#deps;
    const { range, of } = this.#request;
    const log: MemberLog = new MemberLog(
      {
        session,
        clock,
        lineages,
        range,
        tail,
        merge: this.#merge,
        isEachNamed: ('set' in of ? [of] : of.pods).some((one) => isAll(one.containers)),
        isNamespaceNamed: refsOf(of).some(({ namespace }) => namespace !== pod.namespace),
        containersOf: (next) => {
          const room = log.containers.length + Math.max(0, MAX_CONTAINERS - this.#containerCount);
          return this.#fit(namesIn(next, containers), room);
        },
        // The error of the only log ends the stream, and is shown with its remedy.
        takesError: (error) => {
          const isOnly = this.#containerCount === 1;
          // A previous container that couldn't be read is worth another attempt.
          if (isOnly || (range.previous && error.code !== 'invalid')) this.#error = error;
          return isOnly;
        },
        needsSuccessor: () => this.#logs.entries().every(([other, one]) => other === log || one.key !== key),
        onDidChangeState: () => this.#noteState(log),
      },
      pod,
      names,
    );
    const abort = new AbortController();
    const signal = AbortSignal.any([this.#deps.signal, abort.signal]);
    this.#logs.set(log, { key, member, abort });
    this.#started.add(pod.uid);
    try {
      await log.follow(this.#existing?.has(pod.uid) === false, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Ends the stream once no log is being read or waits for a pod that has ended. */
  #noteState(log: MemberLog): void {
    this.#started.add(log.pod.uid);
    if (isFollowed(this.#request.range)) {
      if (log.state === 'ended') this.#logs.delete(log);
      this.#logChanged.fire();
    }
    if (this.#logs.keys().every(({ state }) => state === 'failed' || state === 'ended'))
      this.#deps.onEnd(this.#error);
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

/** Returns the containers to follow in a pod. */
function namesIn(pod: Pod | undefined, chosen: Containers): ContainerNames {
  if (pod && isAll(chosen)) return containerNames(pod);
  return chosen.length > 0 ? chosen : [undefined];
}

function whyEmpty({ kind, name }: SetRef, set: SetObject | undefined, { store }: Session): string {
  if (!set) return l10n.t("{0} {1} doesn't exist. Waiting for it…", kind, name);
  const [latest] = newestWarnings(store.warningsOf(set.meta.uid), 1);
  if (latest) return l10n.t('{0} {1} has no pods: {2}', kind, name, latest.message);
  return l10n.t('{0} {1} has no pods.', kind, name);
}
