import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { exclusiveCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { present } from '../../../src/views/text/present.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import { perform, planOf } from './commandSupport.ts';
import { deleting, service, written, type Manifest } from './deleteSupport.ts';
import { riskOf } from './othersSupport.ts';
import { claimSpec, codesOf, noClaims, Scenario, type Pod, type SetOptions } from './scenarioSupport.ts';

// What a change loses or breaks besides claims, and what only looks like that.

const cluster = await exclusiveCluster();
await cluster.apply(expandableClass);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
after(async () => {
  worker.dispose();
  await cluster.stop();
});

function deletingPod({ namespace }: Scenario, name: string): Operation {
  return { type: 'deletePods', pods: [{ namespace, name }] };
}

function applying({ namespace }: Scenario, ...objects: readonly Manifest[]): Operation {
  return { type: 'apply', objects: objects.map(written), namespace };
}

function mounting(image: string, mountPath: string, volume: object): SetOptions {
  const container = { volumeMounts: [{ name: 'files', mountPath }] };
  return { image, replicas: 2, spec: noClaims, container, pod: { volumes: [{ name: 'files', ...volume }] } };
}

/** Runs an operation, and waits for the successor of a pod. */
async function replacingPod(here: Scenario, name: string, operation: Operation) {
  const uid = await here.uid('pod', name);
  const plan = await perform(worker, operation);
  await here.gone('pod', name, uid);
  await here.ready(name.replace(/-\d+$/, ''));
  return { plan, successor: await here.get<Pod>('pod', name) };
}

function replacingVolume(set: SetRef): Operation {
  const claims = [{ namespace: set.namespace, name: `data-${set.name}-1` }];
  return { type: 'replaceVolume', set, ordinal: 1, claims };
}

suite('side effects', { concurrency: 4 }, () => {
  test('Delete warns of data in an emptyDir, like Restart', async () => {
    await using here = await Scenario.start(cluster, 'empty-dir');
    const set = await here.create('redis', mounting('redis:8', '/data', { emptyDir: {} }));
    const restart = await planOf(worker, { type: 'restart', sets: [set] });
    const deletion = await perform(worker, deleting(here.namespace, [here.manifest('redis')], 'data'));
    assert.deepEqual(riskOf(deletion, 'empty-dir'), riskOf(restart, 'empty-dir'));
    await here.gone('pod', 'redis-0');
  });

  test("a claim for something else doesn't hide data in an emptyDir", async () => {
    await using here = await Scenario.start(cluster, 'empty-dir');
    const set = await here.create('redis', { ...mounting('redis:8', '/data', { emptyDir: {} }), spec: {} });
    assert.deepEqual(codesOf(await planOf(worker, { type: 'restart', sets: [set] })), ['empty-dir']);
  });

  test('finds an emptyDir above the data directory', async () => {
    await using here = await Scenario.start(cluster, 'empty-dir');
    const options = mounting('postgres:17', '/var/lib/postgresql', { emptyDir: {} });
    const set = await here.create('db', { ...options, spec: {} });
    assert.deepEqual(codesOf(await planOf(worker, { type: 'restart', sets: [set] })), ['empty-dir']);
  });

  test('an emptyDir at /tmp is no risk', async () => {
    await using here = await Scenario.start(cluster, 'scratch');
    const set = await here.create('cache', mounting('memcached:1.6', '/tmp', { emptyDir: {} }));
    const { plan } = await replacingPod(here, 'cache-0', { type: 'restart', sets: [set] });
    assert.deepEqual(codesOf(plan), []);
  });

  test('a role from the template makes no pod the primary', async (t) => {
    await using here = await Scenario.start(cluster, 'roles');
    const { namespace } = here;
    const podSpec = { containers: [{ name: 'main', image: 'search:1' }] };
    const podLabels = { role: 'master' };
    await cluster.apply(
      workload('StatefulSet', 'search', { namespace, spec: { replicas: 3 }, podLabels, podSpec }),
    );
    const set = await here.ready('search');
    assert.deepEqual(codesOf(await planOf(worker, { type: 'restart', sets: [set] })), []);
    const viewer = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => viewer.dispose());
    await viewer.client.show('sets', true);
    const rows = await eventually('the pods have rows', async () => {
      const all = (await viewer.all('sets')).filter((row) => row.type === 'ordinal' && row.state === 'ready');
      return all.length === 3 && all;
    });
    for (const row of rows) assert.doesNotMatch(present(row).description ?? '', /primary/);
  });

  test('Delete Pod says that a resize is lost', async () => {
    await using here = await Scenario.start(cluster, 'resize');
    const resourcesWith = (memory: string) => ({ requests: { memory: '1Mi' }, limits: { memory } });
    await here.create('db', { replicas: 2, spec: noClaims, container: { resources: resourcesWith('1Gi') } });
    // The server resizes only the pods whose kubelet reports resources, which the simulated one doesn't.
    const statuses = (await here.get<Pod>('pod', 'db-0'))?.status?.containerStatuses ?? [];
    const containerStatuses = statuses.map((status) => ({ ...status, resources: resourcesWith('1Gi') }));
    await cluster.patch('pod', 'db-0/status', here.namespace, { status: { containerStatuses } });
    const patch = JSON.stringify({
      spec: { containers: [{ name: 'main', resources: resourcesWith('4Gi') }] },
    });
    await cluster.must(['-n', here.namespace, 'patch', 'pod/db-0', '--subresource=resize', '-p', patch]);
    assert.deepEqual(codesOf(await planOf(worker, deletingPod(here, 'db-1'))), []);
    const restart = await planOf(worker, { type: 'restart', sets: [await here.ready('db')] });
    const { plan, successor } = await replacingPod(here, 'db-0', deletingPod(here, 'db-0'));
    for (const one of [plan, restart])
      assert.match(riskOf(one, 'resize-lost').message, /of db-0 is lost: main: limits.memory 4Gi → 1Gi\./);
    assert.equal(successor?.spec?.containers?.[0]?.resources?.limits?.['memory'], '1Gi');
  });

  test('Delete names the Secret that the kept data may need, even without pods', async () => {
    await using here = await Scenario.start(cluster, 'password');
    const secrets = ['login', 'registry'].map((name) => here.object('v1', 'Secret', name));
    await cluster.apply(...secrets);
    await here.create('db', {
      container: { envFrom: [{ secretRef: { name: 'login' } }] },
      pod: { imagePullSecrets: [{ name: 'registry' }] },
    });
    await here.change('db', { replicas: 0 });
    await eventually('the pod is gone', async () => (await here.pods('db')).length === 0);
    const objects = [...secrets, here.manifest('db')];
    const keeping = await planOf(worker, deleting(here.namespace, objects, 'data'));
    assert.match(riskOf(keeping, 'credentials-deleted').message, /^Keep a copy of Secret login: /);
    const losing = await planOf(worker, deleting(here.namespace, objects));
    assert.ok(!codesOf(losing).includes('credentials-deleted'));
  });

  test('Delete names the set that still needs a ServiceAccount', async () => {
    await using here = await Scenario.start(cluster, 'account');
    const account = here.object('v1', 'ServiceAccount', 'shared');
    await cluster.apply(account);
    const options = { spec: noClaims, pod: { serviceAccountName: 'shared' } };
    await Promise.all([here.create('db', options), here.create('other', options)]);
    const plan = await perform(worker, deleting(here.namespace, [account, here.manifest('db')]));
    assert.match(
      riskOf(plan, 'object-in-use').message,
      /^ServiceAccount shared is still used by StatefulSet other\./,
    );
    await eventually('the other set creates no pod', async () => {
      const events = JSON.stringify(await cluster.list('events', here.namespace));
      if (/other-0.{1,200}serviceaccount .{1,4}shared.{1,4} not found/.test(events)) return true;
      // The server may still have the ServiceAccount in its cache.
      await cluster.delete('pod', 'other-0', here.namespace);
      return false;
    });
  });

  test('Apply names the Service that loses its endpoints', async () => {
    await using here = await Scenario.start(cluster, 'endpoints');
    const { namespace } = here;
    const podSpec = { containers: [{ name: 'main', image: 'db:1' }] };
    const labeled = (podLabels: object) => workload('StatefulSet', 'db', { namespace, podLabels, podSpec });
    const selecting = (tier: string) => ({
      ...service('db', namespace),
      spec: { clusterIP: 'None', selector: { tier } },
    });
    await perform(worker, applying(here, labeled({ tier: 'data' }), selecting('data')));
    await here.ready('db');
    const hasEndpoints = async () =>
      JSON.stringify(await cluster.list('endpointslices', namespace)).includes('"db-0"');
    await eventually('the Service has endpoints', hasEndpoints);
    const warns = async (...objects: readonly Manifest[]) =>
      codesOf(await planOf(worker, applying(here, ...objects))).includes('no-endpoints');
    assert.equal(await warns(selecting('store')), true);
    assert.equal(await warns(selecting('store'), labeled({ tier: 'store' })), false);
    const { plan } = await replacingPod(here, 'db-0', applying(here, labeled({ tier: 'store' })));
    assert.match(riskOf(plan, 'no-endpoints').message, /^Service db will have no endpoints/);
    await eventually('the Service has no endpoints', async () => !(await hasEndpoints()));
  });
});

