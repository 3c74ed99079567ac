import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lookUpCause } from '../../../../src/state/causes/cause.ts';
import { pendingReasons } from '../../../../src/state/causes/pendingReasons.ts';
import type { Node } from '../../../../src/state/objects/objects.ts';
import type { VolumeFacts } from '../../../../src/state/objects/podEvidence.ts';
import { nodeRows } from '../../../../src/views/rows/nodeRows.ts';
import { podSources } from '../../../../src/views/rows/setRows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { ago, daemonSet, node, NOW, pod, rowSources, statefulSet } from '../../state/support.ts';

const HOST = 'kubernetes.io/hostname';

function cordoned(name: string, secondsAgo: number): Node {
  const taints = [
    { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule', timeAdded: ago(secondsAgo) },
  ];
  return { ...node(name, { labels: { [HOST]: name }, taints }), unschedulable: true };
}

/** Returns the cause of a pod that was created a minute ago, and has no node. */
function causeWith(nodes: readonly Node[], volumes: readonly VolumeFacts[] = []) {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3' }];
  const pending = pod('web-0', statefulSet(), { node: '', created: 60, status: { conditions } });
  const podEvidence = { placement: { tolerations: [] }, volumes };
  const [reason] = pendingReasons(
    pending,
    { ...podSources(rowSources({ nodes })), podEvidenceOf: () => podEvidence },
    NOW,
  );
  return lookUpCause(reason ?? assert.fail());
}

test('a pending pod blames the node that was cordoned last before it was created', () => {
  const { object } = causeWith([cordoned('earlier', 9000), cordoned('later', 10), cordoned('left', 70)]);
  assert.equal(object?.name, 'left');
});

test('only a pod with a local volume on a cordoned node is told of Replace Volume', () => {
  const terms = [{ matchExpressions: [{ key: HOST, operator: 'In', values: ['n1'] }] }];
  const nodes = [cordoned('n1', 70)];
  assert.match(causeWith(nodes, [{ name: 'pv', claim: 'data', terms }]).remedy, /^Uncordon.*Replace Volume/);
  assert.doesNotMatch(causeWith(nodes).remedy, /Replace Volume/);
});

test('a cordoned node counts the pods of StatefulSets that are left', () => {
  const pods = [pod('agent-x', daemonSet()), pod('web-0', statefulSet()), pod('web-1', statefulSet())];
  const textWith = (one: Node, count: number) =>
    nodeRows(rowSources({ nodes: [one], pods: pods.slice(0, count) }))
      .map((row) => present(row).description)
      .join();
  assert.match(textWith(cordoned('n1', 70), 3), /^cordoned, 2 StatefulSet pods left/);
  assert.match(textWith(cordoned('n1', 70), 2), /^cordoned, 1 StatefulSet pod left/);
  assert.doesNotMatch(textWith(cordoned('n1', 70), 1), /left/);
  assert.doesNotMatch(textWith(node('n1'), 3), /left/);
});
