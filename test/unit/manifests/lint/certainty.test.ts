import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { dump } from 'js-yaml';
import { fileOf, find, fixed, fixesOf } from './support.ts';

const object = (kind: string, name: string, rest: object, apiVersion = 'v1'): string =>
  dump({ apiVersion, kind, metadata: { name, namespace: 'shop' }, ...rest });

function workload(container: object, pod: object = {}, spec: object = {}, app = 'db'): string {
  const template = {
    metadata: { labels: { app } },
    spec: { containers: [{ name: 'main', ...container }], ...pod },
  };
  return object(
    'StatefulSet',
    'db',
    { spec: { serviceName: 'db', selector: { matchLabels: { app } }, template, ...spec } },
    'apps/v1',
  );
}

const service = (name: string, app = 'other'): string =>
  object('Service', name, { spec: { clusterIP: 'None', selector: { app }, ports: [{ port: 80 }] } });
const secret = (stringData: object, name = 'settings'): string => object('Secret', name, { stringData });
const env = (values: Record<string, string>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));
const envFrom = [{ secretRef: { name: 'settings' } }];
const mounted = (mountPath: string) => ({ volumeMounts: [{ name: 'data', mountPath }] });
const claim = (more: object = {}) => ({
  volumeClaimTemplates: [
    {
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...more },
    },
  ],
});
const found = (code: string, text: string, ...others: string[]) =>
  find(text, others).filter((finding) => finding.code === code);
const levels = (...args: Parameters<typeof found>): string =>
  found(...args)
    .map(({ severity }) => severity)
    .join();

test('postgres-data-path: only a known PGDATA excuses the mount', () => {
  const code = 'postgres-data-path';
  const old = workload({ image: 'postgres:16', envFrom, ...mounted('/var/lib/postgresql') }, {}, claim());
  const recent = workload(
    { image: 'postgres:18', envFrom, ...mounted('/var/lib/postgresql/data') },
    {},
    claim(),
  );
  for (const text of [old, recent]) {
    assert.equal(levels(code, text), 'warning');
    assert.deepEqual(found(code, text).flatMap(fixesOf), []);
    assert.equal(levels(code, text, secret({ A: 'b' })), 'error');
  }
  assert.equal(levels(code, old, secret({ PGDATA: '/var/lib/postgresql/16' })), '');
  assert.equal(levels(code, old, secret({ PGDATA: '/var/lib/postgresql/data/16' })), 'error');
  assert.equal(levels(code, recent, secret({ PGDATA: '/var/lib/postgresql/data/18' })), '');
});

test('peer-host-unknown: suggests a Service only for a typo or a generic suffix', () => {
  const level = (host: string, name: string, app?: string) =>
    levels('peer-host-unknown', workload({ image: 'a:1', env: env({ DB_HOST: host }) }), service(name, app));
  assert.equal(level('service-b', 'service-a'), '');
  assert.equal(level('api-eu', 'api-us'), '');
  assert.equal(level('mssql', 'mysql'), '');
  assert.equal(level('redis', 'redis-svc', 'db'), '');
  assert.equal(level('redis', 'redis-svc'), 'warning');
  assert.equal(level('postgers', 'postgres'), 'warning');
  assert.equal(level('pg-servce', 'pg-service'), 'warning');
  assert.equal(level('shop-postgre', 'shop-postgres'), 'warning');
});

