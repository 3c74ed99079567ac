import { after, test } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { held } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { NO_NETWORK, pluginSpec, rowsMatch } from '../../support/networkPlugin.ts';
import { TestWorker } from '../../support/worker.ts';

const cluster = await exclusiveCluster();
after(() => cluster.stop());

test("names the network plugin's failing pod, if the user watches its namespace", async (t) => {
  const node = 'no-network-1';
  await using system = await testNamespace(cluster, 'cni');
  await using shop = await testNamespace(cluster, 'shop');
  await cluster.addNode(node);
  await using _node = { [Symbol.asyncDispose]: () => cluster.removeNode(node) };
  const nodeSelector = { 'kubernetes.io/hostname': node };
  const app = { nodeSelector, containers: [{ name: 'main', image: 'web:1' }] };
  await cluster.create(
    system.name,
    workload('DaemonSet', 'net', { podAnnotations: held, podSpec: { ...pluginSpec(), nodeSelector } }),
  );
  await cluster.create(
    shop.name,
    workload('StatefulSet', 'db', { podSpec: app }),
    workload('DaemonSet', 'metrics', { podSpec: { ...app, hostNetwork: true } }),
  );
  const watching = (...namespaces: string[]): TestWorker => {
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces });
    t.after(() => worker.dispose());
    return worker;
  };
  const both = watching(system.name, shop.name);
  await rowsMatch(both, { 'statefulset db': /^1\/1 ready/, 'daemonset metrics': /^1\/1 ready/ });

  await cluster.setNodeReady(node, false);
  await cluster.patch('node', `${node}/status`, undefined, { status: { conditions: [NO_NETWORK] } });
  const unexplained = { 'statefulset db': /^Network plugin is not ready/ };
  await rowsMatch(both, unexplained);

  const { metadata } = await eventually("the plugin's pod", async () => {
    type Started = { metadata: { name: string }; status: { startTime?: string } };
    return (await cluster.list<Started>('pods', system.name)).find(({ status }) => status.startTime);
  });
  const state = { terminated: { exitCode: 1, reason: 'Error', message: 'no BPF' } };
  const containerStatuses = [
    { name: 'main', image: 'cni:1', imageID: '', ready: false, restartCount: 1, state },
  ];
  await cluster.patch('pod', `${metadata.name}/status`, system.name, { status: { containerStatuses } });
  const blamed = new RegExp(`^CNI pod ${metadata.name}: no BPF`);
  const explained = {
    [`node ${node}`]: blamed,
    'statefulset db': blamed,
    'ordinal db-0': blamed,
    'daemonset net': /^no BPF/,
    'daemonset metrics': /^Node is not ready/,
  };
  await rowsMatch(both, explained);
  // A new session reads the objects from protobuf lists.
  await rowsMatch(watching(system.name, shop.name), explained);
  await rowsMatch(watching(shop.name), unexplained);
});

test('says why a node has no running pod of its network plugin', async (t) => {
  const node = 'no-network-2';
  await using system = await testNamespace(cluster, 'cni');
  await using shop = await testNamespace(cluster, 'shop');
  await cluster.addNode(node);
  await using _node = { [Symbol.asyncDispose]: () => cluster.removeNode(node) };
  const nodeSelector = { 'kubernetes.io/hostname': node };
  const app = { nodeSelector, containers: [{ name: 'main', image: 'web:1' }] };
  await cluster.create(shop.name, workload('StatefulSet', 'db', { podSpec: app }));
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [system.name, shop.name] });
  t.after(() => worker.dispose());
  await rowsMatch(worker, { 'statefulset db': /^1\/1 ready/ });
  await cluster.setNodeReady(node, false);
  await cluster.patch('node', `${node}/status`, undefined, { status: { conditions: [NO_NETWORK] } });
  const allShow = (cause: RegExp) =>
    rowsMatch(worker, { [`node ${node}`]: cause, 'statefulset db': cause, 'ordinal db-0': cause });
  const change = (spec: object) =>
    cluster.patch('daemonset', 'net', system.name, { spec: { template: { spec } } });
  await allShow(/^Network plugin is not ready/);

  // Each change removes one obstacle, and reveals the next.
  const podSpec = {
    ...pluginSpec({ resources: { requests: { cpu: '9000' } } }),
    nodeSelector: { ...nodeSelector, cni: 'on' },
    tolerations: [],
    serviceAccountName: 'net',
  };
  await cluster.create(system.name, workload('DaemonSet', 'net', { podSpec }));
  await allShow(/^CNI net missing: nodeSelector cni=on doesn't match/);
  await change({ nodeSelector: { cni: null } });
  await allShow(/^CNI net missing: Taint node.kubernetes.io\/not-ready:NoSchedule not tolerated/);
  await change({ tolerations: [{ operator: 'Exists' }] });
  await allShow(/^CNI net missing: ServiceAccount "net" not found/);
  await change({ serviceAccountName: 'default' });
  await allShow(/^CNI pod net-\w+: Insufficient cpu/);
});
