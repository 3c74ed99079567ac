import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { startWebhook, type AdmissionRequest } from '../../support/admission.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { effectsOn, keptNames, lostNames, perform, planOf, runPlan, stepLabels } from './commandSupport.ts';
import { deleting, written } from './deleteSupport.ts';
import { Scenario, type SetOptions } from './scenarioSupport.ts';
import type { Plan } from '../../../src/plans/plan.ts';

// Real webhooks and quotas change or reject the writes of a plan. Each test compares the plan with what then
// happens.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
after(async () => {
  worker.dispose();
  await cluster.stop();
});

const isSetUpdate = ({ path, operation }: AdmissionRequest): boolean =>
  path === 'statefulsets' && operation === 'UPDATE';
const newImage = [{ op: 'replace', path: '/spec/template/spec/containers/0/image', value: 'mirror/db:1' }];
const deletes = (when: string) => [
  { op: 'replace', path: `/spec/persistentVolumeClaimRetentionPolicy/${when}`, value: 'Delete' },
];

/** Creates a set as Helm 4 does: with its annotation, and with server-side apply. */
async function helmSet(here: Scenario, options: SetOptions): Promise<SetRef> {
  const manifest = here.manifest('db', options);
  const annotations = { 'meta.helm.sh/release-name': 'shop' };
  await cluster.apply({ ...manifest, metadata: { ...manifest.metadata, annotations } });
  return here.ready('db');
}

const messageOf = ({ risks }: Plan, code: string): string =>
  risks.find((risk) => risk.code === code)?.message ?? '';

/** Asserts that an operation is refused, and that it doesn't run even if it is confirmed. */
async function assertRefused(operation: Operation, reason: RegExp): Promise<void> {
  const plan = await planOf(worker, operation);
  assert.equal(findRefusal(plan)?.code, 'rejected');
  assert.match(messageOf(plan, 'rejected'), reason);
  assert.ok('changed' in (await runPlan(worker, operation, plan)));
}

describe('admission changes a write', { concurrency: 3 }, () => {
  const decisions = {
    'changes the image': newImage,
    'sets whenScaled': deletes('whenScaled'),
    'denies updates': 'frozen',
  };
  for (const [name, decision] of Object.entries(decisions)) {
    test(`Scale does no more than kubectl if a webhook ${name}`, async () => {
      await using here = await Scenario.start(cluster, 'scale-only');
      const set = await helmSet(here, { replicas: 2 });
      const [pod, claim] = [await here.uid('pod', 'db-0'), await here.uid('pvc', 'data-db-1')];
      const { spec } = await here.set('db');
      await using _webhook = await startWebhook(cluster, here.namespace, (request) =>
        isSetUpdate(request) ? decision : undefined,
      );
      const plan = await perform(worker, { type: 'scale', set, replicas: 1 });
      assert.deepEqual([stepLabels(plan), keptNames(plan)], [['patch StatefulSet db'], ['data-db-1']]);
      await here.ready('db');
      assert.deepEqual((await here.set('db')).spec, { ...spec, replicas: 1 });
      assert.deepEqual([await here.uid('pod', 'db-0'), await here.uid('pvc', 'data-db-1')], [pod, claim]);
    });
  }

  test('Grow Volumes says that the pods lose a field', async () => {
    await using here = await Scenario.start(cluster, 'removed-field');
    const set = await here.create('db', { pod: { enableServiceLinks: false } });
    const pod = await here.uid('pod', 'db-0');
    const removal = [{ op: 'add', path: '/spec/template/spec/enableServiceLinks', value: null }];
    await using _resizer = fakeResizer(cluster, here.namespace);
    await using _webhook = await startWebhook(cluster, here.namespace, ({ path, object }) =>
      path === 'statefulsets' && object ? removal : undefined,
    );
    const plan = await perform(worker, { type: 'grow', set, template: 'data', size: '2Mi' });
    assert.deepEqual(effectsOn('Pod', plan), ['recreate db-0']);
    await here.gone('pod', 'db-0', pod);
  });

  test('Scale goes on with the number of replicas that admission sets', async () => {
    await using here = await Scenario.start(cluster, 'clamped');
    const set = await here.create('db', { replicas: 3, whenScaled: 'Delete' });
    const clamp = [{ op: 'add', path: '/spec/replicas', value: 1 }];
    await using _webhook = await startWebhook(cluster, here.namespace, ({ path }) =>
      path === 'statefulsets/scale' ? clamp : undefined,
    );
    const plan = await perform(worker, { type: 'scale', set, replicas: 2 });
    assert.deepEqual(lostNames(plan), ['data-db-1', 'data-db-2']);
    await here.gone('pvc', 'data-db-1');
  });

  const operations: Readonly<Record<string, (set: SetRef) => Operation>> = {
    Restart: (set) => ({ type: 'restart', sets: [set] }),
    'Grow Volumes': (set) => ({ type: 'grow', set, template: 'data', size: '2Mi' }),
  };
  for (const [name, operationOn] of Object.entries(operations)) {
    test(`${name} says that the pods get another image`, async () => {
      await using here = await Scenario.start(cluster, 'mutated');
      const set = await here.create('db', { replicas: 2 });
      await using _resizer = fakeResizer(cluster, here.namespace);
      await using _webhook = await startWebhook(cluster, here.namespace, (request) =>
        isSetUpdate(request) ? newImage : undefined,
      );
      const plan = await perform(worker, operationOn(set));
      assert.match(messageOf(plan, 'mutation'), /image db:1 → mirror\/db:1/);
      assert.deepEqual(effectsOn('Pod', plan), ['recreate db-0', 'recreate db-1']);
      await here.runs('db', ['mirror/db:1', 'mirror/db:1']);
    });
  }

  test("Delete doesn't promise to keep claims if admission restores whenDeleted", async () => {
    await using here = await Scenario.start(cluster, 'restored');
    await here.create('db', { whenDeleted: 'Delete' });
    await using _webhook = await startWebhook(cluster, here.namespace, (request) =>
      isSetUpdate(request) ? deletes('whenDeleted') : undefined,
    );
    await assertRefused(
      deleting(here.namespace, [here.manifest('db')], 'data'),
      /restores whenDeleted: Delete/,
    );
    await here.uid('pvc', 'data-db-0');
  });

  test("Delete doesn't promise to keep pods if detaching their claims would start a rollout", async () => {
    await using here = await Scenario.start(cluster, 'rolled');
    await here.create('db', { whenDeleted: 'Delete' });
    const pod = await here.uid('pod', 'db-0');
    await using _webhook = await startWebhook(cluster, here.namespace, (request) =>
      isSetUpdate(request) ? newImage : undefined,
    );
    await assertRefused(deleting(here.namespace, [here.manifest('db')], 'pods'), /would replace the pods/);
    assert.equal(await here.uid('pod', 'db-0'), pod);
  });
});