test('peer-host-unknown: one fix corrects a list of hosts', () => {
  const text = (domain: string) =>
    workload(
      { image: 'a:1', env: env({ PEERS: [0, 1, 2].map((i) => `db-${i}.${domain}`).join() }) },
      {},
      { replicas: 3 },
    );
  for (const domain of ['db.default.svc', 'dbs.shop.svc']) {
    assert.equal(levels('peer-host-unknown', text(domain)), 'warning');
    assert.equal(fixed(text(domain), /Change to "db-0/), text('db.shop.svc'));
  }
});

test('a longer name in another file is another object', () => {
  const level = (name: string) =>
    levels('reference-missing', workload({ image: 'a:1', envFrom }), service('db'), secret({ a: 'b' }, name));
  assert.deepEqual(['settings-tls', 'settings-example', 'settings-secret', 'setings'].map(level), [
    '',
    '',
    'warning',
    'warning',
  ]);
  const backup = workload({ image: 'a:1' }, {}, {}, 'postgres-backup');
  assert.equal(levels('service-selects-nothing', service('pg', 'postgres'), backup), '');
});

test('data-not-kept: leaves a claim that has another purpose', () => {
  for (const path of ['/docker-entrypoint-initdb.d', '/etc/mysql', '/certs']) {
    const text = workload({ image: 'mysql:8.4', ...mounted(path) }, {}, claim());
    assert.match(found('data-not-kept', text).flatMap(fixesOf)[0]?.title ?? '', /^Add claim template/);
  }
});

test('data-not-kept: a new claim avoids lost+found', () => {
  for (const image of ['postgres:17', 'mysql:5.7', 'confluentinc/cp-kafka:7.5.0']) {
    const text = fixed(workload({ image }), /Add claim template/);
    assert.equal(levels('data-at-volume-root', text) + levels('data-not-kept', text), '');
  }
});

test('data-not-kept: PostgreSQL as a user gets a folder of its own in the claim', () => {
  const asUser = { securityContext: { runAsUser: 999, fsGroup: 999 } };
  const image = 'postgres:16';
  for (const [title, before] of [
    [/^Add claim template/, workload({ image }, asUser)],
    [/^Mount claim "data"/, workload({ image }, asUser, claim())],
    [/^Mount the claim/, workload({ image, ...mounted('/data') }, asUser, claim())],
  ] as const) {
    const text = fixed(before, title);
    assert.match(text, /name: PGDATA\s+value: \/var\/lib\/postgresql\/data\/pgdata/);
    assert.doesNotMatch(text, /subPath/);
    assert.equal(levels('data-at-volume-root', text) + levels('data-not-kept', text), '');
  }
  for (const directory of [{ env: env({ PGDATA: '/pg' }) }, { args: ['-D', '/var/lib/postgresql/data'] }])
    assert.deepEqual(found('data-not-kept', workload({ image, ...directory }, asUser)).map(fixesOf), [[]]);
});

test('data-not-kept: a volume without a source is an emptyDir', () => {
  const level = (...volumes: readonly object[]): string =>
    levels('data-not-kept', workload({ image: 'mysql:8.4', ...mounted('/var/lib/mysql') }, { volumes }));
  assert.equal(level({ name: 'data' }), 'warning');
  assert.equal(level({ name: 'data', persistentVolumeClaim: null }), 'warning');
  assert.equal(level({ name: 'data', csi: { driver: 'disk' } }), '');
  // `mount-without-volume` reports this.
  assert.equal(level({ name: 'other' }), '');
});

test('a missing password can come from a Secret that the container imports', () => {
  const text = workload({ image: 'postgres:16', envFrom });
  const findings = found('postgres-password-missing', text, secret({ DB_PASSWORD: 'example' }));
  assert.equal(
    findings.flatMap(fixesOf)[0]?.title,
    'Add POSTGRES_PASSWORD from key "DB_PASSWORD" of Secret "settings"',
  );
});

test("a missing password doesn't come from the key of another service or user", () => {
  const keyFor = (image: string, keys: readonly string[], container: object = { envFrom }) => {
    const data = secret(Object.fromEntries(keys.map((key) => [key, 'example'])));
    const findings = find(workload({ image, ...container }), [data]);
    const titles = findings.flatMap(fixesOf).map(({ title }) => title);
    return /from key "(.*?)"/.exec(titles.join())?.[1];
  };
  assert.equal(keyFor('postgres:16', ['SMTP_PASSWORD', 'DB_PASSWORD']), 'DB_PASSWORD');
  assert.equal(keyFor('postgres:16', ['MONGO_PASSWORD', 'postgresql-password']), 'postgresql-password');
  assert.equal(keyFor('postgres:16', ['SMTP_PASSWORD']), undefined);
  assert.equal(keyFor('mysql:8.4', ['DB_PASSWORD', 'DB_ROOT_PASSWORD']), 'DB_ROOT_PASSWORD');
  assert.equal(keyFor('mysql:8.4', ['MYSQL_USER', 'MYSQL_PASSWORD']), undefined);

  assert.equal(keyFor('postgres:16', ['DB_PASSWORD', 'password']), undefined);
  for (const key of ['PGPASSWORD', 'db.password', 'rootPassword'])
    assert.equal(keyFor('postgres:16', [key]), key);
  for (const key of ['PASSWORD_SMTP', 'PASSWORD_SALT', 'PASSPHRASE', 'POSTGRES_EXPORTER_PASSWORD'])
    assert.equal(keyFor('postgres:16', [key]), undefined, key);

  const using = (name: string) => ({
    env: [{ name, valueFrom: { secretKeyRef: { name: 'settings', key: 'user' } } }],
  });
  assert.equal(keyFor('postgres:16', ['user', 'SMTP_PASSWORD'], using('POSTGRES_USER')), undefined);
  const mongo = using('MONGO_INITDB_ROOT_USERNAME');
  for (const key of ['mongo-root-password', 'MONGO_INITDB_ROOT_PASSWORD'])
    assert.equal(keyFor('mongo:8', ['user', 'MINIO_ROOT_PASSWORD', key], mongo), key);
  const mysql = { env: [{ name: 'MYSQL_ROOT_PASSWORD', value: 'example' }, ...using('MYSQL_USER').env] };
  assert.equal(keyFor('mysql:8.4', ['user', 'DB_ROOT_PASSWORD'], mysql), undefined);
  assert.equal(keyFor('mysql:8.4', ['user', 'DB_ROOT_PASSWORD', 'MYSQL_PASSWORD'], mysql), 'MYSQL_PASSWORD');
});

test('a distant or generated source may have more variables', () => {
  const file = fileOf(
    workload({ image: 'mysql:8.4', envFrom, args: ['--port=$(PORT)'] }),
    'file:///a/db.yaml',
  );
  const source = (folder: string) => fileOf(secret({ A: 'b' }), `file:///${folder}/secret.yaml`);
  const merge = 'resources: [db.yaml, secret.yaml]\nsecretGenerator: [{name: settings, behavior: merge}]';
  const count = (...files: (typeof file)[]) =>
    lint(file, files).filter(({ code }) =>
      ['mysql-password-missing', 'env-reference-undefined'].includes(code),
    ).length;
  assert.equal(count(source('a')), 2);
  assert.equal(count(source('b')), 0);
  assert.equal(count(source('a'), fileOf(merge, 'file:///a/kustomization.yaml')), 0);
});

test('env-not-of-image: accepts variables that are used elsewhere, shared or empty', () => {
  const code = 'env-not-of-image';
  const redis = { image: 'redis:7', env: env({ REDIS_PASSWORD: 'a' }), ...mounted('/scripts') };
  const initContainers = [{ name: 'init', image: 'a:1', command: ['sh', '-c', 'echo $REDIS_PASSWORD'] }];
  assert.equal(levels(code, workload(redis, { initContainers })), '');
  const text = workload(redis, { volumes: [{ name: 'data', secret: { secretName: 'settings' } }] });
  assert.equal(levels(code, text, secret({ 'start.sh': 'echo $REDIS_PASSWORD' })), '');
  assert.equal(levels(code, text, secret({ 'start.sh': 'echo' })), 'warning');
  assert.equal(levels(code, workload({ image: 'redis:7', envFrom }), secret({ REDIS_MASTER_HOST: 'a' })), '');
  assert.equal(levels(code, workload({ image: 'redis:7', env: env({ REDIS_PASSWORD: '' }) })), '');
});

test('hostpath-in-set: only a required host name ties a pod to its node', () => {
  const level = (key: string, operator: string) => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key, operator, values: ['a'] }] }];
    const affinity = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    };
    const volumes = [{ name: 'data', hostPath: { path: '/mnt/data' } }];
    return levels(
      'hostpath-in-set',
      workload({ image: 'mysql:8.4', ...mounted('/var/lib/mysql') }, { volumes, affinity }),
    );
  };
  assert.equal(level('kubernetes.io/arch', 'In'), 'warning');
  assert.equal(level('kubernetes.io/hostname', 'NotIn'), 'warning');
  assert.equal(level('kubernetes.io/hostname', 'In'), '');
});

