import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { present } from '../../../src/views/text/present.ts';
import { statuses } from '../../support/causeCases.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { isReady, type Pod, untilReady } from '../controllers.ts';
import { applying } from '../operations/clientSupport.ts';
import { effectsOn, perform, planOf, riskCodes } from '../operations/commandSupport.ts';
import { written } from '../operations/deleteSupport.ts';

// Tests who is blamed for a host port, with the real controllers and scheduler.

const cluster = await exclusiveCluster();
after(() => cluster.stop());

const SURGE = { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };
const NO_SURGE = { updateStrategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } };

/** Creates a namespace and two nodes for its sets, and a user who may only view that namespace. */
async function setUp(t: TestContext) {
  const space = await testNamespace(cluster, 'ports');
  const namespace = space.name;
  const nodes: string[] = [];
  t.after(async () => {
    await space.remove();
    for (const node of nodes) await cluster.removeNode(node);
  });
  async function addNode(): Promise<void> {
    const name = `${namespace}-${nodes.length + 1}`;
    nodes.push(name);
    await cluster.addNode(name, { labels: { pool: namespace } });
  }
  await addNode();
  await addNode();
  await cluster.must(['-n', namespace, 'create', 'rolebinding', 'view', '--clusterrole=view', '--user=ann']);
  const viewer = await cluster.user('ann');
  const podSpec = (...ports: readonly number[]) => ({
    nodeSelector: { pool: namespace },
    containers: [
      { name: 'main', image: 'app:1', ports: ports.map((port) => ({ containerPort: port, hostPort: port })) },
    ],
  });
  const statusOf = async (name: string, kubeconfig = cluster.kubeconfig) =>
    (await statuses(kubeconfig, '-n', namespace)).find((status) => status.name === name);

  /** Waits until `status`, the set's row and its page have this cause. */
  async function assertCause(kubeconfig: string, name: string, summary: string, remedy: string) {
    await untilPasses(async () => {
      const { cause } = (await statusOf(name, kubeconfig)) ?? {};
      assert.deepEqual([cause?.summary, cause?.remedy], [summary, remedy]);
    });
    const ofUser = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
    t.after(() => ofUser.dispose());
    await ofUser.client.show('pages', true);
    const set = await eventually('the set', async () =>
      (await ofUser.client.request(stateRequests.sets)).find((candidate) => candidate.name === name),
    );
    const page = new TestPage(ofUser, set);
    await page.until(({ problem }) => {
      assert.deepEqual([problem?.summary, problem?.remedy], [summary, remedy]);
      assert.ok(page.row && present(page.row).description.includes(summary));
    });
    t.diagnostic(`${page.row && present(page.row).description} → ${remedy}`);
  }

  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  const manifest = (kind: string, name: string, ports: readonly number[], spec: object = {}) =>
    workload(kind, name, { namespace, spec, podSpec: podSpec(...ports) });

  return {
    namespace,
    nodes,
    worker,
    manifest,
    viewer,
    addNode,
    podSpec,
    statusOf,
    assertCause,
    kubectl: (command: string) => cluster.must(['-n', namespace, ...command.split(' ')]),
    apply: (...args: Parameters<typeof manifest>) => cluster.apply(manifest(...args)),
  };
}

test('names maxSurge if the old pod has the port, and the remedy ends the wait', async (t) => {
  const { namespace, worker, viewer, manifest, apply, kubectl, assertCause, statusOf } = await setUp(t);
  await apply('DaemonSet', 'ingress', [80], SURGE);
  await kubectl('rollout status daemonset/ingress');
  await kubectl('rollout restart daemonset/ingress');
  const remedy =
    'Set maxSurge to 0 and maxUnavailable to 1. The old pod then stops before the new one starts.';
  for (const user of [cluster.kubeconfig, viewer])
    await assertCause(user, 'ingress', 'The old pod keeps port 80 (maxSurge)', remedy);

  const plan = await perform(
    worker,
    applying(namespace, written(manifest('DaemonSet', 'ingress', [80], NO_SURGE))),
  );
  assert.deepEqual(riskCodes(plan), []);
  await kubectl('rollout status daemonset/ingress');
  await untilPasses(async () => assert.equal((await statusOf('ingress'))?.severity, 'ok'));
});

