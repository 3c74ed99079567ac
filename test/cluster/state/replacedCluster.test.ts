import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { notApplicable } from '../../support/skips.ts';
import { TestWorker } from '../../support/worker.ts';

// The tests share one control plane, and each continues with the state that the previous one left.

const cluster = await startCluster({ nodes: 1, isLean: true });
const link = await proxied(cluster);
const namespace = 'shop';
const podSpec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'main' }] };
const statefulSet = (name: string): object =>
  workload('StatefulSet', name, { spec: { replicas: 1, serviceName: name }, podSpec });

/** Creates the namespace, and a role that can only list and watch in it. */
async function deploy(...sets: readonly object[]): Promise<void> {
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const metadata = { name: 'ada' };
  await cluster.create('', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  await cluster.create(
    namespace,
    {
      apiVersion,
      kind: 'Role',
      metadata,
      rules: [{ apiGroups: ['', 'apps'], resources: ['*'], verbs: ['list', 'watch'] }],
    },
    {
      apiVersion,
      kind: 'RoleBinding',
      metadata,
      roleRef: { kind: 'Role', ...metadata },
      subjects: [{ kind: 'User', ...metadata }],
    },
    ...sets,
  );
}

async function untilPodsRun(count: number): Promise<void> {
  await eventually(`${count} running pods`, async () => {
    const pods = await cluster.list<{ status: { phase: string } }>('pods', namespace);
    return pods.length === count && pods.every(({ status }) => status.phase === 'Running');
  });
}

async function serverVersion(): Promise<number> {
  const list = await cluster.api.get<{ metadata: { resourceVersion: string } }>('/api/v1/namespaces');
  return Number(list.metadata.resourceVersion);
}

/** Raises the server's version beyond `version`, without changing a watched object. */
async function overtake(version: number): Promise<void> {
  for (let current = await serverVersion(); current <= version; current++)
    await cluster.patch('namespace', namespace, undefined, { metadata: { labels: { n: `${current}` } } });
}

async function assertRows(worker: TestWorker): Promise<void> {
  const shown = (await worker.all('sets')).flatMap((row) => {
    if (row.type === 'statefulset' || row.type === 'daemonset') return `${row.set.name} ${row.set.uid}`;
    const pod = row.type === 'ordinal' || row.type === 'nodeMember' ? row.pod : undefined;
    return pod ? `${pod.ref.name} ${pod.ref.uid}` : [];
  });
  const lists = await Promise.all(
    ['statefulsets', 'daemonsets', 'pods'].map((kind) => cluster.list(kind, namespace)),
  );
  const existing = lists.flat().map(({ metadata }) => `${metadata.name} ${metadata.uid}`);
  assert.deepEqual(shown.sort(), existing.sort());
  assert.equal(worker.state?.watch.type, 'live');
}

async function untilRowsAreRight(
  t: TestContext,
  since: string,
  ...workers: readonly TestWorker[]
): Promise<void> {
  const started = performance.now();
  for (const worker of workers) await untilPasses(() => assertRows(worker), 30_000);
  t.diagnostic(`The rows were right ${((performance.now() - started) / 1000).toFixed(1)} s after ${since}.`);
}

function countInLog({ log }: TestWorker, pattern: RegExp): number {
  return log.filter((line) => pattern.test(line)).length;
}

const podLists = (worker: TestWorker): number => countInLog(worker, /Listed \d+ of \S+\/pods$/);
const expiries = (worker: TestWorker): number => countInLog(worker, /Watching \S+\/pods: HTTP 410/);

async function disconnectLaptop(): Promise<void> {
  link.disconnect();
  await eventually('the outage', () => laptop.state?.watch.type === 'retrying');
}

await deploy(statefulSet('db'), statefulSet('old'));
await untilPodsRun(2);
// The new cluster must not reach this version by itself.
await overtake((await serverVersion()) + 200);
const admin = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
const developer = new TestWorker({ kubeconfig: [await cluster.user('ada', [], namespace)] });
/** An administrator whose network can fail. */
const laptop = new TestWorker({ kubeconfig: [link.kubeconfig] });
const workers = [admin, developer, laptop];
after(async () => {
  for (const worker of workers) worker.dispose();
  await link[Symbol.asyncDispose]();
  await cluster.stop();
});
for (const worker of workers) await worker.client.show('sets', true);
for (const worker of workers) await untilPasses(() => assertRows(worker));

test('shows a cluster that is re-created at the same address, also if its version is already higher', async (t) => {
  const oldVersion = await serverVersion();
  await disconnectLaptop();
  await cluster.replaceControlPlane('empty');
  await deploy(statefulSet('db'), statefulSet('new'), workload('DaemonSet', 'agent', { podSpec }));
  await untilRowsAreRight(t, 'the new server was ready', admin, developer);
  await untilPodsRun(3);
  await overtake(oldVersion);
  await link.network.listen();
  await untilRowsAreRight(t, 'the network returned', ...workers);
});

test("doesn't list the pods again after an outage, even if they have changed", async (t) => {
  const before = workers.map(podLists);
  await disconnectLaptop();
  const old = (await cluster.list('pods', namespace)).map(({ metadata }) => metadata.uid);
  await cluster.delete('pods', '', namespace);
  await eventually('new pods', async () =>
    (await cluster.list('pods', namespace)).every(({ metadata }) => !old.includes(metadata.uid)),
  );
  await untilPodsRun(3);
  await link.network.listen();
  await untilRowsAreRight(t, 'the network returned', ...workers);
  assert.deepEqual(workers.map(podLists), before);
});

test('after a restart, lists the pods only if the server answers that the version has expired', async (t) => {
  // A restarted server has no events from before its start, and answers older versions with 410.
  const ownLists = (): readonly number[] => workers.map((worker) => podLists(worker) - expiries(worker));
  const before = ownLists();
  await cluster.restartApiServer({ downFor: 0 });
  await cluster.create(namespace, workload('StatefulSet', 'idle', { spec: { replicas: 0 }, podSpec }));
  await untilRowsAreRight(t, 'the server was ready', ...workers);
  await untilPasses(async () => assert.deepEqual(ownLists(), before), 10_000);
  t.diagnostic(`Answers with 410 to the watches of pods: ${workers.map(expiries).join(', ')}`);
});

const long = { skip: !process.env['KUBESETS_LONG'] && notApplicable('only in long runs') };

test('shows the objects of a restored etcd, also if its version is already higher', long, async (t) => {
  await cluster.backUpEtcd();
  await overtake((await serverVersion()) + 100);
  await cluster.delete('statefulset', 'idle', namespace);
  await cluster.create(namespace, workload('StatefulSet', 'lost', { spec: { replicas: 0 }, podSpec }));
  for (const worker of workers) await untilPasses(() => assertRows(worker));
  const oldVersion = await serverVersion();
  await disconnectLaptop();
  await cluster.replaceControlPlane('backup');
  assert.ok(await cluster.get('statefulset', 'idle', namespace), 'the backup is in use');
  await untilRowsAreRight(t, 'the restored server was ready', admin, developer);
  await overtake(oldVersion);
  await link.network.listen();
  await untilRowsAreRight(t, 'the network returned', ...workers);
});
