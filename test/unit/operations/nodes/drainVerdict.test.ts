import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shouldStop } from '../../../../src/cli/plan.ts';
import { readUnready } from '../../../../src/operations/nodes/readUnready.worker.ts';
import { dialogText, dialogTitle } from '../../../../src/plans/dialog/dialogText.ts';
import { isDangerous } from '../../../../src/plans/dialog/outcomes.ts';
import type { Plan } from '../../../../src/plans/plan.ts';
import type { EvictPodStep } from '../../../../src/plans/steps/evictPod.worker.ts';
import { assertReadableDialog } from '../../../support/dialogRules.ts';
import { fakeWatches } from '../../../support/fakeWatches.ts';
import {
  addClaim,
  terminating,
  apiError,
  apiWithSet,
  crashing,
  db,
  FakeApi,
  ownedBy,
  readiness,
} from '../../plans/fakeApi.ts';

const drain = { type: 'drain', node: 'n1' } as const;
const HOST = 'kubernetes.io/hostname';

function textOf(plan: Plan): string {
  assertReadableDialog(plan);
  return [dialogTitle('Drain?', plan), ...dialogText(plan)].join(' ');
}

const needing = (requests: object, more: object = {}) => ({
  containers: [{ name: 'main', image: 'app:1', resources: { requests }, ...more }],
});
const onPort = needing({}, { ports: [{ containerPort: 80, hostPort: 80 }] });
const rule = (type: string, app: string, more: object = {}) => {
  const term = { topologyKey: HOST, labelSelector: { matchLabels: { app } }, ...more };
  return { affinity: { [type]: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
};
const spread = (more: object = {}) => {
  const labelSelector = { matchLabels: { app: 'db' } };
  const constraint = { maxSkew: 1, topologyKey: HOST, whenUnsatisfiable: 'DoNotSchedule', labelSelector };
  return { topologySpreadConstraints: [{ ...constraint, ...more }] };
};

function addNodes(api: FakeApi, count: number): FakeApi {
  const status = { conditions: [{ type: 'Ready', status: 'True' }], allocatable: { cpu: '2', pods: '10' } };
  for (let i = 1; i <= count; i++)
    api.put('Node', `n${i}`, { metadata: { labels: { [HOST]: `n${i}` } }, status });
  return api;
}

/** Adds a ready pod of the Deployment that its name starts with. */
function addPod(api: FakeApi, name: string, nodeName: string, spec: object = {}): void {
  const app = name.replace(/-.*/, '');
  const metadata = { labels: { app, 'pod-template-hash': 'abc' } };
  api.put(
    'Pod',
    name,
    ownedBy('ReplicaSet', `${app}-abc`),
    { metadata, spec: { nodeName, ...spec } },
    readiness(true),
  );
}

/** Returns a fake server with both pods of `db` on n1, and other empty nodes. */
function withSet(spec: object = {}, nodes = 2): FakeApi {
  return addNodes(apiWithSet({ podManagementPolicy: 'Parallel', template: { spec } }), nodes);
}

function addBudget(api: FakeApi, app: string, status: object, metadata: object = {}): void {
  api.put('Budget', `${app}-budget`, {
    metadata,
    spec: { maxUnavailable: 1, selector: { matchLabels: { app } } },
    status,
  });
}

const WILL = /^(?!.*[Ww]ait).*Evicts \d pods?, and will finish\./;
const BOTH_WAIT = /Waiting for the node: db-0, db-1 .* will finish/;

/** The spec of `db`, that of a pod on n2, and the verdict. */
const placements: Record<string, readonly [own: object, other: object, RegExp]> = {
  'enough CPU': [needing({ cpu: '500m' }), needing({ cpu: '1' }), WILL],
  'CPU for one': [
    needing({ cpu: '600m' }),
    needing({ cpu: '1' }),
    /^db-0 will wait until another node has room.* will finish/,
  ],
  'no GPU': [needing({ 'example.com/gpu': '1' }), {}, /Waiting for room: db-0, db-1/],
  'a free host port': [onPort, {}, /^db-0 will wait for the node.* will finish/],
  'a taken host port': [onPort, onPort, BOTH_WAIT],
  'an anti-affinity': [rule('podAntiAffinity', 'web'), {}, BOTH_WAIT],
  "another pod's anti-affinity": [{}, rule('podAntiAffinity', 'db'), BOTH_WAIT],
  'an anti-affinity to another namespace': [rule('podAntiAffinity', 'web', { namespaces: ['x'] }), {}, WILL],
  'an affinity that is met': [rule('podAffinity', 'web'), {}, WILL],
  "an affinity that isn't met": [rule('podAffinity', 'cache'), {}, BOTH_WAIT],
  'a spread that counts the cordoned node': [spread(), {}, /^db-0 will wait for the node.* will finish/],
  'a spread that honors taints': [spread({ nodeTaintsPolicy: 'Honor' }), {}, WILL],
  'a soft spread': [spread({ whenUnsatisfiable: 'ScheduleAnyway' }), {}, WILL],
  'another scheduler': [{ schedulerName: 'other' }, {}, /should finish, but the scheduler of db-1 wasn't/],
  'a selector of namespaces': [
    rule('podAffinity', 'web', { namespaceSelector: { matchLabels: { team: 'a' } } }),
    {},
    /should finish, but a scheduling rule of db-1 wasn't/,
  ],
};
for (const [title, [own, other, verdict]] of Object.entries(placements)) {
  test(`the verdict with ${title}`, async () => {
    const api = withSet(own);
    addPod(api, 'web-1', 'n2', other);
    assert.match(textOf(await api.plan(drain)), verdict);
  });
}

test('a pod without room is no alarm while its set keeps a ready pod', async () => {
  const plan = await withSet(needing({ cpu: '1500m' })).plan(drain);
  assert.deepEqual([plan.drain?.crowdedOut.map(({ name }) => name), isDangerous(plan)], [['db-0'], false]);
});

test('the verdict is certain only if no other evicted pod can take the needed room', async () => {
  const textWith = async (nodes: number) => {
    const api = withSet(needing({ cpu: '1' }), nodes);
    addPod(api, 'web-1', 'n1', needing({ cpu: '1500m' }));
    return textOf(await api.plan(drain));
  };
  assert.match(await textWith(2), /should finish, unless other evicted pods take the place of db-1/);
  assert.match(await textWith(3), /and will finish\./);
});

test('reads the pods of other nodes only until one has room, and of at most 20', async () => {
  const readNodes = async (full: number) => {
    const api = withSet(needing({ cpu: '1' }), 40);
    for (let i = 0; i < full; i++) addPod(api, `web-${i}`, `n${i + 2}`, needing({ cpu: '2' }));
    const read = new Set<unknown>();
    api.onRequest = ({ query }) => void (query?.['fieldSelector'] && read.add(query['fieldSelector']));
    return [textOf(await api.plan(drain)), read.size] as const;
  };
  assert.equal((await readNodes(0))[1], 2);
  const [text, count] = await readNodes(30);
  assert.deepEqual([/should finish, but not all nodes were checked/.test(text), count], [true, 20]);
});

test("the verdict isn't certain without the budgets", async () => {
  const api = withSet();
  api.failLists('Budget', 403);
  assert.match(
    textOf(await api.plan(drain)),
    /should finish, but these couldn't be read: poddisruptionbudgets/,
  );
});

function deployment(spec: object, nodes = 2): FakeApi {
  const api = addNodes(new FakeApi(), nodes);
  for (const name of ['web-1', 'web-2']) addPod(api, name, 'n1', spec);
  return api;
}
const allowsOne = { currentHealthy: 2, desiredHealthy: 1, disruptionsAllowed: 1 };

test("a Deployment's budget needs a node for the first successor", async () => {
  for (const [nodes, verdict] of [
    [1, /can't finish, unless a node is added.* keeps web-1 on the node/],
    [2, WILL],
  ] as const) {
    const api = deployment({}, nodes);
    addBudget(api, 'web', allowsOne);
    assert.match(textOf(await api.plan(drain)), verdict);
  }
});

test('a Deployment that loses all its pods is named, and an alarm if they get no node', async () => {
  const moving = await deployment({}).plan(drain);
  assert.match(textOf(moving), /^web is down until a new pod is ready\./);
  assert.equal(isDangerous(moving), false);
  const stranded = await deployment({}, 1).plan(drain);
  assert.match(textOf(stranded), /^web goes down\..* Waiting for the node: web-1, web-2 /);
  assert.equal(stranded.risks.filter(({ code }) => code === 'obstacle').length, 2);
});

test('a pod that was created with its nodeName returns', async () => {
  const api = deployment({});
  api.put('Pod', 'web-1', {
    metadata: { managedFields: [{ fieldsV1: { 'f:spec': { 'f:nodeName': {} } } }] },
  });
  assert.match(textOf(await api.plan(drain)), /can't finish\. Drain\? web-1 will return to the node/);
});

test("an operator may lift its budget, and a budget that can't count its pods is quoted", async () => {
  const api = deployment({});
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Store', name: 'x', uid: 'x' }];
  addBudget(api, 'web', { currentHealthy: 2, desiredHealthy: 2 }, { ownerReferences });
  assert.match(textOf(await api.plan(drain)), /can't finish, unless an operator allows it/);

  const other = withSet();
  addBudget(other, 'db', { conditions: [{ reason: 'SyncFailed', message: 'jobs.batch has no scale' }] });
  other.put('Pod', 'dump-x', ownedBy('Job', 'dump'), {
    metadata: { labels: { app: 'db' } },
    spec: {},
    status: { phase: 'Succeeded' },
  });
  assert.match(textOf(await other.plan(drain)), /no eviction: jobs\.batch has no scale\. .* of Job dump\./);
  other.put('Pod', 'dump-x', { spec: { nodeName: 'n1' } });
  assert.match(textOf(await other.plan(drain)), /and will finish/);
});

const ignoring = { rules: [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] }] };
for (const [job, fails] of [
  [{ spec: { backoffLimit: 0 } }, true],
  [{ spec: { backoffLimit: 2 }, status: { failed: 2 } }, true],
  [{ spec: { backoffLimit: 1 } }, false],
  [{ spec: { backoffLimit: 0, podFailurePolicy: ignoring } }, false],
] as const) {
  test(`the Job ${JSON.stringify(job)} ${fails ? 'fails' : 'starts again'}`, async () => {
    const api = addNodes(new FakeApi(), 1);
    api.put('Job', 'dump', job);
    api.put('Pod', 'dump-x', ownedBy('Job', 'dump'), { spec: { nodeName: 'n1' } }, readiness(true));
    const plan = await api.plan(drain);
    assert.match(textOf(plan), fails ? /Job dump will fail/ : /Interrupted Jobs: dump/);
    assert.deepEqual(
      [isDangerous(plan), shouldStop(plan), plan.drain?.waiting.length],
      [fails, fails, Number(!fails)],
    );
  });
}

/** Returns a set of three with db-2 on n2. */
function threeMembers(third: object): FakeApi {
  const api = withSet();
  api.put('StatefulSet', 'db', { spec: { replicas: 3 } });
  const { metadata, ...pod } = api.get('Pod', 'db-1') ?? {};
  const { labels, ownerReferences } = metadata ?? {};
  const creationTimestamp = new Date(api.clock.date()).toISOString();
  api.put(
    'Pod',
    'db-2',
    pod,
    { metadata: { labels, ownerReferences, creationTimestamp }, spec: { nodeName: 'n2', volumes: null } },
    third,
  );
  return api;
}
const minimumsOf = ({ steps }: Plan) =>
  (steps as unknown as EvictPodStep[]).flatMap(({ minimums = [] }) => minimums.map(({ ready }) => ready));

test('the minimum counts on a member that is starting, also behind a budget', async () => {
  const api = threeMembers(readiness(false));
  addBudget(api, 'db', {});
  const plan = await api.plan(drain);
  assert.match(
    textOf(plan),
    /Evicts 2 pods, and will finish\. 1 workload stays up\. .* waits for the start of db-2/,
  );
  assert.deepEqual(minimumsOf(plan), [2, 2]);
});

test("the minimum doesn't count on a member that fails, or has been starting for too long", async () => {
  assert.deepEqual(minimumsOf(await threeMembers(crashing).plan(drain)), [1, 1]);
  const slow = threeMembers(readiness(false));
  slow.pass(600_000);
  assert.deepEqual(minimumsOf(await slow.plan(drain)), [1, 1]);
});

test('a lower minimum needs a new confirmation, and a higher one none', async () => {
  const [high, low] = [await threeMembers({}).plan(drain), await threeMembers(crashing).plan(drain)];
  assert.deepEqual([low.findNews(high), high.findNews(low)], [['Only 1 of 3 pods of db stay ready.'], []]);
});

test('the drain ends when the node is empty, and then names the members that are not ready', async () => {
  const api = threeMembers({});
  api.put('Pod', 'db-1', { spec: { nodeName: 'n2' } });
  assert.equal(await api.run(await api.plan(drain)), '');
  api.put('Pod', 'db-2', crashing);
  const unready = await readUnready(api.client, [db], new AbortController().signal);
  assert.deepEqual(
    unready.map(({ name }) => name),
    ['db-0', 'db-2'],
  );
  assert.equal(unready[0]?.why, 'Not created yet');
});

test('a member and its arbiter go one at a time, and that is no alarm', async () => {
  const containers = [{ name: 'main', image: 'mongo:8.0', args: ['--replSet=rs0'] }];
  const api = withSet({ containers });
  api.put('Pod', 'db-1', { spec: { nodeName: 'n2' } });
  const labels = { app: 'arbiter' };
  const spec = {
    replicas: 1,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  };
  api.put('StatefulSet', 'arbiter', { spec });
  api.put(
    'Pod',
    'arbiter-0',
    ownedBy('StatefulSet', 'arbiter'),
    { metadata: { labels }, spec: { nodeName: 'n1', containers } },
    readiness(true),
  );
  const plan = await api.plan(drain);
  assert.deepEqual(
    plan.risks.filter(({ headline, level }) => headline && level !== 'data'),
    [],
  );
  assert.deepEqual(plan.kubectl, []);

  let turns = 0;
  const untilPeersAreReady = () => (++turns < 5 ? Promise.resolve() : Promise.reject(apiError(403)));
  await api.run(plan, { watches: { ...fakeWatches, untilPeersAreReady } });
  assert.deepEqual(api.writes, ['PATCH n1', 'DELETE db-0']);

  api.put('Pod', 'db-1', crashing);
  api.put(
    'Pod',
    'db-0',
    api.get('Pod', 'db-1') ?? {},
    { metadata: { name: 'db-0', uid: 'db-0' } },
    readiness(true),
  );
  assert.match(textOf(await api.plan(drain)), /^arbiter is down/);
});

test("the verdict doesn't part a cause from its remedy", async () => {
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'g', key: 'a' } } }];
  const plan = await withSet(needing({}, { env })).plan(drain);
  const [first = '', second = ''] = dialogText(plan);
  assert.doesNotMatch(first, /^The drain/);
  assert.match(`${first} ${second}`, /and will finish/);
});

