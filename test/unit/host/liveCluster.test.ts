import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Emitter } from '../../../src/base/emitter.ts';
import { UserError } from '../../../src/base/errors.ts';
import { LiveCluster } from '../../../src/host/liveCluster.ts';
import type { WorkerClient } from '../../../src/host/workerClient.ts';
import { FakeClock } from '../fakeClock.ts';
import type { ConnectionState } from '../../../src/state/protocol.ts';

const state = (some: Partial<ConnectionState> = {}): ConnectionState => ({
  context: 'c',
  server: 's',
  namespaces: undefined,
  namespace: 'data',
  watch: { type: 'live' },
  error: undefined,
  empty: false,
  liveAt: 0,
  ...some,
});
const retrying = { type: 'retrying', at: 0, why: { code: 'unreachable', message: 'gone' } } as const;

/** A fake worker client whose requests wait until the test settles them. */
class FakeWorker {
  readonly connection = new Emitter<ConnectionState>();
  readonly died = new Emitter<{ gaveUp: boolean }>();
  readonly on: WorkerClient['on'] = (_, listener) => this.connection.event(listener as () => void);
  readonly onDidDie = this.died.event;
  readonly open: PromiseWithResolvers<unknown>[] = [];
  readonly request = ((): Promise<unknown> => {
    const answer = Promise.withResolvers<unknown>();
    this.open.push(answer);
    return answer.promise;
  }) as WorkerClient['request'];
}

interface Setup {
  readonly clock: FakeClock;
  readonly worker: FakeWorker;
  readonly cluster: LiveCluster;
  readonly log: string[];
  readonly fired: () => number;
}

function start(): Setup {
  const [clock, worker, log] = [new FakeClock(), new FakeWorker(), [] as string[]];
  const cluster = new LiveCluster({ worker, clock, log: (m) => log.push(m) });
  let fired = 0;
  cluster.onDidChange(() => fired++);
  return { clock, worker, cluster, log, fired: () => fired };
}

const namespace = { apiVersion: 'v1', kind: 'Namespace' };
const names = { items: ['a'], complete: true };

test('returns undefined while no cluster is connected, and sends no request to the worker', async () => {
  for (const first of [
    undefined,
    state({ watch: { type: 'connecting' } }),
    state({ watch: retrying }),
    state({ error: { code: 'no-kubeconfig', message: '' } }),
  ]) {
    const { worker, cluster } = start();
    if (first) worker.connection.fire(first);
    assert.equal(cluster.live, undefined);
    assert.equal(await cluster.names(namespace), undefined);
    assert.equal(worker.open.length, 0);
  }
});

test("returns the worker's response, or undefined if the response is null", async () => {
  const { worker, cluster, clock } = start();
  worker.connection.fire(state());
  assert.deepEqual(cluster.live, { context: 'c', server: 's', namespace: 'data' });
  const [response, secret] = [
    cluster.names(namespace),
    cluster.names({ apiVersion: 'v1', kind: 'Secret' }, 'data'),
  ];
  worker.open[0]?.resolve(names);
  worker.open[1]?.resolve(null);
  assert.deepEqual(await response, names);
  assert.equal(await secret, undefined);
  assert.equal(clock.pending, 0, 'no timer is left');
});

test('waits at most one second for a response', async () => {
  const { worker, cluster, clock } = start();
  worker.connection.fire(state());
  const response = cluster.names(namespace);
  clock.advance(1000);
  assert.equal(await response, undefined);
  worker.open[0]?.resolve(names);
});

test('discards a response from the previous cluster', async () => {
  for (const turn of [
    (worker: FakeWorker) => worker.connection.fire(state({ context: 'other' })),
    (worker: FakeWorker) => worker.connection.fire(state({ watch: retrying })),
    (worker: FakeWorker) => worker.died.fire({ gaveUp: false }),
  ]) {
    const { worker, cluster, fired } = start();
    worker.connection.fire(state());
    const response = cluster.names(namespace);
    turn(worker);
    worker.open[0]?.resolve(names);
    assert.equal(await response, undefined);
    assert.equal(fired(), 2);
  }
});

test('returns undefined if the worker stops, and logs unexpected errors', async () => {
  const { worker, cluster, log } = start();
  worker.connection.fire(state());
  const [one, two] = [cluster.names(namespace), cluster.names(namespace)];
  worker.open[0]?.reject(new UserError({ code: 'server', message: 'stopped' }));
  worker.open[1]?.reject(new TypeError('wrong'));
  assert.deepEqual([await one, await two], [undefined, undefined]);
  assert.equal(log.length, 1);
  assert.match(log[0] ?? '', /wrong/);
});

test('fires no event for an unchanged state', () => {
  const { worker, fired } = start();
  worker.connection.fire(state());
  worker.connection.fire(state({ liveAt: 5, empty: true }));
  assert.equal(fired(), 1);
});
