import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainChange } from '../../../../src/operations/plan/explainChange.worker.ts';
import { changeText } from '../../../../src/operations/plan/changeText.ts';
import { fake } from '../../../support/fakeVscode.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';
import { rolloutRequests } from '../../../../src/operations/rollout/protocol.ts';
import { nodeRequests } from '../../../../src/operations/nodes/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';

const { previewDrain, uncordonNode } = await import('../../../../src/operations/nodes/cordon.ui.ts');
const { showRevisions } = await import('../../../../src/operations/rollout/revisions.ui.ts');
const { rolloutText } = await import('../../../../src/operations/rollout/rolloutText.ts');
const { scaleSet } = await import('../../../../src/operations/scale/scale.ui.ts');

const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: '1' };

/** Runs a command and returns its dialog. `results` has the worker's response for each method. */
async function run(
  command: (deps: never, arg: unknown) => Promise<void>,
  results: Readonly<Record<string, unknown>>,
  answers: readonly string[],
  more: object = {},
): Promise<string> {
  fake.reset(...answers);
  const request = ({ method }: { method: string }): Promise<unknown> =>
    Promise.resolve(method === planRequests.terminatingClaims.method ? { names: [] } : results[method]);
  const row =
    command === previewDrain ? { kind: 'node', context: 'ctx', name: 'n1' } : { kind: 'statefulset', set };
  const deps = { worker: { request }, settings: {}, ...more } as never;
  await command(deps, { row }).catch((error: { code?: string }) => assert.equal(error.code, 'cancelled'));
  return fake.texts('dialog').join();
}

test('Scale lists the pods that will be deleted, and warns of the consequences', async () => {
  const spec = {
    pods: 9,
    firstOrdinal: 1,
    claimTemplates: ['data'],
    deletesClaims: true,
    autoscaler: 'load',
  };
  const down = await run(scaleSet, { [planRequests.setSpec.method]: spec }, ['4']);
  assert.match(down, /^Scale StatefulSet db from 9 to 4\?/);
  assert.match(down, /These pods will be deleted: db-9 to db-5\./);
  assert.match(down, /Their volume claims will be deleted, too/);
  assert.match(down, /will stop working.*4 is not a majority of 9/);
  assert.match(down, /one at a time[^]*data-db-9 to data-db-5/);
  assert.match(down, /HorizontalPodAutoscaler load may revert this change/);
  const little = await run(
    scaleSet,
    { [planRequests.setSpec.method]: { ...spec, deletesClaims: false, parallel: true } },
    ['7'],
  );
  assert.match(
    little,
    /will be deleted: db-9, db-8\.[^]*all at once[^]*volume claims are kept.*data-db-9, data-db-8/,
  );
});

test('Scale can reduce a set with billions of replicas', async () => {
  const spec = { pods: 2e9, firstOrdinal: 0, claimTemplates: [] };
  const dialog = await run(scaleSet, { [planRequests.setSpec.method]: spec }, ['2']);
  assert.match(dialog, /will be deleted: db-1999999999 to db-2\./);
});

test('Apply names exactly the pods that will be deleted, even in a huge set', () => {
  const db = (replicas: number, start = 0) => ({
    kind: 'StatefulSet',
    metadata: { name: 'db' },
    spec: { replicas, ordinals: { start }, template: { spec: { containers: [] } } },
  });
  const deleted = (before: object, after: object) =>
    /(db-.*) will be deleted/.exec(changeText(explainChange({ ...before }, { ...after })))?.[1];
  assert.equal(deleted(db(2), db(3)), undefined);
  assert.equal(deleted(db(3), db(3, 7)), 'db-2, db-1, db-0');
  assert.equal(deleted(db(2, 7), db(2)), 'db-8, db-7');
  assert.equal(deleted(db(10), db(3, 2)), 'db-9 to db-5, db-1, db-0');
  assert.equal(deleted(db(2e9), db(2)), 'db-1999999999 to db-2');
});

test('Show Revisions lists the changes and pods of each revision, and compares two selected revisions', async () => {
  const revision = (number: number, ...pods: readonly string[]): object => ({
    ...{ number, name: `r${number}`, pods, images: [`db:${number}`], template: `v${number}` },
    ...{
      created: Date.now() - 3_600_000,
      changes: [{ is: 'image', from: `db:${number - 1}`, to: `db:${number}` }],
    },
  });
  const revisions = [revision(3, 'db-2'), revision(2, 'db-0', 'db-1'), revision(1)];
  const compared: string[] = [];
  const differences = {
    show: (title: string, [{ comparison }]: [{ comparison: { live: string; after: string } }]) =>
      Promise.resolve(void compared.push(`${title}: ${comparison.live} ${comparison.after}`)),
  };
  await run(showRevisions, { [rolloutRequests.revisions.method]: revisions }, ['Revision 3', 'Revision 1'], {
    differences,
  });
  assert.deepEqual(compared, ['db: revision 1 ↔ revision 3: v1 v3']);
  assert.match(fake.texts('pick')[0] ?? '', /Revision 3\nRevision 2\nRevision 1/);
  await run(showRevisions, { [rolloutRequests.revisions.method]: [revision(1)] }, ['Revision 1'], {
    differences,
  });
  assert.equal(compared[1], 'db: revision 1: v1 v1');
});

test('Preview Drain lists disruption budgets that block the drain, and sets that lose their majority', async () => {
  const owner = { kind: 'StatefulSet', name: 'db' };
  const blocked = 'The disruption budget db needs 2 healthy pods';
  const eviction = { namespace: 'shop', name: 'db-0', owner, blocked, remaining: { ready: 1, replicas: 3 } };
  const drain = await run(previewDrain, { [nodeRequests.drainPreview.method]: [eviction] }, []);
  assert.match(drain, /at the moment:\nshop\/db-0: The disruption budget db/);
  assert.match(drain, /StatefulSet db would have 1 of 3 pods ready, which isn't a majority\./);
});

test('the partition counts from the first ordinal', () => {
  const spec = { pods: 3, firstOrdinal: 5, partition: 1, maxUnavailable: '1', unready: [] };
  assert.match(rolloutText(set as never, spec as never, true).join(), /ordinals below 6 /);
});

test('Uncordon changes all selected nodes, or asks for a cordoned node', async () => {
  const nodes = ['n1', 'n2', 'n3'].map((name, i) => ({
    kind: 'node',
    context: 'ctx',
    name,
    unschedulable: i > 0,
  }));
  const changed: string[] = [];
  const request = ({ method }: { method: string }, node: { name: string }): Promise<unknown> => {
    if (method === nodeRequests.cordon.method) changed.push(node.name);
    return Promise.resolve(method === stateRequests.nodes.method && nodes);
  };
  const deps = { worker: { request } } as never;
  const rows = nodes.slice(1).map((row) => ({ row }));
  fake.reset('Uncordon', 'n3', 'Uncordon');
  await uncordonNode(deps, rows[0], rows);
  await uncordonNode(deps);
  assert.deepEqual(changed, ['n2', 'n3', 'n3']);
  assert.doesNotMatch(fake.texts('pick').join(), /n1/);
});
