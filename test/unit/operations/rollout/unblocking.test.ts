import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { stepObjects } from '../../../../src/plans/model/refs.ts';
import { apiWithSet, claimSpec, editing, type FakeApi, podUsing } from '../../plans/fakeApi.ts';

const claim = 'data-db-1';
const volumeClaimTemplates = [
  { metadata: { name: 'data' }, spec: { ...claimSpec, storageClassName: 'other' } },
];

function bindByTemplate(api: FakeApi): void {
  const spec = { ...claimSpec, volumeName: `pv-${claim}` };
  api.put('Claim', claim, { spec });
  api.put('StatefulSet', 'db', { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] } });
}

const cases: readonly (readonly [string, (api: FakeApi) => void, readonly string[]])[] = [
  ['deletes the unbound claim of a pending pod', () => undefined, [claim]],
  ['keeps a bound claim, even if it has exactly the spec of its template', bindByTemplate, []],
  [
    'keeps a claim that is prepared for a restore',
    (api) => api.put('Claim', claim, { spec: { dataSource: { kind: 'VolumeSnapshot', name: 'backup' } } }),
    [],
  ],
  ['keeps a claim that another pod uses', (api) => api.put('Pod', 'backup', podUsing(claim)), []],
];

describe('a new storage class', () => {
  for (const [title, prepare, deleted] of cases) {
    test(title, async () => {
      const api = apiWithSet();
      api.put('Pod', 'db-1', { spec: { nodeName: null }, status: { phase: 'Pending', conditions: null } });
      api.put('Claim', claim, { spec: { volumeName: null }, status: { phase: 'Pending' } });
      prepare(api);
      const { steps } = await api.plan(editing(api, { volumeClaimTemplates }));
      assert.equal(steps[0]?.type, 'recreateSet');
      assert.deepEqual(
        stepObjects(steps, 'deleteClaim').map(({ name }) => name),
        deleted,
      );
    });
  }
});
