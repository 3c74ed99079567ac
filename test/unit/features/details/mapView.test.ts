import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Tile } from '../../../../src/features/details/map.ts';
import type { DaemonSet, StatefulSet } from '../../../../src/state/objects/objects.ts';
import { tileText } from '../../../../src/features/details/mapText.ts';
import { timelines } from '../../../../src/features/details/mapItems.ts';
import { MapView } from '../../../../src/features/details/mapView.worker.ts';
import { PodRecorder } from '../../../../src/state/session/podRecorder.ts';
import type { ResourceName, WatchedObject } from '../../../../src/state/store/resources.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { FakeClock } from '../forward/fakeClock.ts';
import { daemonSet, node, NOW, pod, statefulSet } from '../../state/support.ts';

class Cluster {
  readonly store = new Store('ctx');
  readonly clock = new FakeClock();
  readonly recorder: PodRecorder;
  readonly loading = new Set<string>();

  constructor(objects: Partial<Record<ResourceName, readonly WatchedObject[]>>) {
    this.clock.advance(NOW);
    for (const [resource, list] of Object.entries(objects)) {
      this.store.apply(resource, resource as ResourceName, { type: 'replace', objects: list });
    }
    this.recorder = new PodRecorder(this.store, this.clock);
  }

  get sources() {
    const unlisted = (what: string) => (this.loading.has(what) ? 'loading' : undefined);
    return { view: this.store, now: this.clock.date(), unlisted };
  }

  map(set?: DaemonSet, groupBy?: string) {
    const view = new MapView(groupBy, this.sources);
    this.store.onDidChange((touched) => view.touch(touched));
    return { content: () => view.content(this.sources, set), change: () => view.change(this.sources, set) };
  }

  /** Returns the phases of each ordinal, with their start in seconds from now. */
  phases(set: StatefulSet): readonly (readonly string[])[] {
    return timelines(set, this.sources, this.recorder.history).map(({ phases }) =>
      phases.map(({ state, since }) => `${state} ${(since - NOW) / 1000}`),
    );
  }

  put(resource: ResourceName, object: WatchedObject): void {
    const meta = { ...object.meta, resourceVersion: crypto.randomUUID() };
    this.store.apply(resource, resource, { type: 'put', object: { ...object, meta } });
  }

  remove(resource: ResourceName, { meta }: WatchedObject): void {
    this.store.apply(resource, resource, { type: 'remove', uid: meta.uid });
  }
}

const ZONE = 'topology.kubernetes.io/zone';
const zone = (name: string): { labels: Record<string, string> } => ({
  labels: { [ZONE]: name, 'kubernetes.io/hostname': crypto.randomUUID() },
});
const shown = (tiles: readonly Tile[] = []): string[] =>
  tiles.map((tile) => `${tile.group ?? '-'}/${tile.name}: ${tile.state}, ${tileText(tile)}`);

const agent = daemonSet({ name: 'agent' });
const db = statefulSet({ name: 'db', spec: { replicas: 3 } });
const crashed = {
  containerStatuses: [
    {
      name: 'main',
      ready: false,
      started: false,
      restartCount: 4,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 137, reason: 'OOMKilled' } },
    },
  ],
};

describe('the map of all nodes', () => {
  test("doesn't show nodes as healthy until their pods are listed", () => {
    const cluster = new Cluster({ nodes: [node('n1'), node('n2', { ready: false })] });
    cluster.loading.add('pods');
    const { tiles } = cluster.map().content();
    assert.deepEqual(
      tiles.map(({ state }) => state),
      ['loading', 'nodeNotReady'],
    );
    assert.ok(tiles.every(({ pods }) => pods === undefined));
  });

  test('groups nodes by zone, and shows the problem of each node or of its pods', () => {
    const cluster = new Cluster({
      nodes: [node('n1', zone('a')), node('n2', { ...zone('b'), ready: false }), node('n3', zone('b'))],
      statefulsets: [db],
      pods: [pod('db-0', db), pod('db-1', db, { node: 'n3', ready: false, status: crashed })],
    });
    const { tiles, labels, groupBy } = cluster.map().content();
    assert.deepEqual(shown(tiles), [
      'a/n1: ready, Ready · 1 pod',
      'b/n2: nodeNotReady, Node not ready · no pods',
      'b/n3: podsNotReady, db-1: OOMKilled · 1 pod',
    ]);
    assert.deepEqual(
      tiles.map(({ since }) => since && (since - NOW) / 1000),
      [undefined, -120, -30],
    );
    assert.deepEqual([labels, groupBy], [[ZONE], ZONE]);
  });

  test('reports only nodes whose appearance has changed', () => {
    const cluster = new Cluster({
      nodes: [node('n1'), node('n2')],
      statefulsets: [db],
      pods: [pod('db-0', db)],
    });
    const map = cluster.map();
    map.content();
    assert.equal(map.change(), undefined);
    cluster.put('nodes', node('n2', { ready: false }));
    assert.deepEqual(shown(map.change()?.tiles), ['-/n2: nodeNotReady, Node not ready · no pods']);
    const next = pod('db-1', db, { node: 'n2' });
    cluster.put('pods', next);
    cluster.put('pods', pod('db-2', db));
    assert.deepEqual(shown(map.change()?.tiles), [
      '-/n2: nodeNotReady, Node not ready · 1 pod',
      '-/n1: ready, Ready · 2 pods',
    ]);
    cluster.remove('nodes', node('n2'));
    assert.deepEqual(map.change()?.removed, ['n2']);
  });

  test("shows a problem if a pod isn't ready after some time, even without a new event", () => {
    const starting = pod('db-0', db, {
      ready: false,
      status: {
        containerStatuses: [
          {
            name: 'main',
            ready: false,
            started: true,
            restartCount: 0,
            state: { running: { startedAt: new Date(NOW - 20_000).toISOString() } },
          },
        ],
      },
    });
    const cluster = new Cluster({ nodes: [node('n1')], statefulsets: [db], pods: [starting] });
    const map = cluster.map();
    assert.deepEqual(shown(map.content().tiles), ['-/n1: ready, Ready · 1 pod']);
    cluster.clock.advance(9_000);
    assert.equal(map.change(), undefined);
    cluster.clock.advance(1_000);
    assert.deepEqual(shown(map.change()?.tiles), [
      '-/n1: podsNotReady, db-0: Container main is not ready · 1 pod',
    ]);
  });
});

