import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { type Disposable, DisposableStore, toDisposable } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import type { Clock } from '../../base/timers.ts';
import { until } from '../../base/waiting.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Delta, Json, RawObject } from '../../kube/api/types.ts';
import { changedObjects, ResourceWatch, type WatchOptions } from '../../kube/api/watch.ts';
import type { EvictionWait, EvictionWatches } from '../../plans/steps/stepHandler.ts';
import { stateText } from '../../state/causes/reasonText.ts';
import { isSettling } from '../../state/members/podState.ts';
import type { Session } from '../../state/session/session.ts';
import { everyMemberRow } from '../../views/rows/memberRows.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import type { OrdinalRow } from '../../views/rows/rows.ts';
import type { ViewServices } from '../../views/services.ts';
import { memberStateText } from '../../views/text/podText.ts';

/** How often (ms) to look again without an event: causes depend on time, and webhooks can't be watched. */
const TICK_MS = 1_000;
/** The longest pause (ms) before a deferred eviction is tried again. It is that of kubectl. */
const RETRY_MS = 5_000;

/** The waits of one run. Each watch starts when it is first needed. */
export class SessionEvictionWatches implements EvictionWatches, Disposable {
  readonly #services: ViewServices;
  readonly #session: Session;
  readonly #changed = new Emitter<void>();
  readonly #disposables = new DisposableStore();
  readonly #started = new Set<string>();
  /** By node. Missing until its pods are listed. */
  readonly #podUids = new Map<string, Set<string>>();
  /** By namespace: how often a budget has changed to allow an eviction. */
  readonly #openings = new Map<string, number>();

  constructor(services: ViewServices, session: Session) {
    this.#services = services;
    this.#session = session;
  }

  async untilPeersAreReady(wait: EvictionWait, count: number): Promise<void> {
    await this.#untilMembers(wait, (members) => {
      const peers = members.filter((row) => row.pod?.ref.uid !== wait.pod.uid);
      const ownRow = members.find((row) => !peers.includes(row));
      if (ownRow?.state !== 'ready' || peers.filter(isReady).length >= count) return undefined;
      return peers.find((row) => !isReady(row));
    });
  }

  async untilSuccessorIsReady(wait: EvictionWait): Promise<void> {
    const { name, uid } = wait.pod;
    await this.#untilMembers(wait, (members) =>
      members.find((row) => row.name === name && (row.pod?.ref.uid === uid || !isReady(row))),
    );
  }

  async untilGone(
    { set, pod, signal, report }: EvictionWait<EvictionWait['set'] | undefined>,
    node: string,
  ): Promise<void> {
    const query = { fieldSelector: `spec.nodeName=${node}` };
    const trim = (raw: unknown): string => (raw as RawObject).metadata?.uid ?? '';
    this.#watch({ path: apiPath('v1', 'pods', {}), query, trim }, (delta) => {
      if (delta.type === 'replace') this.#podUids.set(node, new Set(delta.objects));
      if (delta.type === 'remove') this.#podUids.get(node)?.delete(delta.uid);
    });
    await this.#until(signal, () => {
      if (this.#podUids.get(node)?.has(pod.uid ?? '') === false) return true;
      const row = this.#membersOf(set).find((member) => member.pod?.ref.uid === pod.uid);
      report(
        row?.state === 'terminating'
          ? waitingText(row)
          : l10n.t('Waiting for {0}: {1}', pod.name, stateText('terminating')),
      );
      return false;
    });
  }

  expectBudget(namespace: string): (signal: AbortSignal) => Promise<void> {
    const openings = (): number => this.#openings.get(namespace) ?? 0;
    const before = openings();
    return async (signal) => {
      const path = apiPath('policy/v1', 'poddisruptionbudgets', { namespace });
      const trim = (raw: unknown): number =>
        (raw as Json<V1PodDisruptionBudget>).status?.disruptionsAllowed ?? 0;
      this.#watch({ path, trim }, (delta) => {
        if (delta.type === 'remove' || changedObjects(delta).some((allowed) => allowed > 0))
          this.#openings.set(namespace, openings() + 1);
      });
      const { clock } = this.#session.client;
      const deadline = clock.now() + RETRY_MS;
      await this.#until(signal, () => openings() > before || clock.now() >= deadline);
    };
  }

  /** Waits as long as `findAwaited` returns a member, and reports its cause. */
  async #untilMembers(
    { set, signal, report }: EvictionWait,
    findAwaited: (members: readonly OrdinalRow[]) => OrdinalRow | undefined,
  ): Promise<void> {
    const { sessions } = this.#services;
    const { namespace = '' } = set;
    // The window may show another context or namespace.
    this.#once(`namespace ${namespace}`, () => sessions.keepAlive(this.#session, namespace));
    await sessions.untilListed(this.#session, namespace, signal);
    await this.#until(signal, () => {
      const awaited = findAwaited(this.#membersOf(set));
      if (awaited) report(waitingText(awaited));
      return !awaited;
    });
  }

  #membersOf(ref: EvictionWait['set'] | undefined): readonly OrdinalRow[] {
    const set = this.#session.store.set(ref?.uid ?? '');
    if (!set || set.meta.deleting !== undefined) return [];
    return everyMemberRow(set, this.#services.rows.of(this.#session).sources).filter(
      (row) => row.type === 'ordinal',
    );
  }

  async #until(signal: AbortSignal, check: () => boolean): Promise<void> {
    const { store, client } = this.#session;
    this.#once('store', () => store.onDidChange(() => this.#changed.fire()));
    this.#once('time', () => this.#startTicking(client.clock));
    await until(this.#changed.event, check, signal);
  }

  #startTicking(clock: Clock): Disposable {
    const tick = (): void => {
      timer = clock.after(TICK_MS, tick);
      this.#changed.fire();
    };
    let timer = clock.after(TICK_MS, tick);
    return toDisposable(() => timer.dispose());
  }

  #watch<T>(
    options: Pick<WatchOptions<T>, 'path' | 'query' | 'trim'>,
    apply: (delta: Delta<T>) => void,
  ): void {
    this.#once(JSON.stringify([options.path, options.query]), () => {
      const watch = new ResourceWatch({ ...options, client: this.#session.client, log: this.#services.log });
      watch.onDelta((delta) => {
        apply(delta);
        this.#changed.fire();
      });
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

function isReady(row: OrdinalRow): boolean {
  return row.state === 'ready' && !isSettling(row);
}

function waitingText(row: OrdinalRow): string {
  return l10n.t('Waiting for {0}: {1}', row.name, rowCause(row)?.summary ?? memberStateText(row));
}
