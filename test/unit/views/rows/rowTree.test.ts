import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { SetObject } from '../../../../src/state/objects/objects.ts';
import { everyMemberRow } from '../../../../src/views/rows/memberRows.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { childRows, rootRows, type TreeName } from '../../../../src/views/rows/rowTree.ts';
import type { RowSources } from '../../../../src/views/rows/rowSources.ts';
import { present } from '../../../../src/views/text/present.ts';
import { claim, daemonSet, node, pod, rowSources, statefulSet, warning } from '../../state/support.ts';

const words = (rows: readonly Row[]): string[] =>
  rows.map((row) => {
    switch (row.type) {
      case 'ordinal':
        return `${row.name} ${row.state}`;
      case 'nodeMember':
        return `${row.node} ${row.state}`;
      case 'fold':
        return `${row.count} ${row.of}`;
      case 'group':
        return `${row.group} ${row.count}`;
      case 'claim':
        return `${row.name} ${row.phase} ${row.size}`;
      case 'container':
        return `${row.name} ${row.status}`;
      case 'problem':
        return `${row.what}: ${row.error.code}`;
      case 'nodePod':
        return `${row.pod.ref.name} ${row.state}`;
      case 'statefulset':
      case 'daemonset':
        return `${row.set.name} ${row.ready}`;
      case 'forwardGroup':
        return row.namespace;
      case 'unlistedNode':
      case 'node':
      case 'namespace':
        return row.name;
      case 'forward':
      case 'forwardSet':
        return row.member;
      case 'incident':
        return row.failure.cause;
      case 'names':
        return row.id;
    }
  });

/** Returns all rows of a tree. Asserts that keys are unique. */
function walk(tree: TreeName, from: RowSources): readonly Row[] {
  const seen = new Map<string, Row>();
  const visit = (rows: readonly Row[]): void => {
    for (const row of rows) {
      assert.ok(!seen.has(row.key), `${row.key} is used twice`);
      seen.set(row.key, row);
      const children = childRows(row.key, from);
      if (!row.expandable) assert.deepEqual(children, [], `${row.key} isn't expandable`);
      visit(children);
    }
  };
  visit(rootRows(tree, from, undefined));
  return [...seen.values()];
}

const mongo = statefulSet({
  name: 'mongodb',
  spec: { replicas: 3, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] },
});
const fluentd = daemonSet({ name: 'fluentd' });
const failing = pod('mongodb-1', mongo, {
  uid: 'm1',
  ready: false,
  claims: ['data-mongodb-1'],
  node: 'n2',
  status: {
    containerStatuses: [
      { name: 'main', restartCount: 2, state: { waiting: { reason: 'CrashLoopBackOff' } } },
    ],
  },
});
const small: Parameters<typeof rowSources>[0] = {
  statefulsets: [mongo],
  daemonsets: [fluentd],
  nodes: [node('n10'), node('n2'), node('n3', { taints: [{ key: 'k', effect: 'NoSchedule' }] })],
  pods: [
    pod('mongodb-0', mongo, { claims: ['data-mongodb-0'], node: 'n2' }),
    failing,
    pod('mongodb-7', mongo, { deleting: true, node: 'n10' }),
    pod('fluentd-z', fluentd, { node: 'n2' }),
  ],
  persistentvolumeclaims: [claim('data-mongodb-0'), claim('data-mongodb-1'), claim('data-mongodb-9')],
  statefulsetWarnings: [warning('m1', 'BackOff', 'Back-off restarting failed container')],
};

function keyOf(rows: readonly Row[], what: string): string {
  const index = words(rows).findIndex((text) => text.startsWith(what));
  assert.notEqual(index, -1, `${what} among ${words(rows).join(', ')}`);
  return (rows[index] as Row).key;
}

