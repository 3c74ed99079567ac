import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import { type SimulatedObject, stepObject } from '../../../../src/plans/model/item.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import { trimNode } from '../../../../src/state/objects/trim.ts';
import { item, patch, predicted, scale, statefulSet } from '../support.ts';

const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
const message = '0/1 nodes are available: 1 Insufficient cpu.';
const pending = {
  phase: 'Pending',
  conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
};
const nodeWith = (status: object) => ({
  nodes: new Map([['n1', trimNode({ metadata: { name: 'n1' }, status })]]),
  hasAllNodes: true,
});
const cannotStart = {
  phase: 'Running',
  containerStatuses: [
    {
      name: 'main',
      restartCount: 5,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: {
        terminated: { reason: 'StartError', exitCode: 128, startedAt: new Date(0), finishedAt: new Date() },
      },
    },
  ],
};

/** Returns the status of a pod that has failed its readiness probe since its start. */
function unready(seconds: number) {
  const startedAt = new Date(Date.now() - seconds * 1000).toISOString();
  return {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: startedAt }],
    containerStatuses: [
      { name: 'main', ready: false, started: true, restartCount: 0, state: { running: { startedAt } } },
    ],
  };
}

/** Returns a set in an update. Each pod is `old`, or has the new revision and one of the states above. */
function updating(pods: readonly string[], spec: object = {}, podSpec: object = {}) {
  const template = (image: string) => ({ spec: { containers: [{ name: 'main', image }], ...podSpec } });
  const templates = { old: template('app:1'), updated: template('app:2') };
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 0 } };
  const set = item(
    'StatefulSet',
    'db',
    {},
    {
      spec: { replicas: pods.length, template: templates.updated, updateStrategy, ...spec },
      status: { currentRevision: 'old', updateRevision: 'updated' },
    },
  );
  const ownerReferences = [{ kind: 'StatefulSet', uid: 'db', controller: true }];
  const revisions = Object.entries(templates).map(([name, template], i) =>
    item('Revision', name, { ownerReferences }, { revision: i + 1, data: { spec: { template } } }),
  );
  const items = pods.map((state, i) => {
    const revision = state === 'old' ? 'old' : 'updated';
    const metadata = { ownerReferences, labels: { 'controller-revision-hash': revision } };
    const nodeName = state === 'stuck' ? undefined : 'n1';
    return item('Pod', `db-${i}`, metadata, {
      spec: { ...templates[revision].spec, nodeName },
      status:
        { stuck: pending, broken: cannotStart, starting: unready(5), unready: unready(7_200) }[state] ??
        ready,
    });
  });
  return [set, ...items, ...revisions] as const;
}

const deletePod = (name: string) => () =>
  ({ type: 'deletePod', extra: false, object: stepObject(item('Pod', name)) }) as const;

function dialogOf(
  items: readonly [SimulatedObject, ...SimulatedObject[]],
  change: Parameters<typeof predicted>[1],
  cluster = nodeWith(ready),
): readonly string[] {
  const plan: Plan = predicted(items, change, cluster);
  return [dialogTitle('Go?', plan), ...dialogText(plan)];
}

const stuck = ['old', 'old', 'stuck'];

test('deleting the stuck pod names no other pod', () => {
  assert.deepEqual(dialogOf(updating(stuck), deletePod('db-2')), [
    "db-2 probably won't come back: Insufficient cpu on 1 of 1 node. Go?",
    'db-2 already fails this way.',
    'Deletes pod db-2.',
    'If db-2 becomes ready, the rollout goes on.',
    'Lower the requests, or add capacity: the scheduler counts requests, not usage.',
  ]);
});