test('an unpinned database keeps data on an inline disk', () => {
  const volumes = [{ name: 'data', awsElasticBlockStore: { volumeID: 'a' } }];
  assert.ok(
    find(workload({ image: 'mongo', ...mounted('/data/db') }, { volumes })).some(({ message }) =>
      message.includes('break its data'),
    ),
  );
});

test('mongo-key-file-missing: --auth needs a key file, with or without the entrypoint', () => {
  const found = (container: object) =>
    levels('mongo-key-file-missing', workload({ image: 'mongo:7', ...container }));
  const args = ['--replSet', 'a', '--auth'];
  for (const container of [
    { args },
    { command: ['mongod'], args },
    { command: ['sh', '-c', `mongod ${args.join(' ')}`] },
  ])
    assert.deepEqual(found(container), 'warning');
  assert.deepEqual(found({ args: [...args, '--keyFile=/key'] }), '');
  assert.deepEqual(found({ args: ['--auth'] }), '');
});

test('mongo-key-file-missing: empty variables enable no authentication', () => {
  const empty = env({ MONGO_INITDB_ROOT_USERNAME: '', MONGO_INITDB_ROOT_PASSWORD: '' });
  assert.equal(
    levels('mongo-key-file-missing', workload({ image: 'mongo:7', env: empty, args: ['--replSet', 'a'] })),
    '',
  );
});

