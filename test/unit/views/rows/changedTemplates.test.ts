import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PodEvidence } from '../../../../src/state/objects/podEvidence.ts';
import { changedFields } from '../../../../src/state/objects/templateChange.ts';
import type { Store } from '../../../../src/state/store/store.ts';
import { findSuspects } from '../../../../src/views/polls/investigations.worker.ts';
import { explainSet } from '../../../../src/views/rows/explanations.ts';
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
  return { causes, codes: causes.map(({ code }) => code), description: present(row).description };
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
    const { codes, causes, description } = explain(pods[code], fields);
    assert.deepEqual(codes, isAboutCause ? ['rollout-blocked', code] : [code]);
    const own = causes.at(-1) ?? assert.fail();
    assert.doesNotMatch(own.remedy, /Unblock/);
    assert.ok(description.includes(own.summary), description);
    assert.equal(description.startsWith('Rollout blocked'), isAboutCause);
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
