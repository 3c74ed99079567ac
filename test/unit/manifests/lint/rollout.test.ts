import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRuleDocs } from '../../../../scripts/lib/ruleDocs.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import { rules } from '../../../../src/manifests/lint/rules.ts';
import { databaseExample, secretItem } from '../../../support/databaseExample.ts';
import { serviceExample, setExample } from '../../../support/examples.ts';
import { find, fixesOf } from './support.ts';

const pageCodes = new Set(
  [...readRuleDocs()].filter(([, { page }]) => page === 'rollout.md').map(([code]) => code),
);

/** Returns findings as `code@token`. Includes only the rules in docs/rules/rollout.md, and omits hints. */
function marks(text: string, others: readonly string[] = []): string[] {
  return find(text, others)
    .filter(({ code, severity }) => pageCodes.has(code) && severity !== 'hint')
    .map(({ code, range }) => `${code}@${text.slice(range.start, range.end)}`);
}

function severity(code: string, text: string, others: readonly string[] = []): string | undefined {
  return find(text, others).find((finding) => finding.code === code)?.severity;
}

/** Fixes the first finding of the rule `code`. Uses the first fix whose title matches. */
function fixed(code: string, text: string, title = /./): string {
  const finding = find(text).find((one) => one.code === code);
  const fix = finding && fixesOf(finding).find((one) => title.test(one.title));
  assert.ok(fix, code);
  return applyEdits(text, fix.edits);
}

const set = (spec: string, container?: string): string =>
  setExample('StatefulSet', {
    spec: `serviceName: web\n${spec}`,
    ...(container === undefined ? {} : { container }),
  });
const agent = (container: string): string => setExample('DaemonSet', { container });

const rootOfMongo =
  secretItem('MONGO_INITDB_ROOT_USERNAME', 'db', 'username') +
  secretItem('MONGO_INITDB_ROOT_PASSWORD', 'db', 'password');
const database = (parts: Partial<Parameters<typeof databaseExample>[0]> = {}): string =>
  databaseExample({ name: 'db', image: 'mongo:8.0.29', env: rootOfMongo, mountPath: '/data/db', ...parts });

const budget = (spec: string, name = 'web'): string => `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ${name}
spec:
  ${spec}
  selector:
    matchLabels:
      app: ${name}
`;

const scaler = (name: string, kind = 'StatefulSet'): string => `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: ${kind}
    name: ${name}
  maxReplicas: 5
`;

test('rules about missing fields are hints', () => {
  for (const { code, severity: usual } of rules.filter((rule) => pageCodes.has(rule.code))) {
    if (/-missing$/.test(code)) assert.equal(usual, 'hint', code);
  }
});

test('readiness-probe-missing: only checks the main container, if it has ports', () => {
  const code = 'readiness-probe-missing';
  assert.equal(severity(code, agent('')), undefined);
  assert.equal(severity(code, agent('ports:\n- containerPort: 80\n  protocol: UDP\n')), 'hint');
  const two = agent('ports:\n- containerPort: 80\nreadinessProbe:\n  tcpSocket:\n    port: 80\n');
  const sidecar = `${two}      - name: log\n        image: registry.example/log:1\n        ports:\n        - containerPort: 81\n`;
  assert.equal(severity(code, sidecar), undefined);
  const text = fixed(code, database({ image: 'postgres:18', container: 'ports:\n- containerPort: 5432' }));
  assert.match(text, /readinessProbe:\n {10}exec:\n[^]*pg_isready/);
  assert.equal(severity(code, text), undefined);
});

test('probe-port-unknown: resolves names in the same container', () => {
  const probe = (port: string): string =>
    agent(`ports:\n- name: http\n  containerPort: 80\nlivenessProbe:\n  httpGet:\n    port: ${port}\n`);
  assert.deepEqual(marks(probe('web')), ['probe-port-unknown@web']);
  assert.match(fixed('probe-port-unknown', probe('web')), /port: http\n/);
  for (const valid of ['http', '81', '"81"', 'null', '{}']) assert.deepEqual(marks(probe(valid)), [], valid);
  assert.deepEqual(marks(agent('livenessProbe:\n  grpc:\n    port: 1\n    service: x\n')), []);
});

