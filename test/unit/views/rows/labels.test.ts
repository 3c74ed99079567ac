import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Labels } from '../../../../src/views/rows/labels.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';

interface Cluster {
  /** Each is `namespace/name`, and a StatefulSet unless `/DaemonSet` follows. */
  readonly sets?: readonly string[];
  readonly nodes?: readonly string[];
  readonly nodesOfPods?: readonly string[];
  readonly podNames?: readonly string[];
  readonly isShortening?: boolean;
}

function labelsOf({
  sets = [],
  nodes,
  nodesOfPods = [],
  podNames = [],
  isShortening = true,
}: Cluster): Labels {
  const objects = sets.map((uid) => {
    const [namespace, name, kind = 'StatefulSet'] = uid.split('/');
    return { kind, meta: { namespace, name, uid }, claimTemplates: [{ name: 'data' }] };
  });
  const labels = new Labels({
    nodes: nodes?.map((name) => ({ meta: { name } })),
    sets: () => objects,
    nodesWithPods: () => nodesOfPods,
    podsOn: () => [{ meta: { namespace: 'shop' } }],
    podNames: () => podNames,
    retainedClaims: () => [],
  } as never);
  labels.update(isShortening);
  return labels;
}

/** Labels each row by itself, so that none has siblings. */
function shortNamesOf(cluster: Cluster, rows: readonly object[]) {
  return rows.map((row) => labelsOf(cluster).addTo([row as Row])[0]?.shortName);
}

function podOnNode(namespace: string, set: string, ordinal = 0): object {
  const ref = { namespace, name: `${set}-${ordinal}` };
  return { type: 'nodePod', member: { type: 'ordinal', set, ordinal }, pod: { ref } };
}

function forwardLabel(cluster: Cluster, target: string, width = 20): string {
  const [namespace = '', set = ''] = target.split('/');
  return labelsOf(cluster).ofMember(namespace, { type: 'ordinal', set, ordinal: 0 }, width);
}

const releases = ['blue', 'green'].map((color) => `orders-${color}-postgresql-primary`);
const shop = { sets: releases.map((name) => `shop/${name}`) };

test("a DaemonSet's node has the same label, whichever nodes share its state, or can be listed", () => {
  const nodes = ['aks-system-90317254-vmss000002', 'aks-userpool-28461937-vmss000002', 'worker-1'];
  const rows = nodes.map((node) => ({ type: 'nodeMember', node }));
  for (const cluster of [{ nodes }, { sets: ['shop/agent/DaemonSet'], nodesOfPods: nodes }])
    assert.deepEqual(shortNamesOf(cluster, rows), ['aks-system…000002', 'aks-userpool…000002', undefined]);
});

test('pods and claims differ from those below other rows', () => {
  const pods = ['…blue…primary-12', '…green…primary-12'];
  assert.deepEqual(
    shortNamesOf(
      shop,
      releases.map((set) => podOnNode('shop', set, 12)),
    ),
    ['…blue-postgresql-primary-12', '…green-postgresql-primary-12'],
  );
  assert.deepEqual(
    shortNamesOf(
      shop,
      releases.map((set) => ({ type: 'ordinal', name: `${set}-12` })),
    ),
    pods,
  );
  assert.deepEqual(
    shortNamesOf(
      shop,
      releases.map((set) => ({ type: 'claim', name: `data-${set}-12` })),
    ),
    pods,
  );
});

test('namesakes get their namespace or their kind', () => {
  const pods = ['shop', 'test'].map((namespace) => podOnNode(namespace, 'db'));
  assert.deepEqual(shortNamesOf({ sets: ['shop/db', 'test/db'] }, pods), ['shop/db-0', 'test/db-0']);
  const sets = ['StatefulSet', 'DaemonSet'].map((kind) => ({
    type: kind.toLowerCase(),
    set: { kind, namespace: 'shop', name: 'db' },
  }));
  assert.deepEqual(shortNamesOf({ sets: ['shop/db', 'shop/db/DaemonSet'] }, sets), [
    'StatefulSet/db',
    'DaemonSet/db',
  ]);
});

