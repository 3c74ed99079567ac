import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { V1StatefulSet } from '@kubernetes/client-node';
import { loadAll } from 'js-yaml';
import { MongoClient } from 'mongodb';
import pg from 'pg';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { postgresql } from '../../../src/manifests/scaffold/postgresql.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestWorker } from '../../support/worker.ts';
import { applying } from './clientSupport.ts';
import { perform, riskCodes } from './commandSupport.ts';
import { type Manifest, written } from './deleteSupport.ts';

/** Each function adds a row, and returns the number of rows. */
async function addToMongo(uri: string): Promise<number> {
  await using client = new MongoClient(uri);
  const orders = client.db('shop').collection('orders');
  await orders.insertOne({});
  return await orders.countDocuments();
}

export async function addToPostgres(connectionString: string): Promise<number> {
  const client = new pg.Client({ connectionString });
  await client.connect();
  try {
    await client.query('CREATE TABLE IF NOT EXISTS orders (n int); INSERT INTO orders VALUES (1)');
    return (await client.query('SELECT * FROM orders')).rows.length;
  } finally {
    await client.end();
  }
}

export const databases = [
  [mongodb(), 27017, addToMongo],
  [postgresql(), 5432, addToPostgres],
] as const;

/** Returns a user who shares nothing with another one, except the cluster. */
export function colleague(t: TestContext, cluster: Cluster, namespace: string) {
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  const isRolledOut = ({ metadata, spec, status }: V1StatefulSet): boolean =>
    status?.observedGeneration === metadata?.generation &&
    status?.currentRevision === status?.updateRevision &&
    status?.readyReplicas === spec?.replicas;
  return {
    worker,
    async apply(text: string): Promise<void> {
      const plan = await perform(worker, applying(namespace, ...(loadAll(text) as Manifest[]).map(written)));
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
