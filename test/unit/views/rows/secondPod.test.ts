import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../../../src/state/objects/objects.ts';
import { everyMemberRow, memberRows } from '../../../../src/views/rows/memberRows.ts';
import { rowSeverity } from '../../../../src/views/rows/rowCause.ts';
import { childRows } from '../../../../src/views/rows/rowTree.ts';
import { setRow } from '../../../../src/views/rows/setRows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { daemonSet, node, pod, type PodOptions, rowSources } from '../../state/support.ts';

const set = daemonSet({ name: 'agent' });
const waiting = { reason: 'CrashLoopBackOff' };
const CRASHING: PodOptions = {
  ready: false,
  status: { containerStatuses: [{ name: 'main', ready: false, restartCount: 3, state: { waiting } }] },
};

/** Returns the sources for nodes that each have a ready pod. The first node has `more`, too. */
function withPods(count: number, ...more: readonly Pod[]) {
  const names = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  const pods = [...names.map((name) => pod(`agent-${name}`, set, { node: name })), ...more];
  return rowSources({ daemonsets: [set], pods, nodes: names.map((name) => node(name)) });
}

test("a node's second pod follows its first one, with its own key and containers", () => {
  const sources = withPods(2, pod('agent-new', set, { ...CRASHING, created: 10 }));
  const rows = memberRows(set, sources);
  assert.deepEqual(
    rows.map((row) => [present(row).label, childRows(row.key, sources).length]),
    [
      ['n1', 0],
      ['n1 (new)', 1],
      ['n2', 0],
    ],
  );
  assert.equal(setRow(set, sources).ready, 2);
});

test('the old pod has a row while it terminates, which is no problem', () => {
  const sources = withPods(1, pod('agent-old', set, { deleting: true, created: 600 }));
  const labels = memberRows(set, sources).map((row) => present(row).label);
  assert.deepEqual(labels, ['n1', 'n1 (old)']);
  assert.equal(rowSeverity(setRow(set, sources)), 'ok');
});

test('a new pod that was deleted is still called new', () => {
  const sources = withPods(1, pod('agent-new', set, { deleting: true, created: 10 }));
  const labels = memberRows(set, sources).map((row) => present(row).label);
  assert.deepEqual(labels, ['n1', 'n1 (new)']);
});

test('an adopted second pod is current, although the status and its generation say nothing', () => {
  const labels = (hash: string) => ({ 'controller-revision-hash': hash, 'pod-template-generation': '7' });
  const pods = [
    pod('agent-old', set, { labels: labels('a'), created: 9000 }),
    pod('agent-new', set, { ...CRASHING, labels: labels('b'), created: 8000 }),
  ];
  const rows = everyMemberRow(set, rowSources({ daemonsets: [set], pods }));
  assert.deepEqual(
    rows.map((row) => row.pod?.updated),
    [false, true],
  );
});

test('in a large set, the second pod is in the group of its state', () => {
  const sources = withPods(201, pod('agent-new', set, { ...CRASHING, created: 10 }));
  const groups = memberRows(set, sources).filter((row) => row.type === 'fold');
  const counts = groups.map(({ of, count, key }) => [of, count, childRows(key, sources).length]);
  assert.deepEqual(counts, [
    ['failing', 1, 1],
    ['ready', 201, 201],
  ]);
});
