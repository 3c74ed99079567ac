import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { nodeRequests } from '../../../../src/operations/nodes/protocol.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';

const { previewDrain } = await import('../../../../src/operations/nodes/cordon.ui.ts');
const { forceDeletePod } = await import('../../../../src/operations/pods/forceDeletePod.ui.ts');
const { restartSet } = await import('../../../../src/operations/rollout/restart.ui.ts');

const ref = { context: 'ctx', namespace: 'shop', name: 'db-0', uid: '1' };
const set = { ...ref, kind: 'StatefulSet', name: 'db' };

/** Runs a command, cancels its dialog, and returns the dialog's text. */
async function dialogOf(
  command: typeof restartSet,
  row: object,
  answers: Readonly<Record<string, unknown>>,
): Promise<string> {
  fake.reset();
  const request = ({ method }: { method: string }): Promise<unknown> =>
    Promise.resolve(method === planRequests.terminatingClaims.method ? { names: [] } : answers[method]);
  await command({ worker: { request }, settings: {} } as never, { row }).catch((error: { code?: string }) =>
    assert.equal(error.code, 'cancelled'),
  );
  return fake.texts('dialog').join();
}

test('the dialogs for a drain and a restart use the singular for one pod', async () => {
  const evictions = [{ namespace: 'shop', name: 'db-0' }];
  const drain = await dialogOf(
    previewDrain,
    { kind: 'node', context: 'ctx', name: 'n1' },
    { [nodeRequests.drainPreview.method]: evictions },
  );
  assert.match(drain, /Draining it would evict 1 pod: shop\/db-0\./);
  const restart = await dialogOf(
    restartSet,
    { kind: 'statefulset', set },
    {
      [planRequests.setSpec.method]: { updatesOnDelete: true },
      [stateRequests.members.method]: {
        members: [{ kind: 'ordinal', state: 'ready', reasons: [], pod: { ref } }],
      },
    },
  );
  assert.match(restart, /OnDelete\. 1 pod will be deleted\./);
});

test("warns that a forced deletion can damage data, even if the user can't list StatefulSets", async () => {
  const row = { kind: 'nodePod', state: 'ready', pod: { ref } };
  const answers = { [nodeRequests.podNode.method]: { name: 'n1', is: 'gone' } };
  assert.match(await dialogOf(forceDeletePod, row, answers), /may write to the same volume and damage data/);
});
