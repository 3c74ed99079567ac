import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { logTail } from '../../../../src/state/causes/logTail.ts';
import { containerChecks } from '../../../../src/state/objects/containerChecks.ts';
import type { PodEvidence, TemplateHistory } from '../../../../src/state/objects/podEvidence.ts';
import type { Node, Pod, SetObject, Warning } from '../../../../src/state/objects/objects.ts';
import { mentionedSet } from '../../../../src/state/evidence/mentionedSets.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { findSuspects } from '../../../../src/views/polls/investigations.worker.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { ago, daemonSet, node, NOW, pod, rowSources, statefulSet, warning } from '../../state/support.ts';
import { timeText } from '../../../../src/base/duration.ts';
import { errorOf } from '../../../../src/features/page/searchQuery.ts';

// Situations that take minutes or hours in a real cluster, and those that only resemble a cause.

interface World {
  readonly nodes?: readonly Node[];
  /** The warnings and evidence of every pod. */
  readonly warnings?: readonly Warning[];
  readonly evidence?: PodEvidence;
  readonly history?: TemplateHistory;
  readonly minutesLater?: number;
}

function explain(set: SetObject, pods: readonly Pod[], world: World = {}) {
  const { nodes = [node('n1')], warnings = [], evidence = {}, history, minutesLater = 0 } = world;
  const objects = { [`${set.kind.toLowerCase()}s`]: [set], pods, nodes };
  const sources = rowSources(objects, { now: NOW + minutesLater * 60_000 });
  const store = sources.view as Store;
  for (const { meta } of pods) store.setWarnings(meta.uid, warnings, evidence);
  if (history) store.setHistory(set, history);
  const row = setRow(set, sources);
  const causes = explainSet(row, sources).map(({ cause }) => cause);
  return { row, cause: causes[0], verdict: [rowSeverity(row), ...causes.map(({ code }) => code)].join(' ') };
}

const web = statefulSet();
const agent = daemonSet();
const logOf = (text: string, hasEnded = false) => ({
  logs: [logTail({ container: 'main', run: 0, hasEnded }, text)],
});
const event = (reason: string, message: string, minutesAgo: number) =>
  warning('', reason, message, minutesAgo * 60);

function crashing(exitCode: number, seconds = 1, reason = 'Error') {
  const terminated = { exitCode, reason, startedAt: ago(10 + seconds), finishedAt: ago(10) };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  return {
    ready: false,
    status: { containerStatuses: [{ name: 'main', restartCount: 9, state, lastState: { terminated } }] },
  };
}

describe('a container whose liveness probe needs 30 s to fail', () => {
  function exited(
    exitCode: number,
    seconds: number,
    progress: readonly Warning[],
    warnings: readonly Warning[] = [],
  ) {
    const options = crashing(exitCode, seconds);
    const checks = containerChecks({
      spec: { containers: [{ name: 'main', livenessProbe: {} }] },
      status: options.status,
    });
    return explain(web, [pod('web-0', web, options)], { warnings, evidence: { checks, progress } }).cause;
  }
  const killing = (minutes: number) =>
    event('Killing', 'Container main failed liveness probe, will be restarted', minutes);

  test('stays killed by it, however old the events are', () => {
    for (const minutes of [0, 16, 59]) {
      const failure = event(
        'Unhealthy',
        '(combined from similar events): Liveness probe failed: down',
        minutes,
      );
      const causes = [
        exited(0, 30, [killing(minutes)]),
        exited(1, 30, [killing(minutes)]),
        exited(0, 900, [killing(minutes)]),
        exited(0, 30, [], [failure]),
      ];
      for (const cause of causes) {
        assert.match(cause?.summary ?? '', /^Liveness probe failed/);
        assert.deepEqual(cause?.object, { kind: 'Container', name: 'main' });
      }
    }
  });

  test('may have been killed by it if no event is left, and the time fits', () => {
    assert.deepEqual(
      [30, 2, 900].map((seconds) => exited(0, seconds, [])?.code),
      ['probe-suspected', 'exits-normally', 'exits-normally'],
    );
  });

  test('has another cause once it exits sooner, or if the probe is that of another container', () => {
    assert.equal(exited(1, 2, [killing(5)])?.code, 'crash');
    const foreign = { ...event('Unhealthy', 'Liveness probe failed', 0), container: 'sidecar' };
    assert.equal(exited(0, 900, [], [foreign])?.code, 'exits-normally');
  });
});

