import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cancelled } from '../../../../src/base/errors.ts';
import { delay } from '../../../../src/base/waiting.ts';
import { changes } from '../../../../src/kube/api/api.ts';
import { dialogText, findHeadline } from '../../../../src/plans/dialog/dialogText.ts';
import { findRefusal } from '../../../../src/plans/planFacts.ts';
import { fakeWatches } from '../../../support/fakeWatches.ts';
import {
  apiError,
  apiWithSet,
  type FakeApi,
  ownedBy,
  podUsing,
  readiness,
  terminating,
} from '../../plans/fakeApi.ts';

/** Drains a node with a static pod, and a running and a failed pod of a DaemonSet. All use a claim. */
async function preview(forbidden: RegExp) {
  const api = apiWithSet();
  const mirror = { metadata: { annotations: { 'kubernetes.io/config.mirror': 'hash' } } };
  api.put('Pod', 'etcd-n1', ownedBy('Node', 'n1'), podUsing('none'), mirror);
  api.put('DaemonSet', 'agent');
  api.put('Pod', 'agent-x', ownedBy('DaemonSet', 'agent'), podUsing('none'));
  api.put('Pod', 'agent-y', ownedBy('DaemonSet', 'agent'), podUsing('none'), { status: { phase: 'Failed' } });
  api.onRequest = ({ path }) => {
    if (forbidden.test(path)) throw apiError(403);
  };
  return api.plan({ type: 'drain', node: 'n1', onlyPreviews: true });
}

test('Preview Drain evicts neither static pods nor the running pods of DaemonSets', async () => {
  const { steps } = await preview(/eviction$/);
  assert.deepEqual(steps.map(({ object }) => object.name).sort(), ['agent-y', 'db-0', 'db-1']);
});

test("Preview Drain names a pod whose DaemonSet can't be read, because kubectl refuses it", async () => {
  const { risks } = await preview(/eviction$|daemonsets\/agent$/);
  const blocked = risks.find(({ code }) => code === 'eviction-blocked');
  assert.deepEqual(
    blocked?.objects?.map(({ name }) => name),
    ['agent-x'],
  );
});

const drain = { type: 'drain', node: 'n1' } as const;

/** Returns a server with both pods of `db` on n1, and an empty node. */
function twoNodes(): FakeApi {
  const api = apiWithSet({ podManagementPolicy: 'Parallel' });
  api.put('Node', 'n2', { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  return api;
}

function tie(api: FakeApi, pod: string): void {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }];
  api.put('Node', 'n1', { metadata: { labels: { disk: 'a' } } });
  api.put('Volume', `pv-data-${pod}`, { spec: { nodeAffinity: { required: { nodeSelectorTerms } } } });
}

const addBudget = (api: FakeApi, spec: object, name = 'budget') =>
  api.put('Budget', name, { spec: { selector: { matchLabels: { app: 'db' } }, ...spec } });

const orders: Record<string, readonly [(api: FakeApi) => void, string]> = {
  'the highest ordinal first': [() => undefined, 'db-1 db-0'],
  'the primary last': [
    (api) => api.put('Pod', 'db-1', { metadata: { labels: { 'spilo-role': 'master' } } }),
    'db-0 db-1',
  ],
  "a pod that can't return last": [(api) => tie(api, 'db-1'), 'db-0 db-1'],
  "a pod that isn't ready first": [(api) => api.put('Pod', 'db-0', readiness(false)), 'db-0 db-1'],
};
for (const [title, [prepare, order]] of Object.entries(orders)) {
  test(`Drain evicts ${title}`, async () => {
    const api = twoNodes();
    prepare(api);
    const { steps } = await api.plan(drain);
    assert.equal(steps.map(({ object }) => object.name).join(' '), `n1 ${order}`);
  });
}

