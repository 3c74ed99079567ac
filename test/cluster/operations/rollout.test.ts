import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { viewRequests } from '../../../src/views/protocol.ts';
import type { StatefulSetRow } from '../../../src/views/rows/rows.ts';
import { sharedCluster, startCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import {
  changedPlan,
  commandDeps,
  effectsOn,
  perform,
  planOf,
  riskCodes,
  stepLabels,
} from './commandSupport.ts';
import { type Blocked, rolloutRequests } from '../../../src/operations/rollout/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { planProgress } from '../../../src/operations/protocol.ts';
import { untilObserved } from '../controllers.ts';
import { crash } from './scenarioSupport.ts';
import { notApplicable } from '../../support/skips.ts';

const { unblockRollout } = await import('../../../src/operations/rollout/unblockRollout.ui.ts');

// Tests rolling updates that are stuck (kubernetes/kubernetes#67250) or on hold, with the real controller.

const shared = await sharedCluster();
after(() => shared.stop());

interface Options {
  readonly replicas?: number;
  readonly version?: string;
  /** Pods with this template never become ready. */
  readonly broken?: boolean;
  readonly readinessProbe?: object;
  readonly partition?: number;
  readonly start?: number;
  readonly onDelete?: boolean;
  readonly parallel?: boolean;
}

function manifest(namespace: string, options: Options = {}): object {
  const { replicas = 3, version = '1', broken = false, partition = 0, start = 0 } = options;
  const { readinessProbe, onDelete } = options;
  return workload('StatefulSet', 'db', {
    namespace,
    spec: {
      replicas,
      serviceName: 'db',
      podManagementPolicy: options.parallel ? 'Parallel' : 'OrderedReady',
      ordinals: { start },
      updateStrategy: onDelete
        ? { type: 'OnDelete' }
        : { type: 'RollingUpdate', rollingUpdate: { partition } },
    },
    podLabels: broken ? { [unreadyLabel]: 'true' } : {},
    podSpec: {
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'main', image: `db:${version}`, ...(readinessProbe ? { readinessProbe } : {}) }],
    },
  });
}

interface World extends AsyncDisposable {
  readonly worker: TestWorker;
  apply(options?: Options): Promise<void>;
  row(): Promise<StatefulSetRow | undefined>;
  blocked(): Promise<Blocked | null>;
  /**
   * Returns true if the controller is waiting for `pod` to become ready. The pod must use the latest template
   * if `by` is `template`, or an older template if `by` is `outdated`.
   */
  isStuck(by: Blocked['by'], pod: string): Promise<boolean>;
  /** Returns each ready pod's name and image version, such as `db-0:1 db-1:2`. */
  ready(): Promise<string>;
}

async function world(name: string, cluster = shared): Promise<World> {
  const namespace = await testNamespace(cluster, name);
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
  await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
  const row = async (): Promise<StatefulSetRow | undefined> =>
    (await worker.all('sets')).find((one) => one.type === 'statefulset');
  return {
    worker,
    row,
    apply: async (options) => {
      await cluster.apply(manifest(namespace.name, options));
      await untilObserved(cluster, namespace.name);
    },
    blocked: async () => {
      const set = (await row())?.set ?? assert.fail('no row');
      return worker.client.request(rolloutRequests.blockedRollout, { set });
    },
    isStuck: async (by, name) => {
      const [set, pod] = await Promise.all([
        cluster.get<{
          metadata: { generation: number };
          status: { observedGeneration?: number; updateRevision?: string };
        }>('statefulset', 'db', namespace.name),
        cluster.get<{
          metadata: { labels: Record<string, string>; deletionTimestamp?: string };
          status: { phase: string; conditions?: { type: string; status: string }[] };
        }>('pod', name, namespace.name),
      ]);
      if (!set || pod?.status.phase !== 'Running' || pod.metadata.deletionTimestamp !== undefined)
        return false;
      const isNew = pod.metadata.labels['controller-revision-hash'] === set.status.updateRevision;
      const isReady = pod.status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');
      return (
        !isReady && set.status.observedGeneration === set.metadata.generation && isNew === (by === 'template')
      );
    },
    ready: async () => {
      const items = await cluster.list<{
        metadata: { name: string; deletionTimestamp?: string };
        spec: { containers: { image: string }[] };
        status: { conditions?: { type: string; status: string }[] };
      }>('pods', namespace.name);
      return items
        .filter(({ metadata, status }) => {
          const ready = status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');
          return ready && metadata.deletionTimestamp === undefined;
        })
        .map(({ metadata, spec }) => `${metadata.name}:${spec.containers[0]?.image.split(':')[1]}`)
        .join(' ');
    },
    [Symbol.asyncDispose]: async () => {
      worker.dispose();
      await namespace[Symbol.asyncDispose]();
    },
  };
}

