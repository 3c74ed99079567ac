import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Container, V1PodSpec } from '@kubernetes/client-node';
import { load } from 'js-yaml';
import { testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { kafka } from '../../../dev/cluster/realNode/images/kafka/image.ts';
import { mongo } from '../../../dev/cluster/realNode/images/mongo/image.ts';
import { mysql } from '../../../dev/cluster/realNode/images/mysql/image.ts';
import { nginx } from '../../../dev/cluster/realNode/images/nginx/image.ts';
import { postgres } from '../../../dev/cluster/realNode/images/postgres/image.ts';
import { rabbitmq } from '../../../dev/cluster/realNode/images/rabbitmq/image.ts';
import { redis } from '../../../dev/cluster/realNode/images/redis/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { READ_THE_LOG, statuses } from '../../support/causeCases.ts';
import { restrictedSet } from '../../support/repairSets.ts';
import { fixed } from '../../unit/manifests/lint/support.ts';
import { isReady, type Pod } from '../controllers.ts';
import { performWith } from '../operations/clientSupport.ts';
import { clientOf } from '../support.ts';

export interface Program {
  readonly container: Partial<V1Container>;
  readonly pod?: Partial<V1PodSpec>;
  /** A script that stores the text `order-1`. */
  readonly write: string;
  /** A script that prints what was stored. */
  readonly read: string;
}

export const variables = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));
export const passwordIn = (name: string) => ({
  name,
  valueFrom: { secretKeyRef: { name: 'db', key: 'password' } },
});
export const dataAt = (mountPath: string) => ({ name: 'data', mountPath });
const listensOn = (port: number) => ({ tcpSocket: { port }, periodSeconds: 2 });
const passes = (script: string) => ({
  exec: { command: ['sh', '-c', script] },
  periodSeconds: 3,
  timeoutSeconds: 10,
});

export const PASSWORD = 'firstpassword';
export const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';

const insert = `"CREATE TABLE orders (id varchar(20)); INSERT INTO orders VALUES ('order-1')"`;
// PostgreSQL asks for no password on the loopback address.
const psql = 'PGPASSWORD=$POSTGRES_PASSWORD psql -h $(hostname -i) -U postgres -c';
const mysqlClient = 'mysql -h 127.0.0.1 -u root -p$MYSQL_ROOT_PASSWORD shop -e';
const mongosh = 'HOME=/tmp mongosh --quiet -u root -p $MONGO_INITDB_ROOT_PASSWORD --eval';
const kafkaConfigs =
  "java -XX:TieredStopAtLevel=1 -cp '/opt/lib/*' kafka.admin.ConfigCommand --bootstrap-server localhost:9092 --entity-type clients";

/** Returns the variable with nginx's configuration. If it runs as root, its workers switch to `nobody`. */
export function nginxListeningOn(address: string, { hasWorkers = false } = {}) {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  const http = `access_log off; ${paths.join(' ')} server { listen ${address}; return 200 up; }`;
  const processes = hasWorkers ? '' : 'master_process off; user root;';
  const main = `daemon off; ${processes} pid nginx.pid; error_log stderr; events {}`;
  return variables({ CONFIG: `${main} http { ${http} }` });
}

