import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { testVolume } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { commandDeps, type OperationCommand } from './commandSupport.ts';
import { answering, claimSpec, noClaims, Scenario, setRow, withImage } from './scenarioSupport.ts';

const { makeReachable } = await import('../../../src/features/files/browseFiles.ui.ts');
const { openDebugContainer } = await import('../../../src/features/shell/openDebugContainer.ui.ts');
const { repairPod } = await import('../../../src/features/shell/repairPod.ui.ts');
const { failoverDrill } = await import('../../../src/operations/pods/failoverDrill.ui.ts');
const { continueRollout } = await import('../../../src/operations/rollout/holdRollout.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');
const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');
const { growVolumes } = await import('../../../src/operations/volumes/growVolumes.ui.ts');
const { replaceVolume } = await import('../../../src/operations/volumes/replaceVolume.ui.ts');

// A command that can't work says so before it asks anything.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'refuses');
const { namespace } = here;

async function workerWith(role: string): Promise<TestWorker> {
  const user = `${role}-${namespace}`;
  await cluster.must([
    '-n',
    namespace,
    'create',
    'rolebinding',
    role,
    `--clusterrole=${role}`,
    `--user=${user}`,
  ]);
  return new TestWorker({ kubeconfig: [await cluster.user(user, [], namespace)], namespaces: [namespace] });
}

const settings = { kubeconfig: [cluster.kubeconfig], namespaces: [namespace] };
const admin = new TestWorker(settings);
const readOnly = new TestWorker({ ...settings, readOnlyContexts: ['*'] });
const [editor, viewer] = [await workerWith('edit'), await workerWith('view')];
after(async () => {
  for (const worker of [admin, readOnly, editor, viewer]) worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const expandable = (name: string) => ({ metadata: { name }, spec: claimSpec });
const fixed = (name: string) => ({ metadata: { name }, spec: { ...claimSpec, storageClassName: undefined } });

/** Runs a command on the row of a set, or with `ordinal` on that of a pod with two containers. */
async function run(worker: TestWorker, command: OperationCommand, name: string, ordinal?: number) {
  const { context } = await worker.client.request(stateRequests.where);
  const set = { kind: 'StatefulSet', context, namespace, name, uid: await here.uid('sts', name) } as const;
  if (ordinal === undefined) return command(commandDeps(worker), setRow(set));
  const pod = { ref: { context, namespace, name: `${name}-${ordinal}` }, containers: ['main', 'agent'] };
  const row = { type: 'ordinal', state: 'ready', reasons: [], set, ordinal, pod };
  return command(commandDeps(worker), { row });
}

async function refuses(message: RegExp, ...args: Parameters<typeof run>): Promise<void> {
  fake.reset();
  // A question would be canceled.
  await assert.rejects(run(...args), { message }, args[1].name);
}

test("Grow Volumes refuses a class that can't expand, also for the role edit", async () => {
  await here.create('fixed', { spec: { volumeClaimTemplates: [fixed('data'), fixed('logs')] } });
  for (const worker of [admin, editor])
    await refuses(/doesn't allow claim data-fixed-0 to grow/, worker, growVolumes, 'fixed');
});

test('Grow Volumes asks for a size only for the template that can grow', async () => {
  await here.create('mixed', { spec: { volumeClaimTemplates: [fixed('data'), expandable('logs')] } });
  fake.reset('data');
  await assert.rejects(run(editor, growVolumes, 'mixed'), /doesn't allow claim data-mixed-0/);
  await answering(['logs', '2Mi'], async () => run(editor, growVolumes, 'mixed'));
});

test('a read-only context or a missing permission ends a command before its questions', async () => {
  const containers = ['main', 'agent'].map((name) => ({ name, image: 'db:1' }));
  const spec = {
    updateStrategy: { rollingUpdate: { partition: 2 } },
    volumeClaimTemplates: [expandable('data'), expandable('logs')],
  };
  await here.create('db', { replicas: 2, spec, pod: { containers } });
  await here.change('db', withImage('db:2'));
  const cases = [
    [readOnly, /is read-only/],
    [viewer, /permission/],
  ] as const;
  for (const [worker, message] of cases)
    for (const command of [scaleSet, rollBack, continueRollout, growVolumes, failoverDrill])
      await refuses(message, worker, command, 'db');
  await refuses(/db-0 is ready/, admin, repairPod, 'db', 0);
  await here.failProbe('db-0');
  for (const [worker, message] of cases)
    for (const command of [replaceVolume, openDebugContainer, repairPod])
      await refuses(message, worker, command, 'db', 0);
  await refuses(/db-0 isn't ready/, admin, failoverDrill, 'db');
  await refuses(/only ready pod/, admin, replaceVolume, 'db', 1);
});

test('Repair Pod offers no ready pod, and Replace Volume no pod without claims', async () => {
  await here.create('healthy', { replicas: 2, spec: noClaims });
  await refuses(/only for pods that aren't ready/, admin, repairPod, 'healthy');
  await refuses(/no volumeClaimTemplates/, admin, replaceVolume, 'healthy');
});

test('Browse Files names a missing permission before it asks for a user', async () => {
  await here.create('unused');
  await here.change('unused', { replicas: 0 });
  await here.gone('pod', 'unused-0');
  const volume = await testVolume(viewer, namespace, 'data-unused-0');
  fake.reset();
  await assert.rejects(makeReachable(commandDeps(viewer), volume), /permission to create jobs/);
});