test('a pod that is ready between its restarts is a problem after two kills, but not after two crashes', () => {
  const after = (exitCode: number) => {
    const [exited] = crashing(exitCode, 30).status.containerStatuses;
    const status = {
      containerStatuses: [{ ...exited, ready: true, restartCount: 2, state: { running: {} } }],
    };
    return explain(web, [pod('web-0', web, { status })]).verdict;
  };
  assert.deepEqual([143, 1].map(after), ['warning restart-loop', 'ok']);
});

test('an old exit gives way to the readiness probe', () => {
  const [crashed] = crashing(1).status.containerStatuses;
  const status = { containerStatuses: [{ ...crashed, started: true, state: { running: {} } }] };
  const after = (minutesLater: number) => {
    const warnings = [event('Unhealthy', 'Readiness probe failed', -minutesLater)];
    return explain(web, [pod('web-0', web, { ready: false, status })], { warnings, minutesLater }).verdict;
  };
  assert.deepEqual([1, 20].map(after), ['error crash', 'error probe-failed']);
});

describe('a read that has failed', () => {
  const evidence = { failedReads: { events: 'Timed out.' } };

  test('replaces a cause that only follows from a lack of evidence', () => {
    const summary = (exitCode: number, world: World) =>
      explain(web, [pod('web-0', web, crashing(exitCode))], world).cause?.summary;
    assert.equal(summary(1, { evidence: logOf('Starting', true) }), 'Exit code 1');
    assert.equal(
      summary(1, { evidence: { failedReads: { log: 'Gone.' } } }),
      "Exit code 1; the log couldn't be read",
    );
    assert.equal(summary(137, { evidence }), "Killed by SIGKILL (exit code 137); events couldn't be read");
    assert.equal(
      summary(1, { evidence: { ...evidence, ...logOf('FATAL: oops', true) } }),
      'oops (exit code 1)',
    );
  });

  test("isn't progress once a pod should have started", () => {
    const verdict = (created: number) =>
      explain(web, [pod('web-0', web, { phase: 'Pending', created })], { evidence }).verdict;
    assert.deepEqual([10, 720].map(verdict), ['progressing', 'error read-failed']);
  });
});

test('a log with progress ends the alarm only during the first start', () => {
  const evidence = logOf('Loading segment 1 of 9\nLoading segment 2 of 9\nLoading segment 3 of 9');
  const verdict = (unreadyFor: number, restartCount: number, world: World) => {
    const container = {
      name: 'main',
      started: true,
      restartCount,
      state: { running: { startedAt: ago(600) } },
    };
    const options = { ready: false, readyFor: unreadyFor, status: { containerStatuses: [container] } };
    return explain(web, [pod('web-0', web, options)], world).verdict;
  };
  assert.equal(verdict(605, 0, { evidence }), 'progressing still-starting');
  for (const other of [verdict(100, 0, { evidence }), verdict(605, 1, { evidence }), verdict(605, 0, {})])
    assert.equal(other, 'error container-not-ready');
});

test('names a preStop hook after five minutes, with the end of the grace period', () => {
  const deletion = { graceEnd: NOW + 7 * 86_400_000, finalizers: [] };
  const after = (minutesLater: number, lifecycle: object) => {
    const checks = containerChecks({ spec: { containers: [{ name: 'main', lifecycle }] } });
    return explain(web, [{ ...pod('web-0', web, { deleting: true }), deletion }], {
      evidence: { checks },
      minutesLater,
    });
  };
  assert.equal(after(4, { preStop: {} }).verdict, 'progressing');
  assert.equal(after(5, {}).verdict, 'progressing stopping');
  assert.equal(findSuspects(after(5, {}).row).length, 1);
  assert.equal(after(5, { preStop: {} }).verdict, 'warning prestop-slow');
  assert.equal(
    after(5, { preStop: {} }).cause?.evidence,
    `web-0: The grace period ends at ${timeText(deletion.graceEnd, 'short')}.`,
  );
});

test('gives the same advice in every phase of a crash loop', () => {
  const set = statefulSet({ spec: { replicas: 3 } });
  const remedies = (exitCode: number, world: World) => {
    const [exited] = crashing(exitCode, 30).status.containerStatuses;
    const phases = [
      {},
      { state: exited?.lastState },
      { state: { running: {} } },
      { state: { running: {} }, started: true },
    ];
    const pods = phases.map((phase) =>
      pod('web-0', set, { ready: false, status: { containerStatuses: [{ ...exited, ...phase }] } }),
    );
    return [...new Set(pods.map((failing) => explain(set, [failing], world).cause?.remedy))];
  };
  const warnings = [event('Unhealthy', 'Liveness probe failed: down', 0)];
  for (const seen of [
    remedies(137, { warnings }),
    remedies(1, { evidence: logOf('ERROR failed to join', true) }),
  ]) {
    assert.equal(seen.length, 1, seen.join('\n'));
    assert.match(seen[0] ?? '', /Parallel/);
  }
});