test('probe-timeout-short: reports commands that are too slow for a timeout of one second', () => {
  const probe = (command: string, more = ''): string =>
    agent(`livenessProbe:\n  exec:\n    command: ${command}\n${more}`);
  assert.deepEqual(marks(probe('[mongosh, --eval, x]')), ['probe-timeout-short@livenessProbe']);
  assert.deepEqual(marks(probe("[sh, -c, 'exec nodetool status']", '  timeoutSeconds: 1')), [
    'probe-timeout-short@1',
  ]);
  for (const valid of ['[mongo, --eval, x]', '[cat, /opt/mongosh.txt]', '[redis-cli, ping]', 'mongosh']) {
    assert.deepEqual(marks(probe(valid)), [], valid);
  }
  assert.deepEqual(marks(probe('[mongosh, --eval, x]', '  timeoutSeconds: 5')), []);
  assert.match(
    fixed('probe-timeout-short', probe('[mongosh, --eval, x]')),
    /command: \[mongosh, --eval, x\]\n {10}timeoutSeconds: 10\n/,
  );
});

test('grace-zero and grace-short: depend on the kind and on explicit values', () => {
  const pod = (seconds: string): string => `terminationGracePeriodSeconds: ${seconds}`;
  assert.equal(severity('grace-zero', setExample('DaemonSet', { pod: pod('0') })), 'hint');
  assert.equal(severity('grace-zero', setExample('StatefulSet', { pod: pod('0') })), 'warning');
  assert.match(
    fixed('grace-zero', database({ pod: pod('0 # now') })),
    /terminationGracePeriodSeconds: 60 # now/,
  );
  assert.equal(severity('grace-short', database({ pod: pod('10') })), 'hint');
  assert.equal(severity('grace-short', database()), undefined);
  for (const valid of ['30', '60', '0', '"10"', 'null # 30'])
    assert.equal(severity('grace-short', database({ pod: pod(valid) })), undefined, valid);
  assert.equal(severity('grace-short', setExample('StatefulSet', { pod: pod('5') })), undefined);
});

test('quorum-even: reports even numbers of voting members', () => {
  const members = (replicas: number, container = 'args: [--replSet, rs0, --keyFile, /k]'): string =>
    database({ replicas, container });
  assert.deepEqual(marks(members(2)), ['quorum-even@2']);
  assert.deepEqual(marks(members(4)), ['quorum-even@4']);
  for (const valid of [1, 3, 5, 0]) assert.deepEqual(marks(members(valid)), [], String(valid));
  assert.deepEqual(marks(members(4, 'args: []')), []);
  for (const image of [
    'minio/minio:1',
    'cassandra:5.0.9',
    'redis:8.10.1',
    'acme/zookeeper:1',
    'cockroachdb/cockroach:v25.1.0',
  ]) {
    assert.deepEqual(marks(database({ image, replicas: 4, env: '- name: A\n  value: b\n' })), [], image);
  }
});

test('budget-missing: finds budgets in other files, and adds one after the set', () => {
  const text = set('replicas: 3');
  assert.equal(severity('budget-missing', text), 'hint');
  assert.equal(severity('budget-missing', text, [budget('maxUnavailable: 1')]), undefined);
  assert.equal(severity('budget-missing', text, [budget('maxUnavailable: 1', 'other')]), 'hint');
  assert.equal(severity('budget-missing', set('replicas: 1')), undefined);
  const after = fixed('budget-missing', `${text}---\n${serviceExample('web')}`);
  assert.equal(severity('budget-missing', after), undefined);
  assert.ok(
    after.includes(`---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: web
---
apiVersion: v1
kind: Service
`),
  );
  const joined = database({ replicas: 3, container: 'args: ["--replSet", "rs0"]' });
  assert.match(fixed('budget-missing', joined), /unhealthyPodEvictionPolicy: IfHealthyBudget/);
  assert.equal(severity('budget-missing', database({ replicas: 3 })), undefined, 'independent databases');
});

