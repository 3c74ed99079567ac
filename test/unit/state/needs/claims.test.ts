import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  claimsOfPod,
  ephemeralClaimsOfPod,
  volumesOfOrdinal,
  workloadUsesClaim,
} from '../../../../src/state/needs/claims.ts';

const spec = {
  volumes: [
    { name: 'scratch', ephemeral: {} },
    { name: 'tmp', emptyDir: {} },
    { name: 'uploads', persistentVolumeClaim: { claimName: 'shared' } },
    { name: 'data', persistentVolumeClaim: { claimName: 'old' } },
  ],
};

test('a pod uses the claims that it names, and those of its ephemeral volumes', () => {
  assert.deepEqual(claimsOfPod('db-0', spec), ['db-0-scratch', 'shared', 'old']);
  assert.deepEqual(ephemeralClaimsOfPod('db-0', spec), ['db-0-scratch']);
});

test('a claim template replaces the volume of the same name', () => {
  const volumes = volumesOfOrdinal('db', 2, ['data'], spec);
  assert.deepEqual(claimsOfPod('db-2', { volumes }), ['data-db-2', 'db-2-scratch', 'shared']);
});

test('a workload uses the claims of its current ordinals, but no ephemeral claim that exists', () => {
  const set = {
    ordinals: { start: 1 },
    replicas: 2,
    template: { spec },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  };
  const claims = ['data-db-0', 'data-db-1', 'data-db-2', 'data-db-3', 'db-1-scratch', 'shared', 'old'];
  assert.deepEqual(
    claims.filter((claim) => workloadUsesClaim('db', set, claim)),
    ['data-db-1', 'data-db-2', 'shared'],
  );
});
