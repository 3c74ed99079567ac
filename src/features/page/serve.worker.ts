import * as l10n from '@vscode/l10n';
import { DisposableStore } from '../../base/disposable.ts';
import { logText } from '../../base/errors.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { DeadlineTimer, Throttle } from '../../base/timers.ts';
import type { DeniedPermissions } from '../../operations/deniedPermissions.worker.ts';
import type { Node, SetObject } from '../../state/objects/objects.ts';
import { setKinds } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import { listingState } from '../../views/rowService.worker.ts';
import type { ViewServices } from '../../views/services.ts';
import { MapView } from '../map/mapView.worker.ts';
import { buildPage } from './buildPage.worker.ts';
import { findSubject, isIn } from './findSubject.ts';
import { serveHelp } from './getHelp.worker.ts';
import type { PageQuery, PageRows, PageUpdate, Subject } from './page.ts';
import { pageChanged, pagesShown } from './protocol.ts';
import { Reads } from './reads.worker.ts';

/** The shortest interval (ms) between updates. */
const INTERVAL = 100;
/** The longest interval (ms). Ages grow, and metrics arrive, without a change in the store. */
const TICK = 1_000;

/** What a page was last sent. */
interface Shown {
  text?: string;
  map?: MapView;
  groupBy?: string | undefined;
  rows: PageRows;
  hasFailed?: boolean;
}

export function servePages(services: ViewServices, denied: DeniedPermissions): void {
  const pages = services.disposables.add(new VisiblePages(services, denied));
  serveHelp(services);
  services.router.onNotification(pagesShown, ({ queries }) => pages.show(queries));
}

/** Sends throttled updates to the visible pages. They show the window's session. */
class VisiblePages extends DisposableStore {
  readonly #services: ViewServices;
  readonly #denied: DeniedPermissions;
  readonly #update: Throttle;
  readonly #tick: DeadlineTimer;
  #queries: readonly PageQuery[] = [];
  #shown = new Map<number, Shown>();
  #watched: { readonly session: Session; readonly reads: Reads; readonly store: DisposableStore } | undefined;
  #listed = '';

