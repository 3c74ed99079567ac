import * as l10n from '@vscode/l10n';
import type { CancellationToken, MessageConnection } from 'vscode-jsonrpc';
import { DisposableStore, type Disposable } from '../base/disposable.ts';
import { Emitter } from '../base/emitter.ts';
import { UserError, type ErrorData } from '../base/errors.ts';
import { nameRequests, type ConnectByName, type StartedByName } from '../features/forward/byName/protocol.ts';
import type { StartForward } from '../features/forward/protocol.ts';
import type { MapUpdate } from '../features/map/map.ts';
import {
  notifications,
  requests,
  streamData,
  type ConnectionState,
  type DeleteProgress,
  type FollowedSet,
  type NamedSet,
  type Notification,
  type Request,
  type RowChange,
  type StreamData,
  type StreamEnd,
  type ViewName,
  type WorkerSettings,
} from '../rpc/protocol.ts';
import type { ForwardRow, ForwardSetRow, NamesRow } from '../state/rows/rows.ts';

export interface WorkerThread {
  /** The connection to the thread. Call `listen()` before using it. */
  readonly connection: MessageConnection;
  /** Called once when the thread has ended. */
  onExit(listener: (code: number) => void): void;
  terminate(): void;
}

interface Deps {
  spawn(): WorkerThread | Promise<WorkerThread>;
  settings(): WorkerSettings;
  log(level: 'trace' | 'debug' | 'info' | 'warn' | 'error', message: string): void;
}

export interface StreamDataEvent extends StreamData {
  /** Delays further data until `done` resolves. */
  readonly waitUntil: (done: PromiseLike<unknown>) => void;
}

export interface Restored {
  readonly forwards: number;
  /** Forwards that couldn't be restarted, with the reason. */
  readonly lost: readonly { readonly forward: { readonly localPort: number }; readonly error: unknown }[];
}

/** If the worker fails more often than this within a minute, it is no longer restarted automatically. */
const MAX_RESTARTS_A_MINUTE = 3;

/**
 * Communicates with the worker thread, which starts on the first request.
 * If the thread ends unexpectedly, the client fires `onDidDie` and restarts it.
 * The client then restores the visible views and port forwards, and fires `onDidRestore`.
 */
export class WorkerClient implements Disposable {
  readonly #deps: Deps;
  readonly #store = new DisposableStore();
  readonly #visible = new Set<ViewName | 'maps'>();
  readonly #forwards = new Map<string, StartForward>();
  readonly #proxies = new Map<string, StartedByName['again']>();
  #follow: readonly NamedSet[] = [];
  #starting: Promise<WorkerThread> | undefined;
  #thread: WorkerThread | undefined;
  #disposed = false;
  #deaths: number[] = [];
  #gaveUp = false;

  readonly #rowsChanged = this.#store.add(new Emitter<{ view: ViewName; changes: readonly RowChange[] }>());
  readonly #connectionChanged = this.#store.add(new Emitter<ConnectionState>());
  readonly #deleteProgress = this.#store.add(new Emitter<DeleteProgress>());
  readonly #followed = this.#store.add(new Emitter<readonly FollowedSet[]>());
  readonly #mapChanged = this.#store.add(new Emitter<MapUpdate>());
  readonly #streamData = this.#store.add(new Emitter<StreamDataEvent>());
  readonly #streamEnd = this.#store.add(new Emitter<StreamEnd>());
  readonly #died = this.#store.add(new Emitter<{ gaveUp: boolean }>());
  readonly #restored = this.#store.add(new Emitter<Restored>());

  readonly onRowsChanged = this.#rowsChanged.event;
  readonly onConnection = this.#connectionChanged.event;
  readonly onDeleteProgress = this.#deleteProgress.event;
  readonly onFollowed = this.#followed.event;
  readonly onMapChanged = this.#mapChanged.event;
  readonly onStreamData = this.#streamData.event;
  readonly onStreamEnd = this.#streamEnd.event;
  /** Fires when the thread ends unexpectedly. Any data from it is now stale. `gaveUp` is true if there will be no automatic restart. */
  readonly onDidDie = this.#died.event;
  /** Fires when a restarted thread has restored views and port forwards. */
  readonly onDidRestore = this.#restored.event;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Whether a worker is running or starting. Only visible views and cluster commands start one. */
  get running(): boolean {
    return this.#starting !== undefined;
  }