test('env-not-expanded: mysqladmin ping passes with a wrong password', () => {
  const level = (verb: string) =>
    levels(
      'env-not-expanded',
      workload({
        image: 'mysql:8.4',
        readinessProbe: { exec: { command: ['mysqladmin', verb, '-p$(PASS)'] } },
      }),
    );
  assert.deepEqual(['ping', 'status'].map(level), ['info', 'warning']);
});

test('fs-group-missing: skips volumes that are prepared by hand', () => {
  for (const more of [{ storageClassName: '' }, { storageClassName: 'local' }, { volumeName: 'a' }])
    assert.equal(
      levels(
        'fs-group-missing',
        workload({ image: 'grafana/grafana:11.0.0', ...mounted('/var/lib/grafana') }, {}, claim(more)),
      ),
      '',
    );
});

test("listens-on-localhost: a script can override Kafka's listeners", () => {
  const kafka = {
    image: 'confluentinc/cp-kafka:7.5.0',
    env: env({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092' }),
  };
  assert.equal(levels('listens-on-localhost', workload({ ...kafka, command: ['/start.sh'] })), '');
});

test('a deadlock at the first start is a warning', () => {
  const unpublished = (text: string) => levels('peers-unpublished', service('db', 'db'), text);
  const member = (
    image: string,
    values: Record<string, string>,
    readinessProbe: object = { tcpSocket: { port: 80 } },
  ) => workload({ image, env: env(values), readinessProbe }, {}, { replicas: 2 });
  const etcd = (probe?: object) =>
    member(
      'quay.io/coreos/etcd:v3.5.9',
      { ETCD_INITIAL_CLUSTER: 'db-0=http://db-0.db:2380,db-1=http://db-1.db:2380' },
      probe,
    );
  for (const probe of [
    { httpGet: { path: '/health', port: 2379 } },
    { exec: { command: ['etcdctl', 'endpoint', 'health'] } },
  ]) {
    assert.equal(levels('start-order', etcd(probe)), 'warning');
    assert.equal(unpublished(etcd(probe)), 'warning');
  }
  assert.equal(unpublished(etcd()), 'info');
  assert.equal(unpublished(member('cassandra:5', { CASSANDRA_SEEDS: 'db-0.db, db-1.db' })), 'warning');
  assert.equal(
    unpublished(member('cassandra:5', { CASSANDRA_SEEDS: 'db-0.db.shop.svc.cluster.local' })),
    'info',
  );
});

test('peer-host-unknown: a list with several missing pods is one finding', () => {
  const text = workload({ image: 'a:1', env: env({ SEEDS: 'db-0.db,db-1.db,db-2.db' }) });
  assert.equal(levels('peer-host-unknown', text), 'info');
});

test("peer-host-unknown: finds the wrong namespace of the next file's Service", () => {
  const text = workload({ image: 'a:1', env: env({ URL: 'http://search.logs.svc.cluster.local' }) });
  const search = service('search');

  assert.equal(levels('peer-host-unknown', text, search), 'warning');
  assert.match(fixed(text, /search\.shop/, [search]), /\/\/search\.shop\.svc\.cluster/);
  assert.equal(levels('peer-host-unknown', text, search, search.replace('shop', 'logs')), '');
  assert.equal(levels('peer-host-unknown', text, search.replace('  namespace: shop\n', '')), '');
});

test('service-not-headless: a load balancer is a choice', () => {
  const balancer = service('db', 'db').replace('clusterIP: None', 'type: LoadBalancer');
  assert.equal(
    levels('service-not-headless', balancer, workload({ image: 'a:1' }, {}, { replicas: 3 })),
    'hint',
  );
});

test('password-in-env: a redacted value is no password', () => {
  assert.equal(levels('password-in-env', workload({ image: 'a:1', env: env({ PASSWORD: '######' }) })), '');
});

test('data-not-kept: is silent if something that it cannot read may move the data to a claim', () => {
  const kafka = (container: object, path = '/var/lib/kafka/logs'): string =>
    levels(
      'data-not-kept',
      workload({ image: 'apache/kafka:4.1.0', ...mounted(path), ...container }, {}, claim()),
    );
  const elsewhere = env({ KAFKA_LOG_DIR: '/tmp/data' });
  assert.equal(kafka({ env: elsewhere }), 'warning');
  assert.equal(kafka({ command: ['sh', '-c', 'exec kafka-server-start.sh /conf/broker.properties'] }), '');
  assert.equal(kafka({ env: elsewhere, command: ['/scripts/start.sh'] }, '/data'), '');
  assert.equal(kafka({ env: elsewhere, envFrom }), '');
  assert.equal(kafka({ env: elsewhere, image: 'registry.example/kafka:4.1.0' }), '');
  const confluent = {
    image: 'confluentinc/cp-kafka:7.5.0',
    command: ['sh', '-c', 'exec /etc/confluent/docker/run'],
  };
  assert.equal(kafka({ ...confluent, env: elsewhere }), 'warning');
  // The command line wins over the file.
  assert.equal(
    kafka({ command: ['kafka-server-start.sh', 'a.properties', '--override', 'log.dirs=/b'] }),
    'warning',
  );
  // Without a volume, the data is lost wherever it is.
  assert.equal(
    levels('data-not-kept', workload({ image: 'apache/kafka', command: ['/start.sh'] })),
    'warning',
  );
});

test('a tag that names only a current base system is the latest release', () => {
  const postgres = (tag: string): string =>
    levels(
      'postgres-data-path',
      workload({ image: `postgres:${tag}`, ...mounted('/var/lib/postgresql/data') }, {}, claim()),
    );
  for (const tag of ['latest', 'bookworm', 'trixie', 'alpine3.22']) assert.equal(postgres(tag), 'error', tag);
  assert.equal(
    levels('image-untagged', workload({ image: 'postgres:bookworm', ...mounted('/a') }, {}, claim())),
    'warning',
  );
  for (const tag of ['bullseye', 'bookworm@sha256:1']) assert.equal(postgres(tag), '', tag);
  assert.equal(
    levels('setting-not-of-version', workload({ image: 'mysql:oracle', args: ['--skip-ssl'] })),
    'warning',
  );
});

test('probe-host-localhost: covers all probes and hooks, unless the node leads to the pod', () => {
  const code = 'probe-host-localhost';
  const readinessProbe = { tcpSocket: { host: '127.0.0.1', port: 80 } };
  const lifecycle = { preStop: { httpGet: { host: 'localhost', port: 80 } } };
  assert.equal(levels(code, workload({ image: 'a:1', readinessProbe, lifecycle })), 'warning,warning');
  assert.equal(levels(code, workload({ image: 'a:1', readinessProbe }, { hostNetwork: true })), '');
  const ports = [{ containerPort: 80, hostPort: 80 }];
  assert.equal(levels(code, workload({ image: 'a:1', readinessProbe, ports })), '');
});

test('shell-items-ignored: accepts options, and arguments that the script reads', () => {
  const shell = (command: string[], args: string[] = []): string =>
    levels('shell-items-ignored', workload({ image: 'a:1', command, args }));
  assert.equal(shell(['/bin/bash', '-ec'], ['echo a', 'echo b']), 'warning');
  assert.equal(shell(['tini', '--', 'sh', '-c', 'app'], ['--verbose']), 'warning');
  assert.equal(shell(['bash', '-eo', 'pipefail', '-c', '--'], ['app']), '');
  assert.equal(shell(['sh', '-c', '-e', '-x', 'app']), '');
  assert.equal(shell(['sh', '-c', 'exec app "$@"', '--'], ['--verbose']), '');
  assert.equal(shell(['sh', '-c', 'app', 'sh']), '');
  assert.equal(shell(['sh', '/start.sh', '-c', 'a', 'b']), '');
});

test('config-file-missing: reads arguments, variables and subPath, and knows the files of the volume', () => {
  const settings = object('ConfigMap', 'app', { data: { 'a.yml': 'a' }, binaryData: { 'b.jks': 'YQ==' } });
  const files = (container: object, source: object = {}, ...others: string[]): string => {
    const volumes = [
      { name: 'data', configMap: { name: 'app', ...source } },
      { name: 'more', emptyDir: {} },
    ];
    const text = workload({ image: 'a:1', ...mounted('/etc/app/'), ...container }, { volumes });
    return levels('config-file-missing', text, ...others);
  };
  const wrong = { args: ['-c', '/etc/app/c.yml'] };
  assert.equal(files(wrong, {}, settings), 'warning');
  assert.equal(files({ env: env({ CONFIG: '/etc/app/c.yml' }) }, {}, settings), 'warning');
  assert.equal(
    files({ volumeMounts: [{ name: 'data', mountPath: '/c', subPath: 'c.yml' }] }, {}, settings),
    'warning',
  );
  assert.equal(files(wrong), '');
  assert.equal(files(wrong, { items: [{ key: 'a.yml', path: 'c.yml' }] }, settings), '');
  assert.equal(
    files({ args: ['/etc/app/b.jks', '/etc/app/*.yml', '/etc/app/$(NAME).yml'] }, {}, settings),
    '',
  );
  assert.equal(files({ command: ['sh', '-c', 'test -f /etc/app/c.yml && app'] }, {}, settings), '');
  const volumeMounts = [
    { name: 'data', mountPath: '/etc' },
    { name: 'more', mountPath: '/etc/app' },
  ];
  assert.equal(files({ ...wrong, volumeMounts }, {}, settings), '');
});

test('probe-without-login: knows when Elasticsearch and OpenSearch require a login', () => {
  const probe = (image: string, values: Record<string, string> = {}, more: object = {}): string => {
    const readinessProbe = { httpGet: { port: 9200, ...more } };
    return levels('probe-without-login', workload({ image, env: env(values), readinessProbe }));
  };
  const opensearch = 'opensearchproject/opensearch:2.19.0';
  assert.equal(probe('elasticsearch:8.15.0'), 'warning');
  assert.equal(probe('elasticsearch:7.17.0'), '');
  assert.equal(probe('elasticsearch:8.15.0', { 'xpack.security.enabled': 'false' }), '');
  assert.equal(probe('elasticsearch:8.15.0', { 'xpack.security.authc.anonymous.roles': 'monitor' }), '');
  assert.equal(
    probe('elasticsearch:8.15.0', {}, { httpHeaders: [{ name: 'Authorization', value: 'a' }] }),
    '',
  );
  assert.equal(probe(opensearch), 'warning');
  assert.equal(probe(opensearch, { DISABLE_SECURITY_PLUGIN: 'true' }), '');
  assert.equal(probe(opensearch, {}, { path: '/_plugins/_security/health' }), '');
});

test('OpenSearch has the checks of Elasticsearch', () => {
  const image = 'opensearchproject/opensearch:2.19.0';
  const values = env({ OPENSEARCH_JAVA_OPTS: '-Xmx2g', 'network.host': 'localhost' });
  const text = workload(
    { image, env: values, resources: { limits: { memory: '1Gi' } } },
    {},
    { replicas: 3 },
  );
  for (const code of ['heap-exceeds-limit', 'listens-on-localhost', 'members-not-joined'])
    assert.equal(levels(code, text), 'warning', code);
});

test('env-not-expanded: leaves ${NAME} to a program that expands it in its own settings', () => {
  const start = (...command: string[]): string =>
    levels('env-not-expanded', workload({ image: 'a:1', command, env: env({ PORT: '80' }) }));
  assert.equal(start('/exporter', '--web.port=${PORT}'), 'warning');
  assert.equal(start('java', '-jar', 'app.jar', '--server.port=${PORT}'), '');
  assert.equal(start('elasticsearch', '-Ehttp.port=${PORT}'), '');
});
