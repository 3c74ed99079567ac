import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { exclusiveCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { cancelled } from '../../../src/base/errors.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { REPAIR_LABEL } from '../../../src/state/objects/repair.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { clientOf, minorVersionOf } from '../support.ts';
import { performWith, planWith } from './clientSupport.ts';
import { createMarked, riskOf } from './othersSupport.ts';
import { codesOf, noClaims, onDelete, ordered, Scenario, withImage, type Pod } from './scenarioSupport.ts';
import { notApplicable } from '../../support/skips.ts';

// The plans and waits of a repair. Like a node that is down, a simulated node never starts or stops a
// container for it.

const NODE = 'repair-1';
const cluster = await exclusiveCluster();
const minorVersion = await minorVersionOf(cluster);
await cluster.addNode(NODE);
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'repair');
const { namespace } = here;
const admin = await clientOf(cluster.kubeconfig);
await cluster.must(['-n', namespace, 'create', 'rolebinding', 'edit', '--clusterrole=edit', '--user=editor']);
const editor = await clientOf(await cluster.user('editor', [], namespace));
after(async () => {
  admin.dispose();
  editor.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.removeNode(NODE);
  await cluster.stop();
});

const onNode = { spec: noClaims, pod: { nodeSelector: { 'kubernetes.io/hostname': NODE } } };

const podRef = async (name: string) => ({ namespace, name, uid: await here.uid('pod', name) });
const repair = async (name: string): Promise<Operation> => ({
  type: 'repair',
  pod: await podRef(name),
  container: 'main',
});
async function planFor(name: string, client = admin) {
  await here.failProbe(name);
  return planWith(client, await repair(name));
}
const refusalFor = async (name: string, client = admin) =>
  findRefusal(await planFor(name, client))?.message ?? '';
const label = (name: string, labels: object) =>
  cluster.patch('pod', name, namespace, { metadata: { labels } });

test('is refused for a ready pod, unless its repair has begun', async () => {
  await here.create('ready', { spec: noClaims });
  const operation = await repair('ready-0');
  assert.match(findRefusal(await planWith(admin, operation))?.message ?? '', /^Pod ready-0 is ready/);
  await label('ready-0', { [REPAIR_LABEL]: '1' });
  assert.equal(findRefusal(await planWith(admin, operation)), undefined);
});

test('says that a native sidecar may stop first', async () => {
  const initContainers = [{ name: 'proxy', image: 'proxy:1', restartPolicy: 'Always' }];
  await here.create('meshed', { spec: noClaims, pod: { initContainers } });
  assert.match(riskOf(await planFor('meshed-0'), 'sidecar-order').message, /proxy/);
});

test('warns about an operator', async () => {
  const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'shop', uid: crypto.randomUUID() };
  await createMarked(here, 'owned', { ownerReferences: [{ ...owner, controller: true }] });
  const plan = await planFor('owned-0');
  assert.equal(findRefusal(plan), undefined);
  assert.match(riskOf(plan, 'repair').message, /an operator could restart it/);
});

