import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dump } from 'js-yaml';
import { workload } from '../../../../dev/cluster/workload.ts';
import { readRuleDocs, type RuleDocs } from '../../../../scripts/lib/ruleDocs.ts';
import { fixLabel } from '../../../../src/manifests/lint/cautions.ts';
import type { LintOptions } from '../../../../src/manifests/lint/lint.ts';
import type { Finding } from '../../../../src/manifests/lint/rule.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { emptyCluster, find, fixed, fixesOf } from './support.ts';

// A set with these findings can be running, and have data. See the rule at the type `Fix`.

const DISTURBS = 'can disturb a running workload';
const NEW_VOLUME = 'takes effect only in a new volume';
const documented = readRuleDocs();

function findingOf(code: string, text: string, options?: LintOptions): Finding {
  const finding = find(text, [], options).find((candidate) => candidate.code === code);
  assert.ok(finding, `${code} in\n${text}`);
  return finding;
}

/** Returns the caution at the end of each fix's label, or an empty text. */
function prices(code: string, text: string, options?: LintOptions): readonly string[] {
  return fixesOf(findingOf(code, text, options)).map((fix) =>
    fixLabel(fix)
      .slice(fix.title.length)
      .replace(/^ \((.+)\)$/, '$1'),
  );
}

function setWith(container: object, podSpec: object = {}): string {
  const containers = [{ name: 'main', image: 'app:1', ...container }];
  return dump(workload('StatefulSet', 'db', { podSpec: { ...podSpec, containers } }), { noRefs: true });
}

const variables = (...names: readonly string[]) => names.map((name) => ({ name, value: 'Xk29fq' }));

const pricesInExamples: Readonly<Record<string, readonly string[]>> = {
  'agent-rights-missing': [DISTURBS],
  'budget-blocks-evictions': ['a drain can then stop one pod'],
  'claim-unused': ['', DISTURBS],
  'config-file-missing': [DISTURBS],
  'database-version-changed': ['may not start with data from the newer version'],
  'elasticsearch-mmap': ['slows down searches'],
  'elasticsearch-single-node': [DISTURBS],
  'env-duplicate': [DISTURBS],
  'env-not-expanded': [DISTURBS],
  'env-not-of-image': [NEW_VOLUME],
  'field-ignored': [],
  'fs-group-missing': [DISTURBS],
  'heap-exceeds-limit': ['may be too small for existing data'],
  'host-network-dns': ["the pod then depends on the cluster's DNS"],
  'hostpath-writable': [],
  'log-positions-lost': ['the container must run as root'],
  'member-list-mismatch': [DISTURBS],
  'members-not-joined': [DISTURBS],
  'mysql-user-root': [''],
  'node-logs-not-mounted': [DISTURBS],
  'partition-holds-back': ['updates all pods'],
  'peer-host-unknown': [DISTURBS],
  'peers-unpublished': ["clients also reach pods that aren't ready"],
  'port-repeated': [DISTURBS],
  'quorum-even': [],
  'redis-maxmemory-missing': [],
  'resources-missing': [],
  'rolling-update-ignored': ['', 'updates all pods'],
  'secret-ends-with-newline': [DISTURBS],
  'secret-key-twice': [''],
  'service-name-missing': [''],
  'service-not-headless': [''],
  'service-selector-mismatch': ['replaces any current endpoints'],
  'service-selects-nothing': ['replaces any current endpoints'],
  'shell-items-ignored': [DISTURBS],
  'start-order': [''],
  'tolerates-eviction': [],
  'zookeeper-ready-without-quorum': [],
};

for (const [code, expected] of Object.entries(pricesInExamples)) {
  test(`${code}: ${expected.length === 0 ? 'has no fix' : 'only a fix that can do harm names a price'}`, () => {
    const { incorrect, before } = documented.get(code) as RuleDocs;
    assert.deepEqual(prices(code, incorrect, before ? { before: parse(before) } : {}), expected);
  });
}

test('offers a readiness probe only for PostgreSQL on its usual port', () => {
  const probes = (image: string, containerPort: number, more = {}) =>
    prices('readiness-probe-missing', setWith({ image, ports: [{ containerPort }], ...more }));
  assert.deepEqual(probes('postgres:18', 5432), ['']);
  assert.deepEqual(probes('postgres:18', 5433), []);
  assert.deepEqual(probes('apache/kafka:4.3.1', 9092), []);
  for (const more of [{ args: ['-p', '5433'] }, { args: ['-c', 'port=5433'] }, { command: ['sleep', '9'] }])
    assert.deepEqual(probes('postgres:18', 5432, more), []);
  assert.deepEqual(probes('proxy:1', 5432), []);
});