test('a plan for pods in 60 namespaces lists only the pods of each', async () => {
  const api = addNodes(new FakeApi(), 2);
  for (let i = 0; i < 60; i++) {
    addPod(api, `web-${i}`, 'n1');
    api.put('Pod', `web-${i}`, { metadata: { namespace: `team-${i}` } });
  }
  const lists: string[] = [];
  api.onRequest = ({ path }) => void (/\/namespaces\/[^/]+\/\w+$/.test(path) && lists.push(path));
  await api.plan({ ...drain, onlyPreviews: true });
  assert.deepEqual([lists.length, lists.filter((path) => !path.endsWith('/pods'))], [60, []]);
});

test("a Deployment's budget counts on the successor of a pod that is starting on the node", async () => {
  const api = deployment({});
  const creationTimestamp = new Date(api.clock.date()).toISOString();
  api.put('Pod', 'web-2', { metadata: { creationTimestamp } }, readiness(false));
  addBudget(api, 'web', { currentHealthy: 1, desiredHealthy: 1 });
  assert.match(textOf(await api.plan(drain)), /and will finish/);
});

test('a pod follows the partner of its affinity to another node', async () => {
  const api = deployment(rule('podAffinity', 'cache'));
  addPod(api, 'cache-1', 'n1');
  assert.deepEqual((await api.plan(drain)).drain?.waiting, []);
});

test("an ephemeral volume doesn't tie a successor, and a shared disk makes the verdict uncertain", async () => {
  const scratch = deployment({ volumes: [{ name: 'tmp', ephemeral: {} }] });
  addClaim(scratch, 'web-1-tmp', ownedBy('Pod', 'web-1'));
  const nodeSelectorTerms = [{ matchExpressions: [{ key: HOST, operator: 'In', values: ['n1'] }] }];
  scratch.put('Volume', 'pv-web-1-tmp', { spec: { nodeAffinity: { required: { nodeSelectorTerms } } } });
  assert.deepEqual((await scratch.plan(drain)).drain?.waiting, []);

  const shared = deployment({ volumes: [{ name: 'files', persistentVolumeClaim: { claimName: 'files' } }] });
  addClaim(shared, 'files', { spec: { accessModes: ['ReadWriteOnce'] } });
  addBudget(shared, 'web', allowsOne);
  assert.match(textOf(await shared.plan(drain)), /The drain should finish/);
});

test('names a member that an earlier drain has evicted', async () => {
  assert.match(textOf(await threeMembers(terminating).plan(drain)), /waits for the start of db-2/);
});
