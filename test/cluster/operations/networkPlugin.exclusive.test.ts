import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exclusiveCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { pluginSpec } from '../../support/networkPlugin.ts';
import { TestWorker } from '../../support/worker.ts';
import { isReady, type Pod } from '../controllers.ts';
import { perform, planOf, riskCodes } from './commandSupport.ts';
import { written, type Manifest } from './deleteSupport.ts';

test('plans say which nodes lose their network plugin', async (t) => {
  await using cluster = await exclusiveCluster();
  await using system = await testNamespace(cluster, 'cni');
  const labels = { cni: 'on' };
  await cluster.addNode('cni-1', { labels });
  await using _first = { [Symbol.asyncDispose]: () => cluster.removeNode('cni-1') };
  await cluster.addNode('cni-2', { labels });
  await using _second = { [Symbol.asyncDispose]: () => cluster.removeNode('cni-2') };
  const namespace = system.name;
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());

  const plugin = (spec: object = {}) =>
    workload('DaemonSet', 'net', {
      podSpec: { ...pluginSpec(), nodeSelector: labels, tolerations: [], ...spec },
    });
  const manifest = (...objects: Manifest[]) => ({ namespace, objects: objects.map(written) });
  const apply = (object: Manifest): Operation => ({ type: 'apply', ...manifest(object) });
  const runsOn = (nodes: string) =>
    eventually(`pods on ${nodes}`, async () => {
      const pods = await cluster.list<Pod>('pods', namespace);
      const actual = pods.map(({ spec }) => spec?.nodeName ?? '').sort();
      return pods.every(isReady) && actual.join() === nodes && pods;
    });
  const networkCodes = async (operation: Operation) =>
    riskCodes(await planOf(worker, operation)).filter((code) => code.startsWith('network'));
  const assertLoses = async (nodes: string, operation: Operation): Promise<void> =>
    assert.equal(findHeadline(await planOf(worker, operation)), `Pods on ${nodes} may lose their network.`);

  await perform(worker, apply(plugin()));
  const second = (await runsOn('cni-1,cni-2')).find(({ spec }) => spec?.nodeName === 'cni-2');
  const deletePod: Operation = {
    type: 'deletePods',
    pods: [{ namespace, name: second?.metadata.name ?? '' }],
  };
  const set = { kind: 'DaemonSet', namespace, name: 'net' } as const;

  await t.test('a replaced pod gets only a remark', async () => {
    for (const operation of [deletePod, { type: 'restart', sets: [set] } as const]) {
      assert.deepEqual(await networkCodes(operation), ['network-pause']);
      assert.equal(findHeadline(await planOf(worker, operation)), undefined);
    }
  });

  await t.test('the DaemonSet or its namespace is deleted', async () => {
    const own = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
    for (const objects of [[plugin()], [own, plugin()]])
      await assertLoses('cni-1, cni-2', { type: 'delete', ...manifest(...objects), keep: 'nothing' });
    assert.deepEqual(await networkCodes({ type: 'delete', ...manifest(plugin()), keep: 'pods' }), []);
  });

  await t.test("the new pod can't be created", async () => {
    assert.deepEqual(await networkCodes(apply(plugin({ serviceAccountName: 'gone' }))), ['network-plugin']);
  });

  await t.test('a manifest changes a node', async () => {
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'cni-2' } };
    const taint = (effect: string) => apply({ ...node, spec: { taints: [{ key: 'db', effect }] } });
    const metadata = { name: 'cni-2', labels: { cni: 'off' } };
    await assertLoses('cni-2', apply({ ...node, metadata }));
    await assertLoses('cni-2', taint('NoExecute'));
    assert.deepEqual(await networkCodes(taint('NoSchedule')), []);
  });

  await t.test('a taint keeps a deleted pod from coming back', async () => {
    await cluster.patch('node', 'cni-2', undefined, {
      spec: { taints: [{ key: 'db', effect: 'NoSchedule' }] },
    });
    await assertLoses('cni-2', deletePod);
    await cluster.patch('node', 'cni-2', undefined, { spec: { taints: null } });
  });

  await t.test('a selector is applied, or restored by Roll Back', async () => {
    const narrow = apply(plugin({ nodeSelector: { 'kubernetes.io/hostname': 'cni-1' } }));
    await assertLoses('cni-2', narrow);
    await perform(worker, narrow);
    await runsOn('cni-1');
    await cluster.patch('daemonset', 'net', namespace, {
      spec: { template: { spec: { nodeSelector: { ...labels, 'kubernetes.io/hostname': null } } } },
    });
    await runsOn('cni-1,cni-2');
    await assertLoses('cni-2', { type: 'rollBack', set });
  });
});
