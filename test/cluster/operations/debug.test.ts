import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { debugRequests } from '../../../src/operations/debug/protocol.ts';
import type { OperationOf } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { summarizePlan } from '../../../src/plans/planText.ts';
import type { PodRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestWorker } from '../../support/worker.ts';
import { clientOf } from '../support.ts';
import { runSteps } from './clientSupport.ts';
import { perform, planOf } from './commandSupport.ts';
import type { Pod } from './scenarioSupport.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';

// Tests debug containers against the real validation and admission. Simulated nodes never start them: see
// debug.realNode.test.ts.

const cluster = await sharedCluster();
const space = await testNamespace(cluster, 'debug');
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name] });
const { context } = await worker.client.request(stateRequests.where);
after(async () => {
  worker.dispose();
  await space.remove();
  await cluster.stop();
});

interface Options {
  readonly namespace?: string;
  readonly metadata?: object;
  readonly spec?: object;
  readonly container?: object;
  readonly phase?: string;
}

async function create(name: string, options: Options = {}): Promise<PodRef> {
  const { namespace = space.name, metadata, spec, container, phase = 'Running' } = options;
  const containers = [{ name: 'main', image: 'db:1', ...container }];
  await cluster.create(namespace, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, ...metadata },
    spec: { terminationGracePeriodSeconds: 0, containers, ...spec },
  });
  const { uid } = await eventually(
    `${name} is ${phase}`,
    async () => {
      const pod = await cluster.get<Pod>('pod', name, namespace);
      return pod?.status?.phase === phase && pod.metadata;
    },
    120_000,
  );
  return { context, namespace, name, uid };
}

function debug(pod: PodRef, image = 'tools:1'): OperationOf<'debug'> {
  return { type: 'debug', pod, container: 'main', image };
}

async function debuggersOf({ name, namespace }: PodRef) {
  return (await cluster.get<Pod>('pod', name, namespace))?.spec?.ephemeralContainers ?? [];
}

const restricted = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
};

function enforce(namespace: string, level: string): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/enforce': level };
  return cluster.patch('namespace', namespace, undefined, { metadata: { labels } });
}

/** Waits until admission, which caches namespaces, rejects a container that the level forbids. */
async function untilEnforced(namespace: string): Promise<void> {
  const containers = [{ name: 'main', image: 'a', securityContext: { privileged: true } }];
  const pod = { metadata: { name: 'probe' }, spec: { containers } };
  const isRejected = () =>
    cluster.api.create(`/api/v1/namespaces/${namespace}/pods?dryRun=All`, pod).then(
      () => false,
      (error: Error) => error.message.includes('violates PodSecurity') || Promise.reject(error),
    );
  await eventually('Pod Security is enforced', isRejected);
}

