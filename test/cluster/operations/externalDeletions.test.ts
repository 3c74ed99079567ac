import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { deletesData, findRefusal } from '../../../src/plans/planFacts.ts';
import { startWebhook } from '../../support/admission.ts';
import { claimsIn, expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { keptNames, perform, planOf } from './commandSupport.ts';
import { definition, deleting, written, type Manifest } from './deleteSupport.ts';
import { createMarked, fakeController, riskOf, withMetadata } from './othersSupport.ts';
import { codesOf, Scenario } from './scenarioSupport.ts';
import type { Plan } from '../../../src/plans/plan.ts';

// Others delete claims, or do nothing because they are paused or gone. The autoscaler is real. The operators
// and Flux are fakes that follow the documentation of the real ones.

const cluster = await sharedCluster();
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
const GROUP = 'external.example.com';
const FLUX = 'kustomize.toolkit.fluxcd.io';

function definitionOf(group: string, kind: string): Manifest {
  const plural = `${kind.toLowerCase()}s`;
  const base = definition(group);
  const spec = { ...(base['spec'] as object), names: { plural, kind } };
  return { ...base, metadata: { name: `${plural}.${group}` }, spec };
}

const definitions = [
  definitionOf(GROUP, 'Database'),
  definitionOf('acid.zalan.do', 'postgresql'),
  definitionOf(FLUX, 'Kustomization'),
  definitionOf('source.toolkit.fluxcd.io', 'Bucket'),
  definitionOf('keda.sh', 'ScaledObject'),
];
await cluster.apply(expandableClass, ...definitions);
after(async () => {
  worker.dispose();
  for (const { metadata } of definitions) await cluster.delete('crd', metadata.name);
  await cluster.stop();
});

function atRisk(plan: Plan, code = 'claims-at-risk'): readonly string[] {
  const risk = riskOf(plan, code);
  assert.partialDeepStrictEqual(risk, { level: 'data', areVolumesRetained: false });
  return (risk.objects ?? []).map(({ name }) => name).sort();
}

async function volumesOf({ namespace }: Scenario, claims: readonly string[]): Promise<readonly string[]> {
  const all = await claimsIn(cluster, namespace);
  return claims.map(
    (name) => all.find(({ metadata }) => metadata.name === name)?.spec.volumeName ?? assert.fail(),
  );
}

/** Runs an operation, and asserts that exactly the claims at risk then lose their volumes. */
async function assertLoses(here: Scenario, operation: Operation, claims: readonly string[]): Promise<void> {
  const volumes = await volumesOf(here, claims);
  const others = (await claimsIn(cluster, here.namespace)).filter(
    ({ metadata }) => !claims.includes(metadata.name),
  );
  const plan = await perform(worker, operation);
  assert.deepEqual(atRisk(plan), claims);
  assert.deepEqual([keptNames(plan), deletesData(plan)], [[], false]);
  assert.equal(riskOf(plan, 'claims-at-risk').headline, 'Volume data may be lost.');
  for (const volume of volumes) await here.gone('pv', volume);
  for (const { metadata } of others) assert.equal(await here.uid('pvc', metadata.name), metadata.uid);
}

/** Creates the Database `main` and its StatefulSet `store`. */
async function operated(here: Scenario, metadata: object, spec: object = {}) {
  const resource = withMetadata(here.object(`${GROUP}/v1`, 'Database', 'main', { spec }), metadata);
  await cluster.apply(resource);
  const { apiVersion, kind } = resource;
  const owner = {
    apiVersion,
    kind,
    name: 'main',
    uid: await here.uid('databases', 'main'),
    controller: true,
  };
  const set = await createMarked(here, 'store', { ownerReferences: [owner] }, { replicas: 2 });
  return { resource, set };
}

/** Cleans up once the resource `main` is being deleted, and then removes its finalizer. */
function fakeFinalizer(here: Scenario, kind: string, cleanUp: () => Promise<void>): AsyncDisposable {
  return fakeController(async () => {
    if (!(await here.get(kind, 'main'))?.metadata.deletionTimestamp) return;
    await cleanUp();
    await cluster.patch(kind, 'main', here.namespace, { metadata: { finalizers: null } });
  });
}

/** Returns a worker whose user may do anything in a namespace, except with autoscalers. */
async function withoutAutoscalers({ namespace }: Scenario): Promise<TestWorker> {
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const metadata = { name: 'most' };
  const rules = [{ apiGroups: ['', 'apps', 'policy'], resources: ['*'], verbs: ['*'] }];
  const binding = { roleRef: { kind: 'Role', name: 'most' }, subjects: [{ kind: 'User', name: namespace }] };
  await cluster.create(
    namespace,
    { apiVersion, kind: 'Role', metadata, rules },
    { apiVersion, kind: 'RoleBinding', metadata, ...binding },
  );
  return new TestWorker({
    kubeconfig: [await cluster.user(namespace, [], namespace)],
    namespaces: [namespace],
  });
}

function planApplying({ namespace }: Scenario, object: Manifest): Promise<Plan> {
  return planOf(worker, { type: 'apply', objects: [written(object)], namespace });
}

const STORE = ['data-store-0', 'data-store-1'];

/** Also deletes the set, because the garbage collector can take over a minute for an owner of a new kind. */
async function deleteStore({ namespace }: Scenario): Promise<void> {
  await cluster.delete('sts', 'store', namespace);
  for (const claim of STORE) await cluster.delete('pvc', claim, namespace);
}

const finalizers = ['example.com/delete-pvc'];
const fluxLabels = ({ namespace }: Scenario) => ({
  [`${FLUX}/name`]: 'main',
  [`${FLUX}/namespace`]: namespace,
});
const kustomization = (here: Scenario, spec: object) =>
  here.object(`${FLUX}/v1`, 'Kustomization', 'main', { spec });

suite('claims that others delete', { concurrency: 5 }, () => {
  test('an autoscaler reverts scaling up, and the retained claims go with the pods', async (t) => {
    await using here = await Scenario.start(cluster, 'external-hpa');
    const set = await here.create('db', { replicas: 4 });
    await here.change('db', { replicas: 2 });
    await here.ready('db');
    await here.change('db', { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } });
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' };
    const spec = { scaleTargetRef, minReplicas: 2, maxReplicas: 2 };
    await cluster.apply(here.object('autoscaling/v2', 'HorizontalPodAutoscaler', 'load', { spec }));
    // The claims would survive if the autoscaler were faster than the new pods.
    await using _webhook = await startWebhook(cluster, here.namespace, async ({ path, object }) => {
      if (path !== 'statefulsets/scale' || object?.spec?.replicas !== 2) return undefined;
      await here.ready('db');
      return undefined;
    });
    const blind = await withoutAutoscalers(here);
    t.after(() => blind.dispose());
    assert.deepEqual(atRisk(await planOf(blind, { type: 'scale', set, replicas: 3 })), ['data-db-2']);
    assert.ok(!codesOf(await planOf(worker, { type: 'restart', sets: [set] })).includes('claims-at-risk'));
    await assertLoses(here, { type: 'scale', set, replicas: 4 }, ['data-db-2', 'data-db-3']);
  });

  test("KEDA's ScaledObject is an autoscaler, which can also be paused at any size", async () => {
    await using here = await Scenario.start(cluster, 'external-keda');
    await here.create('store', { replicas: 2, whenScaled: 'Delete' });
    const scaleTargetRef = { kind: 'StatefulSet', name: 'store' };
    const scaledObject = (spec: object) =>
      here.object('keda.sh/v1', 'ScaledObject', 'load', { spec: { scaleTargetRef, ...spec } });
    const harmless = scaledObject({ minReplicaCount: 2 });
    assert.deepEqual(codesOf(await planApplying(here, harmless)), []);
    assert.deepEqual(atRisk(await planApplying(here, scaledObject({}))), STORE);
    await cluster.apply(harmless);
    const paused = withMetadata(harmless, { annotations: { 'autoscaling.keda.sh/paused-replicas': '1' } });
    assert.deepEqual(atRisk(await planApplying(here, paused)), ['data-store-1']);
  });

  test('a changed Kustomization may prune or scale the sets in another namespace', async () => {
    await using system = await Scenario.start(cluster, 'external-flux');
    await using here = await Scenario.start(cluster, 'external-redeployed');
    const labels = fluxLabels(system);
    const annotations = { [`${FLUX}/prune`]: 'disabled' };
    await createMarked(here, 'pruned', { labels }, { whenDeleted: 'Delete' });
    await createMarked(here, 'scaled', { labels, annotations }, { whenScaled: 'Delete' });
    await here.create('unrelated');
    await cluster.apply(kustomization(system, { prune: true }));
    const changing = (spec: object) => planApplying(system, kustomization(system, { prune: true, ...spec }));
    assert.deepEqual(atRisk(await changing({ path: 'other' })), ['data-pruned-0', 'data-scaled-0']);
    assert.deepEqual(codesOf(await changing({})), ['only-recorded']);
  });

  test('a changed source puts the claims of its Kustomization at risk', async () => {
    await using system = await Scenario.start(cluster, 'external-flux');
    await using here = await Scenario.start(cluster, 'external-source');
    await createMarked(here, 'db', { labels: fluxLabels(system) }, { whenDeleted: 'Delete' });
    const source = (prefix: string) =>
      system.object('source.toolkit.fluxcd.io/v1', 'Bucket', 'used', { spec: { prefix } });
    const sourceRef = { kind: 'Bucket', name: 'used' };
    await cluster.apply(source('a'), kustomization(system, { prune: true, sourceRef }));
    assert.deepEqual(atRisk(await planApplying(system, source('b')), 'unknown-controller'), ['data-db-0']);
  });

  test('promises no claim beside an unknown controller, and can retain their volumes', async () => {
    await using here = await Scenario.start(cluster, 'external-unknown');
    await here.create('db');
    const resource = here.object(`${GROUP}/v1`, 'Database', 'main', { spec: { size: 1 } });
    assert.deepEqual(codesOf(await planApplying(here, resource)), []);
    await cluster.apply(resource);
    assert.deepEqual(codesOf(await planApplying(here, resource)), ['only-recorded']);
    const operation = deleting(here.namespace, [resource, here.manifest('db')], 'data');
    const plan = await planOf(worker, operation);
    assert.deepEqual([codesOf(plan), keptNames(plan)], [['unknown-controller'], []]);
    assert.deepEqual(atRisk(plan, 'unknown-controller'), ['data-db-0']);
    assert.deepEqual(plan.skipped?.[0]?.name, 'data-db-0');
    const retaining = await planOf(worker, { ...operation, retainVolumes: true });
    assert.partialDeepStrictEqual(riskOf(retaining, 'unknown-controller'), { areVolumesRetained: true });
  });

  test('an operator deletes the claims in a finalizer', async () => {
    await using here = await Scenario.start(cluster, 'external-finalizer');
    const { resource } = await operated(here, { finalizers });
    await here.create('unrelated');
    await using _operator = fakeFinalizer(here, 'databases', () => deleteStore(here));
    await assertLoses(here, deleting(here.namespace, [resource], 'data'), STORE);
  });

  test('Retain Volumes First saves the data from a finalizer', async (t) => {
    await using here = await Scenario.start(cluster, 'external-retain');
    const { resource } = await operated(here, { finalizers });
    const volumes = await volumesOf(here, STORE);
    t.after(() => Promise.all(volumes.map((volume) => cluster.delete('pv', volume))));
    await using _operator = fakeFinalizer(here, 'databases', () => deleteStore(here));
    const plan = await perform(worker, {
      ...deleting(here.namespace, [resource], 'data'),
      retainVolumes: true,
    });
    assert.partialDeepStrictEqual(riskOf(plan, 'claims-at-risk'), { areVolumesRetained: true });
    assert.deepEqual(keptNames(plan), []);
    for (const name of volumes) {
      await eventually('the volume is released and retained', async () => {
        const volume = JSON.stringify(await here.get('pv', name));
        return volume.includes('"Released"') && volume.includes('"Retain"');
      });
    }
  });

  test("Zalando's operator deletes a set and claims that have no owner", async () => {
    await using here = await Scenario.start(cluster, 'external-zalando');
    const resource = here.object('acid.zalan.do/v1', 'postgresql', 'main');
    await cluster.apply(resource);
    const labels = { application: 'spilo', 'cluster-name': 'main' };
    const set = await createMarked(here, 'store', { labels }, { replicas: 2 });
    const refusal = findRefusal(await planOf(worker, { type: 'scale', set, replicas: 1 }));
    assert.equal(refusal?.code, 'managed');
    await using _operator = fakeController(async () => {
      if (await here.get('postgresqls', 'main')) return;
      for (const kind of ['sts', 'pvc']) await cluster.delete(kind, '', here.namespace);
    });
    await assertLoses(here, deleting(here.namespace, [resource], 'data'), STORE);
  });

  test('fewer members in the resource of an operator put its claims at risk', async () => {
    await using here = await Scenario.start(cluster, 'external-shrink');
    const { resource } = await operated(here, {}, { nodeSets: [{ name: 'data', count: 2 }] });
    const resizing = (count: number) =>
      planApplying(here, { ...resource, spec: { nodeSets: [{ name: 'data', count }] } });
    assert.deepEqual(codesOf(await resizing(2)), ['only-recorded']);
    assert.deepEqual(atRisk(await resizing(1)), STORE);
  });

  test('Flux deletes a grown set that it fails to update', async () => {
    await using here = await Scenario.start(cluster, 'external-force');
    await cluster.apply(kustomization(here, { force: true }));
    const set = await createMarked(here, 'db', { labels: fluxLabels(here) }, { whenDeleted: 'Delete' });
    const [volume = ''] = await volumesOf(here, ['data-db-0']);
    {
      await using _resizer = fakeResizer(cluster, here.namespace);
      const plan = await perform(worker, { type: 'grow', set, template: 'data', size: '2Mi' });
      assert.deepEqual(atRisk(plan), ['data-db-0']);
    }
    await eventually('the new set owns the claim', async () =>
      JSON.stringify(await here.get('pvc', 'data-db-0')).includes(await here.uid('sts', 'db')),
    );
    // This is a fake reconciliation.
    await assert.rejects(cluster.apply(here.manifest('db', { whenDeleted: 'Delete' })), { status: 422 });
    await cluster.delete('sts', 'db', here.namespace);
    await here.gone('pv', volume);
  });

  test('a deleted Kustomization prunes a set in another namespace', async () => {
    await using system = await Scenario.start(cluster, 'external-flux');
    await using here = await Scenario.start(cluster, 'external-pruned');
    const labels = fluxLabels(system);
    await createMarked(here, 'db', { labels }, { whenDeleted: 'Delete' });
    await here.create('unrelated');
    const resource = withMetadata(kustomization(system, { prune: true }), {
      finalizers: ['finalizers.fluxcd.io'],
    });
    const operation = deleting(system.namespace, [resource], 'data');
    await cluster.apply(resource);
    await using _flux = fakeFinalizer(system, 'kustomizations', () =>
      cluster.delete('sts', '', here.namespace),
    );
    await assertLoses(here, operation, ['data-db-0']);
  });
});

