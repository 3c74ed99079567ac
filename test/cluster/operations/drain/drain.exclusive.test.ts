import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, test, type TestContext } from 'node:test';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { untilPasses } from '../../../../dev/lib/waiting.ts';
import { planProgress } from '../../../../src/operations/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { rowCause } from '../../../../src/views/rows/rowCause.ts';
import { builtFile } from '../../../support/built.ts';
import { fake } from '../../../support/fakeVscode.ts';
import { TestWorker } from '../../../support/worker.ts';
import { commandDeps, perform, planOf, runPlan } from '../commandSupport.ts';
import { Observer } from '../prediction/observer.ts';
import { answering } from '../scenarioSupport.ts';
import { onePerNode, Pool, type SetOptions } from './pool.ts';

const { drainNode, previewDrain } = await import('../../../../src/operations/nodes/drain.ui.ts');

const cluster = await exclusiveCluster();
const observer = new Observer(cluster);
after(async () => {
  observer[Symbol.dispose]();
  await cluster.stop();
});

const zookeeper = {
  image: 'zookeeper:3.9',
  env: [
    { name: 'ZOO_SERVERS', value: [0, 1, 2].map((i) => `server.${i + 1}=zk-${i}.zk:2888:3888`).join(' ') },
  ],
  volumeMounts: ['/data', '/datalog'].map((mountPath) => ({ name: 'data', mountPath })),
};
const twoOfThree = [{ node: 0 }, { node: 0 }, { node: 1 }];

/** Builds a pool with these sets. `prepare` runs before its nodes are uncordoned. */
async function setUp(
  t: TestContext,
  sets: readonly SetOptions[],
  prepare?: (pool: Pool) => Promise<unknown>,
) {
  const pool = new Pool(cluster, observer);
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [pool.namespace] });
  t.after(() => (worker.dispose(), pool[Symbol.asyncDispose]()));
  await pool.start();
  for (const set of sets) {
    await pool.addSet(set);
    if (set.isProbedByTest)
      for (const at of set.members.keys()) await pool.setReady(`${set.name}-${at}`, true);
    await pool.until(set.name, () => pool.readyPods(set.name) === set.members.length);
  }
  await prepare?.(pool);
  await pool.open();
  const name = pool.nodes[0] ?? '';
  const row = { row: { type: 'node', ...(await worker.client.request(stateRequests.where)), name } };
  let progress = '';
  worker.client.on(planProgress, ({ message }) => (progress = message));
  const operation = { type: 'drain', node: name } as const;
  const ask = async (command: typeof drainNode, ...answers: string[]) => {
    const [{ text, buttons }] = await answering(answers, () => command(commandDeps(worker), row));
    return {
      lines: text
        .replaceAll(name, 'n1')
        .replace(/ in [\w-]+([?.\n])/, '$1')
        .split(/\n+/),
      buttons,
    };
  };
  const untilProgress = (pattern: RegExp) => untilPasses(async () => assert.match(progress, pattern), 60_000);
  return { pool, worker, operation, ask, untilProgress };
}

function planInShell(
  node: string,
): Promise<{ code: unknown; plan: Record<'effects' | 'risks', Record<string, string>[]> }> {
  const args = [
    builtFile('cli.js'),
    'plan',
    'drain',
    `node/${node}`,
    '--format=json',
    `--kubeconfig=${cluster.kubeconfig}`,
  ];
  return new Promise((resolve) => {
    execFile(process.execPath, args, (error, stdout) =>
      resolve({ code: error?.code ?? 0, plan: JSON.parse(stdout) as never }),
    );
  });
}

for (const hasBudget of [true, false]) {
  test(`two of three members on the node are no danger (budget: ${hasBudget})`, async (t) => {
    const { pool, ask, operation, worker } = await setUp(
      t,
      [{ name: 'zk', members: twoOfThree, container: zookeeper }],
      async (one) => hasBudget && one.addBudget('zk', ['zk'], { maxUnavailable: 1 }),
    );
    const { code, plan } = await planInShell(operation.node);
    assert.deepEqual([code, plan.risks], [0, []]);
    assert.deepEqual((await planOf(worker, operation)).kubectl, []);
    const fewest = pool.countFewest(['zk']);
    assert.deepEqual(await ask(drainNode, 'Drain'), {
      lines: ['Drain n1?', 'Evicts 2 pods, and will finish. 1 workload stays up.'],
      buttons: ['Drain', 'Show Plan'],
    });
    assert.deepEqual([pool.podsOn(0), fewest.get('zk')], [[], 2]);
    assert.match(fake.texts('information').join(), /is drained\.(?: Not ready yet: zk-0 \(.+\)\.)?$/);
  });
}

