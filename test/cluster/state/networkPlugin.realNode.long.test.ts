import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import type { V1Node, V1Pod } from '@kubernetes/client-node';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { pause } from '../../../dev/cluster/realNode/images/pause/image.ts';
import { layout } from '../../../dev/cluster/realNode/layout.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { NO_NETWORK, NO_SANDBOX, pluginSpec, rowsMatch } from '../../support/networkPlugin.ts';
import { TestWorker } from '../../support/worker.ts';
import { skip } from '../realNodeSupport.ts';

const image = pause.name;

test('names the failing network plugin on a real node', { skip }, async (t) => {
  // This test breaks the node's network, so it can't use the shared cluster.
  await using cluster = await startCluster({ nodes: 0, realNode: true });
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  t.after(() => worker.dispose());
  const file = join(layout(cluster.dir).folder, 'cni', '10-pods.conflist');
  const working = await readFile(file, 'utf8');
  const plugin = pluginSpec({ image, command: ['/agent'] }, join(cluster.dir, 'cni/net.d'));
  const app = { containers: [{ name: 'main', image }] };
  await cluster.create(
    'default',
    workload('DaemonSet', 'net', { podSpec: plugin }),
    workload('StatefulSet', 'old', { podSpec: app }),
  );
  await rowsMatch(worker, { 'daemonset net': /^Command not found/, 'statefulset old': /^1\/1 ready/ });
  const blamed = /^CNI pod net-\w+: Command not found: \/agent/;

  await t.test('if the node is ready, but new pods get no sandbox', async () => {
    await writeFile(file, working.replace('"bridge"', '"missing"'));
    await cluster.create('default', workload('StatefulSet', 'new', { podSpec: app }));
    await rowsMatch(worker, {
      'ordinal new-0': blamed,
      'statefulset new': blamed,
      'ordinal old-0': /^Ready/,
    });
    const events = await cluster.list<{ message: string }>('events');
    assert.ok(events.some(({ message }) => message.includes(NO_SANDBOX)));
  });

  await t.test('if the node has no CNI configuration', async () => {
    await rm(file);
    await rowsMatch(worker, {
      'node real-1': blamed,
      'statefulset old': blamed,
      'ordinal new-0': blamed,
      'daemonset net': /^Command not found/,
    });
    const node = await cluster.get<V1Node>('node', 'real-1');
    assert.partialDeepStrictEqual(node?.status?.conditions, [NO_NETWORK]);
  });

  await t.test("the node still replaces the plugin's pod", async () => {
    await cluster.patch('daemonset', 'net', 'default', {
      spec: { template: { spec: pluginSpec({ image }, join(cluster.dir, 'cni/net.d')) } },
    });
    await eventually(
      "the plugin's new pod",
      async () => {
        const pods = await cluster.list<V1Pod>('pods');
        return pods.some(({ spec, status }) => spec?.hostNetwork && status?.containerStatuses?.[0]?.ready);
      },
      90_000,
    );
    const unexplained = /^Network plugin is not ready/;
    await rowsMatch(worker, { 'daemonset net': /^Node is not ready/, 'node real-1': unexplained });
  });
});
