import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import type { CoreV1Event, V1Pod } from '@kubernetes/client-node';
import { MongoClient } from 'mongodb';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { layout } from '../../../dev/cluster/realNode/layout.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { nameRequests } from '../../../src/features/forward/byName/protocol.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { recommended } from '../../../src/systems/images.ts';
import { applyManifest } from '../../support/scaffoldEdits.ts';
import { deployWithKubectl } from '../../support/scaffoldSecret.ts';
import { TestWorker } from '../../support/worker.ts';
import { perform } from '../operations/commandSupport.ts';
import { realNodeCluster, skip, untilInitiated } from '../realNodeSupport.ts';
import { clientOf } from '../support.ts';

const run = promisify(execFile);

const namespace = 'replica-set-upgrade';
const { tag } = recommended('mongodb');
const nextTag = tag.replace(/\d+$/, (patch) => String(Number(patch) + 1));
const answers = { name: 'db', namespace, replicas: 'replicaSet' };
const text = scaffold(mongodb(), answers, randomBytes).text.replace(
  '"--replSet"',
  '"--setParameter=enableTestCommands=1", $&',
);
const withPortCheck = text.replace(/exec:\n[^]*?(?=\n +periodSeconds)/, 'tcpSocket: { port: mongodb }');

describe('the scaffold of a MongoDB replica set', { skip }, () => {
  let cluster: Cluster;
  let worker: TestWorker;
  let set: SetRef;
  let connectionString: string;
  let stored = 0;

  const kubectl = (...args: readonly string[]): Promise<string> => cluster.must(['-n', namespace, ...args]);

  async function addNextTag(): Promise<void> {
    const { stdout } = await run('pgrep', ['-of', `^${join(layout(cluster.dir).folder, 'kubelet-binary')}`]);
    const names = [tag, nextTag].map((each) => `docker.io/library/mongo:${each}`);
    const ctr = ['ctr', '--namespace', 'k8s.io', 'images', 'tag', '--force', ...names];
    await run('nsenter', ['--mount', '--target', stdout.trim(), ...ctr]);
  }

  async function untilRunning(expectedTag: string): Promise<void> {
    const isDone = ({ metadata, spec, status }: V1Pod): boolean | undefined =>
      !metadata?.deletionTimestamp &&
      spec?.containers.every(({ image }) => image?.endsWith(`:${expectedTag}`)) &&
      status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
    await eventually(
      `three ready pods with ${expectedTag}`,
      async () => (await cluster.list<V1Pod>('pods', namespace)).filter(isDone).length === 3,
      420_000,
      1_000,
    );
    await untilInitiated(kubectl, 'db');
  }

  /** Writes an order to all three members, and expects to find all earlier ones. */
  async function assertWorks(): Promise<void> {
    await using client = new MongoClient(connectionString, { serverSelectionTimeoutMS: 90_000 });
    const orders = client.db('shop').collection<{ _id: number }>('orders');
    await orders.insertOne({ _id: stored++ }, { writeConcern: { w: 3, wtimeoutMS: 120_000 } });
    assert.equal(await orders.countDocuments(), stored);
  }

  async function stopAndStart(): Promise<void> {
    await kubectl('scale', 'statefulset/db', '--replicas=0');
    await eventually('no pods', async () => (await cluster.list('pods', namespace)).length === 0, 300_000);
    await kubectl('scale', 'statefulset/db', '--replicas=3');
    await untilRunning(tag);
  }

  /** Makes every initial sync from a member hang, until that member restarts. */
  async function holdSyncsFrom(ordinal: number): Promise<void> {
    const only = connectionString.replace(/(?<=@)[^/]+/, (hosts) => hosts.split(',')[ordinal] ?? '');
    await using member = new MongoClient(only, { directConnection: true });
    await member.db('admin').command({ configureFailPoint: 'hangBeforeListDatabases', mode: 'alwaysOn' });
  }

  before(async () => {
    cluster = await realNodeCluster();
    await addNextTag();
    for (const ordinal of [0, 1, 2]) await addDisk(cluster, namespace, `data-db-${ordinal}`);
    await deployWithKubectl(cluster, withPortCheck);
    await untilRunning(tag);
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    const { context } = await worker.client.request(stateRequests.where);
    const wanted = { context, namespaces: [namespace], namespace };
    const { id, localPort } = await worker.forwards.connectByName(wanted);
    set = (await worker.client.request(stateRequests.sets))[0] ?? assert.fail();
    const copied = { id, set, address: `localhost:${localPort}` };
    connectionString = (await worker.client.request(nameRequests.connectionString, copied)).text;
    await assertWorks();
  });

  after(async () => {
    worker?.dispose();
    await cluster.removeNamespace(namespace);
    await cluster.stop();
  });

  test('can be applied over a replica set whose readiness probe checks only the port', async (t) => {
    assert.notEqual(withPortCheck, text);
    const client = await clientOf(cluster.kubeconfig);
    t.after(() => client.dispose());
    await applyManifest(client, namespace, text);
    await kubectl('rollout', 'status', 'statefulset/db', '--timeout=420s');
    const { spec } = (await cluster.get<V1Pod>('pod', 'db-0', namespace)) ?? assert.fail();
    assert.ok(spec?.containers[0]?.readinessProbe?.exec);
    await assertWorks();
  });

  test('keeps its data and accepts writes after an upgrade', async (t) => {
    const client = await clientOf(cluster.kubeconfig);
    t.after(() => client.dispose());
    await applyManifest(client, namespace, text.replaceAll(tag, nextTag));
    await untilRunning(nextTag);
    await assertWorks();
  });

  test('keeps its data and accepts writes after a rollback', async () => {
    await perform(worker, { type: 'rollBack', set });
    await untilRunning(tag);
    await assertWorks();
  });

  test('starts again after it was scaled to 0', async () => {
    await stopAndStart();
    await assertWorks();
  });

  test("isn't ready while a replaced volume syncs, and starts again if it is stopped meanwhile", async () => {
    for (const ordinal of [1, 2]) await holdSyncsFrom(ordinal);
    const firstPod = () => cluster.get<V1Pod>('pod', 'db-0', namespace);
    const oldUid = (await firstPod())?.metadata?.uid;
    const claims = [{ namespace, name: 'data-db-0' }];
    await perform(worker, { type: 'replaceVolume', set, ordinal: 0, claims });

    await using client = new MongoClient(connectionString);
    const isSyncing = async (): Promise<boolean> => {
      const pod = await firstPod();
      if (!pod || pod.metadata?.uid === oldUid) return false;
      assert.ok(!pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'));
      const { members } = await client.db('admin').command({ replSetGetStatus: 1 });
      const events = await cluster.list<CoreV1Event>('events', namespace);
      const hasFailedTwice = ({ involvedObject, message = '', count = 0 }: CoreV1Event): boolean =>
        involvedObject.uid === pod.metadata?.uid && message.includes('syncing or recovering') && count > 1;
      return (members as { stateStr: string }[])[0]?.stateStr === 'STARTUP2' && events.some(hasFailedTwice);
    };
    await eventually('the initial sync of db-0', isSyncing, 300_000, 500);

    await stopAndStart();
    await assertWorks();
  });

  test('initiates nothing if the first member has an empty volume and the password has changed', async () => {
    await kubectl('patch', 'secret', 'db-root', '--patch={"stringData":{"password":"onlyInSecret"}}');
    const claims = [{ namespace, name: 'data-db-0' }];
    await perform(worker, { type: 'replaceVolume', set, ordinal: 0, claims });
    // The third pod checks again when it starts.
    await kubectl('delete', 'pod', 'db-2');
    await untilRunning(tag);
    await assertWorks();
  });
});
