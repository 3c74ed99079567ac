import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { planProgress, planRequests } from '../../../../src/operations/protocol.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { fake } from '../../../support/fakeVscode.ts';
import { TestWorker } from '../../../support/worker.ts';
import { commandDeps, planOf } from '../commandSupport.ts';
import { type Live, Observer } from '../prediction/observer.ts';
import { answering } from '../scenarioSupport.ts';
import { Pool } from './pool.ts';

// What a drain does if the cluster changes while it runs.

const { drainNode } = await import('../../../../src/operations/nodes/drain.ui.ts');

const cluster = await exclusiveCluster();
after(() => cluster.stop());

/** Builds the set `db` without a budget, with a pod on each of these nodes. The test plays its probes. */
async function setUp(t: TestContext, nodes: readonly number[], protectedContexts: readonly string[] = []) {
  const observer = new Observer(cluster);
  const pool = new Pool(cluster, observer);
  const { namespace } = pool;
  const worker = new TestWorker({
    kubeconfig: [cluster.kubeconfig],
    namespaces: [namespace],
    protectedContexts,
  });
  const source = new CancellationTokenSource();
  t.after(async () => {
    source.cancel();
    worker.dispose();
    observer[Symbol.dispose]();
    await pool[Symbol.asyncDispose]();
  });
  await pool.start();
  const members = nodes.map((node) => ({ node }));
  await pool.addSet({ name: 'db', members, isParallel: true, isProbedByTest: true });
  for (const ordinal of nodes.keys()) await pool.setReady(`db-${ordinal}`, true);
  await pool.until('db', () => pool.readyPods('db') === nodes.length);
  await pool.open();

  const target = await worker.client.request(stateRequests.where);
  const messages = new Map<string, string>();
  worker.client.on(planProgress, ({ id, message }) => messages.set(id, message));
  const firstUids = new Set(pool.view.all('Pod').map(({ metadata }) => metadata.uid));
  const readPod = (name: string) => cluster.get<Live>('pod', name, namespace);
  const operationFor = (node: number) => ({ type: 'drain', node: pool.nodes[node] ?? '' }) as const;
  const plan = (node: number) => planOf(worker, operationFor(node));

  const start = (node: number, confirmed: Plan) => {
    const id = `drain-${node}`;
    const request = { target, operation: operationFor(node), confirmed, id };
    let hasEnded = false;
    const result = worker.client
      .request(planRequests.run, request, source.token)
      .catch((error: unknown) => error)
      .finally(() => (hasEnded = true));
    const untilEndOr = (progress: RegExp) =>
      pool.until(`the end, or ${progress}`, () => hasEnded || progress.test(messages.get(id) ?? ''));
    return { result, untilEndOr };
  };
  /** Drains the first node until db-0 waits for the successor of db-1. */
  const startUntilSuccessor = async () => {
    const drain = start(0, await plan(0));
    await drain.untilEndOr(/^Waiting for db-1: Starting/);
    return drain;
  };
  const isEvicted = async (name: string): Promise<boolean> => {
    const pod = await readPod(name);
    return !pod || !firstUids.has(pod.metadata.uid) || pod.metadata.deletionTimestamp !== undefined;
  };
  return { pool, observer, worker, target, plan, start, startUntilSuccessor, isEvicted };
}

test("a protected context asks for the node's name before anything changes", async (t) => {
  const { pool, worker, target, isEvicted } = await setUp(t, [0], ['*']);
  const name = pool.nodes[0] ?? '';
  const drain = () => drainNode(commandDeps(worker), { row: { type: 'node', ...target, name } });

  await assert.rejects(answering(['Drain', target.context], drain), { code: 'cancelled' });
  assert.match(fake.texts('input').join(), new RegExp(`is a protected context\\. Type ${name} to continue`));
  const node = await cluster.get<{ spec: { unschedulable?: boolean } }>('node', name);
  assert.deepEqual([node?.spec.unschedulable, await isEvicted('db-0')], [undefined, false]);

  await answering(['Drain', name], drain);
  assert.match(fake.texts('information').join(), / is drained\. Not ready yet: db-0 \(/);
});

test('a drain evicts no further pod after its node is uncordoned', async (t) => {
  const { pool, startUntilSuccessor, isEvicted } = await setUp(t, [0, 0, 1]);
  const drain = await startUntilSuccessor();
  await pool.cordon(pool.nodes[0] ?? '', false);
  await pool.setReady('db-1', true);
  await drain.untilEndOr(/^Waiting for db-0: /);
  assert.equal(await isEvicted('db-0'), false);
});

test("a drain doesn't evict a pod that has lost its last other node meanwhile", async (t) => {
  const { pool, startUntilSuccessor, isEvicted } = await setUp(t, [0, 0, 1]);
  const drain = await startUntilSuccessor();
  for (const node of pool.nodes.slice(1)) await pool.cordon(node, true);
  await pool.setReady('db-1', true);
  await drain.untilEndOr(/^Waiting for db-0: /);
  assert.equal(await isEvicted('db-0'), false);
});

test("a drain doesn't evict the last pod of a set that was scaled down meanwhile", async (t) => {
  const { pool, startUntilSuccessor, isEvicted } = await setUp(t, [0, 0, 1]);
  const drain = await startUntilSuccessor();
  await cluster.patch('statefulset', 'db', pool.namespace, { spec: { replicas: 1 } });
  await drain.untilEndOr(/^Waiting for db-0: /);
  assert.equal(await isEvicted('db-0'), false);
});

test("a drain doesn't evict a pod whose set was deleted meanwhile without its pods", async (t) => {
  const { pool, startUntilSuccessor, isEvicted } = await setUp(t, [0, 0, 1]);
  const drain = await startUntilSuccessor();
  await cluster.must(['delete', 'statefulset/db', '--namespace', pool.namespace, '--cascade=orphan']);
  await drain.untilEndOr(/^Waiting for db-0: /);
  assert.equal(await isEvicted('db-0'), false);
});

test('drains of two nodes take turns with the pods of a set', async (t) => {
  const { plan, start, isEvicted } = await setUp(t, [0, 1, 2]);
  const plans = [await plan(0), await plan(1)];
  const drains = plans.map((confirmed, node) => start(node, confirmed));
  for (const drain of drains) await drain.untilEndOr(/^Waiting for /);
  assert.notDeepEqual([await isEvicted('db-0'), await isEvicted('db-1')], [true, true]);
});

// The controllers need time to recover, so this test is last.
test('a drain that waits for a successor goes on after a restart of the API server', async (t) => {
  const { pool, observer, startUntilSuccessor, isEvicted } = await setUp(t, [0, 0, 1]);
  const drain = await startUntilSuccessor();
  // Its watches don't reconnect.
  observer[Symbol.dispose]();
  await cluster.restartApiServer({ downFor: 0 });
  assert.equal(await isEvicted('db-0'), false);
  await pool.setReady('db-1', true);
  assert.deepEqual(await drain.result, { done: 3, failures: [] });
});
