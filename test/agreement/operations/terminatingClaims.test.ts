import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Row } from '../../../src/state/rows/rows.ts';
import { present } from '../../../src/state/rows/present.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import { eventually, TestWorker } from '../../support/worker.ts';
import { commandDeps, type OperationCommand } from './commandSupport.ts';
import { claim, statefulSet, type Manifest, type SetOptions } from './deleteSupport.ts';
import { stateRequests } from '../../../src/state/protocol.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { previewDrain } = await import('../../../src/operations/nodes/cordon.ui.ts');
const { deletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { deleteRows } = await import('../../../src/operations/delete/deleteRows.ui.ts');
const { failoverDrill } = await import('../../../src/operations/pods/failoverDrill.ui.ts');
const { forceDeletePod } = await import('../../../src/operations/pods/forceDeletePod.ui.ts');
const { continueRollout, holdRollout } = await import('../../../src/operations/rollout/holdRollout.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');
const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');
const { unblockRollout } = await import('../../../src/operations/rollout/unblockRollout.ui.ts');

// A claim that is deleted while a pod uses it stays Terminating. It disappears with that pod, and so does its data.

const cluster = await sharedCluster();
const space = await testNamespace(cluster, 'terminating');
const namespace = space.name;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
after(async () => {
  worker.dispose();
  await space[Symbol.asyncDispose]();
  await cluster.stop();
});

const PROMISE = /names? and volumes|claims are kept|will be reused|can't damage data|outside the volumes/;

const kubectl = (...args: readonly string[]): Promise<string> => cluster.must(['-n', namespace, ...args]);

function set(name: string, spec: object = {}, options: SetOptions = {}): Manifest {
  const manifest = statefulSet(name, { namespace, ...options });
  return { ...manifest, spec: { ...(manifest['spec'] as object), ...spec } };
}

const template = (app: string, spec: object = {}, labels: object = {}): object => ({
  metadata: { labels: { app, ...labels } },
  spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'main' }], ...spec },
});

async function row(label: string, matches: (row: Row) => boolean = () => true): Promise<Row> {
  return eventually(`the row of ${label}`, async () =>
    (await worker.all('sets')).find((one) => present(one).label === label && matches(one)),
  );
}

const isReady = (one: Row): boolean => /\b([1-9]\d*)\/\1 ready/.test(present(one).description);

await worker.client.request(stateRequests.show, { view: 'sets', visible: true });
const held = { updateStrategy: { rollingUpdate: { partition: 3 } } };
const ordered = { podManagementPolicy: 'OrderedReady' };
await cluster.apply(
  claim('uploads', namespace),
  claim('cache', namespace),
  set('db', {}, { replicas: 3 }),
  set('held', held, { replicas: 3 }),
  set('manual', { updateStrategy: { type: 'OnDelete' } }),
  set('stuck', { ...ordered, template: template('stuck', {}, { [unreadyLabel]: 'true' }) }),
  set('web', {}, { templates: [], mounts: 'uploads' }),
  set('safe'),
  set('late'),
);
const db1 = await row('db-1', (one) => one.kind === 'ordinal' && one.state === 'ready');
const node = (db1.kind === 'ordinal' && db1.pod?.node) || assert.fail('db-1 has no node');
await cluster.apply({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'agent', namespace },
  spec: {
    selector: { matchLabels: { app: 'agent' } },
    template: template('agent', {
      nodeSelector: { 'kubernetes.io/hostname': node },
      volumes: [{ name: 'cache', persistentVolumeClaim: { claimName: 'cache' } }],
    }),
  },
});
for (const name of ['db', 'held', 'manual', 'web', 'safe', 'late', 'agent']) await row(name, isReady);
await row('stuck-0', (one) => one.kind === 'ordinal' && one.pod?.status === 'Running');
await cluster.apply(set('stuck', ordered));
await kubectl('set', 'image', 'statefulset/held', 'main=main:2');
await row('stuck', (one) => one.kind === 'statefulset' && one.blocked?.by === 'outdated');
await row('held-0', (one) => one.kind === 'ordinal' && one.pod?.updated === false);
const doomed = ['data-db-1', 'data-held-1', 'data-manual-0', 'data-stuck-0', 'uploads', 'cache'];
await kubectl('delete', 'pvc', ...doomed, '--wait=false');

