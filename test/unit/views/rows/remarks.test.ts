import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod, SetObject } from '../../../../src/state/objects/objects.ts';
import { withRemark } from '../../../../src/views/rows/remarks.ts';
import { pageCause, rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import type { RowSources } from '../../../../src/views/rows/rowSources.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { toWorkloadStatus } from '../../../../src/views/status.worker.ts';
import { present } from '../../../../src/views/text/present.ts';
import { ago, daemonSet, node, pod, type PodOptions, rowSources, statefulSet } from '../../state/support.ts';

const HOUR = 3_600;
const WEEK = 7 * 24 * HOUR;

/** Returns the options of a set that is a week old, and whose template's manager wrote `hours` ago. */
function written(hours: number, generation = 2) {
  const entry = (manager: string, time: string, spec: object) => ({
    manager,
    time,
    fieldsV1: { 'f:spec': spec },
  });
  const managedFields = [
    entry('helm', ago(hours * HOUR), { 'f:template': {} }),
    entry('autoscaler', ago(60), { 'f:replicas': {} }),
  ];
  return { generation, metadata: { creationTimestamp: ago(WEEK), managedFields } };
}

const quiet = statefulSet(written(100));

function ended(reason: string, hours: number, name = 'main') {
  const lastState = { terminated: { reason, exitCode: 137, finishedAt: ago(hours * HOUR) } };
  return { name, ready: true, started: true, restartCount: 1, state: { running: {} }, lastState };
}

const withStatuses = (...containerStatuses: object[]): PodOptions => ({
  created: WEEK,
  resources: { limits: { memory: '64Mi' } },
  status: { containerStatuses },
});

function show(set: SetObject, pods: readonly Pod[], more: Partial<RowSources> = {}) {
  const nodes = [node('n1'), node('gpu', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] })];
  const sources = rowSources({ [`${set.kind.toLowerCase()}s`]: [set], pods, nodes }, more);
  const row = withRemark(setRow(set, sources), sources);
  return { row, sources, ...present(row) };
}

test('a restart is a remark that changes neither the icon nor the severity', () => {
  const healthy = show(quiet, [pod('web-0', quiet, { created: WEEK })]);
  const killed = show(quiet, [pod('web-0', quiet, withStatuses(ended('OOMKilled', 7.5)))]);
  assert.deepEqual([healthy.description, killed.description], ['1/1 ready', '1/1 ready · OOMKilled 7h ago']);
  assert.deepEqual([killed.icon, killed.color, rowSeverity(killed.row)], [healthy.icon, undefined, 'ok']);
  assert.equal(pageCause(killed.row), undefined);
  assert.match(
    killed.tooltip.join('\n'),
    /^Container main of web-0 restarted: .* · OOMKilled \(limit 64Mi\)$/m,
  );
  assert.deepEqual(toWorkloadStatus(killed.row, killed.sources).recent, {
    type: 'restart',
    at: '2026-03-01T04:30:00Z',
    reason: 'OOMKilled',
  });
});

test('a kill for memory comes before a newer restart, and that before a change', () => {
  const set = statefulSet(written(1));
  const textOf = (...statuses: object[]) =>
    show(set, [pod('web-0', set, { ...withStatuses(...statuses), created: 60 })]).description;
  assert.equal(textOf(ended('Error', 0.5), ended('OOMKilled', 23.9, 'b')), '1/1 ready · OOMKilled 23h ago');
  assert.equal(textOf(ended('Error', 0.5), ended('OOMKilled', 24, 'b')), '1/1 ready · restarted 30m ago');
  assert.equal(textOf(ended('Unknown', -1)), '1/1 ready · restarted just now');
  assert.equal(textOf(ended('Error', 25)), '1/1 ready · changed 1h ago');
});

test("the retries of an init container that has succeeded, and an end without a time, aren't remarks", () => {
  const setup = { ...ended('Error', 1, 'wait'), state: { terminated: { exitCode: 0 } } };
  const undated = { ...ended('', 0), lastState: { terminated: { reason: 'ContainerStatusUnknown' } } };
  const status = { initContainerStatuses: [setup], containerStatuses: [undated] };
  assert.equal(show(quiet, [pod('web-0', quiet, { created: WEEK, status })]).description, '1/1 ready');
});