test('advises Roll Back for a DaemonSet only if an older pod is ready', () => {
  const commandWith = (older: object) => {
    const labels = { 'controller-revision-hash': 'r0', 'pod-template-generation': '0' };
    const pods = [pod('a', agent, crashing(1)), pod('b', agent, { ...older, node: 'n2', labels })];
    return explain(agent, pods, { nodes: [node('n1'), node('n2')] }).cause?.command;
  };
  assert.deepEqual([{}, crashing(1)].map(commandWith), ['rollBack', 'showPreviousLog']);
});

test('points to the last change if the crashing pod has completed its rollout', () => {
  const mentionsChange = (seconds: number) => {
    const managedFields = [
      { manager: 'kubectl', time: ago(seconds), fieldsV1: { 'f:spec': { 'f:template': {} } } },
    ];
    const set = statefulSet({ generation: 2, metadata: { managedFields } });
    return explain(set, [pod('web-0', set, crashing(1))]).cause?.remedy.includes('Show Revisions');
  };
  assert.deepEqual([10, 70, 3000].map(mentionsChange), [false, true, false]);
});

test('names the ConfigMaps of a container whose error blames its configuration', () => {
  const envFrom = ['settings', 'kube-root-ca.crt'].map((name) => ({ configMapRef: { name } }));
  const checks = containerChecks({ spec: { containers: [{ name: 'main', envFrom }] } });
  const { cause } = explain(web, [pod('web-0', web, crashing(1))], {
    evidence: { checks, ...logOf('ERROR invalid config', true) },
  });
  assert.match(cause?.facts?.join() ?? '', /reads ConfigMap settings\.$/);
});

test('an init container is only a warning after hours if it logs progress', () => {
  const status = { initContainerStatuses: [{ name: 'main', state: { running: { startedAt: ago(60) } } }] };
  const after = (minutesLater: number, log: string) =>
    explain(web, [pod('web-0', web, { phase: 'Pending', status })], { evidence: logOf(log), minutesLater })
      .verdict;
  assert.equal(after(5, '1 of 9\n2 of 9'), 'progressing starting');
  assert.equal(after(180, '1 of 9\n2 of 9'), 'warning init-busy');
  for (const log of ['', 'Starting', 'same\nsame', 'waiting for db (1)\nwaiting for db (2)'])
    assert.equal(after(180, log), 'error init-slow');
});

test('a postStart hook that hangs is named, and still suspected when the events have expired', () => {
  const checks = { main: { hasPreStop: false, configMaps: [], hasPostStart: true } };
  const after = (minutesLater: number, ...reasons: readonly string[]) => {
    const evidence = { checks, progress: reasons.map((reason) => event(reason, '', 0)) };
    return explain(web, [pod('web-0', web, { phase: 'Pending' })], { evidence, minutesLater }).verdict;
  };
  assert.deepEqual(
    [after(1, 'Started'), after(6, 'Started'), after(6, 'Pulling'), after(90)],
    ['progressing', 'error hook-slow', 'progressing', 'error hook-suspected'],
  );
});

test('a deadlock needs OrderedReady, and a log that waits for a peer without another error', () => {
  const causeWith = (log: string, podManagementPolicy?: string) => {
    const set = statefulSet({ spec: { replicas: 3, podManagementPolicy } });
    return explain(set, [pod('web-0', set, { ready: false })], { evidence: logOf(log) }).cause;
  };
  const wait = 'java.net.UnknownHostException: web-2.web.shop.svc';
  for (const log of [wait, 'Waiting for 2 more peers'])
    assert.equal(causeWith(log)?.code, 'ordered-deadlock');
  assert.doesNotMatch(causeWith(wait, 'Parallel')?.remedy ?? '', /Parallel/);
  for (const log of [
    'members: web-1, web-2',
    'waiting for quorum at zk:2181',
    'failed to connect: reset by peer',
    `${wait}\nFATAL invalid key`,
  ]) {
    assert.equal(causeWith(log)?.code, 'container-not-ready');
    assert.match(causeWith(log)?.remedy ?? '', /If this pod needs the later ones/);
  }
});

