import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../../../src/plans/model/consequences.ts';
import { types } from '../../../../src/plans/model/item.ts';
import { trimNode } from '../../../../src/state/objects/trim.ts';
import {
  codesOf,
  item,
  pod,
  predicted,
  restart,
  scale,
  statefulSet,
  templateWith,
  patch,
} from '../support.ts';
import type { Plan } from '../../../../src/plans/plan.ts';

// These are the cases that a test cluster can't provide. Cluster tests compare the others with real
// controllers.

function names({ effects }: Plan, action: Effect['action'], kind = 'Pod'): readonly string[] {
  return effects.flatMap((one) => (one.action === action && one.kind === kind ? one.name : [])).sort();
}

const fewest = ({ availability }: Plan): number | undefined => availability[0]?.fewest;

test('predicts the restart of a DaemonSet on 5,000 nodes', () => {
  const all = Array.from({ length: 5000 }, (_, i) => `n${i}`);
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const nodes = new Map(all.map((name) => [name, trimNode({ metadata: { name }, status })]));
  for (const [rollingUpdate, ready] of [
    [{ maxUnavailable: 1 }, 4999],
    [{ maxUnavailable: '10%' }, 4500],
    [{ maxUnavailable: 0, maxSurge: 1 }, 5000],
  ] as const) {
    const spec = {
      template: templateWith({ image: 'agent:1' }),
      updateStrategy: { type: 'RollingUpdate', rollingUpdate },
    };
    const set = item('DaemonSet', 'agent', {}, { spec, status: { updateRevision: 'old' } });
    const pods = all.map((nodeName) => pod(set, `agent-${nodeName}`, { nodeName }));
    const plan = predicted([set, ...pods], restart, { nodes, hasAllNodes: true });
    assert.deepEqual(
      [names(plan, 'recreate').length, plan.effects.length, fewest(plan)],
      [5000, 5001, ready],
    );
  }
});

test('a DaemonSet on 5,000 nodes replaces its ephemeral claims within a full quota', () => {
  const all = Array.from({ length: 5000 }, (_, i) => `n${i}`);
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const nodes = new Map(all.map((name) => [name, trimNode({ metadata: { name }, status })]));
  const volumes = [{ name: 'scratch', ephemeral: {} }];
  const spec = { template: { spec: { containers: [], volumes } } };
  const set = item('DaemonSet', 'agent', {}, { spec, status: { updateRevision: 'old' } });
  const members = all.flatMap((nodeName) => {
    const name = `agent-${nodeName}`;
    const ownerReferences = [{ kind: 'Pod', uid: name, controller: true }];
    return [pod(set, name, { nodeName, volumes }), item('Claim', `${name}-scratch`, { ownerReferences })];
  });
  const hard = { persistentvolumeclaims: '5000' };
  const quota = item('Quota', 'claims', {}, { spec: { hard }, status: { hard, used: hard } });
  const plan = predicted([set, quota, ...members], restart, { nodes, hasAllNodes: true });
  assert.equal(names(plan, 'recreate').length, 5000);
  assert.equal(names(plan, 'create', 'PersistentVolumeClaim').length, 5000);
});

test("a DaemonSet whose new pods can't start creates only maxSurge of them", () => {
  const all = ['n1', 'n2', 'n3', 'n4'];
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const nodes = new Map(all.map((name) => [name, trimNode({ metadata: { name }, status })]));
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'missing' } }];
  const spec = {
    template: { spec: { containers: [{ name: 'main', image: 'agent:1' }], volumes } },
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 2 } },
  };
  const set = item('DaemonSet', 'agent', {}, { spec, status: { updateRevision: 'old' } });
  const pods = all.map((nodeName) => pod(set, `agent-${nodeName}`, { nodeName }));
  const plan = predicted([set, ...pods], restart, { nodes, hasAllNodes: true });
  assert.deepEqual([names(plan, 'create').length, names(plan, 'delete'), fewest(plan)], [2, [], 4]);
});

for (const podManagementPolicy of ['OrderedReady', 'Parallel']) {
  test(`predicts scaling a StatefulSet to 9,999 with ${podManagementPolicy}`, () => {
    const plan = predicted(statefulSet({ spec: { podManagementPolicy } }), scale(9999));
    assert.equal(names(plan, 'create').length, 9996);
    assert.equal(names(plan, 'create', types.Claim.kind).length, 9996);
    assert.deepEqual(plan.risks, []);
  });
}

