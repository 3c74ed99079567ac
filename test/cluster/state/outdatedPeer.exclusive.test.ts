import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { ZONE } from '../../../src/domain/names.ts';
import { statuses } from '../../support/causeCases.ts';
import { isReady, type Pod, untilObserved } from '../controllers.ts';

// Tests which pod is blamed if an anti-affinity that the template no longer has keeps a pod pending.

const cluster = await exclusiveCluster();
after(() => cluster.stop());

const HOSTNAME = 'kubernetes.io/hostname';

/**
 * Starts a StatefulSet whose pods have their volumes on these nodes, or in their zones. A node's zone is the
 * first letter of its name. The last pod stays pending, also after the anti-affinity is removed.
 */
async function setUp(t: TestContext, topologyKey: string, nodes: readonly string[]) {
  const space = await testNamespace(cluster, 'peer');
  const namespace = space.name;
  t.after(async () => {
    await space.remove();
    for (const ordinal of nodes.keys()) await cluster.delete('pv', `${namespace}-${ordinal}`);
    for (const node of new Set(nodes)) await cluster.removeNode(`${node}-${namespace}`);
  });
  for (const node of new Set(nodes))
    await cluster.addNode(`${node}-${namespace}`, { labels: { [ZONE]: node.charAt(0) } });
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'pinned' };
  for (const [ordinal, node] of nodes.entries()) {
    const place = topologyKey === ZONE ? node.charAt(0) : `${node}-${namespace}`;
    const matchExpressions = [{ key: topologyKey, operator: 'In', values: [place] }];
    await cluster.create('', {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: `${namespace}-${ordinal}` },
      spec: {
        ...storage,
        capacity: { storage: '1Gi' },
        claimRef: { namespace, name: `data-shard-${ordinal}` },
        local: { path: `/data/${ordinal}` },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    });
  }
  const claim = {
    metadata: { name: 'data' },
    spec: { ...storage, resources: { requests: { storage: '1Gi' } } },
  };
  const rule = { topologyKey, labelSelector: { matchLabels: { app: 'shard' } } };
  const set = workload('StatefulSet', 'shard', {
    spec: { replicas: nodes.length, volumeClaimTemplates: [claim] },
    podSpec: {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [rule] } },
      containers: [{ name: 'main', image: 'shard:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    },
  });
  await cluster.create(namespace, set);
  await cluster.must(['-n', namespace, 'create', 'rolebinding', 'view', '--clusterrole=view', '--user=ann']);
  const last = `shard-${nodes.length - 1}`;
  const lastPod = () => cluster.get<Pod>('pod', last, namespace);
  await eventually('the last pod', lastPod, 180_000);
  await cluster.patch('statefulset', 'shard', namespace, {
    spec: { template: { spec: { affinity: null } } },
  });
  await untilObserved(cluster, namespace);
  await cluster.delete('pod', last, namespace);
  return {
    causeFor: async (kubeconfig: string) => (await statuses(kubeconfig, '-n', namespace))[0]?.cause,
    /** Deletes a pod, and waits until the pending one is ready. */
    assertIsInTheWay: async (name: string): Promise<void> => {
      await cluster.delete('pod', name, namespace);
      await eventually('the last pod is ready', async () => isReady(await lastPod()));
    },
  };
}

const cases = [
  ['on its node', HOSTNAME, ['a1', 'a2', 'a1']],
  ['in its zone', ZONE, ['a1', 'b1', 'c1', 'd1', 'a2']],
  ['in a zone with as many nodes as there are old pods', ZONE, ['a1', 'b1', 'a2']],
] as const;

for (const [where, topologyKey, nodes] of cases) {
  test(`names the old pod ${where}, and deleting that one ends the wait`, async (t) => {
    const { causeFor, assertIsInTheWay } = await setUp(t, topologyKey, nodes);
    await untilPasses(async () =>
      assert.equal(
        (await causeFor(cluster.kubeconfig))?.summary,
        'shard-0 still has the old podAntiAffinity',
      ),
    );
    // This user can't read where the volume is.
    assert.equal((await causeFor(await cluster.user('ann')))?.code, 'pod-anti-affinity');
    await assertIsInTheWay('shard-0');
  });
}
