import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { applyAll } from '../../../src/operations/apply/apply.worker.ts';
import { kustomize } from '../../../src/operations/apply/kustomize.worker.ts';
import { planReplace, replaceSet } from '../../../src/operations/volumes/replaceSet.worker.ts';
import { changeText } from '../../../src/operations/plan/changeText.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { clientOf, eventually } from '../support.ts';
import type { ManifestObject } from '../../../src/kube/api/types.ts';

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

const apply = async (object: ManifestObject & { namespace: string }, dryRun = false) =>
  (await applyAll(client, [object], { dryRun, force: false, defaultNamespace: object.namespace }))[0];

test('describes changes in words and numbers', async () => {
  await using ns = await testNamespace(cluster, 'changes');
  await apply(database(ns.name));
  const textOf = async (object: ManifestObject & { namespace: string }): Promise<string> => {
    const outcome = await apply(object, true);
    return outcome && 'changes' in outcome ? changeText(outcome.changes ?? []) : JSON.stringify(outcome);
  };
  assert.equal(
    await textOf(database(ns.name, { replicas: 2 })),
    'replicas 5 → 2: db-4, db-3, db-2 will be deleted, but volume claims are kept',
  );
  const shifted = database(ns.name);
  assert.equal(
    await textOf({ ...shifted, text: shifted.text.replace('spec:', 'spec:\n  ordinals: {start: 2}') }),
    'db-1, db-0 will be deleted, but volume claims are kept; ordinals',
  );
  assert.equal(
    await textOf(database(ns.name, { image: 'postgres:18' })),
    'db: image postgres:17 → postgres:18; rolling update of 5 pods',
  );

  const secret = (value: string): ManifestObject & { namespace: string } => ({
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
  await eventually('both pods exist', async () => (await uids()).split(' ').length === 2);
  const before = await uids();

  const next = database(ns.name, { replicas: 2, serviceName: 'other', storage: '2Mi' });
  assert.equal((await apply(next, true))?.is, 'failed');
  assert.equal(await planReplace(client, database(ns.name, { replicas: 3 })), undefined, 'nothing immutable');
  await assert.rejects(planReplace(client, database(ns.name, { app: 'x' })), /selector/);
  const plan = (await planReplace(client, next)) ?? assert.fail();
  assert.deepEqual(plan.fields, ['serviceName', 'volumeClaimTemplates']);
  await replaceSet(client, plan.set, plan.manifest);
  assert.equal((await apply(next, true))?.is, 'unchanged');
  assert.equal(await uids(), before);
});

test("doesn't re-create a StatefulSet that was changed in the meantime", async () => {
  await using ns = await testNamespace(cluster, 'stale');
  await apply(database(ns.name, { replicas: 2 }));
  const plan = (await planReplace(client, database(ns.name, { serviceName: 'other' }))) ?? assert.fail();
  await cluster.must(['-n', ns.name, 'scale', 'statefulset/db', '--replicas=3']);
  await assert.rejects(replaceSet(client, plan.set, plan.manifest), { code: 'conflict' });
  const now = ['-n', ns.name, 'get', 'statefulset/db', '-o', 'jsonpath={.metadata.uid} {.spec.replicas}'];
  assert.equal(await cluster.must(now), `${plan.set.uid} 3`);
});

test("re-creating a StatefulSet keeps fields that the manifest doesn't set", async () => {
  await using ns = await testNamespace(cluster, 'owners');
  const withoutReplicas = (options: Options): ManifestObject & { namespace: string } => {
    const object = database(ns.name, options);
    return { ...object, text: object.text.replace(/ {2}replicas:.*\n/, '') };
  };
  const next = withoutReplicas({ serviceName: 'other' });
  await apply(withoutReplicas({}));
  await cluster.must(['-n', ns.name, 'scale', 'statefulset/db', '--replicas=3']);
  await cluster.must(['-n', ns.name, 'rollout', 'restart', 'statefulset/db']);
  const plan = (await planReplace(client, next)) ?? assert.fail();
  await replaceSet(client, plan.set, plan.manifest);
  assert.equal((await apply(next))?.is, 'unchanged');
  const replicas = ['-n', ns.name, 'get', 'statefulset/db', '-o', 'jsonpath={.spec.replicas}'];
  assert.equal(await cluster.must(replicas), '3');
});

test("builds a kustomization with the user's kubectl", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-kustomize-'));
  try {
    await writeFile(join(folder, 'kustomization.yaml'), 'resources: [a.yaml]\nnamePrefix: shop-\n');
    await writeFile(join(folder, 'a.yaml'), 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n');

    const env = { PATH: dirname(cluster.kubectlPath) };
    assert.match(await kustomize(folder, env), /name: shop-a/);
    await writeFile(join(folder, 'kustomization.yaml'), 'resources: [missing.yaml]\n');
    await assert.rejects(kustomize(folder, env), { code: 'invalid', message: /missing\.yaml/ });
    await assert.rejects(kustomize(folder, { PATH: '' }), { code: 'not-found' });
  } finally {
    await rm(folder, { recursive: true });
  }
});