test("a drain that can't finish evicts one pod, says why it waits, and keeps its minimum if the budget goes", async (t) => {
  const members = [0, 1, 2].map(() => ({ node: 0, isTied: true }));
  const { pool, worker, operation, ask, untilProgress } = await setUp(t, [{ name: 'q', members }], (one) =>
    one.addBudget('q', ['q'], { maxUnavailable: 1 }),
  );
  assert.deepEqual(await ask(drainNode), {
    lines: [
      "The drain can't finish. Drain n1?",
      "PodDisruptionBudget q keeps q-0, q-1 on the node, because q-2 can't start elsewhere.",
      'Waiting for the node: q-2',
      'Evicts up to 3 pods.',
      "If the node won't return, use Replace Volume for q-2.",
    ],
    buttons: ['Show Plan', 'Drain'],
  });
  const { code, plan } = await planInShell(operation.node);
  assert.deepEqual([code, plan.risks.map((risk) => risk['code']).sort()], [1, ['drain-blocked', 'obstacle']]);
  assert.deepEqual(
    plan.effects.map(({ name }) => name),
    [operation.node, 'q-2'],
  );

  const source = new CancellationTokenSource();
  const run = runPlan(worker, operation, await planOf(worker, operation), source.token);
  await untilProgress(/^Waiting for q-2: Node .* is cordoned/);
  await cluster.delete('pdb', 'q', pool.namespace);
  assert.match((await ask(previewDrain)).lines[0] ?? '', /^q (?:is|goes) down/);
  source.cancel();
  await assert.rejects(run, { code: 'cancelled' });
  assert.deepEqual(pool.podsOn(0), ['q-0', 'q-1']);
});

test('with one pod per node, the pod waits for its node, and the advice is to uncordon it', async (t) => {
  const members = [{ node: 0 }, { node: 1 }, { node: 2 }];
  const { worker, operation, ask } = await setUp(t, [
    { name: 'db', members, isOnePerNode: true, isParallel: true },
  ]);
  assert.deepEqual((await planOf(worker, operation)).kubectl.at(-1), [
    'drain',
    operation.node,
    '--ignore-daemonsets',
  ]);
  const { lines, buttons } = await ask(drainNode, 'Drain');
  assert.deepEqual(
    [lines[0], lines.at(-1), buttons[0]],
    [
      'db-0 will wait for the node. Drain n1?',
      'Evicts 1 pod, and will finish. 1 workload stays up.',
      'Drain',
    ],
  );
  assert.match(fake.texts('information').join(), /Waiting for Uncordon: db-0\.$/);
  await worker.client.show('sets', true);
  await untilPasses(async () => {
    const row = (await worker.all('sets')).find((one) => one.type === 'ordinal' && one.name === 'db-0');
    assert.equal(row && rowCause(row)?.command, 'uncordon');
  });
  // A second drain has nothing to do, but still knows who waits.
  assert.deepEqual(
    (await planOf(worker, operation)).drain?.waiting.map(({ name }) => name),
    ['db-0'],
  );
});

test('after a cancellation, a second drain waits for the starting member, and asks if that fails', async (t) => {
  const set = {
    name: 'zk',
    members: twoOfThree,
    container: zookeeper,
    isParallel: true,
    isProbedByTest: true,
  };
  const { pool, worker, operation, ask, untilProgress } = await setUp(t, [set]);
  const fewest = pool.countFewest(['zk']);
  const source = new CancellationTokenSource();
  const first = await planOf(worker, operation);
  const run = runPlan(worker, operation, first, source.token);
  await pool.until('a successor', () => pool.podsOn(1).length + pool.podsOn(2).length === 2);
  await untilProgress(/^Waiting for zk-1: /);
  source.cancel();
  await assert.rejects(run, { code: 'cancelled' });

  const { lines, buttons } = await ask(drainNode);
  assert.deepEqual([lines.at(-1), buttons[0]], ['The drain waits for the start of zk-1.', 'Drain']);
  await pool.breakPod('zk-1');
  assert.deepEqual((await ask(drainNode)).lines.slice(0, 2), [
    'zk will lose its quorum. Drain n1?',
    'Only 1 of 3 will be ready. Not ready now: zk-1.',
  ]);
  assert.ok(
    'changed' in (await runPlan(worker, operation, first)),
    "the first confirmation doesn't cover it",
  );
  await cluster.must(['delete', 'pod', 'zk-1', '--namespace', pool.namespace]);
  const second = perform(worker, operation);
  await untilProgress(/^Waiting for zk-1: /);
  await pool.until('zk-1', () => pool.podsOn(1).length + pool.podsOn(2).length === 2);
  await pool.setReady('zk-1', true);
  await second;
  assert.deepEqual([pool.podsOn(0), fewest.get('zk')], [[], 2]);
});

