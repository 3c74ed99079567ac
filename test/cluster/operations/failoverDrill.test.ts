import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { after, describe, test } from 'node:test';
import type { Recovery } from '../../../src/plans/steps/stepHandler.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { OrdinalRow } from '../../../src/views/rows/rows.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { delays } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { statefulSet } from './deleteSupport.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import { planProgress } from '../../../src/operations/protocol.ts';
import { perform } from './commandSupport.ts';
import { untilObserved } from '../controllers.ts';

const { report } = await import('../../../src/operations/pods/failoverDrill.ui.ts');

const cluster = await sharedCluster();
after(() => cluster.stop());

interface Pod {
  readonly metadata: { readonly uid: string; readonly deletionTimestamp?: string };
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/**
 * Stands in for the EndpointSlice controller, which ignores simulated pods because of their loopback
 * addresses. Gives the Service `db` an endpoint whenever the pod is ready.
 */
async function fakeEndpoints(namespace: string, uid: string): Promise<AsyncDisposable> {
  const set = async (ready: boolean): Promise<void> =>
    cluster.apply({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: 'db-fake', namespace, labels: { 'kubernetes.io/service-name': 'db' } },
      addressType: 'IPv4',
      endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready }, targetRef: { kind: 'Pod', uid } }],
    });
  await set(true);
  let isRunning = true;
  const follow = async (): Promise<void> => {
    for (let wasReady = true; isRunning;) {
      const pod = await cluster.get<Pod>('pod', 'db-0', namespace);
      const isReady =
        pod?.metadata.deletionTimestamp === undefined &&
        pod?.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
      if (isReady !== wasReady) await set(isReady);
      wasReady = isReady;
      await sleep(50);
    }
  };
  const following = follow();
  return {
    [Symbol.asyncDispose]: async () => {
      isRunning = false;
      await following;
    },
  };
}

describe('Failover Drill', { concurrency: 2 }, () => {
  test('replaces a pod, and measures the interruption for its clients', async () => {
    await using namespace = await testNamespace(cluster, 'drill');
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
    try {
      await cluster.apply(statefulSet('db', { namespace: namespace.name }));
      // Pods become ready slowly, so that the fake EndpointSlice controller has time to notice the
      // interruption.
      const slow = { spec: { template: { metadata: { annotations: { [delays.ready]: '2s' } } } } };
      await cluster.must(['-n', namespace.name, 'patch', 'statefulset/db', '-p', JSON.stringify(slow)]);
      // Until then, a pod of the first template counts as updated.
      await untilObserved(cluster, namespace.name);
      const { client } = worker;
      const row = await eventually('db-0 is ready', async () => {
        const { set, members } = await client
          .request(viewRequests.members, { kind: 'StatefulSet', namespace: namespace.name, name: 'db' })
          .catch(() => ({ set: undefined, members: [] }));
        const [found] = members as readonly OrdinalRow[];
        return found?.state === 'ready' && found.pod?.updated && set && { ...found, set };
      });
      const pod = row.pod?.ref ?? assert.fail();
      await using _endpoints = await fakeEndpoints(namespace.name, pod.uid);
      const { set } = row;
      const member = { type: 'ordinal', set: 'db', ordinal: 0 } as const;
      const { context, clusterId = '' } = set;
      const identity = { context, clusterId, namespace: namespace.name, member, remotePort: 5432 };
      await client.request(forwardRequests.startForward, { identity, localPort: 0 });

      const recoveries: Recovery[] = [];
      client.on(planProgress, ({ recovery }) => recovery && recoveries.push(recovery));
      const began = Date.now();
      await perform(worker, { type: 'drill', set, pod });
      const recovery = recoveries[0] ?? assert.fail();
      const took = Date.now() - began;
      assert.equal(recovery.pod, 'db-0');
      assert.ok(recovery.readyAfter > 0 && recovery.readyAfter <= took, String(recovery.readyAfter));
      const { db: gap = -1 } = recovery.withoutEndpoints ?? {};
      assert.ok(gap > 0 && gap <= took, `${gap} of ${took}`);
      assert.ok((recovery.forward?.waited ?? 0) > 0);
      assert.deepEqual(recovery.volumes, [{ claim: 'data-db-0', isKept: true }]);

      await assert.rejects(perform(worker, { type: 'drill', set, pod }), { code: 'conflict' });
      fake.reset();
      assert.match(
        report(set, [{ ...recovery, withoutEndpoints: null }], new Date(0)),
        /unknown: no permission/,
      );
      const text = report({ ...set, context: 'a`b' }, [recovery], new Date(0));
      assert.match(text, /^# Failover drill: StatefulSet `db`\n\n- Context: `a'b`\n/);
      assert.match(
        text,
        /\n\| `db-0` \| same as before \| \d+\.\d s \| `db`: \d+\.\d s \| unavailable for \d+\.\d s, 0 connections closed \| \S+ \|\n/,
      );
    } finally {
      worker.dispose();
    }
  });

  test('keeps the pods of a set that is being deleted', async () => {
    await using namespace = await testNamespace(cluster, 'drill');
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
    const inNamespace = (...args: readonly string[]): Promise<string> =>
      cluster.must(['-n', namespace.name, ...args]);
    const hold = (...finalizers: readonly string[]): Promise<string> =>
      inNamespace(
        'patch',
        'statefulset/db',
        '--type=merge',
        '-p',
        JSON.stringify({ metadata: { finalizers } }),
      );
    try {
      await cluster.apply(statefulSet('db', { namespace: namespace.name }));
      await hold('example.com/hold');
      await inNamespace(
        'wait',
        '--for=jsonpath={.status.readyReplicas}=1',
        'statefulset/db',
        '--timeout=60s',
      );
      await inNamespace('delete', 'statefulset/db', '--cascade=background', '--wait=false');
      await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
      const { set, pod } = await eventually('the set is being deleted', async () => {
        const rows = await worker.all('sets');
        const isDeleting = rows.some((row) => row.type === 'statefulset' && row.deleting);
        const row = rows.find((row) => row.type === 'ordinal');
        return isDeleting && row?.pod && { set: row.set, pod: row.pod.ref };
      });
      await assert.rejects(perform(worker, { type: 'drill', set, pod }), /being deleted/);
      assert.equal((await cluster.get<Pod>('pod', 'db-0', namespace.name))?.metadata.uid, pod.uid);
    } finally {
      worker.dispose();
      await hold();
    }
  });
});
