import assert from 'node:assert/strict';
import { test } from 'node:test';
import { merged } from '../../../../src/plans/model/mergePatch.ts';
import { addClaim, FakeApi, ref } from '../../plans/fakeApi.ts';

test('mounts the claim read-only if admission adds an fsGroup, which would change its files', async () => {
  for (const fsGroup of [undefined, 2000]) {
    const api = new FakeApi();
    addClaim(api, 'old');
    api.admit = (pod) => merged(pod, { spec: { securityContext: { fsGroup } } });
    const {
      steps: [step],
    } = await api.plan({
      type: 'browse',
      claim: ref('Claim', 'old'),
      job: 'files',
      image: 'tools:1',
      user: 1,
    });
    assert.ok(step?.type === 'createHelper');
    const [volume] = step.job.spec?.template?.spec?.volumes ?? [];
    assert.equal(volume?.persistentVolumeClaim?.readOnly === true, fsGroup !== undefined);
  }
});
