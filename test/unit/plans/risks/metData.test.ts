import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation } from '../../../../src/operations/operation.ts';
import { alarms, dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../../src/plans/dialog/outcomes.ts';
import { merged } from '../../../../src/plans/model/mergePatch.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import {
  addClaim,
  apiWithSet,
  claimSpec,
  db,
  editing,
  FakeApi,
  ownedBy,
  readiness,
  ref,
} from '../fakeApi.ts';

// Which data does a pod meet? Each row is a change against a fake server, and what its dialog says.

const DATA_PATHS = Object.entries({
  bitnami: '/bitnami/postgresql',
  'postgres|pgvector|timescale': '/var/lib/postgresql/data',
  'mysql|mariadb': '/var/lib/mysql',
  mongo: '/data/db',
  elasticsearch: '/usr/share/elasticsearch/data',
  cassandra: '/var/lib/cassandra',
  rabbitmq: '/var/lib/rabbitmq',
  '': '/data',
});

/** A container, or only its image. */
type Server = string | { image: string; env?: Record<string, string>; args?: string[]; name?: string };

function specOf(server: Server, pathOf = server) {
  const { image, env = {}, args, name = 'main' } = typeof server === 'string' ? { image: server } : server;
  const first = typeof pathOf === 'string' ? pathOf : pathOf.image;
  const [, mountPath] = DATA_PATHS.find(([pattern]) => new RegExp(pattern).test(first)) ?? [];
  const variables = Object.entries(env).map(([name, value]) => ({ name, value }));
  return { containers: [{ name, image, args, env: variables, volumeMounts: [{ name: 'data', mountPath }] }] };
}

const templateOf = (server: Server, pathOf = server) => ({ template: { spec: specOf(server, pathOf) } });

function running(server: Server, spec: object = {}): FakeApi {
  const api = apiWithSet({ ...templateOf(server), ...spec });
  for (const pod of ['db-0', 'db-1']) api.put('Pod', pod, { spec: specOf(server) });
  return api;
}

function change(from: Server, to: Server, spec?: object) {
  return () => {
    const api = running(from, spec);
    return api.plan(editing(api, templateOf(to, from)));
  };
}

function addRevision(api: FakeApi, name: string, revision: number, server: Server): void {
  const { template } = merged(api.get('StatefulSet', 'db')?.spec, templateOf(server)) as { template: object };
  api.put('Revision', name, ownedBy('StatefulSet', 'db'), { revision, data: { spec: { template } } });
}

const CONTAINER_STATES = {
  'never started': { state: { waiting: { reason: 'ImagePullBackOff' } }, restartCount: 0 },
  crashing: { state: { waiting: { reason: 'CrashLoopBackOff' } }, restartCount: 3 },
  running: { state: { running: {} }, restartCount: 0 },
};

function fail(api: FakeApi, pod: string, state: keyof typeof CONTAINER_STATES): void {
  const containerStatuses = [{ name: 'main', ...CONTAINER_STATES[state] }];
  api.put('Pod', pod, readiness(false), { status: { containerStatuses } });
}

/** The pod db-1 has the revision of an attempt, and has never been ready. */
function attempted(from: Server, to: Server, state: keyof typeof CONTAINER_STATES): FakeApi {
  const api = running(from);
  addRevision(api, 'db-b', 3, to);
  api.put('StatefulSet', 'db', { spec: templateOf(to), status: { updateRevision: 'db-b' } });
  api.put('Pod', 'db-1', { metadata: { labels: { 'controller-revision-hash': 'db-b' } }, spec: specOf(to) });
  fail(api, 'db-1', state);
  return api;
}

const rollBack = { type: 'rollBack', set: db, revision: 'db-a' } as const;
const rollingBack =
  (...attempt: Parameters<typeof attempted>) =>
  () =>
    attempted(...attempt).plan(rollBack);
const held = { updateStrategy: { rollingUpdate: { partition: 2 } } };

