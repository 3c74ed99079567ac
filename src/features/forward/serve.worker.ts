import { DisposableStore } from '../../base/disposable.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { type Clock, Throttle } from '../../base/timers.ts';
import { matchesContext } from '../../state/objects/contexts.ts';
import type { Sessions } from '../../state/session/sessions.ts';
import type { RowChange } from '../../views/protocol.ts';
import { Labels } from '../../views/rows/labels.ts';
import type { ForwardRow, ForwardSetRow } from '../../views/rows/rows.ts';
import type { ViewServices } from '../../views/services.ts';
import { type NameProxies, serveNames } from './byName/nameProxies.worker.ts';
import { connectionString } from './connectionStrings.worker.ts';
import { hasWorkload, makeForwards, startForward } from './forwardsHost.worker.ts';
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
    new ForwardRows({ sessions, forwards, sets, names }, clock, (changes) => rows.send('forwards', changes)),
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

/** Marks the rows that need a namespace to be told apart, and all rows if one leads to another context. */
function withDistinctions(rows: readonly TopRow[], selectedContext: string | undefined): readonly TopRow[] {
  const targets = rows.flatMap(targetsOf);
  const targetsByName = Map.groupBy(targets, ({ member }) => member);
  const hasNamesake = ({ member, namespace }: ForwardRow | ForwardSetRow): boolean =>
    (targetsByName.get(member) ?? []).some((other) => other.namespace !== namespace);
  const hasOtherContext = rows.some(({ context }) => context !== selectedContext);
  return rows.map((row) => {
    const differsBy: ('namespace' | 'context')[] = [];
    if (targetsOf(row).some(hasNamesake)) differsBy.push('namespace');
    if (hasOtherContext) differsBy.push('context');
    if (differsBy.length === 0) return row;
    if (row.type !== 'forwardSet' || !hasOtherContext) return { ...row, differsBy };
    const forwards = row.forwards.map((forward): ForwardRow => ({ ...forward, differsBy: ['context'] }));
    return { ...row, differsBy, forwards };
  });
}

function targetsOf(row: TopRow): readonly (ForwardRow | ForwardSetRow)[] {
  if (row.type === 'names') return [];
  return row.type === 'forwardSet' ? [row, ...row.forwards] : [row];
}

function withContextLabel(row: TopRow, sessions: Sessions): TopRow {
  const contextLabel = sessions.labelOf(row.context);
  if (contextLabel === row.context) return row;
  if (row.type !== 'forwardSet') return { ...row, contextLabel };
  return { ...row, contextLabel, forwards: row.forwards.map((forward) => ({ ...forward, contextLabel })) };
}

interface Sources {
  readonly sessions: Sessions;
  readonly forwards: Forwards;
  readonly sets: SetForwards;
  readonly names: NameProxies;
}

/** Pushes the rows of the Forwards view, throttled. */
class ForwardRows extends DisposableStore {
  readonly #sources: Sources;
  readonly #push: Throttle;
  readonly #labels = new Labels();
  /** The rows that were last pushed, serialized and indexed by key. */
  #pushedRows = new Map<string, string>();

  constructor(sources: Sources, clock: Clock, send: (changes: readonly RowChange[]) => void) {
    super();
    this.#sources = sources;
    this.#push = new Throttle(pendingWork.trackTimers(clock), 100, () => send(this.#takeChanges()));
    const { sessions, forwards, names } = sources;
    this.add(this.#push);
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
    const rows = this.all();
    this.#pushedRows = new Map(rows.map((row) => [row.key, JSON.stringify(row)]));
    const changes = rows
      .filter(({ key }) => previousRows.get(key) !== this.#pushedRows.get(key))
      .map((row): RowChange => ({ key: row.key, row, children: row.expandable }));
    const hasSameKeys = [...previousRows.keys()].join('\n') === [...this.#pushedRows.keys()].join('\n');
    return hasSameKeys ? changes : [...changes, { key: '', children: true }];
  }

  update(): void {
    this.#push.request();
  }

  all(): readonly TopRow[] {
    const { sessions, forwards, sets, names } = this.#sources;
    const singleForwards = forwards.list().filter(({ memberOf }) => memberOf === undefined);
    const rows = [...names.list(), ...sets.list(), ...singleForwards];
    const distinctRows = withDistinctions(rows, sessions.state.context);
    return this.#labels.addTo(distinctRows.map((row) => withContextLabel(row, sessions)));
  }

  children(key: string): readonly TopRow[] {
    if (key === '') return this.all();
    const row = this.all().find((row) => row.key === key);
    return row?.type === 'forwardSet' ? this.#labels.addTo(row.forwards) : [];
  }

  row(id: string): ForwardRow | ForwardSetRow {
    const row = this.all().find((candidate) => candidate.id === id);
    if (!row || row.type === 'names') throw new Error(`No forward ${id}`);
    return row;
  }
}
