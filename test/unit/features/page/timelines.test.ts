import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { timelines } from '../../../../src/features/page/timelines.ts';
import type { StatefulSet } from '../../../../src/state/objects/objects.ts';
import { PodRecorder } from '../../../../src/state/session/podRecorder.ts';
import { node, NOW, pod, statefulSet } from '../../state/support.ts';
import { FakeCluster } from '../map/fakeCluster.ts';

class Cluster extends FakeCluster {
  readonly recorder = new PodRecorder(this.store, this.clock);

  /** Returns the phases of each ordinal, with their start in seconds from now. */
  phases(set: StatefulSet): readonly (readonly string[])[] {
    return timelines(set, this.sources, this.recorder.history).map(({ phases }) =>
      phases.map(({ state, since }) => `${state} ${(since - NOW) / 1000}`),
    );
  }
}

const db = statefulSet({ name: 'db', spec: { replicas: 3 } });

describe('the timeline of a StatefulSet', () => {
  test('shows the phases of each ordinal, including those from before the page was opened', () => {
    const [first, second] = [pod('db-0', db, { created: 300, readyFor: 290 }), pod('db-1', db)];
    const cluster = new Cluster({
      nodes: [node('n1')],
      statefulsets: [db],
      pods: [first, second],
    });
    cluster.clock.advance(5_000);
    cluster.remove('pods', first);
    cluster.clock.advance(5_000);
    assert.deepEqual(cluster.phases(db), [
      ['unknown -300', 'ready -290', 'missing 5'],
      ['unknown -60', 'ready -30'],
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
    assert.deepEqual(states(), ['unknown -300', 'ready -290']);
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
    assert.deepEqual(past, [['unknown -300', 'ready -290', 'notReady 0']]);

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
      ['unknown -300', 'ready -290', 'missing 0', 'unknown 55', 'ready 58'],
    ]);
  });
});
