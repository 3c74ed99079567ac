import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { yamlRequests } from '../../../src/features/yaml/protocol.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { isSetRow } from '../../../src/views/rows/rows.ts';
import { clusterRef } from '../../../src/state/objects/refs.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { definition, gadget, statefulSet } from '../operations/deleteSupport.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

describe('Show YAML', { concurrency: 2 }, () => {
  test('shows the YAML of a pod, even after it is re-created, and of its retained claim', async () => {
    await using namespace = await testNamespace(cluster, 'details');
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
    try {
      await cluster.apply(statefulSet('db', { namespace: namespace.name }));
      await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
      const member = await eventually('a ready pod', async () =>
        (await worker.all('sets')).find((row) => row.type === 'ordinal' && row.state === 'ready'),
      );
      assert.ok(member.type === 'ordinal');
      const { set } = member;
      const ref = { target: clusterRef(set), namespace: set.namespace, isRefresh: false };
      const pod = { ...ref, key: member.key };
      const yaml = await worker.client.request(yamlRequests.yaml, pod);
      assert.match(yaml, /^ {2}name: db-0$/m);
      assert.doesNotMatch(yaml, /managedFields/);
      const uid = member.pod?.ref.uid ?? assert.fail();
      assert.ok(yaml.includes(uid));
      await cluster.must(['-n', namespace.name, 'delete', 'pod', 'db-0']);
      await eventually('the YAML of the successor', async () => {
        const now = await worker.client.request(yamlRequests.yaml, pod).catch(() => uid);
        return !now.includes(uid);
      });

      await cluster.must(['-n', namespace.name, 'scale', 'statefulset/db', '--replicas=0']);
      const claim = await eventually('the retained claim', async () =>
        (await worker.all('sets')).find((row) => row.type === 'claim' && row.retained),
      );
      assert.ok(claim.type === 'claim');
      const refresh = { ...ref, target: clusterRef(claim), key: claim.key, isRefresh: true };
      assert.match(await worker.client.request(yamlRequests.yaml, refresh), /kind: PersistentVolumeClaim/);
    } finally {
      worker.dispose();
    }
  });

  test("shows the resource of a set's operator, but never a Secret", async () => {
    await using ns = await testNamespace(cluster, 'manager');
    const namespace = ns.name;
    const group = `${namespace}.example.com`;
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    const createSet = (name: string, metadata: object = {}): Promise<void> =>
      cluster.apply({ ...statefulSet(name, { namespace }), metadata: { name, namespace, ...metadata } });
    // The owner needs its real UID. Otherwise, the garbage collector deletes the set.
    const ownedBy = async (apiVersion: string, kind: string, resource: string): Promise<object> => {
      const owner = await cluster.get<{ metadata: { uid: string } }>(resource, 'one', namespace);
      return {
        ownerReferences: [{ apiVersion, kind, name: 'one', uid: owner?.metadata.uid, controller: true }],
      };
    };
    const yaml = async (name: string): Promise<string> => {
      const set = await eventually(
        `the set ${name}`,
        async () => (await worker.all('sets')).filter(isSetRow).find((row) => row.set.name === name)?.set,
      );
      return worker.client.request(yamlRequests.managerYaml, { set, isRefresh: false });
    };
    try {
      await cluster.apply(definition(group), gadget(group, 'one', namespace));
      await cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'one', namespace } });
      await createSet('owned', await ownedBy(`${group}/v1`, 'Gadget', `gadgets.${group}`));
      await createSet('secret', await ownedBy('v1', 'Secret', 'secrets'));
      await createSet('orphan', { labels: { application: 'spilo', 'cluster-name': 'gone' } });
      await createSet('plain');
      await worker.client.request(viewRequests.show, { view: 'sets', visible: true });

      const text = await yaml('owned');
      assert.match(text, /^kind: Gadget$/m);
      assert.match(text, /^ {2}name: one$/m);
      assert.doesNotMatch(text, /managedFields/);
      await assert.rejects(yaml('secret'), { message: /^secret is managed by Secret one\./ });
      await assert.rejects(yaml('orphan'), { message: "Can't find postgresql gone, which manages orphan." });
      await assert.rejects(yaml('plain'), { message: "StatefulSet plain isn't managed by an operator." });
    } finally {
      worker.dispose();
      await cluster.delete('customresourcedefinitions', `gadgets.${group}`);
    }
  });
});