test('blames another set only if the log waits for it, and no pod of it is ready', async () => {
  const subject = pod('web-0', web);
  const mention = async (log: string, readyReplicas = 0) => {
    const zk = statefulSet({ name: 'zk', spec: { replicas: 3 }, status: { readyReplicas } });
    const { view } = rowSources({ statefulsets: [web, zk] });
    const found = await mentionedSet(subject, logOf(log).logs, view, () => Promise.resolve([]));
    return found && (found.wait ? 'blamed' : 'linked');
  };
  assert.equal(await mention('zk.shop.svc:2181: connection refused'), 'blamed');
  assert.equal(await mention('waiting for zk-1.zk', 1), 'blamed');
  assert.equal(await mention('zk:2181: connection refused', 1), 'linked');
  assert.equal(await mention('using zk:2181'), 'linked');
  assert.equal(await mention('zk:2181: connection refused', 3), undefined);
  assert.equal(await mention('zk.example.com:2181: connection refused'), undefined);
});

test('shows each cause once, starting with a dead node', () => {
  const set = statefulSet({ spec: { replicas: 9 } });
  const pods = [
    ...Array.from({ length: 7 }, (_, i) => pod(`web-${i}`, set, crashing(1))),
    pod('web-7', set, crashing(137, 1, 'OOMKilled')),
    pod('web-8', set, { ...crashing(1), node: 'n2' }),
  ];
  const nodes = [node('n1'), node('n2', { conditions: [{ type: 'Ready', status: 'Unknown' }] })];
  assert.equal(explain(set, pods, { nodes }).verdict, 'error node-not-ready crash out-of-memory');
});

describe('a node that is leaving', () => {
  const tainted = (key: string, ready: boolean) =>
    node('n1', { ready, taints: [{ key, effect: 'NoSchedule' }] });
  const shutdown = {
    type: 'Ready',
    status: 'False',
    message: 'node is shutting down',
    lastTransitionTime: ago(5),
  };
  const drained = { ...tainted('node.kubernetes.io/unreachable', false), unschedulable: true };
  const verdictOn = (nodes: readonly Node[], minutesLater = 0) =>
    explain(agent, [pod('a', agent)], { nodes, minutesLater }).verdict;

  for (const [how, leaving] of Object.entries({
    'Cluster Autoscaler': tainted('ToBeDeletedByClusterAutoscaler', false),
    Karpenter: tainted('karpenter.sh/disrupted', false),
    'a spot interruption': tainted('aws-node-termination-handler/spot-itn', false),
    'a shutdown': node('n1', { conditions: [shutdown] }),
    'a drain': drained,
  })) {
    test(`by ${how} is a problem only if it takes too long`, () => {
      assert.deepEqual(
        [verdictOn([leaving]), verdictOn([leaving], 15)],
        ['progressing node-leaving', 'error node-not-ready'],
      );
    });
  }

  test('is no problem while it is still ready, or once it is gone', () => {
    assert.deepEqual(
      [verdictOn([tainted('karpenter.sh/disrupted', true)]), verdictOn([])],
      ['ok', 'progressing'],
    );
  });

  test("wasn't drained if it still has the pod of a StatefulSet", () => {
    assert.equal(explain(web, [pod('web-0', web)], { nodes: [drained] }).verdict, 'error node-not-ready');
  });
});

test('says why a DaemonSet skips nodes, without an alarm', () => {
  const set = daemonSet({ template: { nodeSelector: { pool: 'a' } } });
  const verdictWith = (pool: string, key: string) => {
    const nodes = [
      node('n1', { labels: { pool: 'a' } }),
      node('n2', { labels: { pool }, taints: [{ key, effect: 'NoSchedule' }] }),
    ];
    return explain(set, [pod('a', set)], { nodes }).verdict;
  };
  assert.equal(verdictWith('a', 'edge'), 'ok nodes-tainted');
  assert.equal(verdictWith('b', 'edge'), 'ok nodes-excluded');
  assert.equal(verdictWith('a', 'node-role.kubernetes.io/control-plane'), 'ok nodes-excluded');
  assert.equal(verdictWith('a', 'node.kubernetes.io/not-ready'), 'ok');
});

