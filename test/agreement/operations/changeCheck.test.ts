import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { commands } from '../../../src/commands.ts';
import { permissionsOf } from '../../../src/host/command.ts';
import type { DaemonSetRow, StatefulSetRow } from '../../../src/state/rows/rows.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually, TestWorker } from '../../support/worker.ts';
import { RecordedWorker, statefulSet } from './deleteSupport.ts';
import type { Permission } from '../../../src/kube/api/types.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { planRequests } from '../../../src/operations/plan/protocol.ts';
import { podRequests } from '../../../src/operations/pods/protocol.ts';
import { scaleRequests } from '../../../src/operations/scale/protocol.ts';
import { rolloutRequests } from '../../../src/operations/rollout/protocol.ts';
import { shellRequests } from '../../../src/features/shell/protocol.ts';
import { applyRequests } from '../../../src/operations/apply/protocol.ts';
import { deleteRequests } from '../../../src/operations/delete/protocol.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

const target = { context: 'recorded' };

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
  assert.equal(await client.request(planRequests.checkChange, { target, needs: [] }), false);

  for (const pattern of ['recorded', 'http://127.0.0.1:*']) {
    product.worker.settings = { ...product.worker.settings, readOnlyContexts: [pattern] };
    await client.configure();
    product.proxy.changes.splice(0);
    const where = await client.request(stateRequests.where);
    const object = { apiVersion: 'v1', kind: 'ConfigMap', name: 'a', namespace: undefined };
    const text = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n';
    const shell = { id: 's', pod, container: undefined, columns: 80, rows: 24 };
    const rejected: Readonly<Record<string, Promise<unknown>>> = {
      check: client.request(planRequests.checkChange, { target, needs: [] }),
      delete: client.request(podRequests.deletePod, { pod }),
      scale: client.request(scaleRequests.scaleSet, { set, from: 1, to: 0 }),
      restart: client.request(rolloutRequests.restartSet, { set, unready: [] }),
      shell: client.request(shellRequests.openShell, shell),
    };
    await Promise.allSettled(Object.values(rejected));
    for (const [name, change] of Object.entries(rejected))
      await assert.rejects(change, { code: 'forbidden', reason: 'ReadOnlyContext' }, name);
    const apply = { objects: [{ ...object, text }], where, dryRun: false, force: [] };
    const [outcome] = await client.request(applyRequests.apply, apply);
    assert.equal(outcome?.is === 'failed' && outcome.error.reason, 'ReadOnlyContext');
    assert.deepEqual(product.proxy.changes, []);
    await eventually('the window shows it', () => product.worker.state?.readOnly);
    assert.equal((await client.request(planRequests.setSpec, { set })).pods, 1);
  }
});

test('reports a missing permission, and lists the commands that menus must hide', async () => {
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
  const permissions = permissionsOf(commands);
  const worker = new TestWorker({ kubeconfig: [kubeconfig], protectedContexts: ['*'], permissions });
  try {
    await worker.client.request(stateRequests.show, { view: 'sets', visible: true });
    const rows = await eventually('the set has a row', async () => {
      const all = await worker.all('sets');
      return all.some(({ kind }) => kind === 'statefulset') && all;
    });
    const { set } = rows.find(({ kind }) => kind === 'statefulset') as StatefulSetRow | DaemonSetRow;
    const check = (...needs: readonly Permission[]): Promise<boolean> =>
      worker.client.request(planRequests.checkChange, { target: set, needs });
    assert.equal(await check(), true, 'protected');
    const list = { verb: 'list', resource: 'pods', namespace: namespace.name };
    const scale = { verb: 'patch', group: 'apps', resource: 'statefulsets', subresource: 'scale' };
    assert.equal(await check(list), true);
    await assert.rejects(check(list, { ...scale, namespace: namespace.name }), {
      code: 'forbidden',
      message: `You don't have permission to patch statefulsets/scale in namespace ${namespace.name}.`,
    });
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
      'patch statefulsets.apps',
      'patch statefulsets.apps/scale',
    ]);
    await worker.all('nodes');
    assert.deepEqual(await eventually('node menus are updated', () => worker.state?.denied?.['']), [
      'patch nodes',
    ]);

    await cluster.must(bind.map((arg) => arg.replace('view', 'edit')));
    await eventually('edit is allowed', async () => {
      const fresh = new TestWorker({ kubeconfig: [kubeconfig], permissions });
      try {
        await fresh.client.request(stateRequests.show, { view: 'sets', visible: true });
        await eventually('rows', async () => (await fresh.all('sets')).length > 1);
        await fresh.client.request(planRequests.checkChange, {
          target: { context: set.context },
          needs: [{ ...scale, namespace: namespace.name }],
        });
        return fresh.state?.denied?.[namespace.name] === undefined;
      } catch {
        return false;
      } finally {
        fresh.dispose();
      }
    });
  } finally {
    worker.dispose();
  }
});

test('a dry run is validated by the server and changes nothing', async () => {
  await using namespace = await testNamespace(cluster, 'dry-run');
  await cluster.apply(statefulSet('db', { namespace: namespace.name }));
  await using product = await RecordedWorker.start(cluster, namespace.name);
  const { client } = product.worker;
  const set = await eventually('the set has a row', async () =>
    (await client.request(stateRequests.sets)).find(({ namespace: name }) => name === namespace.name),
  );
  const live = async (): Promise<unknown> => {
    const { metadata, spec } = await client
      .request(rolloutRequests.revisions, { set })
      .then(() =>
        cluster.get<{ metadata: { generation: number }; spec: unknown }>('statefulset', 'db', namespace.name),
      )
      .then((found) => found ?? assert.fail());
    return [metadata.generation, spec];
  };
  const before = await live();
  await client.request(scaleRequests.scaleSet, { set, from: 1, to: 3, dryRun: true });
  await client.request(rolloutRequests.restartSet, { set, unready: [], dryRun: true });
  const uids = (): Promise<string> =>
    cluster.must([
      '-n',
      namespace.name,
      'get',
      'pods,statefulsets',
      '-o',
      'jsonpath={.items[*].metadata.uid}',
    ]);
  const uid = await cluster.must(['-n', namespace.name, 'get', 'pod/db-0', '-o', 'jsonpath={.metadata.uid}']);
  const all = await uids();
  const pod = { ...target, namespace: namespace.name, name: 'db-0', uid };
  await client.request(podRequests.deletePod, { pod, dryRun: true });
  await client.request(podRequests.deletePod, { pod, force: true, dryRun: true });
  await client.request(deleteRequests.orphanPods, { set, dryRun: true });
  const { plan } = await product.plan([{ ...set, apiVersion: 'apps/v1', text: '' }]);
  await client.request(deleteRequests.delete, { plan, claims: 'delete', id: 'test', dryRun: true });
  assert.equal(await uids(), all);
  assert.deepEqual(await live(), before);
  await assert.rejects(client.request(scaleRequests.scaleSet, { set, from: 1, to: -1, dryRun: true }), {
    code: 'invalid',
  });
  await client.request(scaleRequests.scaleSet, { set, from: 1, to: 2 });
  assert.notDeepEqual(await live(), before);
});
