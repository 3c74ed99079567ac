import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { nodeRequests } from '../../../../src/operations/nodes/protocol.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';

const { forceDeletePod } = await import('../../../../src/operations/pods/forceDeletePod.ui.ts');

/** Runs *Force Delete Pod*. `nodes` has the state of each pod's node. Returns the names of the deleted pods. */
async function run(
  answers: readonly string[],
  nodes: Readonly<Record<string, string>>,
): Promise<readonly string[]> {
  const deleted: string[] = [];
  const request = (
    { method }: { method: string },
    { pod }: { pod: { name: string }; force?: boolean },
  ): Promise<unknown> => {
    if (method === nodeRequests.podNode.method) return Promise.resolve({ name: 'n1', is: nodes[pod.name] });
    if (method === planRequests.checkChange.method) return Promise.resolve(false);
    if (method === planRequests.terminatingClaims.method) return Promise.resolve({ names: [] });
    deleted.push(pod.name);
    return Promise.resolve({});
  };
  fake.reset(...answers);
  const row = (name: string): object => {
    const ref = { context: 'ctx', namespace: 'shop', name, uid: name };
    return { row: { kind: 'ordinal', name, state: 'ready', reasons: [], pod: { ref } } };
  };
  const rows = Object.keys(nodes).map(row);
  const deps = { worker: { request }, settings: { cluster: { kubeconfig: [] } } };
  await forceDeletePod(deps as never, rows[0], rows);
  return deleted;
}

test('deletes all selected pods with one confirmation', async () => {
  const lost = { 'db-0': 'notReady', 'db-1': 'gone', 'db-2': 'notReady' };
  assert.deepEqual(await run(['Force Delete'], lost), ['db-0', 'db-1', 'db-2']);
  const [dialog = '', ...more] = fake.texts('dialog');
  assert.match(dialog, /^Force delete 3 pods\?\nshop\/db-0\nshop\/db-1\nshop\/db-2\n\n/);
  assert.match(dialog, /Node n1 is not ready.*\nNode n1 no longer exists/);
  assert.match(dialog, /may write to the same volumes? and damage data/);
  assert.deepEqual(more, []);
});

test('suggests a normal deletion for pods whose nodes are ready', async () => {
  const nodes = { 'db-0': 'ready', 'db-1': 'notReady', 'db-2': 'ready' };
  assert.deepEqual(await run(['Force Delete…', 'Force Delete'], nodes), ['db-0', 'db-1', 'db-2']);
  assert.match(fake.texts('dialog')[0] ?? '', /^2 of these pods can be deleted normally.*\ndb-0, db-2/);
  assert.deepEqual(await run(['Delete Normally', 'Force Delete'], nodes), ['db-1'], 'only the others');
});
