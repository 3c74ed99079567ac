import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodePodRows } from '../../../src/model/nodeRows.ts';
import { coverageOf, namespaceRows, setRow } from '../../../src/model/setRows.ts';
import { present } from '../../../src/wording/present.ts';
import { daemonSet, node, pod, rowSources } from './support.ts';

const base = daemonSet();
// The controller doesn't update the status until a pod changes.
const set = { ...base, status: { ...base.status, desired: 2, ready: 2 } };

function outage(keys: readonly string[], ready = false) {
  const taints = keys.map((key) => ({ key, effect: 'NoSchedule' }));
  return rowSources({
    daemonsets: [set],
    nodes: [node('n1'), node('n2', { ready: false, taints })],
    pods: [pod('a', set), pod('b', set, { node: 'n2', ready })],
  });
}

test("shows a failed node as the cause instead of its taint, even if the pod's status is stale", () => {
  for (const key of ['node.kubernetes.io/unreachable', 'node.kubernetes.io/not-ready']) {
    for (const ready of [false, true]) {
      const sources = outage([key], ready);
      assert.match(present(setRow(set, sources)).description, /^Node is not ready · 1\/2 ready · n2$/);
      assert.equal(nodePodRows('n2', sources)[0]?.state, 'notReady');
    }
  }
});

test('reports a pod as misscheduled if its failed node is also excluded for another reason', () => {
  const { counts, eligible } = coverageOf(set, outage(['dedicated', 'node.kubernetes.io/unreachable']));
  assert.deepEqual([counts.misscheduled, eligible], [1, 1]);
});

test('counts a DaemonSet with pods on failed nodes as not ready, without reading all its pods', (t) => {
  const sources = outage(['node.kubernetes.io/unreachable']);
  t.mock.method(sources.view, 'podsOf', () => assert.fail('read the pods'));
  assert.equal(namespaceRows(sources)[0]?.notReady, 1);
  assert.equal(namespaceRows(outage([]))[0]?.notReady, 0);
});
