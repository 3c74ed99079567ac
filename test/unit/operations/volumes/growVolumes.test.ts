import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake, window } from '../../../support/fakeVscode.ts';
import { fakePlanner } from '../support.ts';

const { growVolumes } = await import('../../../../src/operations/volumes/growVolumes.ui.ts');

test("Grow Volumes on a claim's row grows the volumes of its set", async () => {
  const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: 'db' };
  const volumeClaimTemplates = [
    { metadata: { name: 'data' }, spec: { resources: { requests: { storage: '1Mi' } } } },
  ];
  const { services, planned } = fakePlanner({
    other: () => ({ metadata: set, spec: { volumeClaimTemplates } }),
  });
  const row = { type: 'claim', name: 'data-db-0', member: { set, ordinal: 0 } };
  fake.reset('2Mi');
  await assert.rejects(growVolumes({ ...services, savedSets: { unfinished: [] } } as never, { row }), {
    code: 'cancelled',
  });
  assert.equal(planned.length, 2, 'one sample is enough');
  assert.deepEqual(planned.at(-1), { type: 'grow', set, template: 'data', size: '2Mi' });
});

const fullVolume = (claim: string, gigabytes: number) => ({
  fullVolume: { claim, bytes: { total: gigabytes * 2 ** 30 } },
});

for (const [name, storage, facts, proposal] of [
  ['a set', '10Gi', {}, '15Gi'],
  ['the smallest size of a unit', '1Gi', {}, '2Gi'],
  ['decimal units', '500M', {}, '750M'],
  ['a full volume', '10Gi', fullVolume('data-db-0', 9.7), '15Gi'],
  ['a volume that was grown by hand', '10Gi', fullVolume('data-db-0', 39.6), '60Gi'],
  ['the volume of another template', '10Gi', fullVolume('wal-db-0', 39.6), '15Gi'],
] as const)
  test(`Grow Volumes proposes ${proposal} for ${name}`, async (t) => {
    const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: 'db' };
    const volumeClaimTemplates = [
      { metadata: { name: 'data' }, spec: { resources: { requests: { storage } } } },
    ];
    const { services } = fakePlanner({ other: () => ({ metadata: set, spec: { volumeClaimTemplates } }) });
    const showInputBox = t.mock.method(window, 'showInputBox', async () => undefined);
    const row = { type: 'statefulset', set, ...facts };
    await assert.rejects(growVolumes(services as never, { row }), { code: 'cancelled' });
    assert.partialDeepStrictEqual(showInputBox.mock.calls[0]?.arguments, [{ value: proposal }]);
  });