test("doesn't turn on the authentication of a MongoDB that skips its entrypoint", () => {
  const env = variables('MONGO_INITDB_ROOT_USERNAME', 'MONGO_INITDB_ROOT_PASSWORD');
  const text = setWith({ image: 'mongo:8.0', command: ['mongod'], env });
  assert.deepEqual(prices('command-skips-start-script', text), []);
  assert.match(findingOf('command-skips-start-script', text).message, /args.*turns on authentication/);
});

test("doesn't publish a MongoDB whose login has no effect", () => {
  const env = variables('MONGO_INITDB_ROOT_USERNAME', 'MONGO_INITDB_ROOT_PASSWORD');
  const mongod = (more: object) => setWith({ image: 'mongo:8.0', command: ['mongod'], ...more });
  assert.deepEqual(prices('listens-on-localhost', mongod({ env })), []);
  assert.match(findingOf('listens-on-localhost', mongod({ env })).message, /Turn on authentication before/);
  assert.deepEqual(prices('listens-on-localhost', mongod({ env, args: ['--auth'] })), ['']);
  assert.match(prices('listens-on-localhost', mongod({})).join(), /^without --auth, any pod/);
});

test('gives pg_isready a user, because that of the container may have no name', () => {
  const probeOf = (env: readonly object[]) =>
    fixed(setWith({ image: 'postgres:18', ports: [{ containerPort: 5432 }], env }), /readiness probe/);
  assert.match(probeOf([]), /-U\W+postgres\b/);
  assert.match(probeOf([{ name: 'POSTGRES_USER', value: 'shop' }]), /-U\W+shop\b/);
});

test("only root can take over the folder that a runtime has created in PostgreSQL's claim", () => {
  const { incorrect } = documented.get('postgres-data-path') as RuleDocs;
  const old = incorrect.replace(/postgres:18\S*/, 'postgres:16').replace('postgresql/data', 'postgresql');
  assert.deepEqual(prices('postgres-data-path', old), ['']);
  const asUser = old.replace(/^( +)containers:/m, '$1securityContext: { runAsUser: 999 }\n$&');
  assert.match(prices('postgres-data-path', asUser).join(), /may not start/);
});

test('a probe may log in with MYSQL_USER', () => {
  const env = [{ name: 'MYSQL_USER', value: 'root' }];
  const livenessProbe = { exec: { command: ['sh', '-c', 'mysql -u "$MYSQL_USER"'] } };
  assert.deepEqual(prices('mysql-user-root', setWith({ image: 'mysql:8.4', env, livenessProbe })), [
    DISTURBS,
  ]);
});

for (const [image, names, exits, price] of [
  ['mongo:8.0', ['MONGO_INITDB_ROOT_USER', 'MONGO_INITDB_ROOT_PASSWORD'], true, ''],
  ['mongo:8.0', ['MONGO_INITDB_ROOT_USERNAME', 'MONGO_PASSWORD'], true, ''],
  ['mongo:8.0', ['MONGO_USER', 'MONGO_PASSWORD'], false, DISTURBS],
  ['mongo:8.0', ['MONGO_INITDB_DATABSE'], false, NEW_VOLUME],
  ['postgres:18', ['POSTGRES_PASWORD'], true, ''],
  ['postgres:18', ['POSTGRES_PASWORD', 'POSTGRES_HOST_AUTH_METHOD'], false, NEW_VOLUME],
  ['mysql:8.4', ['MYSQL_ROOT_PASWORD'], true, ''],
  ['bitnami/mongodb', ['MONGO_INITDB_ROOT_PASSWORD'], false, DISTURBS],
] as const) {
  test(`${image} ${exits ? 'exits' : 'runs'} with ${names.join(' and ')}`, () => {
    const text = setWith({ image, env: variables(...names) });
    const { message, severity } = findingOf('env-not-of-image', text);
    assert.deepEqual([message.includes('exits'), severity], [exits, exits ? 'error' : 'warning']);
    assert.deepEqual(prices('env-not-of-image', text), [price]);
  });
}

test("a rule that avoids nodes begins to work with the label's new name", () => {
  const key = 'failure-domain.beta.kubernetes.io/zone';
  const term = { topologyKey: key, labelSelector: { matchLabels: { app: 'db' } } };
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';
  const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
  const pricesOf = (affinity: object) => prices('label-deprecated', setWith({}, { affinity }));
  const nodes = (operator: string) => ({
    nodeAffinity: {
      [required]: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values: ['a'] }] }] },
    },
  });
  assert.deepEqual(pricesOf({ podAntiAffinity: { [required]: [term] } }), [DISTURBS]);
  assert.deepEqual(pricesOf({ podAntiAffinity: { [preferred]: [{ weight: 1, podAffinityTerm: term }] } }), [
    '',
  ]);
  assert.deepEqual(pricesOf(nodes('NotIn')), [DISTURBS]);
  assert.deepEqual(pricesOf(nodes('In')), ['']);
  const spread = (whenUnsatisfiable: string) =>
    setWith({}, { topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable }] });
  assert.deepEqual(prices('label-deprecated', spread('DoNotSchedule')), [DISTURBS]);
  assert.deepEqual(prices('label-deprecated', spread('ScheduleAnyway')), ['']);
});

