import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../support/fakeVscode.ts';
import { fakePlanner } from './support.ts';

const { deleteRows } = await import('../../../src/operations/delete/delete.ui.ts');
const { cordonNode } = await import('../../../src/operations/nodes/cordon.ui.ts');
const { deletePod, forceDeletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');

const ref = (cluster: object, name: string): object => ({ ...cluster, namespace: 'shop', name, uid: name });
const set = (cluster: object, name: string): object => ({
  type: 'statefulset',
  set: { ...ref(cluster, name), kind: 'StatefulSet' },
});
const pod = (cluster: object, name: string): object => ({
  ...set(cluster, name),
  type: 'ordinal',
  pod: { ref: ref(cluster, `${name}-0`) },
});
const node = (cluster: object, name: string): object => ({ ...ref(cluster, name), type: 'node' });
const claim = (cluster: object, name: string): object => ({
  ...ref(cluster, name),
  type: 'claim',
  retained: name,
});

test('rejects arguments that mix two contexts or clusters before sending any request', async () => {
  const commands = [
    [restartSet, set, set],
    [deletePod, pod, pod],
    [forceDeletePod, pod, pod],
    [deleteRows, set, set],
    [deleteRows, set, claim],
    [cordonNode, node, node],
  ] as const;
  const dev = { context: 'dev', clusterId: 'a' };
  for (const [command, first, second] of commands) {
    for (const other of [
      { ...dev, context: 'prod' },
      { ...dev, clusterId: 'b' },
    ]) {
      const { deps, methods } = fakePlanner();
      const rows = [{ row: first(dev, 'db') }, { row: second(other, 'web') }];
      fake.reset();
      await assert.rejects(
        command(deps, rows[0], rows),
        { code: 'invalid', message: /different contexts/ },
        command.name,
      );
      assert.deepEqual([methods, fake.shown], [[], []], command.name);
    }
  }
});