test("says that each pod needs its own node if a StatefulSet's pods have the port, and a node ends the wait", async (t) => {
  const { namespace, viewer, apply, addNode, assertCause } = await setUp(t);
  await apply('StatefulSet', 'broker', [9094], { replicas: 3 });
  const remedy = 'Other pods of this StatefulSet already use port 9094. Add a node that fits.';
  for (const user of [cluster.kubeconfig, viewer])
    await assertCause(user, 'broker', 'Each pod needs its own node for port 9094', remedy);

  await addNode();
  await untilReady(cluster, namespace, 'broker');
});

test("warns that a StatefulSet's pod won't come back only if a pending peer can take its port", async (t) => {
  const { namespace, worker, apply, kubectl, statusOf } = await setUp(t);
  await apply('StatefulSet', 'broker', [9094], { replicas: 2 });
  await untilReady(cluster, namespace, 'broker');
  const template = { metadata: { annotations: { revision: 'second' } } };
  await cluster.patch('statefulset', 'broker', namespace, { spec: { replicas: 3, template } });
  await untilPasses(async () => assert.equal((await statusOf('broker'))?.cause?.code, 'host-port-shared'));
  const deletion = await planOf(worker, { type: 'deletePods', pods: [{ namespace, name: 'broker-1' }] });
  assert.ok(riskCodes(deletion).includes('obstacle'));

  const set = { kind: 'StatefulSet', namespace, name: 'broker' } as const;
  const plan = await perform(worker, { type: 'scale', set, replicas: 2 });
  assert.ok(!riskCodes(plan).includes('obstacle'));
  assert.deepEqual(effectsOn('Pod', plan), ['delete broker-2', 'recreate broker-0', 'recreate broker-1']);
  await kubectl('rollout status statefulset/broker');
});

test("names another workload that has the port on a StatefulSet's last node", async (t) => {
  const { namespace, nodes, viewer, podSpec, apply, assertCause, statusOf } = await setUp(t);
  const spec = { ...podSpec(9094), nodeName: nodes[1] };
  await cluster.create(namespace, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'other' }, spec });
  await eventually('the other pod', async () => isReady(await cluster.get<Pod>('pod', 'other', namespace)));
  await apply('StatefulSet', 'broker', [9094], { replicas: 2 });
  const remedy = 'Use another hostPort, or remove other.';
  await assertCause(cluster.kubeconfig, 'broker', 'Port 9094 is used by other', remedy);
  assert.equal((await statusOf('broker', viewer))?.cause?.code, 'host-port');
  // This user can read all pods, but no nodes.
  await cluster.must(['create', 'clusterrolebinding', namespace, '--clusterrole=view', '--user=bob']);
  assert.equal((await statusOf('broker', await cluster.user('bob')))?.cause?.code, 'host-port');
});

test("doesn't name maxSurge while another workload has a port of the new pod", async (t) => {
  const { namespace, worker, manifest, apply, kubectl, statusOf } = await setUp(t);
  await apply('DaemonSet', 'ingress', [80], SURGE);
  await apply('DaemonSet', 'other', [443]);
  for (const name of ['ingress', 'other']) await kubectl(`rollout status daemonset/${name}`);
  await apply('DaemonSet', 'ingress', [80, 443], SURGE);
  await untilPasses(async () =>
    assert.equal((await statusOf('ingress'))?.cause?.summary, 'Port 443 is used by other'),
  );
  const withoutSurge = applying(namespace, written(manifest('DaemonSet', 'ingress', [80, 443], NO_SURGE)));
  assert.ok(riskCodes(await planOf(worker, withoutSurge)).includes('obstacle'));
});