/** Runs a command on the rows with these labels, or on a manifest. Cancels the dialog that follows `answers`, and returns its text. */
async function dialogOf(
  command: OperationCommand,
  on: readonly string[] | Manifest,
  answers: readonly string[] = [],
): Promise<string> {
  const targets =
    'kind' in on
      ? [new Uri('/set.yaml')]
      : await Promise.all(on.map(async (label) => ({ row: await row(label) })));
  fake.files = { '/set.yaml': JSON.stringify(on) };
  fake.reset(...answers);
  await assert.rejects(command(commandDeps(worker), targets[0], targets), { code: 'cancelled' });
  return fake.texts('dialog').at(-1) ?? '';
}

function assertWarns(dialog: string, name: string): void {
  assert.match(dialog.split('\n')[1] ?? '', new RegExp(`^Data loss: .*\\b${name}\\b`), dialog);
  assert.doesNotMatch(dialog, PROMISE);
}

test('the rows of a ready set and of its pod warn of a claim that is being deleted', async () => {
  const claims = { db: 'data-db-1', 'db-1': 'data-db-1', web: 'uploads', agent: 'cache', [node]: 'cache' };
  for (const [label, name] of Object.entries(claims)) {
    const warned = await row(label, (one) => present(one).description.includes(name));
    const { description, icon } = present(warned);
    assert.match(description.slice(0, 40), /^Claim being deleted, data at risk/);
    assert.equal(icon, 'warning');
  }
  assert.match(present(await row('db')).description, /3\/3 ready/);
  for (const label of ['safe', 'db-0']) assert.doesNotMatch(present(await row(label)).description, /Claim/);
});

const takeOver = ['Take Over These Fields'];
const newImage = { template: template('db', { containers: [{ name: 'main', image: 'main:2' }] }) };
const dialogs: readonly (readonly [string, string, ...Parameters<typeof dialogOf>])[] = [
  ['Delete Pod', 'data-db-1', deletePod, ['db-1']],
  ['Delete Pod for several pods', 'data-db-1', deletePod, ['db-0', 'db-1']],
  ['Delete Pod for a claim in the pod template', 'uploads', deletePod, ['web-0']],
  ['Delete Pod for a DaemonSet', 'cache', deletePod, [node]],
  ['the suggestion to delete normally', 'data-db-1', forceDeletePod, ['db-1']],
  ['Force Delete Pod', 'data-db-1', forceDeletePod, ['db-1'], ['Force Delete…']],
  ['Restart', 'data-db-1', restartSet, ['db']],
  ['Restart for several sets', 'uploads', restartSet, ['safe', 'web']],
  ['Restart for a DaemonSet', 'cache', restartSet, ['agent']],
  ['Restart with OnDelete', 'data-manual-0', restartSet, ['manual']],
  ['Roll Back', 'data-stuck-0', rollBack, ['stuck'], ['Revision 1']],
  ['Hold Rollout', 'data-db-1', holdRollout, ['db']],
  ['Continue Rollout', 'data-held-1', continueRollout, ['held'], ['All pods']],
  ['Unblock Rollout', 'data-stuck-0', unblockRollout, ['stuck']],
  ['Run Failover Drill', 'data-db-1', failoverDrill, ['db'], ['Each pod in turn']],
  ['Scale', 'data-db-1', scaleSet, ['db'], ['1']],
  ['Apply with a new template', 'data-db-1', applyManifest, set('db', newImage, { replicas: 3 }), takeOver],
  ['Apply with fewer replicas', 'data-db-1', applyManifest, set('db'), takeOver],
  [
    'Apply with a lower partition',
    'data-held-1',
    applyManifest,
    {
      ...set('held'),
      spec: { updateStrategy: { rollingUpdate: { partition: 0 } } },
    },
    takeOver,
  ],
  [
    'Apply with a re-creation',
    'data-db-1',
    applyManifest,
    set('db', { serviceName: 'other' }, { replicas: 3 }),
    takeOver,
  ],
  ['Delete', 'data-db-1', deleteRows, ['db']],
  ['Delete for a DaemonSet', 'cache', deleteRows, ['agent']],
];

