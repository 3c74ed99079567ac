import assert from 'node:assert/strict';
import { test } from 'node:test';
import { apiError, apiWithSet, ownedBy, podUsing } from '../../plans/fakeApi.ts';

/** Drains a node with a static pod, and a running and a failed pod of a DaemonSet. All use a claim. */
async function preview(forbidden: RegExp) {
  const api = apiWithSet();
  const mirror = { metadata: { annotations: { 'kubernetes.io/config.mirror': 'hash' } } };
  api.put('Pod', 'etcd-n1', ownedBy('Node', 'n1'), podUsing('none'), mirror);
  api.put('DaemonSet', 'agent');
  api.put('Pod', 'agent-x', ownedBy('DaemonSet', 'agent'), podUsing('none'));
  api.put('Pod', 'agent-y', ownedBy('DaemonSet', 'agent'), podUsing('none'), { status: { phase: 'Failed' } });
  api.onRequest = ({ path }) => {
    if (forbidden.test(path)) throw apiError(403);
  };
  return api.plan({ type: 'drain', node: 'n1' });
}

test('Preview Drain evicts neither static pods nor the running pods of DaemonSets', async () => {
  const { steps } = await preview(/eviction$/);
  assert.deepEqual(steps.map(({ object }) => object.name).sort(), ['agent-y', 'db-0', 'db-1']);
});

test("Preview Drain names a pod whose DaemonSet can't be read, because kubectl refuses it", async () => {
  const { risks } = await preview(/eviction$|daemonsets\/agent$/);
  const blocked = risks.find(({ code }) => code === 'eviction-blocked');
  assert.deepEqual(
    blocked?.objects?.map(({ name }) => name),
    ['agent-x'],
  );
});
