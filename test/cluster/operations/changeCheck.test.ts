import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { commands } from '../../../src/commands.ts';
import { collectPermissions } from '../../../src/host/command.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../src/views/rows/rows.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { TestWorker } from '../../support/worker.ts';
import { deleting, RecordedWorker, simple, statefulSet, written } from './deleteSupport.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import { shellRequests } from '../../../src/features/shell/protocol.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { perform, planOf, riskCodes } from './commandSupport.ts';
import { untilReady } from '../controllers.ts';
import { untilRolesApply } from '../../../dev/cluster/roles.ts';
import { eventually } from '../../../dev/lib/waiting.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

const target = { context: 'recorded' };

describe('checks before a change', { concurrency: 3 }, () => {
  test('a read-only context rejects every change, and allows reading', async () => {
    await using namespace = await testNamespace(cluster, 'read-only');
    await cluster.apply(statefulSet('db', { namespace: namespace.name }));
    await using product = await RecordedWorker.start(cluster, namespace.name);
    const { client } = product.worker;
    const set = await eventually('the set has a row', async () =>
      (await client.request(stateRequests.sets)).find(({ namespace: name }) => name === namespace.name),
    );
    const { uid } = await eventually('the pod runs', async () => {
      const found = await cluster.get<{ metadata: { uid: string }; status: { phase: string } }>(
        'pod',
        'db-0',
        namespace.name,
      );
      return found?.status.phase === 'Running' && found.metadata;
    });
    const pod = { ...target, namespace: namespace.name, name: 'db-0', uid };
    const operation = { type: 'deletePods', pods: [pod] } as const;
    const confirmed = await planOf(product.worker, operation);

    for (const pattern of ['recorded', 'http://127.0.0.1:*']) {
      product.worker.settings = { ...product.worker.settings, readOnlyContexts: [pattern] };
      await client.configure();
      product.proxy.changes.splice(0);
      const shell = { id: 's', pod, container: undefined, columns: 80, rows: 24 };
      const rejected: Readonly<Record<string, Promise<unknown>>> = {
        plan: planOf(product.worker, {
          type: 'apply',
          objects: [written(simple('ConfigMap', 'a'))],
          namespace: namespace.name,
        }),
        run: client.request(planRequests.run, { target, operation, confirmed, id: 'r' }),
        shell: client.request(shellRequests.openShell, shell),
      };
      await Promise.allSettled(Object.values(rejected));
      for (const [name, change] of Object.entries(rejected))
        await assert.rejects(change, { code: 'forbidden', reason: 'ReadOnlyContext' }, name);
      assert.deepEqual(product.proxy.changes, []);
      await eventually('the window shows it', () => product.worker.state?.readOnly);
      assert.equal((await client.request(planRequests.readSet, { set })).spec?.replicas, 1);
    }
  });

  test('reports a missing permission, and lists the commands that menus must hide', async (t) => {
    await using namespace = await testNamespace(cluster, 'permissions');
    await cluster.apply(statefulSet('db', { namespace: namespace.name }));
    const user = `user-${namespace.name}`;
    const bind = [
      '-n',
      namespace.name,
      'create',
      'rolebinding',
      'view',
      '--clusterrole=view',
      `--user=${user}`,
    ];
    await cluster.must(bind);
    const kubeconfig = await cluster.user(user, [], namespace.name);
    const permissions = collectPermissions(commands);
    const worker = new TestWorker({ kubeconfig: [kubeconfig], protectedContexts: ['*'], permissions });
    try {
      await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
      const rows = await eventually('the set has a row', async () => {
        const all = await worker.all('sets');
        return all.some(({ type }) => type === 'statefulset') && all;
      });
      const { set } = rows.find(({ type }) => type === 'statefulset') as StatefulSetRow | DaemonSetRow;
      const scale = { type: 'scale', set, replicas: 2 } as const;
      const { plan, cluster: planned } = await worker.client.request(planRequests.plan, {
        target: set,
        operation: scale,
      });
      assert.ok(planned.isProtected);
      assert.equal(plan.risks[0]?.code, 'forbidden');
      assert.ok(plan.risks[0].message.includes(`patch statefulsets/scale in namespace ${namespace.name}.`));
      const denied = await eventually('menus are updated', () => worker.state?.denied?.[namespace.name]);
      assert.deepEqual(denied.toSorted(), [
        'create pods/exec',
        'create statefulsets.apps',
        'delete daemonsets.apps',
        'delete persistentvolumeclaims',
        'delete pods',
        'delete statefulsets.apps',
        'patch daemonsets.apps',
        'patch persistentvolumeclaims',
        'patch pods',
        'patch pods/ephemeralcontainers',
        'patch statefulsets.apps',
        'patch statefulsets.apps/scale',
      ]);
      await worker.all('nodes');
      assert.deepEqual(await eventually('node menus are updated', () => worker.state?.denied?.['']), [
        'patch nodes',
      ]);

      await cluster.must(bind.map((arg) => arg.replace('view', 'edit')));
      await untilRolesApply(cluster);
      const fresh = new TestWorker({ kubeconfig: [kubeconfig], permissions });
      t.after(() => fresh.dispose());
      await fresh.client.request(viewRequests.show, { view: 'sets', visible: true });
      await eventually('rows', async () => (await fresh.all('sets')).length > 1);
      assert.ok(!riskCodes(await planOf(fresh, scale)).includes('forbidden'));
      // No built-in role but cluster-admin allows debug containers.
      assert.deepEqual(await eventually('menus are updated', () => fresh.state?.denied?.[namespace.name]), [
        'patch pods/ephemeralcontainers',
      ]);
    } finally {
      worker.dispose();
    }
  });

  test('planning sends no write request, and each write request of a run has the UID of its object', async () => {
    await using space = await testNamespace(cluster, 'dry-run');
    const namespace = space.name;
    const db = statefulSet('db', { namespace, whenDeleted: 'Delete' });
    const web = statefulSet('web', { namespace, whenDeleted: 'Delete' });
    const expandable = JSON.stringify(db).replace('"accessModes"', '"storageClassName":"expandable",$&');
    await cluster.apply(expandableClass, JSON.parse(expandable) as object, web);
    await using _resizer = fakeResizer(cluster, namespace);
    await using product = await RecordedWorker.start(cluster, namespace);
    const { worker, proxy } = product;
    const set = { kind: 'StatefulSet', namespace, name: 'db' } as const;
    const pods = [{ namespace, name: 'db-0' }];
    const settled = async (): Promise<void> => {
      for (const { metadata } of await cluster.list('statefulsets', namespace))
        await untilReady(cluster, namespace, metadata.name);
    };

    await settled();
    await assert.rejects(perform(worker, { type: 'scale', set, replicas: 2 ** 31 }), { code: 'invalid' });
    proxy.changes.splice(0);
    const operations: readonly Operation[] = [
      { type: 'scale', set, replicas: 2 },
      { type: 'restart', sets: [set] },
      { type: 'rollBack', set },
      { type: 'hold', set },
      { type: 'continue', set, pods: 'all' },
      { type: 'debug', pod: { namespace, name: 'db-0' }, container: 'main', image: 'tools:1' },
      { type: 'deletePods', pods },
      { type: 'deletePods', pods, force: true },
      { type: 'drill', set },
      { type: 'grow', set, template: 'data', size: '2Mi' },
      // The node is already cordoned.
      { type: 'cordon', nodes: [{ name: 'cordoned-1' }], unschedulable: true },
      deleting(namespace, [web], 'pods'),
      { ...deleting(namespace, [db]), retainVolumes: true },
    ];
    for (const operation of operations) {
      await settled();
      await planOf(worker, operation);
      assert.deepEqual(proxy.changes.splice(0), [], operation.type);
      await perform(worker, operation);
      const writes = proxy.changes.splice(0).filter(({ method }) => method !== 'POST');
      assert.notDeepEqual(writes, [], operation.type);
      for (const { method, path, body } of writes)
        assert.ok(body.preconditions?.uid ?? body.metadata?.uid, `${operation.type}: ${method} ${path}`);
    }
  });
});