describe('debug containers', { concurrency: 4 }, () => {
  test('mounts the volumes of a privileged agent in a way that the server accepts, and says how', async () => {
    const volumes = ['data', 'config', 'logs', 'plugins', 'tools', 'unused'].map((name) => ({
      name,
      emptyDir: {},
    }));
    const volumeMounts = [
      { name: 'data', mountPath: '/data', readOnly: true },
      { name: 'config', mountPath: '/etc/a.conf', subPath: 'a', readOnly: true },
      { name: 'config', mountPath: '/etc/b.conf', subPath: 'b', readOnly: true },
      { name: 'logs', mountPath: '/logs', subPathExpr: '$(POD)' },
      { name: 'plugins', mountPath: '/plugins', mountPropagation: 'Bidirectional' },
      { name: 'tools', mountPath: '/usr/bin/', readOnly: true },
    ];
    const capabilities = { add: ['SYS_ADMIN'] };
    const pod = await create('agent', {
      spec: {
        volumes,
        automountServiceAccountToken: false,
        securityContext: { runAsUser: 1, runAsGroup: 2 },
      },
      container: { volumeMounts, securityContext: { privileged: true, runAsUser: 1000, capabilities } },
    });
    const plan = await perform(worker, debug(pod));
    const [added] = await debuggersOf(pod);
    assert.equal(added?.targetContainerName, 'main');
    assert.deepEqual(added.securityContext, { runAsUser: 1000, runAsGroup: 2, capabilities });
    assert.deepEqual(added.volumeMounts, [
      { name: 'data', mountPath: '/data', readOnly: true },
      { name: 'plugins', mountPath: '/plugins', mountPropagation: 'HostToContainer' },
      { name: 'config', mountPath: '/kubesets/config', readOnly: true },
      { name: 'logs', mountPath: '/kubesets/logs', readOnly: true },
      { name: 'tools', mountPath: '/kubesets/tools', readOnly: true },
    ]);
    assert.deepEqual(summarizePlan(plan), [
      "A debug container can't be removed. It keeps running until the pod is re-created.",
      'It shares the processes of main, and may end if main restarts.',
      'It mounts /data (read-only), /plugins. Volumes that use subPath or would hide its programs are mounted in full at /kubesets/config (read-only), /kubesets/logs (read-only), /kubesets/tools (read-only).',
      "It runs as user 1000, like main. It has the same capabilities as main: SYS_ADMIN. Unlike main, it isn't privileged.",
      '~ Pod agent (change)',
      `~ ${added.name}: image tools:1 added`,
    ]);
  });

  test('reuses an equal debug container, and keeps the others when it adds one', async () => {
    const pod = await create('reused');
    await cluster.must(['-n', pod.namespace, 'debug', pod.name, '--image=tools:1', '--container=foreign']);
    const first = await perform(worker, debug(pod));
    const again = await planOf(worker, debug(pod));
    assert.deepEqual([again.steps, again.debugContainer], [[], first.debugContainer]);
    const other = await perform(worker, debug(pod, 'tools:2'));
    assert.deepEqual(
      new Set((await debuggersOf(pod)).map(({ name }) => name)),
      new Set(['foreign', first.debugContainer, other.debugContainer]),
    );
  });

  for (const [level, securityContext, runAsUser] of [
    ['baseline', {}, undefined],
    ['restricted', restricted, 65532],
  ] as const) {
    test(`passes the Pod Security level ${level}`, async () => {
      await using own = await testNamespace(cluster, level);
      await enforce(own.name, level);
      await untilEnforced(own.name);
      const pod = await create('db', { namespace: own.name, container: { securityContext } });
      await perform(worker, debug(pod));
      const users = (await debuggersOf(pod)).map((added) => added.securityContext?.runAsUser);
      assert.deepEqual(users, [runAsUser]);
    });
  }

  test('explains before the dialog that a pod is older than its Pod Security level', async () => {
    await using own = await testNamespace(cluster, 'tightened');
    const pod = await create('db', { namespace: own.name });
    await enforce(own.name, 'restricted');
    await untilEnforced(own.name);
    const refusal = findRefusal(await planOf(worker, debug(pod)));
    assert.match(refusal?.message ?? '', /violates PodSecurity "restricted.*re-create the pod\.$/);
  });

  test('refuses pods in which a debug container would never start', async () => {
    const pending = { spec: { nodeSelector: { no: 'where' } }, phase: 'Pending' };
    const mirror = { annotations: { 'kubernetes.io/config.mirror': 'a' } };
    for (const [name, options, message] of [
      ['static', { metadata: mirror, spec: { nodeName: 'worker-1' } }, /^Static pod static can't/],
      ['windows', { ...pending, spec: { ...pending.spec, os: { name: 'windows' } } }, /runs on Windows/],
      [
        'selects',
        { ...pending, spec: { nodeSelector: { 'kubernetes.io/os': 'windows' } } },
        /runs on Windows/,
      ],
      ['pending', pending, /can't start containers yet/],
    ] as const) {
      const plan = await planOf(worker, debug(await create(name, options)));
      assert.match(findRefusal(plan)?.message ?? '', message);
    }
  });

  test('refuses a pod that is being deleted', async () => {
    const pod = await create('leaves', {
      metadata: { finalizers: ['example.com/hold'] },
      spec: { nodeSelector: { no: 'where' } },
      phase: 'Pending',
    });
    await cluster.delete('pod', pod.name, pod.namespace);
    const refusal = findRefusal(await planOf(worker, debug(pod)));
    await cluster.patch('pod', pod.name, pod.namespace, { metadata: { finalizers: null } });
    assert.match(refusal?.message ?? '', /is being deleted/);
  });

  test("doesn't add a container to the successor of the planned pod", async () => {
    const old = await create('replaced');
    const client = await clientOf(cluster.kubeconfig);
    const plan = await makePlan(client, debug(old));
    await cluster.must(['-n', old.namespace, 'delete', 'pod', old.name]);
    const successor = await create('replaced');
    try {
      await assert.rejects(runSteps(client, plan), /Pod replaced was replaced/);
    } finally {
      client.dispose();
    }
    assert.deepEqual(await debuggersOf(successor), []);
  });

  test('stops waiting when the user cancels, or when the pod is deleted', async () => {
    const pod = await create('waits');
    const { debugContainer: container = '' } = await perform(worker, debug(pod));
    const source = new CancellationTokenSource();
    const wait = (token?: typeof source.token) =>
      worker.client.request(debugRequests.untilDebuggerRuns, { pod, container }, token);
    const outcomes = [
      assert.rejects(wait(source.token), { code: 'cancelled' }),
      assert.rejects(wait(), { message: 'Pod waits no longer exists.' }),
    ];
    source.cancel();
    await outcomes[0];
    await cluster.delete('pod', pod.name, pod.namespace);
    await outcomes[1];
  });
});
