import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { fakePlanner } from '../support.ts';

const { continueRollout } = await import('../../../../src/operations/rollout/holdRollout.ui.ts');

/** Continues a set whose first two pods are held at revision `a`. Returns the pods of the operations. */
async function continueTo(updateRevision: string, ...answers: string[]) {
  const spec = { replicas: 3, updateStrategy: { rollingUpdate: { partition: 2 } } };
  const raw = { metadata: { name: 'db' }, spec, status: { currentRevision: 'a', updateRevision } };
  const { deps, runs } = fakePlanner({ other: () => raw });
  const set = { context: 'ctx', kind: 'StatefulSet', namespace: 'shop', name: 'db', uid: 'db' };
  fake.reset(...answers);
  await continueRollout(deps, { row: { type: 'statefulset', set } });
  return runs.map(({ operation }) => operation.type === 'continue' && operation.pods);
}

test('Continue Rollout offers a canary while pods remain', async () => {
  assert.deepEqual(await continueTo('b', 'Only db-1', 'Continue'), ['next']);
});

test('Continue Rollout only ends the hold after the canary was rolled back', async () => {
  assert.deepEqual(await continueTo('a', 'Continue'), ['all']);
  assert.deepEqual(fake.texts('pick'), []);
  assert.match(fake.texts('dialog').join(), /ends the hold/);
});