describe('rows', () => {
  const from = rowSources(small);

  test('shows namespaces, sets, pods and their details', () => {
    const [shop] = rootRows('sets', from, undefined);
    assert.deepEqual(shop, {
      type: 'namespace',
      key: 'namespace/ctx/shop',
      expandable: true,
      context: 'ctx',
      name: 'shop',
      sets: 2,
      notReady: 1,
      warnings: 1,
    });
    const sets = childRows(shop?.key ?? '', from);
    assert.deepEqual(words(sets), ['fluentd 1', 'mongodb 1']);
    const members = childRows(keyOf(sets, 'mongodb'), from);
    assert.deepEqual(words(members), [
      'mongodb-0 ready',
      'mongodb-1 failing',
      'mongodb-2 waiting',
      'retainedVolumes 1',
      'leftoverPods 1',
    ]);
    assert.deepEqual(words(childRows(keyOf(members, 'mongodb-1'), from)), [
      'data-mongodb-1 Bound 1Gi',
      'main CrashLoopBackOff',
    ]);
    assert.deepEqual(words(childRows(keyOf(members, 'mongodb-2'), from)), ['data-mongodb-2 Missing ']);
    assert.deepEqual(words(childRows(keyOf(members, 'retained'), from)), ['data-mongodb-9 Bound 1Gi']);
    assert.deepEqual(words(childRows(keyOf(members, 'leftover'), from)), ['mongodb-7 terminating']);
    assert.deepEqual(words(childRows(keyOf(sets, 'fluentd'), from)), [
      'n2 ready',
      'n10 missing',
      '1 excluded',
    ]);
  });

  test('counts the ready pods of a set, and mentions the first unready one', () => {
    const [daemons, set] = childRows('namespace/ctx/shop', from);
    assert.ok(set?.type === 'statefulset' && daemons?.type === 'daemonset');
    assert.deepEqual([set.ready, set.replicas, set.rolling], [1, 3, false]);
    assert.deepEqual(set.unready, {
      member: 'mongodb-1',
      isProblem: true,
      podUid: 'm1',
      state: 'failing',
      reason: { type: 'container', name: 'main', reason: 'CrashLoopBackOff' },
    });
    assert.deepEqual([daemons.ready, daemons.eligible, daemons.excluded], [1, 2, 1]);
    assert.deepEqual(daemons.unready, { member: 'n10', isProblem: false, state: 'missing' });
  });

  test('mentions the worst pod of a set with podManagementPolicy Parallel', () => {
    const set = statefulSet({ spec: { replicas: 3, podManagementPolicy: 'Parallel' } });
    const pods = [pod('web-0', set, { phase: 'Pending' }), pod('web-1', set, { phase: 'Failed' })];
    const [row] = childRows('namespace/ctx/shop', rowSources({ statefulsets: [set], pods }));
    assert.equal(row?.type === 'statefulset' && row.unready?.member, 'web-1');
  });

  test('includes the pod and ports that commands need', () => {
    const row = everyMemberRow(mongo, from)[1];
    assert.ok(row?.type === 'ordinal');
    assert.deepEqual(row.pod?.ref, { context: 'ctx', namespace: 'shop', name: 'mongodb-1', uid: 'm1' });
    const { status, ready, total, restarts, node: on, updated } = row.pod;
    assert.deepEqual(
      { status, ready, total, restarts, on, updated },
      { status: 'CrashLoopBackOff', ready: 0, total: 1, restarts: 2, on: 'n2', updated: true },
    );
    assert.deepEqual(row.ports, [{ container: 'main', port: 80, protocol: 'TCP' }]);
  });

  test('sorts nodes by name, and shows the pods of DaemonSets first', () => {
    const nodes = rootRows('nodes', from, undefined);
    assert.deepEqual(words(nodes), ['n2', 'n3', 'n10']);
    assert.ok(nodes[0]?.type === 'node' && nodes[1]?.type === 'node');
    assert.equal(nodes[0].pods, 3);
    assert.deepEqual(nodes[1].taints, ['k:NoSchedule']);
    assert.deepEqual(words(childRows(nodes[0].key, from)), [
      'fluentd-z ready',
      'mongodb-0 ready',
      'mongodb-1 failing',
    ]);
  });

  test('gives every row its own key', () => {
    assert.equal(walk('sets', from).length, 19);
    assert.equal(walk('nodes', from).length, 7);
  });

  test("explains what can't be listed", () => {
    const { nodes: _, persistentvolumeclaims: __, ...rest } = small;
    const denied = rowSources(rest, {
      problem: (what) =>
        ['nodes', 'persistentvolumeclaims'].includes(what) ? { code: 'forbidden', message: what } : undefined,
    });
    const shown = words(walk('sets', denied));
    assert.ok(shown.includes('n2 ready'), 'uses the nodes of pods');
    assert.equal(shown.filter((text) => text === 'nodes: forbidden').length, 1);
    assert.equal(shown.filter((text) => text === 'persistentvolumeclaims: forbidden').length, 5);
    assert.equal(shown[0], 'persistentvolumeclaims: forbidden');
    assert.ok(!shown.some((text) => text.includes('Missing')), "unknown claims aren't missing");
    assert.deepEqual(words(rootRows('nodes', denied, undefined)), ['n2', 'n10', 'nodes: forbidden']);
    for (const tree of ['sets', 'nodes'] as const)
      assert.ok(
        walk(tree, denied).some((row) => present(row).label === "Can't list other nodes"),
        tree,
      );
  });

  test("counts a running pod that isn't ready on a node that can't be listed", () => {
    const pods = [
      pod('mongodb-0', mongo, { node: 'n2' }),
      pod('mongodb-1', mongo, { node: 'n2', ready: false }),
    ];
    assert.ok(pods.every(({ phase }) => phase === 'Running'));
    const denied = rowSources(
      { statefulsets: [mongo], pods },
      { problem: (what) => (what === 'nodes' ? { code: 'forbidden', message: what } : undefined) },
    );
    const [row] = rootRows('nodes', denied, undefined);
    assert.ok(row?.type === 'unlistedNode');
    assert.deepEqual([row.pods, row.unreadyPods], [2, 1]);
  });

  test('shows only the selected namespaces', () => {
    assert.deepEqual(rootRows('sets', from, ['elsewhere']), []);
    assert.equal(rootRows('sets', from, ['shop']).length, 1);
  });

  test('returns nothing for keys of deleted objects', () => {
    for (const key of [
      'set/ctx/gone',
      'ordinal/ctx/gone/0',
      `ordinal/ctx/${mongo.meta.uid}/99`,
      'nodePod/ctx/gone',
      'x',
    ]) {
      assert.deepEqual(childRows(key, from), []);
    }
  });

  test('includes the duration of the last re-creation', () => {
    const key = `ordinal/ctx/${mongo.meta.uid}/0`;
    const [row] = everyMemberRow(mongo, { ...from, recreatedIn: (k) => (k === key ? 2500 : undefined) });
    assert.equal(row?.type === 'ordinal' && row.recreatedIn, 2500);
  });

  test('recognizes updated pods of a DaemonSet by their template generation', () => {
    const rows = everyMemberRow(fluentd, {
      ...from,
      view: rowSources({
        ...small,
        pods: [pod('f', fluentd, { labels: { 'pod-template-generation': '0' } })],
      }).view,
    });
    assert.equal(rows.find((row) => row.pod)?.pod?.updated, false);
  });
});

