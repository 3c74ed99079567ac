import assert from 'node:assert/strict';
import { test } from 'node:test';
import { merged } from '../../../../src/plans/model/mergePatch.ts';
import { beginRepairHandler, readyRefusal } from '../../../../src/plans/steps/beginRepair.worker.ts';
import { STOPPED_IMAGE } from '../../../../src/state/objects/repair.ts';
import { apiWithSet, type FakeApi, readiness, ref } from '../fakeApi.ts';

const mainIs = (state: object) => ({ status: { containerStatuses: [{ name: 'main', state }] } });

/** Returns a server with the unready pod db-1, whose check for a shell has ended with this code. */
function apiAfterCheck(exitCode: number): FakeApi {
  const api = apiWithSet();
  const ephemeralContainerStatuses = [
    { name: 'check', state: { terminated: { exitCode } } },
    { name: 'repair', state: { running: {} } },
  ];
  api.put('Pod', 'db-1', readiness(false), mainIs({ terminated: {} }), {
    spec: { ephemeralContainers: [{ name: 'check' }] },
    status: { ephemeralContainerStatuses },
  });
  return api;
}

function repair(api: FakeApi, report: (message: string) => void = () => undefined) {
  const containers = { check: { name: 'check' }, container: { name: 'repair' } };
  const step = { type: 'beginRepair', extra: false, object: ref('Pod', 'db-1'), ...containers } as const;
  return api.during(beginRepairHandler.run(step, api.runner(), report));
}

test('stops nothing if no shell can start', async () => {
  const api = apiAfterCheck(127);
  await assert.rejects(repair(api), /lacks \/bin\/sh/);
  assert.deepEqual(api.writes, []);
});

test("doesn't stop a pod that has become ready", async () => {
  const api = apiAfterCheck(0);
  api.beforeFirst('PATCH', () => api.put('Pod', 'db-1', readiness(true)));
  await assert.rejects(repair(api), /Pod db-1 is ready/);
  assert.deepEqual(api.writes, []);
});

/** Returns a server whose pod db-1 is Ready, although its container has just restarted or exited. */
function apiAfterRestart(hasExited = false): FakeApi {
  const api = apiAfterCheck(0);
  const now = new Date(api.clock.date()).toISOString();
  const state = hasExited ? { terminated: { finishedAt: now } } : { running: { startedAt: now } };
  api.put('Pod', 'db-1', readiness(true), {
    status: { containerStatuses: [{ name: 'main', restartCount: 3, state }] },
  });
  return api;
}

for (const hasExited of [false, true])
  test(`waits for a pod that is ready for a moment after ${hasExited ? 'an exit' : 'a restart'}`, async () => {
    const api = apiAfterRestart(hasExited);
    assert.equal(readyRefusal(api.get('Pod', 'db-1') as never, api.clock.date()), undefined);
    let isReady = true;
    api.onRequest = ({ method }) => assert.ok(!isReady || method !== 'PATCH');
    await repair(api, () => {
      if (!isReady || api.clock.now() < 5_000) return;
      isReady = false;
      api.put('Pod', 'db-1', readiness(false), mainIs({ terminated: {} }));
    });
    assert.partialDeepStrictEqual(api.get('Pod', 'db-1'), {
      spec: { containers: [{ image: STOPPED_IMAGE }] },
    });
  });

test("doesn't stop a pod that stays ready after its restart", async () => {
  const api = apiAfterRestart();
  await assert.rejects(repair(api), /Pod db-1 is ready/);
  assert.deepEqual(api.writes, []);
});

test('adds no repair container if admission restores the images', async () => {
  const api = apiAfterCheck(0);
  api.admit = (pod) => merged(pod, { spec: { containers: [{ name: 'main', image: 'app:1' }] } });
  api.beforeFirst('PATCH', () => api.beforeFirst('PATCH', () => assert.fail('A container was added')));
  await assert.rejects(repair(api), /its containers can start again/);
});

test('adds the repair container only after the other containers have stopped', async () => {
  const api = apiAfterCheck(0);
  api.put('Pod', 'db-1', mainIs({ running: {} }));
  let isRunning = true;
  api.onRequest = ({ path }) => assert.ok(!isRunning || !path.endsWith('/ephemeralcontainers'));
  await repair(api, () => {
    if (!isRunning || api.clock.now() < 5_000) return;
    isRunning = false;
    api.put('Pod', 'db-1', mainIs({ terminated: {} }));
  });
  assert.partialDeepStrictEqual(api.get('Pod', 'db-1'), {
    spec: { containers: [{ image: STOPPED_IMAGE }], ephemeralContainers: [{ name: 'repair' }] },
  });
});