test("doesn't call a node drained if a pod tolerates the cordon", async (t) => {
  // The cordon doesn't stop the default scheduler from placing this pod before the test does.
  const rules = { tolerations: [{ operator: 'Exists' }], schedulerName: 'none' };
  const { ask } = await setUp(t, [{ name: 'db', members: [{ node: 0 }], rules }]);
  assert.match((await ask(drainNode, 'Drain')).lines.join(), /db-0 may return/);
  assert.deepEqual(fake.texts('information'), []);
  assert.match(fake.texts('warning').join(), /may not stay drained|has new pods/);
});

test('says that the node stays cordoned after Cancel', async (t) => {
  const set = { name: 'db', members: twoOfThree, isParallel: true, isProbedByTest: true };
  const { worker, ask, untilProgress } = await setUp(t, [set]);
  const source = new CancellationTokenSource();
  const request = worker.client.request.bind(worker.client) as (...args: unknown[]) => unknown;
  t.mock.method(worker.client, 'request', (type: unknown, params: unknown) =>
    request(type, params, source.token),
  );
  const asked = ask(drainNode, 'Drain');
  await untilProgress(/^Waiting for db-1: /);
  source.cancel();
  await assert.rejects(asked, { code: 'cancelled' });
  assert.match(fake.texts('information').join(), /stays cordoned/);
});

test('the next eviction waits for a member that has failed meanwhile', async (t) => {
  const set = { name: 'db', members: twoOfThree, isParallel: true, isProbedByTest: true };
  const { pool, worker, operation, untilProgress } = await setUp(t, [set]);
  const run = perform(worker, operation);
  await pool.until('a successor', () => pool.podsOn(1).length + pool.podsOn(2).length === 2);
  await pool.setReady('db-2', false);
  await pool.until('db-2 fails', () => pool.readyPods('db') === 1);
  await pool.setReady('db-1', true);
  await untilProgress(/^Waiting for db-2: /);
  assert.deepEqual(pool.podsOn(0), ['db-0']);
  await pool.setReady('db-2', true);
  await run;
});

test("the replacement of a pod that wasn't ready gets time to start, and to become available", async (t) => {
  const members = [0, 1, 2].map(() => ({ node: 0 }));
  const { pool, worker, operation, untilProgress } = await setUp(t, [
    { name: 'db', members, isParallel: true, isProbedByTest: true },
  ]);
  await pool.breakPod('db-0');
  const fewest = pool.countFewest(['db']);
  const run = perform(worker, operation);
  const untilMoved = (count: number) =>
    pool.until('a successor', () => pool.podsOn(1).length + pool.podsOn(2).length === count);
  await untilMoved(1);
  await untilProgress(/^Waiting for db-0: /);
  await cluster.patch('statefulset', 'db', pool.namespace, { spec: { minReadySeconds: 4 } });
  await pool.setReady('db-0', true);
  await untilProgress(/^Waiting for db-0: Not available yet$/);
  await untilMoved(2);
  await pool.setReady('db-2', true);
  await run;
  assert.deepEqual([pool.podsOn(0), fewest.get('db')], [[], 2]);
});

