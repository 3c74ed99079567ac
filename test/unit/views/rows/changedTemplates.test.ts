import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainedProblem } from '../../../../src/features/page/banner.worker.ts';
import type { PageSources } from '../../../../src/features/page/readPage.worker.ts';
import { logTail } from '../../../../src/state/causes/logTail.ts';
import type { PodEvidence } from '../../../../src/state/objects/podEvidence.ts';
import { changedFields } from '../../../../src/state/objects/templateChange.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { findSuspects } from '../../../../src/views/polls/investigations.worker.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
import { everyMemberRow } from '../../../../src/views/rows/memberRows.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { present } from '../../../../src/views/text/present.ts';
import {
  daemonSet,
  node,
  NOW,
  pod,
  type PodOptions,
  rowSources,
  statefulSet,
  warning,
} from '../../state/support.ts';

const waiting = (reason: string, message: string): PodOptions => ({
  phase: 'Pending',
  status: { containerStatuses: [{ name: 'main', ready: false, state: { waiting: { reason, message } } }] },
});
const unschedulable = (message: string): PodOptions => ({
  node: '',
  status: { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }] },
});

const pods = {
  'insufficient-resources': unschedulable('0/1 nodes are available: 1 Insufficient cpu.'),
  'object-missing': waiting('CreateContainerConfigError', 'secret "db-pass" not found'),
  'image-not-found': waiting('ErrImagePull', 'pull "web:2": not found'),
  'image-platform': waiting('ErrImagePull', 'no match for platform in manifest'),
  'start-failed': waiting('CreateContainerError', 'something new'),
};

/** `fields` have changed since the pod's revision. With 'denied', the revisions can't be listed. */
function explain(options: PodOptions, fields: readonly string[] | 'denied' | 'unread', spec = {}) {
  const set = statefulSet({ spec, status: { updateRevision: 'r2' } });
  const sources = rowSources({
    statefulsets: [set],
    pods: [pod('web-0', set, options)],
    nodes: [node('n1')],
  });
  const changesSince = typeof fields === 'string' ? [] : [{ name: 'r1', fields }];
  if (fields !== 'unread')
    (sources.view as Store).setHistory(set, { generation: 1, revisions: [], changesSince });
  const row = setRow(set, sources);
  const causes = explainSet(row, sources).map(({ cause }) => cause);
  const podCause = rowCause(everyMemberRow(set, sources)[0] ?? assert.fail());
  return { causes, podCause, codes: causes.map(({ code }) => code), description: present(row).description };
}

for (const [code, fields, isAboutCause] of [
  ['insufficient-resources', [], false],
  ['insufficient-resources', ['containers[main].image a → b', 'metadata.labels.team'], false],
  ['insufficient-resources', ['containers[main].resources.requests.cpu'], true],
  ['insufficient-resources', ['tolerations'], true],
  ['insufficient-resources', ['containers[main].resources.limits.memory'], false],
  ['object-missing', [], false],
  ['object-missing', ['containers[main].env[POD].valueFrom.fieldRef.fieldPath'], false],
  ['object-missing', ['containers[main].env[LEVEL].value'], false],
  ['object-missing', ['containers[main].env[PASS].valueFrom.secretKeyRef.name'], true],
  ['image-not-found', ['containers[main].resources.limits.cpu'], false],
  ['image-not-found', ['containers[main].image web:2 → web:3'], true],
  ['image-not-found', ['imagePullSecrets[registry]'], true],
  ['image-platform', ['nodeSelector.kubernetes.io/arch'], true],
  ['start-failed', [], false],
  ['start-failed', ['metadata.annotations.checksum'], true],
  ['insufficient-resources', 'unread', false],
  ['insufficient-resources', 'denied', true],
] as const)
  test(`${code} ${isAboutCause ? 'follows the blocked rollout' : 'stays first'} after [${String(fields)}]`, () => {
    const { codes, causes, description, podCause } = explain(pods[code], fields);
    assert.deepEqual(codes, [isAboutCause ? 'rollout-blocked' : code]);
    const [own = assert.fail()] = explain(pods[code], []).causes;
    assert.doesNotMatch(own.remedy, /Unblock/);
    assert.ok(description.includes(own.summary), description);
    assert.equal(causes[0]?.evidence === `web-0: ${own.summary}`, isAboutCause);
    assert.equal(podCause?.remedy === own.remedy, !isAboutCause, podCause?.remedy);
    assert.equal(description.startsWith('Rollout blocked'), isAboutCause);
  });

