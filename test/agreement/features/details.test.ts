import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { formatKey } from '../../../src/state/rows/keys.ts';
import { clusterRef } from '../../../src/state/objects/refs.ts';
import { detailsText } from '../../../src/features/details/detailsText.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually, TestWorker } from '../../support/worker.ts';
import { statefulSet } from '../operations/deleteSupport.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { detailsRequests } from '../../../src/features/details/protocol.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

test('shows details and YAML of a set and its pod, even after the pod is re-created', async () => {
  await using namespace = await testNamespace(cluster, 'details');
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
  try {
    await cluster.apply(statefulSet('db', { namespace: namespace.name }));
    await worker.client.request(stateRequests.show, { view: 'sets', visible: true });
    const member = await eventually('a ready pod', async () =>
      (await worker.all('sets')).find((row) => row.kind === 'ordinal' && row.state === 'ready'),
    );
    assert.ok(member.kind === 'ordinal');
    const { set } = member;
    const ref = { target: clusterRef(set), namespace: set.namespace, isRefresh: false };
    const pod = { ...ref, key: member.key };
    const text = async (): Promise<string> =>
      detailsText(await worker.client.request(detailsRequests.details, { ...pod, isRefresh: true }));

    assert.match(
      await text(),
      new RegExp(`^Pod ${namespace.name}/db-0 \\(StatefulSet db\\)\n\nStatus\n  Ready`),
    );
    assert.match(await text(), /\nContainers\n {2}\S+ +\S+/);
    await eventually("the pod's event", async () =>
      /\nEvents\n.* ago +Normal +Scheduled /.test(await text()),
    );
    const whole = {
      ...ref,
      key: formatKey({ kind: 'set', context: set.context, uid: set.uid }),
    };
    await eventually("the set's event", async () =>
      /Normal +SuccessfulCreate /.test(
        detailsText(await worker.client.request(detailsRequests.details, whole)),
      ),
    );

    const yaml = await worker.client.request(detailsRequests.yaml, pod);
    assert.match(yaml, /^ {2}name: db-0$/m);
    assert.doesNotMatch(yaml, /managedFields/);
    const uid = member.pod?.ref.uid ?? assert.fail();
    assert.ok(yaml.includes(uid));
    await cluster.must(['-n', namespace.name, 'delete', 'pod', 'db-0']);
    await eventually('the YAML of the successor', async () => {
      const now = await worker.client.request(detailsRequests.yaml, pod).catch(() => uid);
      return !now.includes(uid);
    });
  } finally {
    worker.dispose();
  }
});
