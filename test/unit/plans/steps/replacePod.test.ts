import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replacePod, replacePodHandler } from '../../../../src/plans/steps/replacePod.worker.ts';
import { apiWithSet, crashing, db, type FakeApi, ownedBy, readiness, ref } from '../fakeApi.ts';

/** Returns the pod that the replacement of db-1 waits for, if that was failing when it was planned. */
function findAwaited(api: FakeApi) {
  const step = {
    type: 'replacePod',
    extra: false,
    object: ref('Pod', 'db-1'),
    set: db,
    pods: 2,
    isFailing: true,
  } as const;
  return replacePodHandler.findAwaited?.(step, api.runner());
}

for (const [podManagementPolicy, state, pod, awaited] of [
  ['OrderedReady', 'failing', crashing, 'db-0'],
  ['Parallel', 'failing', crashing, undefined],
  ['Parallel', 'recovered', readiness(true), 'db-0'],
] as const) {
  test(`with ${podManagementPolicy}, a ${state} pod ${awaited ? 'waits' : "doesn't wait"} for an unready one`, async () => {
    const api = apiWithSet({ podManagementPolicy });
    api.put('Pod', 'db-0', readiness(false));
    api.put('Pod', 'db-1', pod);
    assert.equal(await findAwaited(api), awaited);
  });
}

test("a ready pod of another owner doesn't count for the set", async () => {
  const api = apiWithSet();
  api.put('Pod', 'db-0', ownedBy('StatefulSet', 'other'));
  assert.equal(await findAwaited(api), 'db-0');
});

test('keeps a pod whose set is gone or being deleted', async () => {
  for (const set of [undefined, { meta: { deleting: 0 } }]) {
    const session = { store: { pod: () => ({ meta: {} }), set: () => set } };
    const pod = { context: 'ctx', namespace: 'shop', name: 'db-1', uid: 'db-1' };
    const options = { signal: new AbortController().signal, hasTurn: () => Promise.resolve(true) };
    await assert.rejects(
      replacePod(session as never, {} as never, pod, options),
      /Nothing would re-create pod db-1/,
    );
  }
});

test("a pod of a DaemonSet waits until the set's status has all pods ready", async () => {
  const api = apiWithSet();
  const step = {
    type: 'replacePod',
    extra: false,
    object: ref('Pod', 'agent-a'),
    set: ref('DaemonSet', 'agent'),
    pods: 3,
  } as const;
  for (const [numberReady, awaited] of [
    [2, 'agent'],
    [3, undefined],
  ] as const) {
    api.put('DaemonSet', 'agent', { status: { numberReady, desiredNumberScheduled: 3 } });
    assert.equal(await replacePodHandler.findAwaited?.(step, api.runner()), awaited);
  }
});