test('a pod under its node stays whole if it fits', () => {
  const names = ['payments-redis-master', 'sessions-redis-master'];
  const pods = names.map((set) => podOnNode('shop', set));
  assert.deepEqual(shortNamesOf({ sets: names.map((set) => `shop/${set}`) }, pods), [undefined, undefined]);
});

test("a forward's label depends only on the sets of its namespace", () => {
  const [blue = '', green = ''] = releases;
  const labelWith = (other: string) => forwardLabel({ sets: [`eu/${blue}`, other] }, `eu/${blue}`);
  assert.equal(labelWith(`us/${blue}`), '…primary-0');
  assert.equal(labelWith(`us/${green}`), '…primary-0');
  assert.equal(labelWith(`eu/${green}`), '…blue…primary-0');
});

test('no label is only an ordinal', () => {
  for (const set of [
    'orders-postgresql',
    'logs-elasticsearch',
    'shop-victoriametrics',
    'orders-db-5f3a9c1d',
  ]) {
    const sets = [`production/${set}`, `staging/${set}`];
    assert.match(forwardLabel({ sets }, `production/${set}`, 1), /[a-z]{2}.0$/);
    assert.match(shortNamesOf({ sets }, [podOnNode('production', set)]).join(), /\/.*[a-z]{2}.0$/);
  }
});

test('without shortening, names are whole, and namesakes still differ', () => {
  const [set = ''] = releases;
  const node = 'gke-shop-default-pool-3fa81c07-h2lx';
  const cluster = { sets: [`eu/${set}`, `us/${set}`], nodes: [node], isShortening: false };
  const rows = [{ type: 'node', name: node }, { type: 'ordinal', name: `${set}-0` }, podOnNode('eu', set)];
  assert.deepEqual(shortNamesOf(cluster, rows), [undefined, undefined, `eu/${set}-0`]);
  assert.equal(forwardLabel(cluster, `eu/${set}`), `${set}-0`);
});

test("a forward keeps its pod's stage, and pre-prod never becomes prod", () => {
  for (const stage of ['production', 'staging', 'pre-prod', 'non-prod', 'non-production'])
    for (const target of [
      `shop/orders-${stage}-postgresql-primary`,
      `shop/orders-postgresql-primary-${stage}`,
    ])
      assert.match(forwardLabel({ sets: [target] }, target).slice(0, 20), new RegExp(stage));
});

test("a forward to a DaemonSet's pod has its node in sight", () => {
  const lists = [
    { 'node-1': 'fluent-bit on node-1' },
    {
      'ip-10-42-100-11.eu-west-1.compute.internal': 'ip-10-42-100-11…: fluent-bit',
      'ip-10-42-100-12.eu-west-1.compute.internal': 'ip-10-42-100-12…: fluent-bit',
    },
    {
      'aks-system-90317254-vmss000001': '…system…000001: fluent-bit',
      'aks-userpool-28461937-vmss000001': '…userpool…000001: fluent-bit',
    },
  ];
  const sets = ['shop/fluent-bit/DaemonSet'];
  for (const list of lists) {
    const nodes = Object.keys(list);
    for (const labels of [labelsOf({ sets, nodes }), labelsOf({ sets, nodesOfPods: nodes })])
      assert.deepEqual(
        nodes.map((node) => labels.ofMember('shop', { type: 'node', set: 'fluent-bit', node }, 20)),
        Object.values(list),
      );
  }
});

test('a forward to a pod without a set keeps what tells it from the other pods', () => {
  const labels = {
    'orders-postgresql-primary-7d9f8b6c5d-abcde': '…primary…abcde',
    'orders-eu-postgresql-debug': '…eu-postgresql-debug',
    'orders-us-postgresql-debug': '…us-postgresql-debug',
    debug: 'debug',
  };
  const podNames = Object.keys(labels);
  for (const [name, label] of Object.entries(labels))
    assert.equal(labelsOf({ podNames }).ofMember('shop', { type: 'pod', name }, 20), label);
});

test('each namespace has its own labels for forwards, whichever was labeled first', () => {
  const other = 'billing-production-postgresql-primary';
  const cluster = { sets: [...shop.sets, `billing/${other}`] };
  const labels = labelsOf(cluster);
  for (const target of cluster.sets) {
    const [namespace = '', set = ''] = target.split('/');
    assert.equal(
      labels.ofMember(namespace, { type: 'ordinal', set, ordinal: 0 }, 20),
      forwardLabel(cluster, target),
    );
  }
});

