import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { diffAll } from '../../../src/operations/apply/diff.worker.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { clientOf } from '../support.ts';
import type { ManifestObject } from '../../../src/kube/api/types.ts';
import { applying, performWith, planWith, verdicts } from './clientSupport.ts';

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await cluster.stop();
});

/**
 * Returns manifests for a CustomResourceDefinition `Backup` and for one of its resources. Each call uses its
 * own API group.
 */
function backups(namespace: string) {
  const group = `${crypto.randomUUID().slice(0, 8)}.example.com`;
  const definition = (properties: string): ManifestObject => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    name: `backups.${group}`,
    namespace: undefined,
    text: `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: backups.${group}}
spec:
  group: ${group}
  scope: Namespaced
  names: {kind: Backup, plural: backups}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {${properties}}}}}}
`,
  });
  const resource = (spec: string): ManifestObject => ({
    apiVersion: `${group}/v1`,
    kind: 'Backup',
    name: 'nightly',
    namespace,
    text: `apiVersion: ${group}/v1\nkind: Backup\nmetadata: {name: nightly, namespace: ${namespace}}\nspec: {${spec}}\n`,
  });
  const remove = () => cluster.must(['delete', 'crd', '--ignore-not-found', `backups.${group}`]);
  return { definition, resource, [Symbol.asyncDispose]: async () => void (await remove()) };
}

test('applies a CustomResourceDefinition and one of its resources from one manifest, in any order', async () => {
  await using ns = await testNamespace(cluster, 'crd');
  await using backup = backups(ns.name);
  const objects = [backup.resource('at: midnight'), backup.definition('at: {type: string}')];
  const run = async (dryRun: boolean, these = objects) =>
    verdicts(await (dryRun ? planWith : performWith)(client, applying(ns.name, ...these)));
  assert.deepEqual(await run(true), ['deferred', 'created']);
  const { comparisons: compared } = await diffAll(client, objects, { defaultNamespace: ns.name });
  assert.deepEqual(verdicts({ outcomes: compared.map(({ outcome }) => outcome) }), ['deferred', 'created']);
  assert.match(compared[0]?.after ?? '', /at: midnight/);
  await run(false);
  assert.deepEqual(await run(true), ['unchanged', 'unchanged']);

  // Change the definition, and apply it together with a resource that uses the new field.
  const changed = [
    backup.resource('at: noon, keep: 3'),
    backup.definition('at: {type: string}, keep: {type: integer}'),
  ];
  assert.deepEqual(await run(true, changed), ['deferred', 'configured']);
  await run(false, changed);
  assert.deepEqual(await run(true, changed), ['unchanged', 'unchanged']);

  // If the definition doesn't change, an invalid resource is reported before anything is applied.
  const wrong = [backup.resource('at: noon, keep: many'), ...changed.slice(1)];
  assert.match((await run(true, wrong))[0] ?? '', /keep/);
});

test('applies a resource after its definition was re-created with another scope', async () => {
  await using ns = await testNamespace(cluster, 'crd-scope');
  await using backup = backups(ns.name);
  const [resource, definition] = [backup.resource(''), backup.definition('')];
  const assertApplies = async (...objects: readonly ManifestObject[]): Promise<void> => {
    await performWith(client, applying(ns.name, ...objects));
    assert.deepEqual(verdicts(await planWith(client, applying(ns.name, ...objects))), [
      'unchanged',
      'unchanged',
    ]);
  };
  await assertApplies(definition, resource);
  await cluster.must(['delete', 'crd', definition.name]);
  const text = (object: ManifestObject, from: string, to: string): ManifestObject => ({
    ...object,
    text: object.text.replace(from, to),
  });
  const clusterWide = [
    text(definition, 'Namespaced', 'Cluster'),
    text({ ...resource, namespace: undefined }, `, namespace: ${ns.name}`, ''),
  ];
  await assertApplies(...clusterWide);
});

test('a dry run reports custom resources without a CustomResourceDefinition', async () => {
  await using ns = await testNamespace(cluster, 'no-crd');
  await using backup = backups(ns.name);
  await performWith(client, applying(ns.name, backup.definition('')));
  const other = { ...backup.resource(''), kind: 'Restore' };
  const { outcomes } = await planWith(client, applying(ns.name, other, backup.definition('')));
  assert.equal(outcomes?.[0]?.type, 'failed');
});