describe('a change that would stop half way', { concurrency: 3 }, () => {
  const protecting = (resource: string) => (request: AdmissionRequest) =>
    request.path === resource && request.operation === 'DELETE' ? 'protected' : undefined;

  test('deletes nothing of a manifest whose set is protected', async () => {
    await using here = await Scenario.start(cluster, 'protected-set');
    await here.create('db');
    const budget = here.object('policy/v1', 'PodDisruptionBudget', 'db', { spec: { minAvailable: 1 } });
    await cluster.apply(budget);
    await using _webhook = await startWebhook(cluster, here.namespace, protecting('statefulsets'));
    await assertRefused(
      deleting(here.namespace, [budget, here.manifest('db')], 'data'),
      /Delete StatefulSet .*protected/,
    );
    await here.uid('pdb', 'db');
  });

  for (const status of [404, 409, 500]) {
    test(`recognizes a denial with status ${status}`, async () => {
      await using here = await Scenario.start(cluster, 'denial-status');
      await here.create('db');
      await using _webhook = await startWebhook(cluster, here.namespace, ({ operation }) =>
        operation === 'DELETE' ? status : undefined,
      );
      await assertRefused(deleting(here.namespace, [here.manifest('db')], 'data'), /denied the request/);
      const pods = [{ namespace: here.namespace, name: 'db-0' }];
      await assertRefused({ type: 'deletePods', pods }, /denied the request/);
    });
  }

  test("doesn't delete a set if a policy denies creating one with its name", async () => {
    await using here = await Scenario.start(cluster, 'denied-name');
    const set = await here.create('db');
    await using _webhook = await startWebhook(cluster, here.namespace, ({ name, operation }) =>
      name === 'db' && operation === 'CREATE' ? 'name too short' : undefined,
    );
    await assertRefused({ type: 'grow', set, template: 'data', size: '2Mi' }, /name too short/);
    assert.equal(await here.uid('sts', 'db'), set.uid);
  });

  test("doesn't delete the claim of a protected pod", async () => {
    await using here = await Scenario.start(cluster, 'protected-pod');
    const set = await here.create('db', { replicas: 2 });
    await using _webhook = await startWebhook(cluster, here.namespace, protecting('pods'));
    const claims = [{ namespace: here.namespace, name: 'data-db-1' }];
    await assertRefused({ type: 'replaceVolume', set, ordinal: 1, claims }, /Delete Pod .*protected/);
    await here.uid('pvc', 'data-db-1');
  });

  test("grows no claim if the quota doesn't suffice for all", async () => {
    await using here = await Scenario.start(cluster, 'storage-quota');
    const set = await here.create('db', { replicas: 3 });
    await here.quota({ 'requests.storage': '4Mi' });
    await assertRefused(
      { type: 'grow', set, template: 'data', size: '2Mi' },
      /Quota exceeded: requests\.storage/,
    );
    const resize = (name: string) =>
      cluster.patch('pvc', name, here.namespace, { spec: { resources: { requests: { storage: '2Mi' } } } });
    await resize('data-db-0');
    await assert.rejects(resize('data-db-1'), /exceeded quota/);
  });

  test('grows no claim that a policy protects', async () => {
    await using here = await Scenario.start(cluster, 'protected-claim');
    const set = await here.create('db');
    await using _webhook = await startWebhook(cluster, here.namespace, ({ path, operation }) =>
      path === 'persistentvolumeclaims' && operation === 'UPDATE' ? 'protected' : undefined,
    );
    await assertRefused({ type: 'grow', set, template: 'data', size: '2Mi' }, /Grow .*protected/);
  });

  test("applies nothing if the quota doesn't suffice for all objects", async () => {
    await using here = await Scenario.start(cluster, 'count-quota');
    await here.quota({ secrets: '1' });
    const objects = ['a', 'b'].map((name) => written(here.object('v1', 'Secret', name)));
    await assertRefused({ type: 'apply', objects, namespace: here.namespace }, /Quota exceeded: secrets/);
    assert.deepEqual(await cluster.list('secrets', here.namespace), []);
  });
});

test("shows the server's warnings", async () => {
  await using here = await Scenario.start(cluster, 'warned');
  const set = await here.create('db');
  const labels = { 'pod-security.kubernetes.io/warn': 'restricted' };
  await cluster.patch('namespace', here.namespace, undefined, { metadata: { labels } });
  await eventually('the warning', async () => {
    const plan = await planOf(worker, { type: 'restart', sets: [set] });
    return messageOf(plan, 'warning').includes('would violate PodSecurity "restricted');
  });
});
