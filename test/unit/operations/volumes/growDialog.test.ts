import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';
import { volumeRequests } from '../../../../src/operations/volumes/protocol.ts';
import { fake } from '../../../support/fakeVscode.ts';

const { growVolumes } = await import('../../../../src/operations/volumes/growVolumes.ui.ts');

const set = { context: 'ctx', namespace: 'shop', kind: 'StatefulSet', name: 'db', uid: 'set' };
const manifest = JSON.stringify({
  metadata: { generation: 1 },
  spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
});

async function dialogWith(terminating: readonly string[]): Promise<string> {
  const answers = new Map<unknown, unknown>([
    [volumeRequests.volumeTemplates, [{ name: 'data', size: '1Gi' }]],
    [volumeRequests.planGrow, { capacity: '2Gi', claims: [], manifest, replaces: true, managers: [] }],
    [planRequests.terminatingClaims, { names: terminating }],
  ]);
  const fakeWorker = { request: (type: unknown) => Promise.resolve(answers.get(type)) };
  const deps = { worker: fakeWorker, settings: { cluster: { kubeconfig: [] } } };
  fake.reset('2Gi');
  await assert.rejects(growVolumes(deps as never, { row: { kind: 'statefulset', set } }), {
    code: 'cancelled',
  });
  return fake.texts('dialog').join();
}

test('Grow Volumes promises to keep claims only if none is being deleted', async () => {
  assert.match(await dialogWith([]), /claims are kept/);
  const dialog = await dialogWith(['data-db-0']);
  assert.match(dialog, /^.*\nData loss: volume claim data-db-0/);
  assert.doesNotMatch(dialog, /claims are kept/);
});