test('budget-blocks-evictions: rounds percentages up, and accepts budgets for a single pod', () => {
  const code = 'budget-blocks-evictions';
  const three = [set('replicas: 3')];
  const found = (spec: string, others = three): string | undefined => severity(code, budget(spec), others);
  for (const bad of [
    'maxUnavailable: 0',
    'maxUnavailable: 0%',
    'minAvailable: 100%',
    'minAvailable: 3',
    'minAvailable: 67%',
  ]) {
    assert.equal(found(bad), 'warning', bad);
  }
  for (const valid of [
    'maxUnavailable: 1',
    'maxUnavailable: 1%',
    'minAvailable: 2',
    'minAvailable: 66%',
    'minAvailable: 0',
    'minAvailable: x',
  ]) {
    assert.equal(found(valid), undefined, valid);
  }
  assert.equal(found('minAvailable: 3', []), undefined);
  assert.equal(found('minAvailable: 1', [set('')]), 'info');
  assert.equal(found('minAvailable: 0', [set('replicas: 0')]), undefined);
  // The budget also selects the pods of another workload.
  assert.equal(found('minAvailable: 3', [...three, agent('')]), undefined);
  assert.match(fixed(code, budget('minAvailable: 100% # all')), /\n {2}maxUnavailable: 1\n {2}selector:/);
});

test('budget-breaks-quorum: reports budgets that allow losing the majority', () => {
  const code = 'budget-breaks-quorum';
  const five = [database({ replicas: 5, container: 'args: [--replSet, rs0, --keyFile, /k]' })];
  const found = (spec: string, others = five): string | undefined =>
    severity(code, budget(spec, 'db'), others);
  for (const bad of ['maxUnavailable: 3', 'maxUnavailable: 50%', 'minAvailable: 2', 'minAvailable: 20%']) {
    assert.equal(found(bad), 'warning', bad);
  }
  for (const valid of ['maxUnavailable: 2', 'maxUnavailable: 40%', 'minAvailable: 3', 'minAvailable: 50%']) {
    assert.equal(found(valid), undefined, valid);
  }
  assert.equal(found('maxUnavailable: 3', [database({ replicas: 5 })]), undefined);
});

test('partition-holds-back: compares the partition with the replicas, unless an autoscaler controls them', () => {
  const rolling = (replicas: string, partition: number): string =>
    set(`${replicas}updateStrategy:\n  rollingUpdate:\n    partition: ${partition}`);
  const code = 'partition-holds-back';
  assert.equal(severity(code, rolling('replicas: 3\n', 3)), 'hint');
  assert.equal(severity(code, rolling('', 1)), 'hint');
  assert.equal(severity(code, rolling('replicas: 3\n', 2)), 'hint');
  for (const valid of [rolling('replicas: 3\n', 0), rolling('replicas: 0\n', 2), rolling('', 2)]) {
    assert.equal(severity(code, valid), undefined, valid);
  }
  assert.equal(severity(code, rolling('replicas: 3\n', 3), [scaler('web')]), undefined);
  assert.match(fixed(code, rolling('replicas: 3\n', 3)), /partition: 0\n/);
});

test('replicas-beside-autoscaler: only considers autoscalers of this set', () => {
  const code = 'replicas-beside-autoscaler';
  assert.equal(severity(code, set('replicas: 3'), [scaler('web')]), 'hint');
  assert.equal(severity(code, set('replicas: 3'), [scaler('other')]), undefined);
  assert.equal(severity(code, set('replicas: 3'), [scaler('web', 'Deployment')]), undefined);
  assert.equal(severity(code, set(''), [scaler('web')]), undefined);
});

test('start-order: suggests the policy that the system requires', () => {
  const nodes = (image: string, policy: string, container?: string): string =>
    database({
      image,
      replicas: 3,
      env: '- name: CASSANDRA_SEEDS\n  value: x\n',
      spec: policy,
      ...(container === undefined ? {} : { container }),
    });
  const code = 'start-order';
  assert.equal(severity(code, nodes('cassandra:5.0.9', 'podManagementPolicy: Parallel')), 'info');
  assert.equal(severity(code, nodes('cassandra:5.0.9', '')), undefined);
  const health = 'readinessProbe:\n  httpGet:\n    path: /health\n    port: 2379';
  assert.equal(severity(code, nodes('quay.io/coreos/etcd:v3.6.8', '', health)), 'info');
  const local = health.replace('/health', '/_cluster/health?local=true');
  assert.equal(severity(code, nodes('elasticsearch:9.5.2', '', local)), undefined);
  assert.equal(severity(code, nodes('quay.io/coreos/etcd:v3.6.8', '')), undefined);
  assert.equal(
    severity(code, nodes('quay.io/coreos/etcd:v3.6.8', 'podManagementPolicy: Parallel', health)),
    undefined,
  );
});

