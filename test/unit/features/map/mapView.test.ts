import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Tile } from '../../../../src/features/map/map.ts';
import type { DaemonSet } from '../../../../src/state/objects/objects.ts';
import { tileText } from '../../../../src/features/map/mapText.ts';
import { MapView } from '../../../../src/features/map/mapView.worker.ts';
import { daemonSet, node, NOW, pod, statefulSet } from '../../state/support.ts';
import { FakeCluster } from './fakeCluster.ts';

class Cluster extends FakeCluster {
  map(set?: DaemonSet, groupBy?: string) {
    const view = new MapView(groupBy, this.sources);
    this.store.onDidChange((touched) => view.touch(touched));
    return { content: () => view.content(this.sources, set), change: () => view.change(this.sources, set) };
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
  test("has each node's kernel and kubelet", () => {
    const nodeInfo = { kernelVersion: '6.12', kubeletVersion: 'v1.37.1' };
    const { tiles } = new Cluster({ nodes: [node('n1', { nodeInfo })] }).map().content();
    assert.partialDeepStrictEqual(tiles, [{ kernel: '6.12', kubelet: 'v1.37.1' }]);
  });

  test('keeps the chosen label only if this cluster has it', () => {
    const labels = { [ZONE]: 'a', pool: 'db' };
    const cluster = new Cluster({ nodes: [node('n1', { labels }), node('n2', { labels })] });
    assert.deepEqual(
      ['pool', '', 'rack'].map((chosen) => cluster.map(undefined, chosen).content().groupBy),
      ['pool', '', ZONE],
    );
  });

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
      'b/n2: nodeNotReady, Node not ready · no pods to show',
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
    assert.deepEqual(shown(map.change()?.tiles), ['-/n2: nodeNotReady, Node not ready · no pods to show']);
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
