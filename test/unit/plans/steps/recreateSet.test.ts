import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recreateSet } from '../../../../src/plans/steps/recreateSet.worker.ts';
import { apiError, apiWithSet, editing, type FakeApi, terminating } from '../fakeApi.ts';

const deletesClaims = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } };

/** Plans to re-create `db`. `start` runs that step alone, and records when the set is saved and forgotten. */
async function planRecreation(api: FakeApi) {
  const [step] = (await api.plan(editing(api, { serviceName: 'other' }))).steps;
  assert.ok(step?.type === 'recreateSet');
  const savedSets = {
    save: async () => void api.writes.push('save'),
    forget: async () => void api.writes.push('forget'),
  };
  return { saved: step.saved, start: () => api.during(recreateSet(api, step, { savedSets })) };
}

test('saves the set and retains its claims before the deletion, and forgets it when it is complete', async () => {
  const api = apiWithSet(deletesClaims);
  await (await planRecreation(api)).start();
  assert.deepEqual(api.writes, ['save', 'PATCH db', 'DELETE db', 'POST db', 'PATCH db', 'forget']);
});

test('changes nothing if the server has begun to reject the new set', async () => {
  const api = apiWithSet();
  const { start } = await planRecreation(api);
  api.onRequest = ({ method }) => assert.ok(method !== 'POST', apiError(422));
  await assert.rejects(start(), { code: 'invalid' });
  assert.deepEqual(api.writes, []);
});

test("doesn't revive a set that is being deleted", async () => {
  const api = apiWithSet();
  const { start } = await planRecreation(api);
  api.put('StatefulSet', 'db', terminating);
  await assert.rejects(start(), /was deleted in the meantime/);
  assert.deepEqual(api.writes, []);
});

test("keeps someone else's change that comes right before the deletion", async () => {
  const api = apiWithSet(deletesClaims);
  const { start } = await planRecreation(api);
  api.beforeFirst('DELETE', () => api.put('StatefulSet', 'db', { spec: { replicas: 5 } }));
  await assert.rejects(start(), /was changed in the meantime/);
  // Restoring the policy could delete claims that the other change relies on.
  assert.deepEqual(api.writes, ['save', 'PATCH db', 'forget']);
});

test('keeps the saved set if the deletion may have arrived', async () => {
  const api = apiWithSet();
  const { start } = await planRecreation(api);
  api.onRequest = ({ method }) => assert.ok(method !== 'DELETE', apiError(503));
  await assert.rejects(start(), { code: 'timeout' });
  assert.deepEqual(api.writes, ['save']);
});

test("doesn't change a set that someone else has created in the meantime", async () => {
  const api = apiWithSet();
  const { start } = await planRecreation(api);
  api.beforeFirst('POST', () => api.put('StatefulSet', 'db', { metadata: { uid: 'theirs' }, spec: {} }));
  await assert.rejects(start(), /re-created by someone else/);
  assert.deepEqual(api.writes, ['save', 'DELETE db']);
});

test("keeps the saved set if its retention policy can't be restored", async () => {
  const api = apiWithSet(deletesClaims);
  const { start } = await planRecreation(api);
  api.beforeFirst('DELETE', () => {
    api.beforeFirst('PATCH', () => assert.fail(apiError(403)));
    throw apiError(403);
  });
  await assert.rejects(start(), { code: 'forbidden' });
  assert.deepEqual(api.writes, ['save', 'PATCH db']);
});

test('Resume has no steps if someone else has created the set', async () => {
  const api = apiWithSet();
  const { saved } = await planRecreation(api);
  api.put('StatefulSet', 'db', { metadata: { uid: 'theirs' } });
  assert.deepEqual((await api.plan({ type: 'resume', saved })).steps, []);
});

test("Resume doesn't warn of the set's own retention policy", async () => {
  const api = apiWithSet(deletesClaims);
  const { saved } = await planRecreation(api);
  const warns = async () => {
    const { steps, risks } = await api.plan({ type: 'resume', saved });
    assert.equal(steps.length, 1);
    return risks.some(({ code }) => code === 'retention');
  };
  api.put('StatefulSet', 'db', { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } } });
  assert.equal(await warns(), false);
  api.remove('StatefulSet', 'db');
  for (const pod of ['db-0', 'db-1']) api.put('Pod', pod, { metadata: { ownerReferences: null } });
  assert.equal(await warns(), false);
});
