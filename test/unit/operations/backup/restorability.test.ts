import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { assertNoLinkLeavesBackup } from '../../../../src/operations/backup/leftOutClaims.worker.ts';
import { dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../../src/plans/dialog/outcomes.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import type { RestoreStep } from '../../../../src/plans/steps/helpers/copySteps.ts';
import type { Mount } from '../../../../src/systems/mounts.ts';
import { addClaim, editing, type FakeApi, ownedBy, podUsing } from '../../plans/fakeApi.ts';
import {
  backingUp,
  backUpStep,
  database,
  fakeBackup,
  passwordFrom,
  postgres,
  restoring,
  withPassword,
} from './support.ts';

const textOf = (plan: Plan): string => [dialogTitle('Go on?', plan), ...dialogText(plan)].join(' ');
const backUpText = async (api: FakeApi) => textOf(await api.plan(backingUp));
const restoreText = async (api: FakeApi, folder: string) => textOf(await api.plan(restoring(folder)));
const variables = (values: Record<string, string>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

const DATA_PATHS: Readonly<Record<string, string>> = {
  'apache/kafka:4.3.1': '/var/lib/kafka/data',
  'bitnami/mongodb:8.0.4': '/bitnami/mongodb',
  'bitnami/mysql:8.4.3': '/bitnami/mysql',
  'bitnami/rabbitmq:4.1.3': '/bitnami/rabbitmq',
  'bitnami/redis:8.2.1': '/bitnami/redis/data',
  'cassandra:5.0.9': '/var/lib/cassandra',
  'clickhouse/clickhouse-server:25.7': '/var/lib/clickhouse',
  'cockroachdb/cockroach:v25.1.0': '/cockroach/cockroach-data',
  'elasticsearch:9.5.2': '/usr/share/elasticsearch/data',
  'hashicorp/consul:1.21.0': '/consul/data',
  'mariadb:11.8.10': '/var/lib/mysql',
  'mongo:8.0.4': '/data/db',
  'mysql:8.4.3': '/var/lib/mysql',
};

/** An image, and optionally its arguments, its variables, and the text of `/settings/server.conf`. */
type Setup = readonly [string, { args?: string; env?: Record<string, string>; file?: string }?];

function specOf([image, { args, env = {}, file } = {}]: Setup) {
  const data = { name: 'data', mountPath: DATA_PATHS[image] ?? '/data' };
  const volumeMounts = file ? [data, { name: 'settings', mountPath: '/settings' }] : [data];
  const volumes = file ? [{ name: 'settings', configMap: { name: 'settings' } }] : [];
  return postgres({ image, args: args?.split(' '), env: variables(env), volumeMounts }, { volumes });
}

function running(setup: Setup): FakeApi {
  const api = database(specOf(setup));
  api.put('ConfigMap', 'settings', { data: { 'server.conf': setup[1]?.file ?? '' } });
  return api;
}

function edit(folder: string, from: string | RegExp, to: string, name = 'backup.json'): string {
  writeFileSync(join(folder, name), readFileSync(join(folder, name), 'utf8').replace(from, to));
  return folder;
}

/** Returns a backup as release 1.2.0 took it of any set, with `storesHostNames: false`. */
async function olderBackup([image]: Setup, api = running(['app:1'])): Promise<string> {
  return edit(await fakeBackup(api), 'app:1', image);
}

const fromProduction = (folder: string) => edit(folder, '"namespace": "shop"', '"namespace": "production"');
const redisCluster: Setup = ['redis:8.2.1', { args: '--cluster-enabled yes' }];
const replicaSet: Setup = ['mongo:8.0.4', { args: '--replSet rs0' }];
const vault = (file: string, env = {}): Setup => [
  'hashicorp/vault:1.20.1',
  { args: 'server -config=/settings/server.conf', file, env },
];
const kafka = (env: Record<string, string>): Setup => [
  'apache/kafka:4.3.1',
  { env: { ...env, KAFKA_LOG_DIRS: '/var/lib/kafka/data' } },
];
const RAFT = 'storage "raft" { path = "/data" }';

describe('Back Up refuses, and Restore warns of', () => {
  const part = /only a part of the data/;
  const cases: readonly (readonly [string, Setup, RegExp])[] = [
    ['a Redis Cluster', redisCluster, /new IPs/],
    ['a Redis Cluster in a file', ['redis:8.2.1', { file: 'cluster-enabled yes' }], /new IPs/],
    ['data nodes', ['elasticsearch:9.5.2', { env: { 'node.roles': 'data,ingest' } }], part],
    ['master nodes', ['elasticsearch:9.5.2', { file: 'node.roles: [ master ]' }], part],
    ['data nodes of version 7', ['elasticsearch:9.5.2', { env: { 'node.master': 'false' } }], part],
    ['a shard', ['mongo:8.0.4', { args: '--shardsvr --replSet rs0' }], part],
    ['ClickHouse with Keeper', ['clickhouse/clickhouse-server:25.7', { file: '<zookeeper>' }], part],
    ['Vault with its data in Consul', vault('storage "consul" { }'), part],
    ['brokers', kafka({ KAFKA_PROCESS_ROLES: 'broker' }), part],
    [
      'controllers',
      [
        'apache/kafka:4.3.1',
        { env: { KAFKA_LOG_DIRS: '/var/lib/kafka/data' }, file: 'process.roles=controller' },
      ],
      part,
    ],
    ['brokers with ZooKeeper', kafka({ KAFKA_ZOOKEEPER_CONNECT: 'zk' }), part],
  ];
  for (const [title, setup, message] of cases) {
    it(title, async () => {
      await assert.rejects(running(setup).plan(backingUp), { message });
      assert.match(await restoreText(running(setup), await olderBackup(setup)), message);
    });
  }
});

describe('Back Up warns', () => {
  const lost = /The stop loses all keys/;
  const sealed = /pods return sealed/;
  const cases: readonly (readonly [string, Setup, RegExp, boolean])[] = [
    ['of a sealed Vault', vault(RAFT), sealed, true],
    ['of the unseal keys', vault(RAFT), /only with its unseal keys/, true],
    ['not with auto-unseal', vault(`${RAFT}\nseal "awskms" { }`), sealed, false],
    ['not with auto-unseal by a variable', vault(RAFT, { VAULT_SEAL_TYPE: 'awskms' }), sealed, false],
    ['if auto-unseal is only a comment', vault(`${RAFT}\n# seal "awskms" { }`), sealed, true],
    ['of a Redis that saves nothing', ['redis:8.2.1', { args: '--save ' }], lost, true],
    ['if a file says so', ['redis:8.2.1', { args: '/settings/server.conf', file: 'save ""' }], lost, true],
    ['not with an append-only file', ['redis:8.2.1', { file: 'save ""\nappendonly yes' }], lost, false],
    ['not with snapshots', ['redis:8.2.1', { file: 'save ""\nsave 60 1' }], lost, false],
    ['not with an unreadable file', ['redis:8.2.1', { args: '/etc/redis.conf --save ' }], lost, false],
    ["not with Bitnami's default", ['bitnami/redis:8.2.1', { file: 'save ""' }], lost, false],
    ['of Galera', ['mariadb:11.8.10', { file: 'wsrep_cluster_address=gcomm://db-0' }], /bootstrap/, true],
    ['not of one MariaDB', ['mariadb:11.8.10'], /bootstrap/, false],
    ["of Elasticsearch's files", ['elasticsearch:9.5.2'], /Take a snapshot/, true],
  ];
  for (const [title, setup, message, isSaid] of cases)
    it(title, async () => assert.equal(message.test(await backUpText(running(setup))), isSaid));

  it('with a dangerous dialog if keys are lost', async () => {
    assert.ok(isDangerous(await running(['redis:8.2.1', { args: '--save ' }]).plan(backingUp)));
  });
});

describe('a second StatefulSet', () => {
  const release = (name: string) => ({ metadata: { labels: { 'app.kubernetes.io/instance': name } } });
  const claims = { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] } };
  function beside(own: Setup, other: Setup, ...patches: readonly object[]): FakeApi {
    const api = running(own);
    api.put('StatefulSet', 'db', release('shop'));
    api.put('StatefulSet', 'other', { spec: specOf(other) }, release('shop'), ...patches);
    return api;
  }
  const redis = (mode: string): Setup => ['bitnami/redis:8.2.1', { env: { REDIS_REPLICATION_MODE: mode } }];

  it("doesn't matter without claims, or in another release", async () => {
    for (const patches of [[], [claims, release('other')]]) {
      const api = beside(replicaSet, replicaSet, ...patches);
      assert.doesNotMatch(await restoreText(api, await fakeBackup(api)), /other/);
    }
  });

  it('copies from a restored Redis again', async () => {
    const api = beside(redis('master'), redis('replica'), claims);
    assert.match(await restoreText(api, await fakeBackup(api)), /replicas in other will copy the restored/);
  });

  it('prevents the backup of replicas and of half a quorum, and makes Restore warn', async () => {
    for (const [own, other] of [
      [redis('replica'), redis('master')],
      [replicaSet, replicaSet],
    ] as const) {
      const api = beside(own, other, claims);
      await assert.rejects(api.plan(backingUp), /forms one cluster with other/);
      assert.match(await restoreText(api, await fakeBackup(running(own))), /forms one cluster with other/);
    }
  });

  it("can't be ruled out without the list", async () => {
    const api = database();
    api.failLists('StatefulSet', 403);
    await assert.rejects(api.plan(backingUp), /list statefulsets/);
  });
});