test('Delete Pod warns of the hostPath data on a cordoned node', async (t) => {
  await using here = await Scenario.start(cluster, 'host-path');
  const options = mounting('db:1', '/var/lib/db', { hostPath: { path: '/srv/db' } });
  await here.create('db', options);
  const node = (await here.get<Pod>('pod', 'db-0'))?.spec?.nodeName ?? assert.fail();
  await here.create('pinned', {
    ...options,
    pod: { ...options.pod, nodeSelector: { 'kubernetes.io/hostname': node } },
  });
  assert.deepEqual(codesOf(await planOf(worker, deletingPod(here, 'pinned-0'))), []);
  await cluster.addNode('spare-1');
  t.after(() => cluster.removeNode('spare-1'));
  await cluster.must(['cordon', node]);
  t.after(() => cluster.must(['uncordon', node]));
  const { plan, successor } = await replacingPod(here, 'db-0', deletingPod(here, 'db-0'));
  assert.match(riskOf(plan, 'host-path').message, /^db-0 will start on another node, without .* \/srv\/db\./);
  assert.notEqual(successor?.spec?.nodeName, node);
});

test('Replace Volume names the size and class of the new claim, and no peers for separate servers', async (t) => {
  await using here = await Scenario.start(cluster, 'new-claim');
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  await cluster.apply({ ...expandableClass, metadata: { name: 'former', annotations } });
  t.after(() => cluster.delete('storageclass', 'former'));
  const volumeClaimTemplates = [
    { metadata: { name: 'data' }, spec: { ...claimSpec, storageClassName: undefined } },
  ];
  await eventually('admission assigns the new default class', async () => {
    const path = `/api/v1/namespaces/${here.namespace}/persistentvolumeclaims?dryRun=All`;
    return JSON.stringify(await cluster.api.create(path, volumeClaimTemplates[0] ?? {})).includes('"former"');
  });
  const set = await here.create('pg', { replicas: 2, image: 'postgres:18', spec: { volumeClaimTemplates } });
  await cluster.patch('storageclass', 'former', undefined, { metadata: { annotations: null } });
  const claim = async () => JSON.stringify(await here.get('pvc', 'data-pg-1'));
  {
    await using _resizer = fakeResizer(cluster, here.namespace);
    const spec = { resources: { requests: { storage: '500Mi' } } };
    await cluster.patch('pvc', 'data-pg-1', here.namespace, { spec });
    await eventually('the claim has grown', async () =>
      (await claim()).includes('"capacity":{"storage":"500Mi"}'),
    );
  }
  const { plan } = await replacingPod(here, 'pg-1', replacingVolume(set));
  for (const { kind, name } of plan.effects)
    if (kind === 'PersistentVolume') await cluster.delete('pv', name);
  const text = plan.risks.map(({ message }) => message).join('\n');
  assert.match(text, /only 1Mi instead of 500Mi/);
  assert.match(text, /class "standard" instead of "former"/);
  assert.match(text, /pg-1 is a separate PostgreSQL server.*Only a backup/);
  assert.doesNotMatch(text, /peers/);
  assert.match(await claim(), /"requests":\{"storage":"1Mi"\}.*"storageClassName":"standard"/);
});