test('scales down a set with billions of replicas', () => {
  const huge = statefulSet({ pods: 4, spec: { replicas: 2e9 } });
  const plan = predicted(huge, scale(2));
  assert.deepEqual([names(plan, 'delete'), plan.risks], [['db-2', 'db-3'], []]);
  assert.deepEqual(codesOf(predicted(huge, scale(1e9))), ['unchecked']);
});

test('replaces all pods at once with the Recreate strategy', () => {
  const plan = predicted(statefulSet({ spec: { updateStrategy: { type: 'Recreate' } } }), restart);
  assert.deepEqual([names(plan, 'recreate'), fewest(plan)], [['db-0', 'db-1', 'db-2'], 0]);
  assert.deepEqual(codesOf(plan), ['no-ready-pod']);
});

test('an unready pod blocks a Parallel update with maxUnavailable only before 1.37 (kubernetes/kubernetes#137409)', () => {
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } };
  const items = statefulSet({ unready: [0], spec: { podManagementPolicy: 'Parallel', updateStrategy } });
  const delayed = ({ effects }: Plan): number => effects.filter(({ isDelayed }) => isDelayed).length;
  const blocked = predicted(items, restart, { minorVersion: 36 });
  assert.deepEqual([delayed(blocked), codesOf(blocked)], [3, ['waits-for-pod']]);
  const fixed = predicted(items, restart, { minorVersion: 37 });
  assert.deepEqual(
    [delayed(fixed), names(fixed, 'recreate').length, fewest(fixed), codesOf(fixed)],
    [0, 3, 2, []],
  );
});

test("since 1.38, pods below the partition don't use up maxUnavailable, or count for a percentage", () => {
  const fewestReady = (minorVersion: number, rollingUpdate: object, options: object) => {
    const spec = {
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'RollingUpdate', rollingUpdate },
    };
    return fewest(predicted(statefulSet({ ...options, spec }), restart, { minorVersion }));
  };
  const canary = { partition: 2, maxUnavailable: 1 };
  assert.deepEqual(
    [37, 38].map((version) => fewestReady(version, canary, { unready: [0] })),
    [2, 1],
  );
  const half = { partition: 2, maxUnavailable: '50%' };
  assert.deepEqual(
    [37, 38].map((version) => fewestReady(version, half, { pods: 6 })),
    [3, 4],
  );
});

test("since 1.38, a Parallel set deletes surplus pods even if it can't create a missing one", () => {
  const items = statefulSet({ spec: { podManagementPolicy: 'Parallel' } })
    .filter(({ name }) => name !== 'db-0')
    .map((one) => (one.name === 'data-db-0' ? { ...one, isTerminating: true } : one));
  // The claim stays, because this pod uses it.
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } }];
  const backup = item('Pod', 'backup', {}, { spec: { nodeName: 'n1', volumes } });
  const deleted = (minorVersion: number) =>
    predicted([...items, backup] as never, scale(2), { minorVersion }).effects.some(
      ({ name, isDelayed }) => name === 'db-2' && !isDelayed,
    );
  assert.deepEqual([37, 38].map(deleted), [false, true]);
});

for (const { kind, resource } of [types.Claim, types.Pod, types.Volume]) {
  test(`still predicts data loss if ${resource} can't be read`, () => {
    const [set, ...others] = statefulSet({
      spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } },
    });
    const namespace = kind === types.Volume.kind ? undefined : 'shop';
    const unchecked = [{ resource, namespace, isForbidden: true }];
    const { risks } = predicted([set, ...others.filter((one) => one.kind !== kind)], scale(2), { unchecked });
    assert.deepEqual(
      risks.map(({ level, code }) => `${level} ${code}`),
      ['data data-loss', namespace ? 'data unchecked' : 'detail unchecked'],
    );
    assert.ok(risks[1]?.message.includes(`${resource}: no permission`));
  });
}

test('ends although Kubernetes 1.37 creates a missing pod from the old revision, and deletes it again', () => {
  const spec = { podManagementPolicy: 'Parallel', updateStrategy: { type: 'RollingUpdate' } };
  const plan = predicted(statefulSet({ unready: [0], spec }), restart, { minorVersion: 37 });
  assert.deepEqual(names(plan, 'recreate'), ['db-0', 'db-1', 'db-2']);
});

test("doesn't replace pods for a template that differs only in the order of its keys", () => {
  const template = (toleration: object) => ({ spec: { tolerations: [toleration] } });
  const items = statefulSet({ spec: { template: template({ key: 'a', effect: 'NoSchedule' }) } });
  const plan = predicted(items, patch({ template: template({ effect: 'NoSchedule', key: 'a' }) }));
  assert.deepEqual(plan.effects, []);
});