describe('a copy in another namespace', () => {
  const refused: readonly Setup[] = [
    redisCluster,
    ['cassandra:5.0.9'],
    ['cockroachdb/cockroach:v25.1.0', { args: 'start --join=db-0.db' }],
    ['hashicorp/consul:1.21.0', { args: 'agent -server' }],
    ['mongo:8.0.4', { args: '--config /settings/server.conf', file: 'replication:\n  replSetName: rs0' }],
    vault(RAFT),
    kafka({ KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'db-0.db:9093' }),
    [
      'zookeeper:3.9.5',
      { env: { ZOO_DATA_LOG_DIR: '/data' }, file: 'dynamicConfigFile=/data/zoo.cfg.dynamic' },
    ],
    ['clickhouse/clickhouse-server:25.7', { file: '<keeper_server>' }],
  ];
  for (const setup of refused) {
    it(`is refused for ${setup[0]}, whatever an older backup says`, async () => {
      const folder = fromProduction(await olderBackup(setup));
      await assert.rejects(running(setup).plan(restoring(folder)), /has the host names of its members/);
    });
  }

  it('is refused if only the backup shows a cluster', async () => {
    const folder = fromProduction(await fakeBackup(running(replicaSet)));
    await assert.rejects(running(['mongo:8.0.4']).plan(restoring(folder)), /has the host names/);
  });

  it('works for single servers and unknown programs', async () => {
    const file = vault('storage "file" { path = "/data" }');
    for (const setup of [['mongo:8.0.4'], ['redis:8.2.1'], ['app:1'], file] as const)
      await running(setup).plan(restoring(fromProduction(await fakeBackup(running(setup)))));
  });

  it('gets a warning for the only node of Cassandra', async () => {
    const api = database({ ...specOf(['cassandra:5.0.9']), replicas: 1 });
    api.remove('Pod', 'db-1');
    api.remove('Claim', 'data-db-1');
    assert.match(
      await restoreText(api, fromProduction(await fakeBackup(api))),
      /this copy will contact them/,
    );
  });
});

