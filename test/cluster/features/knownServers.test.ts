import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { after, describe, test } from 'node:test';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import type { Answers } from '../../../src/manifests/scaffold/definition.ts';
import { present } from '../../../src/views/text/present.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { planOf } from '../operations/commandSupport.ts';
import { Deployment } from '../systems/deployment.ts';

// What forwards, connection strings and plans conclude from the objects of well-known servers. The pods are
// simulated: the tests in ../systems run the programs.

const cluster = await sharedCluster();
after(() => cluster.stop());

let count = 0;

async function deployed(id: string, answers: Answers = {}): Promise<Deployment> {
  const deployment = new Deployment(cluster, id, {
    namespace: `known-${process.pid}-${count++}`,
    ...answers,
  });
  after(() => deployment.worker.dispose());
  await deployment.create();
  return deployment;
}

test('Port Forward All uses the ports that Kafka advertises, and no others', async () => {
  const kafka = await deployed('kafka', { shape: 'cluster' });
  {
    await using other = createServer((socket) => socket.destroy()).listen(19101, '127.0.0.1');
    await once(other, 'listening');
    await assert.rejects(kafka.forwardAll('kafka-broker', 9094), {
      code: 'port-taken',
      remedy: /Kafka sends its clients/,
    });
  }
  const { id } = await kafka.forwardAll('kafka-broker', 9094);
  const row = await kafka.forward(id, 'to be inspected', (rows) =>
    rows.every(({ system }) => system === 'kafka'),
  );
  assert.deepEqual(await kafka.copy(row), {
    text: 'localhost:19100,localhost:19101,localhost:19102',
    warnings: [],
  });
  assert.match(fake.texts('status').join(), /^Copied address of (?!.*credentials)/);
  assert.equal(present(row).description, 'Listening');

  const { identity } = kafka.worker.forwards.started.get(id) ?? assert.fail();
  const moved = await kafka.worker.forwards.start({ identity, localPort: 0 });
  const closed = await kafka.forward(moved.id, 'to close', (rows) =>
    rows.every(({ state }) => state.type === 'closed'),
  );
  assert.match(
    present(closed).description ?? '',
    // The ports that follow a random one can be taken, which the row says first.
    /(?:^| · )Closed: Wrong local port: Kafka sends its clients to port 19100\./,
  );

  const wrong = await kafka.worker.forwards.start({
    identity: { ...identity, remotePort: 9092 },
    localPort: 0,
  });
  const warned = await kafka.forward(
    wrong.id,
    'to have a warning',
    ([first]) => first?.warning !== undefined,
  );
  assert.match(present(warned).description ?? '', /^Wrong listener: forward port 9094 instead\./);
  assert.equal((await kafka.copy(warned)).warnings.join().match(/Wrong listener/g)?.length, 1);
  await cluster.removeNamespace(kafka.namespace);
});

/** Scaffolds, each with sets, numbers of replicas, and the warning that scaling to them causes. */
const scalings = [
  [
    'postgresql',
    {},
    [['postgresql', 2, /^separate-servers: postgresql: The pods will be 2 separate PostgreSQL servers/]],
  ],
  ['kafka', {}, [['kafka', 2, /^members: kafka: Pods that KAFKA_CONTROLLER_QUORUM_VOTERS .* 1 of 2/]]],
  [
    'kafka',
    { shape: 'cluster' },
    [
      ['kafka-controller', 4, /^members: .* lists 3 of 4/],
      ['kafka-broker', 4, /^$/],
      ['kafka-broker', 2, /^members: .*kafka-reassign-partitions/],
    ],
  ],
  [
    'zookeeper',
    {},
    [
      ['zookeeper', 4, /^members: zookeeper: Pods that ZOO_SERVERS .* 3 of 4/],
      ['zookeeper', 2, /^members: zookeeper: ZOO_SERVERS lists 3 pods, but replicas is 2/],
      ['zookeeper', 0, /^$/],
    ],
  ],
  ['cassandra', { replicas: '3' }, [['cassandra', 2, /^members: .*nodetool decommission/]]],
  ['mongodb', { replicas: 'replicaSet' }, [['mongodb', 5, /^members: .*rs\.add\(\)/]]],
] as const;

for (const [id, answers, cases] of scalings) {
  test(`plans scaling ${id} ${JSON.stringify(answers)}`, async (t) => {
    const deployment = await deployed(id, answers);
    t.after(() => cluster.removeNamespace(deployment.namespace));
    for (const [name, replicas, expected] of cases) {
      await t.test(`${name} to ${replicas}`, async () => {
        const set = await deployment.set(name);
        const { risks } = await planOf(deployment.worker, { type: 'scale', set, replicas });
        const named = risks.filter(({ code }) => code === 'members' || code === 'separate-servers');
        assert.match(named.map(({ code, message }) => `${code}: ${message}`).join(), expected);
      });
    }
  });
}

const secrets = '/opt/bitnami/secrets';
const mounted = (volume: object, mount: object = {}) => ({
  volumeMounts: [{ name: 'secrets', mountPath: `${secrets}/`, ...mount }],
  volumes: [{ name: 'secrets', ...volume }],
});