export const programs = {
  postgres: {
    container: {
      image: postgres.name,
      env: [passwordIn('POSTGRES_PASSWORD')],
      volumeMounts: [dataAt('/var/lib/postgresql')],
      readinessProbe: passes(`${psql} 'SELECT 1'`),
    },
    write: `${psql} ${insert}`,
    read: `${psql} 'SELECT id FROM orders'`,
  },
  mysql: {
    container: {
      image: mysql.name,
      env: [
        passwordIn('MYSQL_ROOT_PASSWORD'),
        ...variables({ MYSQL_DATABASE: 'shop', MYSQL_USER: 'shop', MYSQL_PASSWORD: 'example' }),
      ],
      volumeMounts: [{ ...dataAt('/var/lib/mysql'), subPath: 'mysql' }],
      readinessProbe: passes(`${mysqlClient} 'SELECT 1'`),
    },
    write: `${mysqlClient} ${insert}`,
    read: `${mysqlClient} 'SELECT id FROM orders'`,
  },
  mongo: {
    container: {
      image: mongo.name,
      env: [
        passwordIn('MONGO_INITDB_ROOT_PASSWORD'),
        ...variables({ MONGO_INITDB_ROOT_USERNAME: 'root', GLIBC_TUNABLES: 'glibc.pthread.rseq=1' }),
      ],
      volumeMounts: [dataAt('/data/db')],
      readinessProbe: listensOn(27017),
    },
    write: `${mongosh} 'db.orders.insertOne({ _id: "order-1" }, { writeConcern: { j: true } })'`,
    read: `${mongosh} 'db.orders.findOne()'`,
  },
  redis: {
    container: {
      image: redis.name,
      volumeMounts: [dataAt('/data')],
      readinessProbe: passes('redis-cli -e PING'),
    },
    write: 'redis-cli -e SADD orders order-1',
    read: 'redis-cli -e SMEMBERS orders',
  },
  kafka: {
    container: {
      image: kafka.name,
      env: variables({
        CLUSTER_ID,
        KAFKA_NODE_ID: '0',
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_CONTROLLER_QUORUM_VOTERS: '0@localhost:9093',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://localhost:9093',
        KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092',
        KAFKA_LOG_DIRS: '/var/lib/kafka/data/logs',
        KAFKA_HEAP_OPTS: '-Xmx256m -XX:TieredStopAtLevel=1',
      }),
      volumeMounts: [dataAt('/var/lib/kafka/data')],
      readinessProbe: listensOn(9092),
    },
    pod: { securityContext: { fsGroup: 1000 } },
    // The image has no producer, so the data is a quota in the metadata log.
    write: `${kafkaConfigs} --alter --entity-name order-1 --add-config producer_byte_rate=1024`,
    read: `${kafkaConfigs} --describe`,
  },
  rabbitmq: {
    container: {
      image: rabbitmq.name,
      volumeMounts: [dataAt('/var/lib/rabbitmq')],
      readinessProbe: listensOn(5672),
    },
    pod: { securityContext: { runAsUser: 999, runAsGroup: 999, fsGroup: 999 } },
    // The data is a virtual host.
    write: 'rabbitmqctl await_startup && rabbitmqctl add_vhost order-1',
    read: 'rabbitmqctl await_startup && rabbitmqctl list_vhosts',
  },
  nginx: {
    container: {
      image: nginx.name,
      command: ['sh', '-c', 'echo "$CONFIG" > /tmp/nginx.conf && exec nginx -p /tmp -c nginx.conf -e stderr'],
      env: nginxListeningOn('8080'),
      volumeMounts: [dataAt('/data')],
      readinessProbe: passes('test -s /tmp/nginx.pid'),
    },
    pod: {
      securityContext: {
        runAsUser: 101,
        fsGroup: 101,
        // A node's default, which applies with hostNetwork. Newer runtimes lower it for other pods.
        sysctls: variables({ 'net.ipv4.ip_unprivileged_port_start': '1024' }),
      },
    },
    write: 'echo order-1 > /data/orders',
    read: 'cat /data/orders',
  },
} satisfies Record<string, Program>;

const TIMEOUT_MS = 240_000;

let nextPoll: ReturnType<typeof statuses> | undefined;

/** All tests share one `cli status`, because a process for each would leave the servers no processor time. */
function pollStatuses({ kubeconfig }: Cluster): ReturnType<typeof statuses> {
  return (nextPoll ??= sleep(3_000)
    .then(() => statuses(kubeconfig))
    .finally(() => (nextPoll = undefined)));
}

/** A real server in the StatefulSet `db`, with a new disk, and a Secret and a ConfigMap of the same name. */
export class RealServer {
  readonly #t: TestContext;
  readonly #cluster: Cluster;
  readonly #namespace: string;
  readonly #program: Program;

  constructor(t: TestContext, cluster: Cluster, namespace: string, program: Program) {
    this.#t = t;
    this.#cluster = cluster;
    this.#namespace = namespace;
    this.#program = program;
  }