test('label-deprecated: checks selectors, affinity and topology keys', () => {
  const pod = (text: string): string => setExample('DaemonSet', { pod: text });
  const affinity = (keys: readonly string[]): string =>
    pod(`affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
${keys.map((key) => `      - matchExpressions:\n        - key: ${key}\n          operator: Exists\n`).join('')}`);
  const spread = pod(`topologySpreadConstraints:
- maxSkew: 1
  topologyKey: failure-domain.beta.kubernetes.io/zone
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels:
      app: web
`);
  assert.equal(severity('label-deprecated', spread), 'hint');
  assert.equal(severity('label-deprecated', affinity(['beta.kubernetes.io/arch'])), 'hint');
  const [master, plane] = ['node-role.kubernetes.io/master', 'node-role.kubernetes.io/control-plane'];
  assert.deepEqual(marks(affinity([master])), [`master-label-gone@${master}`]);
  const term = `{weight: 1, preference: {matchExpressions: [{key: ${master}, operator: Exists}]}}`;
  const preferred = pod(
    `affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [${term}]}}`,
  );
  assert.equal(severity('master-label-gone', preferred), 'hint');
  assert.deepEqual(marks(affinity([master, plane])), []);
  assert.match(
    fixed('label-deprecated', pod('nodeSelector: {"beta.kubernetes.io/os": linux}')),
    /\{"?kubernetes\.io\/os"?: linux\}/,
  );
  assert.deepEqual(marks(pod('nodeSelector:\n  kubernetes.io/os: linux')), []);
});

test('port-repeated: reports duplicate numbers in a container and duplicate names in a pod', () => {
  const ports = (text: string): string => agent(`ports:\n${text}`);
  assert.deepEqual(marks(ports('- containerPort: 80\n- containerPort: 80\n')), ['port-repeated@80']);
  for (const valid of [
    '- containerPort: 80\n- containerPort: 81\n',
    '- containerPort: 53\n  protocol: TCP\n- containerPort: 53\n  protocol: UDP\n',
    '- containerPort: 80\n  hostIP: 10.0.0.1\n- containerPort: 80\n  hostIP: 10.0.0.2\n',
  ]) {
    assert.deepEqual(marks(ports(valid)), [], valid);
  }
  const two = `${ports('- name: http\n  containerPort: 80\n')}      - name: b\n        image: registry.example/b:1\n        ports:\n        - name: http\n          containerPort: 81\n`;
  assert.equal(severity('port-repeated', two), 'hint');
});

test('reports ignored settings of rolling updates', () => {
  const strategy = 'updateStrategy:\n  type: RollingUpdate\n  rollingUpdate:\n    maxUnavailable: 2';
  const ignored = (text: string, version: number): boolean =>
    find(text, [], { version }).some(
      ({ code, path }) => code === 'field-ignored' && path.endsWith('.maxUnavailable'),
    );
  assert.ok(ignored(set(strategy), 36));
  assert.ok(!ignored(set(strategy), 37));
  assert.ok(!ignored(setExample('DaemonSet', { spec: strategy }), 36));
  const onDelete = (kind: 'StatefulSet' | 'DaemonSet'): string =>
    setExample(kind, { spec: 'updateStrategy:\n  type: OnDelete\n  rollingUpdate: {}' });
  assert.equal(severity('rolling-update-ignored', onDelete('DaemonSet')), 'hint');
  assert.match(fixed('rolling-update-ignored', onDelete('DaemonSet')), /type: OnDelete/);
  assert.equal(severity('rolling-update-ignored', onDelete('StatefulSet')), undefined);
});

test('handles patches and values of any type', () => {
  const patch =
    'apiVersion: apps/v1\nkind: StatefulSet\nmetadata:\n  name: db\nspec:\n  replicas: 4\n  template:\n    spec:\n      containers:\n      - name: db\n        ports:\n        - containerPort: 80\n';
  assert.deepEqual(marks(patch), []);
  assert.deepEqual(
    find(patch).filter(({ code }) => pageCodes.has(code)),
    [],
  );
  for (const odd of [
    'ports: {}',
    'ports: [null, 3]',
    'resources: x',
    'readinessProbe: []',
    'livenessProbe:\n  exec: x',
  ])
    find(agent(odd));
  for (const odd of [
    'replicas: x',
    'replicas: {}',
    'updateStrategy: x',
    'updateStrategy:\n  rollingUpdate:\n    partition: x',
  ])
    find(set(odd));
  for (const odd of ['maxUnavailable: {}', 'minAvailable: []']) find(budget(odd), [set('replicas: 3')]);
});
