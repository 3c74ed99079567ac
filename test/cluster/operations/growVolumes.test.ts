import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import type { SavedSet } from '../../../src/plans/model/savedSet.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { claimsIn, expandableClass, fakeResizer, type Claim } from '../../support/fakeResizer.ts';
import { TestWorker } from '../../support/worker.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { TestPage } from '../../support/page.ts';
import { planProgress } from '../../../src/operations/protocol.ts';
import { perform, planOf, riskCodes, runPlan, savedSetsOf, stepLabels } from './commandSupport.ts';
import { untilReady } from '../controllers.ts';

// Grows the volumes of a StatefulSet with the real controllers. Only the volume resizer is a fake.

const cluster = await sharedCluster();
after(() => cluster.stop());

class World implements AsyncDisposable {
  readonly namespace: string;
  readonly #end: () => PromiseLike<void>;
  #resizer: AsyncDisposable;
  worker: TestWorker;
  /** The set that a crashed worker has left unfinished. */
  saved: SavedSet | undefined;

  constructor(namespace: string, end: () => PromiseLike<void>) {
    this.namespace = namespace;
    this.#end = end;
    this.worker = this.#start();
    this.#resizer = fakeResizer(cluster, namespace);
  }

  static async create(
    options: { readonly whenDeleted?: string; readonly expandable?: boolean } = {},
  ): Promise<World> {
    const { whenDeleted = 'Retain', expandable = true } = options;
    const namespace = await testNamespace(cluster, 'grow');
    await cluster.apply(expandableClass);
    await cluster.apply(
      workload('StatefulSet', 'db', {
        namespace: namespace.name,
        metadata: { labels: { team: 'data' } },
        spec: {
          replicas: 2,
          serviceName: 'db',
          persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled: 'Retain' },
          volumeClaimTemplates: [
            {
              metadata: { name: 'data' },
              spec: {
                accessModes: ['ReadWriteOnce'],
                storageClassName: expandable ? 'expandable' : 'standard',
                resources: { requests: { storage: '1Mi' } },
              },
            },
          ],
        },
        podSpec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'db' }] },
      }),
    );
    const world = new World(namespace.name, () => namespace[Symbol.asyncDispose]());
    await untilReady(cluster, namespace.name, 'db');
    return world;
  }

  #start(): TestWorker {
    return new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [this.namespace] });
  }

  crash(): void {
    this.worker.thread?.terminate();
    this.worker.dispose();
    this.saved = savedSetsOf(this.worker).unfinished[0] ?? this.saved;
    this.worker = this.#start();
  }

  startResizer(): void {
    this.#resizer = fakeResizer(cluster, this.namespace);
  }

  async stopResizer(): Promise<void> {
    await this.#resizer[Symbol.asyncDispose]();
  }

  async setStatus(claim: string, status: object): Promise<void> {
    await cluster.patch('pvc', `${claim}/status`, this.namespace, { status });
  }

  /** Returns the requested sizes of the claims and the template. */
  async sizes(): Promise<string> {
    const all = [...(await this.claims()), ...((await this.set())?.spec.volumeClaimTemplates ?? [])];
    return all.map(({ spec }) => spec.resources.requests.storage).join();
  }

  claims(): Promise<readonly Claim[]> {
    return claimsIn(cluster, this.namespace);
  }

  set() {
    return cluster.get<{
      metadata: { uid: string; labels: object; deletionTimestamp?: string };
      spec: { volumeClaimTemplates: Claim[]; persistentVolumeClaimRetentionPolicy: { whenDeleted: string } };
      status: { readyReplicas?: number; observedGeneration?: number };
    }>('statefulset', 'db', this.namespace);
  }

  async ref(): Promise<SetRef> {
    const uid = (await this.set())?.metadata.uid ?? '';
    const context = (await this.worker.client.request(stateRequests.where)).context;
    return { kind: 'StatefulSet', context, namespace: this.namespace, name: 'db', uid };
  }

  async pods(): Promise<readonly (readonly [uid: string, owner: string | undefined])[]> {
    const items = await cluster.list<{ metadata: { uid: string; ownerReferences?: { uid: string }[] } }>(
      'pods',
      this.namespace,
    );
    return items.map(({ metadata }) => [metadata.uid, metadata.ownerReferences?.[0]?.uid]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resizer[Symbol.asyncDispose]();
    this.worker.dispose();
    await this.#end();
  }
}