/** The template has a new image, which a hold keeps from all pods. */
function staged(operation: Operation) {
  return () => {
    const api = running('mysql:8.0.41', held);
    addRevision(api, 'db-b', 2, 'mysql:8.4.3');
    api.put('StatefulSet', 'db', { spec: templateOf('mysql:8.4.3'), status: { updateRevision: 'db-b' } });
    return api.plan(operation);
  };
}

/** The only pod is as old as its claim, and has never been ready. */
function firstPod(state: keyof typeof CONTAINER_STATES, from: Server, to: Server) {
  return () => {
    const api = running(from, { replicas: 1 });
    const metadata = { creationTimestamp: '2026-01-01T00:00:00Z' };
    api.remove('Pod', 'db-1');
    api.put('Pod', 'db-0', { metadata });
    api.put('Claim', 'data-db-0', { metadata });
    fail(api, 'db-0', state);
    return api.plan(editing(api, templateOf(to)));
  };
}

function stopped(server: Server): FakeApi {
  const api = running(server, { replicas: 0 });
  for (const pod of ['db-0', 'db-1']) api.remove('Pod', pod);
  return api;
}

/** Scale stops the set, and another tool changes its image. */
function afterStop(operation: Operation) {
  return async () => {
    const api = running('mysql:8.0.41');
    assert.equal(await api.run(await api.plan({ type: 'scale', set: db, replicas: 0 })), '');
    for (const pod of ['db-0', 'db-1']) api.remove('Pod', pod);
    // Later releases must read this text.
    assert.deepEqual(api.get('StatefulSet', 'db')?.metadata?.annotations, {
      'kubesets/stopped': 'replicas=2,generation=2,uid=db,revision=db-a',
    });
    addRevision(api, 'db-b', 2, 'mysql:8.4.3');
    const status = { currentRevision: 'db-b', updateRevision: 'db-b' };
    api.put('StatefulSet', 'db', { spec: templateOf('mysql:8.4.3'), status });
    return api.plan(operation);
  };
}

function setNamed(name: string, server: Server = 'app:1', app = name, metadata: object = {}) {
  const template = { metadata: { labels: { app } }, spec: specOf(server) };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec }];
  const spec = { replicas: 1, selector: { matchLabels: { app } }, template, volumeClaimTemplates };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name, ...metadata }, spec };
}

const object = (kind: string, name: string, fields: object) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...fields,
});

function applying(prepare: () => FakeApi, ...objects: readonly ReturnType<typeof object>[]) {
  return () =>
    prepare().plan({
      type: 'apply',
      namespace: 'shop',
      objects: objects.map((one) => ({
        ...one,
        namespace: undefined,
        name: one.metadata.name,
        text: JSON.stringify(one),
      })),
    });
}

function cluster(prepare: (api: FakeApi) => void = () => undefined, api?: () => FakeApi): () => FakeApi {
  return () => {
    const server = api?.() ?? new FakeApi();
    server.put('StorageClass', 'fast', { provisioner: 'fake' });
    prepare(server);
    return server;
  };
}

function withVolume(phase: string, claimRef?: object) {
  const spec = { claimRef, storageClassName: 'fast', persistentVolumeReclaimPolicy: 'Retain' };
  return cluster((api) => api.put('Volume', 'disk', { spec, status: { phase } }));
}

const ownClaim = { namespace: 'shop', name: 'data-db-0' };
const released = withVolume('Released', { ...ownClaim, uid: 'old' });
const keptClaims = cluster((api) => addClaim(api, 'data-db-0'));
const withService = cluster((api) => {
  api.put('Service', 'db', { spec: { selector: { app: 'db' } } });
  api.put('Pod', 'db-0', { metadata: { labels: { 'statefulset.kubernetes.io/pod-name': 'db-0' } } });
}, apiWithSet);

