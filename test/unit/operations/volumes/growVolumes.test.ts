import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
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