test('damaged data still needs its repair after a change of the template', () => {
  const ended = { exitCode: 1, reason: 'Error', message: 'FATAL: database file is corrupted' };
  const status = { containerStatuses: [{ name: 'main', restartCount: 3, state: { terminated: ended } }] };
  const { codes, podCause } = explain({ ready: false, status }, ['containers[main].image a → b']);
  assert.deepEqual(codes, ['rollout-blocked', 'data-damaged']);
  assert.equal(podCause?.command, 'repairPod');
});

test("doesn't advise to repair the template again for further old pods", () => {
  const set = statefulSet({ spec: { replicas: 2 }, status: { updateRevision: 'r2' } });
  const old = [pod('web-0', set, pods['image-not-found']), pod('web-1', set, pods['object-missing'])];
  const sources = rowSources({ statefulsets: [set], pods: old, nodes: [node('n1')] });
  const store = sources.view as Store;
  for (const { meta } of old) store.setWarnings(meta.uid, [], {});
  const codesAfter = (...fields: string[]) => {
    store.setHistory(set, { generation: 1, revisions: [], changesSince: [{ name: 'r1', fields }] });
    return explainSet(setRow(set, sources), sources).map(({ cause }) => cause.code);
  };
  const image = 'containers[main].image web:2 → web:3';
  assert.deepEqual(codesAfter(image), ['rollout-blocked', 'object-missing']);
  assert.deepEqual(codesAfter(image, 'containers[main].envFrom'), ['rollout-blocked']);
});

test('with OnDelete, advises to delete the pod only if the template may correct its cause', () => {
  const commandAfter = (...fields: string[]) =>
    explain(pods['image-not-found'], fields, { updateStrategy: { type: 'OnDelete' } }).causes[0]?.command;
  assert.equal(commandAfter(), undefined);
  assert.equal(commandAfter('containers[main].image web:2 → web:3'), 'deletePod');
});

test('a pod whose shutdown hangs is still investigated while a restart deletes another one', () => {
  const set = statefulSet({ spec: { replicas: 1, podManagementPolicy: 'Parallel' } });
  const deleted = (name: string, minutes: number) => {
    const running = pod(name, set);
    const meta = { ...running.meta, deleting: NOW - minutes * 60_000 };
    return { ...running, meta, deletion: { graceEnd: NOW + 3_600_000, finalizers: [] } };
  };
  const [restarted, hanging] = [deleted('web-0', 0), deleted('web-1', 6)];
  const row = setRow(
    set,
    rowSources({ statefulsets: [set], pods: [restarted, hanging], nodes: [node('n1')] }),
  );
  assert.deepEqual(
    findSuspects(row).map(({ uid }) => uid),
    [hanging.meta.uid],
  );
});

test('an item that has only a name is a changed field', () => {
  const data = (spec: object) => ({ spec: { template: { spec } } });
  assert.deepEqual(changedFields(data({}), data({ imagePullSecrets: [{ name: 'a' }] })), [
    'imagePullSecrets[a]',
  ]);
});

test("counts the nodes on which a DaemonSet's pods have the same cause", () => {
  const set = daemonSet();
  const describe = (...resources: string[]) => {
    const nodes = resources.map((_, i) => node(`n${i}`));
    const pending = resources.map((resource, i) => ({
      ...pod(`web-${i}`, set, unschedulable(`0/3 nodes are available: 1 Insufficient ${resource}.`)),
      targetNode: `n${i}`,
    }));
    return present(setRow(set, rowSources({ daemonsets: [set], pods: pending, nodes }))).description;
  };
  assert.equal(describe('memory', 'memory', 'memory'), 'Insufficient memory on 3 nodes · 0/3 ready');
  assert.equal(describe('memory', 'cpu', 'memory'), 'Insufficient memory on 2 nodes · 0/3 ready');
  assert.equal(describe('memory'), 'Insufficient memory on n0 · 0/1 ready');
});

