import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { stepObject } from '../../../../src/plans/model/item.ts';
import { Model } from '../../../../src/plans/model/model.ts';
import { Rollout } from '../../../../src/plans/simulation/rollout.ts';
import { codesOf, item, patch, predicted, templateWith } from '../support.ts';

const PENDING_PODS = 5;
const NO_PORT = "0/9 nodes are available: 1 node(s) didn't have free ports for the requested pod ports.";
const NO_ROOM = "0/9 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules.";

/** Returns a DaemonSet whose new pods can't run beside the old ones, followed by its other objects. */
function stuckSurge(nodeCount: number, message: string, container: object = {}) {
  const template = (image: string) => templateWith({ image, ...container });
  const updateStrategy = { rollingUpdate: { maxSurge: PENDING_PODS, maxUnavailable: 0 } };
  const set = item('DaemonSet', 'agent', {}, { spec: { template: template('agent:2'), updateStrategy } });
  const metadata = (hash: string) => ({
    labels: { 'controller-revision-hash': hash },
    ownerReferences: [{ kind: 'DaemonSet', uid: set.uid, controller: true }],
  });
  const revisions = [1, 2].map((revision) => {
    const data = { spec: { template: template(`agent:${revision}`) } };
    return item('Revision', `agent-r${revision}`, metadata(`r${revision}`), { revision, data });
  });
  const nodes = Array.from({ length: nodeCount }, (_, i) => `n${i}`);
  const oldPods = nodes.map((nodeName) => {
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    return item('Pod', `old-${nodeName}`, metadata('r1'), { spec: { nodeName }, status });
  });
  const newPods = nodes.slice(0, PENDING_PODS).map((node) => {
    const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }];
    const affinity = {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
    };
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }];
    return item('Pod', `new-${node}`, metadata('r2'), {
      spec: { affinity },
      status: { phase: 'Pending', conditions },
    });
  });
  return [set, ...revisions, ...oldPods, ...newPods] as const;
}

/** Predicts the remedy for new pods that wait for the host port of the old ones. */
function turnOffSurge(nodeCount: number) {
  const items = stuckSurge(nodeCount, NO_PORT, { ports: [{ containerPort: 80, hostPort: 80 }] });
  const remedy = patch({ updateStrategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } });
  return predicted(items, remedy);
}

/** Returns how often the simulation looks at a pod's node or readiness. */
function countLookups(t: TestContext, nodeCount: number): number {
  const methods = [
    t.mock.method(Model.prototype, 'wasServing'),
    t.mock.method(Rollout.prototype, 'memberOf'),
  ];
  const { effects, risks } = turnOffSurge(nodeCount);
  assert.ok(effects.length > nodeCount && !risks.some(({ code }) => code === 'obstacle'));
  const count = methods.reduce((sum, { mock }) => sum + mock.callCount(), 0);
  t.mock.restoreAll();
  return count;
}

test('the work of a simulation grows linearly with the nodes of a DaemonSet that has pending pods', (t) => {
  const [small, large] = [countLookups(t, 25), countLookups(t, 100)];
  assert.ok(large < 5 * small, `${small} lookups for 25 nodes, and ${large} for 100`);
});

test('turning off maxSurge waits for nothing, even if the nodes with pending pods come first', () => {
  const plan = turnOffSurge(PENDING_PODS + 2);
  assert.deepEqual([plan.effects.filter(({ isDelayed }) => isDelayed), codesOf(plan)], [[], ['revision']]);
});

test("a pending pod's successor doesn't start either while the old pod stays", () => {
  const items = stuckSurge(PENDING_PODS + 2, NO_ROOM);
  const object = stepObject(items.find(({ name }) => name === 'new-n0') ?? assert.fail());
  const { effects } = predicted(items, () => ({ type: 'deletePod', extra: false, object }));
  assert.deepEqual(
    effects.filter(({ name, isDelayed }) => name.startsWith('old-') && !isDelayed),
    [],
  );
});

test('a delayed effect has no obstacle that has healed by then', () => {
  const items = stuckSurge(PENDING_PODS + 2, '0/9 nodes are available: 1 Insufficient cpu.');
  const object = stepObject(items.find(({ name }) => name === 'old-n6') ?? assert.fail());
  const delayed = predicted(items, () => ({ type: 'deletePod', extra: false, object })).effects.filter(
    ({ isDelayed }) => isDelayed,
  );
  assert.ok(delayed.length > 0);
  assert.deepEqual(
    delayed.filter(({ obstacle }) => obstacle),
    [],
  );
});
