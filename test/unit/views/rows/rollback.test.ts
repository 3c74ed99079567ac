import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Store } from '../../../../src/state/store/store.ts';
import { findSuspects } from '../../../../src/views/polls/investigations.worker.ts';
import { everyMemberRow } from '../../../../src/views/rows/memberRows.ts';
import { nodePodRows } from '../../../../src/views/rows/nodeRows.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { daemonSet, pod, rowSources } from '../../state/support.ts';

/**
 * Returns a DaemonSet with OnDelete whose template has the generation 5. A pod is written as its hash and its
 * generation, such as `a1`.
 */
function rolledBack(names: string, status: object, created = 60) {
  const set = daemonSet({
    generation: 5,
    metadata: { annotations: { 'deprecated.daemonset.template.generation': '5' } },
    spec: { updateStrategy: { type: 'OnDelete' } },
    status: { observedGeneration: 5, currentNumberScheduled: names.split(' ').length, ...status },
  });
  const pods = names.split(' ').map(([hash, generation], i) => {
    const labels = { 'controller-revision-hash': hash, 'pod-template-generation': generation };
    return pod(`web-${i}`, set, { node: `n${i}`, labels, created });
  });
  const sources = rowSources({ daemonsets: [set], pods });
  const isRead = (suspects: readonly { uid: string }[]) => suspects.some(({ uid }) => uid === set.meta.uid);
  return {
    oldPods: () =>
      everyMemberRow(set, sources)
        .map((row, i) => (row.pod?.updated ? '' : names.split(' ')[i]))
        .filter(Boolean)
        .join(' '),
    outdated: () => setRow(set, sources).outdated,
    readsRevisions: () => isRead(findSuspects(setRow(set, sources))),
    readsRevisionsInNodes: () => isRead(nodePodRows('n0', sources).flatMap(findSuspects)),
    read: (hash?: string) => (sources.view as Store).setHistory(set, { generation: 5, hash, revisions: [] }),
  };
}

const updated = (count: number, more: object = {}) => ({ updatedNumberScheduled: count, ...more });

const withoutRequest: Readonly<Record<string, readonly [pods: string, status: object, old: string]>> = {
  'an ordinary update': ['a1 b4 c5', updated(1), 'a1 b4'],
  'an update that has replaced no pod': ['a1 b2', updated(0), 'a1 b2'],
  'a status that still counts the previous template': ['a4 a4', updated(2), 'a4 a4'],
  'a rollback that has replaced a pod': ['a1 b2 a5', updated(2), 'b2'],
  'a rollback that has replaced no pod': ['a1 a3', updated(2), ''],
  'a rollback to the template of most pods': ['a1 a1 b2', updated(2), 'b2'],
  'a rollback to the template of few pods': ['a1 a1 b2', updated(1), 'a1 a1'],
  'a rollback of the last change, which half of the pods have': ['a1 b4', updated(1), 'b4'],
  'a pod on a node that was deleted': ['a1 a1 a1', updated(2, { currentNumberScheduled: 2 }), ''],
  'pods that are still loading': ['a1', updated(9, { currentNumberScheduled: 9 }), ''],
};

for (const [title, [pods, status, old]] of Object.entries(withoutRequest)) {
  test(`needs no revisions to find the old pods: ${title}`, () => {
    const set = rolledBack(pods, status);
    assert.equal(set.oldPods(), old);
    assert.ok(!set.readsRevisions() && !set.readsRevisionsInNodes());
  });
}

test('reads no revisions while the status still counts a deleted pod', () => {
  assert.ok(!rolledBack('a1 b2', updated(1, { currentNumberScheduled: 3 })).readsRevisions());
});

test("an adopted pod's generation says nothing about the hash of the new set", () => {
  const beforeTheSet = 7200;
  assert.equal(rolledBack('a5 a3', updated(1), beforeTheSet).oldPods(), 'a3');
  assert.equal(rolledBack('a5 b1', updated(2), beforeTheSet).oldPods(), '');
  assert.equal(rolledBack('a4 a4', updated(2), beforeTheSet).oldPods(), '');
});

test('reads the revisions once if several templates fit the status, and blames no pod until then', () => {
  const set = rolledBack('a1 b2', updated(1));
  assert.deepEqual([set.oldPods(), set.outdated()], ['', 1]);
  assert.ok(set.readsRevisions() && set.readsRevisionsInNodes());
  set.read('b');
  assert.deepEqual([set.oldPods(), set.outdated()], ['a1', 1]);
  assert.ok(!set.readsRevisions() && !set.readsRevisionsInNodes());
});

test('reads the revisions if the status leaves out a misscheduled pod', () => {
  const status = updated(1, { currentNumberScheduled: 1, numberMisscheduled: 1 });
  assert.ok(rolledBack('a1 b2', status).readsRevisions());
});

test("counts the old pods from the status if revisions can't be listed", () => {
  const set = rolledBack('a1 b2 c4', updated(1));
  set.read(undefined);
  assert.deepEqual([set.oldPods(), set.outdated(), set.readsRevisions()], ['c4', 2, false]);
});