describe('Grow Volumes', { concurrency: 4 }, () => {
  for (const whenDeleted of ['Retain', 'Delete']) {
    test(`grows volumes without restarting pods, even if it is interrupted after each step (whenDeleted: ${whenDeleted})`, async () => {
      await using world = await World.create({ whenDeleted });
      const before = await world.pods();
      const set = await world.ref();
      const grow = { type: 'grow', set, template: 'data', size: '2Mi' } as const;
      const steps = [
        'growClaim PersistentVolumeClaim data-db-0',
        'growClaim PersistentVolumeClaim data-db-1',
        'recreateSet StatefulSet db',
      ];
      const plan = await planOf(world.worker, grow);
      assert.deepEqual(stepLabels(plan), steps);
      const first = new Promise<void>((resolve) =>
        world.worker.client.on(planProgress, ({ done }) => done > 0 && resolve()),
      );
      await Promise.race([first, runPlan(world.worker, grow, plan)]);
      world.crash();
      await eventually(
        'the first claim has grown',
        async () => (await world.claims())[0]?.status.capacity?.storage === '2Mi',
      );

      // The worker crashes at different times: before, during and after the deletion of the StatefulSet.
      const remaining = async () => {
        await eventually(
          'the old set is usable or gone',
          async () => !(await world.set())?.metadata.deletionTimestamp,
        );
        const { saved } = world;
        if (saved) return { type: 'resume', saved } as const;
        return { ...grow, set: await world.ref() };
      };
      assert.ok(
        !stepLabels(await planOf(world.worker, await remaining())).includes(steps[0] ?? ''),
        "completed steps aren't repeated",
      );
      for (const ms of [0, 30, 80, 200]) {
        const operation = await remaining();
        const rest = await planOf(world.worker, operation);
        const begun = new Promise<void>((resolve) =>
          world.worker.client.on(planProgress, ({ done }) => done === rest.steps.length - 1 && resolve()),
        );
        await Promise.race([begun, runPlan(world.worker, operation, rest)]);
        await new Promise((resolve) => setTimeout(resolve, ms));
        world.crash();
      }
      await perform(world.worker, await remaining());
      assert.deepEqual((await planOf(world.worker, await remaining())).steps, []);

      const now = await eventually('the new set adopted its pods', async () => {
        const live = await world.set();
        return live?.status.readyReplicas === 2 && live.metadata.uid !== set.uid && live;
      });
      assert.deepEqual(
        await world.pods(),
        before.map(([uid]) => [uid, now.metadata.uid]),
        'no pod was restarted',
      );
      assert.deepEqual(now.metadata.labels, { team: 'data' });
      assert.equal(now.spec.volumeClaimTemplates[0]?.spec.resources.requests.storage, '2Mi');
      assert.equal(now.spec.persistentVolumeClaimRetentionPolicy.whenDeleted, whenDeleted);
      await cluster.must(['-n', world.namespace, 'scale', 'statefulset/db', '--replicas=3']);
      await eventually('a new pod has a claim of the new size', async () =>
        (await world.claims()).some(
          ({ metadata, spec }) => metadata.name === 'data-db-2' && spec.resources.requests.storage === '2Mi',
        ),
      );
      const [after] = (await world.claims()).filter(({ metadata }) => metadata.name === 'data-db-0');
      assert.equal(after?.status.capacity?.storage, '2Mi');
    });
  }

  test('has requested all sizes, including that of the template, before it waits for a volume', async () => {
    await using world = await World.create();
    await world.stopResizer();
    const grow = { type: 'grow', set: await world.ref(), template: 'data', size: '2Mi' } as const;
    const running = perform(world.worker, grow).catch(() => undefined);
    await eventually('everything is requested', async () => (await world.sizes()) === '2Mi,2Mi,2Mi');
    world.crash();
    await running;
  });

  test('says what is left after the driver has rejected a size, and its remedy works', async () => {
    await using world = await World.create();
    await world.stopResizer();
    await world.setStatus('data-db-0', {
      allocatedResources: { storage: '9Mi' },
      allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' },
    });
    const grow = async (size: string) =>
      perform(world.worker, { type: 'grow', set: await world.ref(), template: 'data', size });
    await assert.rejects(grow('9Mi'), { message: /can't grow/, remedy: /still request 9Mi.*Grow Volumes/ });
    const base = (await world.set()) as RawObject;
    const edited = JSON.parse(JSON.stringify(base).replaceAll('"9Mi"', '"2Mi"')) as RawObject;
    await perform(world.worker, { type: 'edit', set: await world.ref(), base, edited });
    const running = grow('2Mi');
    await eventually('the smaller size is requested', async () => (await world.sizes()) === '2Mi,2Mi,2Mi');
    world.startResizer();
    await running;
  });

  for (const [driver, allocation] of [
    ['reports', (storage: string) => ({ allocatedResources: { storage } })],
    ["doesn't report", () => ({})],
  ] as const) {
    test(`waits despite FileSystemResizePending of an earlier growth, if the driver ${driver} its allocation`, async () => {
      await using world = await World.create();
      await world.stopResizer();
      const setPending = async (size: string, lastTransitionTime: string) => {
        const conditions = [{ type: 'FileSystemResizePending', status: 'True', lastTransitionTime }];
        for (const claim of ['data-db-0', 'data-db-1'])
          await world.setStatus(claim, { conditions, ...allocation(size) });
      };
      await setPending('2Mi', '2026-01-01T00:00:00Z');
      const running = perform(world.worker, {
        type: 'grow',
        set: await world.ref(),
        template: 'data',
        size: '3Mi',
      });
      await eventually('everything is requested', async () => (await world.sizes()) === '3Mi,3Mi,3Mi');
      assert.equal(await Promise.race([running.then(() => 'done'), sleep(1500, 'waiting')]), 'waiting');
      await setPending('3Mi', '2026-01-02T00:00:00Z');
      await running;
    });
  }

  test('an open map keeps the timelines of the pods while their StatefulSet is replaced', async () => {
    await using world = await World.create();
    const { client } = world.worker;
    await client.request(viewRequests.show, { view: 'pages', visible: true });
    const set = await eventually(
      'the set is listed',
      async () => (await client.request(stateRequests.sets))[0],
    );
    const page = new TestPage(world.worker, set);
    // The status comes from the set, which can arrive before its pods.
    const before = await page.until(({ history }) =>
      assert.deepEqual(
        history?.timelines?.map(({ phases }) => phases.at(-1)?.state),
        ['ready', 'ready'],
      ),
    );
    await perform(world.worker, { type: 'grow', set, template: 'data', size: '2Mi' });
    await untilReady(cluster, world.namespace, 'db');
    await new TestPage(world.worker, set).until(({ history }) =>
      assert.deepEqual(history?.timelines, before.history?.timelines),
    );
  });

  test("changes nothing if the storage class doesn't allow expansion, or if the set was replaced", async () => {
    await using world = await World.create({ expandable: false });
    const set = await world.ref();
    const plan = (size: string, uid = set.uid) =>
      planOf(world.worker, { type: 'grow', set: { ...set, uid }, template: 'data', size });
    await assert.rejects(plan('2Mi'), {
      code: 'forbidden',
      message: /^Storage class \S+ doesn't allow claim \S+ to grow/,
      remedy: /allowVolumeExpansion/,
    });
    await assert.rejects(plan('2Mi', 'other'), { code: 'conflict' });
    assert.deepEqual(riskCodes(await plan('1k')), ['smaller']);
    for (const same of ['1Mi', '1024Ki']) assert.deepEqual((await plan(same)).steps, []);
  });
});
