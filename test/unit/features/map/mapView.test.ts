import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { MapQuery, Tile } from '../../../../src/features/map/map.ts';
import { setRef } from '../../../../src/state/objects/refs.ts';
import type { SetObject } from '../../../../src/state/objects/objects.ts';
import { tileText, timelineText } from '../../../../src/features/map/mapText.ts';
import { MapView } from '../../../../src/features/map/mapView.worker.ts';
import { PodRecorder } from '../../../../src/state/session/rowService.ts';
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

  map(set?: SetObject, groupBy?: string): MapView {
    return this.open({ id: 'map', groupBy, ...(set ? { set: setRef(set, this.store) } : {}) });
  }

  open(query: MapQuery): MapView {
    const unlisted = (what: string) => (this.loading.has(what) ? 'loading' : undefined);
    const sources = () => ({ view: this.store, now: this.clock.date(), unlisted });
    const view = new MapView(query, sources, this.recorder.history);
    this.store.onDidChange((touched) => view.touch(touched));
    return view;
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
    assert.equal(map.until, NOW + 10_000);
    cluster.clock.advance(10_000);
    assert.deepEqual(shown(map.change()?.tiles), [
      '-/n1: podsNotReady, db-0: Container main is not ready · 1 pod',
    ]);
    assert.equal(map.until, Infinity);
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

  test('notices that the set was deleted', () => {
    const cluster = new Cluster({ nodes: [node('n1')], daemonsets: [agent] });
    const map = cluster.map(agent, '');
    assert.equal(map.content().isGone, false);
    cluster.remove('daemonsets', agent);
    const change = map.change();
    assert.deepEqual([change?.removed, change?.isGone], [['n1'], true]);
    assert.equal(map.content().isGone, true);
    cluster.loading.add('daemonsets');
    assert.equal(map.content().isGone, false, 'it may exist until DaemonSets have been listed');
  });
});

describe('the map of a StatefulSet', () => {
  test('shows the phases of each ordinal, including those from before the map was opened', () => {
    const [first, second] = [pod('db-0', db, { created: 300, readyFor: 290 }), pod('db-1', db)];
    const cluster = new Cluster({
      nodes: [node('n1', zone('a'))],
      statefulsets: [db],
      pods: [first, second],
    });
    cluster.clock.advance(5_000);
    cluster.remove('pods', first);
    cluster.clock.advance(5_000);
    const { timelines, revision } = cluster.map(db).content();
    assert.deepEqual(
      timelines.map((timeline) => [
        timeline.name,
        timelineText(timeline),
        ...timeline.phases.map(({ state, since }) => `${state} ${(since - NOW) / 1000}`),
      ]),
      [
        ['db-0', 'Not created yet', 'starting -300', 'ready -290', 'missing 5'],
        ['db-1', 'Ready', 'starting -60', 'ready -30'],
        ['db-2', 'Waiting for db-0 (missing)', 'waiting 10'],
      ],
    );
    assert.deepEqual([timelines[1]?.zone, revision], ['a', 'r1']);
  });

  test('shows the earlier phases of pods that are listed after the map was opened', () => {
    const cluster = new Cluster({ nodes: [node('n1')], statefulsets: [db] });
    cluster.loading.add('pods');
    const states = (): readonly string[] | undefined =>
      cluster
        .map(db)
        .content()
        .timelines[0]?.phases.map(({ state, since }) => `${state} ${(since - NOW) / 1000}`);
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
    const map = cluster.map(small);
    const failed = pod('db-0', small, { ...options, ready: false });
    cluster.put('pods', failed);
    const past = map.content().timelines;
    assert.deepEqual(
      past[0]?.phases.map(({ state }) => state),
      ['starting', 'ready', 'notReady'],
    );

    const { owner: _, ...orphan } = failed.meta;
    cluster.put('pods', { ...failed, meta: orphan });
    cluster.remove('statefulsets', small);
    assert.equal(map.change()?.isGone, true);
    cluster.clock.advance(5_000);
    const next = { ...small, meta: { ...small.meta, uid: 'next' } };
    cluster.put('statefulsets', next);
    // The controller hasn't adopted the pod yet.
    const change = map.change();
    assert.deepEqual([change?.isGone, change?.timelines], [false, past]);
    cluster.put('pods', pod('db-0', next, { ...options, ready: false }));
    assert.equal(map.change(), undefined);
  });

  test('shows the time without a pod between a deleted set and its successor', () => {
    const small = { ...db, replicas: 1 };
    const first = pod('db-0', db, { created: 300, readyFor: 290 });
    const cluster = new Cluster({ nodes: [node('n1')], statefulsets: [small], pods: [first] });
    cluster.map(small).content();
    cluster.remove('statefulsets', small);
    cluster.remove('pods', first);
    cluster.clock.advance(60_000);
    const next = { ...small, meta: { ...small.meta, uid: 'next' } };
    cluster.put('statefulsets', next);
    cluster.put('pods', pod('db-0', next, { created: -55, readyFor: -58 }));
    const [timeline] = cluster.map(small).content().timelines;
    assert.deepEqual(
      timeline?.phases.map(({ state, since }) => `${state} ${(since - NOW) / 1000}`),
      ['starting -300', 'ready -290', 'missing 0', 'starting 55', 'ready 58'],
    );
  });

  test('reports a new revision and a deletion, even if no pod changes', () => {
    const empty = { ...db, replicas: 0 };
    const cluster = new Cluster({ statefulsets: [empty] });
    const map = cluster.map(empty);
    map.content();
    cluster.put('statefulsets', { ...empty, status: { ...empty.status, updateRevision: 'r2' } });
    assert.equal(map.change()?.revision, 'r2');
    cluster.remove('statefulsets', empty);
    assert.equal(map.change()?.isGone, true);
  });

  test('expects no further change after the set was deleted', () => {
    const slow = { ...db, replicas: 1, minReadySeconds: 60 };
    const cluster = new Cluster({ statefulsets: [slow], pods: [pod('db-0', slow)] });
    const map = cluster.map(slow);
    map.content();
    assert.ok(map.until < Infinity);
    cluster.remove('statefulsets', slow);
    map.change();
    assert.equal(map.until, Infinity);
  });

  test('ignores a set with the same name in another context', () => {
    const cluster = new Cluster({ nodes: [node('n1')], statefulsets: [db] });
    const other = { ...setRef(db, cluster.store), context: 'other', uid: 'other' };
    assert.equal(cluster.open({ id: 'map', set: other }).content().isGone, true);
  });
});

test('a map reports the missing permission for its nodes or its set', () => {
  const { store, recorder } = new Cluster({});
  const problem = (what: string) => ({ code: 'forbidden', message: `No ${what}` }) as const;
  const sources = () => ({ view: store, now: NOW, unlisted: () => 'unknown' as const, problem });
  const problemOf = (query: MapQuery) => new MapView(query, sources, recorder.history).content().problem;
  assert.equal(problemOf({ id: '' }), 'No nodes');
  assert.equal(problemOf({ id: '', set: setRef(db, store) }), 'No statefulsets');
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
});
