import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { untilPasses } from '../../../dev/lib/waiting.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { startWebhook } from '../../support/admission.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { applying } from './clientSupport.ts';
import { commandDeps, perform, planOf, riskCodes, stepLabels } from './commandSupport.ts';
import { written } from './deleteSupport.ts';
import { answering, Scenario, setRow } from './scenarioSupport.ts';

const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
after(() => cluster.stop());

function startWorker(t: TestContext, namespace: string, kubeconfig = cluster.kubeconfig): TestWorker {
  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  return worker;
}

async function start(t: TestContext) {
  const here = await Scenario.start(cluster, 'counts');
  t.after(() => here[Symbol.asyncDispose]());
  const worker = startWorker(t, here.namespace);
  return {
    here,
    worker,
    kubectl: (...args: string[]) => cluster.must(['-n', here.namespace, ...args]),
    scale: (set: SetRef, replicas: number) => perform(worker, { type: 'scale', set, replicas }),
    noteOf: async (name: string) => (await here.set(name)).metadata.annotations?.['kubesets/stopped'],
    apply: async (name: string, replicas: number): Promise<SetRef> => {
      await perform(worker, applying(here.namespace, written(here.manifest(name, { replicas }))));
      return here.ready(name);
    },
    proposal: async (name: string): Promise<string> => {
      const { proposed } = await worker.client.request(planRequests.readCounts, {
        set: await here.ready(name),
      });
      return `${proposed?.source} ${proposed?.replicas}`;
    },
  };
}

test('sets come back with their noted counts, and a guess has its own name', async (t) => {
  const { here, worker, apply, scale, kubectl, noteOf } = await start(t);
  const [beta, gamma, other] = [await apply('beta', 2), await apply('gamma', 3), await apply('other', 1)];
  await scale(beta, 5);
  await scale(gamma, 1);
  await kubectl('scale', 'sts/other', '--replicas=0');
  const rows = [beta, gamma, other].map(setRow);
  const scaleAll = () => scaleSet(commandDeps(worker), rows[0], rows);
  const counts = () =>
    Promise.all([beta, gamma, other].map(async ({ name }) => (await here.set(name)).spec?.replicas));
  await answering(['One Number for All…', '0', 'Scale'], scaleAll);
  assert.deepEqual(await counts(), [0, 0, 0]);

  for (const [row, prompt] of [
    [rows[0], /Currently: 0\. Before: 5/],
    [rows[2], /Currently: 0\. A guess: 1, as in the last applied manifest/],
  ] as const) {
    fake.reset();
    await assert.rejects(scaleSet(commandDeps(worker), row), { code: 'cancelled' });
    assert.match(JSON.stringify(fake.shown), prompt);
  }
  const [{ text }] = await answering(['Earlier Counts', 'Scale'], scaleAll);
  t.diagnostic(text);
  assert.match(text, /beta: 5, as before the stop; gamma: 1, as before the stop; other stays at 0/);
  assert.deepEqual([await counts(), await noteOf('beta')], [[5, 1, 0], undefined]);

  const [guessed] = await answering(['Guessed Counts', 'Scale'], scaleAll);
  t.diagnostic(guessed.text);
  assert.doesNotMatch(guessed.text, /earlier count|before/i);
  assert.deepEqual(await counts(), [5, 1, 1]);
});

test("the note outlasts a restart and a re-creation, but not another tool's scaling", async (t) => {
  const { here, worker, apply, scale, kubectl, proposal } = await start(t);
  await using _resizer = fakeResizer(cluster, here.namespace);
  const set = await apply('db', 1);
  await kubectl('scale', 'sts/db', '--replicas=2');
  await here.ready('db');
  await scale(set, 0);
  await kubectl('rollout', 'restart', 'sts/db');
  assert.equal(await proposal('db'), 'note 2');

  await perform(worker, { type: 'grow', set, template: 'data', size: '2Mi' });
  assert.notEqual(await here.uid('sts', 'db'), set.uid);
  assert.equal(await proposal('db'), 'note 2');

  for (const replicas of [3, 0]) await kubectl('scale', 'sts/db', `--replicas=${replicas}`);
  assert.equal(await proposal('db'), 'manifest 1');
});

test("the plan's kubectl commands write a valid note, which an Apply and a stop outdate", async (t) => {
  const { worker, apply, kubectl, proposal } = await start(t);
  const set = await apply('db', 2);
  const plan = await planOf(worker, { type: 'scale', set, replicas: 0 });
  for (const command of plan.kubectl) await cluster.must(command as string[]);
  assert.equal(await proposal('db'), 'note 2');
  await apply('db', 1);
  await kubectl('scale', 'sts/db', '--replicas=0');
  assert.equal(await proposal('db'), 'manifest 1');
});

test('a user who may only scale stops a set without a note', async (t) => {
  const { here, kubectl, noteOf } = await start(t);
  const { namespace, name, kind, uid } = await here.create('db', { replicas: 2 });
  const user = `scaler-${namespace}`;
  await kubectl('create', 'role', 'scale', '--verb=patch', '--resource=statefulsets/scale');
  await kubectl('create', 'rolebinding', 'scale', '--role=scale', `--user=${user}`);
  await kubectl('create', 'rolebinding', 'view', '--clusterrole=view', `--user=${user}`);
  const worker = startWorker(t, namespace, await cluster.user(user, [], namespace));
  const stop = { type: 'scale', set: { namespace, name, kind, uid }, replicas: 0 } as const;
  await untilPasses(async () => assert.ok(riskCodes(await planOf(worker, stop)).includes('count-not-noted')));
  await perform(worker, stop);
  assert.deepEqual([(await here.set('db')).spec?.replicas, await noteOf('db')], [0, undefined]);
});

test('no note lets a webhook change the set', async (t) => {
  const { here, scale } = await start(t);
  const set = await here.create('db');
  const deletesClaims = [
    { op: 'add', path: '/spec/persistentVolumeClaimRetentionPolicy/whenScaled', value: 'Delete' },
  ];
  await using _webhook = await startWebhook(cluster, here.namespace, ({ path }) =>
    path === 'statefulsets' ? deletesClaims : undefined,
  );
  const { spec } = await here.set('db');
  assert.deepEqual(stepLabels(await scale(set, 0)), ['patch StatefulSet db']);
  assert.deepEqual((await here.set('db')).spec, { ...spec, replicas: 0 });
});