test("warns that a DaemonSet's pod won't come back if another workload waits for its port", async (t) => {
  const { namespace, worker, podSpec, apply, kubectl, statusOf } = await setUp(t);
  const podsOf = async (set: string) =>
    (await cluster.list<Pod>('pods', namespace)).filter(({ metadata }) => metadata.labels?.['app'] === set);
  const untilPending = (set: string, count: number) =>
    eventually(`${count} pods of ${set} are pending`, async () => {
      const pods = await podsOf(set);
      const isPending = ({ status }: Pod) =>
        status?.conditions?.some(({ reason }) => reason === 'Unschedulable');
      return pods.filter(isPending).length === count;
    });
  await apply('DaemonSet', 'exporter', [9100]);
  await kubectl('rollout status daemonset/exporter');
  // If the pods of both sets are in the scheduler's queue, the one with the higher priority gets the port.
  const metadata = { name: namespace };
  const priority = { value: 1, preemptionPolicy: 'Never' };
  await cluster.create('', {
    apiVersion: 'scheduling.k8s.io/v1',
    kind: 'PriorityClass',
    metadata,
    ...priority,
  });
  t.after(() => cluster.delete('priorityclass', namespace));
  await cluster.apply(
    workload('DaemonSet', 'second', {
      namespace,
      podSpec: { ...podSpec(9100), priorityClassName: namespace },
    }),
  );
  await untilPending('second', 2);
  await kubectl('rollout restart daemonset/exporter');
  await untilPending('exporter', 1);
  await untilPasses(async () =>
    assert.equal((await statusOf('exporter'))?.cause?.summary, 'Port 9100 is used by second'),
  );

  const { name } = ((await podsOf('exporter')).find(isReady) ?? assert.fail()).metadata;
  const plan = await perform(worker, { type: 'deletePods', pods: [{ namespace, name }] });
  const obstacle = plan.risks.find(({ code }) => code === 'obstacle');
  assert.match(obstacle?.message ?? '', /^exporter on \S+ probably won't come back/);
  await kubectl('rollout status daemonset/second');
  await untilPending('exporter', 2);
});

test("doesn't take a DaemonSet of the same name in another namespace for the set itself", async (t) => {
  const { viewer, podSpec, apply, statusOf } = await setUp(t);
  await using other = await testNamespace(cluster, 'ports');
  await cluster.create(other.name, workload('DaemonSet', 'ingress', { podSpec: podSpec(80) }));
  await cluster.must(['-n', other.name, 'rollout', 'status', 'daemonset/ingress']);
  await apply('DaemonSet', 'ingress', [80], SURGE);
  await untilPasses(async () =>
    assert.equal((await statusOf('ingress'))?.cause?.summary, `Port 80 is used by ${other.name}/ingress`),
  );
  assert.equal((await statusOf('ingress', viewer))?.cause?.code, 'host-port');
});

test("waits for a terminating pod of a DaemonSet's predecessor", async (t) => {
  const { namespace, apply, kubectl, statusOf } = await setUp(t);
  await apply('DaemonSet', 'ingress', [80]);
  await kubectl('rollout status daemonset/ingress');
  const [old] = await cluster.list<Pod>('pods', namespace);
  const name = old?.metadata.name ?? '';
  const setFinalizers = (finalizers: readonly string[]) =>
    cluster.patch('pod', name, namespace, { metadata: { finalizers } });
  await setFinalizers(['example.com/slow']);
  try {
    await kubectl('delete daemonset/ingress');
    await apply('DaemonSet', 'ingress', [80]);
    await untilPasses(async () => {
      const { summary, remedy } = (await statusOf('ingress'))?.cause ?? {};
      assert.deepEqual(
        [summary, remedy],
        ['The old pod still has port 80', `Wait until ${name} has terminated.`],
      );
    });
  } finally {
    await setFinalizers([]);
  }
  await kubectl('rollout status daemonset/ingress');
});