describe('a pod that is ready but not available', () => {
  const set = statefulSet({ spec: { minReadySeconds: 300 }, status: { readyReplicas: 1 } });
  const verdictOf = (readyFor: number, world?: World) =>
    explain(set, [pod('web-0', set, { readyFor })], world).verdict;

  test("waits, has a clock that is ahead, or isn't counted by its controller", () => {
    assert.deepEqual(
      [10, -3600, 310, 600].map((seconds) => verdictOf(seconds)),
      ['progressing settling', 'warning clock-ahead', 'ok', 'warning not-available'],
    );
  });

  test('flaps only if its probe fails often, but not all the time', () => {
    const evidence = {
      checks: containerChecks({ spec: { containers: [{ name: 'main', readinessProbe: {} }] } }),
    };
    const failure = event('Unhealthy', 'Readiness probe failed', 1);
    const withFailuresPerHour = (count: number) =>
      verdictOf(10, {
        evidence,
        warnings: [{ ...failure, count, first: NOW - 3_600_000 }],
      });
    assert.deepEqual([9, 90, 355].map(withFailuresPerHour), [
      'progressing settling',
      'warning readiness-flapping',
      'progressing settling',
    ]);
  });
});

describe('a template', () => {
  const managedFields = [{ manager: 'operator', time: ago(0), fieldsV1: { 'f:spec': { 'f:template': {} } } }];
  const set = statefulSet({ generation: 50, metadata: { managedFields } });
  /** `ages` has the minutes since each revision became current, by its number. */
  const changed = (ages: Readonly<Record<number, number>>, minutesLater = 0, isReused = true) => {
    const revisions = Object.entries(ages).map(([number, age]) => ({
      number: Number(number),
      at: NOW - age * 60_000,
      isReused,
    }));
    return explain(set, [pod('web-0', set)], { history: { generation: 50, revisions }, minutesLater });
  };

  test('keeps changing if it has many recent revisions, or alternates between two', () => {
    assert.equal(changed({ 1: 25, 2: 20, 3: 15, 4: 10, 5: 5, 6: 0 }).verdict, 'warning template-flapping');
    assert.match(
      changed({ 46: 1, 47: 0 }).cause?.evidence ?? '',
      /46 times in 60m, most recently by operator/,
    );
  });

  test('is fine after two deployments with a short history', () => {
    assert.equal(changed({ 46: 1, 47: 0 }, 0, false).verdict, 'ok');
  });

  test('is fine after a rollback, and once the changes have stopped', () => {
    assert.equal(changed({ 44: 900, 46: 1, 47: 0 }).verdict, 'ok');
    const { verdict, row } = changed({ 46: 1, 47: 0 }, 3);
    assert.deepEqual([verdict, findSuspects(row)], ['ok', []]);
  });
});

test('names even a routine taint if it leaves a DaemonSet without nodes', () => {
  const taints = [{ key: 'node.kubernetes.io/network-unavailable', effect: 'NoExecute' }];
  const nodes = [node('n1'), node('n2', { labels: { pool: 'a' }, taints })];
  assert.equal(
    explain(daemonSet({ template: { nodeSelector: { pool: 'a' } } }), [], { nodes }).verdict,
    'ok nodes-tainted',
  );
});

describe('a program that refuses connections', () => {
  const refused = 'dial tcp 10.0.0.1:3306: connect: connection refused';
  function started(
    log: string,
    { minutesLater = 0, restartCount = 0, readyFor = 125, output = refused } = {},
  ) {
    const main = { name: 'main', started: true, restartCount, state: { running: { startedAt: ago(120) } } };
    const subject = pod('web-0', web, { ready: false, readyFor, status: { containerStatuses: [main] } });
    const warnings = [event('Unhealthy', `Readiness probe failed: ${output}`, 0)];
    return explain(web, [subject], { warnings, evidence: logOf(log), minutesLater });
  }

  test('is progressing in its first run, and later a warning', () => {
    for (const output of [
      refused,
      '/run/postgresql:5432 - no response',
      "Can't connect to local MySQL server",
    ])
      assert.equal(started('Creating database', { output }).verdict, 'progressing not-listening-yet');
    assert.equal(started('Creating database', { minutesLater: 3 }).verdict, 'warning not-listening');
  });

  test('is an error after a restart, or if it has been ready', () => {
    for (const options of [{ restartCount: 2 }, { readyFor: 10 }])
      assert.equal(started('Creating database', options).verdict, 'error probe-failed');
  });

  test("has its log's current error as the cause and the query", () => {
    const line = 'MongoNetworkError: getaddrinfo ENOTFOUND db.shop.svc';
    assert.equal(started(line, { minutesLater: 3 }).verdict, 'error host-unknown');
    assert.equal(errorOf(started(line).cause ?? assert.fail()), line);
    assert.equal(errorOf(started('ERROR License expired').cause ?? assert.fail()), 'License expired');
    assert.equal(started(`${line}\nConnected to db`).verdict, 'progressing not-listening-yet');
  });

  test('is progressing for five minutes, whatever its log says and however its probe fails', () => {
    for (const output of [refused, '', 'HTTP probe failed with statuscode: 503', 'command timed out'])
      for (const log of ['', 'ERROR:  role "postgres" already exists', 'FATAL /a: Permission denied']) {
        assert.match(started(log, { output }).verdict, /^progressing /);
        assert.match(started(log, { output, minutesLater: 3 }).verdict, /^(?:error|warning) /);
      }
  });

  test("quotes its log's error meanwhile, and gives the remedy with a condition", () => {
    const line = 'MongoNetworkError: getaddrinfo ENOTFOUND db.shop.svc';
    const [early, late] = [0, 3].map((minutesLater) => started(line, { minutesLater }).cause);
    assert.equal(early?.summary, "Starting: Can't resolve db.shop.svc");
    assert.ok(early.evidence.includes(line));
    assert.equal(early.remedy, `Only if the pod doesn't become ready: ${late?.remedy}`);
    assert.match(started('ERROR License expired').cause?.remedy ?? '', /^Wait/);
  });

  test('is an error at once if its probe is wrong', () => {
    const output = 'HTTP probe failed with statuscode: 404';
    assert.equal(started('', { output }).verdict, 'error probe-failed');
  });

  test("has its log's error as the cause if a probe stops it", () => {
    const warnings = [event('Unhealthy', `Liveness probe failed: ${refused}`, 0)];
    const evidence = logOf('ERROR lookup db: no such host', true);
    assert.equal(
      explain(web, [pod('web-0', web, crashing(137, 30))], { warnings, evidence }).verdict,
      'error host-unknown',
    );
  });
});

