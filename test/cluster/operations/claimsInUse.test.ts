import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { present } from '../../../src/views/text/present.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { clientOf } from '../support.ts';
import { claim, RecordedWorker, deleting, statefulSet, untilBound, type Manifest } from './deleteSupport.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { performWith, planWith, runSteps } from './clientSupport.ts';
import { changedPlan, perform, planOf } from './commandSupport.ts';
import { untilRolesApply } from '../../../dev/cluster/roles.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Plan } from '../../../src/plans/plan.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

const podSpec = (volume: object): object => ({
  terminationGracePeriodSeconds: 0,
  containers: [{ name: 'main', image: 'main' }],
  volumes: [{ name: 'data', ...volume }],
});

const mount = (claimName: string): object => ({ persistentVolumeClaim: { claimName } });

function pod(name: string, namespace: string, volume: object, more: object = {}): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace },
    spec: { ...podSpec(volume), ...more },
  };
}

function deployment(name: string, namespace: string, claimName: string, replicas = 1): Manifest {
  return workload('Deployment', name, { namespace, spec: { replicas }, podSpec: podSpec(mount(claimName)) });
}

const exists = (namespace: string, kind: string, count: number): Promise<unknown> =>
  eventually(`${count} ${kind} exist`, async () => (await cluster.list(kind, namespace)).length === count);

function assertInUse(plan: Plan, message: RegExp): void {
  assert.equal(findRefusal(plan)?.code, 'claim-in-use');
  assert.match(findRefusal(plan)?.message ?? '', message);
}

/** Returns workloads that have no pods now, and whose pods will mount `data-<name>-0`. */
function idleWorkloads(namespace: string): readonly Manifest[] {
  const template = (name: string, more: object): object => ({
    metadata: { labels: { app: name } },
    spec: { ...podSpec(mount(`data-${name}-0`)), ...more },
  });
  const job = (name: string): object => ({ template: template(name, { restartPolicy: 'Never' }) });
  // February 31 never comes.
  const cron = (name: string): object => ({ schedule: '0 0 31 2 *', jobTemplate: { spec: job(name) } });
  const set = (name: string): object => ({
    selector: { matchLabels: { app: name } },
    template: template(name, { nodeSelector: { no: 'node' } }),
  });
  const object = (apiVersion: string, kind: string, name: string, spec: object): Manifest => ({
    apiVersion,
    kind,
    metadata: { name, namespace },
    spec,
  });
  return [
    deployment('wiki', namespace, 'data-wiki-0', 0),
    object('apps/v1', 'StatefulSet', 'reader', { ...set('reader'), replicas: 0 }),
    object('apps/v1', 'DaemonSet', 'agent', set('agent')),
    object('batch/v1', 'CronJob', 'backup', cron('backup')),
    object('batch/v1', 'CronJob', 'paused', { ...cron('paused'), suspend: true }),
    object('batch/v1', 'Job', 'queued', { ...job('queued'), suspend: true }),
  ];
}

