import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAll } from '../../../src/kube/api/list.ts';
import { pathOf, resources, type WatchedObject } from '../../../src/state/store/resources.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { clientOf } from '../support.ts';

const cluster = await sharedCluster();

const claim = (name: string, spec: object = {}): object => ({
  metadata: { name },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
});

/** A pod with a value in every field that Kube Sets reads. One value is negative, and one is empty. */
const pod = (name: string, exitCode: number): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { 'app.kubernetes.io/name': 'a', app: '' }, finalizers: ['example.com/test'] },
  spec: {
    nodeName: 'none',
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    initContainers: [{ name: 'sidecar', image: 'a', restartPolicy: 'Always', ports: [{ containerPort: 1 }] }],
    containers: [
      {
        name: 'main',
        image: 'a',
        ports: [{ name: 'http', containerPort: 65535, protocol: 'UDP' }],
        resources: { requests: { cpu: '100m' }, limits: { memory: '1Gi' } },
        readinessProbe: { tcpSocket: { port: 1 }, initialDelaySeconds: 300, failureThreshold: 7 },
        startupProbe: { tcpSocket: { port: 1 }, periodSeconds: 20, failureThreshold: 90 },
      },
    ],
  },
  status: {
    phase: 'Running',
    reason: 'Because',
    message: 'é✓ 𝄞',
    conditions: [
      {
        type: 'Ready',
        status: 'False',
        reason: 'Why',
        message: 'not',
        lastTransitionTime: '2024-02-29T12:00:00Z',
      },
    ],
    containerStatuses: [
      {
        name: 'main',
        ready: false,
        started: exitCode === 0,
        restartCount: 200,
        image: 'a',
        imageID: '',
        state: { running: { startedAt: '2024-02-29T12:00:00Z' } },
        lastState: {
          terminated: { exitCode, reason: 'Error', message: 'end', finishedAt: '2024-02-29T11:00:00Z' },
        },
      },
    ],
  },
});

const versionOf = ({ meta }: WatchedObject): string => `${meta.uid} ${meta.resourceVersion}`;

test('reads the same objects from lists in protobuf and in JSON', async () => {
  await using ns = await testNamespace(cluster, 'protobuf');
  const client = await clientOf(cluster.kubeconfig);
  const inNamespace = ['-n', ns.name];
  const template = {
    metadata: { labels: { app: 'db' } },
    spec: { containers: [{ name: 'main', image: 'a' }] },
  };
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db' },
    spec: { selector: { matchLabels: { app: 'db' } }, template, volumeClaimTemplates: [claim('data')] },
  };
  await cluster.must(['create', ...inNamespace, '-f', '-'], { input: JSON.stringify(set) });
  const withoutClass = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    ...claim('static', { storageClassName: '' }),
  };
  await cluster.must(['create', ...inNamespace, '-f', '-'], { input: JSON.stringify(withoutClass) });
  await cluster.must(['rollout', 'status', 'statefulset/db', ...inNamespace, '--timeout=60s']);
  for (const [name, exitCode] of [
    ['a', -1],
    ['b', -2_147_483_648],
    ['c', 0],
  ] as const) {
    const input = JSON.stringify(pod(name, exitCode));
    await cluster.must(['create', ...inNamespace, '-f', '-'], { input });
    await cluster.must(['replace', '--subresource=status', ...inNamespace, '-f', '-'], { input });
  }
  await cluster.must(['delete', 'pod', 'a', ...inNamespace, '--wait=false']);
  try {
    for (const name of ['pods', 'nodes', 'persistentvolumeclaims'] as const) {
      const resource = resources[name];
      const { protobuf } = resource;
      const options = { client, path: pathOf(name, ns.name), trim: (raw: unknown) => resource.trim(raw) };
      const { items } = await client.json<{ items: unknown }>({ path: options.path, protobuf });
      assert.ok(!Array.isArray(items), 'the server returned JSON');
      const json = new Map((await listAll(options)).objects.map((object) => [versionOf(object), object]));
      // Compare only objects that haven't changed since the first request.
      const { objects } = await listAll({ ...options, protobuf });
      const same = objects.filter((object) => json.has(versionOf(object)));
      assert.ok(same.length > 0);
      for (const object of same) {
        assert.deepEqual(object, json.get(versionOf(object)));
      }
    }
  } finally {
    client.dispose();
  }
});

test('explains a missing permission if a list was requested in protobuf', async () => {
  const client = await clientOf(await cluster.user('without-permissions'));
  try {
    for (const protobuf of [undefined, resources.pods.protobuf]) {
      const list = listAll({
        client,
        path: '/api/v1/pods',
        trim: () => undefined,
        ...(protobuf ? { protobuf } : {}),
      });
      await assert.rejects(list, {
        code: 'forbidden',
        message: 'No cluster-wide permission to list pods (user without-permissions).',
      });
    }
  } finally {
    client.dispose();
  }
});
