import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cancelled } from '../../../../src/base/errors.ts';
import type { ObjectRef } from '../../../../src/plans/model/refs.ts';
import { fakeWatches } from '../../../support/fakeWatches.ts';
import { apiError, apiWithSet, crashing, type FakeApi, readiness } from '../../plans/fakeApi.ts';

const drain = { type: 'drain', node: 'n1' } as const;
const HOST = 'kubernetes.io/hostname';
const names = (pods: readonly ObjectRef[] = []): string => pods.map(({ name }) => name).join(' ');
const ago = (api: FakeApi, minutes: number): string =>
  new Date(api.clock.date() - minutes * 60_000).toISOString();
const onNodes = (key: string, ...values: string[]) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }],
});

/** Returns a server with both pods of `db` on n1, and the empty nodes n2 and n3. */
function threeNodes(spec: object = { podManagementPolicy: 'Parallel' }): FakeApi {
  const api = apiWithSet(spec);
  api.pass(86_400_000);
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  for (const name of ['n1', 'n2', 'n3'])
    api.put('Node', name, { metadata: { labels: { [HOST]: name, zone: name } }, status });
  return api;
}

function cordon(api: FakeApi, node: string, minutesAgo: number): void {
  const taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };
  api.put('Node', node, {
    spec: { unschedulable: true, taints: [{ ...taint, timeAdded: ago(api, minutesAgo) }] },
  });
}

function makePending(api: FakeApi, pod: string, minutesAgo: number): void {
  const labels = { 'statefulset.kubernetes.io/pod-name': pod };
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: '0/3' }];
  api.put('Pod', pod, {
    metadata: { labels, creationTimestamp: ago(api, minutesAgo) },
    spec: { nodeName: null },
    status: { phase: 'Pending', conditions },
  });
}

const tie = (api: FakeApi, pod: string, node: string, key = HOST) =>
  api.put('Volume', `pv-data-${pod}`, { spec: { nodeAffinity: { required: onNodes(key, node) } } });

async function cordonsOf(api: FakeApi): Promise<readonly string[] | undefined> {
  return (await api.plan(drain)).drain?.otherCordons.map(({ node, pods }) => `${node}: ${names(pods)}`);
}

test('names the other cordoned nodes that would help, first the one that a pod has left', async () => {
  const api = threeNodes();
  cordon(api, 'n2', 600);
  cordon(api, 'n3', 10);
  assert.deepEqual(await cordonsOf(api), []);
  makePending(api, 'db-1', 9);
  assert.deepEqual(await cordonsOf(api), ['n3: db-1', 'n2: db-1']);
  tie(api, 'db-1', 'n2');
  assert.deepEqual(await cordonsOf(api), ['n2: db-1']);
});

test('a pod waits only for the node that it has left', async () => {
  const api = threeNodes();
  cordon(api, 'n1', 1);
  cordon(api, 'n2', 600);
  cordon(api, 'n3', 10);
  makePending(api, 'db-0', 0);
  makePending(api, 'db-1', 9);
  assert.equal(names((await api.plan(drain)).drain?.waiting), 'db-0');
});

test("a pod that other pods keep from its nodes doesn't wait for a node that it can't use", async () => {
  const term = { topologyKey: HOST, labelSelector: { matchLabels: { app: 'web' } } };
  const affinity = {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: onNodes(HOST, 'n2', 'n3') },
    podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] },
  };
  const api = threeNodes({ replicas: 1, template: { spec: { affinity } } });
  api.put('Pod', 'web', { metadata: { labels: { app: 'web' } }, spec: { nodeName: 'n2' } }, readiness(true));
  cordon(api, 'n1', 1);
  cordon(api, 'n3', 10);
  for (const pod of ['db-0', 'db-1']) makePending(api, pod, 0);
  assert.equal(names((await api.plan(drain)).drain?.waiting), '');
  assert.deepEqual(await cordonsOf(api), ['n3: db-0 db-1']);
});

test('a local volume pins a pod, before and after its eviction, and a zone does not', async () => {
  const api = threeNodes();
  tie(api, 'db-0', 'n1');
  tie(api, 'db-1', 'n1', 'zone');
  const before = (await api.plan(drain)).drain;
  assert.deepEqual([before?.waiting.length, names(before?.pinned)], [2, 'db-0']);
  cordon(api, 'n1', 1);
  for (const pod of ['db-0', 'db-1']) makePending(api, pod, 0);
  const after = (await api.plan(drain)).drain;
  assert.deepEqual([after?.waiting.length, names(after?.pinned)], [2, 'db-0']);
});

function withBudget(maxUnavailable: number): FakeApi {
  const api = threeNodes();
  api.put('Budget', 'budget', { spec: { maxUnavailable, selector: { matchLabels: { app: 'db' } } } });
  return api;
}

test("says whether the pods that a budget keeps aren't ready themselves", async () => {
  const isUnhealthy = async (api: FakeApi) =>
    (await api.plan(drain)).risks.flatMap((risk) =>
      risk.code === 'drain-blocked' && risk.type === 'budget' ? [risk.isUnhealthy] : [],
    );
  assert.deepEqual(await isUnhealthy(withBudget(0)), [false]);
  const api = withBudget(1);
  for (const pod of ['db-0', 'db-1']) api.put('Pod', pod, crashing);
  assert.deepEqual(await isUnhealthy(api), [true]);
});

test("names the pods of a set that aren't ready now", async () => {
  const api = threeNodes();
  api.put('Pod', 'db-0', readiness(false));
  assert.equal(names((await api.plan(drain)).drain?.sets[0]?.unready), 'db-0');
});

test("a drain that waits for a budget names the way out for a pod that isn't ready", async () => {
  const reasonIn = async (api: FakeApi): Promise<string> => {
    const plan = await api.plan(drain);
    api.onRequest = ({ path }) => {
      if (path.endsWith('/eviction')) throw apiError(429, "It would violate the pod's disruption budget.");
    };
    let reason = '';
    const expectBudget = () => (text: string) => ((reason = text), Promise.reject(cancelled()));
    await assert.rejects(api.run(plan, { watches: { ...fakeWatches, expectBudget } }), { code: 'cancelled' });
    return reason;
  };
  assert.doesNotMatch(await reasonIn(withBudget(0)), /Delete Pod/);
  const api = withBudget(1);
  for (const pod of ['db-0', 'db-1']) api.put('Pod', pod, crashing);
  assert.match(await reasonIn(api), /Delete Pod.*unhealthyPodEvictionPolicy: AlwaysAllow/);
});