/** Explains a DaemonSet with one investigated pod on each node. */
function explainOnNodes(...all: readonly PodOptions[]) {
  const set = daemonSet();
  const own = all.map((options, i) => pod(`web-${i}`, set, { ...options, node: `n${i}` }));
  const sources = rowSources({ daemonsets: [set], pods: own, nodes: all.map((_, i) => node(`n${i}`)) });
  for (const { meta, containers } of own) {
    const logs = containers[0]?.restarts
      ? [logTail({ container: 'main', run: 3, hasEnded: true }, `ERROR: no license for ${meta.name}`)]
      : [];
    (sources.view as Store).setWarnings(meta.uid, [], { logs });
  }
  const row = setRow(set, sources);
  const [first = assert.fail()] = explainSet(row, sources);
  const banner = explainedProblem(first, { isOfPod: true }, { sources } as PageSources);
  return { description: present(row).description, banner, evidence: first.cause.evidence };
}

test('a DaemonSet names a node only if no other one has the same cause', () => {
  const missing = pods['object-missing'];
  const { description, banner, evidence } = explainOnNodes(missing, missing, missing, missing);
  assert.equal(description, 'Secret "db-pass" not found · On 4 nodes · 0/4 ready');
  assert.match(banner.since ?? '', /^On 4 nodes · Not ready since/);
  assert.equal(banner.evidence, '');
  assert.match(evidence, /^On 4 nodes: /);
  const other = waiting('CreateContainerConfigError', 'secret "other" not found');
  assert.match(explainOnNodes(missing, other, missing, {}).description, / · On 2 nodes · /);
  assert.match(explainOnNodes(missing, other, {}).description, / · n0 · /);
});

test('counts only the nodes that are known to have the cause', () => {
  const onNodes = (count: number, options: PodOptions) =>
    explainOnNodes(...Array.from({ length: count }, () => options)).description;
  const state = { terminated: { exitCode: 1, reason: 'Error' } };
  const crashed = { ready: false, status: { containerStatuses: [{ name: 'main', restartCount: 3, state }] } };
  assert.match(onNodes(30, pods['image-not-found']), / · On 30 nodes · /);
  assert.match(onNodes(4, crashed), /license.* · On 4 nodes · /);
  assert.match(onNodes(30, crashed), /license.* · On at least 5 nodes · /);
});

test('counts the nodes whose pods admission rejects', () => {
  const set = daemonSet();
  const denied = warning(set.meta.uid, 'FailedCreate', 'serviceaccount "agent" not found');
  const nodes = Array.from({ length: 8 }, (_, i) => node(`n${i}`));
  const row = setRow(set, rowSources({ daemonsets: [set], nodes, daemonsetWarnings: [denied] }));
  assert.match(present(row).description, /"agent" not found · On 8 nodes · /);
});

test('says that a missing Secret exists now, unless another one is missing or the kubelet is overdue', () => {
  const set = statefulSet();
  const creating = pod('web-0', set, waiting('ContainerCreating', ''));
  const summaryWith = (missingObjects: NonNullable<PodEvidence['missingObjects']>) => {
    const sources = rowSources({ statefulsets: [set], pods: [creating], nodes: [node('n1')] });
    const failed = warning(
      creating.meta.uid,
      'FailedMount',
      'MountVolume.SetUp failed: secret "a" not found',
    );
    (sources.view as Store).setWarnings(creating.meta.uid, [failed], { missingObjects });
    return explainSet(setRow(set, sources), sources)[0]?.cause.summary;
  };
  const secret = (name: string, age?: number) =>
    ({ kind: 'secret', name, message: '', created: age && NOW - age * 1000 }) as const;
  assert.equal(summaryWith([secret('a')]), 'Secret "a" not found');
  assert.equal(summaryWith([secret('a', 5)]), 'Secret "a" exists now');
  assert.equal(summaryWith([secret('a', 5), secret('b')]), 'Secret "b" not found');
  assert.equal(summaryWith([secret('a', 600)]), 'Containers not created for 10m');
});