/** Returns each combination of one choice from each list. */
function combinations(...lists: readonly string[]): readonly string[] {
  return lists
    .map((list) => list.split(' '))
    .reduce((starts, ends) => starts.flatMap((start) => ends.map((end) => start + end)));
}

const parts = '-postgresql-primary -postgresql-replica -redis-cache -kafka-broker -elasticsearch-data';
const teams = ['payments', 'orders', 'billing', 'search', 'catalog'];
const families: Readonly<Record<string, readonly string[]>> = {
  'teams with a namespace each': teams.flatMap((team) =>
    combinations(`team-${team}/acme-${team}`, '-prod -staging', '-eu-west-1 -us-east-2', parts),
  ),
  'teams in one namespace': combinations(
    'data/acme',
    '-payments -payroll -orders',
    '-prod -staging',
    '-eu-west-1 -us-east-2',
    parts,
  ),
  'long stages and regions': combinations(
    'shop/checkout',
    '-production -development',
    '-northeurope -westeurope -southeastasia',
    parts,
  ),
  'shards of tenants': combinations(
    'db/',
    'northwind contoso woodgrovebank',
    '-mongodb-sharded',
    '-shard0 -shard1 -shard10',
    '-data -arbiter',
  ),
  'zones of Mimir': combinations(
    'mimir/observability',
    '-metrics -longterm',
    '-mimir',
    '-ingester -store-gateway -alertmanager',
    '-zone-a -zone-b',
  ),
  'numbered customers': combinations(
    'saas/platform',
    '-customer1041 -customer1042 -customer2041',
    '-staging -prod',
    '-elasticsearch',
    '-coordinating -controller',
  ),
  'one chart in several namespaces': combinations(
    'payments-platform recommendation-engine',
    '-production -staging',
    '/backend',
    parts,
  ),
  'roles at the end': combinations(
    'search/',
    'recommendations personalization',
    '-production -staging',
    '-elasticsearch',
    '-coordinating -coordinator -master',
  ),
};

for (const [family, sets] of Object.entries(families))
  test(`what fits into the sidebar tells apart the sets and pods of ${family}`, () => {
    const labels = labelsOf({ sets });
    const inSight = (row: object, name: string, width: number): string =>
      (labels.addTo([row as Row])[0]?.shortName ?? name).slice(0, width);
    const seen = sets.flatMap((id) => {
      const [namespace = '', name = ''] = id.split('/');
      const row = { type: 'statefulset', set: { kind: 'StatefulSet', namespace, name } };
      const set = inSight(row, name, 25);
      // Only the row of the namespace tells the pods of namesakes apart.
      const place = sets.some((other) => other !== id && other.endsWith(`/${name}`)) ? `${namespace} › ` : '';
      const pods = [0, 1].map((ordinal) => ({ ordinal, pod: `${name}-${ordinal}` }));
      return [
        `${namespace} › ${set}`,
        `incident › ${inSight({ ...row, incident: 'node' }, name, 25)}`,
        ...pods.map(({ pod }) => `${place}${set} › ${inSight({ type: 'ordinal', name: pod }, pod, 23)}`),
        ...pods.map(
          ({ pod }) => `${place}${pod} › ${inSight({ type: 'claim', name: `data-${pod}` }, pod, 23)}`,
        ),
        ...pods.map(({ pod, ordinal }) => `node › ${inSight(podOnNode(namespace, name, ordinal), pod, 27)}`),
      ];
    });
    assert.deepEqual(
      seen.filter((text, i) => seen.indexOf(text) !== i),
      [],
    );
  });

test('a set leaves out what its namespace says, and leaves room for its ready count', () => {
  const sets = families['teams with a namespace each'] ?? [];
  const rows = sets.map((id) => {
    const [namespace, name] = id.split('/');
    return { type: 'statefulset', set: { kind: 'StatefulSet', namespace, name } };
  });
  const labels = shortNamesOf({ sets }, rows);
  assert.deepEqual(labels.slice(15, 17), ['…staging-us…primary', '…staging-us…replica']);
  assert.deepEqual(
    labels.filter((label = '') => label.length > 21),
    [],
  );
});
