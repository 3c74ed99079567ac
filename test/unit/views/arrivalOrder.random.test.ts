import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Emitter } from '../../../src/base/emitter.ts';
import type { MapChange, MapContent } from '../../../src/features/map/map.ts';
import { MapView } from '../../../src/features/map/mapView.worker.ts';
import { formatKey } from '../../../src/views/rows/keys.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import { rowId } from '../../../src/views/rows/keys.ts';
import { childRows, type TreeName } from '../../../src/views/rows/rowTree.ts';
import { allSets, type Session } from '../../../src/state/session/session.ts';
import { RowService } from '../../../src/views/rowService.worker.ts';
import { resourceNames, type ResourceName } from '../../../src/state/store/resources.ts';
import { Store } from '../../../src/state/store/store.ts';
import { fc } from '../../support/fastCheck.ts';
import { rounds } from '../../support/seed.ts';
import { FakeClock } from '../fakeClock.ts';
import { node, NOW, rowSources } from '../state/support.ts';
import { clusters, SETS, type ClusterObjects } from './randomCluster.ts';

const TREES: readonly TreeName[] = ['sets', 'nodes'];
const RETAINED = [
  formatKey({ type: 'retained', context: 'ctx', name: 'shop' }),
  formatKey({ type: 'group', context: 'ctx', uid: SETS[0].meta.uid, group: 'retainedVolumes' }),
];
/** A map chooses its label once, from the nodes at that time. */
const WITH_DISKS = rowSources({ nodes: ['n1', 'n2'].map((name) => node(name, { labels: { disk: 'ssd' } })) });

/**
 * A window with all rows expanded and all maps open. Like the real one, it learns of changes only from the
 * worker's messages.
 */
class FakeWindow {
  readonly store = new Store('ctx');
  readonly clock = new FakeClock();
  readonly #session: Session;
  readonly #service: RowService;
  #children = new Map<string, readonly Row[]>();
  readonly #maps: readonly { change(): MapChange | undefined; readonly items: Map<string, unknown> }[];

