import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { MEMBER_ORDER, nodeMembers, type NodeMembers } from '../../../../src/state/members/nodeMembers.ts';
import type { DaemonSet, Node, Pod, Warning } from '../../../../src/state/objects/objects.ts';
import { placementOn } from '../../../../src/state/needs/placement.ts';
import { NOW, daemonSet, node, pod, warning, warningsOf } from '../support.ts';
import { fc } from '../../../support/fastCheck.ts';

function read(
  set: DaemonSet,
  nodes: readonly Node[] | undefined,
  pods: readonly Pod[],
  warnings: readonly Warning[] = [],
): NodeMembers {
  const lookup = nodes ? { node: (name: string) => nodes.find((n) => n.meta.name === name) } : {};
  return nodeMembers(
    set,
    { nodes, pods, warningsOf: warningsOf(warnings), claim: () => undefined, ...lookup },
    NOW,
  );
}

const brief = (found: NodeMembers): string[] => found.members.map((p) => `${p.node} ${p.state}`);
const tainted = (effect: string): { taints: object[] } => ({ taints: [{ key: 'k', value: 'v', effect }] });

const unplaced = (target: string, set: DaemonSet, message: string): Pod => ({
  ...pod(`${target}-x`, set, { node: '', phase: 'Pending' }),
  targetNode: target,
  conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }],
});

describe('the members of a DaemonSet', () => {
  test('sorts nodes by state', () => {
    const set = daemonSet();
    const nodes = [
      node('n1', tainted('NoSchedule')),
      node('n2'),
      node('n3'),
      node('n4'),
      node('n5'),
      node('n6', tainted('NoSchedule')),
      node('n7'),
    ];
    const found = read(set, nodes, [
      pod('a', set, { node: 'n2', ready: false }),
      unplaced('n3', set, 'Insufficient cpu'),
      pod('c', set, { node: 'n5' }),
      pod('d', set, { node: 'n6' }),
      pod('e', set, { node: 'n7', deleting: true }),
    ]);
    assert.deepEqual(brief(found), [
      'n5 ready',
      'n2 notReady',
      'n3 pending',
      'n7 terminating',
      'n4 missing',
      'n6 misscheduled',
      'n1 excluded',
    ]);
    assert.equal(found.eligible, 5);
    assert.equal(found.counts.excluded, 1);
    const taint = [{ type: 'taint', key: 'k', value: 'v', effect: 'NoSchedule' }];
    assert.deepEqual(found.members[5]?.reasons, taint);
    assert.deepEqual(found.members[6]?.reasons, taint);
    assert.deepEqual(found.members[2]?.reasons, [{ type: 'unschedulable', message: 'Insufficient cpu' }]);
  });

  test("shows the controller's error for a node as the reason for its missing pod", () => {
    const set = daemonSet();
    const forbidden = warning(set.meta.uid, 'FailedCreate', 'Error creating: pods "web-" is forbidden', 50);
    const killed = warning(
      set.meta.uid,
      'FailedDaemonPod',
      'Found failed daemon pod shop/web-x on node n1, will try to kill it',
      5,
    );
    const found = read(set, [node('n1'), node('n10')], [], [forbidden, killed]);
    assert.deepEqual(
      found.members.map((p) => p.reasons.map((r) => ('reason' in r ? r.reason : r.type))),
      [['FailedDaemonPod'], ['FailedCreate']],
    );
  });

  test("returns only nodes with pods if nodes can't be listed", () => {
    const set = daemonSet();
    const found = read(set, undefined, [pod('a', set, { node: 'n1' })]);
    assert.deepEqual(brief(found), ['n1 ready']);
    assert.equal(found.eligible, undefined);
  });

  test('reports a pod of a deleted node as misscheduled', () => {
    const set = daemonSet();
    const found = read(set, [], [pod('a', set, { node: 'n1' })]);
    assert.deepEqual(brief(found), ['n1 misscheduled']);
    assert.deepEqual(found.members[0]?.reasons, [{ type: 'nodeGone' }]);
  });

  test("prefers the pod that isn't being deleted", () => {
    const set = daemonSet();
    const going = pod('a', set, { deleting: true, created: 100 });
    const next = pod('b', set, { created: 1 });
    for (const pods of [
      [going, next],
      [next, going],
    ]) {
      assert.equal(read(set, [node('n1')], pods).members[0]?.pod?.meta.name, 'b');
    }
  });

  test('returns every node once, with correct counts, for random nodes and pods', async () => {
    const nodes = fc.uniqueArray(
      fc.record({
        name: fc.nat(20).map((n) => `n${n}`),
        taints: fc.constantFrom(
          [],
          [{ key: 'k', effect: 'NoSchedule' }],
          [{ key: 'k', effect: 'NoExecute' }],
        ),
      }),
      { selector: (n) => n.name },
    );
    const pods = fc.array(
      fc.record({ node: fc.nat(25).map((n) => `n${n}`), ready: fc.boolean(), deleting: fc.boolean() }),
    );
    await fc.assert(
      fc.property(nodes, pods, fc.boolean(), (someNodes, somePods, tolerant) => {
        const set = daemonSet({ template: tolerant ? { tolerations: [{ operator: 'Exists' }] } : {} });
        const all = someNodes.map((n) => node(n.name, { taints: n.taints }));
        const found = read(
          set,
          all,
          somePods.map((p, i) => pod(`p${i}`, set, p)),
        );
        const names = found.members.map((p) => p.node);
        const expected = new Set([...all.map((n) => n.meta.name), ...somePods.map((p) => p.node)]);
        assert.deepEqual([...names].sort(), [...expected].sort());
        const order = found.members.map((p) => MEMBER_ORDER.indexOf(p.state));
        assert.deepEqual(
          order,
          [...order].sort((a, b) => a - b),
        );
        assert.equal(found.eligible, all.filter((n) => placementOn(set.placement, n).shouldRun).length);
        for (const state of MEMBER_ORDER) {
          assert.equal(found.counts[state], found.members.filter((p) => p.state === state).length);
        }
        for (const p of found.members) {
          if (p.state === 'excluded' || p.state === 'misscheduled') assert.ok(p.reasons.length > 0);
          assert.equal(p.pod === undefined, p.state === 'excluded' || p.state === 'missing');
        }
      }),
    );
  });
});