test('the advice about a path fits the volume that has it', () => {
  const volumes = [
    { name: 'etc', hostPath: { path: '/a' } },
    { name: 'key', secret: {} },
  ];
  const volumeMounts = [
    { name: 'etc', mountPath: '/etc/', readOnly: true },
    { name: 'key', mountPath: '/etc/key' },
  ];
  const checks = containerChecks({ spec: { volumes, containers: [{ name: 'main', volumeMounts }] } });
  for (const [line, remedy] of Object.entries({
    '/etc/key/a: Read-only file system': /secret is always read-only/,
    '/etc/keys: Read-only file system': /remove readOnly/,
    '/opt/a: Read-only file system': /readOnlyRootFilesystem/,
    '/etc/key: Permission denied': /defaultMode/,
    '/etc/a: Permission denied': /^Set runAsUser/,
  })) {
    const evidence = { checks, ...logOf(`ERROR open ${line}`, true) };
    assert.match(explain(web, [pod('web-0', web, crashing(1))], { evidence }).cause?.remedy ?? '', remedy);
  }
});

describe('a pod without a node', () => {
  const pending = (set: SetObject, why: string) => {
    const message = `0/1 nodes are available: 1 ${why}.`;
    return pod('web-0', set, {
      node: '',
      status: { conditions: [{ type: 'PodScheduled', status: 'False', message }] },
    });
  };

  test('is advised to avoid a virtual node', () => {
    const nodes = [node('n1', { labels: { 'eks.amazonaws.com/compute-type': 'fargate' } })];
    const { cause } = explain(agent, [{ ...pending(agent, 'Too many pods'), targetNode: 'n1' }], { nodes });
    assert.match(cause?.remedy ?? '', /^Keep the DaemonSet off .*compute-type=fargate\.$/);
  });

  test("isn't advised to change a template that it doesn't have yet", () => {
    const nodes = [node('n1', { taints: [{ key: 'team', effect: 'NoSchedule' }] })];
    const buttons = (type: string) => {
      const set = statefulSet({ spec: { updateStrategy: { type } }, status: { updateRevision: 'r2' } });
      const { cause } = explain(set, [pending(set, 'node(s) had untolerated taint')], {
        nodes,
        evidence: { placement: { tolerations: [] } },
        history: { generation: 1, revisions: [], changesSince: [{ name: 'r1', fields: ['tolerations'] }] },
      });
      return [cause?.command, cause?.fix];
    };
    assert.deepEqual(buttons('RollingUpdate'), ['unblockRollout', undefined]);
    assert.deepEqual(buttons('OnDelete'), ['deletePod', undefined]);
  });
});

