import assert from 'node:assert/strict';
import { it } from 'node:test';
import { StoppedSet } from '../../../../../src/features/files/backup/stoppedSet.worker.ts';
import { readNote, readStoppingOperation } from '../../../../../src/state/objects/stopNote.ts';
import { backUpStep, database, withPassword } from '../../../operations/backup/support.ts';
import { apiError, crashing, db, type FakeApi, ref, terminating } from '../../../plans/fakeApi.ts';

const { signal } = new AbortController();
const live = (api: FakeApi) => api.get('StatefulSet', 'db') ?? assert.fail();
const stateOf = (api: FakeApi) => [live(api).spec?.replicas, readStoppingOperation(live(api))?.run];

/** Stops the set. Each wait ends the last pod, like a controller. */
async function stop(api: FakeApi, run = 'one') {
  const set = new StoppedSet(api.client, await backUpStep(api), run);
  const endPod = () => api.remove('Pod', api.get('Pod', 'db-1') ? 'db-1' : 'db-0');
  return { set, killed: await api.during(set.stop('backup', signal, endPod)) };
}

it('notes the count before it stops, waits for all pods, and leaves no note', async () => {
  const api = database();
  const { set, killed } = await stop(api);
  assert.deepEqual([stateOf(api), killed, api.get('Pod', 'db-0')], [[0, 'one'], [], undefined]);
  await api.during(set.start());
  assert.deepEqual([live(api).spec?.replicas, live(api).metadata?.annotations], [2, {}]);
});

it("deletes a pod that isn't ready, but not by force", async () => {
  const api = database();
  api.put('Pod', 'db-0', crashing);
  api.onRequest = (request) => assert.doesNotMatch(JSON.stringify(request), /gracePeriodSeconds/);
  await stop(api);
  assert.deepEqual(api.writes, ['PATCH db', 'PATCH db', 'DELETE db-0']);
});

it('reports a pod that was killed', async () => {
  const api = database();
  const containerStatuses = [{ name: 'main', state: { terminated: { exitCode: 137 } } }];
  api.put('Pod', 'db-0', terminating, { status: { containerStatuses } });
  assert.deepEqual((await stop(api)).killed, ['db-0']);
});

it('gives the count of an interrupted run to the next one, which takes over', async () => {
  const api = database();
  const first = await stop(api);
  const second = await stop(api, 'two');
  await assert.rejects(first.set.assertStopped(), /Somebody else/);
  await api.during(first.set.start());
  assert.deepEqual(stateOf(api), [0, 'two']);
  await api.during(second.set.start());
  assert.deepEqual(stateOf(api), [2, undefined]);
});

it('leaves a stopped set at 0, with the count that Scale has noted', async () => {
  const api = database();
  await api.run(await api.plan({ type: 'scale', set: db, replicas: 0 }));
  await api.during((await stop(api)).set.start());
  assert.deepEqual([stateOf(api), readNote(live(api))?.replicas], [[0, undefined], 2]);
});

it('notices a start by another tool, and keeps its count', async () => {
  const api = database();
  const { set } = await stop(api);
  api.put('StatefulSet', 'db', { spec: { replicas: 1 } });
  await assert.rejects(set.assertStopped(), /Somebody else/);
  await api.during(set.start());
  assert.deepEqual([live(api).spec?.replicas, live(api).metadata?.annotations], [1, {}]);
});

it('starts the set after a short outage, and else says that it is stopped', async () => {
  const api = database();
  const { set } = await stop(api);
  let failures = Infinity;
  api.onRequest = () => {
    if (failures-- > 0) throw apiError(503);
  };
  await assert.rejects(api.during(set.start()), /Couldn't start db again/);
  failures = 3;
  await api.during(set.start());
  assert.deepEqual(stateOf(api), [2, undefined]);
});

it('starts no pod while a claim is marked, and writes the password before it removes a mark', async () => {
  const api = database();
  const { set } = await stop(api);
  await set.mark();
  assert.deepEqual([await api.during(set.start()), stateOf(api)], [false, [0, 'one']]);

  api.writes.length = 0;
  api.beforeFirst('PATCH', () => {
    throw apiError(503);
  });
  await api.during(set.finishRestore([{ object: ref('Secret', 'login'), patch: withPassword('new') }]));
  assert.deepEqual(api.writes, ['PATCH login', 'PATCH data-db-0', 'PATCH data-db-1']);
  assert.deepEqual([await api.during(set.start()), stateOf(api)], [true, [2, undefined]]);
});

it('neither marks nor finishes after another run has taken over', async () => {
  const api = database();
  const { set } = await stop(api);
  await stop(api, 'two');
  api.writes.length = 0;
  await assert.rejects(set.mark(), /Somebody else/);
  await assert.rejects(set.finishRestore([]), /Somebody else/);
  assert.deepEqual(api.writes, []);
});