describe('large sets', () => {
  const count = 5000;
  const big = daemonSet({ name: 'agent', template: { nodeSelector: { kind: 'worker' } } });
  const wide = statefulSet({ name: 'wide', spec: { replicas: 201 } });
  const nodes = Array.from({ length: count }, (_, i) =>
    node(`n${i}`, {
      labels: { kind: i % 10 === 0 ? 'edge' : 'worker' },
      taints: [{ key: 'x', effect: 'PreferNoSchedule' }],
    }),
  );
  const pods = nodes.flatMap(({ meta }, i) =>
    i % 10 === 0 || i === 1 ? [] : [pod(`agent-${i}`, big, { node: meta.name, ready: i !== 7 })],
  );
  const from = rowSources({ daemonsets: [big], statefulsets: [wide], nodes, pods });
  const key = (set: SetObject): string => `set/ctx/${set.meta.uid}`;

  test('groups the pods of a large set by state, problems first', () => {
    const rows = childRows(key(big), from);
    assert.deepEqual(words(rows), ['1 missing', '1 notReady', '4498 ready', '500 excluded']);
    assert.deepEqual(words(childRows(rows[1]?.key ?? '', from)), ['n7 notReady']);
    assert.equal(childRows(rows[3]?.key ?? '', from).length, 500);
    assert.deepEqual(words(childRows(key(wide), from)), ['1 missing', '200 waiting']);
  });

  test('groups pods only if a set has more than 200', () => {
    const set = statefulSet({ name: 'wide', spec: { replicas: 200 } });
    assert.equal(childRows(key(set), rowSources({ statefulsets: [set] })).length, 200);
  });
});

test("a pod that has only events isn't expandable", () => {
  const web = statefulSet({ spec: { replicas: 1 } });
  const event = warning('w0', 'FailedScheduling', '0/1 nodes are available', 600);
  const objects = {
    statefulsets: [web],
    pods: [pod('web-0', web, { uid: 'w0', node: '', phase: 'Pending', status: { containerStatuses: [] } })],
  };
  const from = rowSources({ ...objects, statefulsetWarnings: [event] });
  const [ordinalRow] = walk('sets', from).filter((row) => row.type === 'ordinal');
  assert.equal(ordinalRow?.expandable, false);
});