for (const [title, name, ...run] of dialogs) {
  test(`${title} starts with the data loss, and doesn't promise the volumes`, async () => {
    assertWarns(await dialogOf(...run), name);
  });
}

test('Preview Drain starts with the data loss', async () => {
  fake.reset(node);
  await previewDrain(commandDeps(worker), undefined);
  // The node may also have pods of other tests, so the claims that the dialog names vary.
  assert.match(fake.texts('dialog').join(), /^.*\nData loss: /);
});

test("dialogs don't warn of the claims of pods that they leave alone", async () => {
  const runs: readonly Parameters<typeof dialogOf>[] = [
    [deletePod, ['db-0']],
    [restartSet, ['safe']],
    [scaleSet, ['db'], ['2']],
    [continueRollout, ['held'], ['Only held-2']],
    [applyManifest, set('db', {}, { replicas: 2 }), takeOver],
  ];
  for (const run of runs) {
    const dialog = await dialogOf(...run);
    assert.match(dialog, PROMISE);
    assert.doesNotMatch(dialog, /Data loss/);
  }
});

test("promises nothing if the user can't read claims", async () => {
  const user = `user-${namespace}`;
  await kubectl('create', 'role', user, '--verb=get,list,watch,delete', '--resource=pods,statefulsets');
  await kubectl('create', 'rolebinding', user, `--role=${user}`, `--user=${user}`);
  const limited = new TestWorker({ kubeconfig: [await cluster.user(user, [], namespace)] });
  try {
    await limited.client.request(stateRequests.show, { view: 'sets', visible: true });
    const pod = await eventually('the pod has a row', async () =>
      (await limited.all('sets')).find((one) => one.kind === 'ordinal' && one.pod?.ref.name === 'db-1'),
    );
    fake.reset();
    await assert.rejects(deletePod(commandDeps(limited), { row: pod }), { code: 'cancelled' });
    const dialog = fake.texts('dialog').join();
    assert.match(dialog, /^.*\nCouldn't check whether volume claims are being deleted/);
    assert.doesNotMatch(dialog, PROMISE);
  } finally {
    limited.dispose();
  }
});

test('keeps the pod if its claim is deleted while the dialog is open', async () => {
  const deps = commandDeps(worker, async () => {
    if (fake.texts('dialog').length > 0) await kubectl('delete', 'pvc', 'data-late-0', '--wait=false');
  });
  const pod = (): Promise<string> =>
    kubectl('get', 'pod/late-0', '-o', 'jsonpath={.metadata.uid} {.metadata.deletionTimestamp}');
  const before = await pod();
  fake.reset('Delete');
  await assert.rejects(deletePod(deps, { row: await row('late-0') }), {
    code: 'conflict',
    message: /data-late-0/,
  });
  assert.equal(await pod(), before);
});

test('deletes the pod after the warning, and the claim disappears with it', async () => {
  const uid = (): Promise<string> =>
    kubectl('get', 'pvc/uploads', '--ignore-not-found', '-o', 'jsonpath={.metadata.uid}');
  assert.notEqual(await uid(), '');
  fake.reset('Delete');
  await deletePod(commandDeps(worker), { row: await row('web-0') });
  await eventually('the claim is gone', async () => (await uid()) === '');
});
