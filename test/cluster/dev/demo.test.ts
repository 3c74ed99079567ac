import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';
import type { V1DaemonSet, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import { MongoClient } from 'mongodb';
import { etcdSocket } from '../../../dev/cluster/etcd.ts';
import { kwokObject } from '../../../dev/cluster/kwok.ts';
import { smallMemory } from '../../../dev/cluster/nodes.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { startDemoCluster } from '../../../dev/demo/demoCluster.ts';
import { brokenManifest } from '../../../dev/demo/shop.ts';
import { untilPasses } from '../../../dev/lib/waiting.ts';
import { fileRequests } from '../../../src/features/files/protocol.ts';
import type { Json } from '../../../src/kube/api/types.ts';
import { fluentd } from '../../../src/manifests/scaffold/fluentd.ts';
import { previewObjects } from '../../../src/manifests/scaffold/scaffold.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import { parseAmount, sumRequests } from '../../../src/state/needs/requests.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { isSetRow } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { testVolume } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';

const temp = await mkdtemp(join(tmpdir(), 'kube-sets-demo-'));
const usersFolder = await mkdtemp(join(temp, 'user-'));
const cluster = await (await startDemoCluster(temp, { nodes: 6 })).ready;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
after(async () => {
  worker.dispose();
  await cluster.stop();
  await rm(temp, { recursive: true });
});

await worker.client.show('sets', true);

const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'manual' };
const claim = {
  metadata: { name: 'data' },
  spec: { ...storage, resources: { requests: { storage: '1Gi' } } },
};
const container = { name: 'db', image: 'mongo:8.0', volumeMounts: [{ name: 'data', mountPath: '/data/db' }] };
await cluster.apply(
  {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'manual' },
    spec: { ...storage, capacity: { storage: '1Gi' }, hostPath: { path: usersFolder } },
  },
  workload('StatefulSet', 'db', {
    namespace: 'default',
    spec: { replicas: 1, volumeClaimTemplates: [claim] },
    podSpec: { containers: [container] },
  }),
);
await cluster.must(['wait', '--for=jsonpath={.status.readyReplicas}=1', 'statefulset/db', '--timeout=120s']);

test('a simulated pod of the demo runs no command, and names --real-node', async () => {
  const refusal = /This pod is simulated.*--real-node/;
  const marker = join(temp, 'marker');
  await assert.rejects(cluster.must(['exec', 'db-0', '--', 'touch', marker]), refusal);
  assert.ok(!existsSync(marker));

  const volume = await testVolume(worker, 'default', 'data-db-0');
  // Since Kubernetes 1.38, a policy refuses, and the server puts its name first.
  const hasPolicy = await cluster.get('validatingadmissionpolicy', 'simulated-pods');
  const message = hasPolicy ? refusal : new RegExp(`^${refusal.source}`);
  await assert.rejects(worker.client.request(fileRequests.reach, volume), { message });
});

