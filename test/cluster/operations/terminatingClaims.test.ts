import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps, keptNames, lostNames, planOf, riskCodes } from './commandSupport.ts';
import { claim, deleting, statefulSet, written, type Manifest, type SetOptions } from './deleteSupport.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import { untilReady } from '../controllers.ts';

const { deletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');

// A claim that is deleted while a pod uses it stays Terminating. It disappears with that pod, and so does its
// data.

const cluster = await sharedCluster();
const space = await testNamespace(cluster, 'terminating');
const namespace = space.name;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
after(async () => {
  worker.dispose();
  await space[Symbol.asyncDispose]();
  await cluster.stop();
});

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

await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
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
  set('rolled'),
);
const db1 = await row('db-1', (one) => one.type === 'ordinal' && one.state === 'ready');
const node = (db1.type === 'ordinal' && db1.pod?.node) || assert.fail('db-1 has no node');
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
for (const name of ['db', 'held', 'manual', 'web', 'safe', 'late', 'rolled', 'agent'])
  await row(name, isReady);
await row('stuck-0', (one) => one.type === 'ordinal' && one.pod?.status === 'Running');
await cluster.apply(set('stuck', ordered));
await kubectl('set', 'image', 'statefulset/held', 'main=main:2');
await row('stuck', (one) => one.type === 'statefulset' && one.blocked?.by === 'outdated');
await row('held-0', (one) => one.type === 'ordinal' && one.pod?.updated === false);
await kubectl('set', 'image', 'statefulset/rolled', 'main=main:2');
await untilReady(cluster, namespace, 'rolled');
const doomed = [
  'data-rolled-0',
  'data-db-1',
  'data-held-1',
  'data-manual-0',
  'data-stuck-0',
  'uploads',
  'cache',
];
await kubectl('delete', 'pvc', ...doomed, '--wait=false');
const agentPod = await kubectl('get', 'pods', '-l', 'app=agent', '-o', 'jsonpath={.items[0].metadata.name}');

test('the rows of a ready set and of its pod warn of a claim that is being deleted', async () => {
  const claims = { db: 'data-db-1', 'db-1': 'data-db-1', web: 'uploads', agent: 'cache', [node]: 'cache' };
  for (const [label, name] of Object.entries(claims)) {
    const warned = await row(label, (one) => present(one).description.includes(name));
    const { description, icon } = present(warned);
    assert.match(description.slice(0, 40), /^Data at risk: claim /);
    assert.equal(icon, 'warning');
  }
  assert.match(present(await row('db')).description, / · 3\/3 ready$/);
  for (const label of ['safe', 'db-0']) assert.doesNotMatch(present(await row(label)).description, /Claim/);
});

const named = (name: string) => ({ kind: 'StatefulSet', namespace, name }) as const;
const agent = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'agent', namespace } } as const;
const pods = (...names: readonly string[]) =>
  ({ type: 'deletePods', pods: names.map((name) => ({ namespace, name })) }) as const;
const apply = (manifest: Manifest): Operation => ({ type: 'apply', objects: [written(manifest)], namespace });
const newImage = { template: template('db', { containers: [{ name: 'main', image: 'main:2' }] }) };
const released = { ...set('held'), spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } };

const losing: readonly (readonly [title: string, claim: string, Operation])[] = [
  ['Delete Pod', 'data-db-1', pods('db-1')],
  ['Delete Pod for several pods', 'data-db-1', pods('db-0', 'db-1')],
  ['Delete Pod for a claim in the pod template', 'uploads', pods('web-0')],
  ['Delete Pod for a DaemonSet', 'cache', pods(agentPod)],
  ['Force Delete Pod', 'data-db-1', { ...pods('db-1'), force: true }],
  ['Restart', 'data-db-1', { type: 'restart', sets: [named('db')] }],
  ['Restart for several sets', 'uploads', { type: 'restart', sets: [named('safe'), named('web')] }],
  ['Restart for a DaemonSet', 'cache', { type: 'restart', sets: [{ ...named('agent'), kind: 'DaemonSet' }] }],
  ['Restart with OnDelete', 'data-manual-0', { type: 'restart', sets: [named('manual')] }],
  ['Roll Back', 'data-rolled-0', { type: 'rollBack', set: named('rolled') }],
  ['Continue Rollout', 'data-held-1', { type: 'continue', set: named('held'), pods: 'all' }],
  ['Unblock Rollout', 'data-stuck-0', { type: 'unblock', set: named('stuck') }],
  ['Run Failover Drill', 'data-db-1', { type: 'drill', set: named('db') }],
  ['Scale', 'data-db-1', { type: 'scale', set: named('db'), replicas: 1 }],
  ['Apply with a new template', 'data-db-1', apply(set('db', newImage, { replicas: 3 }))],
  ['Apply with fewer replicas', 'data-db-1', apply(set('db'))],
  ['Apply with a lower partition', 'data-held-1', apply(released)],
  ['Delete', 'data-db-1', deleting(namespace, [set('db')], 'data')],
  ['Delete for a DaemonSet', 'cache', deleting(namespace, [agent], 'data')],
  ['Preview Drain', 'data-db-1', { type: 'drain', node }],
];

