import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { after, before, describe, test } from 'node:test';
import { MongoClient, type Collection } from 'mongodb';
import { nameRequests } from '../../../src/features/forward/byName/protocol.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { type Cluster } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { deployWithKubectl } from '../../support/scaffoldSecret.ts';
import { TestWorker } from '../../support/worker.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { realNodeCluster, skip, untilInitiated } from '../realNodeSupport.ts';

// The members of the scaffolded replica set run on a real kubelet, and find each other through the cluster's
// DNS.

const namespace = 'replica-set';
const hosts = [0, 1, 2].map((n) => `db-${n}.db.${namespace}.svc.cluster.local:27017`);

type Orders = Collection<{ _id: number }>;

/** Inserts documents until it is stopped. No insert may fail. */
class Writer {
  readonly acknowledged: number[] = [];
  #isRunning = true;
  readonly #done: Promise<void>;

  constructor(orders: Orders) {
    this.#done = this.#run(orders);
  }

  async #run(orders: Orders): Promise<void> {
    for (let _id = 0; this.#isRunning; _id++) {
      await orders.insertOne({ _id });
      this.acknowledged.push(_id);
      await sleep(20);
    }
  }

  /** Waits until the replica set acknowledges documents that are sent after this call. */
  async progress(): Promise<void> {
    const before = this.acknowledged.length;
    const next = eventually('an acknowledged insert', () => this.acknowledged.length > before + 1, 60_000);
    await Promise.race([next, this.#done]);
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
  }
}

interface Status {
  readonly members: readonly { readonly name: string; readonly stateStr: string }[];
}

describe('Connect by Name to a MongoDB replica set', { skip }, () => {
  let cluster: Cluster;
  let worker: TestWorker;

  const wait = (...args: readonly string[]): Promise<string> =>
    cluster.must(['-n', namespace, 'wait', '--timeout=300s', ...args]);

  before(async () => {
    cluster = await realNodeCluster();
    const answers = { name: 'db', namespace, replicas: 'replicaSet' };
    const { text } = scaffold(mongodb(), answers, (count) => randomBytes(count));
    for (const ordinal of [0, 1, 2]) await addDisk(cluster, namespace, `data-db-${ordinal}`);
    await deployWithKubectl(cluster, text);
    await wait('--for=jsonpath={.status.readyReplicas}=3', 'sts/db');
    await untilInitiated((...args) => cluster.must(['-n', namespace, ...args]), 'db');
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  });

  after(async () => {
    worker?.dispose();
    await cluster.removeNamespace(namespace);
    await cluster.stop();
  });

  /** Starts Connect by Name, copies the replica set's connection string, and returns that string. */
  async function connectionString(): Promise<string> {
    const { context } = await worker.client.request(stateRequests.where);
    const wanted = { context, namespaces: [namespace], namespace };
    const { id, localPort } = await worker.forwards.connectByName(wanted);
    const [set] = await worker.client.request(stateRequests.sets);
    assert.ok(set);
    const copied = { id, set, address: `localhost:${localPort}` };
    const { text, warnings } = await worker.client.request(nameRequests.connectionString, copied);
    assert.deepEqual(warnings, []);
    return text;
  }

  test('a driver discovers the members, and writes while the pod of the primary is re-created', async () => {
    const text = await connectionString();
    const [, password = ''] = /^mongodb:\/\/root:(\w+)@/.exec(text) ?? [];
    const start = `mongodb://root:${password}@${hosts.join(',')}/?replicaSet=rs0&proxyHost=localhost&`;
    assert.ok(text.startsWith(start), text);

    await using client = new MongoClient(text, { writeConcern: { w: 'majority' } });
    const admin = client.db('admin');
    const primary = async (): Promise<string> => String((await admin.command({ hello: 1 }))['me']);
    const writer = new Writer(client.db('shop').collection('orders'));
    await writer.progress();

    const previous = await primary();
    // With a secondary as its only seed, the driver must discover the primary and reach it by name.
    const secondary = hosts.find((host) => host !== previous) ?? '';
    await using seeded = new MongoClient(text.replace(hosts.join(), secondary));
    assert.equal((await seeded.db('admin').command({ hello: 1 }))['me'], previous);

    const [pod = ''] = previous.split('.');
    await cluster.must(['-n', namespace, 'delete', 'pod', pod]);
    await writer.progress();
    assert.notEqual(await primary(), previous);

    await wait('--for=jsonpath={.status.readyReplicas}=3', 'sts/db');
    await eventually(
      'the re-created member follows the new primary',
      async () => {
        const { members } = (await admin.command({ replSetGetStatus: 1 })) as unknown as Status;
        return members.some(({ name, stateStr }) => name === previous && stateStr === 'SECONDARY');
      },
      60_000,
    );
    await writer.progress();
    await writer.stop();

    // The re-created member has the same name. Connect directly to it to check that the documents are still
    // on its volume.
    const only = text.replace(hosts.join(), previous);
    await using member = new MongoClient(only, { directConnection: true, readPreference: 'secondary' });
    for (const each of [client, member]) {
      const orders: Orders = each.db('shop').collection('orders');
      await eventually('all acknowledged documents', async () => {
        const stored = new Set((await orders.find().toArray()).map(({ _id }) => _id));
        return writer.acknowledged.every((_id) => stored.has(_id));
      });
    }
  });
});
