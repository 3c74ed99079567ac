import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { systemClock } from '../../../src/base/timers.ts';
import { LiveCluster } from '../../../src/host/liveCluster.ts';
import { lookups } from '../../../src/state/protocol.ts';
import { sharedCluster, testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { stateRequests } from '../../../src/state/protocol.ts';

// Tests the cluster facts that the editor uses to help with writing manifests.

const kinds = {
  namespace: { apiVersion: 'v1', kind: 'Namespace' },
  class: { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass' },
  service: { apiVersion: 'v1', kind: 'Service' },
  secret: { apiVersion: 'v1', kind: 'Secret' },
  configMap: { apiVersion: 'v1', kind: 'ConfigMap' },
  set: { apiVersion: 'apps/v1', kind: 'StatefulSet' },
};
const PASSWORD = 'correct-horse-battery';
const encoded = Buffer.from(PASSWORD).toString('base64');

const meta = (name: string, more: object = {}): object => ({ metadata: { name, ...more } });
const pods = (name: string, spec: object = {}): object => ({
  selector: { matchLabels: { app: name } },
  template: {
    metadata: { labels: { app: name } },
    spec: { containers: [{ name: 'main', image: 'agent:1' }], ...spec },
  },
});
const daemonSet = (name: string, spec: object = {}): object => ({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  ...meta(name),
  spec: pods(name, spec),
});
const affinity = (...expressions: readonly object[]): object => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchExpressions: expressions }],
      },
    },
  },
});

/**
 * Pod specs that match different nodes of the cluster. Together, they cover every reason why a node can be
 * excluded.
 */
const templates: Readonly<Record<string, object>> = {
  plain: {},
  everywhere: { tolerations: [{ operator: 'Exists' }] },
  planes: { tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }] },
  fast: { nodeSelector: { disk: 'ssd' }, tolerations: [{ key: 'dedicated', value: 'database' }] },
  nowhere: { nodeSelector: { disk: 'tape' } },
  slow: affinity({ key: 'disk', operator: 'DoesNotExist' }),
  named: affinity({ key: 'kubernetes.io/hostname', operator: 'In', values: ['worker-1', 'cordoned-1'] }),
  pinned: { nodeName: 'cordoned-1' },
};