  /** @throws UserError from the worker */
  async request<R>(type: Request<void, R>): Promise<R>;
  async request<P, R>(type: Request<P, R>, params: P, token?: CancellationToken): Promise<R>;
  async request<P, R>(type: Request<P, R>, params?: P, token?: CancellationToken): Promise<R> {
    const { connection } = await this.#start();
    try {
      return await (params === undefined
        ? connection.sendRequest<R>(type.method)
        : connection.sendRequest<R>(type.method, params, token));
    } catch (error) {
      if (this.#thread?.connection !== connection) throw interrupted(error);
      throw asUserError(error);
    }
  }

  async show(view: ViewName | 'maps', visible: boolean): Promise<void> {
    if (visible) this.#visible.add(view);
    else this.#visible.delete(view);
    if (visible || this.running) await this.request(requests.show, { view, visible });
  }

  async configure(): Promise<void> {
    if (this.running) await this.request(requests.configure, this.#deps.settings());
  }

  /**
   * Starts a forward. Starts it again if the worker is restarted.
   * @throws UserError
   */
  async startForward(forward: StartForward): Promise<ForwardRow | ForwardSetRow> {
    const row = await this.request(requests.startForward, forward);
    this.#remember(forward, row);
    return row;
  }

  #remember({ identity }: StartForward, row: ForwardRow | ForwardSetRow): void {
    const ports = row.kind === 'forwardSet' ? { memberPorts: row.memberPorts } : {};
    this.#forwards.set(row.id, { identity, localPort: row.localPort, ...ports });
  }

  /** Keeps track of a set's ports as pods are added and removed. */
  #rememberMembers(changes: readonly RowChange[]): void {
    for (const { row } of changes) {
      if (row?.kind !== 'forwardSet') continue;
      const known = this.#forwards.get(row.id);
      if (known) this.#remember(known, row);
    }
  }

  /** Starts a proxy for names in the cluster. If the worker is restarted, the proxy keeps its port and password. */
  async connectByName(wanted: ConnectByName): Promise<NamesRow> {
    const { row, again } = await this.request(nameRequests.start, wanted);
    this.#proxies.set(row.id, again);
    return row;
  }

  get forwards(): ReadonlyMap<string, StartForward> {
    return this.#forwards;
  }

  async stopForward(id: string): Promise<void> {
    this.#forwards.delete(id);
    this.#proxies.delete(id);
    await this.request(requests.stopForward, { id });
  }

  forgetForwards(): void {
    this.#forwards.clear();
    this.#proxies.clear();
  }

  /** Reports changes to the rows of these sets through `onFollowed`. If no worker is running, reporting begins when one starts. */
  follow(sets: readonly NamedSet[]): void {
    this.#follow = sets;
    void this.#thread?.connection.sendNotification(notifications.follow.method, sets);
  }

  collapsed(view: ViewName, key: string): void {
    void this.#thread?.connection.sendNotification(notifications.collapsed.method, { view, key });
  }

  closeMap(id: string): void {
    void this.#thread?.connection.sendNotification(notifications.closeMap.method, { id });
  }

