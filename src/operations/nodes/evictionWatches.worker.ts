import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { type Disposable, DisposableStore, toDisposable } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { memo } from '../../base/memo.ts';
import { sentence } from '../../base/text.ts';
import { until } from '../../base/waiting.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Delta, Json, RawObject } from '../../kube/api/types.ts';
import { changedObjects, ResourceWatch, type WatchOptions } from '../../kube/api/watch.ts';
import type { EvictionWait, EvictionWatches, Minimum } from '../../plans/steps/stepHandler.ts';
import { LIMITS } from '../../state/causes/limits.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import { stateText } from '../../state/causes/reasonText.ts';
import { firstStartTime } from '../../state/causes/waitReasons.ts';
import { isSettling } from '../../state/members/podState.ts';
import type { Session } from '../../state/session/session.ts';
import { Investigations } from '../../views/polls/investigations.worker.ts';
import { everyMemberRow } from '../../views/rows/memberRows.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import type { OrdinalRow } from '../../views/rows/rows.ts';
import type { ViewServices } from '../../views/services.ts';
import { memberStateText } from '../../views/text/podText.ts';

/** How often (ms) to look again without an event, because causes depend on the time. */
const TICK_MS = 1_000;
/** The longest pause (ms) before a deferred eviction is tried again. Webhooks can't be watched. */
const RETRY_MS = 5_000;
/** The topics that are no UID and no namespace. Each wait has the second one. */
const [MEMBERS, ANYTHING] = ['(members)', '(anything)'];
const MEMBER_RESOURCES = ['statefulsets', 'pods'] as const;

/** Why a wait goes on: a member, a text, or both. */
interface Delay {
  readonly member?: OrdinalRow | undefined;
  readonly text?: string;
}

/** The waits of one run. Each watch starts when it is first needed. */
export class SessionEvictionWatches implements EvictionWatches, Disposable {
  readonly #services: ViewServices;
  readonly #session: Session;
  /** By topic: a pod's UID, the namespace of a budget, or one of the constants. */
  readonly #changes = new Map<string, Emitter<void>>();
  readonly #disposables = new DisposableStore();
  readonly #started = new Set<string>();
  readonly #watches: Pick<ResourceWatch<unknown>, 'state'>[] = [];
  #investigations: Investigations | undefined;
  readonly #awaitedMembers = new Map<EvictionWait, OrdinalRow>();
  /** The pods on the drained node. Undefined until they are listed. */
  #podUids: Set<string> | undefined;
  /** By namespace: how often a budget has changed to allow an eviction. */
  readonly #openings = new Map<string, number>();
  /** The UIDs of the evicted pods that are gone, by {@link memberKey}. */
  readonly #evicted = new Map<string, string>();

  constructor(services: ViewServices, session: Session) {
    this.#services = services;
    this.#session = session;
  }

