import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { type Clock, Throttle } from '../../base/timers.ts';
import { compareNames } from '../../domain/names.ts';
import { matchesContext } from '../../state/objects/contexts.ts';
import type { Session } from '../../state/session/session.ts';
import type { Sessions } from '../../state/session/sessions.ts';
import type { RowChange } from '../../views/protocol.ts';
import { forwardGroupKey } from '../../views/rows/keys.ts';
import type { Labels } from '../../views/rows/labels.ts';
import type { ForwardGroupRow, ForwardRow, ForwardSetRow, Row } from '../../views/rows/rows.ts';
import type { ViewServices } from '../../views/services.ts';
import type { WindowRows } from '../../views/windowRows.worker.ts';
import { type NameProxies, serveNames } from './byName/nameProxies.worker.ts';
import { connectionString } from './connectionStrings.worker.ts';
import { hasWorkload, makeForwards, startForward } from './forwardsHost.worker.ts';
import { readPassword } from './password.worker.ts';
import { forwardRequests, type TopRow } from './protocol.ts';
import type { Forwards } from './registry.worker.ts';
import { advertisedPorts } from './servers.worker.ts';
import { SetForwards } from './setForwards.worker.ts';

/**
 * Answers the requests of `ForwardClient` and of the commands for forwards.
 * @returns the running forwards, and the rows of the Forwards view
 */
export function serveForwards(services: ViewServices): { forwards: Forwards; forwardRows: ForwardRows } {
  const { router, sessions, rows, clock, log, disposables } = services;
  const names = disposables.add(serveNames(router, services));
  const forwards = disposables.add(makeForwards(sessions, clock, () => names.list()));
  const sets = disposables.add(new SetForwards({ sessions, forwards, clock, log }));
  const forwardRows = disposables.add(
    new ForwardRows({ sessions, rows, forwards, sets, names }, clock, (changes) =>
      rows.send('forwards', changes),
    ),
  );
  router.on(forwardRequests.startForward, async (request) => {
    const id = await startForward({ sessions, forwards, sets }, request);
    // The command reports the warnings of the new forwards.
    const isNew = request.restores === undefined;
    const newRows = forwards.list().filter((row) => isNew && (row.memberOf ?? row.id) === id);
    const inspections = newRows.flatMap((row) => forwards.get(row.id)?.inspection ?? []);
    await Promise.all(inspections);
    forwardRows.update();
    return forwardRows.row(id);
  });
  router.on(forwardRequests.stopForward, ({ id }) => {
    forwards.stop(id);
    sets.stop(id);
    names.stop(id);
    forwardRows.update();
  });
  router.on(forwardRequests.connectionString, (request, signal) =>
    connectionString({ sessions, forwards }, request, signal),
  );
  router.on(forwardRequests.password, (set, signal) => readPassword(sessions, set, signal));
  router.on(forwardRequests.advertisedPorts, async (set, signal) => {
    const session = await sessions.openForCluster(set);
    return advertisedPorts(session, set, signal);
  });
  router.on(forwardRequests.forwards, () => forwardRows.all());
  router.on(forwardRequests.hasWorkload, (forward, signal) => hasWorkload(sessions, forward, signal));
  router.on(forwardRequests.unprotectedContext, async () => {
    const session = await sessions.openCurrentWithoutSignIn();
    const { context } = session.target;
    const isProtected = matchesContext(sessions.settings.protectedContexts ?? [], context);
    return isProtected ? null : context.name;
  });
  router.on(forwardRequests.contextsWithPlugin, () => sessions.contextsWithPlugin());
  return { forwards, forwardRows };
}

/** The room for a forward's pod, between its port and its button. */
const TARGET_WIDTH = 18;

interface Sources {
  readonly sessions: Sessions;
  readonly rows: WindowRows;
  readonly forwards: Forwards;
  readonly sets: SetForwards;
  readonly names: NameProxies;
}

/** Pushes the rows of the Forwards view, throttled. */
class ForwardRows extends DisposableStore {
  readonly #sources: Sources;
  readonly #push: Throttle;
  #storeSubscriptions: readonly Disposable[] = [];
  /** The rows that were last pushed, serialized and indexed by key. */
  #pushedRows = new Map<string, string>();

