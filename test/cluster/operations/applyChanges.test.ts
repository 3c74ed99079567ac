import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { changeText } from '../../../src/plans/model/changeText.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { clientOf } from '../support.ts';
import type { ManifestObject } from '../../../src/kube/api/types.ts';
import { applying, performWith, planWith, runSteps, verdicts } from './clientSupport.ts';
import { effectsOn, keptNames, stepLabels } from './commandSupport.ts';
import { untilReady } from '../controllers.ts';

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await cluster.stop();
});

interface Options {
  readonly replicas?: number;
  readonly image?: string;
  readonly serviceName?: string;
  readonly storage?: string;
  readonly app?: string;
}

function database(namespace: string, options: Options = {}): ManifestObject & { namespace: string } {
  const { replicas = 5, image = 'postgres:17', serviceName = 'db', storage = '1Mi', app = 'db' } = options;
  const text = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: ${replicas}
  serviceName: ${serviceName}
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: ${app}}}
  template:
    metadata: {labels: {app: ${app}}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - {name: db, image: '${image}'}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: ${storage}}}}
`;
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', namespace, text };
}

type Namespaced = ManifestObject & { namespace: string };

const plan = (object: Namespaced) => planWith(client, applying(object.namespace, object));
const apply = (object: Namespaced) => performWith(client, applying(object.namespace, object));

describe('Apply', { concurrency: 4 }, () => {
  test('describes changed fields, and predicts what happens to the pods', async () => {
    await using ns = await testNamespace(cluster, 'changes');
    await apply(database(ns.name, { replicas: 3 }));
    await untilReady(cluster, ns.name, 'db');
    const textOf = async (object: Namespaced): Promise<string> =>
      changeText((await plan(object)).effects.find(({ kind }) => kind === object.kind)?.changes ?? []);

    const fewer = database(ns.name, { replicas: 1 });
    assert.equal(await textOf(fewer), 'replicas 3 → 1');
    assert.deepEqual(effectsOn('Pod', await plan(fewer)), ['delete db-1', 'delete db-2']);
    assert.deepEqual(keptNames(await plan(fewer)), ['data-db-1', 'data-db-2']);
    const same = database(ns.name, { replicas: 3 });
    const shifted = { ...same, text: same.text.replace('spec:', 'spec:\n  ordinals: {start: 1}') };
    assert.deepEqual(effectsOn('Pod', await plan(shifted)), ['create db-3', 'delete db-0']);
    const newer = database(ns.name, { replicas: 3, image: 'postgres:18' });
    assert.equal(await textOf(newer), 'db: image postgres:17 → postgres:18');
    assert.deepEqual(effectsOn('Pod', await plan(newer)), [
      'recreate db-0',
      'recreate db-1',
      'recreate db-2',
    ]);

    const secret = (value: string): Namespaced => ({
      apiVersion: 'v1',
      kind: 'Secret',
      name: 'db',
      namespace: ns.name,
      text: `apiVersion: v1\nkind: Secret\nmetadata: {name: db, labels: {a: '${value}'}}\nstringData: {password: ${value}}\n`,
    });
    await apply(secret('old'));
    assert.equal(await textOf(secret('new')), 'labels.a; data.password', 'shows no values');
  });

  test('re-creates a StatefulSet to change immutable fields, without restarting its pods', async () => {
    await using ns = await testNamespace(cluster, 'immutable');
    const uids = async (): Promise<string> =>
      (await cluster.list('pods', ns.name)).map(({ metadata }) => metadata.uid).join(' ');
    await apply(database(ns.name, { replicas: 2 }));
    await untilReady(cluster, ns.name, 'db');
    const before = await uids();

    const next = database(ns.name, { replicas: 2, serviceName: 'other', storage: '2Mi' });
    assert.deepEqual(stepLabels(await plan(database(ns.name, { replicas: 3 }))), ['apply StatefulSet db']);
    await assert.rejects(plan(database(ns.name, { app: 'x' })), /selector/);
    const done = await apply(next);
    assert.deepEqual(stepLabels(done), ['recreateSet StatefulSet db', 'apply StatefulSet db']);
    assert.deepEqual([effectsOn('StatefulSet', done), effectsOn('Pod', done)], [['recreate db'], []]);
    assert.deepEqual((await plan(next)).steps, []);
    assert.equal(await uids(), before);
  });

  test("doesn't re-create a StatefulSet that was changed in the meantime", async () => {
    await using ns = await testNamespace(cluster, 'stale');
    await apply(database(ns.name, { replicas: 2 }));
    const operation = applying(ns.name, database(ns.name, { serviceName: 'other' }));
    const stale = await planWith(client, operation);
    await cluster.must(['-n', ns.name, 'scale', 'statefulset/db', '--replicas=3']);
    await assert.rejects(runSteps(client, stale), { code: 'conflict' });
    const now = ['-n', ns.name, 'get', 'statefulset/db', '-o', 'jsonpath={.metadata.uid} {.spec.replicas}'];
    assert.equal(await cluster.must(now), `${stale.steps[0]?.object.uid} 3`);
  });

  test("re-creating a StatefulSet keeps fields that the manifest doesn't set", async () => {
    await using ns = await testNamespace(cluster, 'owners');
    const withoutReplicas = (options: Options): Namespaced => {
      const object = database(ns.name, options);
      return { ...object, text: object.text.replace(/ {2}replicas:.*\n/, '') };
    };
    const next = withoutReplicas({ serviceName: 'other' });
    await apply(withoutReplicas({}));
    await cluster.must(['-n', ns.name, 'scale', 'statefulset/db', '--replicas=3']);
    await cluster.must(['-n', ns.name, 'rollout', 'restart', 'statefulset/db']);
    await untilReady(cluster, ns.name, 'db');
    await apply(next);
    assert.deepEqual(verdicts(await plan(next)), ['unchanged']);
    const replicas = ['-n', ns.name, 'get', 'statefulset/db', '-o', 'jsonpath={.spec.replicas}'];
    assert.equal(await cluster.must(replicas), '3');
  });
});
