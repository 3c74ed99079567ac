import { type Disposable, DisposableStore } from '../base/disposable.ts';
import { Emitter } from '../base/emitter.ts';
import { logText, toErrorData } from '../base/errors.ts';
import type { Log } from '../base/log.ts';
import { memo } from '../base/memo.ts';
import { pendingWork } from '../base/pendingWork.ts';
import { type Clock, DeadlineTimer, Throttle } from '../base/timers.ts';
import { memberOf, podsAt, positionOf } from '../state/members/member.ts';
import { isLeftover } from '../state/members/ordinalMembers.ts';
import { Recreations } from '../state/members/recreations.ts';
import type { Claim, Pod } from '../state/objects/objects.ts';
import { isTrue } from '../state/objects/podStatus.ts';
import { setRef, setResources } from '../state/objects/refs.ts';
import { PodRecorder } from '../state/session/podRecorder.ts';
import type { Session } from '../state/session/session.ts';
import type { ResourceName } from '../state/store/resources.ts';
import type { StoreChange } from '../state/store/storeChange.ts';
import { createPolls, type Polls } from './polls/polls.worker.ts';
import type { ExpandedRow, RowPoll } from './polls/rowPoll.worker.ts';
import type { RowChange } from './protocol.ts';
import { formatKey, memberRowKey, parseKey, rowId } from './rows/keys.ts';
import { Labels } from './rows/labels.ts';
import { withRemark } from './rows/remarks.ts';
import type { Row } from './rows/rows.ts';
import type { NodeState, RowSources, SetState } from './rows/rowSources.ts';
import { childRows, rootRows, type TreeName } from './rows/rowTree.ts';

/** The interval (ms) between pushes. */
const PUSH_INTERVAL_MS = 50;

/** The children that were last sent for a row. */
interface ShownChildren extends ExpandedRow {
  /** The JSON of each child, by key and in display order. */
  readonly rows: ReadonlyMap<string, string>;
  /** When the first of these rows becomes outdated (ms since 1970), for example because it shows an age. */
  readonly until: number;
}

/**
 * Tracks a session's visible rows.
 * Remembers which rows were sent, and emits those that have changed since then. Events are throttled.
 */
