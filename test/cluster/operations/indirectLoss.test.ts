import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { startWebhook } from '../../support/admission.ts';
import { expandableClass, type Claim } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { keptNames, lostNames, perform, planOf, riskCodes } from './commandSupport.ts';
import { deleting, written, type Manifest } from './deleteSupport.ts';
import { createMarked, riskOf, withMetadata } from './othersSupport.ts';
import { claimSpec, noClaims, Scenario, type Pod } from './scenarioSupport.ts';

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

const deletingFirstPod = ({ namespace }: Scenario): Operation => ({
  type: 'deletePods',
  pods: [{ namespace, name: 'db-0' }],
});

async function risksContainerFiles(here: Scenario): Promise<boolean> {
  return riskCodes(await planOf(worker, deletingFirstPod(here))).includes('container-files');
}

const archive = (here: Scenario) =>
  here.object('v1', 'PersistentVolumeClaim', 'archive', { spec: claimSpec });

/** Applies the claim `archive`, and returns the name of its volume. */
async function createArchive(here: Scenario, metadata: object): Promise<string> {
  await perform(worker, applying(here, withMetadata(archive(here), metadata)));
  return eventually(
    'the claim is bound',
    async () => (await here.get<Claim>('pvc', 'archive'))?.spec.volumeName,
  );
}

/** Changes the labels of a pod, and waits until its set has released it. */
async function relabel(here: Scenario, pod: string): Promise<void> {
  await cluster.patch('pod', pod, here.namespace, { metadata: { labels: { app: 'debug' } } });
  await eventually(
    'the pod has no owner',
    async () => !(await here.get<Pod>('pod', pod))?.metadata.ownerReferences?.length,
  );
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
    assert.equal(findRefusal(await planOf(worker, applying(here, backup)))?.code, 'owner-missing');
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
    assert.equal(findRefusal(await planOf(worker, { type: 'restart', sets: [set] }))?.code, 'owner-missing');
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

  test('a manifest defines a set twice', async () => {
    await using here = await Scenario.start(cluster, 'twice');
    const set = (replicas: number) => here.manifest('db', { replicas, whenScaled: 'Delete' });
    await here.create('db', { replicas: 2, whenScaled: 'Delete' });
    assert.equal(findRefusal(await planOf(worker, applying(here, set(1), set(2))))?.code, 'duplicate');
    assert.deepEqual(lostNames(await perform(worker, applying(here, set(1), set(1)))), ['data-db-1']);
    await untilDeleted(here, 'data-db-1');
  });

  test('a finished Job that owns a claim gets a time to live', async () => {
    await using here = await Scenario.start(cluster, 'expiring');
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'backup:1' }] } };
    const job = (more: object) =>
      here.object('batch/v1', 'Job', 'backup', { spec: { completions: 0, template, ...more } });
    await cluster.apply(job({}));
    const owner = {
      apiVersion: 'batch/v1',
      kind: 'Job',
      name: 'backup',
      uid: await here.uid('job', 'backup'),
    };
    await createArchive(here, { ownerReferences: [owner] });
    const plan = await perform(worker, applying(here, job({ ttlSecondsAfterFinished: 0 })));
    assert.match(riskOf(plan, 'claims-at-risk').message, /archive/);
    await untilDeleted(here, 'archive');
  });

  test("a manifest can't drop the finalizer that keeps a deleted claim", async () => {
    await using here = await Scenario.start(cluster, 'unheld');
    await createArchive(here, { finalizers: ['example.com/keep'] });
    await cluster.delete('pvc', 'archive', here.namespace);
    await assert.rejects(perform(worker, applying(here, archive(here))), /is being deleted/);
    assert.ok(await here.get('pvc', 'archive'));
  });

  test('a volume gets the reclaim policy Recycle', async () => {
    await using here = await Scenario.start(cluster, 'recycled');
    const name = await createArchive(here, {});
    const spec = { persistentVolumeReclaimPolicy: 'Recycle' };
    const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec };
    assert.match(riskOf(await planOf(worker, applying(here, volume)), 'retention').message, /Recycle/);
  });

  test('a scale-down waits for the name of a relabeled pod', async () => {
    await using here = await Scenario.start(cluster, 'stray');
    await here.create('db', { replicas: 2, whenScaled: 'Delete' });
    await relabel(here, 'db-0');
    await cluster.patch('sts', 'db', here.namespace, { spec: { replicas: 1 } });
    assert.deepEqual(lostNames(await perform(worker, deletingFirstPod(here))), ['data-db-1']);
    await untilDeleted(here, 'data-db-1');
  });

  test('a set that is re-created has a finalizer', async () => {
    await using here = await Scenario.start(cluster, 'finalized');
    const set = await createMarked(here, 'db', { finalizers: ['example.com/cleanup'] });
    const plan = await planOf(worker, { type: 'grow', set, template: 'data', size: '2Mi' });
    await cluster.patch('sts', 'db', here.namespace, { metadata: { finalizers: null } });
    assert.match(riskOf(plan, 'unknown-controller').message, /example\.com\/cleanup.*data-db-0/);
  });

  test("a claim template names an owner that doesn't exist", async () => {
    await using here = await Scenario.start(cluster, 'template-owner');
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: crypto.randomUUID() }];
    const volumeClaimTemplates = [{ metadata: { name: 'data', ownerReferences }, spec: claimSpec }];
    const set = await here.create('db', { replicas: 0, spec: { volumeClaimTemplates } });
    assert.equal(
      findRefusal(await planOf(worker, { type: 'scale', set, replicas: 1 }))?.code,
      'owner-missing',
    );
  });

  test('a new pod may evict a pod whose claim is being deleted', async (t) => {
    await using here = await Scenario.start(cluster, 'preempting');
    const name = here.namespace;
    await cluster.apply({
      apiVersion: 'scheduling.k8s.io/v1',
      kind: 'PriorityClass',
      metadata: { name },
      value: 1,
    });
    t.after(() => cluster.delete('priorityclass', name));
    await here.create('victim');
    const set = await here.create('db', { pod: { priorityClassName: name } });
    const risk = async () => riskOf(await planOf(worker, { type: 'scale', set, replicas: 2 }), 'preemption');
    assert.equal((await risk()).level, 'detail');
    await cluster.delete('pvc', 'data-victim-0', name);
    assert.equal((await risk()).level, 'data');
  });

  test('a node is deleted with its pods', async () => {
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'worker-1' } };
    assert.deepEqual((await planOf(worker, deleting('default', [node], 'data'))).steps, []);
    assert.ok(riskCodes(await planOf(worker, deleting('default', [node], 'nothing'))).includes('data-loss'));
  });
});

