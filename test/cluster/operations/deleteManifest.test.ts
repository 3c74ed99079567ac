import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import {
  claim,
  definition,
  gadget,
  RecordedWorker,
  service,
  simple,
  statefulSet,
  volume,
  deleting,
  type Manifest,
} from './deleteSupport.ts';
import {
  changedPlan,
  effectsOn,
  keptNames,
  lostNames,
  perform,
  planOf,
  riskCodes,
  stepLabels,
} from './commandSupport.ts';
import { planWith, runSteps } from './clientSupport.ts';
import { clientOf } from '../support.ts';
import { untilReady } from '../controllers.ts';

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
after(() => {
  client.dispose();
  return cluster.stop();
});

const create = cluster.create.bind(cluster);

/** Maps the names of claims to their UIDs. Omits claims that are being deleted. */
async function claims(namespace: string): Promise<Readonly<Record<string, string>>> {
  return Object.fromEntries(
    (await cluster.list('pvc', namespace))
      .filter((one) => !one.metadata.deletionTimestamp)
      .map(({ metadata: { name, uid } }) => [name, uid]),
  );
}

describe('Delete Manifest Objects', { concurrency: 6 }, () => {
  test('keeps all claims and volumes when the user chooses Keep Claims', async () => {
    await using ns = await testNamespace(cluster, 'keep');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const disk = volume(`disk-${ns.name}`);
    const objects = [disk, service('db'), claim('backup'), statefulSet('db', { mounts: 'backup' })];
    await create(ns.name, ...objects);
    try {
      await untilReady(cluster, ns.name, 'db');
      const before = await claims(ns.name);
      assert.deepEqual(Object.keys(before).sort(), ['backup', 'data-db-0']);
      const plan = await perform(product.worker, deleting(ns.name, objects, 'data'));
      assert.deepEqual(keptNames(plan), ['backup', 'data-db-0', disk.metadata.name]);
      assert.deepEqual(lostNames(plan), []);
      assert.deepEqual(product.changes(), [
        `DELETE StatefulSet ${ns.name}/db`,
        `DELETE Service ${ns.name}/db`,
      ]);
      assert.deepEqual(await claims(ns.name), before);
      assert.ok(await cluster.get('pv', disk.metadata.name));

      // Claims that were kept remain visible.
      await product.worker.client.show('sets', true);
      const namespace = await eventually('the namespace has a row', async () =>
        (await product.worker.children('sets')).find(
          (row) => row.type === 'namespace' && row.name === ns.name,
        ),
      );
      const rows = await eventually('both claims have rows', async () => {
        const all: readonly Row[] = await product.worker.all('sets', namespace.key);
        return all.length === 3 && all;
      });
      assert.deepEqual(
        rows.map((row) => present(row).label),
        ['Retained volumes', 'backup', 'data-db-0'],
      );

      assert.deepEqual((await planOf(product.worker, deleting(ns.name, objects, 'data'))).steps, []);
      const rest = await perform(product.worker, deleting(ns.name, objects));
      assert.deepEqual(lostNames(rest), ['backup', 'data-db-0']);
      assert.deepEqual(await claims(ns.name), {});
      assert.deepEqual(
        (await planOf(product.worker, deleting(ns.name, objects))).steps,
        [],
        'nothing is left',
      );
    } finally {
      await cluster.delete('pv', disk.metadata.name);
    }
  });

  test('keeps the claims even if the retention policy of the StatefulSet would delete them', async () => {
    await using ns = await testNamespace(cluster, 'retain');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const objects = [simple('Namespace', ns.name), statefulSet('db', { replicas: 2, whenDeleted: 'Delete' })];
    await create(ns.name, objects[1] as Manifest);
    await untilReady(cluster, ns.name, 'db');
    // Scaling down leaves a claim without a pod. The controller doesn't remove the owner references of this
    // claim.
    await cluster.must(['-n', ns.name, 'scale', 'statefulset', 'db', '--replicas=1']);
    await untilReady(cluster, ns.name, 'db');
    const before = await claims(ns.name);
    assert.equal(Object.keys(before).length, 2);
    const plan = await perform(product.worker, deleting(ns.name, objects, 'data'));
    assert.deepEqual(stepLabels(plan), ['retainClaims StatefulSet db', 'delete StatefulSet db']);
    assert.deepEqual(keptNames(plan), ['data-db-0', 'data-db-1', ns.name]);
    const changes = product.changes();
    assert.equal(changes[0], `PATCH StatefulSet ${ns.name}/db`);
    assert.deepEqual(
      changes.filter((change) => change.startsWith('DELETE')),
      [`DELETE StatefulSet ${ns.name}/db`],
    );
    // The garbage collector deletes objects whose owner no longer exists.
    const owners = await cluster.must(['-n', ns.name, 'get', 'pvc', '-o', 'jsonpath={..ownerReferences}']);
    assert.equal(owners, '');
    assert.deepEqual(await claims(ns.name), before);
  });

  test("lists the objects that are deleted together with a CustomResourceDefinition, and skips kinds that don't exist", async () => {
    await using ns = await testNamespace(cluster, 'crd');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const group = `${ns.name}.example.com`;
    const objects = [definition(group), gadget(group, 'one'), gadget('missing.example.com', 'two')];
    await cluster.apply(definition(group));
    try {
      await create(ns.name, gadget(group, 'one'), gadget(group, 'other'));
      // This claim belongs to an operator's resource.
      const owner = await cluster.get<{ metadata: { uid: string } }>(`gadgets.${group}`, 'one', ns.name);
      const reference = { apiVersion: `${group}/v1`, kind: 'Gadget', name: 'one', uid: owner?.metadata.uid };
      await create(ns.name, claim('owned', undefined, { ownerReferences: [reference] }));

      await eventually('the claim is bound', async () => {
        const owned = await cluster.get<{ status: { phase: string } }>('pvc', 'owned', ns.name);
        return owned?.status.phase === 'Bound';
      });
      await create(ns.name, simple('ConfigMap', 'settings'));

      const all = await planOf(product.worker, deleting(ns.name, objects));
      assert.deepEqual(effectsOn('Gadget', all), ['delete one', 'delete other']);
      assert.deepEqual(lostNames(all), ['other', 'owned']);
      assert.ok(riskCodes(all).includes('unknown-kind'));
      const plan = await perform(
        product.worker,
        deleting(ns.name, [...objects, simple('ConfigMap', 'settings')], 'data'),
      );
      assert.deepEqual(keptNames(plan), [`gadgets.${group}`, 'one', 'owned']);
      assert.deepEqual(product.changes(), [`DELETE ConfigMap ${ns.name}/settings`]);
      assert.deepEqual(Object.keys(await claims(ns.name)), ['owned']);
    } finally {
      await cluster.delete('crd', `gadgets.${group}`);
    }
  });

  test("keeps a namespace with a claim that the confirmation didn't list", async () => {
    await using ns = await testNamespace(cluster, 'new-claim');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const operation = deleting(ns.name, [simple('Namespace', ns.name)]);
    const plan = await planOf(product.worker, operation);
    await create(ns.name, claim('late'));
    const changed = await changedPlan(product.worker, operation, plan);
    assert.match(
      findRefusal(changed)?.message ?? '',
      /stays, because it also has PersistentVolumeClaim late/,
    );
    assert.deepEqual(product.changes(), []);
  });

  test('deletes nothing if a workload from outside the files uses a claim of the manifest', async () => {
    await using ns = await testNamespace(cluster, 'in-use');
    await using product = await RecordedWorker.start(cluster, ns.name);
    const objects = [simple('Namespace', ns.name), claim('backup', ns.name)];
    await create(ns.name, claim('backup'), statefulSet('other', { templates: [], mounts: 'backup' }));
    await untilReady(cluster, ns.name, 'other');
    await assert.rejects(perform(product.worker, deleting(ns.name, objects)), { reason: 'claim-in-use' });
    assert.deepEqual(product.changes(), []);
  });

  test("doesn't delete a namespace that has got a claim since the last plan", async () => {
    await using ns = await testNamespace(cluster, 'late-claim');
    const plan = await planWith(client, deleting(ns.name, [simple('Namespace', ns.name)]));
    await create(ns.name, claim('late'));
    await assert.rejects(runSteps(client, plan), /would now also delete PersistentVolumeClaim \S+late/);
    assert.deepEqual(Object.keys(await claims(ns.name)), ['late']);
  });
});