  constructor(services: ViewServices, denied: DeniedPermissions) {
    super();
    this.#services = services;
    this.#denied = denied;
    const { clock, sessions } = services;
    const request = (): void => {
      if (this.#queries.length > 0) this.#update.request();
    };
    this.#update = this.add(new Throttle(pendingWork.trackTimers(clock), INTERVAL, () => this.#flush()));
    this.#tick = this.add(new DeadlineTimer(clock, request));
    this.add(sessions.onDidChange(request));
    this.add(sessions.onDidReplace(request));
    this.add({ dispose: () => this.#watched?.store.dispose() });
  }

  show(queries: readonly PageQuery[]): void {
    this.#queries = queries;
    this.#update.request();
  }

  #flush(): void {
    const { router, rows, sessions, clock, log } = this.#services;
    this.#watch();
    const before = this.#shown;
    this.#shown = new Map();
    if (!this.#watched) return this.#clear();
    const { session, reads } = this.#watched;
    const service = rows.of(session);
    const sources = { ...service.sources, members: new Map() };
    const contextLabel = sessions.labelOf(session.store.context);
    for (const query of this.#queries) {
      const shown = before.get(query.id) ?? { rows: [] };
      this.#shown.set(query.id, shown);
      const object = query.subject && findSubject(query.subject, sources);
      try {
        const page = object
          ? buildPage(object, query, { session, contextLabel, service, sources, reads })
          : { notice: noticeText(query.subject, session, contextLabel), rows: [] };
        const text = JSON.stringify(page);
        const update = {
          ...(text === shown.text ? {} : page),
          ...mapUpdate(query, object, shown, { sources, contextLabel }),
        };
        Object.assign(shown, { text, rows: page.rows, hasFailed: false });
        if (Object.keys(update).length > 0) router.notify(pageChanged, { id: query.id, ...update });
      } catch (error) {
        // Otherwise, the worker would end with all its port forwards.
        this.#shown.set(query.id, { rows: [], hasFailed: true });
        if (shown.hasFailed) continue;
        log('error', logText(error));
        const notice = l10n.t("Can't show this page. Use Show Extension Log for details.");
        router.notify(pageChanged, { id: query.id, notice, rows: [] });
      }
    }
    reads.sweep();
    this.#requestDetails(session);
    this.#tick.request(clock.date() + TICK);
  }

  /** Removes what the pages show of the previous session. Their status says why there is none. */
  #clear(): void {
    const { router, sessions } = this.#services;
    const { context, contextLabel } = sessions.state;
    for (const { id, subject } of this.#queries) {
      const isElsewhere = subject && contextLabel && subject.context !== context;
      const notice = isElsewhere ? otherClusterText(subject, contextLabel) : '';
      router.notify(pageChanged, { id, notice, rows: [], content: { tiles: [], labels: [], groupBy: '' } });
    }
  }

  #requestDetails(session: Session): void {
    const { rows, sessions, log } = this.#services;
    const shown = [...this.#shown.values()].flatMap((page) => page.rows.map(([, row]) => row));
    rows.of(session).showOnPages(shown);
    if (shown.length === 0 || session.state.watch.type !== 'live') return;
    const namespaces = shown.map((row) => ('set' in row ? (row.set?.namespace ?? '') : ''));
    for (const namespace of new Set(namespaces))
      this.#denied
        .load(session, namespace, sessions.settings.permissions ?? [])
        .catch((error: unknown) => log('debug', logText(error)));
  }

  /** Watches the window's session while a page is visible. Starts over when its lists change. */
  #watch(): void {
    const { sessions, rows, log } = this.#services;
    const session = this.#queries.length > 0 ? sessions.current : undefined;
    // The page of an overlay's set can be in a namespace that isn't selected.
    const namespaces = this.#queries.flatMap(({ subject }) =>
      session && subject && subject.kind !== 'Node' && isIn(subject, session.store) ? subject.namespace : [],
    );
    sessions.alsoWatch(this, namespaces);
    const listed = session ? listingState(session) : '';
    if (this.#listed !== listed) this.#shown.clear();
    this.#listed = listed;
    if (this.#watched?.session === session) return;
    this.#shown.clear();
    this.#watched?.store.dispose();
    this.#watched = undefined;
    if (!session) return;
    const store = new DisposableStore();
    const service = rows.of(session);
    store.add({ dispose: () => service.showOnPages([]) });
    store.add(
      session.store.onDidChange((touched) => {
        for (const { map } of this.#shown.values()) map?.touch(touched);
        this.#update.request();
      }),
    );
    this.#watched = {
      session,
      store,
      reads: store.add(new Reads(session, log, () => this.#update.request())),
    };
  }
}

/** Explains why there is nothing to show. Returns '' for a map that can be shown. */
function noticeText(subject: Subject | undefined, session: Session, contextLabel: string): string {
  const set = subject?.kind === 'Node' ? undefined : subject;
  const resource = set ? setKinds[set.kind].resource : 'nodes';
  if (subject && !isIn(subject, session.store)) return otherClusterText(subject, contextLabel);
  const unlisted = session.unlisted(resource, set?.namespace);
  const denied = unlisted === 'unknown' && session.denied(resource, set?.namespace);
  if (denied) return denied.message;
  if (!subject) return '';
  return unlisted === 'loading'
    ? l10n.t('Loading…')
    : l10n.t('{0} {1} was deleted.', subject.kind, subject.name);
}

function otherClusterText({ name }: Subject, contextLabel: string): string {
  return l10n.t('{0} belongs to another cluster or user than the selected context {1}.', name, contextLabel);
}

function mapUpdate(
  { subject, groupBy }: PageQuery,
  object: SetObject | Node | undefined,
  shown: Shown,
  { sources, contextLabel }: { readonly sources: RowSources; readonly contextLabel: string },
): Pick<PageUpdate, 'content' | 'change'> {
  const set = object?.kind === 'DaemonSet' ? object : undefined;
  if (subject && !set) return {};
  if (shown.map && shown.groupBy === groupBy) {
    const change = shown.map.change(sources, set);
    return change ? { change } : {};
  }
  shown.map = new MapView(groupBy, sources);
  shown.groupBy = groupBy;
  return { content: { ...shown.map.content(sources, set), contextLabel } };
}
