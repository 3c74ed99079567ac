import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shouldStop } from '../../../src/cli/plan.ts';
import { isDangerous } from '../../../src/plans/dialog/outcomes.ts';
import { mayLoseData } from '../../../src/plans/planFacts.ts';
import type { Plan } from '../../../src/plans/plan.ts';
import { apiWithSet, db, editing, FakeApi, readiness, ref } from '../plans/fakeApi.ts';

const verdictOf = (plan: Plan) =>
  [mayLoseData(plan) && 'losesData', isDangerous(plan) && 'dangerous', shouldStop(plan) && 'exit 1']
    .filter(Boolean)
    .join();

const running = (image: string, mountPath: string, args: readonly string[] = []) => ({
  template: {
    spec: { containers: [{ name: 'main', image, args, volumeMounts: [{ name: 'data', mountPath }] }] },
  },
});

function apiWith(...container: Parameters<typeof running>): FakeApi {
  const spec = running(...container);
  const api = apiWithSet(spec);
  for (const pod of ['db-0', 'db-1']) api.put('Pod', pod, spec.template);
  return api;
}

test('a routine change passes', async () => {
  assert.equal(verdictOf(await apiWithSet().plan({ type: 'restart', sets: [db] })), '');
});

test('an outage is dangerous, but loses no data', async () => {
  assert.equal(verdictOf(await apiWithSet().plan({ type: 'scale', set: db, replicas: 0 })), 'dangerous');
});

test('a step beyond kubectl is dangerous', async () => {
  const api = apiWithSet({ updateStrategy: { type: 'OnDelete', rollingUpdate: null } });
  assert.equal(verdictOf(await api.plan({ type: 'restart', sets: [db] })), 'dangerous');
});

test('a downgrade and a forced deletion may lose data', async () => {
  const api = apiWith('mysql:8.4', '/var/lib/mysql');
  const downgrade = await api.plan(editing(api, running('mysql:8.0', '/var/lib/mysql')));
  assert.equal(verdictOf(downgrade), 'losesData,dangerous,exit 1');
  const forced = await api.plan({ type: 'deletePods', pods: [ref('Pod', 'db-1')], force: true });
  assert.equal(verdictOf(forced), 'losesData,dangerous,exit 1');
});

test('a drain stops a script if it ends a pod for good', async () => {
  const api = new FakeApi();
  api.put('Node', 'n1', { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  assert.equal(verdictOf(await api.plan({ type: 'drain', node: 'n1' })), '');
  api.put('Pod', 'bare', readiness(true), { spec: { nodeName: 'n1', containers: [] } });
  assert.equal(verdictOf(await api.plan({ type: 'drain', node: 'n1' })), 'dangerous,exit 1');
});

test('a drain stops a script if it costs a quorum, but not for another outage', async () => {
  const drain = (image: string) =>
    apiWith(image, '/data/db', ['--replSet=rs0']).plan({ type: 'drain', node: 'n1' });
  assert.equal(verdictOf(await drain('mongo:8.0')), 'dangerous,exit 1');
  assert.equal(verdictOf(await drain('app:1')), 'dangerous');
});