test("deleting a healthy pod of a stuck set says that it won't come back", () => {
  const [title] = dialogOf(updating(stuck), deletePod('db-0'));
  assert.match(title ?? '', /^db-0 probably won't come back/);
});

test("a change that needs no pod doesn't wait for the stuck one", () => {
  assert.deepEqual(dialogOf(updating(stuck), patch({ revisionHistoryLimit: 3 })), [
    'Go?',
    'Changes: StatefulSet db (revisionHistoryLimit 3 added)',
    'If db-2 becomes ready, the rollout goes on.',
  ]);
});

test('effects that wait for a pod are no facts', () => {
  assert.deepEqual(dialogOf(updating(stuck), scale(4)).slice(1), [
    "Warning: The change can't finish while pod db-2 isn't ready.",
    'Changes: StatefulSet db (replicas 3 → 4)',
    'May later create pod db-3.',
  ]);
});

test('a delayed loss of data stays in the dialog', () => {
  const policy = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
  const [title, loss] = dialogOf(statefulSet({ unready: [0], spec: policy }), scale(2));
  assert.equal(title, 'The data of db is at risk. Go?');
  assert.match(loss ?? '', /data-db-2/);

  const containers = [{ name: 'main', image: 'app:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const withEmptyDir = updating(stuck, {}, { containers, volumes: [{ name: 'data', emptyDir: {} }] });
  assert.match(
    dialogOf(withEmptyDir, deletePod('db-2')).join('\n'),
    /\nWarning: If the rollout goes on: db has no persistent volume/,
  );
});

test('an obstacle that a pod meets only after a repair is a condition', () => {
  const template = { spec: { containers: [{ name: 'c0', image: 'app:1' }], nodeSelector: { disk: 'ssd' } } };
  const [title, ...lines] = dialogOf(statefulSet({ unready: [0] }), patch({ template }));
  assert.equal(title, 'Go?');
  assert.match(
    lines.join('\n'),
    /db-0 isn't ready\.\nWarning: If the change goes on: db-2 won't come back .*disk=ssd/,
  );
});

test('says that a pod below the partition gets an older revision', () => {
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 3 } };
  const held = updating(['old', 'updated', 'updated'], { updateStrategy });
  assert.deepEqual(dialogOf(held, deletePod('db-2')).slice(0, 2), [
    'db-2 will get an older revision. Go?',
    'The partition undoes the update: image app:2 → app:1.',
  ]);
  assert.equal(dialogOf(held, deletePod('db-0'))[0], 'Go?');
});

test("a deletion isn't taken for the rollout that would replace the same pod", () => {
  const failed = nodeWith({ conditions: [{ type: 'Ready', status: 'Unknown' }] });
  const items = updating(['old', 'updated'], {}, { terminationGracePeriodSeconds: 30 });
  const [title] = dialogOf(items, deletePod('db-0'), failed);
  assert.equal(title, "A pod won't come back while a node isn't ready. Go?");

  const text = dialogOf(updating(['stuck', 'old', 'old']), scale(2)).join('\n');
  assert.match(text, /can't finish while pod db-0 isn't ready[^]*May later delete pod db-2/);
});

test("a container that can't start proves its failure, although its ConfigMap was written long before", () => {
  const containers = [{ name: 'main', image: 'app:1', envFrom: [{ configMapRef: { name: 'settings' } }] }];
  const managedFields = [{ time: new Date(Date.now() - 3_600_000).toISOString() }];
  const items = updating(['old', 'old', 'broken'], {}, { containers });
  const [title] = dialogOf([...items, item('ConfigMap', 'settings', { managedFields })], deletePod('db-0'));
  assert.match(title ?? '', /^db-0 probably won't come back/);
});

test('a loss that is a fact for one pod stays a condition for the others', () => {
  const containers = [{ name: 'main', image: 'app:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const volumes = [{ name: 'data', hostPath: { path: '/data' } }];
  const items = updating(['old', 'old', 'broken'], {}, { containers, volumes });
  const { risks } = predicted(items, deletePod('db-2'), { ...nodeWith(ready), hasAllNodes: false });
  assert.deepEqual(
    risks
      .filter(({ code }) => code === 'host-path')
      .map(({ condition, objects = [] }) => [condition, ...objects.map(({ name }) => name)]),
    [
      [undefined, 'db-2'],
      ['rollout', 'db-0', 'db-1'],
    ],
  );
});

test("a released hold doesn't promise a rollout that waits for a pod", () => {
  const strategy = (partition: number) => ({
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition } },
  });
  const plan = predicted(updating(stuck, strategy(2)), patch(strategy(0)), nodeWith(ready));
  const text = dialogText(plan, { known: { continuesRollout: true } }).join('\n');
  assert.doesNotMatch(text, /^Changes: .*pods? db-/m);
  assert.match(text, /^Warning: If the change goes on: Re-creating db-0, db-1 applies another revision/m);
});

test('a revision whose pod has never become ready counts as failing, but not during its start', () => {
  const titleWith = (state: string) => dialogOf(updating(['old', 'old', state]), deletePod('db-0'))[0];
  assert.match(titleWith('unready') ?? '', /^db-0 probably won't come back/);
  assert.doesNotMatch(titleWith('starting') ?? '', /probably/);
});

test("a scale-up of a set that no node takes says that the new pod won't start", () => {
  const { risks } = predicted(
    updating(stuck, {}, { nodeSelector: { disk: 'ssd' } }),
    scale(4),
    nodeWith(ready),
  );
  assert.match(
    risks.find(({ code }) => code === 'obstacle')?.message ?? '',
    /^db-3 won't start on the current nodes: .*disk=ssd/,
  );
});

test('the conditional part of a risk names only the nodes of its own pods', () => {
  const containers = [{ name: 'main', image: 'app:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const [set, ...others] = updating(
    ['old', 'old', 'broken'],
    {},
    { containers, volumes: [{ name: 'data', hostPath: { path: '/data' } }] },
  );
  const spread = others.map((one) =>
    one.kind === 'Pod' ? { ...one, node: one.name.replace('db-', 'n') } : one,
  );
  const nodes = new Map(
    ['n0', 'n1', 'n2'].map((name) => [name, trimNode({ metadata: { name }, status: ready })]),
  );
  const { risks } = predicted([set, ...spread], deletePod('db-2'), { nodes, hasAllNodes: true });
  const messages = risks.filter(({ code }) => code === 'host-path').map(({ message }) => message);
  assert.deepEqual(
    messages.map((text) => / on (n\d.*)\.$/.exec(text)?.[1]),
    ['n2', 'n0, n1'],
  );
});

test('a pod that a full quota rejects may return when a finalizer has let another pod go', () => {
  const [set, ...others] = statefulSet({ spec: { podManagementPolicy: 'Parallel' } });
  const items = others.map((one) =>
    one.name === 'db-2' ? { ...one, finalizers: ['example.com/hold'] } : one,
  );
  const quota = item(
    'Quota',
    'limit',
    {},
    { spec: { hard: { 'count/pods': '2' } }, status: { used: { 'count/pods': '3' } } },
  );
  const steps = ['db-0', 'db-2'].map(
    (name) => ({ type: 'deletePod', extra: false, object: stepObject(item('Pod', name)) }) as const,
  );
  const effect = predicted([set, ...items, quota], () => steps).effects.find(({ name }) => name === 'db-0');
  assert.deepEqual(
    [effect?.action, effect?.obstacle?.code, effect?.revision],
    ['delete', 'quota-exceeded', 'old'],
  );
});
