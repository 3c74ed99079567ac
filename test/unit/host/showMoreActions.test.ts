import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commands } from '../../../src/commands.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { childRows } from '../../../src/views/rows/rowTree.ts';
import { fake } from '../../support/fakeVscode.ts';
import { managedBy, pod, rowSources, statefulSet } from '../state/support.ts';

const { showMoreActions } = await import('../../../src/host/showMoreActions.ts');

/** Returns the text of the list of commands for a set with one pod. */
async function listed({ metadata = {}, ready = true, live = {}, isPalette = false }): Promise<string> {
  const set = statefulSet({ metadata });
  const sources = rowSources({ statefulsets: [set], pods: [pod('web-0', set, { ready })] });
  const [row] = childRows('namespace/ctx/shop', sources);
  assert.equal(row?.type, 'statefulset');
  const members = childRows(row.key, sources);
  const worker = {
    request: (type: unknown) => (type === viewRequests.members ? { row, members } : [row.set]),
  };
  fake.reset(...(isPalette ? ['web'] : []));
  const deps = { worker, commands, cluster: { live } } as never;
  await assert.rejects(showMoreActions(deps, isPalette ? undefined : { row }), { code: 'cancelled' });
  return fake.texts('pick').at(-1) ?? '';
}

test('lists the commands that apply to a set or its pods', async () => {
  assert.match(await listed({}), /Open Debug Container.*Hold Rollout.*Delete Pod.*Delete Workload/s);
  assert.doesNotMatch(await listed({}), /Repair|Continue|Unblock|Uncordon|Managing|Force|Grow/);
  assert.match(await listed({ ready: false }), /Repair Pod.*Force Delete Pod/s);
});

test('omits the commands that the context forbids', async () => {
  assert.doesNotMatch(await listed({ live: { readOnly: true } }), /Delete|Scale|Shell/);
  assert.doesNotMatch(await listed({ live: { isProtected: true } }), /Drill/);
});

test('lists what an operator would undo only in the palette', async () => {
  const metadata = managedBy.operator;
  assert.doesNotMatch(await listed({ metadata }), /Scale|Roll Back|Hold Rollout|Delete Workload/);
  assert.match(await listed({ metadata, isPalette: true }), /Show Managing Resource.*Delete Workload/s);
});