  constructor(sources: Sources, clock: Clock, send: (changes: readonly RowChange[]) => void) {
    super();
    this.#sources = sources;
    this.#push = new Throttle(pendingWork.trackTimers(clock), 100, () => send(this.#takeChanges()));
    const { sessions, forwards, names } = sources;
    this.add(this.#push);
    this.add({ dispose: () => this.#followStores([]) });
    for (const { onDidChange } of [forwards, names]) this.add(onDidChange(() => this.update()));
    // The labels depend on the selected context, and on the short names of contexts.
    this.add(
      sessions.onDidChange(() => {
        if (this.#pushedRows.size > 0) this.update();
      }),
    );
  }

  /** Returns what has changed since the last call. */
  #takeChanges(): readonly RowChange[] {
    const previousRows = this.#pushedRows;
    const started = this.all();
    this.#followStores(started);
    const rows = [...this.#groupsOf(started), ...started];
    this.#pushedRows = new Map(rows.map((row) => [row.key, JSON.stringify(row)]));
    const changes = rows
      .filter(({ key }) => previousRows.get(key) !== this.#pushedRows.get(key))
      .map((row): RowChange => ({ key: row.key, row, children: row.expandable }));
    const hasSameKeys = [...previousRows.keys()].join('\n') === [...this.#pushedRows.keys()].join('\n');
    return hasSameKeys ? changes : [...changes, { key: '', children: true }];
  }

  /** Labels depend on the names of the other sets. */
  #followStores(rows: readonly TopRow[]): void {
    for (const subscription of this.#storeSubscriptions) subscription.dispose();
    const sessions = new Set(rows.flatMap((row) => this.#sessionOf(row) ?? []));
    this.#storeSubscriptions = [...sessions].map(({ store }) => store.onDidChange(() => this.update()));
  }

  update(): void {
    this.#push.request();
  }

  all(): readonly TopRow[] {
    const { forwards, sets, names } = this.#sources;
    const singleForwards = forwards.list().filter(({ memberOf }) => memberOf === undefined);
    return [
      ...names.list().map((row) => this.#withContext(row)),
      ...sets.list().map((row) => ({
        ...this.#withContext(row),
        shortName: this.#labelsOf(row)?.ofSet(row.namespace, row.member, TARGET_WIDTH),
        forwards: row.forwards.map((forward) => this.#labelForward(forward)),
      })),
      ...singleForwards.map((row) => this.#labelForward(row)),
    ];
  }

  #labelForward(row: ForwardRow): ForwardRow {
    const member = this.#sources.forwards.get(row.id)?.identity.member;
    const shortName = member && this.#labelsOf(row)?.ofMember(row.namespace, member, TARGET_WIDTH);
    return { ...this.#withContext(row), shortName };
  }

  #labelsOf(row: TopRow): Labels | undefined {
    const session = this.#sessionOf(row);
    return session && this.#sources.rows.of(session).labels;
  }

  /** Returns a row for each namespace with forwards, sorted by name. */
  #groupsOf(rows: readonly TopRow[]): readonly ForwardGroupRow[] {
    const forwards = rows
      .filter((row) => row.type !== 'names')
      .sort((a, b) => compareNames(a.namespace, b.namespace) || compareNames(a.context, b.context));
    const forwardByGroup = new Map(forwards.map((row) => [forwardGroupKey(row), row]));
    return [...forwardByGroup].map(([key, { context, namespace }]) =>
      this.#withContext({ type: 'forwardGroup', key, expandable: true, context, namespace }),
    );
  }

  #withContext<R extends TopRow | ForwardGroupRow>(row: R): R {
    const { sessions } = this.#sources;
    const hasOtherContext = row.context !== sessions.state.context;
    return { ...row, contextLabel: sessions.labelOf(row.context), hasOtherContext };
  }

  #sessionOf({ context }: TopRow): Session | undefined {
    return this.#sources.sessions.all.find(({ store }) => store.context === context);
  }

  /** A proxy of *Connect by Name* can serve several namespaces, so it is in no group. */
  children(key: string): readonly Row[] {
    const rows = this.all();
    if (key === '') return [...rows.filter(({ type }) => type === 'names'), ...this.#groupsOf(rows)];
    const parent = rows.find((row) => row.key === key);
    if (parent?.type === 'forwardSet') return parent.forwards;
    return rows.filter((row) => row.type !== 'names' && forwardGroupKey(row) === key);
  }

  row(id: string): ForwardRow | ForwardSetRow {
    const row = this.all().find((candidate) => candidate.id === id);
    if (!row || row.type === 'names') throw new Error(`No forward ${id}`);
    return row;
  }
}