for (const [title, name, operation] of losing) {
  test(`${title} predicts the data loss, and doesn't promise to keep the claim`, async () => {
    const plan = await planOf(worker, operation);
    assert.ok(lostNames(plan).includes(name), JSON.stringify(plan.effects));
    assert.ok(plan.risks.some(({ code, message }) => code === 'data-loss' && message.includes(name)));
    // The node of a drain may also have pods of other tests.
    assert.ok(!plan.kept.some((one) => one.namespace === namespace && one.name === name));
  });
}

test("plans don't warn of the claims of pods that they leave alone", async () => {
  const harmless: readonly (readonly [Operation, kept: readonly string[]])[] = [
    [pods('db-0'), ['data-db-0']],
    [{ type: 'restart', sets: [named('safe')] }, ['data-safe-0']],
    [{ type: 'scale', set: named('db'), replicas: 2 }, ['data-db-2']],
    [{ type: 'hold', set: named('db') }, []],
    [{ type: 'continue', set: named('held'), pods: 'next' }, ['data-held-2']],
    [apply(set('db', {}, { replicas: 2 })), ['data-db-2']],
    [apply(set('db', { serviceName: 'other' }, { replicas: 3 })), []],
  ];
  for (const [operation, kept] of harmless) {
    const plan = await planOf(worker, operation);
    assert.notDeepEqual(plan.steps, [], operation.type);
    assert.deepEqual([lostNames(plan), keptNames(plan)], [[], kept], operation.type);
    assert.ok(!riskCodes(plan).includes('data-loss'), operation.type);
  }
});

test("promises nothing if the user can't read claims", async () => {
  const user = `user-${namespace}`;
  await kubectl('create', 'role', user, '--verb=get,list,watch,delete', '--resource=pods,statefulsets');
  await kubectl('create', 'rolebinding', user, `--role=${user}`, `--user=${user}`);
  const limited = new TestWorker({ kubeconfig: [await cluster.user(user, [], namespace)] });
  try {
    const { risks, kept } = await planOf(limited, pods('db-1'));
    assert.deepEqual([risks[0]?.code, risks[0]?.level], ['unchecked', 'data']);
    assert.deepEqual(kept, []);
  } finally {
    limited.dispose();
  }
});

test('asks again if the claim of a pod is deleted while the dialog is open', async () => {
  const deps = commandDeps(worker, async (method) => {
    if (method === planRequests.run.method) await kubectl('delete', 'pvc', 'data-late-0', '--wait=false');
  });
  const pod = (): Promise<string> =>
    kubectl('get', 'pod/late-0', '-o', 'jsonpath={.metadata.uid} {.metadata.deletionTimestamp}');
  const before = await pod();
  fake.reset('Delete', "Don't Retain Volumes");
  await assert.rejects(deletePod(deps, { row: await row('late-0') }), { code: 'cancelled' });
  assert.match(fake.texts('dialog')[1] ?? '', /will lose data[^]*data-late-0/);
  assert.equal(await pod(), before);
});

test('deletes the pod after the warning, and the claim disappears with it', async () => {
  assert.ok(await cluster.get('pvc', 'uploads', namespace));
  fake.reset("Don't Retain Volumes", 'Delete Data');
  await deletePod(commandDeps(worker), { row: await row('web-0') });
  assert.match(fake.texts('dialog').join(), /^.*(?:lose data|will be lost)\..*\n.*uploads/);
  await eventually('the claim is gone', async () => !(await cluster.get('pvc', 'uploads', namespace)));
});
