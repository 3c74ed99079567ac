import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { dump } from 'js-yaml';
import { dialogText, findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { mayLoseData } from '../../../src/plans/planFacts.ts';
import { isPod } from '../../../src/plans/model/item.ts';
import { find, fixesOf } from '../manifests/lint/support.ts';
import { item, patch, pod, predicted, restart, statefulSet } from '../plans/support.ts';

/** Each mount is `volume:path` or `volume:path:subPath`. The volume `data` is a claim template. */
function container(image: string, mounts = '', more: object = {}): object {
  const volumeMounts = mounts
    .split(' ')
    .filter(Boolean)
    .map((mount) => {
      const [name, mountPath, subPath] = mount.split(':');
      return { name, mountPath, ...(subPath && { subPath }) };
    });
  return { name: 'main', image, volumeMounts, ...more };
}

const app = (mounts: string, more?: object): object => container('app:1', mounts, more);
const env = (name: string, value: string): object => ({ env: [{ name, value }] });
const args = (...words: string[]): object => ({ args: words });
const fromConfigMap = { envFrom: [{ configMapRef: { name: 'files' } }] };
const script = (text: string): object => ({ command: ['sh', '-c', text] });

const volumes = [
  { name: 'empty', emptyDir: {} },
  { name: 'files', configMap: { name: 'files' } },
  ...['a', 'b', 'missing'].map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
  { name: 'alias', persistentVolumeClaim: { claimName: 'a' } },
  ...['srv', 'mnt', 'run'].map((name) => ({ name, hostPath: { path: `/${name}` } })),
];

const templateOf = (containers: object): object => ({ spec: { containers: [containers].flat(), volumes } });

function world(containers: object, spec: object = {}) {
  const items = statefulSet({ spec: { template: templateOf(containers), ...spec } });
  return [...items, item('Claim', 'a'), item('Claim', 'b')] as const;
}

/** Returns the codes of the data risks. An uncertain one ends in a question mark. */
function dataRisks(...change: Parameters<typeof predicted>): string {
  return predicted(...change)
    .risks.filter(({ level, code }) => level === 'data' && code !== 'host-path')
    .map(({ code, headline = '' }) => (headline.includes(' may ') ? `${code}?` : code))
    .join();
}

const PG = '/var/lib/postgresql';
const ETCD = 'quay.io/coreos/etcd:v3.6.0';
const CLICKHOUSE = 'clickhouse/clickhouse-server:25.8';
const mongo = container('mongo:8', 'data:/data/db');

describe('the linter and the plan of a restart agree', () => {
  const cases: Record<string, Record<string, object>> = {
    'container-files': {
      'a claim at the wrong path': container('mongo:8', 'data:/mongo'),
      'arguments that move nothing': container('mongo:8', 'data:/mongo', {
        command: ['mongod', '--replSet=a'],
      }),
      'no volume': container('postgres:17'),
      'a mirror without "library"': container('mirror.gcr.io/mongo:8', 'data:/data'),
      'PGDATA outside the claim': container('postgres:17', `data:${PG}/data`, env('PGDATA', '/pg')),
      'a flag outside the claim': container('mysql:8', 'data:/var/lib/mysql', args('--datadir=/db')),
      "a claim above the image's volume": container('postgres:17', `data:${PG}`),
      "a claim above MongoDB's volume": container('mongo:8', 'data:/data'),
      "a claim above Kafka's volume": container('confluentinc/cp-kafka:7.9.0', 'data:/var/lib/kafka'),
      "a claim above Bitnami's volume": container('bitnami/postgresql:17', 'data:/bitnami'),
      'a claim below the directory': container('mongo:8', 'data:/data/db/data'),
      'a claim below, with subPath and a slash': container('mysql:5.6', 'data:/var/lib/mysql/data/:db'),
      'a claim below a moved directory': container('mongo:8', 'data:/db/data', args('--dbpath=/db/')),
      'a claim below the moved directory of a rebuild': container(
        'a/mongo:8',
        'data:/db/data',
        args('--dbpath=/db'),
      ),
      "a claim below Bitnami's directory": container('bitnami/mysql:8', 'data:/bitnami/mysql/data/db'),
      "a claim beside Cassandra's tables": container('cassandra:5', 'data:/var/lib/cassandra/commitlog'),
      "a claim below Redis's directory": container('redis:8', 'data:/data/redis'),
      'ZooKeeper without its transaction log': container('zookeeper:3.9', 'data:/data'),
      'ZooKeeper with only its snapshots moved': container(
        'zookeeper:3.9',
        'data:/zk',
        env('ZOO_DATA_DIR', '/zk'),
      ),
      'a second directory outside the claim': container(
        'apache/kafka:4.0.0',
        'data:/a',
        env('KAFKA_LOG_DIRS', '/a/1,/b'),
      ),
      'Bitnami with the official path': container('bitnami/mongodb:8', 'data:/data/db'),
      'etcd without a data directory': container(ETCD, 'data:/data', { command: ['etcd'] }),
      'an older etcd, which works in the root': container('quay.io/coreos/etcd:v3.5.6', 'data:/var/lib/etcd'),
      'MinIO beside its claim': container('minio/minio', 'data:/data', args('server', '/export')),
      'MinIO with a drive too many': container('minio/minio', 'data:/d1 a:/d2', args('server', '/d{1...3}')),
      'distributed MinIO': container(
        'minio/minio',
        'data:/data',
        args('server', 'http://m-{0...3}.m:9000/x'),
      ),
      "MinIO's variable, which overrides the arguments": container('minio/minio', 'data:/data', {
        ...args('server', '/data'),
        ...env('MINIO_VOLUMES', '/x'),
      }),
      "MinIO's second range": container('minio/minio', 'data:/d1/1', args('server', '/d{1...1}/{1...2}')),
      "the last of MinIO's disks": container(
        'minio/minio',
        'a:/d1 b:/d2',
        args('server', '/d{1...3}/{1...16}'),
      ),
      "etcd's last flag": container(ETCD, 'data:/a', args('etcd', '--data-dir=/a', '-data-dir=/b')),
      'MinIO with a relative path': container('minio/minio', 'data:/data', args('server', 'export')),
      'JetStream with a relative path': container('nats:2', 'data:/data', args('-js', '-sd', 'store')),
      "Bitnami's older MinIO": container('bitnami/minio:2023.7.18', 'data:/bitnami/minio/data'),
      "Bitnami's MinIO": container('bitnami/minio', 'data:/data'),
      'JetStream without a directory': container('nats:2', 'data:/data', args('-js')),
      'ClickHouse with a flag': container(CLICKHOUSE, 'data:/var/lib/clickhouse', args('--', '--path=/db')),
      'Kafka without its variable': container('apache/kafka:4.0.0', 'data:/var/lib/kafka/data'),
    },
    'container-files?': {
      "Timescale with PostgreSQL's directory": container('timescale/timescaledb-ha:pg17', `data:${PG}/data`),
      'MinIO in a script': container(
        'minio/minio',
        'data:/data',
        script('# minio server /data\necho "Starting minio server"; docker-entrypoint.sh server /mnt 2>&1'),
      ),
      'a script that only starts the server': container('mongo:8', 'data:/mongo', script('mongod --quiet')),
      'a script and a claim below': container('mongo:8', 'data:/data/db/data', script('mongod --quiet')),
      'a claim for the log': container('mongo:8', 'data:/mongo', args('--logpath', '/mongo/m.log')),
      'variables from a Secret': container('postgres:17', 'data:/pg', { envFrom: [{ secretRef: {} }] }),
      'a script and no volume': container('mongo:8', '', script('exec mongod')),
      'a file and no volume': container('redis:8', 'files:/conf', args('/conf/redis.conf')),
    },
    'empty-dir': {
      'an emptyDir inside the claim': container('mongo:8', 'data:/data empty:/data/db'),
      'a claim inside an emptyDir': container('mongo:8', 'empty:/data/db data:/data/db/data'),
      'Bitnami without persistence': container('bitnami/postgresql:17', 'empty:/bitnami/postgresql'),
    },
    '': {
      'the usual path': mongo,
      "MongoDB's operator": container(
        'mongodb/mongodb-community-server:6.0.5-ubi8',
        'data:/data',
        script('exec mongod -f /data/automation-mongod.conf'),
      ),
      "Timescale's own directory": container('timescale/timescaledb-ha:pg17', 'data:/home/postgres/pgdata'),
      'PostgreSQL 18': container('postgres:18', `data:${PG}`),
      'an unknown version': container('postgres@sha256:0', `data:${PG}/data`),
      "a claim at Cassandra's tables": container('cassandra:5', 'data:/var/lib/cassandra/data/'),
      'a claim at the nodes of Elasticsearch 7': container(
        'elasticsearch:7.17.0',
        'data:/usr/share/elasticsearch/data/nodes',
      ),
      "a directory beside the image's volume": container('mongo:8', 'data:/data', args('--dbpath=/data/m')),
      'both directories of ZooKeeper': container('zookeeper:3.9', 'data:/data a:/datalog'),
      "ZooKeeper's log with its snapshots": container(
        'zookeeper:3.9',
        'data:/data',
        env('ZOO_DATA_LOG_DIR', '/data/log'),
      ),
      ...Object.fromEntries(
        ['latest-postgres11-repmgr40', 'latest', '20.04', '2024.1'].map((tag) => [
          `a rebuild with the tag ${tag}`,
          container(`example/postgres:${tag}`, `data:${PG}/data`),
        ]),
      ),
      'a flag with a variable': container('mongo:8', 'data:/db', {
        ...env('D', '/db'),
        ...args('--dbpath=$(D)'),
      }),
      "a script's own variable": container('redis:8', 'data:/db', script('D=/db; redis-server --dir $D')),
      'a script': container('postgres:17', 'data:/db', script('export PGDATA=/db/pg; exec postgres')),
      "Bitnami's MongoDB": container('bitnami/mongodb:8', 'empty:/tmp data:/bitnami/mongodb'),
      'an arbiter': container(
        'bitnami/mongodb:8',
        'empty:/bitnami/mongodb',
        env('MONGODB_REPLICA_SET_MODE', 'arbiter'),
      ),
      'a sentinel': container('redis:8', 'empty:/data', args('redis-server', '/data/s.conf', '--sentinel')),
      'a cache': container('redis:8', '', args('--save', '', '--appendonly', 'no')),
      'a router': container('mongo:8', '', { command: ['mongos'] }),
      'a client': container('postgres:17', '', script('psql -h postgres -U postgres; sleep 9')),
      'a sidecar': [mongo, container('mongo:8', 'empty:/data/db', { name: 'side', ...script('mongosh') })],
      'etcd in its working directory': container(ETCD, 'data:/var/lib/etcd'),
      'an older etcd with a name': container(
        'quay.io/coreos/etcd:v3.4.13',
        'data:/a.etcd',
        args('etcd', '--name=a'),
      ),
      "MinIO's flags before its command": container(
        'minio/minio',
        'data:/db',
        args('--quiet', 'server', '/db'),
      ),
      'MinIO with two ranges': container(
        'minio/minio',
        'data:/d1 a:/d2',
        args('server', '/d{1...2}/{1...2}'),
      ),
      "Bitnami's older MinIO": container('bitnami/minio:2023.7.18', 'data:/data'),
      'MinIO with unknown options': container('minio/minio', 'data:/db', script('minio server $OPTIONS /db')),
      'a script that unseals Vault': container(
        'hashicorp/vault',
        '',
        script('echo "Waiting for vault server"; vault operator unseal'),
      ),
      "the Cassandra of Kubernetes' tutorial": container(
        'gcr.io/google-samples/cassandra:v13',
        'data:/cassandra_data',
      ),
      "the older name of the tutorial's Cassandra": container(
        'gcr.io/google_samples/cassandra:v12',
        'data:/cassandra_data',
      ),
      "a script that sets MinIO's drives": container(
        'minio/minio',
        'data:/db',
        script('export MINIO_VOLUMES=/db && exec minio server $MINIO_VOLUMES'),
      ),
      'NATS in a shell': container('nats:2', '', script('exec nats-server -m 8222')),
      "a claim at JetStream's folder": container('nats:2', 'data:/db/jetstream', args('-js', '-sd', '/db')),
      'etcd with workingDir': container(ETCD, 'data:/db', { workingDir: '/db' }),
      "etcd's proxy": container(ETCD, '', { command: ['etcd', 'grpc-proxy', 'start'] }),
      'MinIO with flags': container(
        'minio/minio',
        'data:/db',
        script('minio server -S /certs --quiet "/db" --address=:9000 >/dev/null; ls /x'),
      ),
      'MinIO with several drives': container(
        'minio/minio',
        'data:/d01 a:/d02',
        args('server', 'https://m-{0...3}.m/d{01...02}'),
      ),
      "a tenant of MinIO's operator": container(
        'minio/minio',
        'data:/export0',
        args('server', '-S', '/tmp/c'),
      ),
      "MinIO's gateway": container('minio/minio', '', args('gateway', 's3')),
      "MinIO's client": container('minio/minio', '', script('mc mirror a b')),
      'NATS without JetStream': container('nats:2', '', args('-m', '8222')),
      'JetStream on a claim': container('nats:2', 'data:/db', args('-js', '-sd', '/db')),
      "NATS's usual directory": container('nats:2', 'data:/data files:/conf', args('-c', '/conf/n.conf')),
      "Vault's usual directory": container('hashicorp/vault', 'data:/vault/data', args('server')),
      'Vault for development': container('hashicorp/vault', '', args('server', '-dev')),
      "Vault's agent": [mongo, container('hashicorp/vault', '', { name: 'side', ...script('vault agent') })],
      'a copy with the usual path': container('example.org/hub/postgres:17', `data:${PG}/data`),
    },
  };
  for (const [expected, group] of Object.entries(cases)) {
    for (const [name, containers] of Object.entries(group)) {
      test(`${name}: ${expected || 'no risk'}`, () => {
        const items = world(containers);
        assert.equal(dataRisks(items, restart), expected);
        const words = find(JSON.stringify(items[0].raw)).flatMap(
          ({ message }) => /(is|may be) lost with the pod/.exec(message)?.[1] ?? [],
        );
        assert.equal(words.join(), expected && (expected.endsWith('?') ? 'may be' : 'is'));
      });
    }
  }
});

describe("only a plan warns if something that can't be read may have moved the data to a claim", () => {
  const cases: Record<string, object> = {
    'a file': container('mongo:8', 'data:/data files:/conf', args('--config=/conf/m.conf')),
    'a file that the image reads': container('mysql:8', 'data:/db files:/etc/mysql/conf.d'),
    'a file, with a claim below': container('mysql:8', 'data:/var/lib/mysql/data files:/etc/mysql/conf.d'),
    'a file for ZooKeeper': container('zookeeper:3.9', 'data:/data files:/conf'),
    'a ConfigMap': container('postgres:17', 'data:/db', fromConfigMap),
    'a variable from a Secret': container('postgres:17', 'data:/db', {
      env: [{ name: 'PGDATA', valueFrom: { secretKeyRef: { name: 'db', key: 'path' } } }],
    }),
    'a script': container('postgres:17', 'data:/pg', { ...env('PGDATA', '/db'), command: ['/boot.sh'] }),
    "Bitnami's script": container('bitnami/redis:8', 'data:/data', script('/start-master.sh')),
    'a variable that the image ignores': container('mysql:8', 'data:/db', env('datadir', '/db')),
    'another program': container('postgres:17', 'data:/db', { command: ['patroni'] }),
    'a copy with a claim above its VOLUME': container('example.org/hub/postgres:17', `data:${PG}`),
    'a copy with a claim beside': container('example.org/redis:8', 'data:/var/lib/redis'),
    'a copy of ZooKeeper without its log': container('example.org/zookeeper:3.9', 'data:/data'),
    'a rebuild with a claim below': container('example.org/openshift/mysql:8', 'data:/var/lib/mysql/data'),
    'MinIO with its drives in a Secret': container('minio/minio', '', {
      ...args('server'),
      envFrom: [{ secretRef: {} }],
    }),
    'Vault beside its client': container(
      'hashicorp/vault',
      '',
      script('docker-entrypoint.sh server & vault status'),
    ),
    'JetStream with a file': container(
      'nats:2',
      'data:/data',
      args('-js', '-c', '/etc/nats/nats-server.conf'),
    ),
    "NATS's file": container('nats:2', 'files:/conf empty:/tmp', args('-c', '/conf/n.conf')),
    "Vault's file": container('hashicorp/vault', 'files:/vault/config', args('server')),
    'a second server': [mongo, container('mongo:8', '', { name: 'side', ...script('/setup.sh') })],
  };
  for (const [name, containers] of Object.entries(cases)) {
    test(name, () => {
      const items = world(containers);
      assert.equal(dataRisks(items, restart), 'container-files?');
      assert.ok(!find(JSON.stringify(items[0].raw)).some(({ code }) => code === 'data-not-kept'));
    });
  }
});

describe('the linter and the plan read ConfigMaps', () => {
  const postgres = container('postgres:17', 'data:/db', fromConfigMap);
  const redis = (more: object) => container('redis:8', 'data:/db files:/conf', more);
  const named = args('redis-server', '/conf/r.conf');
  const nats = container('nats:2', 'data:/db files:/conf', args('--config', '/conf/n.conf'));
  const vault = container('hashicorp/vault', 'data:/db files:/conf', args('server', '-config=/conf'));
  const clickhouse = (claim: string) =>
    container(CLICKHOUSE, `data:${claim} files:/etc/clickhouse-server/config.d`);
  const cases: Record<string, readonly [containers: object, data: object, isKept: boolean]> = {
    'variables that move nothing': [postgres, { POSTGRES_DB: 'shop' }, false],
    'PGDATA on the claim': [postgres, { PGDATA: '/db/pg' }, true],
    'PGDATA beside the claim': [postgres, { PGDATA: '/pg' }, false],
    'PGDATA that env overrides': [{ ...postgres, ...env('PGDATA', '/pg') }, { PGDATA: '/db/pg' }, false],
    'PGDATA with a prefix': [
      { ...postgres, envFrom: [{ prefix: 'PG', configMapRef: { name: 'files' } }] },
      { DATA: '/db/pg' },
      true,
    ],
    'PGDATA from a key': [
      container('postgres:17', 'data:/db', {
        env: [{ name: 'PGDATA', valueFrom: { configMapKeyRef: { name: 'files', key: 'path' } } }],
      }),
      { path: '/db/pg' },
      true,
    ],
    'a file that moves nothing': [redis(named), { 'r.conf': 'appendonly yes' }, false],
    'a file that names the claim': [redis(named), { 'r.conf': 'port 1\ndir "/db"' }, true],
    'a comment that names the claim': [redis(named), { 'r.conf': '# dir /db' }, false],
    'a file that the server never reads': [redis({}), { 'r.conf': 'dir /db' }, false],
    'another file that names the claim': [redis(named), { 'r.conf': 'port 1', 'old.conf': 'dir /db' }, false],
    'an included file': [redis(named), { 'r.conf': 'include /conf/more', more: 'dir /db' }, true],
    'a flag that overrides the file': [
      redis(args('/conf/r.conf', '--dir', '/x')),
      { 'r.conf': 'dir /db' },
      false,
    ],
    'a file that moves the data off the claim': [
      container('redis:8', 'data:/data files:/conf', named),
      { 'r.conf': 'dir /var/lib/redis' },
      false,
    ],
    'a file with a subPath': [
      container('mysql:8', 'data:/db files:/etc/my.cnf:settings'),
      { settings: '[mysqld]\ndatadir = /db/mysql' },
      true,
    ],
    "a file outside the image's folders": [
      container('mysql:8', 'data:/db files:/srv/my.ini:settings'),
      { settings: 'datadir=/db/mysql' },
      false,
    ],
    'a file in YAML': [
      container('mongo:8', 'data:/db files:/conf', args('--config=/conf/m.conf')),
      { 'm.conf': 'storage:\n  dbPath: /db' },
      true,
    ],
    "a file that leaves ZooKeeper's log with its snapshots": [
      container('zookeeper:3.9', 'data:/data files:/conf'),
      { 'zoo.cfg': 'dataDir=/data' },
      true,
    ],
    'a file in flow style': [
      container('mongo:8', 'data:/data/db files:/conf', args('--config=/conf/m.conf')),
      { 'm.conf': 'storage: {dbPath: /var/lib/mongo}' },
      false,
    ],
    'a path that starts with an unknown variable': [
      container('mongo:8', 'data:/data/db files:/conf', { command: ['/conf/run.sh'] }),
      { 'run.sh': 'exec mongod --dbpath "${ROOT}/db"' },
      true,
    ],
    "Bitnami's files for Redis and Sentinel": [
      container('bitnami/redis:8', 'data:/data files:/opt/bitnami/redis/mounted-etc'),
      { 'redis.conf': 'dir /data', 'sentinel.conf': 'dir /tmp' },
      true,
    ],
    'a nested key': [
      container('elasticsearch:8.1.0', 'data:/db files:/usr/share/elasticsearch/config'),
      { 'elasticsearch.yml': 'path:\n  logs: /logs\n  data: /db' },
      true,
    ],
    'a list with a directory beside the claim': [
      container('cassandra:5', 'data:/a files:/etc/cassandra'),
      { 'cassandra.yaml': 'data_file_directories:\n  - /a/d\n  - /b/d' },
      false,
    ],
    'a variable that overrides the file': [
      container('apache/kafka:4.0.0', 'data:/a files:/mnt/shared/config', env('KAFKA_LOG_DIRS', '/tmp/k')),
      { 'server.properties': 'log.dirs=/a/1' },
      false,
    ],
    "a client's flag": [
      container('postgres:17', `data:${PG}/data files:/conf`, { command: ['/conf/run.sh'] }),
      { 'run.sh': 'pg_basebackup -D /tmp/base\nexec postgres' },
      true,
    ],
    'a script': [redis({ command: ['/conf/run.sh'] }), { 'run.sh': 'exec redis-server --dir /db' }, true],
    'JetStream on the claim': [nats, { 'n.conf': '{"jetstream": {"store_dir": "/db"}}' }, true],
    'JetStream in its default directory': [nats, { 'n.conf': 'jetstream: enabled' }, false],
    'JetStream in an included file': [
      container('nats:2', 'data:/data files:/conf', args('-c', '/conf/n.conf')),
      { 'n.conf': 'include ./js.conf', 'js.conf': 'jetstream { StoreDir: /js }' },
      false,
    ],
    'NATS with an included file': [
      nats,
      { 'n.conf': 'server_name: jetstream-0\ninclude "a"', a: 'port: 1' },
      true,
    ],
    'Vault with a second configuration': [
      { ...vault, ...args('server', '-config=/conf', '-config=/secret/seal.hcl') },
      { 'v.hcl': 'storage "file" { path = "/db" }' },
      true,
    ],
    "MinIO's file of variables": [
      container('minio/minio', 'data:/db files:/conf', {
        ...args('server', '/db'),
        ...env('MINIO_CONFIG_ENV_FILE', '/conf/e'),
      }),
      { e: 'export MINIO_VOLUMES="/other"' },
      false,
    ],
    "MinIO's last assignment": [
      container('minio/minio', 'data:/db files:/conf', env('MINIO_CONFIG_ENV_FILE', '/conf/e')),
      { e: 'MINIO_VOLUMES="/db"\nMINIO_VOLUMES="/other"' },
      false,
    ],
    "MinIO's first variable, which is in the file": [
      container('minio/minio', 'data:/db files:/conf', env('MINIO_CONFIG_ENV_FILE', '/conf/e')),
      { e: 'MINIO_ARGS=/other\nMINIO_VOLUMES=/db' },
      false,
    ],
    "a script's default for MinIO's drives": [
      container('minio/minio', 'data:/data files:/conf', {
        command: ['/conf/run.sh'],
        ...env('MINIO_VOLUMES', '/other'),
      }),
      { 'run.sh': 'export MINIO_VOLUMES="${MINIO_VOLUMES:-/data}"; exec minio server' },
      false,
    ],
    "MinIO's drives without quotes": [
      container('minio/minio', 'data:/d1 files:/conf', env('MINIO_CONFIG_ENV_FILE', '/conf/e')),
      { e: 'MINIO_VOLUMES=/d1 /d2\nMINIO_BROWSER=off' },
      false,
    ],
    "a folder that ClickHouse's command copies": [
      container(
        CLICKHOUSE,
        'data:/db files:/tmp/config.d',
        script('cp /tmp/config.d/* /etc/clickhouse-server/config.d && exec /entrypoint.sh'),
      ),
      { 'a.yaml': 'path: /db' },
      true,
    ],
    "ClickHouse after its client's configuration": [
      container(
        CLICKHOUSE,
        'data:/db files:/etc/clickhouse-server/config.d',
        script('clickhouse-client --config-file=/c/client.xml & exec /entrypoint.sh'),
      ),
      { 'a.yaml': 'path: /db' },
      true,
    ],
    "a folder that ClickHouse doesn't read": [
      container(CLICKHOUSE, 'data:/db files:/etc/clickhouse/config.d'),
      { 'a.yaml': 'path: /db' },
      false,
    ],
    "the folder of ClickHouse's Keeper": [
      container(CLICKHOUSE, 'data:/var/lib/clickhouse files:/etc/clickhouse-keeper/conf.d'),
      { 'a.yaml': 'path: /var/lib/clickhouse-keeper' },
      true,
    ],
    "Vault's storage for elections": [
      vault,
      { 'v.hcl': 'storage "s3" {}\nha_storage "raft" { path = "/x" }' },
      false,
    ],
    "a folder beside ClickHouse's own file": [
      container(
        CLICKHOUSE,
        'data:/var/lib/clickhouse files:/ch/config.d',
        args('--config-file=/ch/config.xml'),
      ),
      { 'a.yaml': 'path: /other' },
      false,
    ],
    'JetStream turned off in its block': [nats, { 'n.conf': 'jetstream { enabled: false }' }, true],
    "etcd's file, which overrides all flags": [
      container(ETCD, 'data:/db files:/conf', args('etcd', '--config-file=/conf/e.yaml', '--data-dir=/db')),
      { 'e.yaml': 'name: a\ndata-dir: /other' },
      false,
    ],
    'MinIO in a script': [
      container('minio/minio', 'data:/db files:/conf', { command: ['/conf/run.sh'], ...env('D', '/db') }),
      { 'run.sh': 'exec minio server "$D"' },
      true,
    ],
    "a file for ClickHouse's users": [
      container(CLICKHOUSE, 'data:/db files:/etc/clickhouse-server/users.d'),
      { 'a.yaml': 'path: /db' },
      false,
    ],
    'JetStream turned off': [nats, { 'n.conf': '// jetstream {}\njetstream = "disabled"' }, true],
    "Vault's files on the claim": [vault, { 'v.hcl': 'storage "raft" {\n  path = "/db"\n}' }, true],
    "Vault's files beside the claim": [vault, { 'v.json': '{"backend": {"file": {"path": "/x"}}}' }, false],
    'Vault with a path in another system': [
      vault,
      { 'v.hcl': '# storage "file" { path = "/x" }\nstorage "etcd" { path = "/vault" }' },
      true,
    ],
    "ClickHouse's path on the claim": [
      clickhouse('/db'),
      { 'a.xml': '<clickhouse><listen/><path replace="replace"> /db/ </path></clickhouse>' },
      true,
    ],
    "ClickHouse's path beside the claim": [
      clickhouse('/var/lib/clickhouse'),
      { 'a.xml': '<?xml version="1.0"?><clickhouse><path>/db/</path></clickhouse>' },
      false,
    ],
    "ClickHouse's path in YAML": [clickhouse('/var/lib/clickhouse'), { 'a.yaml': 'path: "/db/"' }, false],
    "ClickHouse's last file": [
      clickhouse('/db'),
      { 'b.yaml': 'path: /db/', 'a.yaml': 'path: /x/', 'c.yaml.old': 'path: /x/' },
      true,
    ],
    "ClickHouse's other paths": [
      clickhouse('/var/lib/clickhouse'),
      {
        'a.xml':
          '<clickhouse><!-- <path>/a</path> --><distributed_ddl><path>/ddl</path></distributed_ddl></clickhouse>',
        'b.yaml': 'distributed_ddl:\n  path: /ddl',
      },
      true,
    ],
    'a user of NATS who is called store': [
      container('nats:2', 'data:/db files:/conf', args('-c', '/conf/n.conf')),
      { 'n.conf': 'jetstream { store_dir: /db }\nurl: "nats://store:secret@hub"\nuser: store\npassword: a' },
      true,
    ],
    'a script that starts no server': [
      [mongo, container('mongo:8', 'files:/scripts', { name: 'side', command: ['sh', '/scripts/dump.sh'] })],
      { 'dump.sh': 'while sleep 60; do mongodump; done' },
      true,
    ],
  };
  for (const [name, [containers, data, isKept]] of Object.entries(cases)) {
    test(`${name}: ${isKept ? 'kept' : 'at risk'}`, () => {
      const items = [...world(containers), item('ConfigMap', 'files', {}, { data })] as const;
      assert.equal(dataRisks(items, restart).replace('?', ''), isKept ? '' : 'container-files');
      const manifest = [items[0], items.at(-1)].map((object) => dump(object?.raw)).join('---\n');
      assert.equal(find(manifest).filter(({ code }) => code === 'data-not-kept').length, isKept ? 0 : 1);
    });
  }

  test("Vault's storage is unknown if the readable files configure only its elections", () => {
    const data = { 'v.hcl': 'ha_storage "consul" {}' };
    const items = [...world(vault), item('ConfigMap', 'files', {}, { data })] as const;
    assert.equal(dataRisks(items, restart), 'container-files?');
  });

  test('an init container copies the file', () => {
    const initContainers = [container('busybox', 'files:/original empty:/copy', { name: 'init' })];
    const containers = [container('redis:8', 'data:/db empty:/conf', named)];
    const items = statefulSet({ spec: { template: { spec: { initContainers, containers, volumes } } } });
    const risksWith = (text: string) =>
      dataRisks([...items, item('ConfigMap', 'files', {}, { data: { 'r.conf': text } })], restart);
    assert.deepEqual([risksWith('dir /db'), risksWith('port 1')], ['', 'container-files?']);
  });

  test('a new directory in a ConfigMap leaves the data behind', () => {
    const storage = (path: string, more = '') => ({ 'v.hcl': `storage "raft" { path = "${path}" } ${more}` });
    const settings = item('ConfigMap', 'files', {}, { data: storage('/db') });
    const risksOf = (data: object) =>
      dataRisks([...world(vault), settings], () => ({
        type: 'patch',
        extra: false,
        object: settings,
        patch: { data },
      }));
    assert.equal(risksOf(storage('/db/raft')), 'data-unmounted?');
    assert.equal(risksOf(storage('/db', 'ui = true')), '');
  });

  test('etcd ignores its flags even if its file names no directory', () => {
    const etcd = container(
      ETCD,
      'data:/db files:/conf',
      args('etcd', '--config-file=/conf/e', '--data-dir=/db'),
    );
    const settings = item('ConfigMap', 'files', {}, { data: { e: 'name: a' } });
    assert.equal(dataRisks([...world(etcd), settings], restart), 'container-files?');
  });

  test('the data that a pod has now is where the old ConfigMap put it', () => {
    const settings = item('ConfigMap', 'files', {}, { data: { TZ: 'UTC' } });
    const [set, ...others] = world(postgres);
    const move = {
      type: 'patch',
      extra: false,
      object: settings,
      patch: { data: { PGDATA: '/db/pg' } },
    } as const;
    const { risks } = predicted([set, settings, ...others], () => [move, restart(set)]);
    assert.ok(risks.some(({ code }) => code === 'container-files'));
  });
});

describe('a pod started at noon', () => {
  const at = (time: string): string => `2026-01-01T${time}:00Z`;
  const running = (time: string) => ({ name: 'main', state: { running: { startedAt: at(time) } } });
  const write = (time: string, key = 'PGDATA') => ({
    time: at(time),
    fieldsV1: { 'f:data': { [`f:${key}`]: {} } },
  });

  const postgres = (mounts: string) => container('postgres:17', mounts, fromConfigMap);
  const moved = { server: postgres('data:/db'), data: { PGDATA: '/db/pg', TZ: 'UTC' } as object, status: {} };

  /** Returns the message of a restart, if the server's ConfigMap has this `metadata`. */
  function warningOf(metadata: object, options: Partial<typeof moved> = {}): string | undefined {
    const { server, data, status } = { ...moved, ...options };
    const [set, ...others] = world(server);
    const withStatus = others.map((one) => {
      if (!isPod(one)) return one;
      const { labels, owners: ownerReferences, spec } = one;
      const conditions = [{ type: 'Ready', status: 'True' }];
      const started = { phase: 'Running', conditions, containerStatuses: [running('12:00')], ...status };
      return item('Pod', one.name, { labels, ownerReferences }, { spec, status: started });
    });
    const settings = item('ConfigMap', 'files', metadata, { data });
    return predicted([set, settings, ...withStatus], restart).risks.find(({ level }) => level === 'data')
      ?.message;
  }

  test('a later setting may not be in use', () => {
    assert.equal(
      warningOf({ managedFields: [write('09:00', 'TZ'), write('13:00')] }),
      `If PostgreSQL started before ConfigMap files got its data directory, it may still write to ${PG}/data, which isn't on a persistent volume. The data that db has now may be lost with the pod.`,
    );
    // The server doesn't record the writes to every ConfigMap.
    assert.ok(warningOf({}));
    assert.ok(
      warningOf({ managedFields: [write('13:00')] }, { server: postgres(`data:/db empty:${PG}/data`) }),
    );
  });

  test('an init container may have copied the old value before a restart', () => {
    const status = {
      initContainerStatuses: [{ name: 'init', state: { terminated: { startedAt: at('10:00') } } }],
    };
    assert.ok(warningOf({ managedFields: [write('11:00')] }, { status }));
  });

  test('a setting counts if it is older than the pod, even if other keys have changed', () => {
    assert.equal(warningOf({ managedFields: [write('12:00'), write('13:00', 'TZ')] }), undefined);
    // The second manager has applied the same value.
    assert.equal(warningOf({ managedFields: [write('11:00'), write('13:00')] }), undefined);
  });

  test('a claim at the usual directory keeps the data anyway', () => {
    const usual = { server: postgres(`data:${PG}/data`), data: { PGDATA: `${PG}/data/pg` } };
    assert.equal(warningOf({ managedFields: [write('13:00')] }, usual), undefined);
  });

  const later = { managedFields: [write('13:00', 'f')] };

  test('a file counts as it is now', () => {
    const nats = container('nats:2', 'data:/data files:/conf', args('-c', '/conf/f'));
    assert.equal(
      warningOf(later, { server: nats, data: { f: 'jetstream { store_dir: /data }' } }),
      undefined,
    );
    const redis = container('bitnami/redis:8', 'data:/db files:/conf', { command: ['/conf/f'] });
    assert.equal(warningOf(later, { server: redis, data: { f: 'exec redis-server --dir /db' } }), undefined);
  });

  test('a variable from a single key may not be in use', () => {
    const valueFrom = { configMapKeyRef: { name: 'files', key: 'f' } };
    const server = container('postgres:17', 'data:/db', { env: [{ name: 'PGDATA', valueFrom }] });
    assert.match(warningOf(later, { server, data: { f: '/db/pg' } }) ?? '', /before ConfigMap files/);
  });

  test("a sidecar's restart doesn't change when the pod started", () => {
    const status = { containerStatuses: [running('12:00'), { ...running('14:00'), name: 'metrics' }] };
    assert.ok(warningOf({ managedFields: [write('13:00')] }, { status }));
  });

  test('the unknown part of a path stays a variable', () => {
    const server = { ...postgres('data:/db'), ...env('PGDATA', '/$(f)/pg') };
    assert.match(warningOf(later, { server, data: { f: 'db' } }) ?? '', /may still write to \/\$\(f\)\/pg,/);
  });
});

test('an emptyDir as a home folder has data, except for Argo CD and Vault', () => {
  const risksOf = (server: object) => dataRisks(world(server), restart);
  const vault = (storage: string) =>
    container('hashicorp/vault', 'empty:/home/vault', {
      ...args('server'),
      ...env('VAULT_LOCAL_CONFIG', storage),
    });
  assert.equal(risksOf(container('argoproj/argocd:v3.1.0', 'empty:/home/argocd')), '');
  assert.equal(risksOf(vault('storage "consul" {}')), '');
  assert.equal(risksOf(vault('storage "file" { path = "/home/vault" }')), 'empty-dir');
  for (const home of ['/home/jovyan', '/home/jenkins', '/var/jenkins_home'])
    assert.equal(risksOf(app(`empty:${home}`)), 'empty-dir', home);
});

test('the dialog says why the data may be lost', () => {
  const messageOf = (server: object) => dialogText(predicted(world(server), restart))[0];
  assert.equal(
    messageOf(container('example.org/redis:8', 'data:/db')),
    "Redis writes to /data by default, which isn't on a volume. The data that db has now may be lost with the pod.",
  );
  assert.equal(
    messageOf(container('redis:8', 'data:/data', args('--dir', '/db'))),
    "Redis writes to /db, which isn't on a volume. The data that db has now is lost with the pod.",
  );
  assert.equal(
    messageOf(container('hashicorp/vault', 'data:/db', args('server'))),
    "Kube Sets can't read where Vault keeps its data, and the usual directory, /vault/file, isn't on a volume. The data that db has now may be lost with the pod.",
  );
  assert.match(
    messageOf(container('mongo:8', 'data:/data')) ?? '',
    /\/data\/db by default, which isn't on a volume\. The image's VOLUME hides/,
  );
});

test('a possible loss is a loss for the headline, for scripts and for agents', () => {
  const verdictOf = (server: object, change = restart) => {
    const plan = predicted(world(server), change);
    return [mayLoseData(plan) ? findHeadline(plan) : undefined, mayLoseData(plan)];
  };
  assert.deepEqual(verdictOf(mongo), [undefined, false]);
  assert.deepEqual(verdictOf(container('mongo:8')), ['db will lose data.', true]);
  assert.deepEqual(verdictOf(container('example.org/mongo:8')), ['db may lose data.', true]);
  assert.deepEqual(verdictOf(container('mongo:8', 'srv:/data/db')), [
    'The hostPath data may stay behind.',
    true,
  ]);
  const remount = patch({ template: templateOf(container('mongo:8', 'a:/data/db')) });
  assert.deepEqual(verdictOf(mongo, remount), ['Pods will no longer see their data.', true]);
});

/** Lints a set that has no volumes but its claim template. */
function lintAlone(server: object) {
  return find(dump(world(server, { template: { spec: { containers: [server] } } })[0].raw));
}

describe('a quick fix moves a claim only if it has none of the data, and the directory is known', () => {
  const cases: Record<string, readonly [container: object, isMoved: boolean]> = {
    'a claim beside the directory': [container('mongo:8', 'data:/mongo'), true],
    "Bitnami's PostgreSQL": [container('bitnami/postgresql:17', `data:${PG}/data`), true],
    'a script': [container('mongo:8', 'data:/mongo', script('mongod --quiet')), false],
    'a claim below the directory': [container('mongo:8', 'data:/data/db/journal'), false],
    "a claim above the image's volume": [container('mongo:8', 'data:/data'), false],
    'the claim of another directory': [container('zookeeper:3.9', 'data:/data'), false],
    'an unknown version': [container('postgres@sha256:0', 'data:/pg'), false],
    "a directory with the pod's name": [
      container('quay.io/coreos/etcd:v3.5.6', 'data:/data', {
        env: [{ name: 'ETCD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
      }),
      false,
    ],
    'a rebuild': [container('pgvector/pgvector:pg18', `data:${PG}/data`), false],
    'an option for PostgreSQL': [container('postgres:17', `data:${PG}`, args('-D', `${PG}/pg`)), false],
  };
  for (const [name, [server, isMoved]] of Object.entries(cases)) {
    test(`${name}: ${isMoved ? 'moves it' : 'leaves it'}`, () => {
      const findings = lintAlone(server).filter(({ code }) =>
        ['data-not-kept', 'postgres-data-path'].includes(code),
      );
      assert.equal(findings.length, 1);
      const moves = findings.flatMap(fixesOf).filter(({ title }) => !title.startsWith('Add claim template'));
      assert.equal(moves.length > 0, isMoved);
    });
  }
});

test('the linter warns of a copy of an image with an emptyDir at its usual directory', () => {
  const [set] = world(container('example.org/mongo:8', 'empty:/data/db'));
  const finding = find(dump(set.raw)).find(({ code }) => code === 'data-not-kept');
  assert.match(finding?.message ?? '', /^MongoDB data may be lost/);
});

test("no quick fix makes an ignored variable move Kafka's data", () => {
  const hasFix = (name: string): boolean => {
    const server = container('confluentinc/cp-kafka:7.9.0', 'data:/var/lib/kafka/data', env(name, '/other'));
    const finding = lintAlone(server).find(({ code }) => code === 'env-not-of-image');
    return fixesOf(finding ?? assert.fail()).length > 0;
  };
  assert.equal(hasFix('KAFKA_CFG_LOG_DIRS'), false);
  assert.equal(hasFix('KAFKA_CFG_METADATA_LOG_DIR'), false);
  assert.equal(hasFix('KAFKA_CFG_PLUGIN_PATH'), true);
});

describe('a changed template', () => {
  const changeTo = (containers: object) => patch({ template: templateOf(containers) });
  const postgres = container('postgres:17', `data:${PG}/data`);
  const plain = app('data:/data');
  const sidecar = container('backup:1', 'data:/source', { name: 'side' });
  const fromKey = (key: string): object => ({
    ...postgres,
    env: [{ name: 'PGDATA', valueFrom: { configMapKeyRef: { name: 'files', key } } }],
  });
  const expanding = (value: string): object =>
    app('', {
      ...env('PART', value),
      volumeMounts: [{ name: 'data', mountPath: '/data', subPathExpr: '$(PART)' }],
    });
  const cases: Record<string, Record<string, readonly [object, object]>> = {
    'data-unmounted': {
      'removes a mount': [plain, app('')],
      'moves the mount of a database': [mongo, container('mongo:8', 'data:/mongo')],
      'changes subPath': [app('data:/data:x'), app('data:/data:y')],
      'changes the variable of subPathExpr': [expanding('x'), expanding('y')],
      'changes the claim': [app('a:/data'), app('b:/data')],
      'changes the hostPath': [app('srv:/data'), app('mnt:/data')],
      'replaces a claim with an emptyDir': [app('a:/config'), app('empty:/config')],
      'hides a part of the directory': [
        postgres,
        container('postgres:17', `data:${PG}/data a:${PG}/data/pg_wal`),
      ],
      "removes etcd's directory": [
        container(ETCD, 'data:/var/lib/etcd', args('etcd', '--data-dir=/var/lib/etcd')),
        container(ETCD, 'data:/var/lib/etcd', args('etcd')),
      ],
      'sets PGDATA': [postgres, { ...postgres, ...env('PGDATA', `${PG}/data/pg`) }],
      'sets a flag': [mongo, { ...mongo, ...args('--dbpath', '/data/db/new') }],
      'leaves the mount only to a sidecar': [
        [mongo, sidecar],
        [container('mongo:8'), sidecar],
      ],
    },
    'data-unmounted?': {
      'moves a mount': [plain, app('data:/other')],
      'moves the mount of a renamed container': [plain, app('data:/other', { name: 'new' })],
      'moves a mount whose setting is unreadable': [
        container('hashicorp/vault', 'data:/vault/data', args('server')),
        container('hashicorp/vault', 'data:/vault/file', args('server')),
      ],
      'adds subPath': [plain, app('data:/data:x')],
      'swaps two mounts': [app('a:/x b:/y'), app('a:/y b:/x')],
      'hides a part of a mount': [plain, app('data:/data empty:/data/db')],
      'changes a variable': [app('a:/x', env('DATA_DIR', '/x/1')), app('a:/x', env('DATA_DIR', '/x/2'))],
      'takes PGDATA from a ConfigMap': [postgres, { ...postgres, env: [{ name: 'PGDATA', valueFrom: {} }] }],
      'moves a transaction log': [
        container('zookeeper:3.9', 'a:/data b:/datalog'),
        container('zookeeper:3.9', 'a:/data b:/datalog', env('ZOO_DATA_LOG_DIR', '/log')),
      ],
      'takes PGDATA from another key': [fromKey('x'), fromKey('y')],
      'adds a flag': [plain, app('data:/data', args('--storage.path=/other'))],
    },
    'database-version?': {
      'pins a digest': [postgres, { ...postgres, image: 'postgres@sha256:0' }],
      'pins a version': [container('postgres', `data:${PG}`), container('postgres:18', `data:${PG}`)],
    },
    'database-version?,data-unmounted': {
      'switches to Bitnami': [mongo, container('bitnami/mongodb:8', 'data:/bitnami/mongodb')],
    },
    'database-version?,data-unmounted?': {
      'switches to an unknown image': [postgres, { ...postgres, image: 'rhel9/postgresql-16' }],
    },
    'database-version,data-unmounted': {
      'upgrades to PostgreSQL 18': [postgres, container('postgres:18', `data:${PG}`)],
    },
    'database-version,data-unmounted?': {
      'upgrades a copy of PostgreSQL': [
        { ...postgres, image: 'example.org/postgres:17' },
        { ...postgres, image: 'example.org/postgres:18' },
      ],
    },
    'data-unmounted?,container-files?': {
      'moves a mount that a file may name': [
        container('mongo:8', 'data:/db', args('--config=/m.conf')),
        { ...mongo, ...args('--config=/m.conf') },
      ],
    },
    'container-files': {
      "mounts the claim at the image's volume": [container('postgres:17', `data:${PG}`), postgres],
      'mounts the claim at the right path at last': [container('mongo:8', 'data:/mongo'), mongo],
    },
    '': {
      'reorders lists': [
        [app('a:/x b:/y'), sidecar],
        [sidecar, container('app:2', 'b:/y/ a:/x')],
      ],
      'renames a volume': [app('a:/data'), app('alias:/data')],
      'renames a container': [mongo, { ...mongo, name: 'new' }],
      'adds mounts': [plain, app('data:/data a:/more files:/data/app.ini empty:/data/tmp')],
      'moves mount and directory': [mongo, container('mongo:8', 'data:/db', args('--dbpath=/db'))],
      'moves mount and variable': [app('a:/x', env('WHERE', '/x/1')), app('a:/y', env('WHERE', '/y/1'))],
      'replaces subPath with PGDATA': [
        container('postgres:17', `data:${PG}/data:pg`),
        container('postgres:17', 'data:/db', env('PGDATA', '/db/pg')),
      ],
      'removes a sidecar': [[plain, sidecar], plain],
      'removes a socket': [app('data:/data run:/host'), plain],
      'adds an unrelated path': [plain, app('data:/data', env('JAVA_HOME', '/jdk'))],
      'uses a mirror': [mongo, { ...mongo, image: 'example.org/mongo:8' }],
      'corrects the name of a claim': [app('missing:/data'), app('a:/data')],
    },
  };
  for (const [expected, group] of Object.entries(cases)) {
    for (const [name, [before, after]] of Object.entries(group))
      test(`${name}: ${expected || 'no risk'}`, () =>
        assert.equal(dataRisks(world(before), changeTo(after)), expected));
  }

  test('is a risk even if no pod is replaced yet', () => {
    for (const updateStrategy of [{ type: 'OnDelete' }, { rollingUpdate: { partition: 3 } }])
      assert.equal(dataRisks(world(plain, { updateStrategy }), changeTo(app(''))), 'data-unmounted');
    const [stopped] = world(plain, { replicas: 0 });
    assert.equal(dataRisks([stopped, item('Claim', 'data-db-0')], changeTo(app(''))), 'data-unmounted');
  });

  test("is a risk when the rollout continues, even if the old revision can't be read", () => {
    const partition = (at: number) => ({ updateStrategy: { rollingUpdate: { partition: at } } });
    const spec = { template: templateOf(app('b:/data')), ...partition(1) };
    const set = item(
      'StatefulSet',
      'db',
      {},
      { spec, status: { currentRevision: 'old', updateRevision: 'next' } },
    );
    const old = pod(set, 'db-0', { nodeName: 'n1', containers: [app('a:/data')], volumes });
    assert.equal(dataRisks([set, old, item('Claim', 'a')], patch(partition(0))), 'data-unmounted');
    assert.equal(dataRisks([set, old, item('Claim', 'a')], patch(partition(2))), '');
  });

  test('a new claim template hides the volume of the same name', () => {
    const volumeClaimTemplates = ['data', 'a'].map((name) => ({ metadata: { name } }));
    assert.equal(dataRisks(world(app('a:/data')), patch({ volumeClaimTemplates })), 'data-unmounted');
  });

  test('a container that keeps crashing has no files to lose', () => {
    const [set] = world(container('mongo:8'), {
      replicas: 1,
      volumeClaimTemplates: [],
      podManagementPolicy: 'Parallel',
    });
    const running = pod(set, 'db-0', { nodeName: 'n1' });
    const crashing = {
      ...running,
      failures: [{ type: 'container', name: 'main', reason: 'CrashLoopBackOff' }],
    };
    assert.equal(dataRisks([set, running], restart), 'container-files');
    assert.equal(dataRisks([set, crashing], restart), '');
  });

  test('a second data directory in an emptyDir is lost, too', () => {
    for (const server of [
      container('zookeeper:3.9', 'data:/data empty:/datalog'),
      container('postgres:17', `data:${PG}/data empty:${PG}/data/pg_wal`),
      container('apache/kafka:4.0.0', 'data:/a empty:/b', env('KAFKA_LOG_DIRS', '/a,/b')),
    ])
      assert.equal(dataRisks(world(server), restart), 'empty-dir');
  });

  test('a ConfigMap can move the data directory', () => {
    const settings = item('ConfigMap', 'files', {}, { data: {} });
    const risksOf = (server: object, key: string) =>
      dataRisks([settings, ...world(server)], () => ({
        type: 'patch',
        extra: false,
        object: settings,
        patch: { data: { [key]: '/new' } },
      }));
    const withAllKeys = { ...postgres, envFrom: [{ configMapRef: { name: 'files' } }] };
    assert.equal(risksOf(withAllKeys, 'PGDATA'), 'data-unmounted?');
    assert.equal(risksOf(fromKey('x'), 'x'), 'data-unmounted?');
    assert.equal(risksOf(withAllKeys, 'TZ'), '');
  });

  test('shifted ordinals are a risk, unlike scaling down', () => {
    assert.equal(dataRisks(world(plain), patch({ ordinals: { start: 1 } })), 'data-unmounted');
    assert.equal(dataRisks(world(plain), patch({ replicas: 1 })), '');
  });
});