test("an ephemeral volume's class can change, unlike that of a claim template", () => {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'fast-sdd',
    resources: { requests: { storage: '1Gi' } },
  };
  const set = setWith({}, { volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate: { spec } } }] });
  const storageClass =
    '{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast-ssd}, provisioner: a}';
  assert.deepEqual(prices('reference-missing', `${set}---\n${storageClass}`), [DISTURBS]);
});

test('among many variables of another image, reports the one that stops the container', () => {
  const names = ['USERNAME', 'DATABASE', 'PASSWORD', 'REPLICATION_MODE'].map((name) => `POSTGRESQL_${name}`);
  const text = setWith({ image: 'postgres:16', env: variables(...names) });
  assert.match(findingOf('env-not-of-image', text).message, /exits without POSTGRES_PASSWORD/);
});

test("takes a password from the set's own Secret in another file, but never the user root for MySQL", () => {
  const secret = '{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {user: root, pass: b}}';
  assert.match(fixed(setWith({ image: 'mysql:8.4' }), /ROOT_PASSWORD/, [secret]), /key: pass\n/);
  const text = setWith({ image: 'mysql:8.4', env: variables('MYSQL_ROOT_PASSWORD', 'MYSQL_PASSWORD') });
  assert.deepEqual(prices('mysql-user-incomplete', `${text}---\n${secret}`), []);
});

test("takes no login from another application's Secret, unless the container uses it", () => {
  const secret = '{apiVersion: v1, kind: Secret, metadata: {name: other}, stringData: {user: a, pass: b}}';
  const fixedWith = (source: object) => {
    const env = [{ name: 'MONGO_INITDB_ROOT_PASSWORD', ...source }];
    return fixed(`${setWith({ image: 'mongo:8.0', env })}---\n${secret}`, /ROOT_USERNAME/);
  };
  assert.match(fixedWith({ value: 'Xk29fq' }), /USERNAME\s+value: root/);
  assert.match(fixedWith({ valueFrom: { secretKeyRef: { name: 'other', key: 'pass' } } }), /key: user\n/);
});

test('warns of a restored entrypoint, unless the server never starts without it', () => {
  const postgres = { image: 'postgres:18', command: ['postgres'], env: variables('POSTGRES_PASSWORD') };
  const asUser = { securityContext: { runAsUser: 999 } };
  assert.deepEqual(prices('command-skips-start-script', setWith(postgres)), ['']);
  assert.deepEqual(prices('command-skips-start-script', setWith(postgres, asUser)), [DISTURBS]);
});

test('says that the right name of a variable turns on authentication, if it does', () => {
  const messageOf = (image: string, name: string) =>
    findingOf('env-not-of-image', setWith({ image, env: variables(name) })).message;
  assert.match(messageOf('mongo:8.0', 'MONGODB_INITDB_ROOT_PASSWORD'), /turns on authentication/);
  assert.match(messageOf('bitnami/mongodb:8.0', 'MONGO_INITDB_ROOT_PASSWORD'), /turns on authentication/);
  assert.doesNotMatch(messageOf('mongo:8.0', 'MONGO_INITDB_DATABSE'), /authentication/);
  assert.doesNotMatch(messageOf('mysql:8.4', 'MARIADB_ROOT_PASSWORD'), /authentication/);
});

test('says that some variables count only in a new volume', () => {
  const env = [...variables('POSTGRES_PASSWORD'), { name: 'POSTGRES_HOST_AUTH_METHOD', value: 'trust' }];
  assert.deepEqual(prices('postgres-trusts-all', setWith({ image: 'postgres:18', env })), [NEW_VOLUME]);
  const secret = '{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: Xk29fq}}';
  const mysql = setWith({ image: 'mysql:8.4', env: variables('MYSQL_USER') });
  assert.deepEqual(prices('mysql-user-incomplete', `${mysql}---\n${secret}`), [NEW_VOLUME]);
});

test("leaves the node's DNS to a pod that names no Service", () => {
  const text = setWith({}, { hostNetwork: true });
  assert.deepEqual(prices('host-network-dns', text), []);
  assert.match(findingOf('host-network-dns', text).message, /If the pod needs them/);
});

