import * as l10n from '@vscode/l10n';
import { toDisposable, type Disposable } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { toErrorData, type ErrorData, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import { until } from '../../base/waiting.ts';
import type { ContextInfo, Env, Kubeconfig } from '../../kube/auth/types.ts';
import { Client } from '../../kube/client.ts';
import { matchesContext } from '../objects/contexts.ts';
import { type ClusterRef, setResources } from '../objects/refs.ts';
import type { ConnectionState, WorkerSettings } from '../protocol.ts';
import type { ResourceName } from '../store/resources.ts';
import { KubeconfigFiles, leadsTo, identityIn } from './kubeconfigFiles.ts';
import { Renewals } from './renewals.ts';
import { Session } from './session.ts';

interface Deps {
  readonly env: Env;
  readonly clock: Clock;
  readonly log: Log;
}

/** How long (ms) watches continue after a view is hidden, because the user may show it again soon. */
const LINGER = 60_000;
/** The interval (ms) between checks for a changed kubeconfig. */
const KUBECONFIG_POLL_MS = 2_000;
/** Pin this instead of a namespace to keep watching nodes. */
export const CLUSTER_SCOPE = '';

/**
 * The sessions of all contexts in use: the window's session, and those of port forwards. A session runs while a view is visible or a
 * forward needs it. `openCurrent`, `openForCluster`, `openCurrentAndLoad` and `refresh` can open a login page, so call them only when the user has requested something.
 */
export class Sessions implements Disposable {
  readonly #deps: Deps;
  readonly #sessions = new Map<string, Session>();
  /** The number of pins by context and namespace. Pins without a namespace have the key `undefined`. */
  readonly #pins = new Map<string, Map<string | undefined, number>>();
  readonly #changed = new Emitter<void>();
  readonly #replaced = new Emitter<void>();
  #settings: WorkerSettings | undefined;
  readonly #files: KubeconfigFiles;
  readonly #renewals: Renewals;
  /** A changed kubeconfig that isn't used yet, because sessions still use the previous one. */
  #newer: Kubeconfig | undefined;
  #current: Session | undefined;
  #choosing: Promise<Session> | undefined;
  #error: ErrorData | undefined;
  #visible = false;
  #linger: Disposable | undefined;
  #recheck: Disposable | undefined;

  readonly onDidChange = this.#changed.event;
  /** Fires after a session was replaced. All rows are then outdated. */
  readonly onDidReplace = this.#replaced.event;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#files = new KubeconfigFiles(() => this.settings.kubeconfig, deps.env);
    this.#renewals = new Renewals({ ...deps, savedIds: () => this.settings.clusterIds });
  }

  /** Fires with an entry for {@link WorkerSettings.clusterIds}. */
  get onDidAssignId(): Renewals['onDidAssignId'] {
    return this.#renewals.onDidAssignId;
  }

  get current(): Session | undefined {
    return this.#current;
  }

  get all(): readonly Session[] {
    return [...this.#sessions.values()];
  }

  get settings(): WorkerSettings {
    if (!this.#settings) throw new Error('The worker was not configured');
    return this.#settings;
  }

  get state(): ConnectionState {
    const current = this.#current;
    if (current) {
      return {
        ...current.state,
        namespace: this.defaultNamespace(current),
        readOnly: this.isReadOnly(current.target.context),
        isOutdated: this.#newer !== undefined && !leadsTo(current.target, this.#newer, this.settings.context),
        error: undefined,
      };
    }
    return {
      context: this.settings.context,
      server: undefined,
      namespaces: this.settings.namespaces,
      namespace: undefined,
      watch: { type: 'idle' },
      error: this.#error,
      empty: false,
      liveAt: undefined,
    };
  }

  /** Applies new settings. Replaces the window's session if the kubeconfig files or the context have changed. */
  async configure(settings: WorkerSettings): Promise<void> {
    const before = this.#settings;
    this.#settings = settings;
    const sameFiles = before && before.kubeconfig.join('\0') === settings.kubeconfig.join('\0');
    if (!sameFiles) this.#readAgain();
    if (!sameFiles || before.context !== settings.context) {
      this.#choosing = undefined;
      if (before && this.#visible) await this.#choose().finally(() => void this.#followFiles());
      else if (this.#current) {
        this.#leave();
        this.#changed.fire();
      }
      return;
    }
    if (this.#current) this.#confine(this.#current);
    this.#changed.fire();
  }

  async setVisible(visible: boolean): Promise<void> {
    this.#visible = visible;
    this.#linger?.dispose();
    this.#linger = undefined;
    if (visible) {
      await this.#own().then(
        (session) => session.start(),
        () => undefined, // `state.error` reports the error.
      );
    } else {
      this.#linger = this.#deps.clock.after(LINGER, () => this.#stopUnused());
    }
    await this.#followFiles();
  }

  /** Returns the window's session, and creates it if necessary. @throws UserError like `loadKubeconfig` and `target` */
  async openCurrent(): Promise<Session> {
    const session = await this.#own();
    session.allowSignIn();
    return session;
  }

  /** Like {@link openCurrent}, but doesn't allow a sign-in. */
  openCurrentWithoutSignIn(): Promise<Session> {
    return this.#own();
  }

  /** Waits until these resources have loaded or failed to load, then returns the window's session. Starts the session if necessary. */
  async openCurrentAndLoad(names: readonly ResourceName[], signal: AbortSignal): Promise<Session> {
    for (;;) {
      const session = await this.openCurrent();
      session.start();
      if (!this.#visible) await this.setVisible(false);
      // If the session was replaced, continue with the new one.
      if (session !== this.#current) continue;
      if (!session.isLoading(names)) return session;
      await until(this.onDidChange, () => session !== this.#current || !session.isLoading(names), signal);
    }
  }

  /** Resolves when a session has listed the sets and pods of a namespace. */
  async untilListed(session: Session, namespace: string, signal: AbortSignal): Promise<void> {
    await until(session.onDidChange, () => session.listed([...setResources, 'pods'], namespace), signal);
  }

  /**
   * Returns the session for a context, using the server and user that the kubeconfig currently specifies.
   * @throws UserError (`conflict`) if `wanted` refers to a different server or user
   */
  async openForCluster(wanted: Wanted): Promise<Session> {
    const session = sameCluster(this.#session(await this.#load(wanted.context), wanted.context), wanted);
    session.allowSignIn();
    return session;
  }

  /** Returns the session of exactly this target, or undefined. */
  findForCluster({ context, clusterId }: ClusterRef): Session | undefined {
    const session = this.#sessions.get(context);
    return session?.store.clusterId === clusterId ? session : undefined;
  }

  /** Keeps a session alive until the result is disposed. If `namespace` is given, the session also keeps watching that namespace. */
  keepAlive({ store: { context } }: Session, namespace?: string): Disposable {
    const pins = this.#pins.get(context) ?? new Map<string | undefined, number>();
    this.#pins.set(context, pins);
    pins.set(namespace, (pins.get(namespace) ?? 0) + 1);
    this.#pinned(context);
    return toDisposable(() => {
      const left = (pins.get(namespace) ?? 1) - 1;
      if (left > 0) pins.set(namespace, left);
      else pins.delete(namespace);
      // The context now refers to a different server or user, so this pin no longer counts.
      if (this.#pins.get(context) !== pins) return;
      if (pins.size === 0) this.#pins.delete(context);
      const session = this.#sessions.get(context);
      if (session) this.#confine(session);
      if (!this.#visible || session !== this.#current) this.#stopUnused();
    });
  }

  /** Keeps a session until `work` is done, even if the window switches to another context. */
  async keepAliveDuring<T>(session: Session, work: () => Promise<T>): Promise<T> {
    const pin = this.keepAlive(session);
    try {
      return await work();
    } finally {
      pin.dispose();
    }
  }

  isReadOnly(context: ContextInfo): boolean {
    return matchesContext(this.settings.readOnlyContexts ?? [], context);
  }

  /**
   * Returns the namespace for objects that don't specify one: the selected namespace if there is exactly one, and otherwise the context's
   * namespace.
   */
  defaultNamespace({ target }: Session): string {
    const [only, ...more] = this.settings.namespaces ?? [];
    return only !== undefined && more.length === 0 ? only : target.context.namespace;
  }

  async contexts(): Promise<readonly ContextInfo[]> {
    return (await this.#files.load()).contexts;
  }

  /** Reads the kubeconfig and lists all resources again. If the kubeconfig can't be read, `state.error` contains the reason. */
  async refresh(): Promise<void> {
    this.#readAgain();
    const before = this.#current;
    const session = await this.#choose().catch(() => undefined);
    if (session && session === before) session.refresh();
    else session?.start();
    if (session) await this.#reviewOthers();
    void this.#followFiles();
  }

  #readAgain(): void {
    this.#files.use(undefined);
    this.#newer = undefined;
  }

  /**
   * Applies kubeconfig changes automatically until a cluster has responded.
   * After that, the user must run *Refresh* to apply changes that affect a session, so the view never switches clusters unexpectedly.
   * New credentials for the same user are the exception.
   */
  async #followFiles(): Promise<void> {
    this.#recheck?.dispose();
    const haveChanged = await this.#files.haveChanged();
    this.#recheck?.dispose();
    if (!this.#visible && this.state.watch.type === 'idle') return;
    this.#recheck = this.#deps.clock.after(KUBECONFIG_POLL_MS, () => void this.#followFiles());
    if (!haveChanged) return;
    if (this.#current?.hasAnswered) return this.#compareFiles();
    this.#readAgain();
    await this.#choose().catch(() => undefined); // `state.error` reports the error.
  }

  async #compareFiles(): Promise<void> {
    const read = await this.#files.readNewer();
    if (!read || !this.#current) return;
    await Promise.all(this.all.map(async (session) => this.#renewals.review(session, read)));
    if (!this.#files.isNewest(read) || !this.#current) return;
    const isSame = this.all.every((session) => {
      const now = identityIn(read, session.store.context);
      return now !== undefined && this.#renewals.continues(session, now);
    });
    const { name, namespace } = this.#current.target.context;
    const next = identityIn(read, this.settings.context)?.context;
    if (isSame && next?.name === name && next.namespace === namespace) {
      this.#files.use(read);
      for (const { store } of this.all) this.#session(read, store.context);
    }
    this.#newer = read;
    this.#changed.fire();
  }

  /** Replaces each session whose context now refers to a different server or user. */
  async #reviewOthers(): Promise<void> {
    const review = async ({ store: { context } }: Session): Promise<void> => {
      const kubeconfig = await this.#load(context);
      if (this.#sessions.has(context) && kubeconfig.contexts.some(({ name }) => name === context))
        this.#session(kubeconfig, context);
    };
    await Promise.all(this.all.map(review));
  }

  /** Returns the kubeconfig in use. If it has new credentials for the context's session, first asks the server whose they are. */
  async #load(context: string | undefined): Promise<Kubeconfig> {
    const kubeconfig = await this.#files.load();
    const known = this.#sessions.get(identityIn(kubeconfig, context)?.context.name ?? '');
    const review = known && this.#renewals.review(known, kubeconfig);
    if (!review) return kubeconfig;
    await review;
    return (await this.#files.load()) === kubeconfig ? kubeconfig : this.#load(context);
  }

  async #own(): Promise<Session> {
    return this.#choosing ?? this.#current ?? this.#choose();
  }

  #choose(): Promise<Session> {
    const choosing: Promise<Session> = this.#createSession(() => this.#choosing === choosing).finally(() => {
      if (this.#choosing === choosing) this.#choosing = undefined;
    });
    this.#choosing = choosing;
    return choosing;
  }

  /** `newest` returns false once a later call to this method has superseded this one. */
  async #createSession(newest: () => boolean): Promise<Session> {
    let session: Session | undefined;
    let failure: unknown;
    try {
      const kubeconfig = await this.#load(this.settings.context);
      if (!newest()) return this.#own();
      session = this.#session(kubeconfig, kubeconfig.target(this.settings.context).context.name);
    } catch (error) {
      if (!newest()) return this.#own();
      failure = error;
    }
    const other = session !== this.#current;
    if (other) this.#leave();
    this.#current = session;
    if (!session) {
      this.#files.use(undefined);
      this.#error = toErrorData(failure);
      this.#deps.log('error', [this.#error.message, this.#error.remedy].filter(Boolean).join(' '));
      if (other) this.#replaced.fire();
      this.#changed.fire();
      throw failure;
    }
    this.#error = undefined;
    this.#confine(session);
    if (this.#visible) session.start();
    if (other) this.#replaced.fire();
    this.#changed.fire();
    return session;
  }

  /** Returns the session for a context. If the context's server or user has changed, ends the old session first. */
  #session(kubeconfig: Kubeconfig, context: string): Session {
    const target = kubeconfig.target(context);
    const known = this.#sessions.get(context);
    if (known && this.#renewals.continues(known, target)) {
      this.#renewals.adopt(known, target);
      return known;
    }
    const { env, clock, log } = this.#deps;
    const client = new Client(target, { env, clock, log, isReadOnly: () => this.isReadOnly(target.context) });
    const session = new Session({
      target,
      clusterId: this.#renewals.idOf(target, known),
      client,
      clock,
      log,
    });
    this.#renewals.track(session);
    session.onDidChange(() => session === this.#current && this.#changed.fire());
    client.onDidChangePlugin(() => this.#changed.fire());
    this.#sessions.set(context, session);
    if (known?.store.clusterId !== session.store.clusterId) this.#pins.delete(context);
    log('info', `Context ${context}: ${target.cluster.server}`);
    this.#pinned(context);
    if (!known) return session;
    if (known === this.#current) {
      this.#current = session;
      this.#confine(session);
      if (this.#visible) session.start();
    }
    known.dispose();
    this.#replaced.fire();
    return session;
  }

  /** Detaches the window's session. */
  #leave(): void {
    const left = this.#current;
    this.#current = undefined;
    if (!left) return;
    if (this.#pins.has(left.store.context)) this.#confine(left);
    else this.#close(left);
  }

  #close(session: Session): void {
    this.#sessions.delete(session.store.context);
    session.dispose();
  }

  #pinned(context: string): void {
    const session = this.#sessions.get(context);
    if (!session || !this.#pins.has(context)) return;
    this.#confine(session);
    if (this.#isWatched(context)) session.start();
  }

  /** Returns whether a port forward, stream or document needs the watches of the context. */
  #isWatched(context: string): boolean {
    return [...(this.#pins.get(context)?.keys() ?? [])].some((namespace) => namespace !== undefined);
  }

  #confine(session: Session): void {
    const pins = this.#pins.get(session.store.context);
    const pinned = [...(pins?.keys() ?? [])]
      .filter((key) => key !== undefined)
      .filter((key) => key !== CLUSTER_SCOPE);
    const chosen = session === this.#current ? this.settings.namespaces : pinned;
    session.setNamespaces(chosen, pinned);
  }

  /** Stops sessions that no view, port forward or stream needs. */
  #stopUnused(): void {
    for (const session of this.all) {
      const { context } = session.store;
      if (this.#isWatched(context) || (session === this.#current && this.#visible)) continue;
      if (session === this.#current || this.#pins.has(context)) session.stop();
      else this.#close(session);
    }
  }

  dispose(): void {
    this.#visible = false;
    this.#linger?.dispose();
    this.#recheck?.dispose();
    for (const session of this.all) session.dispose();
    this.#sessions.clear();
    this.#changed.dispose();
    this.#replaced.dispose();
  }
}

/** The target that was shown to the user. If `clusterId` is unknown, `server` identifies the cluster. */
export interface Wanted extends ClusterRef {
  readonly server?: string;
}

/**
 * Returns the session if it belongs to the wanted server and user.
 * @throws UserError (`conflict`) if it doesn't
 */
export function sameCluster(session: Session, { context, clusterId, server }: Wanted): Session {
  const { store, client } = session;
  const same =
    clusterId === undefined ? (server ?? client.server) === client.server : clusterId === store.clusterId;
  if (same && context === store.context) return session;
  throw clusterChanged(context);
}

export function clusterChanged(context: string): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t('Context {0} now points to another server or user.', context),
    remedy: l10n.t('Nothing was changed. Check the context and try again.'),
  });
}