  constructor(objects: ClusterObjects, now: number) {
    this.clock.advance(now);
    for (const resource of resourceNames) this.list(resource, objects[resource]);
    const unanswered = () => new Promise(() => undefined);
    this.#session = {
      store: this.store,
      onDidChange: new Emitter<void>().event,
      denied: () => undefined,
      failure: () => undefined,
      listed: () => true,
      state: { watch: { type: 'live' } },
      unlisted: () => undefined,
      // Findings depend on how long a window has been open. Without answers and with a clock that stands
      // still, there are none.
      client: { json: unanswered, stream: unanswered, clock: new FakeClock() },
    } as unknown as Session;
    this.#service = new RowService(this.#session, this.clock, () => undefined);
    this.#service.onDidChange(({ view, changes }) => {
      for (const { key, row, children } of changes) {
        if (children) this.#children.delete(`${view} ${key}`);
        for (const [parent, rows] of row ? this.#children : [])
          this.#children.set(
            parent,
            rows.map((old) => (rowId(old) === key && row ? row : old)),
          );
      }
    });
    this.#maps = [undefined, ...SETS.filter((set) => set.kind === 'DaemonSet')].map((set) => {
      const view = new MapView('disk', WITH_DISKS);
      this.store.onDidChange((change) => view.touch(change));
      const current = () => (set && this.store.set(set.meta.uid)) ?? set;
      const items = updateMap(new Map(), view.content(this.#service.sources, current() as typeof set));
      return { items, change: () => view.change(this.#service.sources, current() as typeof set) };
    });
    this.wait(0);
  }

  list(resource: ResourceName, objects: ClusterObjects[ResourceName]): void {
    this.store.apply(resource, resource, { type: 'replace', objects });
  }

  /** Lets the worker send its changes, and expands new rows. */
  wait(ms: number): void {
    this.clock.advance(ms);
    const known = this.#children;
    this.#children = new Map();
    const expand = (view: TreeName, key: string): void => {
      const rows = known.get(`${view} ${key}`) ?? this.#service.children(view, key);
      this.#children.set(`${view} ${key}`, rows);
      for (const row of rows) if (row.expandable) expand(view, row.key);
    };
    for (const view of TREES) expand(view, '');
    for (const map of this.#maps) updateMap(map.items, map.change());
  }

  /** Everything that the user sees, except the duration of re-creations, which is history. */
  get content(): unknown {
    const maps = this.#maps.map(({ items }) => Object.fromEntries(items));
    // The expanded rows lack retained claims, because the server never confirms that they are unused.
    const sources = { ...this.#service.sources, isUnused: () => true };
    const retained = RETAINED.map((key) => childRows(key, sources));
    const all = { rows: Object.fromEntries(this.#children), retained, maps, picks: allSets(this.#session) };
    const text = JSON.stringify(all, (key, value: unknown) => (key === 'recreatedIn' ? undefined : value));
    return JSON.parse(text) as unknown;
  }
}

function updateMap(items: Map<string, unknown>, update?: MapContent | MapChange): Map<string, unknown> {
  for (const tile of update?.tiles ?? []) items.set(tile.name, tile);
  for (const name of update && 'removed' in update ? update.removed : []) items.delete(name);
  return items;
}

type Random = (below: number) => number;

function shuffled<T>(items: readonly T[], random: Random): readonly T[] {
  const rest = [...items];
  return items.flatMap(() => rest.splice(random(rest.length), 1));
}

/**
 * Returns the steps with which one watch gets from `before` to `after`, in one of the ways that a session
 * uses.
 */
function stepsOf(
  window: FakeWindow,
  resource: ResourceName,
  [before, after]: readonly [ClusterObjects, ClusterObjects],
  random: Random,
): (() => void)[] {
  const { store } = window;
  const objects = shuffled(after[resource], random);
  const relist = () => window.list(resource, objects);
  const forget = () => store.forget(resource, resource);
  const page = (first: typeof objects) => () =>
    store.apply(resource, resource, { type: 'page', objects: first });
  switch (random(6)) {
    case 0:
      return [relist];
    case 1:
      return [forget, page(objects.slice(0, random(4))), relist];
    case 2:
      // A list fails halfway. The next one comes from an API server whose cache is ahead or behind.
      return [forget, ...shuffled([page(objects), page(before[resource])], random), relist];
    default:
      return [
        ...shuffled(before[resource], random)
          .filter(({ meta }) => !objects.some((object) => object.meta.uid === meta.uid))
          .map(
            ({ meta: { uid } }) =>
              () =>
                store.apply(resource, resource, { type: 'remove', uid }),
          ),
        ...objects.map((object) => () => store.apply(resource, resource, { type: 'put', object })),
      ];
  }
}

test('rows and maps depend only on the objects, not on their order or history', async () => {
  const property = fc.property(clusters, fc.noShrink(fc.iterator(fc.noBias(fc.nat()))), (states, numbers) => {
    const random: Random = (below) => (numbers.next().value as number) % below;
    let [before] = states;
    const window = new FakeWindow(before, NOW);
    for (const after of states.slice(1)) {
      const watches = resourceNames.map((resource) => stepsOf(window, resource, [before, after], random));
      // Each watch keeps its own order, but the watches overtake each other.
      for (const watch of shuffled(
        watches.flatMap((steps) => steps.map(() => steps)),
        random,
      )) {
        watch.shift()?.();
        if (random(3) === 0) window.wait(random(2) === 0 ? 100 : 3_000);
      }
      window.wait(100);
      window.wait(100);
      assert.deepEqual(window.content, new FakeWindow(after, window.clock.date()).content);
      before = after;
    }
  });
  await fc.assert(property, { numRuns: rounds(30, 500), endOnFailure: true });
});