describe("another program's backup", () => {
  const uploads = (name: string) => fakeBackup(running(['busybox:1.37']), { name });

  it('is refused without data of the system', async () => {
    await assert.rejects(database().plan(restoring(await uploads('a.txt'))), /no data of PostgreSQL/);
    await assert.rejects(
      running(['mysql:8.4.3']).plan(restoring(await uploads('a.txt'))),
      /no data of MySQL/,
    );
    const rabbit = running(['bitnami/rabbitmq:4.1.3']);
    await assert.rejects(rabbit.plan(restoring(await uploads('a.txt'))), /no data of RabbitMQ/);
  });

  it('is accepted with such data, as from a rebuilt image', async () => {
    const inPlace = await restoreText(database(), await uploads('18/docker/global/pg_control'));
    assert.match(inPlace, /which version of PostgreSQL wrote the backup/);
    const elsewhere = await restoreText(database(), await uploads('pg/global/pg_control'));
    assert.match(elsewhere, /has it in data\/pg, but this server uses data\/18\/docker/);
    await running(['valkey/valkey:9.0.0']).plan(restoring(await fakeBackup(running(['redis:8.2.1']))));
  });
});

describe('a claim that no template makes', () => {
  function withClaim(env: Record<string, string>, mount: object = {}, source: object = {}): FakeApi {
    const volumeMounts = [
      { name: 'data', mountPath: '/var/lib/postgresql' },
      { name: 'fast', mountPath: '/fast', ...mount },
    ];
    const volumes = [{ name: 'fast', persistentVolumeClaim: { claimName: 'ledger-wal', ...source } }];
    const api = database(postgres({ env: variables(env), volumeMounts }, { volumes }));
    addClaim(api, 'ledger-wal');
    return api;
  }

  it('is named in both dialogs, unless it is read-only', async () => {
    assert.match(await backUpText(withClaim({})), /leaves out ledger-wal/);
    assert.match(await restoreText(withClaim({}), await fakeBackup()), /leaves out ledger-wal/);
    for (const api of [withClaim({}, { readOnly: true }), withClaim({}, {}, { readOnly: true })])
      assert.doesNotMatch(await backUpText(api), /ledger-wal/);
  });

  it("is refused if it has a known system's data", async () => {
    for (const api of [
      withClaim({ POSTGRES_INITDB_WALDIR: '/fast/wal' }),
      withClaim({ POSTGRES_INITDB_ARGS: '--waldir=/fast/wal' }),
      withClaim({}, { mountPath: '/var/lib/postgresql/18/docker/pg_wal' }),
    ])
      for (const operation of [backingUp, restoring(await fakeBackup())])
        await assert.rejects(api.plan(operation), /PostgreSQL keeps data in \S+wal, which isn't on a claim/);
    await withClaim({ POSTGRES_INITDB_WALDIR: '/var/lib/postgresql/wal' }).plan(backingUp);
  });

  it('is refused by Restore if a link leads there', async () => {
    const linking = (linkname: string) =>
      fakeBackup(database(), { name: '18/docker/pg_wal', type: 'symlink', size: 0, linkname });
    for (const target of ['/fast/wal', '../../../../../fast'])
      await assert.rejects(withClaim({}).plan(restoring(await linking(target))), /leads to claim ledger-wal/);
    for (const target of ['/faster', '../wal']) await withClaim({}).plan(restoring(await linking(target)));
  });

  it('is reached only by the links that a container sees', () => {
    const mounts = [
      { volume: 'data', path: '/srv', subPath: 'app', source: 'data-db-0' },
      { volume: 'fast', path: '/fast', subPath: '', source: 'wal' },
    ] as Mount[];
    const check = (template: string, path: string) => () =>
      assertNoLinkLeavesBackup({ claims: ['wal'], mounts: [mounts] }, template, [
        { path, target: '../fast' },
      ]);
    assert.throws(check('data', 'app/link'), /leads to claim wal/);
    for (const harmless of [
      check('data', 'app/a/link'),
      check('data', 'web/link'),
      check('logs', 'app/link'),
    ])
      assert.doesNotThrow(harmless);
  });
});

describe('other controllers', () => {
  const autoscaled = (spec: object, ...patches: readonly object[]) => {
    const api = database();
    const scaleTargetRef = { kind: 'StatefulSet', name: 'db' };
    api.put('Autoscaler', 'more', { spec: { scaleTargetRef, ...spec } }, ...patches);
    return backUpText(api);
  };

  it('include an autoscaler only if it can start a stopped set', async () => {
    assert.doesNotMatch(await autoscaled({ minReplicas: 1 }), /more/);
    assert.match(
      await autoscaled({ minReplicas: 0 }),
      /Set minReplicas of HorizontalPodAutoscaler more to 1/,
    );
    const keda = {
      metadata: { ownerReferences: [{ kind: 'ScaledObject', name: 'queue', controller: true }] },
    };
    assert.match(await autoscaled({}, keda), /ScaledObject queue must be suspended/);
    assert.doesNotMatch(await autoscaled({}, ownedBy('Deployment', 'operator')), /suspended/);
  });

  it('include a CronJob that mounts a claim', async () => {
    const api = database();
    api.put('CronJob', 'dump', { spec: { jobTemplate: { spec: { template: podUsing('data-db-0') } } } });
    for (const text of [await backUpText(api), await restoreText(api, await fakeBackup())])
      assert.match(text, /CronJob dump also mounts data-db-0/);
  });
});

describe('passwords', () => {
  const saved = async (image: string, env: Record<string, string>) =>
    Object.keys((await backUpStep(running([image, { env }]))).passwords);

  it('include lists, but no switches', async () => {
    const rabbit = {
      RABBITMQ_PASSWORD: 'a',
      RABBITMQ_UPDATE_PASSWORD: 'no',
      RABBITMQ_SECURE_PASSWORD: 'yes',
    };
    assert.deepEqual(await saved('bitnami/rabbitmq:4.1.3', rabbit), ['RABBITMQ_PASSWORD']);
    assert.deepEqual(await saved('mysql:8.4.3', { MYSQL_RANDOM_ROOT_PASSWORD: 'yes' }), []);
    const extra = { MONGODB_EXTRA_PASSWORDS: 'a,b' };
    assert.deepEqual(await saved('bitnami/mongodb:8.0.4', extra), Object.keys(extra));
  });

  it("aren't the switches of an older backup", async () => {
    const folder = edit(
      await fakeBackup(),
      '"first-secret"',
      '$&, "X_UPDATE_PASSWORD": "no"',
      'passwords.json',
    );
    assert.doesNotMatch(await restoreText(database(), folder), /UPDATE/);
  });

  it('are the same for backups and for other plans', async () => {
    const mysql = (text: string): Setup => [
      'bitnami/mysql:8.4.3',
      { env: { MYSQL_REPLICATION_PASSWORD: text } },
    ];
    const api = running(mysql('one'));
    assert.deepEqual((await backUpStep(api)).passwords, { MYSQL_REPLICATION_PASSWORD: 'one' });
    assert.match(textOf(await api.plan(editing(api, specOf(mysql('two'))))), /Logins to MySQL may fail/);
    assert.doesNotMatch(await backUpText(api), /Secret/);
  });

  it("are said to be the Secret's present value", async () => {
    assert.match(await backUpText(database()), /the Secret's present value/);
  });

  it('are written to a Secret that only Helm owns', async () => {
    const annotations = { 'meta.helm.sh/release-name': 'shop' };
    const restore = async (metadata: object) => {
      const api = database();
      api.put('Secret', 'login', withPassword('second-secret'), { metadata: { annotations, ...metadata } });
      const plan = await api.plan(restoring(await fakeBackup()));
      return [(plan.steps[0] as unknown as RestoreStep).secrets.length, textOf(plan)] as const;
    };
    const [count, text] = await restore({});
    assert.equal(count, 1);
    assert.match(text, /values of Helm release shop/);
    const labels = { 'helm.toolkit.fluxcd.io/name': 'shop', 'helm.toolkit.fluxcd.io/namespace': 'f' };
    for (const other of [{ labels }, { ownerReferences: [{ kind: 'SealedSecret', name: 'x', uid: 'x' }] }])
      assert.equal((await restore(other))[0], 0);
  });
});

describe("Restore's warnings", () => {
  const withUser = { env: [...passwordFrom('login').env, { name: 'POSTGRES_USER', value: 'other' }] };
  const cases = [
    [{ image: 'postgres:19.0' }, /postgres:19\.0 can't read the backup.* postgres:18\.1 wrote it/],
    [{ image: 'postgres:18.1-alpine' }, /may not read the backup.* postgres:18\.1 wrote it/],
    [{ name: 'renamed', image: 'postgres:19.0' }, /can't read the backup/],
    [withUser, /backup was written with another value of POSTGRES_USER/],
  ] as const;
  for (const [container, message] of cases) {
    it(`are about the backup for ${JSON.stringify(container).slice(0, 50)}`, async () => {
      const text = await restoreText(database(postgres(container)), await fakeBackup());
      assert.match(text, message);
      assert.doesNotMatch(text, /back (?:it )?up|existing data|This upgrades/i);
    });
  }
});

describe('a mistake in backup.json', () => {
  const mistakes = [
    ['"format": 1,', '"format": 1', /line 3 isn't valid JSON/],
    ['"format": 1', '"format": one', /line 2 isn't valid JSON/],
    ['"killedPods": []', '"killedPods": ["a",]', /line \d\d isn't valid JSON/],
    [/[^]*/, '', /line 1 isn't valid JSON/],
    [/[^]*/, '[]', /the top level is invalid/],
    ['"format": 1', '"format": "1"', /field format is invalid/],
    [/"createdAt": "[^"]*"/, '"createdAt": "today"', /field createdAt is invalid/],
    ['"serviceName"', '"service"', /field set\.serviceName is missing/],
    ['"ordinal": 1', '"ordinal": "1"', /field claims\[1\]\.ordinal is invalid/],
    ['"ordinal": 1', '"ordinal": 0', /field claims\[1\]\.ordinal is invalid/],
    [/"sha256": "../, '"sha256": "', /field claims\[0\]\.sha256 is invalid/],
    [/"isCertain": \w+/, '"isCertain": "yes"', /field servers\[0\]\.isCertain is invalid/],
    ['"POSTGRES_DB": "postgres"', '"POSTGRES_DB": 1', /field servers\[0\]\.settings\.POSTGRES_DB is invalid/],
  ] as const;
  for (const [from, to, message] of mistakes) {
    it(`is located: ${String(from)} as ${to}`, async () => {
      await assert.rejects(database().plan(restoring(edit(await fakeBackup(), from, to))), { message });
    });
  }

  it("isn't a sum in upper case", async () => {
    const folder = await fakeBackup();
    const [sum = ''] = /[\da-f]{64}/.exec(readFileSync(join(folder, 'backup.json'), 'utf8')) ?? [];
    await database().plan(restoring(edit(folder, sum, sum.toUpperCase())));
  });

  it('or in passwords.json never shows a password', async () => {
    for (const [from, to, end] of [
      ['"first-secret"', 'first-secret', /: line 2 isn't valid JSON\.$/],
      ['"first-secret"', '["first-secret"]', /: the field POSTGRES_PASSWORD is invalid\.$/],
      ['POSTGRES_PASSWORD', 'OTHER', /: the field POSTGRES_PASSWORD is missing\.$/],
      [
        '"POSTGRES_PASSWORD": "first-secret"',
        '"first-secret": 1',
        /: the field POSTGRES_PASSWORD is missing/,
      ],
    ] as const) {
      const planning = database().plan(restoring(edit(await fakeBackup(), from, to, 'passwords.json')));
      await assert.rejects(
        planning,
        ({ message }: Error) => end.test(message) && !message.includes('secret'),
      );
    }
  });
});