test('warns about a cordoned node', async (t) => {
  await here.create('cordoned', onNode);
  await cluster.must(['cordon', NODE]);
  t.after(() => cluster.must(['uncordon', NODE]));
  const plan = await planFor('cordoned-0');
  assert.match(riskOf(plan, 'repair').message, /repair-1 is cordoned, so it may be drained/);
  assert.match(riskOf(plan, 'obstacle').message, /won't come back/);
});

test('names other pods that use the claim', async () => {
  await here.create('shared', { replicas: 2 });
  const spec = {
    containers: [{ name: 'main', image: 'backup:1' }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-shared-0' } }],
  };
  await cluster.create(namespace, here.object('v1', 'Pod', 'backup', { spec }));
  assert.match(
    riskOf(await planFor('shared-0'), 'other-writers').message,
    /^Pod backup uses the same volume/,
  );
  assert.deepEqual(codesOf(await planFor('shared-1')), ['repair']);
});

const rollouts = [
  ['parallel', {}, /^The rollout of parallel would replace parallel-0 .* Let it finish/],
  ['ordered', ordered, /^$/],
  ['partitioned', { updateStrategy: { rollingUpdate: { partition: 1 } } }, /^$/],
  ['manual', onDelete, /^$/],
] as const;
for (const [name, spec, refusal] of rollouts) {
  test(`is refused only if a rollout would replace the pod: ${name}`, async (t) => {
    if (name === 'parallel' && minorVersion > 36)
      return t.skip(notApplicable('Kubernetes 1.37 replaces the pod as soon as its probe fails'));
    await here.create(name, { replicas: 2, spec: { ...noClaims, ...spec } });
    await here.change(name, withImage('db:2', { [unreadyLabel]: 'true' }));
    if (spec === onDelete) await cluster.delete('pod', `${name}-1`, namespace);
    await eventually('the rollout is stuck', async () => {
      const pod = await here.get<Pod>('pod', `${name}-1`);
      return pod?.metadata.labels?.[unreadyLabel] && pod.status?.phase === 'Running';
    });
    assert.match(await refusalFor(`${name}-0`), refusal);
    assert.equal(await refusalFor(`${name}-1`), '');
  });
}

test('is refused for a pod that a waiting scale-down would delete', async () => {
  await here.create('shrinking', { replicas: 2, spec: { ...noClaims, ...ordered } });
  await here.failProbe('shrinking-0');
  await here.change('shrinking', { replicas: 1 });
  assert.match(await refusalFor('shrinking-1'), /is scaling down.*Scale it up first/);
  assert.equal(await refusalFor('shrinking-0'), '');
});

test('is refused with an alternative for the role edit', async () => {
  await here.create('denied', { spec: noClaims });
  assert.match(
    await refusalFor('denied-0', editor),
    /permission to patch pods\/ephemeralcontainers.*Nothing was stopped.*set the command to sleep/,
  );
});

async function failNode(t: TestContext): Promise<void> {
  await cluster.setNodeReady(NODE, false);
  t.after(() => cluster.setNodeReady(NODE, true));
}

/** Starts an operation that waits until it is canceled. */
function start(t: TestContext, operation: Operation, client = admin) {
  const abort = new AbortController();
  let progress = '';
  const run = performWith(client, operation, {
    signal: abort.signal,
    report: ({ message }) => void (progress = message),
  });
  const ended = assert.rejects(run, { code: 'cancelled' });
  const cancel = (): Promise<void> => {
    abort.abort(cancelled());
    return ended;
  };
  t.after(cancel);
  return {
    cancel,
    shows: (text: RegExp) => eventually(`the progress ${text}`, () => text.test(progress), 15_000),
  };
}

test('Repair Pod names a node that fails while it waits, and is then refused', async (t) => {
  await here.create('begun', onNode);
  await here.failProbe('begun-0');
  const run = start(t, await repair('begun-0'));
  await run.shows(/^Checking that a shell can start/);
  await failNode(t);
  await run.shows(/^Node repair-1 isn't ready/);
  await run.cancel();
  assert.match(await refusalFor('begun-0'), /^Node repair-1 isn't ready/);
});

test("Finish Repair names a node that is down, and doesn't delete its pod", async (t) => {
  await here.create('ended', onNode);
  await label('ended-0', { [REPAIR_LABEL]: '1' });
  const finish = { type: 'finishRepair', pod: await podRef('ended-0') } as const;
  await failNode(t);
  assert.match(riskOf(await planWith(admin, finish), 'waits-for-node').message, /repair-1/);
  const [run, blind] = [start(t, finish), start(t, finish, editor)];
  await run.shows(/^Node repair-1 isn't ready/);
  await blind.shows(/check that node repair-1 is ready/);
  await Promise.all([run.cancel(), blind.cancel()]);
  assert.equal(await here.uid('pod', 'ended-0'), finish.pod.uid);
});
