import assert from 'node:assert/strict';
import { test } from 'node:test';
import { apiError, apiWithSet, ownedBy, podUsing } from '../../plans/fakeApi.ts';

test('Preview Drain evicts neither static pods nor those of DaemonSets', async () => {
  const api = apiWithSet();
  api.put('Pod', 'etcd-n1', ownedBy('Node', 'n1'), podUsing('none'));
  api.put('Pod', 'agent-x', ownedBy('DaemonSet', 'agent'), podUsing('none'));
  api.onRequest = ({ path }) => {
    if (path.endsWith('/eviction')) throw apiError(403);
  };
  const { steps } = await api.plan({ type: 'drain', node: 'n1' });
  assert.deepEqual(
    steps.map(({ object }) => object.name),
    ['db-0', 'db-1'],
  );
});
