import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';
import { rolloutRequests } from '../../../../src/operations/rollout/protocol.ts';

const { restartSet } = await import('../../../../src/operations/rollout/restart.ui.ts');

/** Restarts the selected StatefulSets. Returns the names of those that were restarted. */
async function restart(...onDelete: readonly boolean[]): Promise<readonly string[]> {
  const restarted: string[] = [];
  const spec = { pods: 1, firstOrdinal: 0, partition: 0, maxUnavailable: '1', unready: [] };
  const request = ({ method }: { method: string }, { set }: { set: { name: string } }): Promise<unknown> => {
    if (method === planRequests.setSpec.method)
      return Promise.resolve({ ...spec, updatesOnDelete: onDelete[Number(set.name.slice(3))] });
    if (method === planRequests.terminatingClaims.method) return Promise.resolve({ names: [] });
    if (method === rolloutRequests.restartSet.method) restarted.push(set.name);
    return Promise.resolve(false);
  };
  const rows = onDelete.map((_, i) => ({
    row: {
      kind: 'statefulset',
      set: { context: 'ctx', namespace: 'shop', kind: 'StatefulSet', name: `db-${i}` },
    },
  }));
  fake.reset('Restart');
  const deps = { worker: { request }, settings: { cluster: { kubeconfig: [] } } };
  await restartSet(deps as never, rows[1], rows);
  return restarted;
}

test('restarts all selected workloads after one confirmation', async () => {
  assert.deepEqual(await restart(false, false, false), ['db-0', 'db-1', 'db-2']);
  const [dialog = '', ...more] = fake.texts('dialog');
  assert.match(dialog, /^Restart the pods of 3 workloads\?\n/);
  assert.match(dialog, /^StatefulSet shop\/db-2: db-2-0 will be re-created/m);
  assert.deepEqual(more, []);
});

test('rejects a workload with OnDelete if several workloads are selected', async () => {
  await assert.rejects(restart(false, true), { message: 'The update strategy of db-1 is OnDelete.' });
});