const verdicts: Record<string, readonly [(api: FakeApi) => void, held: string]> = {
  'maxUnavailable 1': [(api) => addBudget(api, { maxUnavailable: 1 }), ''],
  'maxUnavailable 0': [(api) => addBudget(api, { maxUnavailable: 0 }), 'db-1 db-0'],
  'maxUnavailable 1%, which is rounded up': [(api) => addBudget(api, { maxUnavailable: '1%' }), ''],
  'minAvailable 51%, which is rounded up': [(api) => addBudget(api, { minAvailable: '51%' }), 'db-1 db-0'],
  'a budget without a limit': [(api) => addBudget(api, {}), 'db-1 db-0'],
  'two budgets': [
    (api) => ['a', 'b'].forEach((name) => addBudget(api, { minAvailable: 0 }, name)),
    'db-1 db-0',
  ],
  'two tied pods': [
    (api) => (addBudget(api, { maxUnavailable: 1 }), tie(api, 'db-0'), tie(api, 'db-1')),
    'db-0',
  ],
  'an unready pod': [
    (api) => (addBudget(api, { minAvailable: 2 }), api.put('Pod', 'db-0', readiness(false))),
    'db-0 db-1',
  ],
  'an unready pod, and AlwaysAllow': [
    (api) => (
      addBudget(api, { minAvailable: 2, unhealthyPodEvictionPolicy: 'AlwaysAllow' }),
      api.put('Pod', 'db-0', readiness(false))
    ),
    'db-1',
  ],
};
for (const [title, [prepare, held]] of Object.entries(verdicts)) {
  test(`with ${title}, a drain leaves ${held || 'no pod'}`, async () => {
    const api = twoNodes();
    prepare(api);
    const plan = await api.plan(drain);
    assert.equal(plan.drain?.held.map(({ name }) => name).join(' '), held);
    assert.equal(/can't finish/.test(findHeadline(plan) ?? ''), held !== '');
    assert.deepEqual(
      plan.effects.filter(({ name }) => held.split(' ').includes(name)),
      [],
    );
  });
}

test('Drain evicts nothing if the cordon fails', async () => {
  const api = twoNodes();
  const plan = await api.plan(drain);
  api.beforeFirst('PATCH', () => {
    throw apiError(403);
  });
  assert.notEqual(await api.run(plan), '');
  assert.deepEqual(api.writes, []);
});

test("Drain doesn't evict a pod that has taken the name of a planned one", async () => {
  const api = twoNodes();
  api.remove('Pod', 'db-1');
  api.put('StatefulSet', 'db', { spec: { replicas: 1 } });
  const plan = await api.plan(drain);
  api.put('Pod', 'db-0', { metadata: { uid: 'successor' } });
  assert.equal(await api.run(plan), '');
  assert.deepEqual(api.writes, ['PATCH n1']);
});

test('an eviction waits until the server has the predicted number of ready pods, whatever the watches say', async () => {
  const api = twoNodes();
  const plan = await api.plan(drain);
  const successor = {
    ...api.get('Pod', 'db-1'),
    metadata: { ...api.get('Pod', 'db-1')?.metadata, uid: 'next' },
  };
  let turns = 0;
  const untilPeersAreReady = async () => {
    if (++turns < 4) return;
    assert.deepEqual(api.writes, ['PATCH n1', 'DELETE db-1']);
    api.put('Pod', 'db-1', successor);
  };
  assert.equal(await api.run(plan, { watches: { ...fakeWatches, untilPeersAreReady } }), '');
  assert.deepEqual([turns, api.writes.at(-1)], [4, 'DELETE db-0']);
});

test('Drain stops before a later eviction that would now take a claim with it', async () => {
  const api = twoNodes();
  for (const pod of ['db-0', 'db-1']) tie(api, pod);
  const plan = await api.plan(drain);
  const untilGone = async () => {
    api.put('Claim', 'data-db-0', terminating);
  };
  assert.match(
    await api.run(plan, { watches: { ...fakeWatches, untilGone } }),
    /would now also delete .*data-db-0/,
  );
  assert.deepEqual(api.writes, ['PATCH n1', 'DELETE db-1']);
});

for (const [status, isFatal] of [
  [403, false],
  [401, true],
] as const) {
  test(`a failed eviction (${status}) ${isFatal ? 'ends' : "doesn't end"} the waits of other pods`, async () => {
    const api = twoNodes();
    for (const pod of ['db-0', 'db-1']) tie(api, pod);
    api.put('Pod', 'web', ownedBy('Deployment', 'web'), { spec: { nodeName: 'n1' } }, readiness(true));
    const plan = await api.plan(drain);
    api.onRequest = (request) => {
      if (changes(request) && request.path.endsWith('/web/eviction')) throw apiError(status);
    };
    const untilGone = ({ signal }: { signal: AbortSignal }) => delay(api.clock, 10_000, signal);
    assert.notEqual(await api.run(plan, { watches: { ...fakeWatches, untilGone } }), '');
    assert.equal(api.writes.includes('DELETE db-0'), !isFatal);
  });
}

test('a new pod on the node needs another confirmation only if its eviction has a price', async () => {
  const api = twoNodes();
  const confirmed = await api.plan(drain);
  api.put('Pod', 'web', ownedBy('Deployment', 'web'), { spec: { nodeName: 'n1' } }, readiness(true));
  api.put('Pod', 'done', { spec: { nodeName: 'n1' }, status: { phase: 'Succeeded' } });
  assert.deepEqual((await api.plan(drain)).findNews(confirmed), []);
  api.put('Pod', 'bare', { spec: { nodeName: 'n1' } }, readiness(true));
  assert.match((await api.plan(drain)).findNews(confirmed).join(), /bare won't come back/);
});

test("Drain is refused if StatefulSets can't be listed, because their pods would go at once", async () => {
  const api = twoNodes();
  api.failLists('StatefulSet', 403);
  assert.match(findRefusal(await api.plan(drain))?.message ?? '', /permission to list statefulsets/);
});

test("a drain can't finish if a pod tolerates the cordon, and has no other node", async () => {
  const api = apiWithSet({ template: { spec: { tolerations: [{ operator: 'Exists' }] } } });
  assert.match(dialogText(await api.plan(drain))[0] ?? '', /^db-0, db-1 will return to the node/);
  api.put('Node', 'n2', { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  assert.match(dialogText(await api.plan(drain)).join(), /should finish, but db-0, db-1 may return/);
});

test('the dialog names the price of a pod that is evicted only if its budget is relaxed', async () => {
  const api = twoNodes();
  addBudget(api, { maxUnavailable: 0 });
  api.put('Pod', 'db-1', { metadata: { labels: { 'spilo-role': 'master' } } });
  assert.match(dialogText(await api.plan(drain)).join(), /If the change goes on: The primary is affected/);
});

test('a held pod waits for the minimum if its budget lets it go after all', async () => {
  const api = twoNodes();
  addBudget(api, { maxUnavailable: 1 });
  for (const pod of ['db-0', 'db-1']) tie(api, pod);
  const plan = await api.plan(drain);
  assert.match(dialogText(plan).join(), /Evicts up to 2 pods\./);
  let turns = 0;
  const untilPeersAreReady = () => (++turns < 5 ? Promise.resolve() : Promise.reject(cancelled()));
  await assert.rejects(api.run(plan, { watches: { ...fakeWatches, untilPeersAreReady } }), {
    code: 'cancelled',
  });
  assert.deepEqual(api.writes, ['PATCH n1', 'DELETE db-1']);
});

const interruptions: Record<string, readonly [(api: FakeApi) => void, RegExp]> = {
  'the node is uncordoned': [
    (api) => api.put('Node', 'n1', { spec: { unschedulable: null } }),
    /n1 was uncordoned/,
  ],
  'the set is scaled down': [
    (api) => api.put('StatefulSet', 'db', { spec: { replicas: 1 } }),
    /was scaled down/,
  ],
  'the set is deleted without its pods': [(api) => api.remove('StatefulSet', 'db'), /StatefulSet.* db/],
  'the set has let go of its pods': [
    (api) => {
      api.put('StatefulSet', 'db', terminating);
      api.put('Pod', 'db-0', { metadata: { ownerReferences: null } });
    },
    /is being deleted/,
  ],
  'the last other node is cordoned': [
    (api) => api.put('Node', 'n2', { spec: { unschedulable: true } }),
    /db-0 wouldn't come back now/,
  ],
};
for (const [title, [change, message]] of Object.entries(interruptions)) {
  test(`Drain evicts no further pod if ${title}`, async () => {
    const api = twoNodes();
    const plan = await api.plan(drain);
    const untilGone = async () => change(api);
    assert.match(await api.run(plan, { watches: { ...fakeWatches, untilGone } }), message);
    assert.deepEqual(api.writes, ['PATCH n1', 'DELETE db-1']);
  });
}
