import assert from 'node:assert/strict';
import { test } from 'node:test';
import { workload } from '../../../../dev/cluster/workload.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import { mistakesAt, withQuickFix } from '../../../../src/manifests/lint/mistakes.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { proposeIn } from '../../../../src/manifests/yaml/proposal.ts';
import { toYaml } from '../../../../src/manifests/yaml/scalars.ts';
import { lookUpCause, type Cause } from '../../../../src/state/causes/cause.ts';
import { logTail } from '../../../../src/state/causes/logTail.ts';
import { explainPod } from '../../../../src/state/causes/podReasons.ts';
import { hasSymptom } from '../../../../src/state/causes/symptoms.ts';
import { trimPod, trimWarning } from '../../../../src/state/objects/trim.ts';

interface Case {
  readonly container: object;
  readonly podSpec?: object;
  readonly log?: string;
  readonly exit?: { readonly reason: string; readonly message?: string };
  readonly probe?: string;
  /** The next step, if it comes from the finding. */
  readonly step?: string;
  /** What the text has after the quick fix. */
  readonly fixed?: RegExp;
}

const now = Date.parse('2026-01-01T12:00:00Z');
const ago = (seconds: number) => new Date(now - seconds * 1000).toISOString();
const env = (...names: string[]) =>
  names.map((name) => ({ name, valueFrom: { secretKeyRef: { name: 'db', key: name.toLowerCase() } } }));

function setOf({ container, podSpec }: Case, name = 'db') {
  const containers = [
    { name: 'main', ...container },
    { name: 'other', image: 'app:1' },
  ];
  return workload('StatefulSet', name, {
    podAnnotations: { template: '{{ .Data }}' },
    podSpec: { containers, ...podSpec },
  });
}

/** Returns the cause in each phase of a crash loop, or else that of the probe. */
function causesOf(example: Case, name = 'main'): readonly Cause[] {
  const { log = '', exit, probe } = example;
  const terminated = { reason: 'Error', exitCode: 1, startedAt: ago(9), finishedAt: ago(8), ...exit };
  const running = { startedAt: ago(1) };
  const loop = [
    { state: { terminated } },
    { state: { waiting: { reason: 'CrashLoopBackOff' } } },
    { state: { running } },
    { state: { running }, ready: true },
  ];
  const phases = probe
    ? [{ state: { running: { startedAt: ago(900) } }, ready: false }]
    : loop.map((phase) => ({ ...phase, restartCount: 4, lastState: { terminated } }));
  const mistakes = [...mistakesAt(JSON.stringify(setOf(example)), 0)].map(({ mistake }) => mistake);
  const involvedObject = { fieldPath: `spec.containers{${name}}` };
  const event = { metadata: {}, involvedObject, reason: 'Unhealthy', message: probe, lastTimestamp: ago(1) };
  const logs = [logTail({ container: name, run: 4, hasEnded: true }, log)];
  const sources = {
    claim: () => undefined,
    warningsOf: () => (probe ? [trimWarning(event)] : []),
    podEvidenceOf: () => ({ logs, lint: { generation: 1, mistakes } }),
  };
  return phases.map((phase) => {
    const pod = trimPod({
      metadata: { name: 'db-0', creationTimestamp: ago(1000) },
      spec: { nodeName: 'node', containers: [{ name }] },
      status: {
        phase: 'Running',
        conditions: [{ type: 'Ready', status: phase.ready ? 'True' : 'False', lastTransitionTime: ago(1) }],
        containerStatuses: [{ name, started: true, ...phase }],
      },
    });
    return lookUpCause(explainPod(pod, undefined, sources, now).reasons[0] ?? assert.fail('no reason'));
  });
}

/** Makes the quick fix in the last object of a text. */
function fixIn(text: string, [cause]: readonly Cause[]): string {
  const mistake = cause?.mistake ?? assert.fail('no mistake');
  const root = parse(text).documents.at(-1)?.root ?? assert.fail();
  const { edits } = withQuickFix(text, proposeIn(text, root, mistake), mistake);
  assert.ok(edits.length <= 1, 'the editor makes one edit');
  return applyEdits(text, edits);
}

const withoutUser = {
  container: { image: 'mongo:8.0', env: env('MONGO_INITDB_ROOT_PASSWORD') },
  log: "error: missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD'\n       both must be specified for a user to be created",
  step: 'Add MONGO_INITDB_ROOT_USERNAME with the value "root".',
  fixed: /USERNAME\s+value: root/,
};
const onHost = {
  container: { image: 'app:1' },
  podSpec: { hostNetwork: true, dnsPolicy: 'ClusterFirst' },
  log: 'fatal: dial tcp: lookup db.shop.svc.cluster.local on 10.0.0.2:53: no such host',
  step: 'Set dnsPolicy to ClusterFirstWithHostNet.',
};
const unsplit = {
  container: { image: 'app:1', command: ['sleep 60'] },
  exit: { reason: 'StartError', message: 'exec: "sleep 60": executable file not found in $PATH' },
  step: 'Split the command into items.',
  fixed: /- sleep\n/,
};