export class RowService implements Disposable {
  readonly #session: Session;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #shown: Readonly<Record<TreeName, Map<string, ShownChildren>>> = {
    sets: new Map(),
    nodes: new Map(),
  };
  readonly #recreations = new Recreations();
  readonly #setRows = new Map<string, SetState>();
  readonly #nodeRows = new Map<string, NodeState>();
  readonly #labels: Labels;
  #isShortening = true;
  #mayLabelsDiffer = true;
  readonly #jsonByRow = new WeakMap<Row, string>();
  readonly #store = new DisposableStore();
  readonly #changed = this.#store.add(new Emitter<{ view: TreeName; changes: readonly RowChange[] }>());
  readonly #push: Throttle;
  readonly #deadline: DeadlineTimer;
  readonly #allPolls: readonly RowPoll[];
  readonly #hiddenViews = new Set<TreeName>();
  /** Views whose rows must all be computed again. */
  readonly #staleViews = new Set<TreeName>();
  /** A cache of each set's members. It exists only while rows are being computed. */
  #members: RowSources['members'] | undefined;
  #onPages: readonly Row[] = [];
  /** The last result of {@link listingState}. */
  #listingState = '';
  /** The objects that have changed since the last push. */
  readonly #touched = { sets: new Set<string>(), namespaces: new Set<string>(), nodes: new Set<string>() };

  readonly onDidChange = this.#changed.event;
  readonly recorder: PodRecorder;
  readonly polls: Polls;

  constructor(session: Session, clock: Clock, log: Log) {
    this.#session = session;
    this.#clock = clock;
    this.#log = log;
    this.#labels = new Labels(session.store);
    this.#push = this.#store.add(
      new Throttle(pendingWork.trackTimers(clock), PUSH_INTERVAL_MS, () => this.#flush()),
    );
    this.recorder = this.#store.add(new PodRecorder(session.store, clock));
    const changed = (): void => {
      for (const view of TREES) this.#staleViews.add(view);
      this.#push.request();
    };
    this.polls = createPolls({ session, clock, log, changed });
    this.#allPolls = Object.values(this.polls).map((poll) => this.#store.add(poll));
    this.#deadline = this.#store.add(new DeadlineTimer(clock, () => this.#push.request()));
    this.#store.add(session.store.onDidChange((touched) => this.#onStoreChange(touched)));
    this.#store.add(session.onDidChange(() => this.#onSessionChange()));
  }

  /** Returns the children of a row, and pushes their changes from now on. The key of the root is ''. */
  children(view: TreeName, key: string): readonly Row[] {
    this.#updateLabels();
    const { children } = this.#compute(view, key);
    this.#updatePolls();
    return children;
  }

  /** Stops pushing changes below a collapsed row. */
  forget(view: TreeName, key: string): void {
    const shown = this.#shown[view].get(key);
    this.#shown[view].delete(key);
    for (const child of shown?.rows.keys() ?? []) this.forget(view, child);
    // The next push ends the polls for these rows.
    if (shown) this.#push.request();
  }

  /** Sets whether a view is visible. For hidden views, only the rows that the badge needs are computed. */
  show(view: TreeName, visible: boolean): void {
    if (!visible) this.#hiddenViews.add(view);
    else if (this.#hiddenViews.delete(view)) {
      const root = this.#shown[view].get('');
      // The top rows may have only what the badge needs.
      if (root) this.#shown[view].set('', { ...root, until: 0 });
      this.#push.request();
    }
    this.#updatePolls();
  }

  setShortening(isShortening: boolean): void {
    if (isShortening === this.#isShortening) return;
    this.#isShortening = isShortening;
    this.#mayLabelsDiffer = true;
    this.#push.request();
  }

  /** The current labels, for forwards and terminals. */
  get labels(): Labels {
    this.#updateLabels();
    return this.#labels;
  }

  /** Sets the rows that pages show. They are measured and investigated like those of the views. */
  showOnPages(rows: readonly Row[]): void {
    this.#onPages = rows;
    this.#updatePolls();
  }

  /** Returns the row with its polled values, such as its usage. */
  withPolledValues<R extends Row>(row: R): R {
    let result: Row = row;
    for (const poll of this.#allPolls) result = poll.addTo?.(result) ?? result;
    return result as R;
  }

  /** What rows are computed from: the watched objects, the state of their lists, and caches. */
  get sources(): RowSources {
    return {
      view: this.#session.store,
      namespaces: this.#session.namespaces,
      // Otherwise, a pod whose progress we can't see would seem to be stuck.
      now: this.#session.interruptedAt ?? this.#clock.date(),
      recreatedIn: (key) => this.#recreations.duration(key),
      problem: (what, namespace) => this.#session.denied(what, namespace),
      polled: () => this.#session.polled,
      unlisted: (what, namespace) => this.#session.unlisted(what, namespace),
      hasSets: (namespace) => this.#session.listed(['statefulsets'], namespace),
      isUnused: (claim) => this.polls.unusedClaims.has(claim),
      setRows: this.#setRows,
      nodeRows: this.#nodeRows,
      members: this.#members,
    };
  }

  dispose(): void {
    this.#store.dispose();
  }

  /** A set that appears can change the labels below any other row. */
  #updateLabels(): void {
    if (this.#mayLabelsDiffer && this.#labels.update(this.#isShortening))
      for (const view of TREES) this.#staleViews.add(view);
    this.#mayLabelsDiffer = false;
  }

  #onSessionChange(): void {
    const session = this.#session;
    const state = listingState(session);
    if (state === this.#listingState) return;
    this.#listingState = state;
    this.#setRows.clear();
    this.#nodeRows.clear();
    for (const view of TREES) this.#staleViews.add(view);
    const isEmpty = this.#shown.sets.get('')?.rows.size === 0;
    // Don't delay the first sets.
    if (isEmpty && session.hasAnswered && !session.isLoading(setResources)) this.#flush();
    else this.#push.request();
  }

  /** Computes the children of a row, and remembers them as sent. */
  #compute(view: TreeName, key: string): ShownChildren {
    let until = Infinity;
    const claims: Claim[] = [];
    const summarized: Row[] = [];
    const sources: RowSources = {
      ...this.sources,
      expectChange: (at) => (until = Math.min(until, at)),
      isBadgeOnly: key === '' && this.#hiddenViews.has(view),
      summarizes: (row) => summarized.push(row),
      isUnused: (claim) => {
        // The answer also depends on the watched pods.
        if (!this.#session.listed(['pods'], claim.meta.namespace)) return false;
        claims.push(claim);
        return this.polls.unusedClaims.has(claim);
      },
    };
    const rows = this.#rowsBelow(view, key, sources);
    // The time stands still, so no deadline would ever pass.
    if (this.#session.interruptedAt !== undefined) until = Infinity;
    const jsonOf = (row: Row): string => memo(this.#jsonByRow, row, () => JSON.stringify(row));
    const shown = {
      rows: new Map(rows.map((row) => [rowId(row), jsonOf(row)])),
      until,
      children: rows,
      summarized,
      claims,
    };
    this.#shown[view].set(key, shown);
    this.#deadline.request(until);
    return shown;
  }

  /** Shows an error as a row. In a push, it would end the worker with all its port forwards. */
  #rowsBelow(view: TreeName, parent: string, sources: RowSources): readonly Row[] {
    const { namespaces } = this.#session;
    try {
      const rows =
        parent === '' ? rootRows(view, sources, namespaces) : childRows(parent, sources, namespaces);
      // If nothing may be listed, the welcome view says so, with the next step. A row would hide it.
      const isDenied = parent === '' && this.#session.state.watch.type === 'denied';
      const shown = isDenied ? rows.filter(({ type }) => type !== 'problem') : rows;
      return this.#labels
        .addTo(shown.map((row) => withRemark(row, sources)))
        .map((row) => this.withPolledValues(row));
    } catch (error) {
      this.#log('error', logText(error));
      const key = formatKey({ type: 'problem', parent, id: 'objects' });
      return [{ type: 'problem', key, expandable: false, what: 'objects', error: toErrorData(error) }];
    }
  }

  /** Notes which objects have changed, and schedules a push. */
  #onStoreChange({ sets, namespaces, nodes, pods, gone }: StoreChange): void {
    const now = this.#clock.date();
    for (const pod of gone) {
      const key = this.#memberKeyOf(pod);
      if (key === undefined) continue;
      if (isLeftover(pod, this.#session.store)) this.#recreations.forget(key);
      else this.#recreations.removed(key, pod, now);
    }
    for (const pod of pods) {
      if (pod.meta.deleting === undefined && !this.#recreations.isWaiting) continue;
      const key = this.#memberKeyOf(pod);
      if (key !== undefined) this.#recreations.changed(key, pod, now);
    }
    for (const uid of sets) {
      this.#touched.sets.add(uid);
      this.#setRows.delete(uid);
    }
    for (const name of namespaces) this.#touched.namespaces.add(name);
    if (namespaces.size > 0) this.#mayLabelsDiffer = true;
    for (const name of nodes) {
      this.#touched.nodes.add(name);
      this.#nodeRows.delete(name);
    }
    this.#push.request();
  }

  /** Returns the key of the row whose re-creation the pod may be part of. */
  #memberKeyOf(pod: Pod): string | undefined {
    const { store } = this.#session;
    const set = store.set(pod.meta.owner?.uid ?? '');
    const member = memberOf(pod);
    if (!set || member.type === 'pod') return undefined;
    // With maxSurge, pods come and go while another one keeps serving the node.
    const isServing = (other: Pod): boolean =>
      other.meta.uid !== pod.meta.uid && other.meta.deleting === undefined && isTrue(other, 'Ready');
    if (member.type === 'node' && podsAt(store, pod.meta.namespace, member).some(isServing)) return undefined;
    return memberRowKey(setRef(set, store), positionOf(member));
  }

  /** Computes the outdated rows again, and pushes those that differ. */
  #flush(): void {
    const now = this.#clock.date();
    this.#updateLabels();
    this.#members = new Map();
    for (const view of TREES) this.#flushView(view, now);
    this.#members = undefined;
    for (const ids of Object.values(this.#touched)) ids.clear();
    this.#updatePolls();
  }

  #flushView(view: TreeName, now: number): void {
    const isOutdated = ([key, { until }]: [string, ShownChildren]): boolean =>
      this.#staleViews.has(view) || until <= now || this.#isAffected(view, key);
    // The badge needs the top rows of the Sets view, even while the view is hidden.
    const isNeeded = ([key]: [string, ShownChildren]): boolean =>
      !this.#hiddenViews.has(view) || (view === 'sets' && key === '');

    const outdatedParents = [...this.#shown[view]].filter(isOutdated);
    // A hidden view catches up on the skipped rows when it is shown.
    if (outdatedParents.every(isNeeded)) this.#staleViews.delete(view);
    else this.#staleViews.add(view);

    const changes = outdatedParents
      .filter(isNeeded)
      .flatMap(([key, before]) => this.#update(view, key, before));
    if (changes.length > 0) this.#changed.fire({ view, changes });

    const neededParents = [...this.#shown[view]].filter(isNeeded);
    for (const [, { until }] of neededParents) this.#deadline.request(until);
  }

  /** Returns whether the touched objects can affect the rows below a key. */
  #isAffected(view: TreeName, key: string): boolean {
    const { sets, namespaces, nodes } = this.#touched;
    const parent = parseKey(key);
    switch (parent?.type) {
      case undefined:
        return nodes.size > 0 || (view === 'sets' && namespaces.size > 0);
      case 'incident':
        return sets.size > 0;
      case 'namespace':
      case 'retained':
        return namespaces.has(parent.name);
      case 'set':
      case 'ordinal':
      case 'nodeMember':
      case 'fold':
      case 'group':
        return sets.has(parent.uid);
      case 'node':
        return (
          nodes.has(parent.name) ||
          this.#session.store.podsOn(parent.name).some((pod) => sets.has(pod.meta.owner?.uid ?? ''))
        );
      default:
        return false;
    }
  }

  #updatePolls(): void {
    const visibleViews = TREES.filter((view) => !this.#hiddenViews.has(view));
    const screen = { visibleViews, expanded: this.#shown, onPages: this.#onPages };
    for (const poll of this.#allPolls) poll.follow(screen);
  }

  #update(view: TreeName, key: string, before: ShownChildren): readonly RowChange[] {
    const after = this.#compute(view, key);
    const parents = this.#shown[view];
    const hasParent = () => [...parents.values()].some((parent) => parent.rows.has(key));
    const isGone = key !== '' && after.rows.size === 0 && !hasParent();
    if (isGone) parents.delete(key);
    return difference(key, before, after);
  }
}

const TREES: readonly TreeName[] = ['sets', 'nodes'];

/** The resources that must be listed before rows are complete. */
const RESOURCES: readonly ResourceName[] = [...setResources, 'pods', 'persistentvolumeclaims', 'nodes'];

/** Returns a text that changes when a list completes or is denied, which can affect every row. */
export function listingState(session: Session): string {
  const { namespaces, polled, interruptedAt } = session;
  const lists = RESOURCES.map((what) => [
    session.denied(what, undefined),
    (namespaces ?? [undefined]).map((namespace) => session.unlisted(what, namespace)),
  ]);
  return JSON.stringify([namespaces, polled, interruptedAt, lists]);
}

function difference(
  key: string,
  { rows: before }: ShownChildren,
  { rows: after, children }: ShownChildren,
): readonly RowChange[] {
  const ids = [...after.keys()];
  const hasSameChildren = before.size === after.size && [...before.keys()].every((id, i) => ids[i] === id);
  const rowChanges = children
    .filter((row) => before.has(rowId(row)) && before.get(rowId(row)) !== after.get(rowId(row)))
    .map((row) => ({ key: rowId(row), row, children: false }));
  return hasSameChildren ? rowChanges : [...rowChanges, { key, children: true }];
}
