import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import type { V1StatefulSet } from '@kubernetes/client-node';
import { loadAll } from 'js-yaml';
import { MongoClient } from 'mongodb';
import pg from 'pg';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { postgresql } from '../../../src/manifests/scaffold/postgresql.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { lookUpCause } from '../../../src/state/causes/cause.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { applying } from './clientSupport.ts';
import { perform, riskCodes } from './commandSupport.ts';
import { deleting, type Manifest, written } from './deleteSupport.ts';

/** Each function adds a row, and returns the number of rows. */
async function addToMongo(uri: string): Promise<number> {
  await using client = new MongoClient(uri);
  const orders = client.db('shop').collection('orders');
  await orders.insertOne({});
  return await orders.countDocuments();
}

async function addToPostgres(connectionString: string): Promise<number> {
  const client = new pg.Client({ connectionString });
  await client.connect();
  try {
    await client.query('CREATE TABLE IF NOT EXISTS orders (n int); INSERT INTO orders VALUES (1)');
    return (await client.query('SELECT * FROM orders')).rows.length;
  } finally {
    await client.end();
  }
}

describe('generated passwords with real databases', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await realNodeCluster();
  });
  after(() => cluster.stop());

  /** Returns a user who shares nothing with another one, except the cluster. */
  function colleague(t: TestContext, namespace: string) {
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => worker.dispose());
    const isRolledOut = ({ metadata, status }: V1StatefulSet): boolean =>
      status?.observedGeneration === metadata?.generation &&
      status?.currentRevision === status?.updateRevision &&
      status?.readyReplicas === 1;
    return {
      worker,
      async apply(text: string): Promise<void> {
        const plan = await perform(
          worker,
          applying(namespace, ...(loadAll(text) as Manifest[]).map(written)),
        );
        assert.doesNotMatch(riskCodes(plan).join(), /password|obstacle/);
        const check = async () => (await cluster.list<V1StatefulSet>('sts', namespace)).some(isRolledOut);
        await eventually('the rollout', check, 300_000, 500);
      },
      async copyConnectionString(remotePort: number): Promise<string> {
        await worker.client.show('sets', true);
        await eventually('the pod to be listed', async () =>
          (await worker.all('sets')).some(({ type }) => type === 'ordinal'),
        );
        const { context } = await worker.client.request(stateRequests.where);
        const member = { type: 'ordinal', set: 'db', ordinal: 0 } as const;
        const identity = { context, namespace, member, remotePort };
        const { id, localPort } = await worker.forwards.start({ identity, localPort: 0 });
        const address = `127.0.0.1:${localPort}`;
        return (await worker.client.request(forwardRequests.connectionString, { id, address })).text;
      },
    };
  }

  for (const [system, port, addRow] of [
    [mongodb(), 27017, addToMongo],
    [postgresql(), 5432, addToPostgres],
  ] as const) {
    test(`a colleague reads the data of ${system.title} that Keep Claims has left`, async (t) => {
      const namespace = `kept-${system.id}`;
      t.after(() => cluster.removeNamespace(namespace));
      await addDisk(cluster, namespace, 'data-db-0');
      const { text } = scaffold(system, { name: 'db', namespace }, randomBytes);
      const [first, second] = [colleague(t, namespace), colleague(t, namespace)];
      await first.apply(text);
      assert.equal(await addRow(await first.copyConnectionString(port)), 1);
      await perform(first.worker, deleting(namespace, loadAll(text) as Manifest[], 'data'));
      const isGone = async () => (await cluster.list('pods', namespace)).length === 0;
      await eventually('the pod to end', isGone, 120_000);

      await second.apply(text);
      assert.equal(await addRow(await second.copyConnectionString(port)), 2);
    });
  }

  test('a scaffold replaces a manifest whose Secret is in a second file, and keeps its password', async (t) => {
    const namespace = 'pair';
    t.after(() => cluster.removeNamespace(namespace));
    await addDisk(cluster, namespace, 'data-db-0');
    const read = (name: string) => readFile(join(import.meta.dirname, '../../fixtures/scaffoldPair', name));
    const user = colleague(t, namespace);
    await user.apply([await read('db.yaml'), await read('db_secret.yaml')].join('---\n'));
    assert.equal(await addToPostgres(await user.copyConnectionString(5432)), 1);

    await user.apply(scaffold(postgresql(), { name: 'db', namespace }, randomBytes).text);
    const uri = await colleague(t, namespace).copyConnectionString(5432);
    assert.match(uri, /^postgresql:\/\/app:madeUpPassword1@/);
    assert.equal(await addToPostgres(uri), 2);
  });

  test('the cause of a missing Secret names both ways to generate it', async (t) => {
    const namespace = 'no-secret';
    t.after(() => cluster.removeNamespace(namespace));
    await addDisk(cluster, namespace, 'data-db-0');
    const { text } = scaffold(postgresql(), { name: 'db', namespace }, randomBytes);
    await cluster.must(['apply', '-f', '-'], { input: text });
    const { worker } = colleague(t, namespace);
    await worker.client.show('sets', true);
    await untilPasses(async () => {
      const rows = (await worker.all('sets')).filter((row) => row.type === 'ordinal');
      const { summary, remedy } = lookUpCause(rows[0]?.reasons[0] ?? assert.fail('No cause'));
      assert.equal(summary, 'Secret "db-credentials" not found');
      assert.match(remedy, /Apply Manifest, or with "kubectl create secret"/);
    }, 120_000);
  });
});
