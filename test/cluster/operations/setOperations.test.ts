import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { changeText } from '../../../src/plans/model/changeText.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { clientOf } from '../support.ts';
import { statefulSet } from './deleteSupport.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { listRevisions } from '../../../src/operations/rollout/serve.worker.ts';
import { performWith, planWith, runSteps } from './clientSupport.ts';
import { effectsOn, keptNames, riskCodes } from './commandSupport.ts';
import { types } from '../../../src/plans/model/item.ts';
import { plannedStep } from '../../../src/plans/plan.worker.ts';
import { untilReady } from '../controllers.ts';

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
  const { uid } = (await untilReady(cluster, namespace, 'db')).metadata;
  return { context: '', kind: 'StatefulSet', namespace, name: 'db', uid };
}

describe('operations on a StatefulSet', { concurrency: 4 }, () => {
  test("scales a set only if it hasn't changed since the confirmation", async () => {
    await using namespace = await testNamespace(cluster, 'scale');
    const set = await create(namespace.name);
    const autoscale = ['-n', namespace.name, 'autoscale', 'statefulset/db', '--min=1', '--max=5'];
    await cluster.must([...autoscale, '--name=load']);
    const toZero = { type: 'scale', set, replicas: 0 } as const;
    const stale = await planWith(client, toZero);
    assert.deepEqual(riskCodes(stale), ['no-ready-pod', 'autoscaler']);
    await cluster.must(['-n', namespace.name, 'delete', 'hpa', 'load']);

    const plan = await performWith(client, { type: 'scale', set, replicas: 1 });
    assert.deepEqual(effectsOn('Pod', plan), ['delete db-1', 'delete db-2']);
    assert.deepEqual(keptNames(plan), ['data-db-1', 'data-db-2']);
    await assert.rejects(runSteps(client, stale), { code: 'conflict' });
    assert.equal((await live(namespace.name)).spec.replicas, 1);
  });

  test('restarts all pods', async () => {
    await using namespace = await testNamespace(cluster, 'restart');
    const set = await create(namespace.name);
    const uids = async (): Promise<readonly string[]> =>
      (await cluster.list('pods', namespace.name)).map(({ metadata }) => metadata.uid);
    const before = await uids();
    const plan = await performWith(client, { type: 'restart', sets: [set] });
    assert.deepEqual(effectsOn('Pod', plan), ['recreate db-0', 'recreate db-1', 'recreate db-2']);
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
    const object = { ...types.Pod, namespace: namespace.name, name: 'db-0', uid };
    const steps = [
      { type: 'deletePod', extra: false, object, after: { ...set, ...types.StatefulSet } } as const,
    ].map(plannedStep);
    const operation = { type: 'unblock', set } as const;
    await runSteps(client, { ...(await planWith(client, operation)), steps, risks: [] });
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
      revisions.map(({ number, images, pods, changes }) => [
        number,
        images,
        pods.length,
        changeText(changes),
      ]),
      [
        [2, ['main:2'], 3, 'main: image main → main:2'],
        [1, ['main'], 0, ''],
      ],
    );
    const [current, previous] = revisions.map(({ name }) => name);
    for (const revision of [current, 'db-none'])
      assert.deepEqual(riskCodes(await planWith(client, { type: 'rollBack', set, revision })), [
        'no-revision',
      ]);
    await performWith(client, { type: 'rollBack', set, revision: previous });
    assert.equal(await image(), 'main');
  });

  test('a rollback lists only the fields that differ, although revisions have their keys in another order', async () => {
    await using namespace = await testNamespace(cluster, 'key-order');
    const set = await create(namespace.name);
    const kubectl = (...args: readonly string[]) => cluster.must(['-n', namespace.name, ...args]);
    const tolerations = [{ key: 'a', operator: 'Exists', effect: 'NoSchedule' }];
    await kubectl(
      'patch',
      'statefulset/db',
      '-p',
      JSON.stringify({ spec: { template: { spec: { tolerations } } } }),
    );
    await untilReady(cluster, namespace.name, 'db');
    await kubectl('set', 'image', 'statefulset/db', 'main=main:2');
    await eventually('all pods run the new revision', async () => {
      const found = await listRevisions(client, set);
      return found.length === 3 && found[0]?.pods.length === 3;
    });
    await untilReady(cluster, namespace.name, 'db');
    assert.deepEqual(
      (await listRevisions(client, set)).map(({ rollbackChanges }) => changeText(rollbackChanges)),
      ['', 'main: image main:2 → main', 'main: image main:2 → main; tolerations removed'],
    );
    const { effects } = await planWith(client, { type: 'rollBack', set });
    const texts = new Set(effects.map(({ changes = [] }) => changeText(changes)));
    assert.deepEqual([...texts], ['main: image main:2 → main']);
  });
});
