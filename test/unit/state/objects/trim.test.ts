import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import {
  trimClaim,
  trimDaemonSet,
  trimNode,
  trimPod,
  trimStatefulSet,
  trimWarning,
} from '../../../../src/state/objects/trim.ts';

test('uses the defaults of the API server for missing fields', () => {
  const set = trimStatefulSet({ metadata: { name: 'web' }, spec: { template: {} } });
  const { replicas, start, podManagementPolicy, updateStrategy, partition, whenScaled, whenDeleted } = set;
  assert.deepEqual(
    { replicas, start, podManagementPolicy, updateStrategy, partition, whenScaled, whenDeleted },
    {
      replicas: 1,
      start: 0,
      podManagementPolicy: 'OrderedReady',
      updateStrategy: 'RollingUpdate',
      partition: 0,
      whenScaled: 'Retain',
      whenDeleted: 'Retain',
    },
  );
  assert.equal(trimStatefulSet({ spec: { replicas: 0 } }).replicas, 0);
  for (const trim of [trimStatefulSet, trimDaemonSet, trimPod, trimNode, trimClaim, trimWarning]) trim({});
});

test('returns only the controller as owner', () => {
  const owners = [
    { kind: 'Node', name: 'n', uid: '1' },
    { kind: 'StatefulSet', name: 'web', uid: '2', controller: true },
  ];
  const pod = trimPod({ metadata: { ownerReferences: owners } });
  assert.deepEqual(pod.meta.owner, { kind: 'StatefulSet', name: 'web', uid: '2' });
  assert.equal(trimPod({ metadata: { ownerReferences: owners.slice(0, 1) } }).meta.owner, undefined);
});

test('finds the target node of a DaemonSet pod in nodeName or in its affinity', () => {
  const to = (...values: string[]): object => ({
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values }] }],
        },
      },
    },
  });
  assert.equal(trimPod({ spec: { nodeName: 'n1', ...to('n2') } }).targetNode, 'n1');
  assert.equal(trimPod({ spec: to('n2') }).targetNode, 'n2');
  assert.equal(trimPod({ spec: to('n2', 'n3') }).targetNode, undefined);
});

test('reads the count and the last time from both formats of events', () => {
  const last = '2026-03-01T12:00:00Z';
  const old = trimWarning({ count: 4, lastTimestamp: last });
  const young = trimWarning({
    series: { count: 5, lastObservedTime: last },
    eventTime: '2026-03-01T11:00:00Z',
  });
  const once = trimWarning({ eventTime: last });
  assert.deepEqual([old.count, young.count, once.count], [4, 5, 1]);
  for (const event of [old, young, once]) assert.equal(event.last, Date.parse(last));
});

test('reads when an event first occurred, even if it has reached the server late', () => {
  const first = '2026-03-01T11:00:00Z';
  const metadata = { creationTimestamp: '2026-03-01T11:02:00Z' };
  assert.equal(trimWarning({ metadata, firstTimestamp: first }).first, Date.parse(first));
  assert.equal(trimWarning({ metadata, eventTime: first }).first, Date.parse(first));
  assert.equal(trimWarning({ metadata }).first, Date.parse(metadata.creationTimestamp));
});

/** A complete pod as an API server returns it. */
function wholePod(i: number): string {
  const condition = (type: string): object => ({
    type,
    status: 'True',
    lastProbeTime: null,
    lastTransitionTime: new Date(1_700_000_000_000 + i * 1000).toISOString(),
  });
  const uid = `11111111-2222-3333-4444-${String(i).padStart(12, '0')}`;
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `database-${i}`,
      generateName: 'database-',
      namespace: 'production',
      uid,
      resourceVersion: String(1_000_000 + i),
      creationTimestamp: '2026-03-01T12:00:00Z',
      labels: {
        app: 'database',
        'controller-revision-hash': 'database-6f8c9d7b5',
        'apps.kubernetes.io/pod-index': String(i),
        'statefulset.kubernetes.io/pod-name': `database-${i}`,
        'some.company/with-a-long-label': 'and a long value',
      },
      annotations: { 'some.company/config': 'x'.repeat(2000) },
      ownerReferences: [
        { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'database', uid: 'set-uid', controller: true },
      ],
      managedFields: [{ manager: 'kubelet', fieldsV1: { 'f:status': 'x'.repeat(1500) } }],
    },
    spec: {
      nodeName: `node-${i % 5000}`,
      containers: ['main', 'exporter'].map((name, n) => ({
        name,
        image: 'registry/image:1.2.3',
        env: [{ name: 'A', value: 'b'.repeat(200) }],
        ports: [{ name: 'port', containerPort: 8000 + n, protocol: 'TCP' }],
      })),
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-database-${i}` } }],
    },
    status: {
      phase: 'Running',
      conditions: [
        'PodReadyToStartContainers',
        'Initialized',
        'Ready',
        'ContainersReady',
        'PodScheduled',
      ].map(condition),
      containerStatuses: ['main', 'exporter'].map((name) => ({
        name,
        ready: true,
        started: true,
        restartCount: 0,
        state: { running: { startedAt: '2026-03-01T12:00:00Z' } },
        lastState: {},
        imageID: `sha256:${'f'.repeat(64)}`,
        containerID: `containerd://${uid}`,
      })),
    },
  });
}

test('needs at most 1 KB for a pod', async (t) => {
  const workerData = Array.from({ length: 20_000 }, (_, i) => wholePod(i));
  const thread = new Worker(new URL('./measurePods.ts', import.meta.url), { workerData });
  const [each] = (await once(thread, 'message')) as [number];
  t.diagnostic(`${each.toFixed(0)} bytes a pod`);
  assert.ok(each < 1024, `${each.toFixed(0)} bytes a pod`);
  assert.ok(each > 100, `${each.toFixed(0)} bytes a pod: nothing was measured`);
});