interface Example {
  readonly image: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly envFrom?: readonly object[];
  readonly volumeMounts?: readonly object[];
  readonly volumes?: readonly object[];
  readonly text: string;
  readonly warning?: RegExp;
  readonly mayNeedLogin?: true;
}

const examples: Readonly<Record<string, Example>> = {
  'a mounted Secret': {
    image: 'bitnami/mongodb',
    env: { MONGODB_ROOT_USER: 'root', MONGODB_ROOT_PASSWORD_FILE: `${secrets}/password` },
    ...mounted({ secret: { secretName: 'db' } }),
    text: 'mongodb://root:s%2F1@host:1/?directConnection=true',
  },
  'a member of a replica set': {
    image: 'bitnami/mongodb',
    env: { MONGODB_REPLICA_SET_NAME: 'rs0', MONGODB_ROOT_PASSWORD: 's' },
    text: 'mongodb://root:s@host:1/?directConnection=true',
    warning: /^A port forward reaches only one member .* Connect by Name follows the primary\.$/,
  },
  'the items of a Secret': {
    image: 'bitnami/mysql',
    env: { MYSQL_ROOT_PASSWORD_FILE: `${secrets}/other`, MYSQL_DATABASE: 'shop' },
    ...mounted({ secret: { secretName: 'db', items: [{ key: 'password', path: 'other' }] } }),
    text: 'mysql://root:s%2F1@host:1/shop',
  },
  'a projected volume': {
    image: 'bitnami/redis',
    env: { FOLDER: secrets, REDIS_PASSWORD_FILE: '$(FOLDER)/password' },
    ...mounted({
      projected: { sources: [{ configMap: { name: 'none', optional: true } }, { secret: { name: 'db' } }] },
    }),
    text: 'redis://default:s%2F1@host:1',
  },
  'a subPath': {
    image: 'bitnami/postgresql',
    env: { POSTGRES_PASSWORD_FILE: '/run/login' },
    ...mounted({ secret: { secretName: 'db' } }, { mountPath: '/run/login', subPath: 'password' }),
    text: 'postgresql://postgres:s%2F1@host:1/postgres',
  },
  envFrom: {
    image: 'postgres',
    envFrom: [{ prefix: 'POSTGRES_', secretRef: { name: 'db' } }],
    text: 'postgresql://postgres:s2@host:1/postgres',
  },
  'a file that another program writes': {
    image: 'postgres',
    env: { POSTGRES_PASSWORD_FILE: `${secrets}/password` },
    ...mounted({ emptyDir: {} }),
    text: 'postgresql://postgres@host:1/postgres',
    warning: /^No password was found in container main/,
  },
  'a deleted Secret': {
    image: 'postgres',
    envFrom: [{ secretRef: { name: 'deleted' } }],
    text: 'postgresql://postgres@host:1/postgres',
    warning: /^Secret deleted doesn't exist/,
  },
  'a system without URLs': {
    image: 'bitnami/cassandra',
    env: { CASSANDRA_PASSWORD_FILE: `${secrets}/password` },
    text: 'host:1',
    warning: /^No credentials: .* CASSANDRA_PASSWORD_FILE/,
    mayNeedLogin: true,
  },
  'no authentication': { image: 'zookeeper', text: 'host:1' },
  'authentication without a known password': {
    image: 'zookeeper',
    env: { SERVER_JVMFLAGS: '-Djava.security.auth.login.config=/conf/jaas.conf' },
    text: 'host:1',
    mayNeedLogin: true,
  },
};

describe('connection strings', { concurrency: 4 }, () => {
  for (const [
    title,
    { image, env = {}, volumes, text, warning = /^$/, mayNeedLogin = false, ...rest },
  ] of Object.entries(examples)) {
    test(`copies the connection string of a pod with ${title}`, async (t) => {
      await using namespace = await testNamespace(cluster, 'strings');
      const container = {
        name: 'main',
        image,
        env: Object.entries(env).map(([name, value]) => ({ name, value })),
        ...rest,
      };
      await cluster.create(
        namespace.name,
        {
          apiVersion: 'v1',
          kind: 'Secret',
          metadata: { name: 'db' },
          stringData: { password: 's/1\n', PASSWORD: 's2' },
        },
        {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: 'db', labels: { 'controller-revision-hash': 'a' } },
          spec: { containers: [container], volumes },
        },
      );
      const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
      t.after(() => worker.dispose());
      const identity = {
        context: 'kube-sets',
        namespace: namespace.name,
        member: { type: 'pod', name: 'db' },
        remotePort: 1,
      } as const;
      const { id } = await worker.forwards.start({ identity, localPort: 0 });
      await eventually('the pod runs', async () =>
        (await worker.client.request(forwardRequests.forwards)).some(
          (row) => row.type === 'forward' && row.state.type === 'listening',
        ),
      );
      const copied = await worker.client.request(forwardRequests.connectionString, { id, address: 'host:1' });
      assert.equal(copied.text, text);
      if (copied.isAddress) assert.equal(copied.mayNeedLogin, mayNeedLogin);
      assert.match(copied.warnings.join(), warning);
    });
  }
});