const password = {
  name: 'POSTGRES_PASSWORD',
  valueFrom: { secretKeyRef: { name: 'login', key: 'password' } },
};
const generating = merged(
  setNamed('db', 'postgres:17', 'db', { annotations: { 'kubesets/generate-secret': 'login' } }),
  {
    spec: {
      template: { spec: { containers: [{ ...specOf('postgres:17').containers[0], env: [password] }] } },
    },
  },
) as ReturnType<typeof setNamed>;

function redisWithFile(text: string): FakeApi {
  const [container] = specOf({ image: 'redis:8.2.1', args: ['/etc/redis/redis.conf'] }).containers;
  const volumeMounts = [...(container?.volumeMounts ?? []), { name: 'config', mountPath: '/etc/redis' }];
  const volumes = [{ name: 'config', configMap: { name: 'config' } }];
  const api = apiWithSet({ template: { spec: { containers: [{ ...container, volumeMounts }], volumes } } });
  api.put('ConfigMap', 'config', { data: { 'redis.conf': text } });
  return api;
}

const newFile = (from: string, to: string) =>
  applying(() => redisWithFile(from), object('ConfigMap', 'config', { data: { 'redis.conf': to } }));

const redis = (...args: string[]) => ({ image: 'redis:8.2.1', args });
const mongo = (user: string, ...args: string[]) => ({
  image: 'mongo:8.0.4',
  env: { MONGO_INITDB_ROOT_USERNAME: user },
  args,
});
const postgres = (env: Record<string, string>) => ({ image: 'postgres:17.2', env });
const redisScript = (value: string) =>
  redis('sh', '-c', `echo "appendonly ${value}" > /tmp/conf; exec redis-server /tmp/conf`);
const digest = (letter: string) => `@sha256:${letter.repeat(64)}`;