const cases: Record<string, Case> = {
  'mongo-username-missing': withoutUser,
  'host-network-dns': onHost,
  'command-one-word': unsplit,
  'mongo-password-missing': {
    container: { image: 'mongo:8.0', env: env('MONGO_INITDB_ROOT_USERNAME') },
    log: withoutUser.log,
  },
  'mongo-key-file-missing': {
    container: {
      image: 'mongo:8.0',
      args: ['--replSet=rs'],
      env: env('MONGO_INITDB_ROOT_USERNAME', 'MONGO_INITDB_ROOT_PASSWORD'),
    },
    log: "BadValue: security.keyFile is required when authorization is enabled with replica sets\ntry 'mongod --help' for more information",
  },
  'mongo-key-file-mode': {
    container: {
      image: 'mongo:8.0',
      args: ['--keyFile=/key/key'],
      volumeMounts: [{ name: 'key', mountPath: '/key' }],
    },
    podSpec: { volumes: [{ name: 'key', secret: { secretName: 'key', defaultMode: 420 } }] },
    log: '{"s":"F","c":"CONTROL","id":20575,"ctx":"main","msg":"Error creating service context","attr":{"error":"Location5579201: Unable to acquire security key[s]"}}',
    fixed: /chmod 400/,
  },
  'mysql-password-missing': {
    container: { image: 'mysql:8.4' },
    log: '[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified',
  },
  'mysql-user-root': {
    container: { image: 'mysql:8.4', env: [{ name: 'MYSQL_USER', value: 'root' }] },
    log: '[ERROR] [Entrypoint]: MYSQL_USER="root", MYSQL_USER and MYSQL_PASSWORD are for configuring a regular user and cannot be used for the root user',
    step: 'Remove MYSQL_USER.',
    fixed: /env: \[\]/,
  },
  'postgres-password-missing': {
    container: { image: 'postgres:17' },
    log: 'Error: Database is uninitialized and superuser password is not specified.',
  },
  'env-not-of-image': {
    container: {
      image: 'mongo:8.0',
      env: env('MONGO_INITDB_DATABSE', 'MONGO_INITDB_ROOT_USER', 'MONGO_INITDB_ROOT_PASSWORD'),
    },
    log: withoutUser.log,
    step: 'Rename MONGO_INITDB_ROOT_USER to MONGO_INITDB_ROOT_USERNAME.',
    fixed: /name: MONGO_INITDB_ROOT_USERNAME/,
  },
  'env-and-file': {
    container: { image: 'postgres:17', env: env('POSTGRES_PASSWORD_FILE', 'POSTGRES_PASSWORD') },
    log: 'error: both POSTGRES_PASSWORD and POSTGRES_PASSWORD_FILE are set (but are exclusive)',
    fixed: /env:\s+- name: POSTGRES_PASSWORD\n/,
  },
  'command-skips-start-script': {
    container: { image: 'postgres:17', command: ['postgres'], env: env('POSTGRES_PASSWORD') },
    log: '"root" execution of the PostgreSQL server is not permitted.',
    step: 'Rename command to args.',
    fixed: /args:/,
  },
  'probe-port-unknown': {
    container: {
      image: 'app:1',
      ports: [{ name: 'web', containerPort: 80 }],
      readinessProbe: { tcpSocket: { port: 'http' } },
    },
    probe: 'Readiness probe errored: strconv.Atoi: parsing "http": invalid syntax',
    step: 'Change the probe\'s port to "web".',
    fixed: /port: web/,
  },
  'heap-exceeds-limit': {
    container: { image: 'apache/kafka:4.0.0', resources: { limits: { memory: '512Mi' } } },
    exit: { reason: 'OOMKilled' },
    step: 'Set KAFKA_HEAP_OPTS to -Xms256m -Xmx256m.',
    fixed: /Xmx256/,
  },
  'elasticsearch-mmap': {
    container: { image: 'elasticsearch:8.15.0' },
    log: 'ERROR: [1] bootstrap checks failed\nbootstrap check failure [1] of [1]: max virtual memory areas vm.max_map_count [65530] is too low, increase to at least [262144]',
    fixed: /allow_mmap/,
  },
};

for (const [code, example] of Object.entries(cases)) {
  test(`${code} is the next step for its own error only`, () => {
    const { log, exit, probe, step, fixed, ...template } = example;
    assert.ok(hasSymptom([log, exit?.reason, exit?.message, probe].join('\n')));
    const causes = causesOf(example);
    for (const { mistake, fix, remedy, evidence } of causes)
      assert.deepEqual([mistake?.code, fix, remedy], [code, 'lint', causes[0]?.remedy], evidence);
    assert.doesNotMatch(causes[0]?.remedy ?? '', /[.?] .*[.?] /, 'at most two sentences');
    if (step) assert.equal(causes[0]?.remedy.slice(-step.length), step);
    assert.doesNotMatch(causes[0]?.remedy ?? '', /\)\.$/, 'no caution');
    const text = toYaml(setOf(example));
    if (fixed) assert.match(fixIn(text, causes), fixed);
    else assert.equal(fixIn(text, causes), text);
    for (const { mistake } of causesOf({ ...template, log: 'fatal: No space left on device' }))
      assert.equal(mistake, undefined);
  });
}

test('ignores findings about another container, command or host, and errors that were survived', () => {
  const causes = [
    ...causesOf(withoutUser, 'other'),
    ...causesOf({
      ...unsplit,
      container: { image: 'app:1', livenessProbe: { exec: { command: ['ls /'] } } },
    }),
    ...causesOf({ ...onHost, log: 'fatal: lookup example.com: no such host' }),
    ...causesOf({ ...onHost, log: 'warning: lookup db.shop.svc: no such host\nfatal: unknown flag --x' }),
  ];
  for (const { mistake } of causes) assert.equal(mistake, undefined);
});

test("fixes only the right object of a source, with the source's Secret", () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: { user: 'app' } };
  const before = `${toYaml(secret)}---\n${toYaml(setOf(withoutUser, 'twin'))}---\n# Comment\n`;
  const fixed = fixIn(before + toYaml(setOf(withoutUser)), causesOf(withoutUser));
  assert.ok(fixed.startsWith(before));
  assert.match(fixed, /key: user\n/);
  assert.equal(fixIn(fixed, causesOf(withoutUser)), fixed);
});
