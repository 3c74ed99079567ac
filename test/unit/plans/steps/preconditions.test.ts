import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { handlerOf, type Step } from '../../../../src/plans/steps/table.worker.ts';
import { apiWithSet, db, type FakeApi, ownedBy, readiness, ref } from '../fakeApi.ts';

// These tests run one step, without the checks of its plan.

const run = (api: FakeApi, step: Step) =>
  api.during(handlerOf(step).run(step, api.runner(), () => undefined));

const set = { ...db, generation: 1 };
const pod = ref('Pod', 'db-1');
const claim = ref('Claim', 'data-db-1');
const scale: Step = { type: 'patch', extra: false, object: set, patch: { spec: { replicas: 1 } } };
const apply: Step = {
  type: 'apply',
  extra: false,
  object: set,
  manifest: { ...db, text: '{"spec": {"replicas": 1}}' },
  isKindNew: false,
  changes: [],
  after: {},
};
const successor = { metadata: { uid: 'successor' } };

describe('leaves a successor with the same name alone', () => {
  for (const [type, step] of [
    ['StatefulSet', scale],
    ['StatefulSet', apply],
    ['StatefulSet', { type: 'delete', extra: false, object: db }],
    ['StatefulSet', { type: 'retainClaims', extra: false, object: set, claims: [] }],
    ['Claim', { type: 'deleteClaim', extra: false, object: claim, set }],
    ['Claim', { type: 'growClaim', extra: false, object: claim, size: '2Gi', isMounted: true }],
    ['Pod', { type: 'deletePod', extra: false, object: pod }],
    ['Pod', { type: 'endRepair', extra: false, object: pod }],
  ] as const) {
    test(step.type, async () => {
      const api = apiWithSet();
      api.put(type, step.object.name, successor);
      await assert.rejects(run(api, step), { code: 'conflict' });
      assert.deepEqual(api.writes, []);
    });
  }
});

for (const step of [scale, apply]) {
  test(`${step.type} stops if the spec of its set has changed`, async () => {
    const api = apiWithSet();
    api.put('StatefulSet', 'db', { spec: { replicas: 5 } });
    await assert.rejects(run(api, step), /was changed in the meantime/);
    assert.deepEqual(api.writes, []);
  });
}

test('a patch stops if its set changes between the read and the write', async () => {
  const api = apiWithSet();
  api.beforeFirst('PATCH', () => api.put('StatefulSet', 'db', { spec: { replicas: 5 } }));
  await assert.rejects(run(api, scale), /was changed in the meantime/);
  assert.deepEqual(api.writes, []);
});

test('a pod that becomes ready between the read and its deletion is kept', async () => {
  const api = apiWithSet();
  api.put('Pod', 'db-1', readiness(false));
  api.beforeFirst('DELETE', () => api.put('Pod', 'db-1', readiness(true)));
  await run(api, { type: 'deletePod', extra: false, object: pod, after: set });
  assert.deepEqual(api.writes, []);
});

describe('waits until the controller has seen the set', () => {
  const steps: readonly Step[] = [
    { type: 'deletePod', extra: false, object: pod, after: set },
    {
      type: 'editSet',
      extra: false,
      object: { ...db, uid: undefined },
      patch: { spec: { replicas: 3 } },
      before: {},
      result: {},
    },
  ];
  for (const step of steps) {
    test(step.type, async () => {
      const api = apiWithSet();
      api.put('Pod', 'db-1', readiness(false));
      api.observesChanges = false;
      api.put('StatefulSet', 'db', { status: { observedGeneration: 0 } });
      api.clock.after(5_000, () => api.put('StatefulSet', 'db', { status: { observedGeneration: 1 } }));
      api.beforeFirst(step.type === 'editSet' ? 'PATCH' : 'DELETE', () =>
        assert.equal(api.get('StatefulSet', 'db')?.status?.observedGeneration, 1),
      );
      await run(api, step);
      assert.equal(api.writes.length, 1);
    });
  }
});

describe('detaching claims', () => {
  const step: Step = { type: 'retainClaims', extra: false, object: { ...db, generation: 1 }, claims: [] };
  const deletesClaims = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } };

  test('sets the policy to Retain, and removes the set and its pods as owners', async () => {
    const api = apiWithSet(deletesClaims);
    api.put('Claim', 'data-db-0', ownedBy('StatefulSet', 'db'));
    api.put('Claim', 'data-db-1', ownedBy('Pod', 'db-1'));
    await run(api, step);
    assert.equal(
      api.get('StatefulSet', 'db')?.spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted,
      'Retain',
    );
    for (const name of ['data-db-0', 'data-db-1'])
      assert.deepEqual(api.get('Claim', name)?.metadata?.ownerReferences, [], name);
  });

  test("fails if the controller doesn't see the new policy", async () => {
    const api = apiWithSet(deletesClaims);
    api.observesChanges = false;
    await assert.rejects(run(api, step), /could also delete its volume claims/);
  });

  test('fails if admission restores the policy', async () => {
    const api = apiWithSet(deletesClaims);
    api.admit = (object) => ({ ...object, spec: deletesClaims });
    await assert.rejects(run(api, step), /Admission restores whenDeleted/);
  });

  test("fails if admission restores a claim's owner", async () => {
    const api = apiWithSet();
    api.put('Claim', 'data-db-0', ownedBy('StatefulSet', 'db'));
    api.admit = () => api.get('Claim', 'data-db-0');
    await assert.rejects(run(api, step), /Admission restores the owner/);
  });
});