test("KWOK's objects can't make the demo run a command", async () => {
  assert.doesNotMatch(await cluster.must(['get', 'customresourcedefinitions']), /execs/);
  const forward = kwokObject('ClusterPortForward', { name: 'shell' }, { forwards: [{ command: ['sh'] }] });
  await assert.rejects(cluster.create('', forward), /can't run a command/);
});

test('the demo neither writes to a hostPath nor deletes it', async () => {
  assert.deepEqual(await readdir(usersFolder), []);
  const spec = { persistentVolumeReclaimPolicy: 'Delete' };
  await assert.rejects(
    cluster.patch('persistentvolume', 'manual', undefined, { spec }),
    /folder of your computer/,
  );
});

/** Waits until the row of a set has this description. */
function untilRow(name: string, description: RegExp): Promise<void> {
  return untilPasses(async () => {
    const rows = (await worker.all('sets')).filter(isSetRow).map((row) => present(row));
    assert.match(rows.find(({ label }) => label === name)?.description ?? '', description);
  }, 120_000);
}

function startKubectl(...args: readonly string[]) {
  const child = spawn(cluster.kubectlPath, ['--kubeconfig', cluster.kubeconfig, ...args]);
  return { child, lines: createInterface({ input: child.stdout }) };
}

test('the namespace shop has two healthy sets and two broken ones, and a manifest repairs one', async () => {
  await untilRow('zookeeper', /^3\/3 ready/);
  await untilRow('node-exporter', /^6\/6 ready/);
  await untilRow('uploads', /^Storage class "fast-ssd"/);
  await untilRow('cache', /^Insufficient cpu/);
  const input = (await readFile(brokenManifest, 'utf8')).replace('cpu: 16', 'cpu: 4');
  await cluster.must(['apply', '-f', '-'], { input });
  await untilRow('cache', /^2\/2 ready/);
});

test('a healthy set has one container that was killed for memory hours ago', async () => {
  await untilRow('node-exporter', /^6\/6 ready/);
  const restarts = (await cluster.list<Json<V1Pod>>('pods', 'shop')).flatMap(({ metadata, spec, status }) =>
    (status?.containerStatuses ?? [])
      .filter(({ restartCount }) => restartCount)
      .map((own) => ({
        ...own,
        pod: metadata?.name ?? '',
        limits: spec?.containers?.[0]?.resources?.limits,
      })),
  );
  const lastState = { terminated: { reason: 'OOMKilled', exitCode: 137 } };
  assert.equal(restarts.length, 1);
  const [restart = assert.fail()] = restarts;
  assert.partialDeepStrictEqual(restart, { ready: true, restartCount: 1, lastState });
  assert.ok(restart.limits?.['memory']);
  const finished = new Date(restart.lastState?.terminated?.finishedAt ?? 0).getTime();
  assert.equal(Math.round((Date.now() - finished) / 3_600_000), 7);
  assert.match(await cluster.must(['-n', 'shop', 'logs', '--previous', restart.pod]), /is simulated/);
});

test('Fluentd fits beside all pods of the shop on a node that --real-node has made small', async () => {
  const [agent] = previewObjects(fluentd(), {})
    .filter(({ kind }) => kind === 'DaemonSet')
    .map((object) => (object.toJs() as Json<V1DaemonSet>).spec?.template);
  const shop = await cluster.list<Json<V1Pod>>('pods', 'shop');
  const isOfDaemonSet = ({ metadata }: Json<V1Pod>) => metadata?.ownerReferences?.[0]?.kind === 'DaemonSet';
  const pods = [agent, shop.find(isOfDaemonSet), ...shop.filter((pod) => !isOfDaemonSet(pod))];
  const requested = pods.reduce((sum, pod) => sum + sumRequests(pod?.spec ?? assert.fail(), 'memory'), 0);
  assert.ok(requested <= parseAmount(smallMemory), `${requested / 2 ** 20}Mi`);
});

test('the first plan of a backup refuses, and names --real-node', async () => {
  await untilRow('zookeeper', /^3\/3 ready/);
  for (const name of ['zookeeper', 'db']) {
    const sets = await worker.client.request(stateRequests.sets);
    const set = sets.find((one) => one.name === name) ?? assert.fail();
    const operation = { type: 'backUp', set, folder: '', image: 'busybox' } as const;
    await assert.rejects(worker.client.request(planRequests.plan, { target: set, operation }), {
      message: /simulated.*--real-node/,
    });
  }
});

test('a simulated pod says so in one line of its log, and when a port is forwarded', async () => {
  await untilRow('zookeeper', /^3\/3 ready/);
  const log = await cluster.must(['-n', 'shop', 'logs', 'zookeeper-1']);
  assert.match(log, /^This pod is simulated.*--real-node.*\n$/);
  const forward = cluster.must(['-n', 'shop', 'port-forward', 'zookeeper-1', ':2181']);
  await assert.rejects(forward, /Simulated pod.*--real-node/);
});

test("a port forward reaches MongoDB's server", async (t) => {
  const { child, lines } = startKubectl('port-forward', 'db-0', ':27017');
  t.after(() => child.kill());
  const [line] = (await once(lines, 'line')) as [string];
  await using client = new MongoClient(`mongodb://${/127\S+/.exec(line)?.[0]}/?directConnection=true`);
  assert.equal((await client.db().command({ ping: 1 }))['ok'], 1);
});

test("MongoDB's log is that of its server, ends with the pod, and starts again with the next one", async () => {
  const { child, lines } = startKubectl('logs', '--follow', 'db-0');
  const followed: string[] = [];
  const ended = once(child, 'close');
  await once(
    lines.on('line', (line) => followed.push(line)),
    'line',
  );
  await cluster.must(['delete', 'pod', 'db-0']);
  await ended;
  assert.match(followed.join('\n'), /"Waiting for connections"[^]*"Shutting down"/);
  const next = await untilPasses(() => cluster.must(['logs', 'db-0']));
  assert.match(next, /"Waiting for connections"/);
  assert.doesNotMatch(next, /"Shutting down"/);
});

test("a simulated pod waits for its ConfigMap, Secret and key, with the kubelet's reasons", async () => {
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'login', key: 'a' } } }];
  const podSpec = {
    containers: [{ name: 'app', image: 'app:1', env, volumeMounts: [{ name: 'files', mountPath: '/f' }] }],
    volumes: [{ name: 'files', configMap: { name: 'files' } }],
  };
  await cluster.apply(workload('StatefulSet', 'app', { namespace: 'default', podSpec }));
  await untilRow('app', /^ConfigMap "files" not found/);
  await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'files' } });
  await untilRow('app', /^Secret "login" not found/);
  await assert.rejects(cluster.must(['logs', 'app-0']), /waiting to start: CreateContainerConfigError/);
  await cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' } });
  await untilRow('app', /^Key "a" not in Secret "login"/);
  await cluster.patch('secret', 'login', 'default', { stringData: { a: 'b' } });
  await untilRow('app', /^1\/1 ready/);
});

test('a volume of the demo grows', async () => {
  await untilRow('zookeeper', /^3\/3 ready/);
  const spec = { resources: { requests: { storage: '7Gi' } } };
  await cluster.patch('pvc', 'data-zookeeper-1', 'shop', { spec });
  await untilPasses(async () => {
    const grown = await cluster.get<V1PersistentVolumeClaim>('pvc', 'data-zookeeper-1', 'shop');
    assert.equal(grown?.status?.capacity?.['storage'], '7Gi');
  });
});

test("etcd's sockets are in a folder that only its owner can enter", async () => {
  assert.equal((await stat(cluster.dir)).mode & 0o777, 0o700);
  for (const path of [etcdSocket(cluster.dir), join(cluster.dir, 'etcd-peer:0')])
    assert.ok((await stat(path)).isSocket(), path);
});