describe('facts about a real cluster', { concurrency: false }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await sharedCluster();
  });
  after(() => cluster.stop());

  interface World extends AsyncDisposable {
    readonly worker: TestWorker;
    readonly live: LiveCluster;
    readonly log: string[];
  }

  /** Starts the real client and worker. The Sets view is visible by default. */
  async function world(kubeconfig: string, visible = true): Promise<World> {
    const worker = new TestWorker({ kubeconfig: [kubeconfig] });
    const log: string[] = [];
    const live = new LiveCluster({
      worker: worker.client,
      // Lookups give up after a second, which a busy machine can exceed.
      clock: { ...systemClock, after: (ms, run) => systemClock.after(30 * ms, run) },
      log: (message) => log.push(message),
    });
    if (visible) {
      await worker.client.show('sets', true);
      await eventually('live', () => live.live !== undefined);
    }
    return {
      worker,
      live,
      log,
      [Symbol.asyncDispose]: async () => {
        live.dispose();
        worker.dispose();
      },
    };
  }

  async function fill(namespace: string): Promise<void> {
    const objects = [
      {
        apiVersion: 'v1',
        kind: 'Secret',
        ...meta('db'),
        stringData: { username: 'root', password: PASSWORD },
      },
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        ...meta('settings'),
        data: { level: 'info' },
        binaryData: { logo: encoded },
      },
      {
        apiVersion: 'v1',
        kind: 'Service',
        ...meta('db'),
        spec: { clusterIP: 'None', ports: [{ name: 'mongo', port: 27017 }] },
      },
      { apiVersion: 'v1', kind: 'Service', ...meta('web'), spec: { ports: [{ port: 80 }] } },
      {
        apiVersion: 'apps/v1',
        kind: 'StatefulSet',
        ...meta('mongodb'),
        spec: { serviceName: 'db', replicas: 0, ...pods('mongodb') },
      },
      daemonSet('fluentd', { nodeSelector: { none: 'none' } }),
    ];
    // Client-side apply copies the Secret's data to an annotation.
    const input = objects.map((object) => JSON.stringify(object)).join('\n---\n');
    await cluster.must(['-n', namespace, 'apply', '-f', '-'], { input });
  }

  test('provides names, keys and labels, but no values of Secrets', async () => {
    await using namespace = await testNamespace(cluster, 'known');
    await cluster.apply(expandableClass);
    await fill(namespace.name);
    await using all = await world(cluster.kubeconfig);
    const { live } = all;
    await eventually('nodes are known', async () => (await live.nodeLabels()) !== undefined);
    const ns = namespace.name;
    const answers = [
      await live.names(kinds.namespace),
      await live.names(kinds.class),
      await live.names(kinds.service, ns),
      await live.names(kinds.secret, ns),
      await live.names(kinds.configMap, ns),
      await live.keys('Secret', ns, 'db'),
      await live.keys('ConfigMap', ns, 'settings'),
      await live.keys('Secret', ns, 'absent'),
      await live.names(kinds.set, ns),
      await live.nodeLabels(),
    ] as const;
    const [namespaces, classes, services, secrets, maps, secretKeys, mapKeys, absent, sets, labels] = answers;
    assert.ok(
      namespaces?.complete && namespaces.items.includes(ns) && namespaces.items.includes('kube-system'),
    );
    assert.deepEqual(classes?.items, ['expandable', 'standard']);
    assert.deepEqual(services, { complete: true, items: ['db', 'web'] });
    assert.deepEqual(secrets, { complete: true, items: ['db'] });
    assert.ok(maps?.items.includes('settings'));
    assert.partialDeepStrictEqual(secretKeys, { exists: true, keys: ['password', 'username'] });
    assert.deepEqual(mapKeys, { exists: true, keys: ['level', 'logo'], addedKeys: [] });
    assert.deepEqual(absent, { exists: false });
    assert.deepEqual(sets?.items, ['mongodb']);
    assert.deepEqual(
      labels?.items.find(({ key }) => key === 'disk'),
      { key: 'disk', nodes: 1, values: { items: [{ value: 'ssd', nodes: 1 }], complete: true } },
    );
    const os = labels?.items.find(({ key }) => key === 'kubernetes.io/os');
    assert.deepEqual(os?.values.items, [{ value: 'linux', nodes: 4 }]);
    const output = JSON.stringify([answers, all.worker.log, all.log]);
    for (const secret of [PASSWORD, encoded]) assert.ok(!output.includes(secret), 'contains no values');
    assert.deepEqual(all.log, []);
    // Responses are only cached for a moment.
    await cluster.must(['-n', ns, 'create', 'secret', 'generic', 'later', '--from-literal=a=b']);
    await eventually('the new Secret is listed', async () =>
      (await live.names(kinds.secret, ns))?.items.includes('later'),
    );
  });

  test('predicts the nodes of a DaemonSet', async () => {
    await using namespace = await testNamespace(cluster, 'preview');
    await using all = await world(cluster.kubeconfig);
    await eventually('nodes are known', async () => (await all.live.nodeLabels()) !== undefined);
    const objects = Object.entries(templates).map(([name, spec]) => daemonSet(name, spec));
    await cluster.create(namespace.name, ...objects);
    interface Listed {
      readonly items: readonly {
        readonly metadata: {
          readonly name: string;
          readonly generation: number;
          readonly labels?: Readonly<Record<string, string>>;
        };
        readonly spec: {
          readonly nodeName?: string;
          readonly affinity?: {
            readonly nodeAffinity?: {
              readonly requiredDuringSchedulingIgnoredDuringExecution?: {
                readonly nodeSelectorTerms: readonly { matchFields?: readonly { values: string[] }[] }[];
              };
            };
          };
        };
        readonly status: { readonly observedGeneration?: number; readonly desiredNumberScheduled: number };
      }[];
    }
    const list = (what: string): Promise<Listed['items']> => cluster.list(what, namespace.name);
    const sets = await eventually('the controller has processed them', async () => {
      const found = await list('daemonsets');
      const seen = found.every(({ metadata, status }) => status.observedGeneration === metadata.generation);
      return seen && found.length === objects.length && found;
    });
    const wanted = sets.reduce((sum, { status }) => sum + status.desiredNumberScheduled, 0);
    const made = await eventually('the pods exist', async () => {
      const found = await list('pods');
      return found.length === wanted && found;
    });
    const nodeOf = ({ spec }: Listed['items'][number]): string | undefined =>
      spec.nodeName ??
      spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms[0]
        ?.matchFields?.[0]?.values[0];
    const counts = new Set<number>();
    for (const [name, spec] of Object.entries(templates)) {
      const placementPreview = await all.live.placementPreview({ containers: [], ...spec });
      assert.ok(placementPreview, name);
      const there = made.filter(({ metadata }) => metadata.labels?.['app'] === name).map(nodeOf);
      assert.deepEqual([...placementPreview.reached.items].sort(), there.sort(), name);
      assert.equal(
        placementPreview.reaches,
        sets.find(({ metadata }) => metadata.name === name)?.status.desiredNumberScheduled,
      );
      assert.equal(placementPreview.nodes, 4);
      const others = placementPreview.excluded.items.reduce((sum, { count }) => sum + count, 0);
      assert.equal(placementPreview.reaches + others, 4);
      for (const { reasons } of placementPreview.excluded.items) assert.ok(reasons.length > 0, name);
      counts.add(placementPreview.reaches);
    }
    assert.ok(counts.size >= 4, `the templates differ: ${[...counts].join()}`);
    assert.equal(
      await all.live.placementPreview({ tolerations: { key: 'x' } }),
      undefined,
      'an incomplete template',
    );
  });

  test('provides facts only for namespaces that the user can read', async () => {
    await using own = await testNamespace(cluster, 'own');
    await using other = await testNamespace(cluster, 'foreign');
    for (const { name } of [own, other]) await fill(name);
    const user = `user-${own.name}`;
    await cluster.must([
      '-n',
      own.name,
      'create',
      'rolebinding',
      'edit',
      '--clusterrole=edit',
      `--user=${user}`,
    ]);
    await using all = await world(await cluster.user(user, [], own.name));
    const { live } = all;
    assert.equal(live.live?.namespace, own.name);
    assert.deepEqual((await live.names(kinds.secret, own.name))?.items, ['db']);
    assert.partialDeepStrictEqual(await live.keys('Secret', own.name, 'db'), {
      exists: true,
      keys: ['password', 'username'],
    });
    assert.equal((await live.names(kinds.service, own.name))?.items.length, 2);
    assert.equal((await live.names(kinds.set, own.name))?.items.length, 1);
    const unknown = [
      await live.names(kinds.namespace),
      await live.names(kinds.class),
      await live.nodeLabels(),
      await live.placementPreview({}),
      await live.names(kinds.service, other.name),
      await live.names(kinds.secret, other.name),
      await live.keys('Secret', other.name, 'db'),
      await live.names(kinds.set, other.name),
    ];
    assert.deepEqual(
      unknown,
      unknown.map(() => undefined),
    );
  });

  test("provides nothing if no cluster is connected, and doesn't connect to one", async () => {
    await using all = await world(cluster.kubeconfig, false);
    assert.equal(await all.live.names(kinds.namespace), undefined);
    assert.equal(all.worker.client.running, false);
    // Even if the worker is already running for another reason, this request must not connect to a cluster.
    assert.equal(
      await all.worker.client.request(lookups.names, { ...kinds.namespace, namespace: undefined }),
      null,
    );
    const hasSession = (): boolean => all.worker.log.some((line) => line.startsWith('info Context '));
    assert.equal(hasSession(), false);
    await all.worker.client.request(stateRequests.where);
    assert.equal(hasSession(), true, 'the log shows each new session');
  });

  test('after the connection is lost, returns undefined', async () => {
    await using proxy = await proxied(cluster);
    await using all = await world(proxy.kubeconfig);
    assert.ok(await all.live.names(kinds.namespace));
    proxy.disconnect();

    await eventually('not live', () => all.live.live === undefined);

    assert.equal(await all.live.names(kinds.namespace), undefined);
    assert.equal(
      await all.worker.client.request(lookups.names, { ...kinds.namespace, namespace: undefined }),
      null,
      'no cached responses',
    );
    await proxy.network.listen();
    await eventually('live again', async () => (await all.live.names(kinds.namespace)) !== undefined, 60_000);
  });
});