  #start(): Promise<WorkerThread> {
    if (this.#disposed) throw new UserError({ code: 'cancelled', message: 'Kube Sets is closing' });
    this.#starting ??= this.#spawn().catch((error: unknown) => {
      this.#starting = undefined;
      throw error;
    });
    return this.#starting;
  }

  async #spawn(): Promise<WorkerThread> {
    const thread = await this.#deps.spawn();
    if (this.#disposed) {
      thread.terminate();
      throw new UserError({ code: 'cancelled', message: 'Kube Sets is closing' });
    }
    const { connection } = thread;
    this.#thread = thread;
    const on = <P>(type: Notification<P>, hear: (params: P) => void): void => {
      connection.onNotification(type.method, hear);
    };
    on(notifications.rowsChanged, (e) => {
      if (e.view === 'forwards') this.#rememberMembers(e.changes);
      this.#rowsChanged.fire(e);
    });
    on(notifications.connection, (e) => this.#connectionChanged.fire(e));
    on(notifications.deleteProgress, (e) => this.#deleteProgress.fire(e));
    on(notifications.followed, (e) => this.#followed.fire(e));
    on(notifications.mapChanged, (e) => this.#mapChanged.fire(e));
    connection.onRequest(streamData.method, async (e: StreamData) => {
      const processed: PromiseLike<unknown>[] = [];
      this.#streamData.fire({ ...e, waitUntil: (done) => void processed.push(done) });
      await Promise.all(processed);
    });
    on(notifications.streamEnd, (e) => this.#streamEnd.fire(e));
    on(notifications.log, ({ level, message }) => this.#deps.log(level, message));
    connection.onError(([error]) =>
      this.#deps.log('error', `worker connection: ${error.stack ?? error.message}`),
    );
    connection.listen();
    thread.onExit((code) => this.#ended(thread, code));
    // Send `configure` first. The worker receives messages in order, so there is no need to wait for the response.
    void connection
      .sendRequest(requests.configure.method, this.#deps.settings())
      .catch((error: unknown) => this.#deps.log('error', `configure: ${String(error)}`));
    if (this.#follow.length > 0) this.follow(this.#follow);
    if (this.#gaveUp) {
      this.#gaveUp = false;
      void this.#restore(thread);
    }
    return thread;
  }

  #ended(thread: WorkerThread, code: number): void {
    if (this.#thread !== thread) return;
    this.#thread = undefined;
    this.#starting = undefined;
    thread.connection.dispose();
    if (this.#disposed) return;
    const now = performance.now();
    this.#deaths = [...this.#deaths.filter((at) => now - at < 60_000), now];
    this.#gaveUp = this.#deaths.length > MAX_RESTARTS_A_MINUTE;
    this.#deps.log('error', `The worker ended with code ${code}${this.#gaveUp ? '; not started again' : ''}`);
    this.#died.fire({ gaveUp: this.#gaveUp });
    const isUsed = this.#visible.size + this.#forwards.size + this.#proxies.size > 0;
    if (this.#gaveUp || !isUsed) return;
    this.#start().then(
      (next) => void this.#restore(next),
      (error: unknown) => this.#deps.log('error', `The worker could not be started again: ${String(error)}`),
    );
  }

  /** Restores views and port forwards after a restart. Never rejects. If this thread also ends, its replacement tries again. */
  async #restore(thread: WorkerThread): Promise<void> {
    const views = [...this.#visible].map((view) =>
      this.request(requests.show, { view, visible: true }).catch((error: unknown) =>
        this.#deps.log('error', `${view}: ${String(error)}`),
      ),
    );
    const [forwards, proxies] = await Promise.all([
      this.#restoreForwards(thread, this.#forwards),
      this.#restoreProxies(thread),
      ...views,
    ]);
    if (this.#thread !== thread) return;
    this.#restored.fire({
      forwards: forwards.forwards + proxies.forwards,
      lost: [...forwards.lost, ...proxies.lost],
    });
  }

  /** Restores earlier forwards, but only on the same server and as the same user. */
  async restoreForwards(forwards: ReadonlyMap<string, StartForward>): Promise<Restored> {
    return this.#restoreForwards(await this.#start(), forwards);
  }

  async #restoreForwards(
    thread: WorkerThread,
    forwards: ReadonlyMap<string, StartForward>,
  ): Promise<Restored> {
    const all = [...forwards];
    for (const [id, forward] of all) this.#forwards.set(id, forward);
    const lost: Restored['lost'][number][] = [];
    const reserved = all.flatMap(([, { identity, localPort, memberPorts = {} }]) =>
      identity.member.kind === 'set' ? Object.values(memberPorts) : [localPort],
    );
    const restore = async (some: typeof all, isExact: boolean): Promise<typeof all> => {
      const taken: typeof all = [];
      const start = async ([id, forward]: (typeof all)[number]): Promise<void> => {
        if (this.#thread !== thread) return;
        try {
          await this.#startAgain(id, { ...forward, isExact, reserved });
        } catch (error) {
          if (isExact && error instanceof UserError && error.code === 'port-taken') taken.push([id, forward]);
          // If the worker has ended, the next one tries again.
          else if (this.#thread === thread && this.#forwards.delete(id)) lost.push({ forward, error });
        }
      };
      await Promise.all(some.map(start));
      return taken;
    };
    // First restore each forward on its previous port. Then let the remaining forwards use other ports.
    await restore(await restore(all, true), false);
    for (const { error } of lost) this.#deps.log('error', `A port forward was lost: ${String(error)}`);
    return { forwards: all.length - lost.length, lost };
  }

  async #restoreProxies(thread: WorkerThread): Promise<Restored> {
    const lost: Restored['lost'][number][] = [];
    const start = async ([id, again]: [string, StartedByName['again']]): Promise<void> => {
      try {
        await this.request(nameRequests.start, { ...again, restores: id });
        // The user stopped the proxy while the worker was restarting.
        if (!this.#proxies.has(id)) await this.request(requests.stopForward, { id });
      } catch (error) {
        if (this.#thread === thread && this.#proxies.delete(id)) lost.push({ forward: again, error });
      }
    };
    await Promise.all([...this.#proxies].map(start));
    return { forwards: this.#proxies.size, lost };
  }

  async #startAgain(id: string, forward: StartForward): Promise<void> {
    const row = await this.request(requests.startForward, { ...forward, restores: id });
    // The user stopped the forward while the worker was restarting.
    if (!this.#forwards.delete(id)) await this.request(requests.stopForward, { id: row.id });
    else this.#remember(forward, row);
  }

  dispose(): void {
    if (this.#disposed) return;
    this.#disposed = true;
    if (this.#thread) end(this.#thread);
    this.#store.dispose();
  }
}

/** Asks the thread to reset its connections and exit. Terminates the thread if it hangs. */
function end(thread: WorkerThread): void {
  void thread.connection.sendNotification(notifications.exit.method);
  thread.connection.dispose();
  const timer = setTimeout(() => thread.terminate(), 1_000);
  thread.onExit(() => clearTimeout(timer));
}

function interrupted(cause: unknown): UserError {
  return new UserError(
    {
      code: 'server',
      reason: 'WorkerStopped',
      message: l10n.t("Kube Sets' worker stopped before the operation finished."),
      remedy: l10n.t(
        'Check whether the operation completed, then try again. The log shows why the worker stopped.',
      ),
    },
    { cause },
  );
}

function asUserError(error: unknown): unknown {
  // JSON-RPC keeps the data of an error, but not its class.
  const data = (error as { readonly data?: ErrorData } | undefined)?.data;
  if (data?.code !== undefined && data.code !== 'bug') return new UserError(data, { cause: error });
  return error;
}