for (const [code, probe] of Object.entries({
  'probe-port-unknown': { httpGet: { port: 'http' } },
  'command-one-word': { exec: { command: ['mongosh --eval 1'] } },
  'setting-not-of-version': { exec: { command: ['mongo', '--eval', '1'] } },
})) {
  test(`${code}: a pod works without its liveness probe, but not without its readiness probe`, () => {
    const container = { image: 'mongo:8.0', ports: [{ name: 'mongo', containerPort: 27017 }] };
    assert.equal(prices(code, setWith({ ...container, livenessProbe: probe }))[0], DISTURBS);
    assert.equal(prices(code, setWith({ ...container, readinessProbe: probe }))[0], '');
  });
}

test('an object that is missing in the files may exist in the cluster', () => {
  const podSpec = { containers: [{ name: 'main', image: 'app:1' }] };
  const text = dump(workload('StatefulSet', 'db', { spec: { serviceName: 'db' }, podSpec }));
  assert.deepEqual(prices('reference-missing', text), ['replaces it if the cluster has one of this name']);
  assert.deepEqual(prices('reference-missing', text, emptyCluster), ['']);
});

test('a pod runs with a tiny request or a huge limit, but not the other way around', () => {
  const pricesOf = (resources: object) => prices('quantity-implausible', setWith({ resources }));
  assert.deepEqual(pricesOf({ requests: { memory: 32 } }), [DISTURBS]);
  assert.deepEqual(pricesOf({ requests: { cpu: '100m' }, limits: { cpu: 200 } }), [DISTURBS]);
  assert.deepEqual(pricesOf({ limits: { memory: 32 } }), ['']);
  assert.deepEqual(pricesOf({ requests: { cpu: 200 } }), ['']);
});

test('only a strict rule for spreading can keep a pod from the node of its volume', () => {
  const spread = (whenUnsatisfiable: string) =>
    setWith({}, { topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable }] });
  assert.deepEqual(prices('spread-selector-mismatch', spread('DoNotSchedule')), [DISTURBS]);
  assert.deepEqual(prices('spread-selector-mismatch', spread('ScheduleAnyway')), ['']);
});

test('moves a password to a Secret only if the pod gets the same values afterward', () => {
  const count = (container: object) => prices('password-in-env', setWith(container)).length;
  const env = variables('PASSWORD');
  assert.equal(count({ env, args: ['--requirepass', '$(PASSWORD)'] }), 1);
  assert.equal(count({ env, livenessProbe: { exec: { command: ['ping', '$(PASSWORD)'] } } }), 0);
  assert.equal(count({ env: [{ name: 'PASSWORD', value: 'pa$$word' }] }), 0);
  assert.equal(count({ env: [{ name: 'URL', value: 'postgres://app:Xk29fq@$(HOST)/app' }] }), 0);
  assert.equal(count({ env, envFrom: [{ secretRef: { name: 'db-credentials' } }] }), 0);
});

test('a server may have its data in a folder with an unexpanded name', () => {
  const text = setWith({ args: ['--data-dir=/data/$(POD_NAME)'] });
  assert.deepEqual(prices('env-reference-undefined', text), [DISTURBS]);
});

test('a running set has the last value of a duplicate key', () => {
  const twice = (image: string) => setWith({}).replace(/^( +)image: .*/m, `$1image: app\n$1image: ${image}`);
  assert.deepEqual(prices('duplicate-key', twice('other')), [DISTURBS]);
  assert.deepEqual(prices('duplicate-key', twice('app')), ['']);
  const immutable = setWith({}).replace(
    /^spec:/m,
    '$&\n  podManagementPolicy: Parallel\n  podManagementPolicy: OrderedReady',
  );
  assert.deepEqual(prices('duplicate-key', immutable), ['']);
});

test("offers no setting that an old Elasticsearch doesn't have", () => {
  assert.deepEqual(prices('elasticsearch-mmap', setWith({ image: 'elasticsearch:6.4.3' })), []);
});

test('a pod that avoids the old label of the control plane may be running there', () => {
  const matchExpressions = [{ key: 'node-role.kubernetes.io/master', operator: 'DoesNotExist' }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  assert.deepEqual(prices('master-label-gone', setWith({}, { affinity: { nodeAffinity } })), [DISTURBS]);
});

test('a claim may have a database outside the PGDATA that a mount fix sets', () => {
  const postgres = { image: 'postgres:16' };
  const asUser = { securityContext: { runAsUser: 999, fsGroup: 999 } };
  const claim = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'pg' } }] };
  const astray = { ...postgres, volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const price = 'sets PGDATA to a new folder, so existing data stays unused';
  assert.deepEqual(prices('data-not-kept', setWith(postgres, { ...asUser, ...claim })), [price]);
  assert.deepEqual(prices('data-not-kept', setWith(astray, { ...asUser, ...claim })), [price]);
  assert.deepEqual(prices('data-not-kept', setWith(postgres, asUser)), ['']);
  assert.deepEqual(prices('data-not-kept', setWith(postgres, claim)), ['']);
});