test("a Deployment's budget holds its pod until it is relaxed, while other pods go", async (t) => {
  const { pool, worker, operation, ask, untilProgress } = await setUp(
    t,
    [{ name: 'db', members: twoOfThree }],
    async (one) => {
      await one.addWorkload('Deployment', 'web', [0]);
      await one.addBudget('web', ['web'], { minAvailable: 1 });
    },
  );
  assert.match(
    (await ask(previewDrain)).lines[1] ?? '',
    /^PodDisruptionBudget web doesn't allow the eviction of web-/,
  );
  const run = perform(worker, operation);
  await untilProgress(
    /^Waiting to evict web-\S+: The disruption budget web needs 1 healthy pods and has 1 currently$/,
  );
  await pool.until('db has left', () => pool.podsOn(0).length === 1);
  await cluster.patch('pdb', 'web', pool.namespace, { spec: { minAvailable: 0 } });
  await run;
  assert.deepEqual(pool.podsOn(0), []);
});

test('a crowded node has a short dialog, with each fact once', async (t) => {
  const single = (name: string) => ({ name, members: [{ node: 0, isTied: true }] });
  const sets = [
    ...['pg', 'mysql', 'redis', 'search'].map(single),
    { name: 'zk', members: twoOfThree, container: zookeeper },
  ];
  const { ask } = await setUp(t, sets, async (pool) => {
    for (const [name, mountPath] of [
      ['api', '/tmp'],
      ['uploads', '/srv/files'],
    ] as const) {
      const spec = {
        ...pool.podSpec({ volumeMounts: [{ name: 'files', mountPath }] }),
        volumes: [{ name: 'files', emptyDir: {} }],
      };
      const ownerReferences = [
        { apiVersion: 'example.com/v1', kind: 'App', name, uid: name, controller: true },
      ];
      await cluster.create(pool.namespace, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, ownerReferences },
        spec,
      });
      await pool.bind(name, 0);
    }
  });
  assert.deepEqual((await ask(drainNode)).lines, [
    'mysql, pg, redis and 1 more go down. Drain n1?',
    'Down: mysql, pg, redis, search',
    'Files lost: uploads (emptyDir files)',
    'Waiting for the node: mysql-0, pg-0, redis-0, search-0',
    'Evicts 8 pods, and will finish. 1 other workload stays up.',
    "If the node won't return, use Replace Volume for mysql-0, pg-0, redis-0 and 1 more.",
  ]);
});

test('those who may not drain get the same prediction, and a refusal', async (t) => {
  const { pool, worker, operation } = await setUp(t, [{ name: 'db', members: twoOfThree }]);
  const { namespace: name } = pool;
  const metadata = { name };
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const rules = [{ apiGroups: ['*'], resources: ['*'], verbs: ['get', 'list', 'watch'] }];
  const binding = { roleRef: { kind: 'ClusterRole', name }, subjects: [{ kind: 'User', name }] };
  await cluster.create(
    '',
    { apiVersion, kind: 'ClusterRole', metadata, rules },
    { apiVersion, kind: 'ClusterRoleBinding', metadata, ...binding },
  );
  const viewer = new TestWorker({ kubeconfig: [await cluster.user(name)] });
  t.after(async () => {
    viewer.dispose();
    await cluster.must(['delete', `clusterrole/${name}`, `clusterrolebinding/${name}`]);
  });
  const preview = { ...operation, onlyPreviews: true };
  const plan = await untilPasses(() => planOf(viewer, preview));
  assert.deepEqual(plan.drain, (await planOf(worker, operation)).drain);
  await assert.rejects(perform(viewer, operation), /permission to create pods\/eviction/);
  await assert.rejects(runPlan(worker, preview, plan));
  assert.equal(pool.podsOn(0).length, 2);
});

test("a scale-up beyond the nodes of a set with one pod per node says which pod won't start", async (t) => {
  const { pool, worker } = await setUp(t, []);
  const { namespace } = pool;
  const podSpec = { ...pool.podSpec(), affinity: onePerNode('db') };
  await cluster.create(namespace, workload('StatefulSet', 'db', { spec: { replicas: 0 }, podSpec }));
  const { risks } = await perform(worker, {
    type: 'scale',
    set: { kind: 'StatefulSet', namespace, name: 'db' },
    replicas: 4,
  });
  assert.match(risks[0]?.message ?? '', /^db-3 won't start on the current nodes: Pod anti-affinity/);
  const isRejected = () =>
    pool.view.named('Pod', 'db-3')?.status?.conditions?.[0]?.reason === 'Unschedulable';
  await pool.until('the scheduler to reject db-3', isRejected);
});