  static async create(t: TestContext, cluster: Cluster, program: Program): Promise<RealServer> {
    const space = await testNamespace(cluster, 'remedy');
    t.after(() => space.remove());
    await addDisk(cluster, space.name, 'data-db-0');
    const metadata = { name: 'db' };
    await cluster.create(
      space.name,
      { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: PASSWORD } },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'db.conf': '' } },
      // Without security contexts, the image's own user applies.
      restrictedSet(
        'db',
        { securityContext: {}, ...program.container },
        { securityContext: {}, terminationGracePeriodSeconds: 20, ...program.pod },
      ),
    );
    return new RealServer(t, cluster, space.name, program);
  }

  exec(script: string, container = 'main'): Promise<string> {
    return this.#kubectl('exec', 'db-0', '-c', container, '--', 'sh', '-ec', script);
  }

  async write(): Promise<void> {
    await this.#pod('is ready', isReady);
    await this.exec(this.#program.write);
  }

  async assertReadyWithData(): Promise<void> {
    await this.#pod('is ready', isReady);
    assert.match(await this.exec(this.#program.read), /order-1/);
  }

  /** Waits until `cli status` gives a cause with this summary, and checks that its remedy names the steps. */
  async assertCause(summary: RegExp, ...steps: readonly RegExp[]): Promise<void> {
    const seen = new Set<string>();
    const find = async () => {
      const all = await pollStatuses(this.#cluster);
      const cause = all.find(({ namespace }) => namespace === this.#namespace)?.cause;
      if (!cause) return undefined;
      const text = `${cause.code}: ${cause.summary}: ${cause.remedy}`;
      if (!seen.has(text)) this.#t.diagnostic(text);
      seen.add(text);
      assert.doesNotMatch(cause.remedy, READ_THE_LOG);
      return summary.test(cause.summary) && cause;
    };
    const { remedy } = await eventually(`the cause ${summary}`, find, TIMEOUT_MS);
    for (const step of steps) assert.match(remedy, step);
  }

  /** Changes the template with a strategic merge patch, and waits for the new pod. */
  edit(container: object, podSpec: object = {}): Promise<void> {
    const spec = { containers: [{ name: 'main', ...container }], ...podSpec };
    return this.#rollOut('strategic', { template: { spec } });
  }

  /** Applies a quick fix of the linter to the live set, and waits for the new pod. */
  async quickFix(title: RegExp): Promise<void> {
    const text = await this.#kubectl('get', 'statefulset', 'db', '-o', 'yaml');
    const { spec } = load(fixed(text, title)) as { spec: object };
    await this.#rollOut('merge', spec);
  }

  async #rollOut(patchType: string, spec: object): Promise<void> {
    const pod = await this.#pod('exists', () => true);
    await this.#kubectl('patch', 'statefulset', 'db', '--type', patchType, '-p', JSON.stringify({ spec }));
    if (!isReady(pod)) {
      // The controller doesn't replace a pod that isn't ready, so the advice must continue.
      await this.assertCause(/Rollout blocked/, /Unblock Rollout/);
      await this.#perform({
        type: 'unblock',
        set: { kind: 'StatefulSet', namespace: this.#namespace, name: 'db' },
      });
    }
    await this.#untilReplaced(pod.metadata.uid);
  }

  setPassword(password: string): Promise<void> {
    return this.#cluster.patch('secret', 'db', this.#namespace, { stringData: { password } });
  }

  setConfiguration(text: string): Promise<void> {
    return this.#cluster.patch('configmap', 'db', this.#namespace, { data: { 'db.conf': text } });
  }

  async deletePod(): Promise<void> {
    const { metadata } = await this.#pod('exists', () => true);
    await this.#cluster.delete('pod', 'db-0', this.#namespace);
    await this.#untilReplaced(metadata.uid);
  }

  /** Runs a script between *Repair Pod* and *Finish Repair*. */
  async repair(script: string): Promise<void> {
    const { name, uid } = (await this.#pod('exists', () => true)).metadata;
    const pod = { namespace: this.#namespace, name, uid };
    const { debugContainer } = await this.#perform({ type: 'repair', pod, container: 'main' });
    await this.exec(script, debugContainer);
    await this.#perform({ type: 'finishRepair', pod });
    await this.#untilReplaced(uid);
  }

  async #perform(operation: Operation) {
    const client = await clientOf(this.#cluster.kubeconfig);
    this.#t.after(() => client.dispose());
    return performWith(client, operation);
  }

  async #untilReplaced(uid: string): Promise<void> {
    await this.#pod('is replaced', ({ metadata }) => metadata.uid !== uid);
  }

  #pod(what: string, condition: (pod: Pod) => boolean): Promise<Pod> {
    const find = async () => (await this.#cluster.list<Pod>('pods', this.#namespace)).find(condition);
    return eventually(`the pod in ${this.#namespace} ${what}`, find, TIMEOUT_MS, 500);
  }

  #kubectl(...args: readonly string[]): Promise<string> {
    return this.#cluster.must(['-n', this.#namespace, ...args]);
  }
}