  untilPeersAreReady(wait: EvictionWait, minimums: readonly Minimum[]): Promise<void> {
    const isOwn = (row: OrdinalRow): boolean => row.pod?.ref.uid === wait.pod.uid;
    return this.#until(wait, [MEMBERS], () => {
      const own = this.#membersOf(wait.set);
      if (!own) return { text: waitingText(wait.pod.name, l10n.t('Loading…')) };
      if (own.find(isOwn)?.state !== 'ready') return undefined;
      const [member] = minimums.flatMap(({ set, ready }) => {
        const peers = this.#membersOf(set)?.filter((row) => !isOwn(row)) ?? [];
        const unready = peers.filter((row) => !isReady(row));
        return peers.length - unready.length >= ready
          ? unready.filter((row) => this.#isStartingSuccessor(set, row))
          : unready;
      });
      return member && { member };
    });
  }

  /** The minimum doesn't count on the successor of a failing pod, but that may well start on another node. */
  #isStartingSuccessor(set: Minimum['set'], row: OrdinalRow): boolean {
    const evicted = this.#evicted.get(memberKey(set, row.name));
    if (evicted === undefined) return false;
    // The watch of the members may lag behind that of the node.
    if (row.pod?.ref.uid === evicted) return true;
    const { store, client } = this.#session;
    const pod = store.pod(row.pod?.ref.uid ?? '');
    if (!pod) return row.state === 'missing' && !isProblem(row);
    if (client.clock.date() >= pod.meta.created + LIMITS.firstStart) return false;
    return row.state === 'notReady' ? firstStartTime(pod) !== undefined : !isProblem(row);
  }

  async untilGone(wait: EvictionWait, node: string): Promise<void> {
    const { name, uid = '' } = wait.pod;
    const query = { fieldSelector: `spec.nodeName=${node}` };
    const trim = (raw: unknown): string => (raw as RawObject).metadata?.uid ?? '';
    this.#watch({ path: apiPath('v1', 'pods', {}), query, trim }, (delta) => {
      if (delta.type === 'replace') {
        this.#podUids = new Set(delta.objects);
        this.#topic(ANYTHING).fire();
      } else if (delta.type === 'remove') {
        this.#podUids?.delete(delta.uid);
        this.#topic(delta.uid).fire();
      }
    });
    await this.#until(wait, [uid], () => {
      if (this.#podUids?.has(uid) === false) return undefined;
      const member = this.#membersOf(wait.set)?.find(
        (row) => row.pod?.ref.uid === uid && row.state === 'terminating',
      );
      return member ? { member } : { text: waitingText(name, stateText('terminating')) };
    });
    this.#evicted.set(memberKey(wait.set, name), uid);
  }

  expectBudget(wait: EvictionWait): (rejection: string) => Promise<void> {
    const { namespace = '', name, uid } = wait.pod;
    const openings = (): number => this.#openings.get(namespace) ?? 0;
    const before = openings();
    return (rejection) => {
      const path = apiPath('policy/v1', 'poddisruptionbudgets', { namespace });
      const trim = (raw: unknown): number =>
        (raw as Json<V1PodDisruptionBudget>).status?.disruptionsAllowed ?? 0;
      this.#watch({ path, trim }, (delta) => {
        if (delta.type !== 'remove' && !changedObjects(delta).some((allowed) => allowed > 0)) return;
        this.#openings.set(namespace, openings() + 1);
        this.#topic(namespace).fire();
      });
      const { clock } = this.#session.client;
      const deadline = clock.now() + RETRY_MS;
      return this.#until(wait, [namespace], () => {
        if (openings() > before || clock.now() >= deadline) return undefined;
        const member = this.#membersOf(wait.set)?.find((row) => row.pod?.ref.uid !== uid && !isReady(row));
        return { member, text: member ? rejection : l10n.t('Waiting to evict {0}: {1}', name, rejection) };
      });
    };
  }

  /** Returns undefined until the members are listed. */
  #membersOf(ref: EvictionWait['set']): readonly OrdinalRow[] | undefined {
    if (!ref) return [];
    if (!this.#session.listed(MEMBER_RESOURCES, ref.namespace ?? '')) return undefined;
    const set = this.#session.store.set(ref.uid ?? '');
    if (!set || set.meta.deleting !== undefined) return [];
    const { sources } = this.#services.rows.of(this.#session);
    return everyMemberRow(set, sources).filter((row) => row.type === 'ordinal');
  }

  #topic(name: string): Emitter<void> {
    return memo(this.#changes, name, () => new Emitter());
  }

  /** Waits as long as `findDelay` returns something, and reports it. Only `topics` and the time wake it. */
  async #until(
    wait: EvictionWait,
    topics: readonly string[],
    findDelay: () => Delay | undefined,
  ): Promise<void> {
    const session = this.#session;
    const { namespace } = wait.set ?? {};
    // The window may show another context or namespace.
    if (namespace)
      this.#once(`namespace ${namespace}`, () => this.#services.sessions.keepAlive(session, namespace));
    this.#once('store', () => session.store.onDidChange(() => this.#topic(MEMBERS).fire()));
    this.#once('session', () => session.onDidChange(() => this.#topic(MEMBERS).fire()));
    this.#once('time', () => this.#startTicking());
    const isOver = (): boolean => {
      const delay = findDelay();
      this.#investigate(wait, delay?.member?.pod?.ref.uid === wait.pod.uid ? undefined : delay?.member);
      if (delay) wait.report(this.#failureText(namespace) ?? delayText(delay));
      return !delay;
    };
    const onChange = (listener: (value: void) => void): Disposable => {
      const subscriptions = new DisposableStore();
      for (const name of [...topics, ANYTHING]) subscriptions.add(this.#topic(name).event(listener));
      return subscriptions;
    };
    await until(onChange, isOver, wait.signal);
  }

  /** A cause needs events and volumes, which are otherwise read only for the rows on the screen. */
  #investigate(wait: EvictionWait, member: OrdinalRow | undefined): void {
    const idOf = (row?: OrdinalRow): string => `${row?.key} ${row?.pod?.ref.uid} ${row?.state}`;
    if (idOf(member) === idOf(this.#awaitedMembers.get(wait))) return;
    if (member) this.#awaitedMembers.set(wait, member);
    else this.#awaitedMembers.delete(wait);
    const session = this.#session;
    const context = { session, clock: session.client.clock, log: this.#services.log };
    this.#investigations ??= this.#disposables.add(
      new Investigations({ ...context, changed: () => this.#topic(MEMBERS).fire() }),
    );
    this.#investigations.followRows([...this.#awaitedMembers.values()]);
  }

  /** Without the watches, the last known cause may be long over. */
  #failureText(namespace: string | undefined): string | undefined {
    const [failure] = [
      ...this.#watches.flatMap(({ state }) => (state.type === 'retrying' ? state.why : [])),
      ...MEMBER_RESOURCES.flatMap((name) => (namespace && this.#session.failure(name, namespace)) || []),
    ];
    return failure && l10n.t("Waiting, because the pods can't be watched: {0}", failure.message);
  }

  #startTicking(): Disposable {
    const { clock } = this.#session.client;
    const tick = (): void => {
      timer = clock.after(TICK_MS, tick);
      this.#topic(ANYTHING).fire();
    };
    let timer = clock.after(TICK_MS, tick);
    return toDisposable(() => timer.dispose());
  }

  #watch<T>(
    options: Pick<WatchOptions<T>, 'path' | 'query' | 'trim'>,
    apply: (delta: Delta<T>) => void,
  ): void {
    this.#once(options.path, () => {
      const watch = new ResourceWatch({ ...options, client: this.#session.client, log: this.#services.log });
      watch.onDelta(apply);
      this.#watches.push(watch);
      watch.start();
      return toDisposable(() => watch.stop());
    });
  }

  #once(key: string, start: () => Disposable): void {
    if (this.#started.has(key)) return;
    this.#started.add(key);
    this.#disposables.add(start());
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}

function memberKey(set: EvictionWait['set'], pod: string): string {
  return `${set?.uid} ${pod}`;
}

function isReady(row: OrdinalRow): boolean {
  return row.state === 'ready' && !isSettling(row);
}

function waitingText(pod: string, cause: string): string {
  return l10n.t('Waiting for {0}: {1}', pod, cause);
}

function delayText({ member, text = '' }: Delay): string {
  if (!member) return text;
  const state = isSettling(member) ? l10n.t('Not available yet') : memberStateText(member);
  const start = waitingText(member.name, rowCause(member)?.summary ?? state);
  return text === '' ? start : `${sentence(start)} ${text}`;
}