/** Waits until exactly these pods are ready, and the row counts them. */
async function isReady(it: World, wanted: string): Promise<void> {
  await eventually(wanted, async () => (await it.ready()) === wanted);
  await eventually(`the row of ${wanted}`, async () => (await it.row())?.ready === wanted.split(' ').length);
}

/** Waits until the controller is stuck, and the row shows it. */
async function isBlocked(it: World, by: Blocked['by'], pod: string, starting = false): Promise<void> {
  await eventually(`the controller waits for ${pod}`, () => it.isStuck(by, pod));
  await eventually(`the row shows that ${pod} blocks the rollout`, async () => {
    const blocked = (await it.row())?.blocked;
    return blocked?.by === by && blocked.pod === pod && blocked.starting === starting;
  });
}

describe('rolling updates', { concurrency: 4 }, () => {
  for (const start of [0, 5]) {
    const name = (offset: number): string => `db-${start + offset}`;

    test(`a broken template blocks its rollout, and reverting it leaves a pod that must be deleted (start ${start})`, async () => {
      await using it = await world(`stuck-${start}`);
      await it.apply({ start });
      await isReady(it, [0, 1, 2].map((i) => `${name(i)}:1`).join(' '));
      assert.equal(await it.blocked(), null);

      await it.apply({ start, version: '2', broken: true });
      await isBlocked(it, 'template', name(2));

      await it.apply({ start });
      await isBlocked(it, 'outdated', name(2));
      const blocked = await it.blocked();
      assert.deepEqual(
        blocked?.pods.map((pod) => pod.name),
        [name(2)],
      );
      const plan = await perform(it.worker, { type: 'unblock', set: (await it.row())?.set ?? assert.fail() });
      assert.deepEqual(stepLabels(plan), [`deletePod Pod ${name(2)}`]);
      await isReady(it, [0, 1, 2].map((i) => `${name(i)}:1`).join(' '));
      await eventually('nothing is blocked', async () => (await it.row())?.blocked === undefined);
    });
  }

  test('an old pod that keeps crashing blocks a rollout until a restart or rollback replaces it', async () => {
    await using it = await world('old');
    await it.apply({ broken: true });
    await eventually('the first pod has a row', async () => (await it.row())?.unready?.member === 'db-0');
    assert.equal(await it.blocked(), null, 'no rollout yet');
    await it.apply({ version: '2' });
    await isBlocked(it, 'outdated', 'db-0');

    const set = (await it.row())?.set ?? assert.fail();
    await crash(shared, set.namespace, 'db-0');
    assert.ok(
      stepLabels(await perform(it.worker, { type: 'restart', sets: [set] })).includes('deletePod Pod db-0'),
    );
    await isReady(it, 'db-0:2 db-1:2 db-2:2');

    await it.apply({ version: '3', broken: true });
    await isBlocked(it, 'template', 'db-2');
    await crash(shared, set.namespace, 'db-2');
    assert.deepEqual(effectsOn('Pod', await perform(it.worker, { type: 'rollBack', set })), [
      'recreate db-2',
    ]);
    await isReady(it, 'db-0:2 db-1:2 db-2:2');
  });

  test('shows a failing readiness probe at once, but a blocked rollout only after the failure threshold', async () => {
    await using it = await world('probe');
    await it.apply();
    await isReady(it, 'db-0:1 db-1:1 db-2:1');
    const readinessProbe = { exec: { command: ['false'] }, periodSeconds: 600, failureThreshold: 3 };
    await it.apply({ version: '2', broken: true, readinessProbe });
    await isBlocked(it, 'template', 'db-2', true);
    // Move the start of the container back, so that the threshold is reached in a moment.
    const running = { startedAt: new Date(Date.now() - 1_798_000).toISOString() };
    const container = {
      name: 'main',
      image: 'db:2',
      imageID: '',
      ready: false,
      started: true,
      restartCount: 0,
    };
    await shared.patch('pod', 'db-2/status', (await it.row())?.set.namespace, {
      status: { containerStatuses: [{ ...container, state: { running } }] },
    });
    await eventually(
      'the probe has failed 3 times',
      async () => (await it.row())?.blocked?.starting === false,
    );
    await it.apply({ version: '3', readinessProbe });
    await isBlocked(it, 'outdated', 'db-2');
  });

  test('with the update strategy OnDelete, a restart repairs a crashing pod, even after the window leaves the context', async () => {
    await using it = await world('on-delete');
    await it.apply({ onDelete: true });
    await isReady(it, 'db-0:1 db-1:1 db-2:1');
    await it.apply({ onDelete: true, version: '2', broken: true });
    const { set } = (await it.row()) ?? assert.fail();
    await eventually('the controller has seen the template', async () => (await it.row())?.updated === 0);
    await shared.delete('pod', 'db-1', set.namespace);
    await eventually('db-1 is broken', () => it.isStuck('template', 'db-1'));
    await crash(shared, set.namespace, 'db-1');
    await it.apply({ onDelete: true, version: '3' });
    const { client, settings } = it.worker;
    const left = new Promise<void>((resolve) => client.on(planProgress, () => resolve())).then(async () => {
      await client.request(viewRequests.show, { view: 'sets', visible: false });
      await client.request(stateRequests.configure, { ...settings, context: 'other' });
    });
    const plan = await perform(it.worker, { type: 'restart', sets: [set] });
    await left;
    assert.deepEqual(stepLabels(plan), ['replacePod Pod db-1', 'replacePod Pod db-2', 'replacePod Pod db-0']);
    await eventually('all pods are replaced', async () => (await it.ready()) === 'db-0:3 db-1:3 db-2:3');
  });

  test('a partition puts a rollout on hold, and lowering the partition updates the next pod', async () => {
    await using it = await world('hold');
    await it.apply();
    await isReady(it, 'db-0:1 db-1:1 db-2:1');
    const set = (await it.row())?.set ?? assert.fail();
    await perform(it.worker, { type: 'hold', set });
    await it.apply({ version: '2', partition: 3 });
    await eventually('on hold', async () => (await it.row())?.held);
    await eventually('the new revision exists', async () =>
      (await it.worker.all('sets')).some((row) => row.type === 'ordinal' && row.pod?.updated === false),
    );
    const next = { type: 'continue', set, pods: 'next' } as const;
    const plan = await perform(it.worker, next);
    assert.deepEqual(effectsOn('Pod', plan), ['recreate db-2']);
    await isReady(it, 'db-0:1 db-1:1 db-2:2');
    assert.deepEqual(effectsOn('Pod', await changedPlan(it.worker, next, plan)), ['recreate db-1']);
    // The row also counted three ready pods before db-2 was replaced.
    await eventually('the row of db-2 has the new pod', async () =>
      (await it.worker.all('sets')).some(
        (row) => row.type === 'ordinal' && row.name === 'db-2' && row.pod?.updated,
      ),
    );
    const ordinals = (await it.worker.all('sets')).filter((row) => row.type === 'ordinal');
    assert.deepEqual(
      ordinals.map((row) => [row.name, row.pod?.updated]),
      [
        ['db-0', false],
        ['db-1', false],
        ['db-2', true],
      ],
    );
    await perform(it.worker, { ...next, pods: 'all' });
    await isReady(it, 'db-0:2 db-1:2 db-2:2');
  });

  test("doesn't run an operation that would overwrite a change of the spec, or no longer applies", async () => {
    await using it = await world('changed');
    await it.apply({ replicas: 1 });
    await isReady(it, 'db-0:1');
    await it.apply({ replicas: 1, version: '2' });
    await isReady(it, 'db-0:2');
    const { set } = (await it.row()) ?? assert.fail();
    const partition = (partition: number) => ({ updateStrategy: { rollingUpdate: { partition } } });
    for (const [operation, spec] of [
      [{ type: 'scale', set, replicas: 0 }, { replicas: 2 }],
      [{ type: 'hold', set }, partition(1)],
      [{ type: 'hold', set }, { updateStrategy: { type: 'OnDelete', rollingUpdate: null } }],
    ] as const) {
      const plan = await planOf(it.worker, operation);
      await shared.must(['-n', set.namespace, 'patch', 'sts/db', '-p', JSON.stringify({ spec })]);
      await changedPlan(it.worker, operation, plan);
      await isReady(it, 'db-0:2 db-1:2');
    }
  });

  test('Unblock Rollout keeps a pod that is ready by now', async () => {
    await using it = await world('recovered');
    await it.apply({ replicas: 1, broken: true });
    await eventually('db-0 is running', () => it.isStuck('template', 'db-0'));
    await it.apply({ replicas: 1, broken: true, version: '2', onDelete: true });
    await eventually('db-0 is outdated', () => it.isStuck('outdated', 'db-0'));
    const { set } = await eventually('db has a row', () => it.row());
    const operation = { type: 'unblock', set } as const;
    const plan = await planOf(it.worker, operation);
    assert.deepEqual(stepLabels(plan), ['deletePod Pod db-0']);
    await shared.must(['-n', set.namespace, 'label', 'pod/db-0', `${unreadyLabel}-`]);
    await isReady(it, 'db-0:1');
    assert.deepEqual(riskCodes(await changedPlan(it.worker, operation, plan)), ['not-blocked']);
    assert.equal(await it.ready(), 'db-0:1');
  });

  test('with Parallel, a broken template blocks its rollout until it is reverted', async () => {
    await using it = await world('parallel');
    const options = { parallel: true, replicas: 2 };
    await it.apply(options);
    await isReady(it, 'db-0:1 db-1:1');
    await it.apply({ ...options, version: '2', broken: true });
    await isBlocked(it, 'template', 'db-1');
    await it.apply(options);
    await isReady(it, 'db-0:1 db-1:1');
    await eventually('nothing is blocked', async () => (await it.row())?.blocked === undefined);
  });

  test('with Parallel and maxUnavailable, an outdated pod uses up the budget (kubernetes/kubernetes#137409)', async (t) => {
    const version = await shared.must(['get', '--raw', '/version']);
    if (Number(/"v1\.(\d+)\./.exec(version)?.[1]) > 36)
      return t.skip(notApplicable('only up to Kubernetes 1.36'));
    await using cluster = await startCluster({
      isLean: true,
      apiServerFlags: ['--feature-gates=MaxUnavailableStatefulSet=true'],
    });
    await using it = await world('unavailable', cluster);
    const options = { parallel: true, replicas: 2 };
    await it.apply(options);
    await isReady(it, 'db-0:1 db-1:1');
    await it.apply({ ...options, version: '2', broken: true });
    await isBlocked(it, 'template', 'db-1');
    await it.apply(options);
    await isBlocked(it, 'outdated', 'db-1');
    fake.reset('Delete');
    await unblockRollout(commandDeps(it.worker), { row: await it.row() });
    await isReady(it, 'db-0:1 db-1:1');
  });
});