describe('the map of a DaemonSet', () => {
  test('shows each node with the same text as its row', () => {
    const taints = [{ key: 'gpu', effect: 'NoSchedule' }];
    const cluster = new Cluster({
      nodes: [node('n1', zone('a')), node('n2', zone('a')), node('n3', { ...zone('b'), taints })],
      daemonsets: [agent],
      pods: [pod('agent-x', agent, { status: crashed, ready: false })],
    });
    const map = cluster.map(agent);
    assert.deepEqual(shown(map.content().tiles), [
      'a/n1: failing, OOMKilled · Failing',
      'a/n2: missing, Not created yet',
      'b/n3: excluded, Taint gpu:NoSchedule not tolerated',
    ]);
    cluster.put('pods', pod('agent-y', agent, { node: 'n2' }));
    assert.deepEqual(shown(map.change()?.tiles), ['a/n2: ready, Ready']);
  });

  test('removes a deleted node', () => {
    const cluster = new Cluster({ nodes: [node('n1')], daemonsets: [agent] });
    const map = cluster.map(agent, '');
    map.content();
    cluster.remove('nodes', node('n1'));
    assert.deepEqual(map.change()?.removed, ['n1']);
  });
});

describe('the timeline of a StatefulSet', () => {
  test('shows the phases of each ordinal, including those from before the page was opened', () => {
    const [first, second] = [pod('db-0', db, { created: 300, readyFor: 290 }), pod('db-1', db)];
    const cluster = new Cluster({
      nodes: [node('n1', zone('a'))],
      statefulsets: [db],
      pods: [first, second],
    });
    cluster.clock.advance(5_000);
    cluster.remove('pods', first);
    cluster.clock.advance(5_000);
    assert.deepEqual(cluster.phases(db), [
      ['starting -300', 'ready -290', 'missing 5'],
      ['starting -60', 'ready -30'],
      ['waiting 10'],
    ]);
  });

  test('shows the earlier phases of pods that are listed after the page was opened', () => {
    const cluster = new Cluster({ nodes: [node('n1')], statefulsets: [db] });
    cluster.loading.add('pods');
    const states = () => cluster.phases(db)[0];
    assert.deepEqual(states(), ['loading 0']);
    cluster.loading.clear();
    cluster.put('pods', pod('db-0', db, { created: 300, readyFor: 290 }));
    assert.deepEqual(states(), ['starting -300', 'ready -290']);
  });

  test('follows a set that is re-created without deleting its pods', () => {
    const small = { ...db, replicas: 1 };
    const options = {
      uid: 'survivor',
      created: 300,
      readyFor: 290,
      labels: { 'controller-revision-hash': 'db-5d8f' },
    };
    const cluster = new Cluster({
      nodes: [node('n1')],
      statefulsets: [small],
      pods: [pod('db-0', small, options)],
    });
    const failed = pod('db-0', small, { ...options, ready: false });
    cluster.put('pods', failed);
    const past = cluster.phases(small);
    assert.deepEqual(past, [['starting -300', 'ready -290', 'notReady 0']]);

    const { owner: _, ...orphan } = failed.meta;
    cluster.put('pods', { ...failed, meta: orphan });
    cluster.remove('statefulsets', small);
    cluster.clock.advance(5_000);
    const next = { ...small, meta: { ...small.meta, uid: 'next' } };
    cluster.put('statefulsets', next);
    // The controller hasn't adopted the pod yet.
    assert.deepEqual(cluster.phases(next), past);
    cluster.put('pods', pod('db-0', next, { ...options, ready: false }));
    assert.deepEqual(cluster.phases(next), past);
  });

  test('shows the time without a pod between a deleted set and its successor', () => {
    const small = { ...db, replicas: 1 };
    const first = pod('db-0', db, { created: 300, readyFor: 290 });
    const cluster = new Cluster({ nodes: [node('n1')], statefulsets: [small], pods: [first] });
    cluster.phases(small);
    cluster.remove('statefulsets', small);
    cluster.remove('pods', first);
    cluster.clock.advance(60_000);
    const next = { ...small, meta: { ...small.meta, uid: 'next' } };
    cluster.put('statefulsets', next);
    cluster.put('pods', pod('db-0', next, { created: -55, readyFor: -58 }));
    assert.deepEqual(cluster.phases(next), [
      ['starting -300', 'ready -290', 'missing 0', 'starting 55', 'ready 58'],
    ]);
  });
});

test('groups nodes by a label named "constructor"', () => {
  const cluster = new Cluster({ nodes: [node('n1', { labels: { constructor: 'a' } }), node('n2')] });
  assert.deepEqual(
    cluster
      .map(undefined, 'constructor')
      .content()
      .tiles.map(({ group }) => group),
    ['a', undefined],
  );
  assert.equal(cluster.map().content().groupBy, '', 'only zones and node pools are the default');
});
