import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { logTail } from '../../../../src/state/causes/logTail.ts';
import type { Pod, SetObject, Warning } from '../../../../src/state/objects/objects.ts';
import type { PodEvidence } from '../../../../src/state/objects/podEvidence.ts';
import { changedFields } from '../../../../src/state/objects/templateChange.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { everyMemberRow } from '../../../../src/views/rows/memberRows.ts';
import { rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import {
  ago,
  claim,
  daemonSet,
  node,
  NOW,
  pod,
  rowSources,
  statefulSet,
  warning,
} from '../../state/support.ts';
import { timeText } from '../../../../src/base/duration.ts';

interface World {
  /** The warnings and evidence of the first pod. */
  readonly warnings?: readonly Warning[];
  readonly evidence?: PodEvidence;
  /** The age of the claim data-web-0, in seconds. */
  readonly claimAge?: number;
}

function explain(
  set: SetObject,
  pods: readonly Pod[],
  { warnings = [], evidence = {}, claimAge = 60 }: World = {},
) {
  const data = claim('data-web-0');
  const sources = rowSources({
    [`${set.kind.toLowerCase()}s`]: [set],
    pods,
    nodes: [node('n1'), node('n2')],
    persistentvolumeclaims: [{ ...data, meta: { ...data.meta, created: NOW - claimAge * 1000 } }],
  });
  for (const [i, { meta }] of pods.entries())
    (sources.view as Store).setWarnings(meta.uid, i === 0 ? warnings : [], i === 0 ? evidence : {});
  const row = setRow(set, sources);
  const all = explainSet(row, sources);
  const own = all.find(({ podUid }) => podUid === pods[0]?.meta.uid);
  return { severity: rowSeverity(row), cause: own?.cause, facts: own?.circumstances.join(' ') };
}

const exit = (exitCode: number, seconds: number) => ({
  terminated: { exitCode, reason: 'Error', startedAt: ago(20 + seconds), finishedAt: ago(20) },
});
const withStatus = (status: object) => ({
  ready: false,
  readyFor: 60,
  status: { containerStatuses: [{ name: 'main', ready: false, started: true, restartCount: 0, ...status }] },
});
const running = (seconds: number) => ({ running: { startedAt: ago(seconds) } });
const unready = withStatus({ state: running(50) });
const crashing = withStatus({
  restartCount: 5,
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: exit(1, 1),
});
const probeFails = (text: string, count = 9) => [
  { ...warning('', 'Unhealthy', text), container: 'main', count },
];
const logs = (text: string, run: number, hasEnded: boolean) => ({
  logs: [logTail({ container: 'main', run, hasEnded }, text)],
});

const spec = { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] };
const single = statefulSet({ spec });
const pair = statefulSet({ spec: { replicas: 2, podManagementPolicy: 'Parallel' } });
const claims = ['data-web-0'];

