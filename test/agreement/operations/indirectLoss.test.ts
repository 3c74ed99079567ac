import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/model/operation.ts';
import { refusalOf } from '../../../src/operations/plan/planText.ts';
import { startWebhook } from '../../support/admission.ts';
import { expandableClass, type Claim } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { keptNames, lostNames, perform, planOf, riskCodes } from './commandSupport.ts';
import { written, type Manifest } from './deleteSupport.ts';
import { claimSpec, Scenario } from './scenarioSupport.ts';

// Changes that name no data, but lose some through owners, autoscalers or the reclaim policy.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
after(async () => {
  worker.dispose();
  await cluster.stop();
});

const applying = ({ namespace }: Scenario, ...manifests: readonly Manifest[]): Operation => ({
  type: 'apply',
  namespace,
  objects: manifests.map((manifest) => written(manifest)),
});

async function untilDeleted(here: Scenario, claim: string): Promise<void> {
  await eventually(`${claim} is deleted`, async () => {
    const live = await here.get('pvc', claim);
    return !live || live.metadata.deletionTimestamp !== undefined;
  });
}

describe('indirect loss of data', { concurrency: 4 }, () => {
  test('an autoscaler gets another target', async () => {
    await using here = await Scenario.start(cluster, 'retarget');
    await here.create('db', { replicas: 2, whenScaled: 'Delete' });
    const autoscaler = (name: string) => {
      const spec = { maxReplicas: 1, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name } };
      return here.object('autoscaling/v2', 'HorizontalPodAutoscaler', 'db', { spec });
    };
    await cluster.apply(autoscaler('other'));
    assert.ok(riskCodes(await perform(worker, applying(here, autoscaler('db')))).includes('claims-at-risk'));
    await untilDeleted(here, 'data-db-1');
  });

  test('a volume from a backup names a claim that no longer exists', async () => {
    await using here = await Scenario.start(cluster, 'claim-ref');
    await here.create('db');
    const name = (await here.get<Claim>('pvc', 'data-db-0'))?.spec.volumeName ?? '';
    const { spec } = (await cluster.get<{ spec: object }>('pv', name)) ?? assert.fail();
    const claimRef = { namespace: here.namespace, name: 'data-db-0', uid: crypto.randomUUID() };
    const backup = {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
      spec: { ...spec, claimRef },
    };
    assert.equal(refusalOf(await planOf(worker, applying(here, backup)))?.code, 'owner-missing');
    await cluster.apply(backup);
    await eventually('the volume is deleted', async () => !(await cluster.get('pv', name)));
  });

  test("a webhook adds an owner that doesn't exist", async () => {
    await using here = await Scenario.start(cluster, 'dangling');
    const set = await here.create('db', { whenDeleted: 'Delete' });
    const value = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: crypto.randomUUID() }];
    await using _webhook = await startWebhook(cluster, here.namespace, ({ path, operation }) =>
      path === 'statefulsets' && operation === 'UPDATE'
        ? [{ op: 'add', path: '/metadata/ownerReferences', value }]
        : undefined,
    );
    assert.equal(refusalOf(await planOf(worker, { type: 'restart', sets: [set] }))?.code, 'owner-missing');
    await cluster.patch('sts', 'db', here.namespace, { metadata: { labels: { touched: 'yes' } } });
    await untilDeleted(here, 'data-db-0');
  });

  test('a manifest gives a claim to a pod, and replaces that pod', async () => {
    await using here = await Scenario.start(cluster, 'new-owner');
    const claim = here.object('v1', 'PersistentVolumeClaim', 'archive', { spec: claimSpec });
    await cluster.apply(claim);
    await here.create('db');
    await eventually(
      'the claim is bound',
      async () => (await here.get<Claim>('pvc', 'archive'))?.status.phase === 'Bound',
    );
    const ownerReferences = [
      { apiVersion: 'v1', kind: 'Pod', name: 'db-0', uid: await here.uid('pod', 'db-0') },
    ];
    const owned = { ...claim, metadata: { ...claim.metadata, ownerReferences } };
    const plan = await perform(worker, applying(here, owned, here.manifest('db', { image: 'db:2' })));
    assert.deepEqual(lostNames(plan), ['archive']);
    await untilDeleted(here, 'archive');
  });

  test('a revision owns a claim', async () => {
    await using here = await Scenario.start(cluster, 'revision');
    const set = await here.create('db', { spec: { revisionHistoryLimit: 0 } });
    const name = (await here.set('db')).status?.updateRevision ?? '';
    const owner = {
      apiVersion: 'apps/v1',
      kind: 'ControllerRevision',
      name,
      uid: await here.uid('controllerrevision', name),
    };
    await cluster.patch('pvc', 'data-db-0', here.namespace, { metadata: { ownerReferences: [owner] } });
    const plan = await perform(worker, { type: 'restart', sets: [set] });
    assert.deepEqual([keptNames(plan), riskCodes(plan).includes('claims-at-risk')], [[], true]);
    await untilDeleted(here, 'data-db-0');
  });

  test('a Deployment with ephemeral volumes gets fewer pods', async () => {
    await using here = await Scenario.start(cluster, 'fewer');
    const volumes = [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }];
    const podSpec = { containers: [{ name: 'main', image: 'web:1' }], volumes };
    const deployment = (replicas: number) =>
      workload('Deployment', 'web', { namespace: here.namespace, spec: { replicas }, podSpec });
    await cluster.apply(deployment(2));
    await here.runs('web', ['web:1', 'web:1']);
    assert.equal(lostNames(await perform(worker, applying(here, deployment(1)))).length, 1);
    await eventually(
      'one claim is left',
      async () => (await cluster.list('pvc', here.namespace)).length === 1,
    );
  });

  test('a pod has its data in an emptyDir, and only its logs in a claim', async () => {
    await using here = await Scenario.start(cluster, 'logs-only');
    const volumeMounts = [
      { name: 'live', mountPath: '/var/lib/db' },
      { name: 'data', mountPath: '/var/log/db' },
    ];
    const set = await here.create('db', {
      pod: { volumes: [{ name: 'live', emptyDir: {} }] },
      container: { volumeMounts },
    });
    assert.ok(riskCodes(await planOf(worker, { type: 'restart', sets: [set] })).includes('empty-dir'));
  });
});
