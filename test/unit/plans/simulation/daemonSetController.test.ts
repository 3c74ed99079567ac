import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findHeadline } from '../../../../src/plans/dialog/dialogText.ts';
import { trimNode } from '../../../../src/state/objects/trim.ts';
import { item, pod, predicted, restart, templateWith } from '../support.ts';

const names = ['a', 'b', 'c', 'd'];

/** Predicts the restart of a DaemonSet after some of its nodes were tainted. */
function restarted(tainted: readonly string[], maxUnavailable: number | string, maxSurge?: string) {
  const spec = {
    template: templateWith({ image: 'agent:1' }),
    updateStrategy: { rollingUpdate: { maxUnavailable, maxSurge } },
  };
  const set = item('DaemonSet', 'agent', {}, { spec });
  const pods = names.map((nodeName) => pod(set, `agent-${nodeName}`, { nodeName }));
  const node = (name: string) => {
    const taints = tainted.includes(name) ? [{ key: 'gpu', effect: 'NoSchedule' }] : [];
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    return trimNode({ metadata: { name }, spec: { taints }, status });
  };
  const nodes = new Map(names.map((name) => [name, node(name)]));
  return predicted([set, ...pods], restart, { nodes, hasAllNodes: true });
}

test('the pod of an excluded node may be gone before the others are replaced', () => {
  for (const tainted of names) {
    const fewest = [1, 2, 3].map((most) => restarted([tainted], most).availability[0]?.fewest);
    assert.deepEqual(fewest, [2, 1, 0], tainted);
  }
});

test('a restart that leaves a node without a pod is dangerous', () => {
  assert.equal(findHeadline(restarted(['b'], 1)), "agent won't come back on b.");
  assert.equal(findHeadline(restarted([], 1)), undefined);
});

test('if all nodes are excluded, a percentage allows no ready pod to be deleted', () => {
  const plans = [restarted(names, 1), restarted(names, '50%'), restarted(names, 0, '50%')];
  const deleted = plans.map(({ effects }) => effects.filter(({ action }) => action === 'delete').length);
  assert.deepEqual(deleted, [4, 0, 0]);
});
