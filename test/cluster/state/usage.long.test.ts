import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { startCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { startMetricsServer } from '../../../dev/cluster/metricsServer.ts';
import { measuredSet } from '../../../dev/cluster/simulatedUsage.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { selectedText, TestPage } from '../../support/page.ts';

// Tests the resource usage that a real metrics-server reports for pods on simulated nodes. Uses a separate
// cluster, because metrics-server adds an API that affects all clients.

let cluster: Cluster;
let worker: TestWorker;

const log = (line: string): void => void process.stderr.write(`${line}\n`);

before(async () => {
  cluster = await startCluster({ nodes: 1 });
  await cluster.apply(
    measuredSet('StatefulSet', 'db', { cpu: '120m', memory: '250Mi' }),
    measuredSet('DaemonSet', 'agent', { cpu: '300m', memory: '64Mi' }),
    measuredSet('DaemonSet', 'logs', { cpu: '80m', memory: '64Mi' }),
  );
  worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  for (const view of ['sets', 'nodes'] as const)
    await worker.client.request(viewRequests.show, { view, visible: true });
});

after(async () => {
  worker?.dispose();
  await cluster?.stop();
});

async function rows(): Promise<readonly Row[]> {
  return [...(await worker.all('sets')), ...(await worker.all('nodes'))];
}

test('shows neither usage nor errors if metrics-server is missing', async () => {
  const found = await eventually('all pods are ready', async () => {
    const all = await rows();
    return all.filter((row) => row.type === 'nodePod' && row.state === 'ready').length === 4 && all;
  });
  await eventually('metrics were requested', () =>
    worker.log.some((line) => line.startsWith('debug Metrics: ')),
  );
  assert.ok([...found, ...(await rows())].every((row) => !('usage' in row)));
  assert.deepEqual(
    worker.log.filter((line) => /^(error|warn)/.test(line)),
    [],
  );
});

/**
 * Allows some tolerance, because metrics-server derives CPU usage from two samples with inexact timestamps.
 */
function assertCpu(row: Row | undefined, expected: number): void {
  const used = row && 'usage' in row ? (row.usage?.cpu.used ?? 0) : 0;
  assert.ok(Math.abs(used / expected - 1) < 0.3, `${used}m instead of ${expected}m`);
}

test('shows the resource usage of pods, sets, and all DaemonSets of a node', async () => {
  await using _server = await startMetricsServer(cluster, log);
  const find = async (type: Row['type'], label: string): Promise<Row | undefined> =>
    (await rows()).find((row) => row.type === type && present(row).label === label && 'usage' in row);
  const pod = await eventually('the usage of a pod', () => find('ordinal', 'db-0'), 120_000);
  assertCpu(pod, 120);
  const [cpu = '', memory] = present(pod).tooltip.slice(-2);
  assert.match(cpu, /^CPU \d+m \(request 100m, limit 500m\)$/);
  assert.equal(memory, 'Memory 250Mi (request 128Mi, limit 256Mi)');
  assert.match(present(pod).description, /memory 98% of limit/);

  const [set, node] = await eventually(
    'the usage of all pods',
    async () => {
      const [db, worker1] = [await find('statefulset', 'db'), await find('node', 'worker-1')];
      const isComplete =
        db && worker1 && present(db).tooltip.includes('Memory 500Mi (request 256Mi, limit 512Mi)');
      return isComplete && ([db, worker1] as const);
    },
    60_000,
  );
  assertCpu(set, 240);
  assertCpu(node, 380);
  assert.match(present(node).description, / · DaemonSets \d% CPU$/);
  assert.ok(present(node).tooltip.includes('Memory of all DaemonSets: 128Mi of 32Gi (request 256Mi)'));

  assert.ok(pod.type === 'ordinal');
  await new TestPage(worker, pod.set, { selected: pod.name }).until((page) => {
    assert.match(selectedText(page), /CPU \d+m \(request 100m, limit 500m\)/);
    const { text, percent, isHigh } = page.members[0]?.memory ?? {};
    assert.deepEqual([text, percent, isHigh], ['250Mi', 98, true]);
  });
});