const CALM = /^calm: (?!.*Couldn't check which)/;

const rows: Record<string, readonly [plan: () => Promise<Plan>, dialog: RegExp]> = {
  // Images
  'a restart of latest': [() => running('mongo:latest').plan({ type: 'restart', sets: [db] }), CALM],
  'a floating tag from a mirror': [change('mongo:8', 'mirror.example/library/mongo:8'), CALM],
  'a newer patch from a mirror, with a digest': [
    change('mysql:8.4.2', `mirror.example/mysql:8.4.3${digest('a')}`),
    CALM,
  ],
  'a patch to its series': [change('mongo:8.0.4', 'mongo:8.0'), CALM],
  "a new build of Bitnami's": [
    change('bitnami/postgresql:17.2.0-debian-12-r1', 'bitnamilegacy/postgresql:17.4.0-debian-12-r9'),
    CALM,
  ],
  'a newer Alpine': [change('postgres:17.2-alpine3.20', 'postgres:17.4-alpine3.21'), CALM],
  'another Ubuntu for MongoDB': [change('mongo:7.0.14-jammy', 'mongo:7.0.15'), CALM],
  "RabbitMQ's management UI": [change('rabbitmq:4.1.0', 'rabbitmq:4.1.1-management'), CALM],
  'an older patch of PostgreSQL': [change('postgres:17.6', 'postgres:17.2'), CALM],
  'an older patch of MySQL LTS': [change('mysql:8.4.3', 'mysql:8.4.2'), CALM],
  'a patch of an extension': [
    change('timescale/timescaledb:2.17.1-pg16', 'timescale/timescaledb:2.17.2-pg16'),
    CALM,
  ],
  'an unknown program': [change('shop:2', 'shop:1'), CALM],
  'a known system after an unknown program': [
    change('corp/mysql-custom:1', 'mysql:8.4.3'),
    /^calm: .*Couldn't check which version of MySQL/,
  ],
  'a cache without data': [
    change(redis('--save', ''), { image: 'valkey/valkey:8.1', args: ['--save', ''] }),
    CALM,
  ],
  'another series': [
    change('mysql:8.0.41', 'mysql:8.4.3'),
    /^database-version: .* This upgrades db from MySQL 8.0 to 8.4/,
  ],
  'another series in a renamed container': [
    change('mysql:8.4', { image: 'mysql:8.0', name: 'db' }),
    /^database-version: .* This downgrades/,
  ],
  'an older patch of Elasticsearch': [
    change('elasticsearch:9.5.3', 'elasticsearch:9.5.2'),
    /^database-version: .* 9.5.3 to 9.5.2/,
  ],
  'an older patch of MySQL before 8.0.35': [
    change('mysql:8.0.36', 'mysql:8.0.34'),
    /^database-version: .* This downgrades/,
  ],
  'pinning a floating tag': [
    change('mongo:8', 'mongo:8.0.29'),
    /^database-version: This may downgrade db to MongoDB 8.0.29/,
  ],
  'pinning mysql:8': [change('mysql:8', 'mysql:8.4.3'), /^database-version: This may downgrade/],
  'a move to latest': [
    change('postgres:16', 'postgres:latest'),
    /^database-version: .*postgres:latest doesn't show its version/,
  ],
  'another digest of latest': [
    change(`redis${digest('a')}`, `redis${digest('b')}`),
    /^database-version: This may change/,
  ],
  'MySQL to MariaDB': [
    change('mysql:8.0', 'mariadb:11.4'),
    /^database-version: mariadb:11.4 may not read .* MySQL wrote/,
  ],
  'Redis to Valkey': [change('redis:7.4', 'valkey/valkey:8.1'), /^database-version: .*Redis wrote the data/],
  'a known system to an unknown program': [
    change('mysql:8.0', 'corp/db:8.0'),
    /^database-version: .*Back it up first/,
  ],
  'Bitnami to the official image': [
    change('bitnami/postgresql:17.2.0', 'postgres:17.6'),
    /^database-version.*pg_hba.conf.*Use a dump/,
  ],
  'another distribution': [
    change('mongo:8.0.4', 'percona/percona-server-mongodb:8.0.4'),
    /^database-version.*Another build/,
  ],
  'another C library': [change('redis:8.2.1', 'redis:8.2.1-alpine'), /^database-version/],
  'another Debian for PostgreSQL': [
    change('postgres:17.6-bookworm', 'postgres:17.6-trixie'),
    /^database-version.*sort text/,
  ],
  'a pre-release': [change('redis:8.2.1', 'redis:8.2.2-rc1'), /^database-version/],

  // Settings
  'appendonly with its default': [change(redis(), redis('--appendonly', 'no')), CALM],
  'another option of Redis': [
    change(redis('--appendonly', 'yes'), redis('--maxmemory', '1g', '--appendonly=yes')),
    CALM,
  ],
  'a comment in a file': [newFile('save 60 1', 'save 60 1\n# appendonly yes'), CALM],
  'the default user, spelled out': [change(postgres({}), postgres({ POSTGRES_USER: 'postgres' })), CALM],
  'the user under another name': [
    change(postgres({ POSTGRESQL_USERNAME: 'app' }), postgres({ POSTGRES_USER: 'app' })),
    CALM,
  ],
  'removing what only the first start reads': [
    change(postgres({ POSTGRES_INITDB_ARGS: '-k' }), postgres({})),
    CALM,
  ],
  'the conversion to a replica set': [change(mongo('root'), mongo('root', '--replSet', 'rs0')), CALM],
  'appendonly in the arguments': [
    change(redis(), redis('--appendonly', 'yes')),
    /^data-setting: .*CONFIG SET appendonly yes/,
  ],
  'appendonly in a file': [newFile('save 60 1', 'save 60 1\nappendonly yes'), /^data-setting: .*CONFIG SET/],
  'turning appendonly off': [
    change(redis('--appendonly', 'yes'), redis()),
    /^data-setting: .*another value of appendonly/,
  ],
  'another first user': [
    change(mongo('root'), mongo('admin')),
    /^data-setting: MongoDB will ignore the new MONGO_INITDB_ROOT_USERNAME/,
  ],
  'removing the first user': [change(postgres({ POSTGRES_USER: 'app' }), postgres({})), /^data-setting/],
  'a first database': [change(postgres({}), postgres({ POSTGRES_DB: 'shop' })), /^data-setting/],
  'another replica set': [
    change(mongo('root', '--replSet=a'), mongo('root', '--replSet=b')),
    /^data-setting.*replSet/,
  ],
  'another password': [
    change(postgres({ POSTGRES_PASSWORD: 'a' }), postgres({ POSTGRES_PASSWORD: 'b' })),
    /^first-password/,
  ],

  "appendonly after Bitnami's variable": [
    change(
      { ...redis(), env: { REDIS_AOF_ENABLED: 'yes' } },
      { ...redis('--appendonly', 'yes'), env: { REDIS_AOF_ENABLED: 'yes' } },
    ),
    /^data-setting/,
  ],
  'appendonly in a script': [change(redisScript('no'), redisScript('yes')), /^data-setting: .*CONFIG SET/],
  'appendonly in one of two files': [
    applying(
      () => {
        const api = redisWithFile('appendonly no');
        api.put('ConfigMap', 'config', { data: { 'replica.conf': 'appendonly no' } });
        return api;
      },
      object('ConfigMap', 'config', {
        data: { 'redis.conf': 'appendonly yes', 'replica.conf': 'appendonly no' },
      }),
    ),
    /^data-setting: .*CONFIG SET/,
  ],
  'a data center for Cassandra': [
    change('cassandra:5.0.9', {
      image: 'cassandra:5.0.9',
      env: { CASSANDRA_DC: 'dc1', CASSANDRA_ENDPOINT_SNITCH: 'GossipingPropertyFileSnitch' },
    }),
    /^data-setting/,
  ],
  'long names for RabbitMQ': [
    change('rabbitmq:4.1.0', { image: 'rabbitmq:4.1.0', env: { RABBITMQ_USE_LONGNAME: 'true' } }),
    /^data-setting/,
  ],

  // History
  'rolling back another first user': [
    rollingBack(mongo('root'), mongo('admin'), 'running'),
    /^calm: .*Couldn't check whether MONGO_INITDB_ROOT_USERNAME/,
  ],
  'starting a set that had other settings': [
    () => {
      const api = stopped(redis('--appendonly', 'yes'));
      addRevision(api, 'db-0ld', 0, redis());
      return api.plan({ type: 'scale', set: db, replicas: 2 });
    },
    /^calm: .*Couldn't check whether appendonly/,
  ],
  'a server after a container that only slept': [
    change({ image: 'mysql:8.0.41', args: ['sleep', 'infinity'] }, 'mysql:8.0.41'),
    /^calm: .*Couldn't check which version/,
  ],
  'a downgrade of a first pod that has crashed': [
    firstPod('crashing', 'mysql:8.4.3', 'mysql:8.0.41'),
    /^database-version/,
  ],
  'a user for a first pod that has crashed': [firstPod('crashing', 'mongo:8.0.4', mongo('root')), /^calm/],
  'rolling back an image that never started': [
    rollingBack('mysql:8.0.41', 'mysql:8.4.3', 'never started'),
    CALM,
  ],
  'rolling back a setting that never started': [
    rollingBack(redis(), redis('--appendonly', 'yes'), 'never started'),
    CALM,
  ],
  'rolling back a major version of PostgreSQL': [rollingBack('postgres:16', 'postgres:17', 'crashing'), CALM],
  'rolling back past another attempt': [
    () => {
      const api = attempted('mysql:8.0.41', 'mysql:8.4.99', 'never started');
      addRevision(api, 'db-c', 2, 'mysql:8.4.3');
      return api.plan(rollBack);
    },
    /^calm: .*Couldn't check which version/,
  ],
  'correcting a first pod that never started': [
    firstPod('never started', 'mysql:8.4.99', 'mysql:8.0.41'),
    CALM,
  ],
  'a restart during a hold': [staged({ type: 'restart', sets: [db] }), CALM],
  'a rollback before any pod is updated': [staged(rollBack), CALM],
  'starting a stopped set': [
    () => stopped('mongo:8.0.4').plan({ type: 'scale', set: db, replicas: 2 }),
    CALM,
  ],
  'starting a set that had another image': [
    () => {
      const api = stopped('mongo:8.0.4');
      addRevision(api, 'db-0ld', 0, 'mongo:7.0.1');
      return api.plan({ type: 'scale', set: db, replicas: 2 });
    },
    /^calm: .*Couldn't check which version of MongoDB/,
  ],
  'rolling back MySQL after it has started': [
    rollingBack('mysql:8.0.41', 'mysql:8.4.3', 'running'),
    /^database-version: .* This downgrades/,
  ],
  'rolling back another build of PostgreSQL': [
    rollingBack('postgres:16', 'postgres:17-alpine', 'crashing'),
    /^database-version/,
  ],
  'unblocking after such a rollback': [
    () => {
      const api = attempted('mysql:8.0.41', 'mysql:8.4.3', 'running');
      api.put('StatefulSet', 'db', { spec: templateOf('mysql:8.0.41'), status: { updateRevision: 'db-a' } });
      return api.plan({ type: 'unblock', set: db });
    },
    /^database-version: .* This downgrades db from MySQL 8.4 to 8.0/,
  ],
  'an upgrade during a hold': [
    change('mysql:8.0.41', 'mysql:8.4.3', held),
    /^database-version: .* This upgrades/,
  ],
  'continuing that upgrade': [
    staged({ type: 'continue', set: db, pods: 'all' }),
    /^database-version: .* This upgrades/,
  ],
  'deleting a pod that gets a waiting image': [
    () => {
      const api = running('mysql:8.0.41', { updateStrategy: { type: 'OnDelete', rollingUpdate: null } });
      api.put('StatefulSet', 'db', { spec: templateOf('mariadb:11.4'), status: { updateRevision: 'db-b' } });
      return api.plan({ type: 'deletePods', pods: [ref('Pod', 'db-1')] });
    },
    /^database-version/,
  ],
  'starting a set whose image has changed since its stop': [
    afterStop({ type: 'scale', set: db, replicas: 2 }),
    /^database-version: .* This upgrades/,
  ],
  'rolling back that change': [afterStop(rollBack), CALM],
  'an upgrade of a stopped set': [
    () => {
      const api = stopped('mongo:8.0.4');
      return api.plan(editing(api, templateOf('mongo:9.0.1')));
    },
    /^database-version/,
  ],

  // New sets
  'a new set': [applying(cluster(), setNamed('db', 'mongo:8.0')), /^calm: .*The volume is new and empty\.$/],
  'a second set': [applying(withService, setNamed('orders')), /^calm: .*The volume is new and empty\.$/],
  'kept claims': [
    applying(keptClaims, setNamed('db', 'mongo:8.0')),
    /^calm: .*existing data in data-db-0 is used\. Couldn't check which version/,
  ],
  'a volume that was prepared for the claim': [
    applying(withVolume('Available', ownClaim), generating),
    /^calm: .*Couldn't tell whether/,
  ],
  'a volume that was handed back': [
    applying(withVolume('Available', { ...ownClaim, resourceVersion: '1' }), setNamed('db')),
    /^calm: .*existing data in data-db-0 is used\.$/,
  ],
  'an available volume': [
    applying(withVolume('Available'), setNamed('db')),
    /^calm: .*Couldn't tell whether/,
  ],
  "another claim's Released volume": [applying(released, setNamed('orders')), /^calm: .*new and empty/],
  'no permission to list volumes': [
    applying(
      cluster((api) => api.failLists('Volume', 403)),
      setNamed('db'),
    ),
    /^calm: .*new and empty, unless the claims get existing/,
  ],
  'no permission to list claims': [
    applying(
      cluster((api) => api.failLists('Claim', 403)),
      setNamed('db'),
    ),
    /^calm: .*Couldn't tell whether/,
  ],
  'a Released volume': [
    applying(released, setNamed('db')),
    /^earlier-volume: .*data-db-0 is in the Released PersistentVolume disk.*only the uid/,
  ],
  'a Released volume of a stopped set': [
    () => {
      const api = stopped('app:1');
      api.remove('Claim', 'data-db-0');
      api.put('Volume', 'pv-data-db-0', {
        spec: { persistentVolumeReclaimPolicy: 'Retain' },
        status: { phase: 'Released' },
      });
      return api.plan({ type: 'scale', set: db, replicas: 1 });
    },
    /^earlier-volume/,
  ],
  'a Released volume of an added pod': [
    () => {
      const api = apiWithSet();
      addClaim(api, 'data-db-2');
      api.remove('Claim', 'data-db-2');
      api.put('Volume', 'pv-data-db-2', {
        spec: { persistentVolumeReclaimPolicy: 'Retain' },
        status: { phase: 'Released' },
      });
      return api.plan({ type: 'scale', set: db, replicas: 3 });
    },
    /^earlier-volume: The earlier data of data-db-2 /,
  ],
  'a new name': [
    applying(withService, setNamed('orders', 'app:1', 'db')),
    /^new-name: .*data-db-0.*Service db will reach both/,
  ],
  'a Service that moves': [
    applying(
      withService,
      setNamed('orders'),
      object('Service', 'db', { spec: { selector: { app: 'orders' } } }),
    ),
    /^new-name: .*Service db will reach only the empty pods/,
  ],
  'a new password for kept claims': [applying(keptClaims, generating), /^password-regenerated/],
  'a new password for a Released volume': [
    applying(released, generating),
    /^password-regenerated,earlier-volume/,
  ],
};

const CODES =
  /^(?:database-version|data-setting|first-password|password-regenerated|new-name|earlier-volume)$/;

for (const [title, [plan, expected]] of Object.entries(rows)) {
  test(title, async () => {
    const result = await plan();
    const warnings = result.risks.filter(({ code, losesData }) => losesData && CODES.test(code));
    if (warnings.length === 0) return assert.match(`calm: ${dialogText(result).join(' ')}`, expected);
    assert.ok(isDangerous(result));
    assert.match(
      `${warnings.map(({ code }) => code).join()}: ${warnings.map(({ message }) => message).join(' ')}`,
      expected,
    );
  });
}

test("a version that couldn't be checked leaves the dialog routine", async () => {
  const plan = await applying(keptClaims, setNamed('db', 'mongo:8.0'))();
  assert.deepEqual([alarms(plan), isDangerous(plan)], [false, false]);
});

test("a new password for a Released volume doesn't also promise an empty start", async () => {
  assert.deepEqual((await applying(released, generating)()).newSets, []);
  assert.equal((await applying(keptClaims, generating)()).newSets?.[0]?.claims[0]?.holds, 'data');
});

test('a plan names the earlier claims of the pods that it adds', async () => {
  const api = apiWithSet();
  addClaim(api, 'data-db-2');
  api.put('Claim', 'data-db-3', { spec: claimSpec });
  const reusedBy = async (operation: Operation) =>
    (await api.plan(operation)).reusedClaims?.map(({ name }) => name);
  assert.deepEqual(await reusedBy({ type: 'scale', set: db, replicas: 5 }), ['data-db-2']);
  assert.deepEqual(await reusedBy(editing(api, { replicas: 3, ...templateOf('app:2') })), ['data-db-2']);
  assert.deepEqual(await reusedBy({ type: 'restart', sets: [db] }), []);
});
