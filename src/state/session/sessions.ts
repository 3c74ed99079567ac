import * as l10n from '@vscode/l10n';
import { type Disposable, toDisposable } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { type ErrorData, logText, toErrorData, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { memo } from '../../base/memo.ts';
import type { Clock } from '../../base/timers.ts';
import { until } from '../../base/waiting.ts';
import type { Kubeconfig } from '../../kube/auth/kubeconfig.ts';
import type { ContextInfo, Env } from '../../kube/auth/types.ts';
import { Client } from '../../kube/client.ts';
import { contextLabels } from '../objects/contextLabels.ts';
import { matchesContext } from '../objects/contexts.ts';
import { type ClusterRef, setResources } from '../objects/refs.ts';
import {
  type ConnectionState,
  type ListedContext,
  selectedNamespaces,
  type WorkerSettings,
} from '../protocol.ts';
import type { ResourceName } from '../store/resources.ts';
import { identityIn, KubeconfigFiles, leadsTo } from './kubeconfigFiles.ts';
import { Renewals } from './renewals.ts';
import { Session } from './session.ts';

interface Deps {
  readonly env: Env;
  readonly clock: Clock;
  readonly log: Log;
}

/** How long (ms) watches continue after a view is hidden, because the user may show it again soon. */
const LINGER_MS = 60_000;
/** The interval (ms) between checks for a changed kubeconfig. */
const KUBECONFIG_POLL_MS = 2_000;
/** Pass this to `keepAlive` instead of a namespace to keep watching nodes. */
export const CLUSTER_SCOPE = '';

/** The result of the latest attempt to select the window's session. */
type Selection =
  /** Nothing has needed a session since the start, or since the user chose another context or kubeconfig. */
  | { readonly type: 'none' }
  /** The views show this session. */
  | { readonly type: 'selected'; readonly session: Session }
  /** The kubeconfig can't be read, or its context is missing or invalid. The next request tries again. */
  | { readonly type: 'failed'; readonly error: ErrorData };

/** Whether the user sees the window's session. */
type Visibility =
  /** A view or page is visible, so the window's session runs. */
  | { readonly type: 'visible' }
  /** Nothing is visible, but the watches continue until `timer` fires. */
  | { readonly type: 'lingering'; readonly timer: Disposable }
  /** Only sessions that are kept alive or followed run. */
  | { readonly type: 'hidden' };

/**
 * The sessions of all contexts in use: the window's session, which is the _current_ one, and those of port
 * forwards. A session runs while a view is visible or something keeps it alive. `openCurrent`,
 * `openCurrentAndLoad`, `openForCluster` and `refresh` can open a login page, so call them only when the user
 * has requested something.
 */
export class Sessions implements Disposable {
  readonly #deps: Deps;
  readonly #sessionsByContext = new Map<string, Session>();
  /** Has only the contexts that are kept alive. An entry without a namespace needs no watches. */
  readonly #keepAlivesByContext = new Map<string, Set<{ readonly namespace: string | undefined }>>();
  /** The namespaces that each caller of {@link alsoWatch} has added, and the session that they are for. */
  readonly #further = new Map<object, { session: Session | undefined; namespaces: readonly string[] }>();
  readonly #changed = new Emitter<void>();
  readonly #replaced = new Emitter<void>();
  readonly #configured = new Emitter<void>();
  readonly #files: KubeconfigFiles;
  readonly #renewals: Renewals;
  #settings: WorkerSettings | undefined;
  #selection: Selection = { type: 'none' };
  /** The attempt that will replace `#selection`. Earlier attempts that are still running have no effect. */
  #pendingSelection: Promise<Session> | undefined;
  #visibility: Visibility = { type: 'hidden' };
  #isFollowed = false;
  /** The content of the files after their latest change. Sessions may still use the previous one. */
  #changedKubeconfig: Kubeconfig | undefined;
  #nextKubeconfigCheck: Disposable | undefined;
  /** The short names for the kubeconfig that was last used. */
  #labels: { readonly kubeconfig: Kubeconfig; readonly byContext: ReadonlyMap<string, string> } | undefined;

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
    return this.#selection.type === 'selected' ? this.#selection.session : undefined;
  }

  get all(): readonly Session[] {
    return [...this.#sessionsByContext.values()];
  }

  get settings(): WorkerSettings {
    if (!this.#settings) throw new Error('The worker was not configured');
    return this.#settings;
  }

  get state(): ConnectionState {
    const { current } = this;
    if (current) {
      return {
        ...current.state,
        contextLabel: this.labelOf(current.store.context),
        namespace: this.defaultNamespace(current),
        readOnly: this.isReadOnly(current.target.context),
        isOutdated:
          this.#changedKubeconfig !== undefined &&
          !leadsTo(current.target, this.#changedKubeconfig, this.settings.context),
        error: undefined,
      };
    }
    return {
      context: this.settings.context,
      contextLabel: this.settings.context && this.labelOf(this.settings.context),
      server: undefined,
      namespaces: selectedNamespaces(this.settings, this.settings.context),
      namespace: undefined,
      watch: { type: 'idle' },
      error: this.#selection.type === 'failed' ? this.#selection.error : undefined,
      empty: false,
      liveAt: undefined,
    };
  }

  /** Applies settings. Replaces the window's session if the kubeconfig files or context have changed. */
  async configure(settings: WorkerSettings): Promise<void> {
    const before = this.#settings;
    this.#settings = settings;
    this.#configured.fire();
    const sameFiles = before && before.kubeconfig.join('\0') === settings.kubeconfig.join('\0');
    if (!sameFiles || before.context !== settings.context) {
      // The user has chosen from what the files have now.
      this.#forgetKubeconfig();
      this.#pendingSelection = undefined;
      if (before && this.#isVisible) await this.#select().finally(() => void this.#pollKubeconfig());
      else if (before) {
        this.#deselect();
        this.#selection = { type: 'none' };
        this.#changed.fire();
      }
      return;
    }
    if (this.current) this.#updateNamespaces(this.current);
    this.#changed.fire();
  }

  async setVisible(visible: boolean): Promise<void> {
    if (visible) {
      this.#setVisibility({ type: 'visible' });
      await this.openCurrentWithoutSignIn().then(
        (session) => session.start(),
        () => undefined, // `state.error` reports the error.
      );
    } else this.#linger();
    await this.#pollKubeconfig();
  }

  /** Keeps the window's session from stopping while a visible manifest shows its sets. Never starts it. */
  setFollowed(isFollowed: boolean): void {
    if (this.#isFollowed && !isFollowed && !this.#isVisible) this.#linger();
    this.#isFollowed = isFollowed;
  }

  #linger(): void {
    const timer = this.#deps.clock.after(LINGER_MS, () => {
      this.#setVisibility({ type: 'hidden' });
      this.#stopUnused();
    });
    this.#setVisibility({ type: 'lingering', timer });
  }

  #setVisibility(next: Visibility): void {
    if (this.#visibility.type === 'lingering') this.#visibility.timer.dispose();
    this.#visibility = next;
  }

  get #isVisible(): boolean {
    return this.#visibility.type === 'visible';
  }

  /** Returns or creates the window's session. @throws UserError like `loadKubeconfig` and `target` */
  async openCurrent(): Promise<Session> {
    // Nothing polls the files while no watch runs.
    if (await this.#files.haveChanged()) await this.#followKubeconfig();
    const session = await this.openCurrentWithoutSignIn();
    session.allowSignIn();
    return session;
  }

  /** Like {@link openCurrent}, but a credential plugin may not open a login page. */
  async openCurrentWithoutSignIn(): Promise<Session> {
    return this.#pendingSelection ?? this.current ?? this.#select();
  }

  /** Starts the window's session if necessary, and returns it once these resources load or fail. */
  async openCurrentAndLoad(names: readonly ResourceName[], signal: AbortSignal): Promise<Session> {
    for (;;) {
      const session = await this.openCurrent();
      session.start();
      // Without a visible view, the session stops again after lingering.
      if (!this.#isVisible) await this.setVisible(false);
      // If the session was replaced, continue with the new one.
      if (session !== this.current) continue;
      if (!session.isLoading(names)) return session;
      await until(this.onDidChange, () => session !== this.current || !session.isLoading(names), signal);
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
    const kubeconfig = await this.#loadKubeconfig(wanted.context);
    const session = sameCluster(this.#reuseOrCreate(kubeconfig, wanted.context), wanted);
    session.allowSignIn();
    return session;
  }

  /** Returns the session of exactly this context, server and user, if any. Never creates one. */
  findForCluster({ context, clusterId }: ClusterRef): Session | undefined {
    const session = this.#sessionsByContext.get(context);
    return session?.store.clusterId === clusterId ? session : undefined;
  }

  /** Keeps a session alive, and watching `namespace` if given, until the result is disposed. */
  keepAlive({ store: { context } }: Session, namespace?: string): Disposable {
    const entry = { namespace };
    const keepAlives = memo(this.#keepAlivesByContext, context, () => new Set());
    keepAlives.add(entry);
    this.#applyKeepAlives(context);
    return toDisposable(() => {
      keepAlives.delete(entry);
      // The context now refers to a different server or user, whose session this entry doesn't affect.
      if (this.#keepAlivesByContext.get(context) !== keepAlives) return;
      if (keepAlives.size === 0) this.#keepAlivesByContext.delete(context);
      const session = this.#sessionsByContext.get(context);
      if (session) this.#updateNamespaces(session);
      if (!this.#isVisible || session !== this.current) this.#stopUnused();
    });
  }

  /** Lets the window's session watch further namespaces while it runs. Replaces the caller's earlier ones. */
  alsoWatch(caller: object, namespaces: readonly string[]): void {
    const session = this.current;
    const before = this.#furtherNamespaces(session);
    this.#further.set(caller, { session, namespaces });
    if (session && before.join() !== this.#furtherNamespaces(session).join()) this.#updateNamespaces(session);
  }

  #furtherNamespaces(session: Session | undefined): readonly string[] {
    if (session !== this.current) return [];
    return [...this.#further.values()].flatMap((entry) =>
      entry.session === session ? entry.namespaces : [],
    );
  }

  /** Keeps a session until `work` is done, even if the window switches to another context. */
  async keepAliveDuring<T>(session: Session, work: () => Promise<T>): Promise<T> {
    const keepAlive = this.keepAlive(session);
    try {
      return await work();
    } finally {
      keepAlive.dispose();
    }
  }

  isReadOnly(context: ContextInfo): boolean {
    return matchesContext(this.settings.readOnlyContexts ?? [], context);
  }

  /** Calls `stop` when new settings make a context read-only. Its client rejects only new requests. */
  whenReadOnly(context: ContextInfo, stop: () => void): Disposable {
    return this.#configured.event(() => {
      if (this.isReadOnly(context)) stop();
    });
  }

  /**
   * Returns the namespace for objects that don't specify one: the selected namespace if there is exactly one,
   * and otherwise the context's namespace.
   */
  defaultNamespace({ target }: Session): string {
    const [only, ...more] = selectedNamespaces(this.settings, target.context.name) ?? [];
    return only !== undefined && more.length === 0 ? only : target.context.namespace;
  }

  /** Returns the contexts that the files have now, even if the sessions still use an earlier kubeconfig. */
  async contexts(): Promise<readonly ListedContext[]> {
    const kubeconfig = await this.#files.read();
    const labels = this.#labelsIn(kubeconfig);
    const selected = this.current?.store.context ?? this.settings.context;
    return kubeconfig.contexts.map((context) => ({
      ...context,
      label: labels.get(context.name) ?? context.name,
      isSelected: selected === undefined ? context.current : context.name === selected,
      hiddenEntries: kubeconfig.hiddenEntries(context.name),
    }));
  }

  /** Returns the names of the read-only contexts of the kubeconfig in use. */
  async readOnlyContexts(): Promise<readonly string[]> {
    const { contexts } = await this.#files.load();
    return contexts.filter((context) => this.isReadOnly(context)).map(({ name }) => name);
  }

  /** Returns the contexts with a credential plugin. Leaves kubeconfig errors to whoever opens a context. */
  async contextsWithPlugin(): Promise<readonly string[]> {
    const kubeconfig = await this.#files.load().catch(() => undefined);
    if (!kubeconfig) return [];
    const names = kubeconfig.contexts.map(({ name }) => name);
    return names.filter((name) => identityIn(kubeconfig, name)?.user.exec);
  }

  /** Returns the unique short name of a context, or the full name of an unknown one. */
  labelOf(context: string): string {
    return this.#labels?.byContext.get(context) ?? context;
  }

  #updateLabels(kubeconfig: Kubeconfig): void {
    if (this.#labels?.kubeconfig === kubeconfig) return;
    this.#labels = { kubeconfig, byContext: this.#labelsIn(kubeconfig) };
  }

  #labelsIn({ contexts }: Kubeconfig): ReadonlyMap<string, string> {
    // A port forward can outlast the entry of its context.
    return contextLabels([...contexts.map(({ name }) => name), ...this.#keepAlivesByContext.keys()]);
  }

  /** Reads the kubeconfig and lists all resources again. `state.error` reports an unreadable kubeconfig. */
  async refresh(): Promise<void> {
    this.#forgetKubeconfig();
    const before = this.current;
    const session = await this.#select().catch(() => undefined);
    if (session && session === before) session.refresh();
    else session?.start();
    if (session) await this.#replaceOutdatedSessions();
    // The plugin of a port forward in another context may wait, too, and hold a lock that this one needs.
    for (const { client } of this.all) client.restartSlowPlugin();
    void this.#pollKubeconfig();
  }

  #forgetKubeconfig(): void {
    this.#files.use(undefined);
    this.#changedKubeconfig = undefined;
  }

  async #pollKubeconfig(): Promise<void> {
    this.#nextKubeconfigCheck?.dispose();
    // A change is reported only once, so leave it to the next command.
    const isIdle = (): boolean => !this.#isVisible && this.state.watch.type === 'idle';
    if (isIdle()) return;
    const haveChanged = await this.#files.haveChanged();
    this.#nextKubeconfigCheck?.dispose();
    if (isIdle()) return;
    this.#nextKubeconfigCheck = this.#deps.clock.after(KUBECONFIG_POLL_MS, () => void this.#pollKubeconfig());
    if (haveChanged) await this.#followKubeconfig();
  }

  /**
   * Applies kubeconfig changes automatically until a cluster has responded.
   * After that, the user must run *Refresh* to apply changes that affect a session, so the view never
   * switches clusters unexpectedly. A new namespace, or new credentials for the same user, apply at once.
   */
  async #followKubeconfig(): Promise<void> {
    if (this.current?.hasAnswered) return this.#reviewChangedKubeconfig();
    this.#forgetKubeconfig();
    await this.#select().catch(() => undefined); // `state.error` reports the error.
  }

  /** Uses the changed files if every session can continue. Otherwise, `isOutdated` may offer *Refresh*. */
  async #reviewChangedKubeconfig(): Promise<void> {
    const kubeconfig = await this.#files.readNewer();
    if (!kubeconfig || !this.current) return;
    await Promise.all(this.all.map(async (session) => this.#renewals.review(session, kubeconfig)));
    if (!this.#files.isNewest(kubeconfig) || !this.current) return;
    const allContinue = this.all.every((session) => {
      const target = identityIn(kubeconfig, session.store.context);
      return target !== undefined && this.#renewals.continues(session, target);
    });
    const next = identityIn(kubeconfig, this.settings.context)?.context;
    if (allContinue && next?.name === this.current.target.context.name) {
      this.#files.use(kubeconfig);
      this.#updateLabels(kubeconfig);
      for (const { store } of this.all) this.#reuseOrCreate(kubeconfig, store.context);
      // A user who can't list all namespaces sees the context's, which may have changed.
      this.#updateNamespaces(this.current);
    }
    this.#changedKubeconfig = kubeconfig;
    this.#changed.fire();
  }

  /** Replaces each session whose context now refers to a different server or user. */
  async #replaceOutdatedSessions(): Promise<void> {
    const review = async ({ store: { context } }: Session): Promise<void> => {
      const kubeconfig = await this.#loadKubeconfig(context);
      if (this.#sessionsByContext.has(context) && kubeconfig.contexts.some(({ name }) => name === context))
        this.#reuseOrCreate(kubeconfig, context);
    };
    await Promise.all(this.all.map(review));
  }

  /** Returns the kubeconfig in use. If the context has new credentials, first asks whose they are. */
  async #loadKubeconfig(context: string | undefined): Promise<Kubeconfig> {
    const kubeconfig = await this.#files.load();
    this.#updateLabels(kubeconfig);
    const known = this.#sessionsByContext.get(identityIn(kubeconfig, context)?.context.name ?? '');
    const review = known && this.#renewals.review(known, kubeconfig);
    if (!review) return kubeconfig;
    await review;
    return (await this.#files.load()) === kubeconfig ? kubeconfig : this.#loadKubeconfig(context);
  }

  /** Selects the session that the settings name. Supersedes a pending selection. */
  #select(): Promise<Session> {
    const isLatest = (): boolean => this.#pendingSelection === pending;
    const pending: Promise<Session> = this.#loadAndSelect(isLatest).finally(() => {
      if (isLatest()) this.#pendingSelection = undefined;
    });
    this.#pendingSelection = pending;
    return pending;
  }

  /** `isLatest` returns false once a later attempt has begun. The result is then that attempt's. */
  async #loadAndSelect(isLatest: () => boolean): Promise<Session> {
    let session: Session;
    try {
      const kubeconfig = await this.#loadKubeconfig(this.settings.context);
      if (!isLatest()) return this.openCurrentWithoutSignIn();
      const { context } = kubeconfig.target(this.settings.context);
      session = this.#reuseOrCreate(kubeconfig, context.name);
    } catch (error) {
      if (!isLatest()) return this.openCurrentWithoutSignIn();
      this.#failSelection(toErrorData(error));
      throw error;
    }
    const isReplacement = session !== this.current;
    if (isReplacement) this.#deselect();
    this.#makeCurrent(session);
    if (isReplacement) this.#replaced.fire();
    this.#changed.fire();
    return session;
  }

  #makeCurrent(session: Session): void {
    this.#selection = { type: 'selected', session };
    this.#updateNamespaces(session);
    if (this.#isVisible) session.start();
  }

  #failSelection(error: ErrorData): void {
    const hadSession = this.#selection.type === 'selected';
    this.#deselect();
    this.#files.use(undefined);
    this.#selection = { type: 'failed', error };
    this.#deps.log('error', logText(new UserError(error)));
    if (hadSession) this.#replaced.fire();
    this.#changed.fire();
  }

  /** Returns the session for a context. If its server or user has changed, ends the old session first. */
  #reuseOrCreate(kubeconfig: Kubeconfig, context: string): Session {
    const target = kubeconfig.target(context);
    const known = this.#sessionsByContext.get(context);
    if (known && this.#renewals.continues(known, target)) {
      this.#renewals.adopt(known, target);
      return known;
    }
    const { env, clock, log } = this.#deps;
    const client = new Client(target, { env, clock, log, isReadOnly: () => this.isReadOnly(target.context) });
    const session = new Session({
      mayReadSecrets: () => this.settings.readSecrets !== false,
      target,
      clusterId: this.#renewals.chooseId(target, known),
      client,
      clock,
      log,
    });
    this.#renewals.track(session);
    session.onDidChange(() => session === this.current && this.#changed.fire());
    client.onDidChangePlugin(() => this.#changed.fire());
    this.#sessionsByContext.set(context, session);
    if (known?.store.clusterId !== session.store.clusterId) this.#keepAlivesByContext.delete(context);
    log('info', `Context ${context}: ${target.cluster.server}`);
    this.#applyKeepAlives(context);
    if (!known) return session;
    if (known === this.current) this.#makeCurrent(session);
    known.dispose();
    this.#replaced.fire();
    return session;
  }

  /** Detaches the window's session, and ends it unless it is kept alive. */
  #deselect(): void {
    if (this.#selection.type !== 'selected') return;
    const { session } = this.#selection;
    this.#selection = { type: 'none' };
    if (this.#keepAlivesByContext.has(session.store.context)) this.#updateNamespaces(session);
    else this.#close(session);
  }

  #close(session: Session): void {
    this.#sessionsByContext.delete(session.store.context);
    session.dispose();
  }

  /** Starts the watches that the context's keep-alives need. */
  #applyKeepAlives(context: string): void {
    const session = this.#sessionsByContext.get(context);
    if (!session || !this.#keepAlivesByContext.has(context)) return;
    this.#updateNamespaces(session);
    if (this.#needsWatches(context)) session.start();
  }

  /** Returns whether a port forward, stream or document needs the watches of the context. */
  #needsWatches(context: string): boolean {
    return this.#keptAliveNamespaces(context).length > 0;
  }

  #keptAliveNamespaces(context: string): readonly string[] {
    const namespaces = Array.from(this.#keepAlivesByContext.get(context) ?? [], ({ namespace }) => namespace);
    return [...new Set(namespaces)].filter((namespace) => namespace !== undefined);
  }

  /** Every session watches its kept-alive namespaces. The window's also watches the selected ones. */
  #updateNamespaces(session: Session): void {
    const { context } = session.store;
    const keptAlive = this.#keptAliveNamespaces(context).filter((namespace) => namespace !== CLUSTER_SCOPE);
    const selected = session === this.current ? selectedNamespaces(this.settings, context) : keptAlive;
    session.setNamespaces(selected, keptAlive, this.#furtherNamespaces(session));
  }

  /** Stops sessions that no view, manifest, port forward or stream needs. */
  #stopUnused(): void {
    const isShown = this.#isVisible || this.#isFollowed;
    for (const session of this.all) {
      const { context } = session.store;
      if (this.#needsWatches(context) || (session === this.current && isShown)) continue;
      if (session === this.current || this.#keepAlivesByContext.has(context)) session.stop();
      else this.#close(session);
    }
  }

  dispose(): void {
    this.#setVisibility({ type: 'hidden' });
    this.#nextKubeconfigCheck?.dispose();
    for (const session of this.all) session.dispose();
    this.#sessionsByContext.clear();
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
