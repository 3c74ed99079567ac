import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { after, before, describe, test } from 'node:test';
import { MongoClient } from 'mongodb';
import { exclusiveCluster, testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { hasMongo } from '../../../dev/cluster/mongo.ts';
import { freePorts } from '../../../dev/cluster/processes.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';

const fromSecret = (key: string): object => ({ secretKeyRef: { name: 'mongodb-root', key } });

const database = (namespace: string): readonly object[] => [
  {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'mongodb-root', namespace },
    stringData: { username: 'root', password: 'a p@ss' },
  },
  workload('StatefulSet', 'mongodb', {
    namespace,
    spec: {
      serviceName: 'mongodb',
      replicas: 2,
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
        },
      ],
    },
    podSpec: {
      containers: [
        {
          name: 'mongodb',
          image: 'mongo:8.0.29',
          ports: [{ containerPort: 27017 }],
          env: [
            { name: 'MONGO_INITDB_ROOT_USERNAME', valueFrom: fromSecret('username') },
            { name: 'MONGO_INITDB_ROOT_PASSWORD', valueFrom: fromSecret('password') },
          ],
          volumeMounts: [{ name: 'data', mountPath: '/data/db' }],
        },
      ],
    },
  }),
];

const skip = !(await hasMongo(console.error)) && 'MongoDB is required';

describe('a simulated MongoDB', { concurrency: false, skip }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await exclusiveCluster({ databases: true });
  });
  after(() => cluster.stop());

  /** Runs `work` with a client that is connected to one pod through a port forward. */
  async function connected<T>(
    namespace: string,
    pod: string,
    work: (client: MongoClient) => Promise<T>,
  ): Promise<T> {
    const [port = 0] = await freePorts(1);
    const where = ['--kubeconfig', cluster.kubeconfig, '-n', namespace];
    const forward = spawn(cluster.kubectlPath, [...where, 'port-forward', pod, `${port}:27017`]);
    let output = '';
    forward.stdout.on('data', (data: Buffer) => (output += data.toString()));
    await eventually('port-forward to listen', () => output.includes('Forwarding'), 30_000);
    const client = new MongoClient(`mongodb://root:a%20p%40ss@127.0.0.1:${port}/?directConnection=true`, {
      serverSelectionTimeoutMS: 5000,
    });
    try {
      return await work(client);
    } finally {
      await client.close();
      forward.kill();
    }
  }

  const count = (client: MongoClient): Promise<number> =>
    client.db('shop').collection('orders').countDocuments();
  const uid = async (namespace: string, pod: string): Promise<string | undefined> =>
    (await cluster.get<{ metadata: { uid: string } }>('pod', pod, namespace))?.metadata.uid;

  test('starts once its Secret exists', async () => {
    await using space = await testNamespace(cluster, 'late-secret');
    const [secret = {}, set = {}] = database(space.name);
    const wait = (condition: string) =>
      cluster.must(['-n', space.name, 'wait', `--for=${condition}`, 'pod/mongodb-0', '--timeout=60s']);
    await cluster.apply(set);
    await wait('create');
    await wait('jsonpath={.status.startTime}');
    await cluster.apply(secret);
    await wait('condition=Ready');
    assert.equal(await connected(space.name, 'mongodb-0', count), 0);
  });

  test("keeps each pod's data on its own volume, and requires the password", async () => {
    await using space = await testNamespace(cluster, 'db');
    await cluster.apply(...database(space.name));
    const ready = [
      '-n',
      space.name,
      'wait',
      '--for=jsonpath={.status.readyReplicas}=2',
      'sts/mongodb',
      '--timeout=60s',
    ];
    await cluster.must(ready);
    await connected(space.name, 'mongodb-0', async (client) => {
      await client
        .db('shop')
        .collection('orders')
        .insertMany([{ n: 1 }, { n: 2 }, { n: 3 }]);
    });
    assert.equal(await connected(space.name, 'mongodb-0', count), 3);
    assert.equal(await connected(space.name, 'mongodb-1', count), 0);

    const before = await uid(space.name, 'mongodb-0');
    await cluster.must(['-n', space.name, 'delete', 'pod', 'mongodb-0']);
    await eventually(
      'mongodb-0 to be re-created',
      async () => ![undefined, before].includes(await uid(space.name, 'mongodb-0')),
      20_000,
    );
    await cluster.must(ready);
    assert.equal(await connected(space.name, 'mongodb-0', count), 3);

    await assert.rejects(
      connected(space.name, 'mongodb-0', async (client) => {
        const { host, port } = client.options.hosts[0] as { host: string; port: number };
        await using anonymous = new MongoClient(`mongodb://${host}:${port}/?directConnection=true`);
        return await count(anonymous);
      }),
      /requires authentication/,
    );
  });
});
