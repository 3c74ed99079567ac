import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import {
  containerUsage,
  daemonSetUsage,
  readMetrics,
  sumUsage,
  type Metrics,
} from '../../../../src/views/polls/podUsage.worker.ts';
import type { NodeRow } from '../../../../src/views/rows/rows.ts';
import { present } from '../../../../src/views/text/present.ts';
import { usageLines } from '../../../../src/views/text/usageText.ts';
import { ago, daemonSet, node, pod, statefulSet } from '../../state/support.ts';

const web = statefulSet({ spec: { replicas: 2 } });
const agent = daemonSet({ name: 'agent' });

/** Reads a response that arrives in chunks of `size` bytes. */
function metrics(
  pods: Readonly<Record<string, readonly [cpu: string, memory: string]>>,
  at = ago(5),
  size = 100,
): Promise<Metrics> {
  const items = Object.entries(pods).map(([name, [cpu, memory]]) => ({
    metadata: { name, namespace: 'shop', labels: { note: '},{\"metadata\":{ü' } },
    timestamp: at,
    window: '10s',
    containers: [{ name: 'main', usage: { cpu, memory } }],
  }));
  const bytes = Buffer.from(JSON.stringify({ kind: 'PodMetricsList', metadata: {}, items }));
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
    bytes.subarray(i * size, (i + 1) * size),
  );
  return readMetrics({ stream: () => Promise.resolve(Readable.from(chunks)) }, undefined);
}

test('reads metrics in chunks of any size', async () => {
  const pods = { 'web-0': ['100m', '80Mi'], 'web-1': ['2', '1Gi'], 'web-2': ['1n', '1Ki'] } as const;
  const whole = await metrics(pods, ago(5), 1e6);
  assert.deepEqual([...whole.keys()], ['shop/web-0', 'shop/web-1', 'shop/web-2']);
  for (const size of [1, 7, 150, 400]) assert.deepEqual(await metrics(pods, ago(5), size), whole);
  assert.equal((await metrics({})).size, 0);
});

describe('usage of pods', () => {
  const resources = { requests: { cpu: '0.1', memory: '64Mi' }, limits: { cpu: '1', memory: '256Mi' } };

  test('adds up pods with their requests and limits', async () => {
    const pods = [
      pod('web-0', web, { resources }),
      pod('web-1', web, { resources }),
      pod('web-2', web, { node: '' }),
    ];
    const measured = await metrics({ 'web-0': ['120500000n', '81920Ki'], 'web-1': ['1500m', '2Gi'] });
    assert.deepEqual(usageLines(sumUsage(measured, pods)), [
      'CPU 1621m (request 200m, limit 2)',
      'Memory 2.1Gi (request 128Mi, limit 512Mi)',
    ]);
  });

  test('reports no limit if a container has none, and counts only pods with metrics', async () => {
    const pods = [pod('web-0', web, { resources }), pod('web-1', web), pod('web-2', web, { resources })];
    const usage = sumUsage(await metrics({ 'web-0': ['100m', '80Mi'], 'web-1': ['100m', '80Mi'] }), pods);
    assert.deepEqual(usage, {
      cpu: { used: 200, request: 100 },
      memory: { used: 160, request: 64 },
      partial: { measured: 2, running: 3 },
    });
    assert.equal(usageLines(usage).at(-1), 'Metrics cover only 2 of 3 running pods');
    assert.equal(sumUsage(new Map(), pods), undefined);
  });

  test('names the same pod in any order, if several are equally near their limit', async () => {
    const pods = [pod('web-0', web, { resources }), pod('web-1', web, { resources })];
    const measured = await metrics({ 'web-0': ['1m', '250Mi'], 'web-1': ['1m', '250Mi'] });
    for (const order of [pods, pods.toReversed()])
      assert.equal(sumUsage(measured, order)?.near?.member, 'web-0');
  });

  test('ignores metrics from before the pod was re-created', async () => {
    const measured = await metrics({ 'web-0': ['100m', '80Mi'] }, ago(90));
    assert.equal(sumUsage(measured, [pod('web-0', web, { created: 60 })]), undefined);
    assert.ok(sumUsage(measured, [pod('web-0', web, { created: 120 })]));
  });

  test('mentions the container that is closest to its limit', async () => {
    const pods = ['web-0', 'web-1', 'web-2'].map((name) => pod(name, web, { resources }));
    const measured = await metrics({
      'web-0': ['950m', '80Mi'],
      'web-1': ['100m', '250Mi'],
      'web-2': ['880m', '80Mi'],
    });
    assert.deepEqual(sumUsage(measured, pods)?.near, {
      resource: 'memory',
      used: 250,
      limit: 256,
      member: 'web-1',
    });
    assert.equal(sumUsage(measured, pods.slice(2))?.near, undefined);
    assert.equal(containerUsage(measured, pods[0] ?? assert.fail()).get('main')?.near?.resource, 'cpu');
  });
});

test('adds up the usage of all DaemonSets on a node', async () => {
  const n1 = node('n1', { allocatable: { cpu: '4', memory: '8Gi' } });
  const resources = { requests: { cpu: '200m', memory: '512Mi' } };
  const pods = [
    pod('agent-a', agent, { resources }),
    pod('agent-b', agent, { resources }),
    pod('web-0', web, { resources }),
  ];
  const measured = await metrics({
    'agent-a': ['300m', '1Gi'],
    'agent-b': ['20m', '200Mi'],
    'web-0': ['2', '4Gi'],
  });
  const usage = daemonSetUsage(measured, n1, pods) ?? assert.fail();
  const row: NodeRow = {
    type: 'node',
    key: '',
    expandable: true,
    context: 'ctx',
    name: 'n1',
    uid: 'n1',
    ready: true,
    unschedulable: false,
    taints: [],
    pods: 3,
    usage,
  };
  assert.equal(present(row).description, '3 pods · DaemonSets 15% memory');
  assert.deepEqual(present(row).tooltip.slice(-2), [
    'CPU of all DaemonSets: 320m of 4 (request 400m)',
    'Memory of all DaemonSets: 1.2Gi of 8Gi (request 1Gi)',
  ]);
  const partial = daemonSetUsage(measured, n1, [...pods, pod('agent-c', agent)]) ?? assert.fail();
  assert.equal(present({ ...row, usage: partial }).tooltip.at(-1), 'Metrics cover only 2 of 3 running pods');
  assert.equal(daemonSetUsage(measured, node('n1'), pods), undefined);
});

test('skips namespaces whose metrics are forbidden, unless all of them are', async () => {
  const items = [{ metadata: { name: 'web-0', namespace: 'shop' }, timestamp: ago(5), containers: [] }];
  const stream = ({ path }: { readonly path: string }) =>
    path.includes('/shop/')
      ? Promise.resolve(Readable.from([Buffer.from(JSON.stringify({ items }))]))
      : Promise.reject(new UserError({ code: 'forbidden', message: 'Forbidden' }));
  assert.deepEqual([...(await readMetrics({ stream }, ['a', 'shop', 'z'])).keys()], ['shop/web-0']);
  await assert.rejects(readMetrics({ stream }, ['a', 'z']), /Forbidden/);
});