describe('data outside claims', { concurrency: 4 }, () => {
  const volumes = [{ name: 'live', emptyDir: {} }];
  const volumeMounts = [{ name: 'live', mountPath: '/data' }];

  for (const [value, codes] of Object.entries({
    '/data/pg': ['empty-dir'],
    '/opt/pg': ['container-files'],
    '/claim/pg': [],
  })) {
    test(`PGDATA is ${value}`, async () => {
      await using here = await Scenario.start(cluster, 'moved-data');
      const container = {
        env: [{ name: 'PGDATA', value }],
        volumeMounts: [...volumeMounts, { name: 'data', mountPath: '/claim' }],
      };
      await here.create('db', { replicas: 2, image: 'postgres:17', pod: { volumes }, container });
      assert.deepEqual(riskCodes(await planOf(worker, deletingFirstPod(here))), codes);
    });
  }

  const claim = { name: 'data', mountPath: '/claim' };
  const envFrom = [{ configMapRef: { name: 'settings' } }];
  const configurations = {
    nothing: {},
    'a variable': { PGDATA: '/claim/pg' },
    'a file': { file: "data_directory = '/claim/pg'" },
  };
  for (const [name, data] of Object.entries(configurations)) {
    test(`${name} in a ConfigMap moves the data directory, also of a pod without a set`, async () => {
      await using here = await Scenario.start(cluster, 'configured');
      await cluster.apply(here.object('v1', 'ConfigMap', 'settings', { data: { file: '', ...data } }));
      const container = {
        envFrom,
        args: ['--config-file=/conf/postgresql.conf'],
        volumeMounts: [claim, { name: 'files', mountPath: '/conf' }],
      };
      const items = [{ key: 'file', path: 'postgresql.conf' }];
      const volume = { name: 'files', projected: { sources: [{ configMap: { name: 'settings', items } }] } };
      await here.create('db', { image: 'postgres:17', pod: { volumes: [volume] }, container });
      assert.equal(await risksContainerFiles(here), name === 'nothing');
      await relabel(here, 'db-0');
      assert.equal(await risksContainerFiles(here), name === 'nothing');
    });
  }

  test('a directory that a ConfigMap names after the start counts only for the next pod', async () => {
    await using here = await Scenario.start(cluster, 'reconfigured');
    await cluster.apply(here.object('v1', 'ConfigMap', 'settings', { data: { TZ: 'UTC' } }));
    await here.create('db', { image: 'postgres:17', container: { envFrom, volumeMounts: [claim] } });
    const change = async (data: object, manager: string): Promise<void> => {
      // The API's times are whole seconds.
      await setTimeout(1000);
      const patch = ['--patch', JSON.stringify({ data }), '--field-manager', manager];
      await cluster.must(['patch', 'configmap', 'settings', '--namespace', here.namespace, ...patch]);
    };
    await change({ PGDATA: '/claim/pg' }, 'first');
    const uid = await here.uid('pod', 'db-0');
    const plan = await perform(worker, deletingFirstPod(here));
    assert.match(
      riskOf(plan, 'container-files').message,
      /^If PostgreSQL started before ConfigMap settings got its data directory, it may still write to/,
    );
    await here.gone('pod', 'db-0', uid);
    await here.ready('db');
    await change({ TZ: 'CET' }, 'second');
    assert.equal(await risksContainerFiles(here), false);
  });

  test('a ConfigMap without recorded writes may have changed', async () => {
    await using here = await Scenario.start(cluster, 'untracked');
    await cluster.create(here.namespace, here.object('v1', 'ConfigMap', 'settings', {}));
    await here.create('db', { image: 'postgres:17', container: { envFrom, volumeMounts: [claim] } });
    await cluster.patch('configmap', 'settings', here.namespace, { data: { PGDATA: '/claim/pg' } });
    assert.equal(await risksContainerFiles(here), true);
  });

  test('a new subPath waits for the deletion of a pod', async () => {
    await using here = await Scenario.start(cluster, 'sub-path');
    const mounting = (subPath: string) => ({
      spec: { updateStrategy: { type: 'OnDelete' } },
      container: { volumeMounts: [{ name: 'data', mountPath: '/data', subPath }] },
    });
    await perform(worker, applying(here, here.manifest('db', mounting('old'))));
    await here.ready('db');
    const plan = await perform(worker, applying(here, here.manifest('db', mounting('new'))));
    assert.match(riskOf(plan, 'data-unmounted').message, /db-0 will no longer see the data in data-db-0/);
    assert.ok(riskCodes(await planOf(worker, deletingFirstPod(here))).includes('data-unmounted'));
  });

  test('a listed pod has the arguments and mounts that locate its data', async () => {
    await using here = await Scenario.start(cluster, 'listed');
    const deployment = (tag: number, subPath: string) => {
      const main = { name: 'main', image: `mongo:${tag}`, args: ['--dbpath=/db'] };
      const podSpec = {
        volumes: [{ name: 'data', nfs: { server: 'files', path: '/db' } }],
        containers: [{ ...main, volumeMounts: [{ name: 'data', mountPath: '/db', subPath }] }],
      };
      return applying(here, workload('Deployment', 'mongo', { namespace: here.namespace, podSpec }));
    };
    await perform(worker, deployment(7, 'old'));
    await here.runs('mongo', ['mongo:7']);
    assert.deepEqual(riskCodes(await planOf(worker, deployment(8, 'old'))), []);
    assert.deepEqual(riskCodes(await planOf(worker, deployment(7, 'new'))), ['data-unmounted']);
  });

  test('a pod no longer belongs to its StatefulSet', async () => {
    await using here = await Scenario.start(cluster, 'relabeled');
    await here.create('db', { spec: noClaims, pod: { volumes }, container: { volumeMounts } });
    await relabel(here, 'db-0');
    assert.ok(riskCodes(await planOf(worker, deletingFirstPod(here))).includes('empty-dir'));
  });

  for (const [name, hasData] of Object.entries({ redis: true, web: false })) {
    test(`a Deployment runs ${name}`, async () => {
      await using here = await Scenario.start(cluster, 'deployed');
      const deployment = (tag: number) => {
        const podSpec = { volumes, containers: [{ name: 'main', image: `${name}:${tag}`, volumeMounts }] };
        return workload('Deployment', name, { namespace: here.namespace, podSpec });
      };
      await cluster.apply(deployment(7));
      await here.runs(name, [`${name}:7`]);
      assert.equal(
        riskCodes(await planOf(worker, applying(here, deployment(8)))).includes('empty-dir'),
        hasData,
      );
    });
  }
});