test('a write is a change only if it can have changed the template', () => {
  const textOf = (options: Parameters<typeof statefulSet>[0], podOptions: PodOptions) => {
    const set = statefulSet(options);
    return show(set, [pod('web-0', set, podOptions)]).description;
  };
  assert.equal(textOf(written(3), { created: 3 * HOUR }), '1/1 ready · changed 3h ago');
  assert.equal(textOf(written(3), { created: 5 * HOUR }), '1/1 ready · changed 3h ago', 'a second write');
  assert.equal(textOf(written(24), { created: HOUR }), '1/1 ready');
  assert.equal(textOf(written(3), { created: WEEK }), '1/1 ready', 'the pod is current, and older');
  assert.equal(textOf(written(3, 1), { created: HOUR }), '1/1 ready', 'the spec has never changed');
  const waiting = {
    ...written(3),
    spec: { updateStrategy: { type: 'OnDelete' } },
    status: { updateRevision: 'r2' },
  };
  assert.match(textOf(waiting, { created: WEEK }), /changed 3h ago$/);
});

test('a kill for memory has no fix once the pod has been resized', () => {
  const resized = {
    ...pod('web-0', quiet, withStatuses(ended('OOMKilled', 1))),
    hasChangedSpec: true as const,
  };
  const { row, tooltip } = show(quiet, [resized]);
  assert.match(tooltip.join(), /OOMKilled \(the limit is now 64Mi\)/);
  assert.equal(row.recent?.type, 'restart');
  assert.equal(pageCause({ ...row, listedRestart: row.recent }), undefined);
});

test('a new set is created, unless it has adopted its pods', () => {
  const set = statefulSet();
  assert.equal(show(set, [pod('web-0', set)]).description, '1/1 ready · created 1h ago');
  assert.equal(show(set, [pod('web-0', set, { created: WEEK })]).description, '1/1 ready · changed 1h ago');
});

test('a row with a problem has no remark, but its status has the event', () => {
  const crashing = {
    ...ended('OOMKilled', 0.01),
    ready: false,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
  };
  const { description, row, sources } = show(quiet, [
    pod('web-0', quiet, { ...withStatuses(crashing), ready: false }),
  ]);
  assert.equal(description, 'OOMKilled (limit 64Mi) · web-0 · 0/1 ready');
  assert.equal(toWorkloadStatus(row, sources).recent?.type, 'restart');
});

test('a remark comes before the excluded nodes, and waits for the pods', () => {
  const agent = daemonSet({ status: { desiredNumberScheduled: 1, numberReady: 1 } });
  assert.equal(show(agent, [pod('agent-x', agent)]).description, '1/1 ready · created 1h ago · 1 excluded');
  assert.equal(show(agent, [], { unlisted: () => 'loading' }).description, '1/1 ready');
});

test('a set says that it is stopped or on hold', () => {
  const textOf = (spec: object, annotations = {}) => {
    const options = written(100);
    const set = statefulSet({ ...options, uid: 'u', spec, metadata: { ...options.metadata, annotations } });
    return show(set, set.replicas > 0 ? [pod('web-0', set, { created: WEEK })] : []).description;
  };
  assert.equal(textOf({ replicas: 0 }), 'Stopped');
  const stopping = statefulSet({ ...written(100), spec: { replicas: 0 }, status: { replicas: 1 } });
  assert.equal(show(stopping, [pod('web-0', stopping, { deleting: true })]).description, 'Stopping');
  assert.equal(
    textOf({ replicas: 0 }, { 'kubesets/stopped': 'replicas=3,generation=2,uid=u' }),
    'Stopped, had 3 pods',
  );
  assert.equal(
    textOf({ replicas: 0 }, { 'kubesets/stopped': 'replicas=3,generation=2,uid=other' }),
    'Stopped',
  );
  assert.equal(textOf({ updateStrategy: { rollingUpdate: { partition: 1 } } }), '1/1 ready · on hold');
});