describe('the first start of a pod with a readiness probe', () => {
  const container = { readinessProbe: { periodSeconds: 1 } };
  function after(seconds: number, set: SetObject, log: string, status = {}, labels = {}) {
    const main = {
      name: 'main',
      started: true,
      restartCount: 0,
      state: { running: { startedAt: ago(seconds) } },
    };
    const options = { ready: false, readyFor: seconds + 5, container, labels };
    const subject = pod('web-0', set, { ...options, status: { containerStatuses: [main], ...status } });
    return explain(set, [subject], { evidence: logOf(log) });
  }

  test("doesn't fail a rollout for five minutes", () => {
    const set = statefulSet({ status: { updateRevision: 'r2' } });
    const states = [10, 60, 290, 310].map((seconds) => {
      const { row } = after(seconds, set, 'ERROR oops', {}, { 'controller-revision-hash': 'r2' });
      return `${rowSeverity(row)} ${row.type === 'statefulset' && row.blocked?.starting}`;
    });
    assert.deepEqual(states, [...Array<string>(3).fill('progressing true'), 'error false']);
  });

  test('is a deadlock only after five minutes', () => {
    const set = statefulSet({ spec: { replicas: 3 } });
    const [early, late] = [60, 310].map((seconds) => after(seconds, set, 'Waiting for 2 more peers'));
    assert.deepEqual([early?.verdict, late?.verdict], ['progressing first-start', 'error ordered-deadlock']);
    assert.match(early?.cause?.remedy ?? '', /^Only if the pod doesn't become ready: .*Parallel/);
  });

  test('begins after an init container that needed a second attempt', () => {
    const initContainerStatuses = [{ name: 'init', restartCount: 1, state: { terminated: { exitCode: 0 } } }];
    assert.equal(after(60, web, 'ERROR oops', { initContainerStatuses }).verdict, 'progressing first-start');
  });
});

describe('a container whose sandbox has changed', () => {
  const message = 'Pod sandbox changed, it will be killed and re-created.';
  /** The last run began 40 s ago, and ended 10 s ago. */
  function exited(exitCode: number, [first, last]: readonly [number, number], stops = 0, log = '') {
    const options = crashing(exitCode, 30);
    const checks = containerChecks({ spec: { containers: [{ name: 'main' }] }, status: options.status });
    const changed = { ...warning('', 'SandboxChanged', message, last), first: NOW - first * 1000, count: 5 };
    const stopped = { ...warning('', 'Killing', 'Stopping container main', last), count: stops };
    const progress = stops > 0 ? [changed, stopped] : [changed];
    return explain(web, [pod('web-0', web, options)], { evidence: { checks, progress, ...logOf(log, true) } })
      .cause;
  }

  test('has that as its cause if it has ended the last run', () => {
    for (const exitCode of [0, 1, 137, 143]) {
      const cause = exited(exitCode, [12, 12]);
      assert.equal(cause?.code, 'sandbox-changed');
      assert.ok(cause.evidence.includes(`SandboxChanged: ${message}`));
      assert.match(cause.remedy, /node's container runtime/);
    }
  });

  test('keeps that cause while the kubelet drops the events of a loop', () => {
    assert.equal(exited(0, [400, 200], 4)?.code, 'sandbox-changed');
    assert.equal(exited(0, [4000, 2000], 4)?.code, 'exits-normally');
  });

  test('has its own cause if the sandbox changed before or after that run, or if it has failed', () => {
    assert.equal(exited(0, [90, 60])?.code, 'exits-normally');
    assert.equal(exited(0, [60, 60], 1)?.code, 'exits-normally');
    assert.equal(exited(0, [2, 2])?.code, 'exits-normally');
    assert.equal(exited(1, [400, 2], 4, 'FATAL oops')?.code, 'crash');
  });
});

test("names the path at which a file and a directory don't fit, with the advice for its source", () => {
  const dir = '/var/lib/kubelet/pods/a47ee72c';
  const [whole, part] = [
    `${dir}/volumes/kubernetes.io~configmap/config`,
    `${dir}/volume-subpaths/config/main/0`,
  ];
  const runc = (source: string, error = 'not a directory') =>
    `error during container init: error mounting "${source}" to rootfs at "/etc/my.cnf": mount ${source}:/etc/my.cnf (via /proc/self/fd/6), flags: 0x5001: ${error}: unknown`;
  const causeOf = (message: string) => {
    const state = { waiting: { reason: 'RunContainerError', message } };
    const status = { containerStatuses: [{ name: 'main', state }] };
    return explain(web, [pod('web-0', web, { ready: false, status })]).cause;
  };
  for (const [message, remedy] of [
    [runc(whole), /set subPath/],
    [runc(whole).replaceAll('"', '\\"'), /set subPath/],
    [`mount \`${whole}\` to \`/etc/my.cnf\`: Not a directory`, /set subPath/],
    [runc(part), /subPath names an existing key.*mountPath/],
    [runc('/etc/mysql'), /host path/],
  ] as const) {
    assert.equal(causeOf(message)?.summary, "Can't mount at /etc/my.cnf: not a directory");
    assert.match(causeOf(message)?.remedy ?? '', remedy);
  }
  assert.equal(causeOf(runc(whole, 'no such device'))?.code, 'start-failed');
});

describe('a probe that has errored', () => {
  const exec =
    'rpc error: code = Unknown desc = failed to exec in container: failed to start exec "4f1c": OCI runtime exec failed: exec failed:';
  const runc = `${exec} unable to start container process: exec:`;
  const MISSING = `${runc} "mongosh": executable file not found in $PATH: unknown`;
  const ENDED = [
    'rpc error: code = NotFound desc = failed to exec in container: failed to load task: no running task found: task 4f1c not found',
    'rpc error: code = Unknown desc = failed to exec in container: container is in CONTAINER_EXITED state',
    `${exec} cannot exec in a stopped container: unknown`,
    'rpc error: code = NotFound desc = container is not created or running: checking if PID of 4f1c is running failed',
  ];
  const events = (probe: string, error: string) =>
    ['errored', 'errored and resulted in unknown state'].map((words) =>
      event('Unhealthy', `${probe} probe ${words}: ${error}`, 0),
    );
  const causeWith = (options: object, ...warnings: readonly Warning[]) =>
    explain(web, [pod('web-0', web, options)], { warnings }).cause;

  test("isn't blamed for an exit", () => {
    for (const probe of ['Liveness', 'Startup', 'Readiness'])
      for (const errored of [MISSING, ...ENDED].flatMap((error) => events(probe, error)))
        assert.equal(causeWith(crashing(0), errored)?.summary, 'Keeps exiting with exit code 0');
  });

  test("doesn't hide the probe's last failure if the container was ending", () => {
    const failed = event('Unhealthy', 'Readiness probe failed: no quorum', 1);
    for (const errored of ENDED.flatMap((error) => events('Readiness', error)))
      assert.equal(
        causeWith({ ready: false }, failed, errored)?.summary,
        'Readiness probe failed: no quorum',
      );
  });

  test('has a summary that starts with the cause', () => {
    for (const [error, summary] of Object.entries({
      [MISSING]: 'Probe command not found: mongosh',
      [`${runc} "/up.sh": stat /up.sh: no such file or directory`]: 'Probe command not found: /up.sh',
      [`${runc} "/up.sh": permission denied: unknown`]: "Probe can't execute /up.sh",
      'executable file `mongosh` not found in $PATH': 'Probe command not found: mongosh',
      'strconv.Atoi: parsing "http": invalid syntax': 'Probe port not found: http',
      'rpc error: code = Unknown desc = context deadline exceeded': '… probe failed: timed out',
      [`${exec} too many open files: unknown`]: "… probe can't run: too many open files",
    }))
      for (const probe of ['Readiness', 'Startup'])
        for (const errored of events(probe, error))
          assert.equal(causeWith({ ready: false }, errored)?.summary, summary.replace('…', probe));
  });
});

test('the advice to use Parallel names publishNotReadyAddresses, unless the Service has it', () => {
  const set = statefulSet({ spec: { replicas: 3 } });
  for (const log of ['Waiting for 2 more peers', 'Starting'])
    for (const publishesNotReady of [true, false, undefined]) {
      const evidence = { ...logOf(log), publishesNotReady };
      const remedy = explain(set, [pod('web-0', set, { ready: false })], { evidence }).cause?.remedy ?? '';
      assert.match(remedy, /Parallel/);
      assert.equal(remedy.includes('publishNotReadyAddresses'), !publishesNotReady);
    }
});

test('a deadlock is still found after the program has given up and logged its shutdown', () => {
  const set = statefulSet({ spec: { replicas: 3 } });
  const codeAfter = (...lines: readonly string[]) => {
    const shutdown = Array.from({ length: 60 }, (_, i) => `INFO [thread-${i}]: Shutdown completed`);
    const log = ['java.net.UnknownHostException: web-2.web', ...lines, ...shutdown].join('\n');
    return explain(set, [pod('web-0', set, crashing(1))], { evidence: logOf(log, true) }).cause?.code;
  };
  const timeout = 'java.util.concurrent.TimeoutException: Timeout expired before graceful shutdown completed';
  assert.equal(codeAfter(timeout), 'ordered-deadlock');
  assert.notEqual(codeAfter('INFO Kafka Server started', timeout), 'ordered-deadlock');
  assert.notEqual(codeAfter('FATAL invalid key'), 'ordered-deadlock');
});