describe('a pod that may wait for its peers', () => {
  const remedy = (first: object, second: object, world: World) =>
    explain(pair, [pod('web-0', pair, first), pod('web-1', pair, second)], world).cause?.remedy ?? '';
  const clusterDown = { warnings: probeFails('Readiness probe failed: cluster_state:fail') };
  const noSeed = {
    evidence: logs('Exception encountered during startup: Unable to gossip with any peers', 5, true),
  };

  test('is advised to bring back the one that is down', () => {
    assert.match(remedy(unready, crashing, clusterDown), /^Bring web-1 back first/);
    assert.match(remedy(crashing, { node: '' }, noSeed), /^Bring web-1 back first/);
  });

  test('gets advice for a new cluster only with that condition', () => {
    assert.match(remedy(unready, unready, clusterDown), /Only for a new cluster without keys: run/);
    assert.match(remedy(crashing, {}, noSeed), /must name a running member/);
  });

  test("isn't advised to correct the name of the one that is down", () => {
    const evidence = logs('error: could not translate host name "web-1.web" to address', 5, true);
    assert.match(remedy(crashing, { node: '' }, { evidence }), /^Bring web-1 back first/);
  });

  test("isn't advised to give its volume's ID to members that are ready", () => {
    const evidence = logs("ERROR Configured broker.id 2 doesn't match stored broker.id 1 in meta", 5, true);
    assert.match(remedy(crashing, {}, { evidence }), /don't change the ID for all/);
  });

  test('is advised to wait if the same probe passes in another pod', () => {
    const warnings = probeFails('Readiness probe failed: Cluster is not yet ready');
    const late = withStatus({ started: true, state: running(600) });
    assert.match(remedy(late, {}, { warnings }), /^The same probe passes.*wait.*recovery/);
    assert.match(remedy(late, late, { warnings }), /no known remedy/);
  });
});

describe('a first start', () => {
  const rejected = probeFails("Startup probe failed: error: 'Access denied for user 'root'@'localhost''");
  const container = { startupProbe: { failureThreshold: 60 } };
  const starting = { ...withStatus({ started: false, state: running(50) }), claims, container };

  test('is no alarm within its startup probe, unlike a start with older data', () => {
    const severity = (claimAge: number) =>
      explain(single, [pod('web-0', single, starting)], { warnings: rejected, claimAge }).severity;
    assert.deepEqual([severity(60), severity(3600)], ['progressing', 'error']);
  });

  test('that a probe has killed gets more time before its volume is replaced', () => {
    const killed = withStatus({
      started: false,
      restartCount: 1,
      state: running(5),
      lastState: exit(137, 30),
    });
    const progress = [warning('', 'Killing', 'Container main failed startup probe, will be restarted', 21)];
    const { cause, facts } = explain(single, [pod('web-0', single, { ...killed, claims })], {
      warnings: rejected,
      evidence: { progress },
    });
    const ofSidecar = progress.map((kill) => ({
      ...kill,
      message: kill.message.replace('main', 'exporter'),
    }));
    const other = explain(single, [pod('web-0', single, { ...killed, claims })], {
      warnings: rejected,
      evidence: { progress: ofSidecar },
    });
    assert.equal(other.facts, '');
    assert.match(facts ?? '', /^The startup probe killed the first start/);
    assert.match(cause?.remedy ?? '', /more time with a startup probe\. Only then.*Replace Volume/);
  });
});

test('a recovery after one crash is no alarm while its log shows progress', () => {
  const severity = (restartCount: number, log: string) => {
    const status = withStatus({ restartCount, state: running(15), lastState: exit(137, 5) });
    return explain(single, [pod('web-0', single, status)], { evidence: logs(log, restartCount, false) })
      .severity;
  };
  const redo = 'LOG:  redo in progress, elapsed time: 10.00 s';
  assert.deepEqual(
    [severity(1, redo), severity(1, 'Starting'), severity(4, redo)],
    ['progressing', 'error', 'error'],
  );
});

test("progress in the log doesn't excuse a pod that has been ready since its crash", () => {
  const status = withStatus({ restartCount: 1, state: running(86_400), lastState: exit(1, 5) });
  const { severity } = explain(single, [pod('web-0', single, status)], {
    warnings: probeFails('Readiness probe failed: HTTP probe failed with statuscode: 503'),
    evidence: logs('INFO Compacted 3 of 4 segments', 1, false),
  });
  assert.equal(severity, 'error');
});

test('an init container that has failed stays an error during its next attempt, unless that takes much longer', () => {
  const severity = (seconds: number) => {
    const status = {
      name: 'init',
      started: true,
      restartCount: 1,
      state: running(seconds),
      lastState: exit(1, 100),
    };
    const retrying = pod('web-0', single, { phase: 'Pending' });
    const init = pod('web-0', single, withStatus(status)).containers[0] ?? assert.fail();
    const last = { lastExitCode: 1, lastStarted: 0, lastFinished: 100_000 };
    const containers = [
      {
        ...init,
        ...last,
        init: true,
        restarts: 1,
        state: 'running' as const,
        startedAt: NOW - seconds * 1000,
      },
    ];
    return explain(single, [{ ...retrying, containers }]).severity;
  };
  assert.deepEqual([severity(50), severity(400)], ['error', 'progressing']);
});

test('a scale-down names the pod that is slow to stop, and its hook', () => {
  const leaving = pod('web-1', single, { deleting: true });
  const slow = {
    ...leaving,
    meta: { ...leaving.meta, deleting: NOW - 400_000 },
    deletion: { graceEnd: NOW + 3_600_000, finalizers: [] },
  };
  const checks = { main: { hasPreStop: true, hasPostStart: false, configMaps: [] } };
  const { cause } = explain(single, [slow, pod('web-0', single)], { evidence: { checks } });
  assert.match(`${cause?.summary} ${cause?.evidence}`, /^preStop hook .* web-1/);
});

describe('the evidence', () => {
  test('says that a claim is older than its set', () => {
    const set = { ...single, meta: { ...single.meta, created: NOW - 61_000 } };
    const facts = (claimAge: number) =>
      explain(set, [pod('web-0', set, { ...crashing, claims })], { claimAge }).facts;
    assert.match(facts(86_400) ?? '', /^Claim data-web-0 is 23h older than its StatefulSet/);
    assert.equal(facts(60), '');
    const adopted = pod('web-1', set, {});
    const pods = [
      pod('web-0', set, { ...crashing, claims }),
      { ...adopted, meta: { ...adopted.meta, created: 0 } },
    ];
    assert.doesNotMatch(explain(set, pods, { claimAge: 86_400 }).facts ?? '', /older than/);
  });

  test('says that a pod fails on only one node', () => {
    const agent = daemonSet();
    const facts = (other: object) =>
      explain(agent, [pod('a', agent, crashing), pod('b', agent, { node: 'n2', ...other })]).facts;
    assert.match(facts({}) ?? '', /^It fails only on node n1\./);
    assert.equal(facts(crashing), '');
  });

  test("has the time of a change in the page's format, and no field manager", () => {
    const set = { ...single, generation: 2, templateWrite: { manager: 'kubectl-edit', at: NOW - 70_000 } };
    assert.equal(
      explain(set, [pod('web-0', set, crashing)]).facts,
      `This pod was created after the change of the template at ${timeText(NOW - 70_000, 'short')}.`,
    );
  });

  test('names the changed fields of a template, with the values of images only', () => {
    const revision = (n: number) => ({
      spec: {
        template: {
          spec: {
            containers: [
              { name: 'db', args: [`${n}`], image: `db:${n}`, env: [{ name: 'PIN', value: `${n}` }] },
            ],
          },
        },
      },
    });
    assert.deepEqual(changedFields(revision(1), revision(2)), [
      'containers[db].image db:1 → db:2',
      'containers[db].args',
      'containers[db].env[PIN].value',
    ]);
  });
});

describe('the summary', () => {
  const causeOf = (log: string) =>
    explain(single, [pod('web-0', single, crashing)], { evidence: logs(log, 5, true) }).cause;

  test('names the file that an error is about, not the script that reports it', () => {
    for (const prefix of [
      '/opt/run.sh: line 39: ',
      '/run.sh: 3: cannot create ',
      '/usr/bin/tee: ',
      'E /src/a.go:12 open ',
    ])
      assert.equal(
        causeOf(`${prefix}/etc/app/a: Read-only file system`)?.summary,
        'Read-only file system: /etc/app/a',
      );
  });

  test('has the exception, but no stack', () => {
    const ruby =
      "/gems/a.rb:34:in 'Agent#start': no plugin named x (Fluent::ConfigError)\n\tfrom /gems/b.rb:1:in 'run'";
    assert.equal(causeOf(ruby)?.summary, 'no plugin named x (Fluent::ConfigError) (exit code 1)');
    const go = 'level=error msg="stopped" err="no ring\\ngithub.com/a/b.(*T).Run\\n\\t/src/b.go:4"';
    assert.equal(causeOf(go)?.summary, 'no ring (exit code 1)');
  });

  test("isn't taken from a warning or a routine line, and keeps a list of errors", () => {
    const summaries = {
      "a.rb:12:in `foo': warning: Fixnum is deprecated\nERROR no usable port": /^no usable port \(exit/,
      'ERROR no usable port\nINFO Set log level to debug': /^no usable port \(exit/,
      'WARN cannot read a.conf\nERROR plugin x is off because it depends on libssl': /libssl/,
      'level=error msg="2 errors occurred:\\n\\t* missing bucket\\n\\t* no region"':
        /missing bucket.*no region/,
      'level=error err="file too small\\nerror creating index"': /^file too small; error creating index/,
      'mkdir /data/a: no space left on device\nerror initialising module: store': /^No space left/,
      '/data/lock: Permission denied (see /var/log/app.log)': /: \/data\/lock$/,
    };
    for (const [log, summary] of Object.entries(summaries))
      assert.match(causeOf(log)?.summary ?? '', summary);
  });

  test("keeps the program's own advice", () => {
    assert.match(
      causeOf('FATAL index is corrupt. Please run dbtool --reindex.')?.summary ?? '',
      /run dbtool --reindex/,
    );
    assert.match(
      causeOf('ERROR no usable port\nTry setting PORT to a free one.')?.summary ?? '',
      /Try setting PORT/,
    );
    assert.doesNotMatch(causeOf("ERROR no usable port\nTry 'app --help'")?.summary ?? '', /--help/);
  });

  test('blames the configuration only if the error does', () => {
    const remedy = (log: string) => [causeOf(log)?.fix, causeOf(log)?.hasNoRemedy];
    assert.deepEqual(remedy('ERROR Failed to check br_netfilter'), [undefined, true]);
    assert.deepEqual(remedy('ERROR open /proc/sys/net/a: permission denied'), [undefined, true]);
    assert.deepEqual(remedy('Starting'), [undefined, undefined]);
    assert.deepEqual(remedy('ERROR parsing /etc/a.yaml: line 3'), ['configuration', undefined]);
  });
});

test("the rows of a failed node don't depend on an earlier investigation", () => {
  const set = statefulSet({ spec: { replicas: 4, podManagementPolicy: 'Parallel' } });
  const pods = [
    pod('web-0', set, { node: 'n2' }),
    pod('web-1', set, { node: 'n2', ...unready }),
    pod('web-2', set, { node: 'n2', deleting: true }),
    pod('web-3', set),
  ];
  const rows = (evidence?: PodEvidence) => {
    const nodes = [node('n1'), node('n2', { ready: false })];
    const sources = rowSources({ statefulsets: [set], pods, nodes });
    for (const { meta } of evidence ? pods : []) (sources.view as Store).setWarnings(meta.uid, [], evidence);
    return [setRow(set, sources), ...everyMemberRow(set, sources)];
  };
  assert.deepEqual(rows({}), rows());
  assert.deepEqual(rows({ hasReplacedReadyPod: true }), rows());
});
