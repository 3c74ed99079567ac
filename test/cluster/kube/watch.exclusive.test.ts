import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { systemClock } from '../../../src/base/timers.ts';
import { listAll } from '../../../src/kube/api/list.ts';
import { ResourceWatch } from '../../../src/kube/api/watch.ts';
import { exclusiveCluster, testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { clientOf, statefulSet } from '../support.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { seeded } from '../../support/random.ts';
import { rounds, seed } from '../../support/seed.ts';
import { simple } from '../operations/deleteSupport.ts';
import { TestWorker } from '../../support/worker.ts';
import { connectionsTo } from '../../support/openSockets.ts';
import { deletePod } from '../../../src/plans/steps/deletePod.worker.ts';

const cluster = await exclusiveCluster();
after(() => cluster.stop());

interface Kept {
  readonly name: string;
  readonly uid: string;
  readonly version: string;
}

/** Applies the deltas of a watch, and records them. */
class Store {
  readonly objects = new Map<string, Kept>();
  readonly deltas: string[] = [];
  readonly states: string[] = [];

  constructor(watched: ResourceWatch<Kept>) {
    watched.onState((s) => this.states.push(s.type));
    watched.onDelta((delta) => {
      this.deltas.push(delta.type);
      if (delta.type === 'replace') {
        this.objects.clear();
        for (const o of delta.objects) this.objects.set(o.uid, o);
      } else if (delta.type === 'put') this.objects.set(delta.object.uid, delta.object);
      else this.objects.delete(delta.uid);
    });
  }

  get lines(): string[] {
    return [...this.objects.values()].map((o) => `${o.name} ${o.uid} ${o.version}`).sort();
  }
}

async function watchPods(of: Cluster, namespace: string) {
  const client = await clientOf(of.kubeconfig);
  const watched = new ResourceWatch<Kept>({
    client,
    path: `/api/v1/namespaces/${namespace}/pods`,
    query: { labelSelector: 'controller-revision-hash' },
    trim: (raw) => {
      const { name = '', uid = '', resourceVersion = '' } = (raw as RawObject).metadata ?? {};
      return { name, uid, version: resourceVersion };
    },
    clock: systemClock,
    log: () => undefined,
    random: seeded(seed),
  });
  const store = new Store(watched);
  watched.start();
  const stop = (): void => {
    watched.stop();
    client.dispose();
  };
  return { client, watched, store, stop, [Symbol.dispose]: stop };
}

async function listedPods(of: Cluster, namespace: string): Promise<string[]> {
  return (await of.list('pods', namespace))
    .filter(({ metadata }) => metadata.labels?.['controller-revision-hash'])
    .map(({ metadata }) => `${metadata.name} ${metadata.uid} ${metadata.resourceVersion}`)
    .sort();
}

/** Waits until the server lists `count` pods and the store contains the same pods. */
async function agree(of: Cluster, namespace: string, store: Store, count: number): Promise<void> {
  try {
    await eventually('store and server agree', async () => {
      const expected = await listedPods(of, namespace);
      return expected.length === count && expected.join('\n') === store.lines.join('\n');
    });
  } catch (error) {
    assert.deepEqual(store.lines, await listedPods(of, namespace), String(error));
  }
}

async function apply(of: Cluster, namespace: string, yaml: string): Promise<void> {
  await of.api.apply(`/apis/apps/v1/namespaces/${namespace}/statefulsets/db`, yaml);
}

test('the watch has the same pods as the server after creation, re-creation and deletion', async () => {
  await using ns = await testNamespace(cluster, 'watch');
  using watch = await watchPods(cluster, ns.name);
  // This pod doesn't belong to a set, so the watch doesn't receive it.
  await cluster.must(['run', 'alone', '--image=x', '-n', ns.name]);
  await apply(cluster, ns.name, statefulSet('db', 3));
  await agree(cluster, ns.name, watch.store, 3);
  const old = [...watch.store.objects.values()].find((p) => p.name === 'db-1');
  assert.ok(old);
  const step = { object: { namespace: ns.name, name: 'db-1', uid: old.uid } };
  await deletePod(watch.client, step);
  await eventually('the pod is re-created', () =>
    [...watch.store.objects.values()].some((p) => p.name === 'db-1' && p.uid !== old.uid),
  );
  assert.ok(!watch.store.objects.has(old.uid));
  await assert.rejects(deletePod(watch.client, step), { code: 'conflict' });
  await agree(cluster, ns.name, watch.store, 3);
  await cluster.must(['scale', 'statefulset/db', '--replicas=1', '-n', ns.name]);
  await agree(cluster, ns.name, watch.store, 1);
  assert.equal(watch.store.deltas.filter((d) => d === 'replace').length, 1);
  assert.deepEqual(watch.store.states, ['connecting', 'live']);
});

test('reads all pages of a list', async () => {
  await using ns = await testNamespace(cluster, 'pages');
  const many = Array.from({ length: 620 }, (_, i) => simple('ConfigMap', `c${i}`));
  await cluster.create(ns.name, ...many);
  await eventually('the controller has added its own', () =>
    cluster.get('configmap', 'kube-root-ca.crt', ns.name),
  );
  const client = await clientOf(cluster.kubeconfig);
  const { objects } = await listAll<string>({
    client,
    path: `/api/v1/namespaces/${ns.name}/configmaps`,
    trim: (raw) => (raw as RawObject).metadata?.name,
  });
  client.dispose();
  const expected = await cluster.must(['get', 'configmaps', '-n', ns.name, '-o', 'name']);
  assert.deepEqual(objects.map((n) => `configmap/${n}`).sort(), expected.trim().split('\n').sort());
});

test('reconnects after the API server restarts, without missing changes', async (t) => {
  await using ns = await testNamespace(cluster, 'restart');
  await using other = await testNamespace(cluster, 'other');
  using watch = await watchPods(cluster, ns.name);
  await apply(cluster, ns.name, statefulSet('db', 3));
  await apply(cluster, other.name, statefulSet('db', 0));
  await agree(cluster, ns.name, watch.store, 3);

  // A starting server briefly rejects users whose permissions come from a role binding. They must see all
  // namespaces afterwards.
  const user = `user-${ns.name}`;
  await cluster.must(['create', 'clusterrolebinding', user, '--clusterrole=cluster-admin', `--user=${user}`]);
  const kubeconfig = [await cluster.user(user)];
  const workers = Array.from({ length: rounds(2, 4) }, () => new TestWorker({ kubeconfig }));
  t.after(() => workers.forEach((worker) => worker.dispose()));
  const showsBoth = async (worker: TestWorker): Promise<boolean> => {
    const names = (await worker.children('sets')).map((row) => row.type === 'namespace' && row.name);
    return worker.state?.watch.type === 'live' && names.includes(ns.name) && names.includes(other.name);
  };
  for (const worker of workers) {
    await worker.client.show('sets', true);
    await eventually('both namespaces', () => showsBoth(worker));
  }

  await cluster.killApiServer();
  try {
    await eventually('the watch reports the outage', () => watch.watched.state.type === 'retrying');
    await eventually('the workers report it', () =>
      workers.every(({ state }) => state?.watch.type !== 'live'),
    );
  } finally {
    await cluster.startApiServer();
  }
  // Change the cluster immediately, possibly before the watch has reconnected.
  await cluster.delete('pod', 'db-0', ns.name);
  await cluster.patch('statefulset', 'db', ns.name, { spec: { replicas: 4 } });
  await eventually('the watch is live', () => watch.watched.state.type === 'live', 60_000);
  for (const worker of workers) await eventually('both namespaces again', () => showsBoth(worker), 60_000);
  await eventually(
    'the controllers work again',
    async () => {
      const set = await cluster.get<{ status: { readyReplicas?: number } }>('statefulset', 'db', ns.name);
      return set?.status.readyReplicas === 4;
    },
    120_000,
  );
  await agree(cluster, ns.name, watch.store, 4);
  assert.ok(watch.store.deltas.filter((d) => d === 'replace').length <= 2, watch.store.deltas.join(' '));
  watch.stop();
  await eventually('all connections are closed', () => connectionsTo(cluster.server) === 0);
});
