import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { claimsIn, expandableClass, fakeResizer, type Claim } from '../../support/fakeResizer.ts';
import { eventually, TestWorker } from '../../support/worker.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { volumeRequests } from '../../../src/operations/volumes/protocol.ts';
import { mapRequests } from '../../../src/features/map/protocol.ts';

// Grows the volumes of a StatefulSet with the real controllers. Only the volume resizer is a fake.

const cluster = await sharedCluster();
after(() => cluster.stop());

class World implements AsyncDisposable {
  readonly namespace: string;
  readonly #end: () => PromiseLike<void>;
  readonly #resizer: AsyncDisposable;
  worker: TestWorker;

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
    await cluster.apply({
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'db', namespace: namespace.name, labels: { team: 'data' } },
      spec: {
        replicas: 2,
        serviceName: 'db',
        persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled: 'Retain' },
        selector: { matchLabels: { app: 'db' } },
        template: {
          metadata: { labels: { app: 'db' } },
          spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'db' }] },
        },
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
    });
    const world = new World(namespace.name, () => namespace[Symbol.asyncDispose]());
    await eventually('all pods are ready', async () => (await world.set())?.status.readyReplicas === 2);
    return world;
  }

  #start(): TestWorker {
    return new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [this.namespace] });
  }

  crash(): void {
    this.worker.thread?.terminate();
    this.worker.dispose();
    this.worker = this.#start();
  }

  claims(): Promise<readonly Claim[]> {
    return claimsIn(cluster, this.namespace);
  }

  set() {
    return cluster.get<{
      metadata: { uid: string; labels: object };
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

for (const whenDeleted of ['Retain', 'Delete']) {
  test(`grows volumes without restarting pods, even if it is interrupted after each step (whenDeleted: ${whenDeleted})`, async () => {
    await using world = await World.create({ whenDeleted });
    const before = await world.pods();
    const set = await world.ref();
    const wanted = { set, template: 'data', size: '2Mi' };
    const plan = await world.worker.client.request(volumeRequests.planGrow, wanted);
    assert.deepEqual(
      plan.claims.map(({ name }) => name),
      ['data-db-0', 'data-db-1'],
    );
    assert.equal(plan.replaces, true);

    for (const claim of plan.claims) {
      await world.worker.client.request(volumeRequests.growClaim, { set, claim, size: '2Mi' });
      world.crash();
    }
    const rest = await world.worker.client.request(volumeRequests.planGrow, wanted);
    assert.deepEqual([rest.claims, rest.replaces], [[], true], "completed steps aren't repeated");

    // The worker crashes at different times: before, during and after the deletion of the StatefulSet.
    for (const ms of [0, 50, 150, 400]) {
      const replaced = world.worker.client.request(volumeRequests.replaceSet, {
        set,
        manifest: plan.manifest,
      });
      replaced.catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, ms));
      world.crash();
    }
    await world.worker.client.request(volumeRequests.replaceSet, { set, manifest: plan.manifest });
    await world.worker.client.request(volumeRequests.replaceSet, { set, manifest: plan.manifest });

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

test('an open map keeps the timelines of the pods while their StatefulSet is replaced', async () => {
  await using world = await World.create();
  const { client } = world.worker;
  await client.request(stateRequests.show, { view: 'maps', visible: true });
  const set = await eventually(
    'the set is listed',
    async () => (await client.request(stateRequests.sets))[0],
  );
  const timelines = async () =>
    (await client.request(mapRequests.openMap, { id: 'map', set }))?.timelines ?? [];
  const before = await eventually('the map shows both pods', async () => {
    const all = await timelines();
    return all.length === 2 && all.every(({ phases }) => phases.at(-1)?.state === 'ready') && all;
  });
  const { manifest } = await client.request(volumeRequests.planGrow, { set, template: 'data', size: '2Mi' });
  await client.request(volumeRequests.replaceSet, { set, manifest });
  await eventually(
    'the new set adopted its pods',
    async () => (await world.set())?.status.readyReplicas === 2,
  );
  assert.deepEqual(await timelines(), before);
});

test("changes nothing if the storage class doesn't allow expansion, or if the set was replaced", async () => {
  await using world = await World.create({ expandable: false });
  const set = await world.ref();
  const { client } = world.worker;
  await assert.rejects(client.request(volumeRequests.planGrow, { set, template: 'data', size: '2Mi' }), {
    code: 'forbidden',
    message: /^Storage class \S+ doesn't allow claim \S+ to grow/,
    remedy: /allowVolumeExpansion/,
  });
  const other = { ...set, uid: 'other' };
  await assert.rejects(
    client.request(volumeRequests.planGrow, { set: other, template: 'data', size: '2Mi' }),
    {
      code: 'conflict',
    },
  );
  const { claims } = await client.request(volumeRequests.planGrow, { set, template: 'data', size: '1Mi' });
  assert.deepEqual(claims, []);
  await assert.rejects(client.request(volumeRequests.planGrow, { set, template: 'data', size: '1k' }), {
    message: /can't shrink/,
  });
  const same = await client.request(volumeRequests.planGrow, { set, template: 'data', size: '1024Ki' });
  assert.equal(same.replaces, false);
  const live = await world.set();
  const manifest = JSON.stringify({ ...live, spec: { ...live?.spec, serviceName: 'other' } });
  await assert.rejects(client.request(volumeRequests.replaceSet, { set: other, manifest }), {
    code: 'conflict',
  });
  const invalid = JSON.stringify({
    ...live,
    spec: { ...live?.spec, selector: { matchLabels: { app: 'x' } } },
  });
  await assert.rejects(client.request(volumeRequests.replaceSet, { set, manifest: invalid }), {
    code: 'invalid',
  });
  assert.equal((await world.set())?.metadata.uid, set.uid);
});