suite('an operator that does nothing', { concurrency: 3 }, () => {
  async function assertGoesOn(here: Scenario, warning: RegExp): Promise<void> {
    const set = await here.ready('store');
    const scaling = await perform(worker, { type: 'scale', set, replicas: 1 });
    assert.match(riskOf(scaling, 'managed').message, warning);
    assert.deepEqual(keptNames(scaling), ['data-store-1']);
    await here.ready('store');
    const deletion = await perform(worker, deleting(here.namespace, [here.manifest('store')], 'data'));
    assert.match(riskOf(deletion, 'managed').message, warning);
    assert.deepEqual(keptNames(deletion), STORE);
    await here.gone('sts', 'store');
    for (const claim of STORE) await here.uid('pvc', claim);
  }

  for (const [mark, metadata, spec] of [
    ['spec.paused', {}, { paused: true }],
    ['pauseReconciliation', { labels: { 'rabbitmq.com/pauseReconciliation': 'true' } }, {}],
  ] as const) {
    test(`Scale and Delete only warn if it is paused with ${mark}`, async () => {
      await using here = await Scenario.start(cluster, 'paused');
      await operated(here, metadata, spec);
      await assertGoesOn(here, new RegExp(`is paused .*${mark}`));
    });
  }

  for (const [title, labels] of [
    ['resource', { application: 'spilo', 'cluster-name': 'main' }],
    ['kind', { 'clickhouse.altinity.com/chi': 'main' }],
  ] as const) {
    test(`Scale and Delete only warn if its ${title} is gone`, async () => {
      await using here = await Scenario.start(cluster, 'gone');
      await createMarked(here, 'store', { labels }, { replicas: 2 });
      await assertGoesOn(here, /no longer exists/);
    });
  }

  test("spec.pause stops the database, so it doesn't lift the refusal", async () => {
    await using here = await Scenario.start(cluster, 'stopped');
    const { set } = await operated(here, {}, { pause: true });
    assert.equal(findRefusal(await planOf(worker, { type: 'scale', set, replicas: 3 }))?.code, 'managed');
  });
});
