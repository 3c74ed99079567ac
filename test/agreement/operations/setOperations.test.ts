import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import {
  listRevisions,
  rollBack,
  deleteUnready,
  restartSet,
} from '../../../src/operations/rollout/rollout.worker.ts';
import { changeText } from '../../../src/operations/plan/changeText.ts';
import { readSetSpec } from '../../../src/operations/plan/sets.worker.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../support/worker.ts';
import { clientOf } from '../support.ts';
import { statefulSet } from './deleteSupport.ts';
import { scaleSet } from '../../../src/operations/scale/scale.worker.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await cluster.stop();
});

interface Live {
  readonly metadata: { readonly uid: string };
  readonly spec: { readonly replicas: number };
  readonly status: { readonly readyReplicas?: number };
}

const live = async (namespace: string): Promise<Live> => {
  const found = await cluster.get<Live>('statefulset', 'db', namespace);
  assert.ok(found);
  return found;
};

async function create(namespace: string): Promise<SetRef> {
  await cluster.apply(statefulSet('db', { namespace, replicas: 3 }));
  await eventually('3 pods are ready', async () => (await live(namespace)).status.readyReplicas === 3);
  const { uid } = (await live(namespace)).metadata;
  return { context: '', kind: 'StatefulSet', namespace, name: 'db', uid };
}

test("scales a set only if it hasn't changed since the confirmation", async () => {
  await using namespace = await testNamespace(cluster, 'scale');
  const set = await create(namespace.name);
  const autoscale = ['-n', namespace.name, 'autoscale', 'statefulset/db', '--min=1', '--max=5'];
  await cluster.must([...autoscale, '--name=load']);
  const { pods, claimTemplates, deletesClaims, autoscaler } = await readSetSpec(client, set);
  assert.deepEqual([pods, claimTemplates, deletesClaims, autoscaler], [3, ['data'], false, 'load']);
  await cluster.must(['-n', namespace.name, 'delete', 'hpa', 'load']);

  await scaleSet(client, set, { from: 3, to: 1 });
  assert.equal((await live(namespace.name)).spec.replicas, 1);
  await assert.rejects(scaleSet(client, set, { from: 3, to: 0 }), { code: 'conflict' });
  const successor = { ...set, uid: '00000000-0000-0000-0000-000000000000' };
  await assert.rejects(scaleSet(client, successor, { from: 1, to: 0 }), { code: 'conflict' });
  await assert.rejects(restartSet(client, successor), { code: 'conflict' });
  assert.equal((await live(namespace.name)).spec.replicas, 1);
});

test('restarts all pods', async () => {
  await using namespace = await testNamespace(cluster, 'restart');
  const set = await create(namespace.name);
  const uids = async (): Promise<readonly string[]> =>
    (await cluster.list('pods', namespace.name)).map(({ metadata }) => metadata.uid);
  const before = await uids();
  await restartSet(client, set);
  await eventually('all pods are new and ready', async () => {
    const now = await uids();
    const { readyReplicas } = (await live(namespace.name)).status;
    return now.length === 3 && readyReplicas === 3 && !now.some((uid) => before.includes(uid));
  });
});

test("doesn't delete pods that have become ready", async () => {
  await using namespace = await testNamespace(cluster, 'recovered');
  const set = await create(namespace.name);
  const pod = async (): Promise<string> =>
    cluster.must(['-n', namespace.name, 'get', 'pod/db-0', '-o', 'jsonpath={.metadata.uid}']);
  const uid = await pod();
  await deleteUnready(client, set, [{ context: '', namespace: namespace.name, name: 'db-0', uid }]);
  assert.equal(await pod(), uid);
  const deleted = ['-n', namespace.name, 'get', 'pod/db-0', '-o', 'jsonpath={.metadata.deletionTimestamp}'];
  assert.equal(await cluster.must(deleted), '');
});

test('lists revisions with their pods, and rolls back to an earlier revision', async () => {
  await using namespace = await testNamespace(cluster, 'revisions');
  const set = await create(namespace.name);
  const image = async (): Promise<string> => {
    const path = 'jsonpath={.spec.template.spec.containers[0].image}';
    return cluster.must(['-n', namespace.name, 'get', 'statefulset/db', '-o', path]);
  };
  await cluster.must(['-n', namespace.name, 'set', 'image', 'statefulset/db', 'main=main:2']);
  const revisions = await eventually('all pods run the new revision', async () => {
    const found = await listRevisions(client, set);
    return found.length === 2 && found[0]?.pods.length === 3 ? found : undefined;
  });
  assert.deepEqual(
    revisions.map(({ number, images, pods, changes }) => [number, images, pods.length, changeText(changes)]),
    [
      [2, ['main:2'], 3, 'main: image main → main:2'],
      [1, ['main'], 0, ''],
    ],
  );
  const [from = '', to = ''] = revisions.map(({ name }) => name);
  await assert.rejects(rollBack(client, set, { from: to, to }), { code: 'conflict' });
  await rollBack(client, set, { from, to });
  assert.equal(await image(), 'main');
  await assert.rejects(rollBack(client, set, { from, to: 'db-none' }), { code: 'not-found' });
});