describe('claims that are in use', { concurrency: 4 }, () => {
  test('lists only claims that no pod uses as retained, and follows pods that come and go', async () => {
    await using ns = await testNamespace(cluster, 'claims-rows');
    await using other = await testNamespace(cluster, 'claims-none');
    const { name } = ns;
    const claims = [
      'data-broker-0',
      'wiki-uploads-2024',
      'data-old-0',
      'data-db-5',
      'data-db-6',
      'data-db-7',
    ];
    await cluster.apply(
      ...claims.map((one) => claim(one, name)),
      claim('uploads', other.name),
      pod('broker-0', name, mount('data-broker-0')),
      deployment('wiki', name, 'wiki-uploads-2024'),
      pod('pending', name, mount('data-db-5'), { nodeSelector: { no: 'node' } }),
      statefulSet('db', { namespace: name, replicas: 0 }),
      statefulSet('reader', { namespace: name, templates: [], mounts: 'data-db-6' }),
    );
    await exists(name, 'pods', 4);
    await using product = await RecordedWorker.start(cluster, name);
    const { worker, proxy } = product;
    worker.settings = { ...worker.settings, namespaces: [name, other.name] };
    await worker.client.show('sets', true);
    const seen = new Set<string>();
    const shows = (...expected: readonly string[]): Promise<unknown> =>
      eventually(`the retained claims are ${expected.join(', ')}`, async () => {
        const rows = await worker.all('sets');
        const retained = rows.flatMap((row) =>
          row.type === 'claim' && row.retained && row.namespace === ns.name ? [row.name] : [],
        );
        for (const one of retained) seen.add(one);
        return retained.join() === expected.join();
      });

    await shows('data-db-7', 'data-old-0');
    assert.deepEqual([...seen].sort(), ['data-db-7', 'data-old-0'], 'no other claim was ever shown');
    const rows = await worker.all('sets');
    assert.match(present(rows[0] ?? assert.fail()).description ?? '', / 1 retained volume$/);
    assert.deepEqual(
      rows.flatMap((row) => (row.type === 'group' ? [row.count] : [])),
      [1, 1],
    );

    await cluster.apply(pod('rescue', name, mount('data-old-0')));
    await cluster.must(['-n', name, 'delete', 'pod', 'pending']);
    await shows('data-db-5', 'data-db-7');

    const asked = proxy.reads.filter((path) => /labelSelector=(!|%21)controller-revision-hash/.test(path));
    assert.deepEqual(
      new Set(asked.map((path) => path.split('?')[0])),
      new Set([`/api/v1/namespaces/${name}/pods`]),
    );
  });

  test("doesn't delete a claim that a pod started to use while the confirmation was open", async () => {
    await using ns = await testNamespace(cluster, 'claims-late');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const data = claim('data-old-0', ns.name);
    await cluster.apply(data);
    const operation = deleting(ns.name, [data]);
    const plan = await planOf(product.worker, operation);
    await cluster.apply(pod('rescue', ns.name, mount('data-old-0'), { nodeSelector: { no: 'node' } }));
    const refused = await changedPlan(product.worker, operation, plan);
    assertInUse(refused, /^Pod rescue uses .*data-old-0/);
    // Not even a confirmation runs a refused plan.
    await changedPlan(product.worker, operation, refused);
    assert.deepEqual(product.changes(), []);
  });

  test("doesn't delete the claim of a generic ephemeral volume", async () => {
    await using ns = await testNamespace(cluster, 'claims-ephemeral');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const data = claim('job-data', ns.name);
    await cluster.apply(pod('job', ns.name, { ephemeral: { volumeClaimTemplate: { spec: data['spec'] } } }));
    await exists(ns.name, 'pvc', 1);
    assertInUse(await planOf(product.worker, deleting(ns.name, [data])), /^Pod job uses .*job-data/);
  });

  for (const place of ['the same', 'another']) {
    test(`keeps a claim that only has the name of an ephemeral one, in ${place} namespace`, async () => {
      await using ns = await testNamespace(cluster, 'claims-namesake');
      await using other = await testNamespace(cluster, 'claims-other');
      await using product = await RecordedWorker.start(cluster, ns.name);
      const data = claim('job-data', ns.name);
      const ephemeral = { volumeClaimTemplate: { spec: data['spec'] } };
      const jobNamespace = place === 'another' ? other.name : ns.name;
      const job = pod('job', jobNamespace, { ephemeral });
      await cluster.apply(data);
      await cluster.apply(job);
      await exists(jobNamespace, 'pvc', 1);

      const { steps } = await planOf(product.worker, deleting(ns.name, [data, job], 'data'));
      assert.deepEqual(
        steps.map(({ object }) => object.kind),
        ['Pod'],
      );
    });
  }

  test('neither lists nor deletes the claim of a workload that has no pods now, unless it is deleted too', async () => {
    await using ns = await testNamespace(cluster, 'claims-idle');
    const pairs = idleWorkloads(ns.name).map((workload) => ({
      workload,
      data: claim(`data-${workload.metadata.name}-0`, ns.name),
    }));
    await cluster.apply(
      claim('data-old-0', ns.name),
      ...pairs.flatMap(({ workload, data }) => [workload, data]),
    );
    await using product = await RecordedWorker.start(cluster, ns.name);
    await product.worker.client.show('sets', true);
    await eventually('only the unused claim is retained', async () => {
      const rows = await product.worker.all('sets');
      return (
        rows
          .flatMap((row) =>
            row.type === 'claim' && row.retained && row.namespace === ns.name ? [row.name] : [],
          )
          .join() === 'data-old-0'
      );
    });

    for (const { workload, data } of pairs) {
      const message = new RegExp(`^${workload.kind} ${workload.metadata.name} uses .*${data.metadata.name}`);
      assertInUse(await planOf(product.worker, deleting(ns.name, [data])), message);
    }

    const all = pairs.flatMap(({ workload, data }) => [workload, data]);
    await untilBound(cluster, ns.name);
    await perform(product.worker, deleting(ns.name, all));
    await exists(ns.name, 'pvc', 1);
  });

  test("doesn't delete a claim that a StatefulSet was scaled up to, even if the pod doesn't exist yet", async () => {
    await using ns = await testNamespace(cluster, 'claims-scaled');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const [needed, spare] = [claim('data-db-2', ns.name), claim('data-db-3', ns.name)];
    await cluster.apply(needed, spare);
    await untilBound(cluster, ns.name);
    const operation = deleting(ns.name, [needed]);
    const plan = await planOf(product.worker, operation);
    // With OrderedReady, the pending first pod blocks the others. The claim template replaces the volume of
    // the same name.
    const db = statefulSet('db', { namespace: ns.name, replicas: 3 });
    const template = {
      metadata: { labels: { app: 'db' } },
      spec: { ...podSpec(mount('data-db-3')), nodeSelector: { no: 'node' } },
    };
    await cluster.apply({
      ...db,
      spec: { ...(db['spec'] as object), podManagementPolicy: 'OrderedReady', template },
    });
    assertInUse(await changedPlan(product.worker, operation, plan), /^StatefulSet db uses .*data-db-2/);
    await perform(product.worker, deleting(ns.name, [spare]));
    assert.deepEqual(product.changes(), [`DELETE PersistentVolumeClaim ${ns.name}/data-db-3`]);
  });

  test('deletes the claim of a failed Job, and of a workload that is being deleted', async () => {
    await using ns = await testNamespace(cluster, 'claims-done');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const data = claim('data-old-0', ns.name);
    const template = { spec: { ...podSpec(mount('data-old-0')), restartPolicy: 'Never' } };
    const metadata = { name: 'old', namespace: ns.name, finalizers: ['test.example/hold'] };
    await cluster.apply(
      data,
      {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name: 'old', namespace: ns.name },
        spec: { parallelism: 0, activeDeadlineSeconds: 1, template },
      },
      { ...deployment('old', ns.name, 'data-old-0', 0), metadata },
    );
    await cluster.must(['-n', ns.name, 'delete', 'deployment/old', '--wait=false']);
    await cluster.must(['-n', ns.name, 'wait', 'job/old', '--for=condition=Failed', '--timeout=60s']);
    await untilBound(cluster, ns.name);
    await perform(product.worker, deleting(ns.name, [data]));
    await exists(ns.name, 'pvc', 0);
    await cluster.must(['-n', ns.name, 'patch', 'deployment/old', '-p', '{"metadata":{"finalizers":null}}']);
  });

  test('deletes workloads with their claims only if no other pod uses the claims', async () => {
    await using ns = await testNamespace(cluster, 'claims-shared');
    await using product = await RecordedWorker.start(cluster, ns.name);
    // With this policy, deleting the set is enough to lose the claim.
    const db = statefulSet('db', { namespace: ns.name, whenDeleted: 'Delete' });
    const backup = deployment('backup', ns.name, 'data-db-0');
    await cluster.apply(db, backup);
    await exists(ns.name, 'pods', 2);
    await cluster.must(['-n', ns.name, 'wait', 'pods', '--all', '--for=condition=Ready', '--timeout=60s']);
    assertInUse(await planOf(product.worker, deleting(ns.name, [db])), /^Pod backup-\S+ uses .*data-db-0/);

    await perform(product.worker, deleting(ns.name, [db, backup]));
    await exists(ns.name, 'pvc', 0);
  });

  test('checks a claim again right before it is deleted', async (t) => {
    await using ns = await testNamespace(cluster, 'claims-late');
    const client = await clientOf(cluster.kubeconfig);
    t.after(() => client.dispose());
    const objects = [claim('data-old-0', ns.name)];
    await cluster.apply(...objects);
    await untilBound(cluster, ns.name);
    const plan = await planWith(client, deleting(ns.name, objects));
    await cluster.apply(pod('rescue', ns.name, mount('data-old-0')));
    await assert.rejects(runSteps(client, plan), { code: 'conflict', message: /^Pod rescue uses/ });
  });

  test("doesn't delete a claim if pods can't be listed", async () => {
    await using ns = await testNamespace(cluster, 'claims-denied');
    const data = claim('data-old-0', ns.name);
    await cluster.apply(data);
    await cluster.must([
      '-n',
      ns.name,
      'create',
      'role',
      'claims',
      '--verb=get,list,delete',
      '--resource=pvc',
    ]);
    await cluster.must([
      '-n',
      ns.name,
      'create',
      'rolebinding',
      'claims',
      '--role=claims',
      `--user=${ns.name}`,
    ]);
    await untilBound(cluster, ns.name);
    const client = await clientOf(await cluster.user(ns.name));
    try {
      const operation = deleting(ns.name, [data]);
      assertInUse(await planWith(client, operation), /list pods/);

      // Workloads that can't be listed don't prevent the deletion.
      await cluster.must(['-n', ns.name, 'create', 'role', 'pods', '--verb=list', '--resource=pods']);
      await cluster.must([
        '-n',
        ns.name,
        'create',
        'rolebinding',
        'pods',
        '--role=pods',
        `--user=${ns.name}`,
      ]);
      await untilRolesApply(cluster);
      await performWith(client, operation);
      await exists(ns.name, 'pvc', 0);
    } finally {
      client.dispose();
    }
  });
});
